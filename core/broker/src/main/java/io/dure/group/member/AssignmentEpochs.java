package io.dure.group.member;

import java.util.Map;
import java.util.OptionalInt;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The epoch since which a member has continuously owned each of its partitions (KIP-1251).
 * Immutable.
 *
 * <p>A partition that the member lost and later regained has the later epoch. A commit sent before
 * the loss can therefore be detected by its older epoch; another member may have owned the
 * partition in between.
 */
public final class AssignmentEpochs<K extends Comparable<K>> {

  /** Epochs by key and partition. A key without partitions has no entry. */
  private final SortedMap<K, Map<Integer, Integer>> epochs;

  private AssignmentEpochs(SortedMap<K, Map<Integer, Integer>> epochs) {
    this.epochs = epochs;
  }

  /** Returns an instance in which all given partitions have the same epoch. */
  public static <K extends Comparable<K>> AssignmentEpochs<K> since(
      int epoch, PartitionSet<K> partitions) {
    return new Builder<K>().build().over(partitions, epoch);
  }

  /** A builder of {@link AssignmentEpochs}. */
  public static final class Builder<K extends Comparable<K>> {
    private final TreeMap<K, Map<Integer, Integer>> epochs = new TreeMap<>();

    public Builder<K> add(K key, int partition, int epoch) {
      epochs.computeIfAbsent(key, _ -> new TreeMap<>()).put(partition, epoch);
      return this;
    }

    public AssignmentEpochs<K> build() {
      return new AssignmentEpochs<>(epochs);
    }
  }

  /**
   * Returns the epochs of only the partitions in {@code held}. A newly assigned partition gets
   * {@code epoch}.
   */
  public AssignmentEpochs<K> over(PartitionSet<K> held, int epoch) {
    var draft = new Builder<K>();
    held.forEach((key, partition) -> draft.add(key, partition, of(key, partition).orElse(epoch)));
    return draft.build();
  }

  /** Returns the partition's assignment epoch, or empty if the member does not own it. */
  public OptionalInt of(K key, int partition) {
    Integer epoch = epochs.getOrDefault(key, Map.of()).get(partition);
    return epoch == null ? OptionalInt.empty() : OptionalInt.of(epoch);
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof AssignmentEpochs<?> that && epochs.equals(that.epochs);
  }

  @Override
  public int hashCode() {
    return epochs.hashCode();
  }

  @Override
  public String toString() {
    return epochs.toString();
  }
}
