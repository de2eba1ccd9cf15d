package io.dure.backup.upload;

import io.dure.log.LogView;
import io.dure.runtime.partition.api.BackupLog;
import java.util.Optional;

/** A partition's records as of the start of a cut. Used only on the partition's event loop. */
record Pin(int epoch, LogView view) {
  static Pin of(BackupLog log) {
    LogView view = log.view();
    view.pin();
    return new Pin(log.epoch(), view);
  }

  /** Returns the view, unless it has been unpinned or the log has had another leader since. */
  Optional<LogView> viewIn(BackupLog log) {
    return Optional.of(view).filter(it -> log.epoch() == epoch && it.isPinned());
  }
}
