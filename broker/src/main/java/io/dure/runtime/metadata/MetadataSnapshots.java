package io.dure.runtime.metadata;

import io.dure.base.Disk;
import io.dure.base.DiskException;
import io.dure.base.DiskFile;
import io.dure.log.recovery.NumberedFiles;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.ImageSnapshot;
import io.dure.metadata.MetadataFormatException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Snapshots of the committed metadata, in the folder of the log: {@code
 * <end>-<lastEpoch>.checkpoint}, {@code end} exclusive. The newest two are kept, and the log from
 * the end of the older one on, so that a node that lags a little can still copy the log.
 */
final class MetadataSnapshots {
  private static final String SUFFIX = ".checkpoint";
  private static final String DAMAGED = ".damaged";
  private static final int KEPT = 2;
  private static final Logger LOG = LoggerFactory.getLogger(MetadataSnapshots.class);

  /** The name of a durable snapshot. */
  record Stored(long end, int lastEpoch) {
    String fileName() {
      return String.format("%020d-%010d%s", end, lastEpoch, SUFFIX);
    }
  }

  private final Disk disk;
  private final String folder;

  MetadataSnapshots(Disk disk, String folder) {
    this.disk = disk;
    this.folder = folder;
  }

  /** All snapshots, oldest first. A snapshot gets its name only when its content is durable. */
  List<Stored> list() {
    var found = new ArrayList<Stored>();
    for (String name : NumberedFiles.list(disk, folder)) {
      if (name.endsWith(SUFFIX) && name.length() == 20 + 1 + 10 + SUFFIX.length()) {
        found.add(
            new Stored(
                Long.parseLong(name.substring(0, 20)), Integer.parseInt(name.substring(21, 31))));
      }
    }
    return found;
  }

  /**
   * The newest readable snapshot. A damaged one is set aside, and the one before it is used.
   *
   * @throws DiskException if a later release wrote the snapshot: this one must not go on with its
   *     metadata
   */
  Optional<ClusterImage> newest() {
    List<Stored> all = list();
    for (int i = all.size() - 1; i >= 0; i--) {
      String name = folder + "/" + all.get(i).fileName();
      try {
        return Optional.of(ImageSnapshot.read(read(all.get(i))));
      } catch (MetadataFormatException e) {
        if (e.isOfLaterRelease()) {
          throw new DiskException(
              "%s was written by a later release: %s; start this node with that release"
                  .formatted(name, e.getMessage()),
              e);
        }
        LOG.error("{} cannot be read and is set aside: {}", name, e.getMessage());
        disk.delete(name + DAMAGED);
        disk.rename(name, name + DAMAGED);
      }
    }
    return Optional.empty();
  }

  byte[] read(Stored snapshot) {
    try (DiskFile file = disk.open(folder + "/" + snapshot.fileName())) {
      ByteBuffer bytes = ByteBuffer.allocate((int) file.size());
      file.read(0, bytes);
      return bytes.array();
    }
  }

  void delete(Stored snapshot) {
    disk.delete(folder + "/" + snapshot.fileName());
  }

  /** Writes a snapshot, and deletes the oldest ones when it is durable. Blocks. */
  void write(Stored snapshot, byte[] bytes) {
    String name = folder + "/" + snapshot.fileName();
    String next = name + ".next";
    disk.delete(next);
    try (DiskFile file = disk.open(next)) {
      file.write(0, ByteBuffer.wrap(bytes));
      file.flush();
    }
    disk.rename(next, name);
    disk.flushFolder(folder);
    List<Stored> all = list();
    for (int i = 0; i < all.size() - KEPT; i++) {
      disk.delete(folder + "/" + all.get(i).fileName());
    }
  }
}
