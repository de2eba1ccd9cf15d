package io.dure.runtime.states;

import io.dure.base.Disk;
import io.dure.base.DiskFile;
import io.dure.runtime.storage.AppendFile;
import io.dure.runtime.storage.FileNames;
import java.nio.ByteBuffer;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * {@code replica-states}: two files with the same sequence of numbered writes, of which the first
 * is a snapshot. A write is acknowledged, and the next one begins, only when it is durable in both
 * files. If one file is lost, the other therefore has every acknowledged write, and a write missing
 * from both was never acknowledged. All methods block and must be called by one thread at a time.
 */
public final class StateFile {
  public static final String NAME = FileNames.STATE_FILE;
  static final String COPY_NAME = NAME + ".copy";

  private static final Logger LOG = LoggerFactory.getLogger(StateFile.class);
  private static final int SPARE_SECTORS = 2048;

  /**
   * The state read from a data directory.
   *
   * @param damaged whether an entry that was durable may be missing
   * @param file the file for further writes, the first of which must be a {@link #rewrite}
   */
  record Contents(List<StateEntry> entries, boolean damaged, StateFile file) {}

  private final Disk disk;
  private final AppendFile first;
  private final AppendFile second;
  private long sequence;

  /**
   * Creates an instance.
   *
   * @param sequence the highest sequence number in either file, or 0 if the files do not exist yet
   */
  StateFile(Disk disk, long sequence) {
    this.disk = disk;
    this.first = new AppendFile(disk, NAME);
    this.second = new AppendFile(disk, COPY_NAME);
    this.sequence = sequence;
  }

  /** Reads both files. Writes nothing; a file of version 1 is converted by the first rewrite. */
  static Contents read(Disk disk) {
    StateCopy first = StateCopy.parse(AppendFile.contents(disk, NAME));
    StateCopy second = StateCopy.parse(AppendFile.contents(disk, COPY_NAME));
    if (first.validSectors().isEmpty() && !disk.exists(COPY_NAME)) {
      return LegacyStateFile.read(disk);
    }
    long newest = Math.max(first.newestSequence(), second.newestSequence());
    var file = new StateFile(disk, newest);
    boolean firstUsable = isUsable(first, newest);
    boolean secondUsable = isUsable(second, newest);
    if (!firstUsable && !secondUsable) {
      StateCopy newer = first.newestSequence() == newest ? first : second;
      return new Contents(newer.readableEntries(), true, file);
    }
    if (firstUsable != secondUsable) {
      LOG.warn(
          "{} is missing, corrupt or out of date; using {} instead",
          firstUsable ? COPY_NAME : NAME,
          firstUsable ? NAME : COPY_NAME);
    }
    StateCopy longer = first.sequence() >= second.sequence() ? first : second;
    return new Contents(longer.entries(), false, file);
  }

  /**
   * Returns true if the file is usable. Only the newest write can have been interrupted, so an
   * intact file contains all earlier writes.
   */
  private static boolean isUsable(StateCopy copy, long newestSequence) {
    return copy.wellFormed() && copy.sequence() >= newestSequence - 1;
  }

  /** Replaces the content atomically. The change is durable on return. */
  void rewrite(List<StateEntry> snapshot) {
    ByteBuffer bytes = StateSector.encode(++sequence, 0, snapshot);
    second.replace(bytes);
    first.replace(bytes);
    disk.flushDirectory("");
  }

  /** Appends entries, which are durable once the caller has flushed all returned files. */
  List<DiskFile> append(List<StateEntry> entries) {
    ByteBuffer bytes = StateSector.encode(++sequence, sectors(), entries);
    return List.of(first.append(bytes), second.append(bytes));
  }

  /** Returns true if the file is several times larger than a snapshot of {@code liveEntries}. */
  boolean needsRewrite(int liveEntries) {
    return sectors() > 4L * liveEntries / StateSector.MAX_ENTRIES + SPARE_SECTORS;
  }

  private int sectors() {
    return first.end() / StateSector.BYTES;
  }

  void close() {
    first.close();
    second.close();
  }
}
