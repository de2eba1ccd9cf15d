package io.dure.log.segment;

import io.dure.base.Disk;
import io.dure.base.DiskException;
import io.dure.base.DiskFile;
import io.dure.log.settings.LogSettings;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The offset, time and aborted transaction index files of a segment.
 *
 * @param stem the path of the segment's files without the suffix
 */
record IndexFiles(Disk disk, String stem) {
  private static final String OFFSETS = ".index";
  private static final String TIMES = ".timeindex";
  private static final String ABORTED = ".txnindex";
  private static final List<String> ALL = List.of(OFFSETS, TIMES, ABORTED);

  /**
   * The part of the index files that can be trusted when they are loaded.
   *
   * @param exact whether exactly the given numbers of entries are valid; otherwise all entries are
   *     valid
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

  /** Loads the indexes of a segment of {@code sizeBytes}. Returns empty if they must be rebuilt. */
  Optional<Indexes> load(long base, int sizeBytes, Trust trust, LogSettings settings) {
    Indexes both = Indexes.empty(base);
    int maxOffsets = trust.exact() ? trust.offsetEntries() : Integer.MAX_VALUE;
    int maxTimes = trust.exact() ? trust.timeEntries() : Integer.MAX_VALUE;
    int minOffsets = trust.exact() ? maxOffsets : sizeBytes > settings.indexIntervalBytes() ? 1 : 0;
    int minTimes = trust.exact() ? maxTimes : 0;
    if (trust.exact()) {
      dropBeyond(maxOffsets, OffsetIndex.ENTRY_BYTES, OFFSETS);
      dropBeyond(maxTimes, TimeIndex.ENTRY_BYTES, TIMES);
    }
    boolean loaded =
        load(
                OFFSETS,
                minOffsets,
                file ->
                    both.offsets()
                        .entries
                        .load(
                            file, minOffsets, maxOffsets, it -> OffsetIndex.isValid(it, sizeBytes)))
            && load(
                TIMES,
                minTimes,
                file -> both.times().entries.load(file, minTimes, maxTimes, TimeIndex::isValid));
    return loaded ? Optional.of(both) : Optional.empty();
  }

  private boolean load(String suffix, int minEntries, Function<DiskFile, Boolean> loader) {
    return disk.exists(stem + suffix) ? read(suffix, loader).orElse(false) : minEntries == 0;
  }

  /**
   * Deletes the entries past the recovery point. They describe batches that may have been lost and
   * must not reappear under a later recovery point.
   */
  private void dropBeyond(int entries, int entryBytes, String suffix) {
    if (disk.exists(stem + suffix)) {
      try (DiskFile index = disk.open(stem + suffix)) {
        if (index.size() > (long) entries * entryBytes) {
          index.resize((long) entries * entryBytes);
          index.flush();
        }
      }
    }
  }

  /**
   * Loads the aborted transactions. Returns empty if the file is missing or does not match the
   * checksum.
   */
  Optional<AbortedIndex> loadAborted(AbortedIndex.Checksum sum) {
    return disk.exists(stem + ABORTED)
        ? read(ABORTED, file -> AbortedIndex.load(file, sum)).flatMap(found -> found)
        : Optional.empty();
  }

  /**
   * Reads an index file. If the device cannot read it, the file is deleted, because its content can
   * be rebuilt.
   */
  private <T> Optional<T> read(String suffix, Function<DiskFile, T> loader) {
    try (DiskFile from = disk.open(stem + suffix)) {
      return Optional.of(loader.apply(from));
    } catch (DiskException e) {
      if (e.unreadable().isEmpty()) {
        throw e;
      }
      disk.delete(stem + suffix);
      return Optional.empty();
    }
  }

  /** Updates both files without flushing. */
  void write(Indexes both) {
    if (both.offsets().entries.isStale() || both.times().entries.isStale()) {
      try (DiskFile to = disk.open(stem + OFFSETS)) {
        both.offsets().entries.write(to);
      }
      try (DiskFile to = disk.open(stem + TIMES)) {
        both.times().entries.write(to);
      }
    }
  }

  /**
   * Updates the file without flushing. The file is created for the segment's first aborted
   * transaction.
   */
  void write(AbortedIndex aborted) {
    if (aborted.isStale() && (aborted.sum().count() > 0 || disk.exists(stem + ABORTED))) {
      try (DiskFile to = disk.open(stem + ABORTED)) {
        aborted.write(to);
      }
    }
  }

  /** Opens the index files that exist. */
  List<DiskFile> open() {
    List<DiskFile> files = new ArrayList<>(ALL.size());
    for (String suffix : ALL) {
      if (disk.exists(stem + suffix)) {
        files.add(disk.open(stem + suffix));
      }
    }
    return files;
  }

  Stream<String> paths() {
    return ALL.stream().map(suffix -> stem + suffix);
  }
}
