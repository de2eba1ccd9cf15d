package io.dure.server.directory;

import io.dure.base.Disk;
import io.dure.base.DiskFile;
import io.dure.config.ConfigException;

/**
 * The empty file {@code diverged}. It marks a data directory that was used by an only voter
 * although the cluster had a later state. Such a broker may have led epochs that the cluster has
 * also used, with other records. Replication compares logs by their epochs, so it cannot repair
 * this.
 */
public final class DivergedMarker {
  private static final String NAME = "diverged";

  private DivergedMarker() {}

  /** Creates the marker; durable on return. */
  public static void write(Disk disk) {
    try (DiskFile file = disk.open(NAME)) {
      file.flush();
    }
    disk.flushFolder("");
  }

  /**
   * @param path of the data directory, for the message
   * @throws ConfigException if the directory has the marker
   */
  public static void rejectIfPresent(Disk disk, String path) throws ConfigException {
    if (disk.exists(NAME)) {
      throw new ConfigException(
          ("the data directory %s has diverged from the cluster: this node used it as the only voter,"
                  + " but another broker knows a later state of this node. Records that were written"
                  + " since the directory was restored exist only there. Move it aside, and start"
                  + " this node with an empty directory, --node and --join. To read those records,"
                  + " delete the file %s/%s and start a broker on the directory where the cluster"
                  + " cannot reach it")
              .formatted(path, path, NAME));
    }
  }
}
