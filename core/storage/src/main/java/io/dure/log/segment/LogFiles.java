package io.dure.log.segment;

import io.dure.base.Disk;
import io.dure.log.files.FileRemover;

/**
 * The directory of a log, and what its segments share. Confined to the log's event loop, except for
 * the immutable parts.
 */
public final class LogFiles {
  private final Disk disk;
  private final String directory;
  private final FileRemover remover;

  public LogFiles(Disk disk, String directory, FileRemover remover) {
    this.disk = disk;
    this.directory = directory;
    this.remover = remover;
  }

  /** Returns the files of a log that is used without a broker. */
  public static LogFiles standalone(Disk disk, String directory) {
    return new LogFiles(disk, directory, new FileRemover.Immediate(disk));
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
}
