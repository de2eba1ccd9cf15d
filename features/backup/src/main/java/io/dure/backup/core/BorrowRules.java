package io.dure.backup.core;

import io.dure.base.Check;
import io.dure.base.TopicId;
import io.dure.codec.Schema;
import io.dure.metadata.backup.RemoteRange.Origin;
import io.dure.metadata.backup.RemoteRange.Span;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Decides which tiered records a restore <em>borrows</em>: it does not copy them, and the new
 * partition reads them where they are until its leader has copied them to the cluster's backup.
 *
 * <ul>
 *   <li>The ranges are committed in the batch of their topic, or a leader could begin an empty log
 *       below the range.
 *   <li>A partition with too many origins or spans is copied. No origin is dropped, because it may
 *       be the only location of a chunk.
 *   <li>Borrowed records have leader epoch 0. A consumer would otherwise find an epoch that the new
 *       partition does not have, and assume a truncation.
 *   <li>A span has only transactions that had ended before the cut, so the footers decide those
 *       that cross the local start.
 * </ul>
 */
public final class BorrowRules {
  /** Each restore of a cluster that is still copying its history adds origins. */
  private static final int MAX_ORIGINS = 8;

  /** The ranges are committed in the batch of their topic, which must fit into one message. */
  public static final int MAX_TOPIC_BYTES = 2 << 20;

  private static final Schema<Span> SPAN = Schema.of(Span.class);

  /**
   * A topic in a restore point.
   *
   * @param url the backup that has the point
   * @param spans the tiered records by partition
   */
  public record Source(String url, TopicId topic, Map<Integer, List<Span>> spans) {}

  private BorrowRules() {}

  /**
   * Returns the spans of the new partitions. They still have the series of the source, which the
   * controller replaces. A partition that is absent is copied in full.
   *
   * @param ownUrl the backup of the restoring cluster
   */
  public static Map<Integer, List<Span>> of(Source source, String ownUrl) {
    Map<Integer, List<Span>> all = new TreeMap<>();
    long bytes = 0;
    for (Map.Entry<Integer, List<Span>> each : new TreeMap<>(source.spans()).entrySet()) {
      List<Span> spans = each.getValue().stream().map(it -> borrow(source, it, ownUrl)).toList();
      long more = sizeBytes(spans);
      if (bytes + more <= MAX_TOPIC_BYTES
          && spans.size() <= RangeRules.MAX_SPANS
          && spans.stream().allMatch(it -> it.origins().size() <= MAX_ORIGINS)) {
        bytes += more;
        all.put(each.getKey(), spans);
      }
    }
    return all;
  }

  /** Returns the size of these spans in a message. */
  public static long sizeBytes(List<Span> spans) {
    return spans.stream().mapToLong(it -> SPAN.encode(it).remaining()).sum();
  }

  private static Span borrow(Source source, Span span, String ownUrl) {
    var home = new Origin(source.url(), source.topic(), span.last().series());
    List<Origin> origins =
        Stream.concat(
                Stream.of(home, new Origin(span.url(), home.topic(), home.series())),
                span.origins().stream())
            .map(it -> it.url().isEmpty() ? new Origin(home.url(), it.topic(), it.series()) : it)
            .distinct()
            .toList();
    var borrowed =
        new Span(
            ownUrl,
            span.last(),
            span.from(),
            span.end(),
            span.estimatedBytes(),
            span.maxTimestampMs(),
            true,
            origins,
            span.measured(),
            span.times());
    Check.that(
        !borrowed.isCompleteAt(ownUrl) && borrowed.urls().containsAll(span.urls()),
        "invariant 1: a borrowed span does not name every location that may have its chunks");
    return borrowed;
  }
}
