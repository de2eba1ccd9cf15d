package io.dure.mirror.coordinator;

import io.dure.broker.request.InternalTopics;
import io.dure.config.CoordinatorKeys;
import io.dure.mirror.core.SourceRange;
import io.dure.mirror.link.SourceResult;
import io.dure.mirror.source.Source.OrphanedTransaction;
import io.dure.mirror.source.SourceMetadata;
import io.dure.mirror.source.SourcePartition;
import io.dure.model.MirrorFinding;
import io.dure.model.MirrorFinding.Code;
import io.dure.runtime.loop.Async;
import io.dure.runtime.loop.Async.Unit;
import io.dure.text.ShellWord;
import io.dure.text.Units;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;

/**
 * Finds the conditions on a source that no copying and no stop of its applications removes: broker
 * limits that this cluster lacks, and hanging transactions.
 */
final class SourceConditions {
  private static final int MAX_EXAMINED = 1_000;

  /** The default of a producer's transaction.timeout.ms. */
  private static final long USUAL_TIMEOUT_MS = 60_000;

  private List<MirrorFinding> limits = List.of();
  private List<MirrorFinding> transactions = List.of();
  private long maxTimeoutMs = CoordinatorKeys.TRANSACTION_MAX_TIMEOUT_MS.parsedDefault();

  List<MirrorFinding> findings() {
    return Stream.concat(transactions.stream(), limits.stream()).toList();
  }

  Async<Unit> run(Round round, SourceMetadata metadata) {
    return compareLimits(round, metadata).then(_ -> findTransactions(round, metadata));
  }

  Async<List<MirrorFinding>> compareLimits(Round round, SourceMetadata metadata) {
    Async<Map<String, String>> read =
        round.read(done -> round.source().brokerSettings(metadata, done));
    return read.accept(
            source -> {
              limits = BrokerLimits.compare(source, round.services().nodeSettings());
              maxTimeoutMs =
                  BrokerLimits.number(source, CoordinatorKeys.TRANSACTION_MAX_TIMEOUT_MS)
                      .orElse(maxTimeoutMs);
            })
        .orElse(
            Unit.UNIT,
            e -> {
              // A known difference outlasts a failed reading.
              if (limits.stream().noneMatch(MirrorFinding::blocking)) {
                limits = List.of(BrokerLimits.unreadable(e.text()));
              }
            })
        .map(_ -> limits);
  }

  /** A transaction in the offsets topic keeps the offsets of groups pending. */
  private Async<Unit> findTransactions(Round round, SourceMetadata metadata) {
    Stream<SourceMetadata.Topic> copied =
        TopicComparison.of(round, metadata).followed().values().stream()
            .map(TopicComparison.Followed::source);
    List<SourcePartition> partitions =
        Stream.concat(copied, Stream.ofNullable(metadata.topics().get(InternalTopics.OFFSETS)))
            .flatMap(SourceMetadata.Topic::partitions)
            .toList();
    return round
        .await(RangeReader.read(round.source(), metadata, partitions)::whenDone)
        .map(ranges -> unstable(partitions, ranges))
        .then(open -> examine(round, metadata, open));
  }

  /** Returns the partitions with an open transaction, those with the most blocked offsets first. */
  private static List<SourcePartition> unstable(
      List<SourcePartition> partitions, Map<SourcePartition, SourceResult<SourceRange>> ranges) {
    ToLongFunction<SourcePartition> blocked =
        it ->
            ranges.get(it) instanceof SourceResult.Ok<SourceRange>(SourceRange range)
                ? range.highWatermark() - range.lastStable()
                : 0;
    return partitions.stream()
        .filter(it -> blocked.applyAsLong(it) > 0)
        .sorted(Comparator.comparingLong(blocked).reversed())
        .limit(MAX_EXAMINED)
        .toList();
  }

  private Async<Unit> examine(Round round, SourceMetadata metadata, List<SourcePartition> open) {
    Async<Map<SourcePartition, SourceResult<OrphanedTransaction>>> read =
        round.await(done -> round.source().orphanedTransactions(metadata, open, done));
    return read.accept(results -> {
      List<MirrorFinding> found = new ArrayList<>();
      results.forEach((partition, result) ->
          result.handle(
              it ->
                  finding(partition, it, metadata, round.services().cluster().wallMs())
                      .ifPresent(found::add),
              reason -> unknown(partition, reason).ifPresent(found::add)));
      transactions = found;
    });
  }

  /**
   * The source omits the transactions that the mirror's user may not describe, and producers choose
   * timestamps. A transaction therefore blocks only if it is both unknown and too old.
   */
  private Optional<MirrorFinding> finding(
      SourcePartition partition, OrphanedTransaction open, SourceMetadata metadata, long wallMs) {
    long ageMs = wallMs - Math.max(0, open.timestampMs());
    boolean isOverdue = ageMs > maxTimeoutMs;
    if (!isOverdue && (!open.isChecked() || ageMs <= USUAL_TIMEOUT_MS)) {
      return Optional.empty();
    }
    boolean hangs = isOverdue && open.isChecked();
    String broker = ShellWord.quote(metadata.leader(partition).orElseThrow().endpoint().toString());
    String message =
        "Partition %s %s a hanging transaction on the source at offset %d, which would block a promotion. The last record of its producer %d is %s old%s. Confirm this with kafka-transactions.sh find-hanging, and then run: kafka-transactions.sh --bootstrap-server %s abort --topic %s --partition %d --start-offset %3$d"
            .formatted(
                partition,
                hangs ? "has" : "may have",
                open.firstOffset(),
                open.producerId(),
                Units.formatDuration(ageMs),
                open.isChecked()
                    ? ", and no coordinator reports the transaction to the mirror's user"
                    : "",
                broker,
                partition.topic(),
                partition.index());
    MirrorFinding finding =
        Code.OPEN_TRANSACTION
            .ofPartition(partition.topic(), partition.index(), message)
            .withAmount(open.firstOffset());
    return Optional.of(finding.advisory(!hangs || isOffsets(partition)));
  }

  /** The mirror's user needs no permission on the offsets topic. */
  private static Optional<MirrorFinding> unknown(SourcePartition partition, String reason) {
    String text =
        "Partition %s has an open transaction on the source, and it is unknown whether it hangs"
            .formatted(partition);
    return Optional.of(
            Code.OPEN_TRANSACTION
                .ofPartition(partition.topic(), partition.index(), Messages.because(text, reason))
                .advisory(true))
        .filter(_ -> !isOffsets(partition));
  }

  private static boolean isOffsets(SourcePartition partition) {
    return partition.topic().equals(InternalTopics.OFFSETS);
  }
}
