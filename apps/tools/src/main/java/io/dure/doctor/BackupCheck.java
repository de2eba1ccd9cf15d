package io.dure.doctor;

import io.dure.doctor.Finding.Code;
import io.dure.doctor.Finding.Severity;
import io.dure.model.BackupHealth;
import io.dure.model.BackupHealth.Damage;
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
  private static final int MAX_RANGES = 5;

  /** The controller checks the objects about once an hour. */
  private static final long MAX_CHECK_AGE_MS = 6 * 3_600_000;

  /** A shorter failure is usually caused by an election. */
  private static final long TOLERATED_MS = 30_000;

  /** A purge usually completes after the next point, which it starts at once. */
  private static final long MAX_PURGE_MS = 15 * 60_000;

  private BackupCheck() {}

  /** Returns the age of the newest point, if one is known. */
  public static Optional<Long> ageMs(BackupStatus status) {
    return status.newest().map(it -> Math.max(0, status.nowMs() - it.timeMs()));
  }

  /** Returns the time since the last complete check of the objects began, if there is one. */
  public static Optional<Long> checkAgeMs(BackupStatus status) {
    return status
        .health()
        .flatMap(BackupHealth::checkedMs)
        .map(ms -> Math.max(0, status.nowMs() - ms));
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
    status
        .newest()
        .map(BackupStatus.Point::unavailableTopics)
        .filter(count -> count > 0)
        .map(count ->
            Finding.of(Code.BACKUP_OMITS_TOPICS, Severity.MEDIUM, "count", count.toString()))
        .ifPresent(found::add);
    check(status).ifPresent(found::add);
    status
        .health()
        .ifPresent(health -> {
          found.addAll(damage(health));
          if (health.missingPoints() > 0) {
            String count = String.valueOf(health.missingPoints());
            found.add(Finding.of(Code.BACKUP_POINTS_MISSING, Severity.MEDIUM, "count", count));
          }
          purge(health, status.nowMs()).ifPresent(found::add);
          health.otherLocations().forEach(it -> found.add(needs(it)));
        });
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

  /** Returns why damage may be unknown. A backup without a known point has its own finding. */
  private static Optional<Finding> check(BackupStatus status) {
    if (status.url().isEmpty() || status.newest().isEmpty()) {
      return Optional.empty();
    }
    Optional<Finding> failing =
        failure(
            Code.BACKUP_CHECK_FAILING, status.health().flatMap(BackupHealth::checkProblem), status);
    if (failing.isPresent()) {
      return failing;
    } else if (checkAgeMs(status).isEmpty()) {
      return Optional.of(Finding.of(Code.BACKUP_UNCHECKED, Severity.MEDIUM));
    }
    return checkAgeMs(status)
        .filter(ms -> ms > MAX_CHECK_AGE_MS + MAX_INTERVALS * status.intervalMs())
        .map(ms ->
            Finding.of(Code.BACKUP_CHECK_OLD, Severity.MEDIUM, "time", Units.formatDuration(ms)));
  }

  /** Returns a finding for each of the first damaged ranges, and one that counts the others. */
  private static List<Finding> damage(BackupHealth health) {
    List<Damage> listed = health.damage().stream().limit(MAX_RANGES).toList();
    List<Finding> found = new ArrayList<>(listed.stream().map(BackupCheck::damage).toList());
    int others = health.damagedRanges() - listed.size();
    if (others > 0) {
      boolean isUnreadable =
          health.unreadableRanges() > listed.stream().filter(Damage::isUnreadable).count();
      found.add(
          Finding.of(
              Code.BACKUP_DAMAGE_UNLISTED,
              isUnreadable ? Severity.HIGH : Severity.MEDIUM,
              "count",
              String.valueOf(others)));
    }
    return found;
  }

  private static Finding damage(Damage damage) {
    return new Finding(
        damage.isUnreadable() ? Code.RECORDS_UNREADABLE : Code.BACKUP_DAMAGED,
        damage.isUnreadable() ? Severity.HIGH : Severity.MEDIUM,
        Map.of(
            "topic", PrintableText.escape(damage.topic()),
            "index", String.valueOf(damage.partition()),
            "from", String.valueOf(damage.from()),
            "last", String.valueOf(damage.end() - 1),
            "detail", PrintableText.escape(damage.cause())));
  }

  private static Optional<Finding> purge(BackupHealth health, long nowMs) {
    String count = String.valueOf(health.pendingPurges().size());
    return health
        .purgeSinceMs()
        .filter(sinceMs -> !health.pendingPurges().isEmpty() && nowMs - sinceMs >= MAX_PURGE_MS)
        .map(sinceMs -> Units.formatDuration(nowMs - sinceMs))
        .map(time ->
            Finding.of(Code.BACKUP_PURGE_PENDING, Severity.MEDIUM, "count", count, "time", time));
  }

  private static Finding needs(BackupHealth.Location location) {
    return new Finding(
        Code.BACKUP_NEEDS_LOCATION,
        Severity.LOW,
        Map.of(
            "url", PrintableText.escape(location.url()),
            "count", String.valueOf(location.partitions())));
  }

  private static Optional<Finding> failure(
      Code code, Optional<BackupStatus.Problem> problem, BackupStatus status) {
    Severity severity = code == Code.RESTORE_STUCK ? Severity.HIGH : Severity.MEDIUM;
    return problem
        .filter(it -> it.isPermanent() || status.nowMs() - it.sinceMs() >= TOLERATED_MS)
        .map(it -> Finding.of(code, severity, "detail", PrintableText.escape(it.text())));
  }
}
