package io.dure.sim.mirror;

import io.dure.runtime.partition.api.Partitions;
import io.dure.sim.mirror.LogBatch.Item;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.Stream;

/** The records that a consumer must receive from a partition. */
final class Contents {
  private final Transactions transactions;
  private final List<Item> items;
  private final long compactedEnd;

  /**
   * The batches must have no open transaction for the result of a committed read to be final.
   *
   * @param compactedEnd the end (exclusive) of the offsets that may be compacted
   */
  Contents(List<LogBatch> batches, long compactedEnd) {
    this.transactions = Transactions.in(batches);
    this.items = batches.stream().flatMap(it -> it.items().stream()).toList();
    this.compactedEnd = compactedEnd;
  }

  /** Returns the records from {@code start} (inclusive) to {@code end} (exclusive). */
  List<Item> expected(long start, long end, Partitions.Isolation isolation) {
    boolean readsAborted = isolation == Partitions.Isolation.READ_UNCOMMITTED;
    return comparable(
        items.stream().filter(it -> readsAborted || !transactions.isAborted(it)).toList(),
        start,
        end,
        isolation);
  }

  /**
   * Returns the part of a consumer's records that does not depend on the progress of compaction: of
   * the offsets that may be compacted, the last committed value of each key.
   */
  List<Item> comparable(List<Item> read, long start, long end, Partitions.Isolation isolation) {
    List<Item> inRange =
        read.stream().filter(it -> it.offset() >= start && it.offset() < end).toList();
    var last = new TreeMap<String, Item>();
    inRange.stream()
        .filter(it -> it.offset() < compactedEnd)
        .filter(
            it -> isolation == Partitions.Isolation.READ_COMMITTED || !transactions.isAborted(it))
        .forEach(it -> last.put(it.key(), it));
    return Stream.concat(
            last.values().stream().filter(it -> it.value().isPresent()),
            inRange.stream().filter(it -> it.offset() >= compactedEnd))
        .toList();
  }

  static String difference(List<Item> expected, List<Item> found) {
    return "missing %s, unexpected %s"
        .formatted(
            expected.stream().filter(it -> !found.contains(it)).limit(3).toList(),
            found.stream().filter(it -> !expected.contains(it)).limit(3).toList());
  }
}
