package io.dure.server.directory;

import io.dure.base.Disk;
import io.dure.base.DiskFile;
import io.dure.config.ConfigException;

/**
 * The empty file {@code diverged}. It marks a data directory that was used by a sole voter although
 * the cluster had a newer state. Such a broker may have written different records in epochs that
 * the cluster has also used. Replication compares logs by epoch, so it cannot repair this.
 */
public final class DivergedMarker {
  private static final String NAME = "diverged";

  private DivergedMarker() {}

  /** Creates the marker, which is durable on return. */
  public static void write(Disk disk) {
    try (DiskFile file = disk.open(NAME)) {
      file.flush();
    }
    disk.flushDirectory("");
  }

  /**
   * @param path the path of the data directory, for the message
   * @throws ConfigException if the directory contains the marker
   */
  public static void rejectIfPresent(Disk disk, String path) throws ConfigException {
    if (disk.exists(NAME)) {
      throw new ConfigException(
          ("the data directory %s has diverged from the cluster: this broker used it as the"
                  + " only voter, but another broker has seen a newer state of this broker. Records"
                  + " written since the directory was restored exist only in this directory. Move it"
                  + " aside, and start this broker with an empty directory, --node and --join. To read"
                  + " those records, delete the file %s/%s and start a broker on the directory in a"
                  + " network that the cluster cannot reach")
              .formatted(path, path, NAME));
    }
  }
}
