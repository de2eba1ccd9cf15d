package io.dure.log.segment;

import io.dure.base.Disk;
import io.dure.base.DiskException;
import io.dure.base.DiskFile;
import io.dure.log.settings.LogSettings;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * The files of one segment's indexes: of offsets, of times and of aborted transactions.
 *
 * @param stem the path of the segment's files without their endings
 */
record IndexFiles(Disk disk, String stem) {
  private static final String OFFSETS = ".index";
  private static final String TIMES = ".timeindex";
  private static final String ABORTED = ".txnindex";
  private static final List<String> ALL = List.of(OFFSETS, TIMES, ABORTED);

  /**
   * How far the files can be trusted when they are loaded.
   *
   * @param exact whether exactly this many entries of a file are valid; otherwise all of them are
   */
  record Trust(boolean exact, int offsetEntries, int timeEntries) {
    static final Trust ALL = new Trust(false, 0, 0);
    static final Trust EMPTY = new Trust(true, 0, 0);

    static Trust exactly(int offsetEntries, int timeEntries) {
      return offsetEntries == 0 && timeEntries == 0
          ? EMPTY
          : new Trust(true, offsetEntries, timeEntries);
    }
  }

  /** Loads the indexes of a segment of {@code sizeBytes}; empty if they have to be rebuilt. */
  Optional<Indexes> load(long base, int sizeBytes, Trust trust, LogSettings settings) {
    Indexes both = Indexes.empty(base);
    int most = trust.exact() ? trust.offsetEntries() : Integer.MAX_VALUE;
    int mostTimes = trust.exact() ? trust.timeEntries() : Integer.MAX_VALUE;
    int least = trust.exact() ? most : sizeBytes > settings.indexIntervalBytes() ? 1 : 0;
    int leastTimes = trust.exact() ? mostTimes : 0;
    if (trust.exact()) {
      dropBeyond(most, OffsetIndex.ENTRY_BYTES, OFFSETS);
      dropBeyond(mostTimes, TimeIndex.ENTRY_BYTES, TIMES);
    }
    boolean loaded =
        load(OFFSETS, least, file -> both.offsets().load(file, least, most, sizeBytes))
            && load(TIMES, leastTimes, file -> both.times().load(file, leastTimes, mostTimes));
    return loaded ? Optional.of(both) : Optional.empty();
  }

  private boolean load(String ending, int leastEntries, Function<DiskFile, Boolean> loader) {
    return disk.exists(stem + ending) ? read(ending, loader).orElse(false) : leastEntries == 0;
  }

  /**
   * Deletes the entries past the recovery point. They describe batches that may be gone, and must
   * not reappear under a later recovery point.
   */
  private void dropBeyond(int entries, int entryBytes, String ending) {
    if (disk.exists(stem + ending)) {
      try (DiskFile index = disk.open(stem + ending)) {
        if (index.size() > (long) entries * entryBytes) {
          index.resize((long) entries * entryBytes);
          index.flush();
        }
      }
    }
  }

  /** Loads the aborted transactions; empty if their file is missing or does not match the sum. */
  Optional<AbortedIndex> loadAborted(AbortedIndex.Checksum sum) {
    return disk.exists(stem + ABORTED)
        ? read(ABORTED, file -> AbortedIndex.load(file, sum)).flatMap(found -> found)
        : Optional.empty();
  }

  /** A file that the device cannot read is deleted, as its content can be rebuilt. */
  private <T> Optional<T> read(String ending, Function<DiskFile, T> loader) {
    try (DiskFile from = disk.open(stem + ending)) {
      return Optional.of(loader.apply(from));
    } catch (DiskException e) {
      if (e.unreadable().isEmpty()) {
        throw e;
      }
      disk.delete(stem + ending);
      return Optional.empty();
    }
  }

  /** Brings both files up to date, unflushed. */
  void write(Indexes both) {
    if (both.offsets().isStale() || both.times().isStale()) {
      try (DiskFile to = disk.open(stem + OFFSETS)) {
        both.offsets().write(to);
      }
      try (DiskFile to = disk.open(stem + TIMES)) {
        both.times().write(to);
      }
    }
  }

  /**
   * Brings the file up to date, unflushed. A segment gets one with its first aborted transaction.
   */
  void write(AbortedIndex aborted) {
    if (aborted.isStale() && (aborted.sum().count() > 0 || disk.exists(stem + ABORTED))) {
      try (DiskFile to = disk.open(stem + ABORTED)) {
        aborted.write(to);
      }
    }
  }

  /** Opens those that exist. */
  List<DiskFile> open() {
    List<DiskFile> files = new ArrayList<>(ALL.size());
    for (String ending : ALL) {
      if (disk.exists(stem + ending)) {
        files.add(disk.open(stem + ending));
      }
    }
    return files;
  }

  void delete() {
    ALL.forEach(ending -> disk.delete(stem + ending));
  }
}
