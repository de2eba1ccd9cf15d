package io.dure.runtime.storage;

import io.dure.base.Disk;
import io.dure.base.DiskException;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Folders of partitions that the metadata does not name, or without a readable {@code
 * partition.metadata}. They are renamed and kept for some days, because the metadata may be
 * incomplete. Stateless; callable from any thread.
 */
public final class StrayFolders {
  private static final Logger LOG = LoggerFactory.getLogger(StrayFolders.class);
  private static final String ENDING = ".stray";

  /** Long enough to be noticed after a weekend. */
  static final long KEPT_MS = 3 * 86_400_000L;

  private StrayFolders() {}

  /** Renames a folder. Its new name has the time until which it is kept. */
  public static void setAside(Disk disk, String folder, long wallMs, String why) {
    String name = folder + "." + (wallMs + KEPT_MS) + ENDING;
    while (disk.exists(name)) {
      name = "again." + name;
    }
    disk.rename(folder, name);
    disk.flushFolder("");
    LOG.warn(
        "{} is set aside as {} and kept for {} hours: {}", folder, name, KEPT_MS / 3_600_000, why);
  }

  static List<String> list(Disk disk) {
    return disk.list("").stream().filter(name -> name.endsWith(ENDING)).toList();
  }

  /** Deletes the folders that were kept long enough, or all if the disk is nearly full. */
  public static void expire(Disk disk, long wallMs, boolean all) {
    for (String name : list(disk)) {
      if (all || untilMs(name) < wallMs) {
        LOG.warn("{} is deleted: {}", name, all ? "the disk is nearly full" : "its time is over");
        disk.delete(name);
      }
    }
  }

  private static long untilMs(String name) {
    String[] parts = name.split("\\.");
    try {
      return Long.parseLong(parts[parts.length - 2]);
    } catch (NumberFormatException | ArrayIndexOutOfBoundsException notOurs) {
      return Long.MAX_VALUE;
    }
  }

  /**
   * As {@link #setAside}, but only logs a failure: a stray folder must not keep a node from
   * starting.
   */
  public static void trySetAside(Disk disk, String folder, long wallMs, String why) {
    try {
      setAside(disk, folder, wallMs, why);
    } catch (DiskException e) {
      LOG.error("{} cannot be set aside: {}", folder, e.getMessage());
    }
  }
}
