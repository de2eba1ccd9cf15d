package io.dure.cli.backup;

import static io.dure.text.Units.formatDuration;

import io.dure.cli.terminal.DamageRemedy;
import io.dure.cli.terminal.Plural;
import io.dure.doctor.BackupCheck;
import io.dure.model.BackupHealth;
import io.dure.model.BackupHealth.Damage;
import io.dure.model.BackupStatus;
import io.dure.text.Bytes;
import io.dure.text.ProgramName;
import java.util.function.BiConsumer;

/**
 * Prints what the controller knows about the objects of the backup.
 *
 * @param show receives the label and the text of each line
 */
record HealthLines(String selectionOptions, BiConsumer<String, String> show) {
  void print(BackupStatus status) {
    BackupHealth health = status.health().orElseThrow();
    show.accept(
        "objects checked",
        BackupCheck.checkAgeMs(status)
            .map(ms -> formatDuration(ms) + " ago")
            .orElse("unknown; this controller has not completed a check yet"));
    health.checkProblem().ifPresent(it -> show.accept("check failing", it.text()));
    // Without a point, the backup has disappeared since its last check.
    boolean isChecked = health.checkedMs().isPresent() && status.newest().isPresent();
    printDamage(health, isChecked && health.checkProblem().isEmpty());
    if (health.missingPoints() > 0) {
      show.accept(
          "missing points",
          "%d disappeared before the cluster deleted them. Put them back, or accept the loss with: %s backup create --take-over"
              .formatted(health.missingPoints(), ProgramName.DURE));
    }
    printLocations(health, isChecked);
    if (!health.pendingPurges().isEmpty()) {
      show.accept(
          "pending purges",
          "the backup still has objects of the "
              + Plural.shortList("topic ID", health.pendingPurges()));
    }
  }

  private void printDamage(BackupHealth health, boolean isChecked) {
    if (health.damagedRanges() == 0) {
      show.accept("damage", isChecked ? "none found" : "unknown");
    }
    for (Damage damage : health.damage()) {
      printRange(damage);
      show.accept(
          "  remedy", DamageRemedy.of(selectionOptions, damage.topic(), damage.partition()));
    }
    if (health.unlistedRanges() > 0) {
      show.accept("damage", unlisted(health));
    }
  }

  /** Prints the offsets of a damaged range, its effect and its cause. */
  void printRange(Damage damage) {
    String effect =
        damage.isUnreadable()
            ? "consumers cannot read them, and restore points lack them"
            : "restore points lack them; consumers are not affected";
    show.accept("damage", range(damage) + ": " + effect);
    show.accept("  cause", damage.cause());
  }

  static String range(Damage damage) {
    return "%s, offsets %d to %d"
        .formatted(damage.partitionName(), damage.from(), damage.end() - 1);
  }

  static String unlisted(BackupHealth health) {
    long listed = health.damage().stream().filter(Damage::isUnreadable).count();
    return "%s (%d unreadable), beyond the first ones or in topics that this user may not describe"
        .formatted(
            Plural.count(health.unlistedRanges(), "unlisted range"),
            health.unreadableRanges() - listed);
  }

  private void printLocations(BackupHealth health, boolean isChecked) {
    if (health.otherLocations().isEmpty()) {
      show.accept("other locations", isChecked ? "none is needed" : "unknown");
    }
    for (BackupHealth.Location location : health.otherLocations()) {
      show.accept(
          "other location",
          "%s is still needed for %s; %s"
              .formatted(
                  location.url(),
                  Plural.count(location.partitions(), "partition"),
                  location.bytes() > 0
                      ? Bytes.text(location.bytes()) + " left to copy"
                      : "waiting for a restore point"));
    }
  }
}
