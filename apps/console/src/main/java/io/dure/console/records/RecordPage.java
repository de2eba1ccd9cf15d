package io.dure.console.records;

import io.dure.rpc.PartitionPage;
import io.dure.rpc.PartitionPage.Found;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.OptionalLong;
import java.util.PriorityQueue;
import java.util.stream.LongStream;

/**
 * Records of several partitions, merged by time.
 *
 * @param records the records in display order
 * @param parts the partitions, containing only the records on the page
 */
public record RecordPage(List<Found> records, List<PartitionPage> parts) {
  /**
   * Merges the first records of all partitions. The read order within a partition is preserved,
   * even if timestamps are not monotonic.
   */
  public static RecordPage of(List<PartitionPage> parts, PageOrder order, int most) {
    var heads =
        new PriorityQueue<Head>(
            Comparator.comparingLong((Head head) -> order.rank(head.found().timestampMs()))
                .thenComparing(head -> head.part().partition()));
    for (PartitionPage part : parts) {
      if (!part.found().isEmpty()) {
        heads.add(new Head(part, 0));
      }
    }
    List<Found> records = new ArrayList<>();
    List<PartitionPage> shown = new ArrayList<>();
    while (!heads.isEmpty() && records.size() < most) {
      Head head = heads.remove();
      records.add(head.found());
      int next = head.index() + 1;
      if (next < head.part().found().size()) {
        heads.add(new Head(head.part(), next));
      } else {
        shown.add(head.part());
      }
    }
    heads.forEach(head -> shown.add(head.shown(order)));
    parts.stream().filter(part -> part.found().isEmpty()).forEach(shown::add);
    shown.sort(Comparator.comparingInt(PartitionPage::partition));
    return new RecordPage(records, shown);
  }

  /**
   * Returns the time up to which the page is complete. Beyond it, more records may still be found
   * between those shown. Returns empty if a partition has not been read at all.
   */
  public OptionalLong reachedMs(PageOrder order) {
    List<PartitionPage> unread = parts.stream().filter(part -> part.remaining() > 0).toList();
    if (unread.stream().anyMatch(PartitionPage::isUntouched)) {
      return OptionalLong.empty();
    }
    LongStream times = unread.stream().mapToLong(PartitionPage::reachedMs);
    return order == PageOrder.NEWEST_FIRST ? times.max() : times.min();
  }

  /** The next record of a partition. */
  private record Head(PartitionPage part, int index) {
    Found found() {
      return part.found().get(index);
    }

    /** Returns the part before this record. The record itself belongs to the remaining range. */
    PartitionPage shown(PageOrder order) {
      return new PartitionPage(
          part.partition(),
          part.ends(),
          part.size(),
          order.beginningWith(found().offset(), part.left()),
          found().timestampMs(),
          part.whole(),
          part.found().subList(0, index),
          part.skipped().stream().filter(each -> each.foundBefore() <= index).toList());
    }
  }
}
