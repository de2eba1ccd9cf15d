package io.dure.log.producer;

import io.dure.base.Disk;
import io.dure.base.DiskException;
import io.dure.base.DiskFile;
import java.nio.ByteBuffer;
import java.util.Comparator;
import java.util.Optional;
import java.util.Set;

/**
 * The snapshots of a log's producer table, each named by the offset (exclusive) up to which it
 * holds. A few of the newest are kept and, as in Kafka, the one at the base of every segment: the
 * producers from before the first segment are known only from there, so that one has a second copy.
 * A torn or unreadable snapshot counts as missing.
 */
public final class ProducerSnapshots {
  private static final int KEPT = 3;
  private static final String ENDING = ".snapshot";
  private static final String COPY_ENDING = ".snapshot.copy";

  private final Disk disk;
  private final String folder;

  public ProducerSnapshots(Disk disk, String folder) {
    this.disk = disk;
    this.folder = folder;
  }

  /** A table and the offset it holds up to (exclusive). */
  record Snapshot(long end, ProducerTable table) {}

  /** The newest snapshot whose offset is at most {@code end} and at least {@code least}. */
  public Optional<Snapshot> newestUpTo(long end, long least) {
    return disk.list(folder).stream()
        .filter(n -> isSnapshot(n) && endOf(n) <= end && endOf(n) >= least)
        .sorted(Comparator.comparingLong(ProducerSnapshots::endOf).reversed())
        .map(this::read)
        .flatMap(Optional::stream)
        .findFirst();
  }

  private Optional<Snapshot> read(String name) {
    try (DiskFile file = disk.open(folder + "/" + name)) {
      ByteBuffer bytes = ByteBuffer.allocate((int) file.size());
      file.read(0, bytes);
      var table = new ProducerTable();
      return table.decode(bytes.array())
          ? Optional.of(new Snapshot(endOf(name), table))
          : Optional.empty();
    } catch (DiskException e) {
      if (e.unreadable().isEmpty()) {
        throw e;
      }
      return Optional.empty();
    }
  }

  /**
   * Writes a snapshot without a flush, and deletes the oldest ones beyond a few, except those at
   * {@code bases}.
   */
  public void write(long end, byte[] encoded, Set<Long> bases) {
    writeOpen(end, encoded).close();
    var names =
        disk.list(folder).stream()
            .filter(n -> n.endsWith(ENDING) && !bases.contains(endOf(n)))
            .toList();
    names.stream()
        .limit(Math.max(0, names.size() - KEPT))
        .forEach(n -> disk.delete(folder + "/" + n));
  }

  /** Writes the snapshot at the base of a new segment, without a flush. */
  public void writeAtBase(long base, byte[] encoded) {
    writeOpen(base, encoded).close();
  }

  public boolean isEmpty() {
    return disk.list(folder).stream().noneMatch(ProducerSnapshots::isSnapshot);
  }

  /** Deletes the snapshots from before the first segment. */
  public void deleteBefore(long base) {
    disk.list(folder).stream()
        .filter(n -> isSnapshot(n) && endOf(n) < base)
        .forEach(n -> disk.delete(folder + "/" + n));
  }

  /** Writes a snapshot, and blocks until it is durable. */
  public void writeThrough(long end, byte[] encoded) {
    flushAndClose(writeOpen(end, encoded));
    disk.flushFolder(folder);
  }

  /**
   * Writes the snapshot at the base of what becomes the first segment, twice: without it, a
   * producer could repeat what it has written before. Blocks until both are durable.
   */
  public void writeFirstThrough(long base, byte[] encoded) {
    flushAndClose(writeOpen(name(base, COPY_ENDING), encoded));
    writeThrough(base, encoded);
  }

  /**
   * Writes the second copy of the snapshot at {@code base}, if there is such a snapshot. Returns
   * the copy's file, which is to be flushed and closed.
   */
  public Optional<DiskFile> copyFirst(long base) {
    return newestUpTo(base, base)
        .map(there -> writeOpen(name(base, COPY_ENDING), there.table().encode()));
  }

  private static void flushAndClose(DiskFile file) {
    try (file) {
      file.flush();
    }
  }

  /** Overwrites the snapshot's file. If the device refuses that, a new file takes its place. */
  private DiskFile writeOpen(long end, byte[] encoded) {
    return writeOpen(name(end, ENDING), encoded);
  }

  private DiskFile writeOpen(String name, byte[] encoded) {
    DiskFile file = disk.open(name);
    try {
      file.write(0, ByteBuffer.wrap(encoded));
    } catch (DiskException e) {
      file.close();
      if (e.passes()) {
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
    return disk.open(name(end, ENDING));
  }

  private String name(long end, String ending) {
    return folder + "/" + String.format("%020d", end) + ending;
  }

  private static boolean isSnapshot(String name) {
    return name.endsWith(ENDING) || name.endsWith(COPY_ENDING);
  }

  /** Deletes the snapshots past {@code end}; returns whether there were any. */
  public boolean deleteAfter(long end) {
    var gone = disk.list(folder).stream().filter(n -> isSnapshot(n) && endOf(n) > end).toList();
    gone.forEach(n -> disk.delete(folder + "/" + n));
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
