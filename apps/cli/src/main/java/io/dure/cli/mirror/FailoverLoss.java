package io.dure.cli.mirror;

import static io.dure.text.Json.object;

import io.dure.cli.terminal.Plural;
import io.dure.metadata.RegistryTopic;
import io.dure.model.CopySeal;
import io.dure.rpc.CopyProgress;
import io.dure.rpc.MirrorReport;
import io.dure.rpc.MirrorSummary;
import io.dure.rpc.SyncStatus;
import io.dure.text.Units;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The records that a failover leaves on the source, and the transactions that it aborts. A loss is
 * a lower bound until the source is read again, because it may have accepted further records.
 *
 * @param contactAgeMs the time since the source last responded for all of the partitions
 * @param offsetsAgeMs the time since the group offsets were copied
 */
record FailoverLoss(
    List<FailoverLoss.Partition> partitions,
    Optional<Long> contactAgeMs,
    Optional<Long> offsetsAgeMs) {
  private static final int MAX_LINES = 20;

  /**
   * A partition before or after the failover.
   *
   * @param end the end (exclusive) of the copied records
   * @param sourceEnd the source's end at the last contact; read after the failover if {@code
   *     isExact}
   * @param seal present after the failover
   */
  record Partition(
      String topic,
      int index,
      Optional<Long> end,
      Optional<Long> sourceEnd,
      Optional<CopySeal> seal,
      boolean isExact) {
    static Partition of(
        MirrorReport before, MirrorReport.Topic topic, MirrorReport.Partition partition) {
      Optional<CopySeal> seal = partition.seal().filter(_ -> topic.phase().isWritable());
      Optional<Long> atSeal = seal.flatMap(CopySeal::sourceEnd);
      Optional<Long> exact =
          StatusText.watchedEnd(before, topic.name(), partition)
              .filter(_ -> seal.isPresent() && before.topics().contains(topic))
              .filter(end -> end >= atSeal.orElse(0L));
      return new Partition(
          topic.name(),
          partition.index(),
          seal.map(CopySeal::end).or(() -> partition.progress().map(CopyProgress::end)),
          exact.or(() -> atSeal).or(() -> partition.progress().flatMap(CopyProgress::sourceEnd)),
          seal,
          exact.isPresent());
    }

    Optional<Long> lost() {
      return sourceEnd.flatMap(source -> end.map(copy -> Math.max(0, source - copy)));
    }

    boolean isComplete() {
      return isExact && lost().equals(Optional.of(0L));
    }

    int aborted() {
      return seal.map(CopySeal::transactionCount).orElse(0);
    }

    List<CopySeal.OpenTransaction> transactions() {
      return seal.map(CopySeal::transactions).orElse(List.of());
    }

    Optional<Instant> completeAt() {
      return seal.map(CopySeal::completeAtMs).filter(ms -> ms >= 0).map(Instant::ofEpochMilli);
    }

    String name() {
      return topic + "-" + index;
    }
  }

  /**
   * @param before the report before the command, with the ages or the ends after a failover
   * @param topics the topics before or after the failover
   */
  static FailoverLoss of(MirrorReport before, List<MirrorReport.Topic> topics) {
    Set<String> names = Set.copyOf(TopicPatterns.names(topics));
    List<Optional<Long>> ages =
        TopicPatterns.readOnly(before.topics()).stream()
            .filter(topic -> names.contains(topic.name()))
            .map(topic -> MirrorSummary.of(before, topic).contactAgeMs())
            .toList();
    return new FailoverLoss(
        topics.stream()
            .flatMap(each -> each.partitions().stream().map(it -> Partition.of(before, each, it)))
            .toList(),
        ages.contains(Optional.<Long>empty())
            ? Optional.empty()
            : ages.stream().flatMap(Optional::stream).max(Long::compare),
        before.sync().filter(_ -> !ages.isEmpty()).flatMap(SyncStatus::offsetsAgeMs));
  }

  /** Describes the missing records and the age of the group offsets. */
  List<String> records() {
    List<String> lines = new ArrayList<>();
    List<Partition> behind = partitions.stream().filter(it -> it.lost().orElse(0L) > 0).toList();
    List<String> unknown =
        partitions.stream().filter(it -> it.lost().isEmpty()).map(Partition::name).toList();
    if (unknown.size() < partitions.size()) {
      lines.add(
          "The copy %s that the source had at the last contact%s. Any later records are lost%s."
              .formatted(
                  behind.isEmpty()
                      ? "has all records"
                      : "lacks " + Plural.count(knownLoss(), "record"),
                  contactAgeMs
                      .map(ms -> " (" + Units.formatDuration(ms) + " before the failover)")
                      .orElse(""),
                  behind.isEmpty() ? "" : " too"));
    }
    addLimited(
        lines,
        behind.stream()
            .map(it ->
                "%s: offsets %d to %d"
                    .formatted(it.name(), it.end().orElseThrow(), it.sourceEnd().orElseThrow() - 1))
            .toList());
    if (!unknown.isEmpty()) {
      lines.add(
          "The loss is unknown for %s, because no current leader has reached the source."
              .formatted(MirrorTarget.list("partition", unknown)));
    }
    if (partitions.stream().allMatch(it -> it.completeAt().isPresent())
        && behind.isEmpty()
        && unknown.isEmpty()) {
      partitions.stream()
          .flatMap(it -> it.completeAt().stream())
          .min(Comparator.naturalOrder())
          .ifPresent(at ->
              lines.add(
                  "The copy was last complete at " + at.truncatedTo(ChronoUnit.SECONDS) + "."));
    }
    if (partitions.stream()
        .anyMatch(it -> it.topic().equals(RegistryTopic.NAME) && !it.isComplete())) {
      lines.add(
          "The newest records may lack their schemas, because _schemas is copied independently.");
    }
    lines.add(
        offsetsAgeMs
                .map(ms ->
                    "Group offsets were copied "
                        + Units.formatDuration(ms)
                        + " before the failover")
                .orElse("The age of the group offsets is unknown")
            + "; consumers repeat what they have read since.");
    lines.add(SyncStatus.WITHOUT_OFFSETS);
    return lines;
  }

  /**
   * Like {@link #records}, but omits the lines that were shown before if all of them still hold.
   */
  List<String> recordsAfter(List<String> shown) {
    List<String> lines = records();
    return lines.containsAll(shown)
        ? lines.stream().filter(it -> !shown.contains(it)).toList()
        : lines;
  }

  /** Describes the transactions that the failover has aborted. */
  List<String> transactions() {
    List<Partition> open = partitions.stream().filter(it -> it.aborted() > 0).toList();
    if (open.isEmpty()) {
      return List.of("No transaction was open.");
    }
    List<String> lines = new ArrayList<>();
    lines.add(
        "Aborted %s in %s. Other partitions may have the same transactions as committed."
            .formatted(
                Plural.count(aborted(), "open transaction"),
                Plural.count(open.size(), "partition")));
    List<String> details = new ArrayList<>();
    for (Partition partition : open) {
      for (CopySeal.OpenTransaction each : partition.transactions()) {
        details.add(
            "%s: producer %d, epoch %d, from offset %d"
                .formatted(
                    partition.name(), each.producerId(), each.producerEpoch(), each.firstOffset()));
      }
    }
    addLimited(lines, details);
    return lines;
  }

  private static void addLimited(List<String> lines, List<String> details) {
    details.stream().limit(MAX_LINES).forEach(it -> lines.add("  " + it));
    if (details.size() > MAX_LINES) {
      lines.add("  and " + (details.size() - MAX_LINES) + " more");
    }
  }

  private long knownLoss() {
    return partitions.stream().mapToLong(it -> it.lost().orElse(0L)).sum();
  }

  private long aborted() {
    return partitions.stream().mapToLong(Partition::aborted).sum();
  }

  Map<String, Object> asMap() {
    boolean isKnown = partitions.stream().allMatch(it -> it.lost().isPresent());
    return object(
        "lostOffsets",
        isKnown ? Optional.of(knownLoss()) : Optional.empty(),
        "lostOffsetsExact",
        partitions.stream().allMatch(Partition::isExact),
        "contactAgeMs",
        contactAgeMs,
        "offsetsAgeMs",
        offsetsAgeMs,
        "abortedTransactions",
        aborted(),
        "partitions",
        partitions.stream().map(FailoverLoss::asMap).toList());
  }

  private static Map<String, Object> asMap(Partition partition) {
    return object(
        "topic", partition.topic(),
        "partition", partition.index(),
        "end", partition.end(),
        "sourceEnd", partition.sourceEnd(),
        "lostOffsets", partition.lost(),
        "completeAt", partition.completeAt(),
        "abortedTransactions", partition.aborted(),
        "transactions", partition.transactions());
  }
}
