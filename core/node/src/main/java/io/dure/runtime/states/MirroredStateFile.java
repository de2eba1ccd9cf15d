package io.dure.runtime.states;

import io.dure.base.Disk;
import io.dure.base.DiskFile;
import io.dure.runtime.storage.AppendFile;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Version 2 of {@code replica-states}: two files with the same sequence of numbered writes. A write
 * is acknowledged, and the next one begins, only when it is durable in both files. If one file is
 * lost, the other therefore has every acknowledged write, and a write missing from both was never
 * acknowledged.
 */
final class MirroredStateFile implements StateFile {
  static final String COPY_NAME = NAME + ".copy";

  private static final Logger LOG = LoggerFactory.getLogger(MirroredStateFile.class);
  private static final int SPARE_SECTORS = 2048;

  private final Disk disk;
  private final AppendFile first;
  private final AppendFile second;
  private long sequence;

  /**
   * Creates an instance.
   *
   * @param sequence the highest sequence number in either file, or 0 if the files do not exist yet
   */
  MirroredStateFile(Disk disk, long sequence) {
    this.disk = disk;
    this.first = new AppendFile(disk, NAME);
    this.second = new AppendFile(disk, COPY_NAME);
    this.sequence = sequence;
  }

  /** Reads both files. Returns empty if the data directory does not use this version. */
  static Optional<Contents> read(Disk disk) {
    StateCopy first = StateCopy.parse(AppendFile.contents(disk, NAME));
    StateCopy second = StateCopy.parse(AppendFile.contents(disk, COPY_NAME));
    if (first.validSectors().isEmpty() && !disk.exists(COPY_NAME)) {
      return Optional.empty();
    }
    long newest = Math.max(first.newestSequence(), second.newestSequence());
    var file = new MirroredStateFile(disk, newest);
    boolean firstUsable = isUsable(first, newest);
    boolean secondUsable = isUsable(second, newest);
    if (!firstUsable && !secondUsable) {
      StateCopy newer = first.newestSequence() == newest ? first : second;
      return Optional.of(new Contents(newer.readableEntries(), true, file));
    }
    if (firstUsable != secondUsable) {
      LOG.warn(
          "{} is missing, corrupt or out of date; using {} instead",
          firstUsable ? COPY_NAME : NAME,
          firstUsable ? NAME : COPY_NAME);
    }
    StateCopy longer = first.sequence() >= second.sequence() ? first : second;
    return Optional.of(new Contents(longer.entries(), false, file));
  }

  /**
   * Returns true if the file is usable. Only the newest write can have been interrupted, so an
   * intact file contains all earlier writes.
   */
  private static boolean isUsable(StateCopy copy, long newestSequence) {
    return copy.wellFormed() && copy.sequence() >= newestSequence - 1;
  }

  @Override
  public void rewrite(List<StateEntry> snapshot) {
    ByteBuffer bytes = StateSector.encode(++sequence, 0, snapshot);
    second.replace(bytes);
    first.replace(bytes);
    disk.flushDirectory("");
  }

  @Override
  public List<DiskFile> append(List<StateEntry> entries) {
    ByteBuffer bytes = StateSector.encode(++sequence, sectors(), entries);
    return List.of(first.append(bytes), second.append(bytes));
  }

  @Override
  public boolean needsRewrite(int liveEntries) {
    return sectors() > 4L * liveEntries / StateSector.MAX_ENTRIES + SPARE_SECTORS;
  }

  private int sectors() {
    return first.end() / StateSector.BYTES;
  }

  @Override
  public void close() {
    first.close();
    second.close();
  }
}
