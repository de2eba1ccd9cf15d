package io.dure.console.metrics;

import io.dure.doctor.BackupCheck;
import io.dure.metadata.TopicImage;
import io.dure.model.BackupHealth;
import io.dure.model.BackupStatus;
import io.dure.model.TierUsage;
import io.dure.operations.NodeView;
import io.dure.rpc.BackupRequest.MeasureTiers;
import java.util.List;
import java.util.Optional;

/** The series of the backup, a running restore and tiered storage. Unknown values have none. */
final class BackupMetrics {
  private BackupMetrics() {}

  /** Adds the controller's series. */
  static void add(Series page, BackupStatus status) {
    boolean fails = status.problem().or(status::expiryProblem).isPresent();
    if (status.url().isPresent()) {
      page.gauge(
          "dure_backup_interval_seconds",
          "Interval between restore points",
          status.intervalMs() / 1e3);
    }
    if (fails || status.newest().isPresent()) {
      page.gauge(
          "dure_backup_failing",
          "1 if the last attempt to take or expire a restore point failed",
          fails ? 1 : 0);
    }
    status
        .newest()
        .ifPresent(it -> {
          double age = BackupCheck.ageMs(status).orElseThrow() / 1e3;
          page.gauge("dure_backup_point_age_seconds", "Age of the newest restore point", age);
          page.gauge(
              "dure_backup_point_timestamp_seconds",
              "Time of the newest restore point",
              it.timeMs() / 1e3);
          page.gauge(
              "dure_backup_hold_seconds",
              "Time for which the newest restore point held commits",
              it.holdMs() / 1e3);
          page.gauge(
              "dure_backup_unavailable_topics",
              "Topics that the newest restore point omits for lack of a leader or a quorum",
              it.unavailableTopics());
        });
    status.health().ifPresent(it -> addHealth(page, status, it));
    Optional<BackupStatus.Restore> running =
        status.restore().filter(it -> it.phase() == BackupStatus.Phase.RUNNING);
    if (status.url().isPresent() || running.isPresent()) {
      int failing = running.flatMap(BackupStatus.Restore::problem).isPresent() ? 1 : 0;
      page.gauge("dure_restore_failing", "1 if a running restore is failing", failing);
    }
    status
        .restore()
        .flatMap(BackupStatus.Restore::progress)
        .ifPresent(it -> {
          page.gauge(
              "dure_restore_offsets", "Offsets that the running restore needs", it.offsets());
          page.gauge(
              "dure_restore_copied_offsets",
              "Offsets that the running restore has copied",
              it.copiedOffsets());
        });
  }

  /** Before the first check, damage that is known is reported, but its absence is not. */
  private static void addHealth(Series page, BackupStatus status, BackupHealth health) {
    boolean isChecked = health.checkedMs().isPresent();
    if (isChecked) {
      double age = BackupCheck.checkAgeMs(status).orElseThrow() / 1e3;
      page.gauge(
          "dure_backup_check_age_seconds",
          "Age of the last complete check for missing objects",
          age);
      page.gauge(
          "dure_backup_check_timestamp_seconds",
          "Time of the last complete check for missing objects",
          health.checkedMs().get() / 1e3);
      page.gauge(
          "dure_backup_missing_points",
          "Restore points that have disappeared although the cluster has not deleted them",
          health.missingPoints());
    }
    if (isChecked || health.checkProblem().isPresent()) {
      int failing = health.checkProblem().isPresent() ? 1 : 0;
      page.gauge("dure_backup_check_failing", "1 if the last check has failed", failing);
    }
    if (isChecked || health.damagedRanges() > 0) {
      page.gauge(
          "dure_backup_damaged_ranges",
          "Ranges of offsets with missing or damaged objects, until they are repaired or accepted",
          health.damagedRanges());
    }
    if (isChecked || health.unreadableRanges() > 0) {
      page.gauge(
          "dure_backup_unreadable_ranges",
          "Damaged ranges of offsets that consumers cannot read",
          health.unreadableRanges());
    }
    long bytes = health.otherLocations().stream().mapToLong(BackupHealth.Location::bytes).sum();
    page.gauge(
        "dure_backup_other_location_bytes",
        "Size of the tiered records that depend on another location than backup.url",
        bytes);
    page.gauge(
        "dure_backup_pending_purges",
        "Purged topics that still have objects",
        health.pendingPurges().size());
  }

  /** Adds the series of the tiered partitions that this broker leads, if any topic is tiered. */
  static void addTiers(Series page, NodeView node) {
    List<String> topics =
        node.image().topics().stream().filter(TopicImage::isTiered).map(TopicImage::name).toList();
    if (!topics.isEmpty()) {
      node.request(node.self(), new MeasureTiers(topics))
          .map(it -> topics.stream().flatMap(name -> it.of(name).values().stream()).toList())
          .ifPresent(it -> addTiers(page, it));
    }
  }

  private static void addTiers(Series page, List<TierUsage> led) {
    TierUsage total = TierUsage.total(led);
    page.gauge(
        "dure_tiered_local_bytes", "Size of the tiered partitions on the disk", total.localBytes());
    page.gauge(
        "dure_tiered_remote_bytes",
        "Size of the tiered partitions in the object store",
        total.remoteBytes());
    // One partition of unknown age must not hide the others from an alert.
    long lagMs = led.stream().mapToLong(it -> it.uploadLagMs().orElse(0L)).max().orElse(0);
    double lagSeconds = lagMs == 0 && total.uploadLagMs().isEmpty() ? Double.NaN : lagMs / 1e3;
    page.gauge(
        "dure_tiered_upload_lag_seconds",
        "Age of the oldest record that is not uploaded; NaN if its timestamp is missing or in the future",
        lagSeconds);
    long failing = led.stream().filter(it -> it.problem().isPresent()).count();
    page.gauge(
        "dure_tiered_failing_partitions",
        "Partitions whose remote records could not be verified, expired or read in the last minute",
        failing);
  }
}
