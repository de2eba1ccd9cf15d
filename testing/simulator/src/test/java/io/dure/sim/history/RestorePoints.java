package io.dure.sim.history;

import static io.dure.sim.Violation.require;

import io.dure.backup.format.Keys;
import io.dure.config.BackupKeys;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;

/** Which restore points the store must keep and must lose. */
final class RestorePoints {
  static final String URL = "file:///backup";

  private final Run run;
  private final NavigableSet<Long> timesMs = new TreeSet<>();

  RestorePoints(Run run) {
    this.run = run;
    run.storeListeners.add(change -> {
      int at = change.url().indexOf(Keys.POINTS);
      if (at >= 0) {
        onChange(
            Keys.pointTimeMs(change.url().substring(at + Keys.POINTS.length())).orElseThrow(),
            change.isPut());
      }
    });
  }

  private void onChange(long timeMs, boolean isStored) {
    if (isStored) {
      timesMs.add(timeMs);
    } else if (timesMs.remove(timeMs)) {
      require(
          timesMs.higher(timeMs) != null
              && run.settings.mayHaveExpired(
                  SettingHistory.BROKERS, timeMs, it -> it.get(BackupKeys.RETENTION_MS)),
          "a restore point is kept until it expires and has a successor",
          () -> Keys.pointName(timeMs));
      run.events.count(Event.EXPIRED_RESTORE_POINTS);
    }
  }

  /** Names a point that had expired at the end of a pause. */
  Optional<String> overdue(Pause pause) {
    long limitMs = run.settings.latest(SettingHistory.BROKERS).get(BackupKeys.RETENTION_MS);
    return timesMs.headSet(pause.untilMs() - limitMs).stream()
        .findFirst()
        .map(it -> "the restore point " + Keys.pointName(it) + " exists");
  }
}
