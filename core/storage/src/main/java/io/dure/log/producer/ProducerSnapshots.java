package io.dure.log.producer;

import io.dure.base.Disk;
import io.dure.base.DiskException;
import io.dure.base.DiskFile;
import java.nio.ByteBuffer;
import java.util.Comparator;
import java.util.Optional;
import java.util.Set;

/**
 * The snapshots of a log's producer table, each named after the offset (exclusive) that it covers.
 * The most recent few are retained and, as in Kafka, so is the snapshot at the base offset of every
 * segment. The first segment's snapshot is the only record of earlier producers, so it has a backup
 * copy. A torn or unreadable snapshot is treated as missing.
 */
public final class ProducerSnapshots {
  private static final int KEPT = 3;
  private static final String SUFFIX = ".snapshot";
  private static final String COPY_SUFFIX = ".snapshot.copy";

  private final Disk disk;
  private final String directory;

  public ProducerSnapshots(Disk disk, String directory) {
    this.disk = disk;
    this.directory = directory;
  }

  /** A table and the offset (exclusive) that it covers. */
  record Snapshot(long end, ProducerTable table) {}

  /**
   * Returns the latest snapshot whose offset is at most {@code end} and at least {@code minOffset}.
   */
  public Optional<Snapshot> newestUpTo(long end, long minOffset) {
    return disk.list(directory).stream()
        .filter(n -> isSnapshot(n) && endOf(n) <= end && endOf(n) >= minOffset)
        .sorted(Comparator.comparingLong(ProducerSnapshots::endOf).reversed())
        .map(this::read)
        .flatMap(Optional::stream)
        .findFirst();
  }

  private Optional<Snapshot> read(String name) {
    try (DiskFile file = disk.open(directory + "/" + name)) {
      ByteBuffer bytes = ByteBuffer.allocate((int) file.size());
      file.read(0, bytes);
      var table = new ProducerTable();
      if (!table.decode(bytes.array())) {
        return Optional.empty();
      }
      table.times().writtenBy(disk.modifiedMs(directory + "/" + name));
      return Optional.of(new Snapshot(endOf(name), table));
    } catch (DiskException e) {
      if (e.unreadable().isEmpty()) {
        throw e;
      }
      return Optional.empty();
    }
  }

  /**
   * Writes a snapshot without flushing it and deletes all but the most recent few, except those at
   * {@code bases}.
   */
  public void write(long end, byte[] encoded, Set<Long> bases) {
    writeOpen(end, encoded).close();
    var names =
        disk.list(directory).stream()
            .filter(n -> n.endsWith(SUFFIX) && !bases.contains(endOf(n)))
            .toList();
    names.stream()
        .limit(Math.max(0, names.size() - KEPT))
        .forEach(n -> disk.delete(directory + "/" + n));
  }

  /** Writes the snapshot at the base of a new segment, without a flush. */
  public void writeAtBase(long base, byte[] encoded) {
    writeOpen(base, encoded).close();
  }

  public boolean isEmpty() {
    return disk.list(directory).stream().noneMatch(ProducerSnapshots::isSnapshot);
  }

  /** Deletes the snapshots from before the first segment. */
  public void deleteBefore(long base) {
    disk.list(directory).stream()
        .filter(n -> isSnapshot(n) && endOf(n) < base)
        .forEach(n -> disk.delete(directory + "/" + n));
  }

  /** Writes a snapshot, and blocks until it is durable. */
  public void writeSync(long end, byte[] encoded) {
    flushAndClose(writeOpen(end, encoded));
    disk.flushDirectory(directory);
  }

  /**
   * Writes two copies of the snapshot for the new first segment, because losing it could allow a
   * producer to write duplicates. Blocks until both are durable.
   */
  public void writeFirstSync(long base, byte[] encoded) {
    flushAndClose(writeOpen(name(base, COPY_SUFFIX), encoded));
    writeSync(base, encoded);
  }

  /**
   * Writes the backup copy of the snapshot at {@code base}, if that snapshot exists. Returns the
   * copy's file, which the caller must flush and close.
   */
  public Optional<DiskFile> copyFirst(long base) {
    return newestUpTo(base, base)
        .map(there -> writeOpen(name(base, COPY_SUFFIX), there.table().encode()));
  }

  private static void flushAndClose(DiskFile file) {
    try (file) {
      file.flush();
    }
  }

  /** Overwrites the snapshot file. If the device rejects the write, the file is recreated. */
  private DiskFile writeOpen(long end, byte[] encoded) {
    return writeOpen(name(end, SUFFIX), encoded);
  }

  private DiskFile writeOpen(String name, byte[] encoded) {
    DiskFile file = disk.open(name);
    try {
      file.write(0, ByteBuffer.wrap(encoded));
    } catch (DiskException e) {
      file.close();
      if (e.isTransient()) {
        throw e;
      }
      disk.delete(name);
      file = disk.open(name);
      file.write(0, ByteBuffer.wrap(encoded));
    }
    file.resize(encoded.length);
    return file;
  }

  public DiskFile open(long end) {
    return disk.open(name(end, SUFFIX));
  }

  private String name(long end, String ending) {
    return directory + "/" + String.format("%020d", end) + ending;
  }

  private static boolean isSnapshot(String name) {
    return name.endsWith(SUFFIX) || name.endsWith(COPY_SUFFIX);
  }

  /** Deletes the snapshots past {@code end}; returns whether there were any. */
  public boolean deleteAfter(long end) {
    var gone = disk.list(directory).stream().filter(n -> isSnapshot(n) && endOf(n) > end).toList();
    gone.forEach(n -> disk.delete(directory + "/" + n));
    return !gone.isEmpty();
  }

  private static long endOf(String name) {
    try {
      return Long.parseLong(name.substring(0, name.indexOf('.')));
    } catch (NumberFormatException notOurs) {
      return Long.MAX_VALUE;
    }
  }
}
