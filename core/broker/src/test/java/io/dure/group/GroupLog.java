package io.dure.group;

import io.dure.coordinator.ProducerRef;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * An in-memory log of one shard, in the record format. Replaying it in full or compacted gives the
 * same result.
 */
public final class GroupLog {
  sealed interface Entry {}

  /** A record. {@code producer} is empty outside of transactions. */
  record Data(byte[] key, Optional<byte[]> value, Optional<ProducerRef> producer)
      implements Entry {}

  record End(long producerId, boolean commit) implements Entry {}

  private final List<Entry> entries = new ArrayList<>();

  public void append(GroupRecord record) {
    Optional<ProducerRef> producer =
        record instanceof GroupRecord.OffsetPending pending
            ? Optional.of(pending.producer())
            : Optional.empty();
    entries.add(new Data(RecordCodec.key(record), RecordCodec.value(record), producer));
  }

  public void end(long producerId, boolean commit) {
    entries.add(new End(producerId, commit));
  }

  List<GroupRecord> records() {
    return entries.stream().filter(e -> e instanceof Data).map(e -> decoded((Data) e)).toList();
  }

  public void replayInto(GroupShard shard) {
    replay(entries, shard);
  }

  /** Replaces the log with its {@link #compacted} form. */
  public void compact(boolean tombstones) {
    List<Entry> left = compacted(entries.size(), tombstones);
    entries.clear();
    entries.addAll(left);
  }

  static void replay(List<Entry> entries, GroupShard into) {
    for (Entry entry : entries) {
      switch (entry) {
        case Data data -> into.apply(decoded(data));
        case End(long producerId, boolean commit) -> into.endTransaction(producerId, commit);
      }
    }
  }

  private static GroupRecord decoded(Data data) {
    return data.producer()
        .map(p -> RecordCodec.decode(data.key(), data.value(), p))
        .orElseGet(() -> RecordCodec.decode(data.key(), data.value()))
        .orElseThrow();
  }

  List<Entry> all() {
    return List.copyOf(entries);
  }

  /**
   * Returns the log as compaction may leave it after cleaning the first {@code until} entries, or
   * up to the first open transaction if that is earlier. The cleaned part keeps the markers and the
   * last valid record of each key, with or without tombstones. Records of aborted transactions are
   * removed.
   */
  List<Entry> compacted(int until, boolean tombstones) {
    int end = Math.min(until, firstOpen());
    Set<Integer> validIndexes = validIndexes();
    Map<List<Byte>, Integer> last = new HashMap<>();
    for (int i = 0; i < end; i++) {
      if (entries.get(i) instanceof Data data && validIndexes.contains(i)) {
        last.put(boxed(data.key()), i);
      }
    }
    var left = new ArrayList<Entry>();
    for (int i = 0; i < entries.size(); i++) {
      boolean kept =
          switch (entries.get(i)) {
            case End _ -> true;
            case Data data ->
                i >= end
                    || (last.getOrDefault(boxed(data.key()), -1) == i
                        && (tombstones || data.value().isPresent()));
          };
      if (kept) {
        left.add(entries.get(i));
      }
    }
    return left;
  }

  private static List<Byte> boxed(byte[] bytes) {
    var list = new ArrayList<Byte>();
    for (byte b : bytes) {
      list.add(b);
    }
    return list;
  }

  private int firstOpen() {
    Map<Long, Integer> open = new HashMap<>();
    for (int i = 0; i < entries.size(); i++) {
      switch (entries.get(i)) {
        case Data(_, _, Optional<ProducerRef> producer) -> {
          int at = i;
          producer.ifPresent(p -> open.putIfAbsent(p.id(), at));
        }
        case End(long producerId, _) -> open.remove(producerId);
      }
    }
    return open.values().stream().mapToInt(i -> i).min().orElse(entries.size());
  }

  /**
   * Returns the indexes of the non-transactional entries and of the entries of committed
   * transactions.
   */
  private Set<Integer> validIndexes() {
    var validIndexes = new HashSet<Integer>();
    Map<Long, List<Integer>> open = new HashMap<>();
    for (int i = 0; i < entries.size(); i++) {
      switch (entries.get(i)) {
        case Data(_, _, Optional<ProducerRef> producer) -> {
          if (producer.isPresent()) {
            open.computeIfAbsent(producer.get().id(), _ -> new ArrayList<>()).add(i);
          } else {
            validIndexes.add(i);
          }
        }
        case End(long producerId, boolean commit) -> {
          List<Integer> indexes = open.remove(producerId);
          if (commit && indexes != null) {
            validIndexes.addAll(indexes);
          }
        }
      }
    }
    return validIndexes;
  }

  /**
   * Returns the committed offsets of a group according to the log, which are the last valid entry
   * for each partition.
   */
  Map<String, StoredOffset> offsets(String groupId) {
    Set<Integer> validIndexes = validIndexes();
    var offsets = new TreeMap<String, StoredOffset>();
    for (int i = 0; i < entries.size(); i++) {
      if (entries.get(i) instanceof Data data && validIndexes.contains(i)) {
        switch (RecordCodec.decode(data.key(), data.value()).orElseThrow()) {
          case GroupRecord.OffsetStored r when r.groupId().equals(groupId) ->
              offsets.put(r.topic() + "-" + r.partition(), r.offset());
          case GroupRecord.OffsetForgotten r when r.groupId().equals(groupId) ->
              offsets.remove(r.topic() + "-" + r.partition());
          default -> {}
        }
      }
    }
    return offsets;
  }

  @Override
  public String toString() {
    return Arrays.toString(entries.toArray());
  }
}
