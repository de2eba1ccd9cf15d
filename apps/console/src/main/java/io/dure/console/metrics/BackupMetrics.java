package io.dure.console.metrics;

import io.dure.console.node.NodeView;
import io.dure.doctor.BackupCheck;
import io.dure.metadata.TopicImage;
import io.dure.model.BackupStatus;
import io.dure.model.TierUsage;
import io.dure.rpc.BackupRequest.MeasureTiers;
import java.util.List;

/** The series of the backup, a running restore and tiered storage. Unknown values have none. */
final class BackupMetrics {
  private BackupMetrics() {}

  /** Adds the controller's series. */
  static void add(Series page, BackupStatus status) {
    boolean fails = status.problem().or(status::expiryProblem).isPresent();
    if (status.url().isPresent()) {
      page.gauge("dure_backup_interval_seconds", "Time between points", status.intervalMs() / 1e3);
    }
    if (fails || status.newest().isPresent()) {
      page.gauge("dure_backup_failing", "1 if points cannot be taken or expired", fails ? 1 : 0);
    }
    status
        .newest()
        .ifPresent(it -> {
          double age = BackupCheck.ageMs(status).orElseThrow() / 1e3;
          page.gauge("dure_backup_point_age_seconds", "Age of the newest restore point", age);
          page.gauge(
              "dure_backup_point_timestamp_seconds", "Time of that point", it.timeMs() / 1e3);
          page.gauge("dure_backup_hold_seconds", "Time that it held commits", it.holdMs() / 1e3);
        });
    status
        .restore()
        .flatMap(BackupStatus.Restore::progress)
        .ifPresent(it -> {
          page.gauge(
              "dure_restore_offsets", "Offsets that the running restore needs", it.offsets());
          page.gauge(
              "dure_restore_copied_offsets", "Offsets that it has copied", it.copiedOffsets());
        });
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
    page.gauge("dure_tiered_local_bytes", "Size of led tiered logs on disk", total.localBytes());
    page.gauge("dure_tiered_remote_bytes", "Their size in the bucket", total.remoteBytes());
    // One partition of unknown age must not hide the others from an alert.
    long lagMs = led.stream().mapToLong(it -> it.uploadLagMs().orElse(0L)).max().orElse(0);
    double lagSeconds = lagMs == 0 && total.uploadLagMs().isEmpty() ? Double.NaN : lagMs / 1e3;
    page.gauge("dure_tiered_upload_lag_seconds", "Oldest record not yet uploaded", lagSeconds);
    long failing = led.stream().filter(it -> it.problem().isPresent()).count();
    page.gauge("dure_tiered_failing_partitions", "Those with a recent failure", failing);
  }
}
