package io.dure.runtime.metadata;

import io.dure.base.Disk;
import io.dure.base.DiskException;
import io.dure.base.DiskFile;
import io.dure.log.recovery.NumberedFiles;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.format.ImageSnapshot;
import io.dure.metadata.format.MetadataFormatException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The snapshots of the committed metadata, stored in the log directory as {@code
 * <end>-<lastEpoch>.checkpoint}, with {@code end} exclusive. The two newest snapshots are retained,
 * together with the log from the end of the older one, so that a slightly lagging node can still
 * replicate from the log.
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

  /** A snapshot with the content of its file. */
  record Encoded(Stored name, byte[] bytes) {
    /** Returns the image, or empty if the content is corrupt or of a later release. */
    Optional<ClusterImage> decode() {
      try {
        return Optional.of(ImageSnapshot.read(bytes));
      } catch (MetadataFormatException e) {
        return Optional.empty();
      }
    }
  }

  private final Disk disk;
  private final String directory;

  MetadataSnapshots(Disk disk, String directory) {
    this.disk = disk;
    this.directory = directory;
  }

  /**
   * Returns all snapshots, oldest first. A snapshot is renamed to its final name only once its
   * content is durable.
   */
  List<Stored> list() {
    var found = new ArrayList<Stored>();
    for (String name : NumberedFiles.list(disk, directory)) {
      if (name.endsWith(SUFFIX) && name.length() == 20 + 1 + 10 + SUFFIX.length()) {
        found.add(
            new Stored(
                Long.parseLong(name.substring(0, 20)), Integer.parseInt(name.substring(21, 31))));
      }
    }
    return found;
  }

  /**
   * Returns the newest readable snapshot. A corrupt snapshot is set aside and the previous one is
   * used.
   *
   * @throws DiskException if a later release wrote the snapshot, because this release must not use
   *     that metadata
   */
  Optional<ClusterImage> newest() {
    List<Stored> all = list();
    for (int i = all.size() - 1; i >= 0; i--) {
      String name = directory + "/" + all.get(i).fileName();
      try {
        return Optional.of(ImageSnapshot.read(read(all.get(i))));
      } catch (MetadataFormatException e) {
        if (e.isOfLaterRelease()) {
          throw new DiskException(
              "%s was written by a later release: %s; start this broker with that release"
                  .formatted(name, e.getMessage()),
              e);
        }
        LOG.error("{} cannot be read and has been set aside: {}", name, e.getMessage());
        disk.delete(name + DAMAGED);
        disk.rename(name, name + DAMAGED);
      }
    }
    return Optional.empty();
  }

  /**
   * Reads the newest snapshot without checking it. This call blocks, and excludes {@link #write},
   * which deletes snapshots.
   */
  synchronized Optional<Encoded> readNewest() {
    List<Stored> all = list();
    return all.isEmpty()
        ? Optional.empty()
        : Optional.of(new Encoded(all.getLast(), read(all.getLast())));
  }

  private byte[] read(Stored snapshot) {
    try (DiskFile file = disk.open(directory + "/" + snapshot.fileName())) {
      ByteBuffer bytes = ByteBuffer.allocate((int) file.size());
      file.read(0, bytes);
      return bytes.array();
    }
  }

  void delete(Stored snapshot) {
    disk.delete(directory + "/" + snapshot.fileName());
  }

  /** Writes a snapshot, and deletes the oldest snapshots once it is durable. This call blocks. */
  synchronized void write(Stored snapshot, byte[] bytes) {
    String name = directory + "/" + snapshot.fileName();
    String next = name + ".next";
    disk.delete(next);
    try (DiskFile file = disk.open(next)) {
      file.write(0, ByteBuffer.wrap(bytes));
      file.flush();
    }
    disk.rename(next, name);
    disk.flushDirectory(directory);
    List<Stored> all = list();
    for (int i = 0; i < all.size() - KEPT; i++) {
      disk.delete(directory + "/" + all.get(i).fileName());
    }
  }
}
