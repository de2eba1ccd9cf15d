package io.dure.sim;

import io.dure.base.Disk;
import io.dure.base.DiskException;
import io.dure.base.DiskFile;
import io.dure.base.Rng;
import io.dure.base.StoredFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.BitSet;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.LongSupplier;

/**
 * A simulated disk that guarantees no more than a real one. Unflushed writes survive a process
 * crash. A power loss may lose them, sector by sector. It may also undo, independently, each
 * creation, deletion or rename whose directory was not flushed. After a failed flush, a later flush
 * succeeds without writing the affected data. Deterministic for a given {@link Rng};
 * single-threaded.
 *
 * <p>A crash invalidates all open handles: using one fails a check, because the process that owned
 * it has exited.
 */
public final class SimDisk implements Disk {
  public static final int SECTOR_BYTES = 512;

  private final Rng rng;
  private final SimDirectories names = new SimDirectories();
  private final SimFileSystem system = new SimFileSystem(names);
  private long volumeId;
  private int powerLosses;
  private int ownerChanges;
  private boolean outOfFiles;
  private OptionalInt segmentDescriptors = OptionalInt.empty();
  private Optional<String> directoryWithoutNewFiles = Optional.empty();

  public SimDisk(Rng rng) {
    this.rng = rng;
  }

  /**
   * Returns an independent disk with the same flushed and unflushed content and the same boot ID.
   * Injected write and flush failures are not copied. Does not change this disk.
   */
  public SimDisk fork(Rng forkRng) {
    var fork = new SimDisk(forkRng);
    names.forkInto(fork.names);
    fork.powerLosses = powerLosses;
    return fork;
  }

  // ---- faults ----

  /**
   * Simulates a power loss: each unflushed sector is kept or lost at random. All handles become
   * invalid.
   */
  public void crash() {
    powerLosses++;
    dropCache();
  }

  /**
   * Loses unflushed writes as {@link #crash} does, but without a reboot: the file system was shut
   * down and mounted again, so {@link #bootId} stays the same.
   */
  public void dropCache() {
    system.endProcess();
    names.loseUnflushed(rng);
  }

  /** Kills the process: no write is lost, but all handles become invalid. */
  public void crashProcess() {
    system.endProcess();
  }

  /** Makes one flush fail, after {@code more} successful ones. */
  public void failFlushAfter(int more) {
    system.failFlush("", more);
  }

  /**
   * Runs a check that reads files. Flush failures are suspended during the check, because the node
   * would not observe them.
   */
  public void inspect(Runnable check) {
    system.withoutFlushFailures(check);
  }

  /** Makes the next flush of a file or directory below this path fail, once. */
  public void failFlushOf(String path) {
    system.failFlush(path, 0);
  }

  /** Makes every open and write below this path fail from now on. */
  public void failWrites(String path) {
    system.failWrites(path);
  }

  /** Flips one bit of a file, in the page cache and on the disk. */
  public void flipBit(String name, long position, int bit) {
    names.inode(name).flip(position, bit);
  }

  /** Replaces bytes of a file, in the page cache and on the disk. */
  public void overwrite(String name, long position, byte[] garbage) {
    names.inode(name).overwrite(position, garbage);
  }

  /** Truncates a file, in the page cache and on the disk. */
  public void truncate(String name, long size) {
    names.inode(name).truncate(size);
  }

  /** Makes the sectors that contain these bytes unreadable until each is completely overwritten. */
  public void failReads(String name, long position, long bytes) {
    names.inode(name).failReads(position, bytes);
  }

  /** Makes the sectors that contain these bytes permanently unreadable and unwritable. */
  public void failPermanently(String name, long position, long bytes) {
    names.inode(name).failPermanently(position, bytes);
  }

  /** Durably removes a file, or a directory with its content. Call only after {@link #crash}. */
  public void lose(String name) {
    names.lose(name);
  }

  /** Copies the data that is guaranteed to survive a power loss. */
  public DiskCopy copy() {
    return names.copy();
  }

  /** Replaces this disk with one that has the content of the copy. */
  public void restore(DiskCopy copy) {
    system.endProcess();
    names.restore(copy);
  }

  /** Replaces this disk by an empty one. */
  public void replace() {
    restore(new DiskCopy(new TreeMap<>(), new TreeSet<>(Set.of(""))));
  }

  /** Returns the positions of a file that were read since it was created or restored. */
  public BitSet bytesRead(String name) {
    return names.find(name).map(SimInode::bytesRead).orElseGet(BitSet::new);
  }

  /** Returns the full paths of all files, durable or not. */
  public List<String> files() {
    return names.files();
  }

  /** Limits the size of all files together: writes beyond it fail. */
  public void capacity(long bytes) {
    system.capacity(bytes);
  }

  /** Sets whether the process has used up its file descriptors, except for the reserve. */
  public void outOfFiles(boolean out) {
    outOfFiles = out;
  }

  /** Rejects new files in {@code directory}, as if the process had too many open files. */
  public void rejectNewFilesIn(String directory) {
    directoryWithoutNewFiles = Optional.of(directory);
  }

  /** Allows new files in every directory again. */
  public void acceptNewFiles() {
    directoryWithoutNewFiles = Optional.empty();
  }

  /** Returns the number of flushes of files and directories. */
  public long flushes() {
    return system.flushes();
  }

  /** Returns the bytes that flushes have written to the device. */
  long flushedBytes() {
    return system.flushedBytes();
  }

  /** Returns the number of writes to files. */
  public long writes() {
    return system.writes();
  }

  /** Returns the content of a file, durable or not. */
  public byte[] contents(String name) {
    return names.inode(name).contents();
  }

  /**
   * Returns the durable files of a directory with their durable content, keyed by relative name.
   */
  public NavigableMap<String, ByteBuffer> durableFiles(String directory) {
    return names.durableFiles(directory);
  }

  /** Returns the durable content of a file, or empty if the file might not survive a power loss. */
  public Optional<ByteBuffer> durableFile(String name) {
    return names.durableFile(name);
  }

  /**
   * Returns the current files of a directory, flushed or not, keyed by relative name. This content
   * survives a process crash.
   */
  public NavigableMap<String, ByteBuffer> currentFiles(String directory) {
    return copyWithUnflushed().filesIn(directory);
  }

  /** Copies everything, flushed or not. */
  public DiskCopy copyWithUnflushed() {
    return names.copyWithUnflushed();
  }

  /** Returns the total size of all files, durable or not. */
  public long usedBytes() {
    return names.usedBytes();
  }

  /**
   * Returns whether the flush of a segment has failed in this process. If that flush was
   * asynchronous or preceded the closing of a descriptor, its replica fails only later.
   */
  public boolean hasFailedSegmentFlush() {
    return system.hasFailedSegmentFlush();
  }

  /** Returns whether a file that a simulated disk has opened has not been closed. */
  public static boolean isOpen(DiskFile file) {
    return ((SimFile) file).isOpen();
  }

  // ---- costs ----

  public void setMeter(DiskCost.Meter meter) {
    system.meter = meter;
  }

  /** Empties the page cache, as other traffic would. A page returns when it is read or written. */
  public void evictPages() {
    names.files().forEach(it -> names.inode(it).evictPages());
  }

  /** Sets the capacity of the descriptor pool of the processes that start on this disk. */
  public void setSegmentDescriptors(int capacity) {
    segmentDescriptors = OptionalInt.of(capacity);
  }

  OptionalInt segmentDescriptors() {
    return segmentDescriptors;
  }

  // ---- Disk ----

  @Override
  public DiskFile open(String name) {
    SimDirectories.checkName(name);
    system.checkWorks(name);
    if (!names.isDirectory(SimDirectories.directoryOf(name))) {
      throw new DiskException(name + ": parent directory does not exist");
    }
    if (names.isDirectory(name)) {
      throw new DiskException(name + " is a directory");
    }
    return new SimFile(system, name, names.find(name).orElseGet(() -> createFile(name)));
  }

  private SimInode createFile(String name) {
    if (directoryWithoutNewFiles.equals(Optional.of(SimDirectories.directoryOf(name)))) {
      throw new DiskException(
          name + ": too many open files on the simulated machine",
          new IOException("Too many open files"),
          DiskException.Kind.OUT_OF_FILES);
    }
    return names.createFile(name);
  }

  @Override
  public OptionalInt directBlockBytes() {
    return OptionalInt.of(SECTOR_BYTES);
  }

  @Override
  public Optional<ByteBuffer> allocateBlocks(int bytes) {
    return Optional.of(ByteBuffer.allocate(bytes));
  }

  @Override
  public Optional<StoredFile> openStored(String name) {
    system.checkWorks(name);
    if (names.find(name).isEmpty()) {
      return Optional.empty();
    }
    var file = new SimFile(system, name, names.inode(name));
    return Optional.of(
        new StoredFile() {
          @Override
          public int read(long position, ByteBuffer target) {
            return file.read(position, target, false);
          }

          @Override
          public void close() {
            file.close();
          }
        });
  }

  @Override
  public boolean exists(String name) {
    system.countOperation(name);
    return names.exists(name);
  }

  /** Sets the clock for the modification times of files, which otherwise stands at 0. */
  public void setWallClock(LongSupplier wallMs) {
    system.wallMs = wallMs;
  }

  @Override
  public long modifiedMs(String name) {
    system.countOperation(name);
    return names.inode(name).modifiedMs.orElseGet(system.wallMs);
  }

  @Override
  public void setModifiedMs(String name, long wallMs) {
    system.countOperation(name);
    names.inode(name).modifiedMs = OptionalLong.of(wallMs);
  }

  /** Changes the attributes of all files, as {@code chown -R} does. */
  public void changeOwner() {
    ownerChanges++;
  }

  /** Models only that a restore and a change of the owner result in a later time. */
  @Override
  public long changeTimeNs(String name) {
    system.countOperation(name);
    return ownerChanges + (names.inode(name).isRestored() ? 1L : 0L);
  }

  /** Models only that a restored file differs from its original. */
  @Override
  public long fileId(String name) {
    system.countOperation(name);
    return names.inode(name).isRestored() ? -2 : -1;
  }

  @Override
  public List<String> list(String directory) {
    List<String> entries = names.list(directory);
    system.countOperation(directory);
    system.meter.count(DiskCost.LISTED_ENTRIES, directory, entries.size());
    return entries;
  }

  @Override
  public void createDirectory(String directory) {
    system.countOperation(directory);
    names.createDirectory(directory);
  }

  @Override
  public void rename(String from, String to) {
    system.countOperation(from);
    names.find(to).ifPresent(it -> system.onUnlinked(to, it));
    names.rename(from, to);
  }

  @Override
  public void delete(String name) {
    system.countOperation(name);
    names.list(name).forEach(child -> delete(name + "/" + child));
    names.find(name).ifPresent(it -> system.onUnlinked(name, it));
    names.delete(name);
  }

  @Override
  public void flushDirectory(String directory) {
    system.countFlush(directory);
    names.flush(directory);
  }

  @Override
  public String bootId() {
    return "memory " + powerLosses;
  }

  @Override
  public long usableBytes() {
    return system.usableBytes();
  }

  @Override
  public boolean canOpenFiles() {
    return !outOfFiles;
  }

  @Override
  public long totalBytes() {
    return system.totalBytes();
  }

  /** Sets the ID of the file system, which is 0 by default. */
  public void setVolumeId(long id) {
    volumeId = id;
  }

  @Override
  public long volumeId() {
    return volumeId;
  }
}
