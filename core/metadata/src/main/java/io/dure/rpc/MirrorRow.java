package io.dure.rpc;

import java.util.stream.Stream;

/** A partition of a mirror's report, with its topic and its summary. */
public record MirrorRow(
    MirrorReport.Topic topic, MirrorReport.Partition partition, MirrorSummary summary) {

  /** Returns the partitions of all topics, in the order of the report. */
  public static Stream<MirrorRow> of(MirrorReport mirror) {
    return mirror.topics().stream()
        .flatMap(topic ->
            topic.partitions().stream()
                .map(it -> new MirrorRow(topic, it, MirrorSummary.of(mirror, topic, it))));
  }

  /** Returns a name such as {@code orders-0}. */
  public String name() {
    return topic.name() + "-" + partition.index();
  }

  public boolean needsAttention() {
    return summary.reason().isPresent();
  }
}
