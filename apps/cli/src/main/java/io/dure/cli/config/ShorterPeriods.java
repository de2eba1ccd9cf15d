package io.dure.cli.config;

import io.dure.config.BackupKeys;
import io.dure.config.TopicKeys;
import io.dure.text.Units;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.clients.admin.AlterConfigOp;

/** Finds the changes of broker settings that erase the means of a recovery. */
final class ShorterPeriods {
  /** What the cluster erases when it is older than each setting. */
  private static final Map<String, String> ERASED =
      Map.of(
          TopicKeys.RESTORE_WINDOW_MS.key(), "topics that were deleted more than %s ago",
          BackupKeys.RETENTION_MS.key(), "restore points that are older than %s");

  private ShorterPeriods() {}

  /**
   * Returns a warning for each period that becomes shorter.
   *
   * @param current the settings of the target, or of any broker if the target is all of them
   */
  static List<String> of(
      ConfigTarget target, List<ConfigView> current, List<AlterConfigOp> changes) {
    var warnings = new ArrayList<String>();
    for (ConfigView view : current) {
      String erased = target.kind() == ConfigTarget.Kind.BROKER ? ERASED.get(view.key()) : null;
      if (erased != null) {
        changes.stream()
            .map(AlterConfigOp::configEntry)
            .filter(it -> it.name().equals(view.key()))
            .flatMap(it -> Optional.ofNullable(it.value()).or(view::fallback).stream())
            .filter(it -> periodMs(it) < periodMs(view.value()))
            .map(it -> erased.formatted(Units.formatDuration(periodMs(it))))
            .forEach(it -> warnings.add(it + " will be erased, and cannot be restored"));
      }
    }
    return warnings;
  }

  /** A negative period has no end, and the broker rejects one that is not a number. */
  private static long periodMs(String value) {
    return value.strip().matches("\\d{1,18}") ? Long.parseLong(value.strip()) : Long.MAX_VALUE;
  }
}
