package io.dure.doctor;

import io.dure.doctor.Finding.Code;
import io.dure.doctor.Finding.Severity;
import io.dure.model.BackupStatus;
import io.dure.model.TierUsage;
import io.dure.text.PrintableText;
import io.dure.text.Units;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Turns the status of the backup, of a restore and of tiered storage into findings. */
public final class BackupCheck {
  private static final int MAX_INTERVALS = 3;
  private static final int MAX_TOPICS = 5;

  /** A shorter failure is usually caused by an election. */
  private static final long TOLERATED_MS = 30_000;

  private BackupCheck() {}

  /** Returns the age of the newest point, if one is known. */
  public static Optional<Long> ageMs(BackupStatus status) {
    return status.newest().map(it -> Math.max(0, status.nowMs() - it.timeMs()));
  }

  public static List<Finding> of(BackupStatus status) {
    List<Finding> found = new ArrayList<>();
    if (status.url().isPresent() && status.newest().isEmpty()) {
      found.add(Finding.of(Code.BACKUP_NO_POINT, Severity.MEDIUM));
    }
    ageMs(status)
        .filter(ms -> ms > MAX_INTERVALS * status.intervalMs())
        .map(Units::formatDuration)
        .ifPresent(age -> found.add(Finding.of(Code.BACKUP_OLD, Severity.MEDIUM, "time", age)));
    failure(Code.BACKUP_FAILING, status.problem(), status).ifPresent(found::add);
    failure(Code.BACKUP_EXPIRY_FAILING, status.expiryProblem(), status).ifPresent(found::add);
    if (!status.settingNotices().isEmpty()) {
      String detail = PrintableText.escape(String.join(" ", status.settingNotices()));
      found.add(Finding.of(Code.BACKUP_SETTINGS_DIFFER, Severity.LOW, "detail", detail));
    }
    if (status.newest().stream()
        .flatMap(it -> it.notices().stream())
        .anyMatch(it -> it.contains("backup.secret"))) {
      found.add(Finding.of(Code.BACKUP_WITHOUT_USERS, Severity.LOW));
    }
    status
        .restore()
        .filter(it -> it.phase() == BackupStatus.Phase.RUNNING)
        .map(it ->
            failure(Code.RESTORE_STUCK, it.problem(), status)
                .orElse(Finding.of(Code.RESTORE_RUNNING, Severity.MEDIUM)))
        .ifPresent(found::add);
    return found;
  }

  /** Returns a finding for each of the first tiered topics that have a recent failure. */
  public static List<Finding> ofTiers(Map<String, Map<Integer, TierUsage>> tiers) {
    List<Finding> found = new ArrayList<>();
    new TreeMap<>(tiers)
        .forEach((topic, partitions) ->
            TierUsage.total(partitions.values())
                .problem()
                .map(PrintableText::escape)
                .map(it ->
                    Finding.of(Code.TIERS_FAILING, Severity.HIGH, "topic", topic, "detail", it))
                .ifPresent(found::add));
    return found.stream().limit(MAX_TOPICS).toList();
  }

  private static Optional<Finding> failure(
      Code code, Optional<BackupStatus.Problem> problem, BackupStatus status) {
    Severity severity = code == Code.RESTORE_STUCK ? Severity.HIGH : Severity.MEDIUM;
    return problem
        .filter(it -> it.isPermanent() || status.nowMs() - it.sinceMs() >= TOLERATED_MS)
        .map(it -> Finding.of(code, severity, "detail", PrintableText.escape(it.text())));
  }
}
