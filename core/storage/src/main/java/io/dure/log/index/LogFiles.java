package io.dure.log.index;

import io.dure.base.Disk;
import io.dure.base.DiskException;
import io.dure.log.files.FileRemover;
import io.dure.log.files.Loader;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * The directory of a log, and what its segments share. Confined to the log's event loop, except for
 * the disk and the names.
 */
public final class LogFiles {
  /** The suffix of files that are being written. Recovery deletes them. */
  public static final String STAGED = ".cleaned";

  private static final int NAME_DIGITS = 20;
  private static final int OWN_CACHE_BYTES = 1 << 20;

  private final Disk disk;
  private final String directory;
  private final FileRemover remover;
  private IndexCache cache;
  private final Loader loader = new Loader();
  private BooleanSupplier suspect = () -> false;
  private int rebuilds;
  private int countedSegments;

  public LogFiles(Disk disk, String directory, FileRemover remover, IndexCache cache) {
    this.disk = disk;
    this.directory = directory;
    this.remover = remover;
    this.cache = cache;
  }

  /** Returns the files of a log that is used without a broker. */
  public static LogFiles standalone(Disk disk, String directory) {
    return withOwnCache(disk, directory, new FileRemover.Immediate(disk));
  }

  /** Returns files that share nothing with other logs, so that any thread can open their log. */
  public static LogFiles withOwnCache(Disk disk, String directory, FileRemover remover) {
    return new LogFiles(disk, directory, remover, new IndexCache(OWN_CACHE_BYTES, _ -> {}));
  }

  /** Replaces {@linkplain #withOwnCache the log's own cache} with that of its event loop. */
  public void useCache(IndexCache shared) {
    shared.takeOver(cache);
    cache = shared;
  }

  public Disk disk() {
    return disk;
  }

  public String directory() {
    return directory;
  }

  public FileRemover remover() {
    return remover;
  }

  public Loader loader() {
    return loader;
  }

  IndexCache cache() {
    return cache;
  }

  public static String nameOf(long base, String suffix) {
    String digits = Long.toString(base);
    return "0".repeat(NAME_DIGITS - digits.length()) + digits + suffix;
  }

  public String pathOf(long base, String suffix) {
    return directory + "/" + nameOf(base, suffix);
  }

  /** Returns a new suffix for an index that is rebuilt. */
  public String nextStaging() {
    return ".r" + rebuilds++ + STAGED;
  }

  /** Sets the number of closed segments that count against the budget. */
  public void countSegments(int count) {
    cache.addSegments(count - countedSegments);
    countedSegments = count;
  }

  /**
   * Records which index the current read relies on.
   *
   * @param invalidate has the index rebuilt on its next use, or returns false if it was just
   *     rebuilt
   */
  public void onIndexUsed(BooleanSupplier invalidate) {
    suspect = invalidate;
  }

  /**
   * Runs a read. If it fails, repeats it after rebuilding the index that it used last. Index files
   * are not flushed with every batch, so the cause may be the index rather than the segment.
   */
  public <T> T readWithIndexRetry(Supplier<T> read) {
    while (true) {
      suspect = () -> false;
      try {
        return read.get();
      } catch (DiskException e) {
        if (e.isTransient() || !suspect.getAsBoolean()) {
          throw e;
        }
      }
    }
  }
}
