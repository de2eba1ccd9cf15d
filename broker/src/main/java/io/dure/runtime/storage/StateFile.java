package io.dure.runtime.storage;

import io.dure.base.Disk;
import io.dure.base.DiskFile;
import java.util.List;

/**
 * One version of the format of {@code replica-states}: a snapshot, followed by appended changes.
 * All methods block, and one thread at a time may call them.
 */
interface StateFile {
  String NAME = "replica-states";

  /**
   * What a data directory holds.
   *
   * @param damaged whether an entry that was durable may be missing
   * @param file for further writes, of which the first must be a {@link #rewrite}
   */
  record Contents(List<StateEntry> entries, boolean damaged, StateFile file) {}

  /** Reads the version that the data directory has. Writes nothing. */
  static Contents read(Disk disk) {
    return MirroredStateFile.read(disk).orElseGet(() -> LegacyStateFile.read(disk));
  }

  /** Replaces the content atomically; durable on return. */
  void rewrite(List<StateEntry> snapshot);

  /** Appends entries, which are durable once the caller has flushed all returned files. */
  List<DiskFile> append(List<StateEntry> entries);

  /** Whether the file is several times as large as a snapshot of {@code liveEntries}. */
  boolean needsRewrite(int liveEntries);

  void close();
}
