package io.dure.runtime.states;

import io.dure.base.Disk;
import io.dure.base.DiskFile;
import io.dure.runtime.storage.FileNames;
import java.util.List;

/**
 * One version of the {@code replica-states} format: a snapshot followed by appended changes. All
 * methods block and must be called by one thread at a time.
 */
public interface StateFile {
  String NAME = FileNames.STATE_FILE;

  /**
   * The state read from a data directory.
   *
   * @param damaged whether an entry that was durable may be missing
   * @param file the file for further writes, the first of which must be a {@link #rewrite}
   */
  record Contents(List<StateEntry> entries, boolean damaged, StateFile file) {}

  /** Reads whichever version the data directory uses. Writes nothing. */
  static Contents read(Disk disk) {
    return MirroredStateFile.read(disk).orElseGet(() -> LegacyStateFile.read(disk));
  }

  /** Replaces the content atomically. The change is durable on return. */
  void rewrite(List<StateEntry> snapshot);

  /** Appends entries, which are durable once the caller has flushed all returned files. */
  List<DiskFile> append(List<StateEntry> entries);

  /** Returns true if the file is several times larger than a snapshot of {@code liveEntries}. */
  boolean needsRewrite(int liveEntries);

  void close();
}
