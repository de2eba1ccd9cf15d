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
 * @param records in display order
 * @param parts contain only the records on the page
 */
public record RecordPage(List<Found> records, List<PartitionPage> parts) {
  /**
   * Takes the first records of all partitions. Within a partition the order in which it was read is
   * kept, even if timestamps go backwards.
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
   * Returns the time up to which the page is complete: records beyond it may still be found in
   * between. Empty while a partition was not read at all.
   */
  public OptionalLong reachedMs(PageOrder order) {
    List<PartitionPage> unread = parts.stream().filter(part -> part.leftToRead() > 0).toList();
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

    /** Returns the part up to this record, which belongs to the rest of the range. */
    PartitionPage shown(PageOrder order) {
      return new PartitionPage(
          part.partition(),
          part.ends(),
          part.size(),
          order.beginningWith(found(), part.left()),
          found().timestampMs(),
          part.whole(),
          part.found().subList(0, index));
    }
  }
}
