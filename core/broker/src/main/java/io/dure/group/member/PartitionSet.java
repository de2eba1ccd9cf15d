package io.dure.group.member;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;

/**
 * An immutable set of partitions, ordered by their key.
 *
 * @param <K> what has partitions: a topic, or a subtopology of a streams group in one role
 */
public final class PartitionSet<K extends Comparable<K>> {

  private static final PartitionSet<?> NONE = new PartitionSet<String>(new TreeMap<>());

  /** Partitions by key. A key without partitions has no entry. */
  private final SortedMap<K, BitSet> byKey;

  private PartitionSet(SortedMap<K, BitSet> byKey) {
    this.byKey = byKey;
  }

  @SuppressWarnings("unchecked") // the set has no key
  public static <K extends Comparable<K>> PartitionSet<K> none() {
    return (PartitionSet<K>) NONE;
  }

  /** A builder of {@link PartitionSet}. */
  public static final class Builder<K extends Comparable<K>> {
    private final TreeMap<K, BitSet> byKey = new TreeMap<>();

    public Builder<K> add(K key, int partition) {
      byKey.computeIfAbsent(key, _ -> new BitSet()).set(partition);
      return this;
    }

    /** Adds the partitions from {@code from} to {@code end} (exclusive). */
    public Builder<K> addRange(K key, int from, int end) {
      if (from < end) {
        byKey.computeIfAbsent(key, _ -> new BitSet()).set(from, end);
      }
      return this;
    }

    Builder<K> addAll(PartitionSet<K> all) {
      all.byKey.forEach((key, bits) -> byKey.computeIfAbsent(key, _ -> new BitSet()).or(bits));
      return this;
    }

    public PartitionSet<K> build() {
      return byKey.isEmpty() ? none() : new PartitionSet<>(new TreeMap<>(byKey));
    }
  }

  /** A callback for each partition. */
  public interface Visitor<K> {
    void visit(K key, int partition);
  }

  public void forEach(Visitor<K> visitor) {
    byKey.forEach((key, bits) -> bits.stream().forEach(p -> visitor.visit(key, p)));
  }

  public Set<K> keys() {
    return byKey.keySet();
  }

  /** Returns the key's partitions in ascending order. */
  public List<Integer> partitionsOf(K key) {
    BitSet bits = byKey.get(key);
    return bits == null ? List.of() : new ArrayList<>(bits.stream().boxed().toList());
  }

  /**
   * Returns the partitions of the keys that {@code change} does not map to empty, under their new
   * keys.
   */
  public PartitionSet<K> mapKeys(Function<K, Optional<K>> change) {
    var result = new Builder<K>();
    byKey.forEach((key, bits) ->
        change
            .apply(key)
            .ifPresent(to -> result.byKey.computeIfAbsent(to, _ -> new BitSet()).or(bits)));
    return result.build();
  }

  public boolean contains(K key, int partition) {
    BitSet bits = byKey.get(key);
    return partition >= 0 && bits != null && bits.get(partition);
  }

  public boolean isEmpty() {
    return byKey.isEmpty();
  }

  public int size() {
    return byKey.values().stream().mapToInt(BitSet::cardinality).sum();
  }

  /** Returns the size of the bitmaps, which grows with the highest partition number of each key. */
  long bitmapBytes() {
    return byKey.values().stream().mapToLong(bits -> bits.length() / Byte.SIZE).sum();
  }

  /**
   * Returns the key's highest partition number plus one, or 0 if the set contains no partition of
   * the key.
   */
  public int endOf(K key) {
    BitSet bits = byKey.get(key);
    return bits == null ? 0 : bits.length();
  }

  public boolean overlaps(PartitionSet<K> other) {
    for (Map.Entry<K, BitSet> entry : byKey.entrySet()) {
      BitSet its = other.byKey.get(entry.getKey());
      if (its != null && its.intersects(entry.getValue())) {
        return true;
      }
    }
    return false;
  }

  public boolean containsAll(PartitionSet<K> other) {
    return other.minus(this).isEmpty();
  }

  public PartitionSet<K> and(PartitionSet<K> other) {
    var result = new TreeMap<K, BitSet>();
    byKey.forEach((key, bits) -> {
      BitSet its = other.byKey.get(key);
      if (its != null && its.intersects(bits)) {
        BitSet both = (BitSet) bits.clone();
        both.and(its);
        result.put(key, both);
      }
    });
    return result.isEmpty() ? none() : new PartitionSet<>(result);
  }

  public PartitionSet<K> plus(PartitionSet<K> other) {
    if (other.isEmpty()) {
      return this;
    }
    return isEmpty() ? other : new Builder<K>().addAll(this).addAll(other).build();
  }

  public PartitionSet<K> minus(PartitionSet<K> other) {
    if (isEmpty() || other.isEmpty()) {
      return this;
    }
    var result = new TreeMap<K, BitSet>();
    byKey.forEach((key, bits) -> {
      BitSet its = other.byKey.get(key);
      BitSet rest = bits;
      if (its != null) {
        rest = (BitSet) bits.clone();
        rest.andNot(its);
      }
      if (!rest.isEmpty()) {
        result.put(key, rest);
      }
    });
    return result.isEmpty() ? none() : new PartitionSet<>(result);
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof PartitionSet<?> that && byKey.equals(that.byKey);
  }

  @Override
  public int hashCode() {
    return byKey.hashCode();
  }

  @Override
  public String toString() {
    return byKey.toString();
  }
}
