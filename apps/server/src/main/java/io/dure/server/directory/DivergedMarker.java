package io.dure.server.directory;

import io.dure.base.Disk;
import io.dure.base.DiskFile;
import io.dure.config.ConfigException;

/**
 * The empty file {@code diverged}. It marks a data directory that was used by a sole voter in the
 * place of a member of a larger cluster: the directory was an outdated copy, or it was empty and
 * the broker founded another cluster in it. Replication compares logs by epoch, so it cannot repair
 * this. The directory is kept, because it may have acknowledged records.
 */
public final class DivergedMarker {
  private static final String NAME = "diverged";

  private DivergedMarker() {}

  /**
   * Creates the marker durably, and returns the exception that stops the broker.
   *
   * @param path the path of the data directory, for the message
   * @param evidence what another broker has reported
   */
  public static ConfigException write(Disk disk, String path, String evidence) {
    try (DiskFile file = disk.open(NAME)) {
      file.flush();
    }
    disk.flushDirectory("");
    return rejection(path, evidence);
  }

  /**
   * @param path the path of the data directory, for the message
   * @throws ConfigException if the directory contains the marker
   */
  public static void rejectIfPresent(Disk disk, String path) throws ConfigException {
    if (disk.exists(NAME)) {
      throw rejection(path, "other brokers know this broker with other data");
    }
  }

  private static ConfigException rejection(String path, String evidence) {
    return new ConfigException(
        ("the data directory %1$s has diverged from the cluster: this broker used it as the only"
                + " voter, but %2$s. The records that it has acknowledged meanwhile exist only in this"
                + " directory. If the broker's volume is missing, mount it. Otherwise move the"
                + " directory aside, and start this broker with an empty one, --node and --join. To"
                + " use this directory again, delete the file %1$s/%3$s and start a broker on it at an"
                + " address that the other brokers do not reach")
            .formatted(path, evidence, NAME));
  }
}
