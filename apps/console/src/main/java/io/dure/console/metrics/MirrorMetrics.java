package io.dure.console.metrics;

import io.dure.rpc.MirrorProblems;
import io.dure.rpc.MirrorReport;
import io.dure.rpc.MirrorRow;
import io.dure.rpc.MirrorState;
import io.dure.rpc.MirrorSummary;
import io.dure.rpc.SyncStatus;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** The series of mirrors. Only the active controller reports them, with the cluster's totals. */
final class MirrorMetrics {
  private final Series page;
  private final List<Measured> mirrors;

  private record Measured(MirrorReport report, MirrorSummary total) {
    /** Returns the coordinator's findings while the mirror still needs its source. */
    Optional<SyncStatus> sync() {
      return report.sync().filter(_ -> !report.finished());
    }

    long count(MirrorState state) {
      return MirrorRow.of(report).filter(it -> it.summary().state() == state).count();
    }
  }

  private MirrorMetrics(Series page, List<MirrorReport> reports) {
    this.page = page;
    this.mirrors = reports.stream().map(it -> new Measured(it, MirrorSummary.of(it))).toList();
  }

  /** Adds the series. A value that is unknown has no sample. */
  static void add(Series page, List<MirrorReport> reports) {
    var metrics = new MirrorMetrics(page, reports);
    metrics.copying();
    metrics.coordination();
  }

  private void copying() {
    gauge(
        "dure_mirror_lag_records",
        "Offsets of the source that a mirror has not copied",
        it -> it.total().lag());
    gauge(
        "dure_mirror_lag_seconds",
        "Longest time since a mirrored partition was complete",
        it -> seconds(it.total().behindMs()));
    gauge(
        "dure_mirror_contact_age_seconds",
        "Longest time since the source responded for a mirrored partition",
        it -> seconds(it.total().contactAgeMs()));
    gauge(
        "dure_mirror_copied_bytes_per_second",
        "Recent rate at which a mirror copies",
        it -> Optional.of(it.total().bytesPerSecond()));
    gauge(
        "dure_mirror_partitions_stopped",
        "Mirrored partitions that have stopped and require an operator",
        it -> Optional.of(it.total().stopped()));
    gauge(
        "dure_mirror_partitions_waiting",
        "Mirrored partitions that wait for the source or a leader",
        it -> Optional.of(it.count(MirrorState.WAITING)));
    gauge(
        "dure_mirror_paused",
        "1 if a mirror is paused, otherwise 0",
        it -> Optional.of(it.report().paused() ? 1 : 0));
  }

  private void coordination() {
    gauge(
        "dure_mirror_source_unreachable",
        "1 if the metadata of a mirror's source cannot be read, otherwise 0",
        it ->
            it.sync()
                .flatMap(sync ->
                    sync.sourceProblem().map(_ -> 1).or(() -> sync.contactAgeMs().map(_ -> 0))));
    gauge(
        "dure_mirror_group_offsets_age_seconds",
        "Time since a mirror last copied the offsets of all groups",
        it -> seconds(it.sync().flatMap(SyncStatus::offsetsAgeMs)));
    gauge(
        "dure_mirror_problems",
        "Topics, settings, offsets and ACLs that a mirror could not copy",
        it -> it.sync().map(sync -> sync.unresolved().size()));
    gauge(
        "dure_mirror_promotion_blockers",
        "Conditions that block the promotion of a mirror",
        it -> it.sync().map(sync -> sync.blockers().size()));
    gauge(
        "dure_mirror_source_ahead_records",
        "Offsets that only the source has, in topics that were promoted or failed over",
        it -> MirrorProblems.knownMissingOffsets(it.report()));
  }

  private static Optional<Double> seconds(Optional<Long> ms) {
    return ms.map(it -> it / 1e3);
  }

  private void gauge(
      String name, String help, Function<Measured, Optional<? extends Number>> value) {
    Series.Labelled gauge = page.labelled(name, help, "mirror");
    for (Measured mirror : mirrors) {
      value.apply(mirror).ifPresent(it -> gauge.set(mirror.report().name(), it.doubleValue()));
    }
  }
}
