package io.dure.console.metrics;

import io.dure.doctor.BackupCheck;
import io.dure.model.BackupStatus;

/** The controller's series of the backup and of a running restore. Unknown values have none. */
final class BackupMetrics {
  private BackupMetrics() {}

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
}
