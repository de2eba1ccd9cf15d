package io.dure.log.files;

import io.dure.base.Disk;
import io.dure.base.DiskFile;
import java.util.stream.Stream;

/**
 * Removes the files of one log. Freeing the blocks of a segment can take a second, so a broker does
 * it on another thread. Called on the log's event loop. Missing files are ignored.
 */
public interface FileRemover {
  /** The suffix of a file that has given up its name, and awaits its deletion. */
  String HIDDEN = ".deleted";

  /** Removes a name from its directory now. The next flush of the directory makes this durable. */
  void remove(String path);

  /**
   * Removes files in this order, at any later time. Recovery must recognize them as obsolete, and
   * their names must not be used again before {@link #removeQueued}. The stream is consumed on
   * another thread.
   */
  void removeLater(Stream<String> paths);

  /** Applies {@link #remove} to the files that {@link #removeLater} has not reached yet. */
  void removeQueued();

  /** Closes a file, which frees its blocks if it has been removed. */
  void close(DiskFile file);

  /** Returns whether all requested removals and closes have ended. */
  boolean isIdle();

  /** Leaves the queued files to the next recovery, because another log may get the directory. */
  void stop();

  /** Does all work in the calling thread, for programs without event loops. */
  record Immediate(Disk disk) implements FileRemover {
    @Override
    public void remove(String path) {
      disk.delete(path);
    }

    @Override
    public void removeLater(Stream<String> paths) {
      paths.forEachOrdered(disk::delete);
    }

    @Override
    public void removeQueued() {}

    @Override
    public boolean isIdle() {
      return true;
    }

    @Override
    public void close(DiskFile file) {
      file.close();
    }

    @Override
    public void stop() {}
  }
}
