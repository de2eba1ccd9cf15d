package io.dure.sim;

import io.dure.base.Check;
import io.dure.base.Disk;
import io.dure.base.DiskException;
import io.dure.base.DiskFile;
import io.dure.base.Rng;
import io.dure.base.StoredFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.WritableByteChannel;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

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
  private TreeMap<String, SimInode> files = new TreeMap<>();
  private TreeSet<String> directories = new TreeSet<>();
  private final TreeMap<String, SimInode> durableFiles = new TreeMap<>();
  private final TreeSet<String> durableDirectories = new TreeSet<>();
  private final List<NameChange> pending = new ArrayList<>();
  private int incarnation;
  private int segmentFlushFailedIn = -1;
  private int powerLosses;
  private long capacityBytes = Long.MAX_VALUE;
  private Optional<String> broken = Optional.empty();
  private int flushesUntilFailure = -1;
  private String flushFailsBelow = "";
  private long flushes;
  private long flushedBytes;
  private long writes;

  private boolean outOfFiles;
  private boolean cachesOnlyReads;
  private Optional<String> directoryWithoutNewFiles = Optional.empty();

  public SimDisk(Rng rng) {
    this.rng = rng;
    directories.add("");
    durableDirectories.add("");
  }

  /**
   * Returns an independent disk with the same flushed and unflushed content and the same boot ID.
   * Injected write and flush failures are not copied. Does not change this disk.
   */
  public SimDisk fork(Rng forkRng) {
    var fork = new SimDisk(forkRng);
    var inodes = new IdentityHashMap<SimInode, SimInode>();
    UnaryOperator<SimInode> forked = inode -> inodes.computeIfAbsent(inode, SimInode::fork);
    files.forEach((name, inode) -> fork.files.put(name, forked.apply(inode)));
    durableFiles.forEach((name, inode) -> fork.durableFiles.put(name, forked.apply(inode)));
    fork.directories.addAll(directories);
    fork.durableDirectories.addAll(durableDirectories);
    for (NameChange change : pending) {
      fork.pending.add(
          change instanceof NameChange.Linked(String directory, String name, SimInode inode)
              ? new NameChange.Linked(directory, name, forked.apply(inode))
              : change);
    }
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
    incarnation++;
    for (NameChange change : pending) {
      if (rng.below(2) == 0) {
        makeDurable(change);
      }
    }
    pending.clear();
    files = new TreeMap<>();
    directories = new TreeSet<>(durableDirectories);
    durableFiles.forEach((name, inode) -> {
      if (directories.contains(directoryOf(name))) {
        files.put(name, inode);
      }
    });
    directories.removeIf(directory -> !hasAncestors(directory));
    files.keySet().removeIf(name -> !directories.contains(directoryOf(name)));
    durableFiles.keySet().retainAll(files.keySet());
    durableDirectories.retainAll(directories);
    files.values().stream().distinct().forEach(inode -> inode.losePower(rng));
  }

  private boolean hasAncestors(String directory) {
    for (String f = directory; !f.isEmpty(); f = directoryOf(f)) {
      if (!durableDirectories.contains(f)) {
        return false;
      }
    }
    return true;
  }

  /** Kills the process: no write is lost, but all handles become invalid. */
  public void crashProcess() {
    incarnation++;
  }

  /** Makes one flush fail, after {@code more} successful ones. */
  public void failFlushAfter(int more) {
    flushesUntilFailure = more;
    flushFailsBelow = "";
  }

  /**
   * Runs a check that reads files. Flush failures are suspended during the check, because the node
   * would not observe them.
   */
  public void inspect(Runnable check) {
    int before = flushesUntilFailure;
    flushesUntilFailure = -1;
    check.run();
    flushesUntilFailure = before;
  }

  /** Makes the next flush of a file or directory below this path fail, once. */
  public void failFlushOf(String path) {
    flushesUntilFailure = 0;
    flushFailsBelow = path;
  }

  /** Makes every open and write below this path fail from now on. */
  public void failWrites(String path) {
    broken = Optional.of(path);
  }

  private void checkWorks(String name) {
    if (broken.filter(name::startsWith).isPresent()) {
      throw new DiskException(name + ": input/output error: simulated");
    }
  }

  /** Flips one bit of a file, in the page cache and on the disk. */
  public void flipBit(String name, long position, int bit) {
    inode(name).flip(position, bit);
  }

  /** Replaces bytes of a file, in the page cache and on the disk. */
  public void overwrite(String name, long position, byte[] garbage) {
    inode(name).overwrite(position, garbage);
  }

  /** Truncates a file, in the page cache and on the disk. */
  public void truncate(String name, long size) {
    inode(name).truncate(size);
  }

  /** Makes the sectors that contain these bytes unreadable until each is completely overwritten. */
  public void failReads(String name, long position, long bytes) {
    inode(name).failReads(position, bytes);
  }

  /** Makes the sectors that contain these bytes permanently unreadable and unwritable. */
  public void failPermanently(String name, long position, long bytes) {
    inode(name).failPermanently(position, bytes);
  }

  /** Durably removes a file, or a directory with its content. Call only after {@link #crash}. */
  public void lose(String name) {
    Check.that(
        pending.isEmpty(), "cannot remove %s durably while directory changes are pending", name);
    Predicate<String> lost = each -> each.equals(name) || each.startsWith(name + "/");
    files.keySet().removeIf(lost);
    durableFiles.keySet().removeIf(lost);
    directories.removeIf(lost);
    durableDirectories.removeIf(lost);
  }

  /** Copies the data that is guaranteed to survive a power loss. */
  public DiskCopy copy() {
    var copied = new TreeMap<String, byte[]>();
    durableFiles.forEach((name, inode) -> {
      if (hasAncestors(directoryOf(name))) {
        ByteBuffer bytes = inode.durable();
        copied.put(name, new byte[bytes.remaining()]);
        bytes.get(copied.get(name));
      }
    });
    var there = new TreeSet<>(durableDirectories);
    there.removeIf(directory -> !hasAncestors(directory));
    return new DiskCopy(copied, there);
  }

  /** Replaces this disk with one that has the content of the backup. */
  public void restore(DiskCopy copy) {
    incarnation++;
    pending.clear();
    durableFiles.clear();
    copy.files().forEach((name, bytes) -> durableFiles.put(name, new SimInode(bytes)));
    files = new TreeMap<>(durableFiles);
    durableDirectories.clear();
    durableDirectories.addAll(copy.directories());
    directories = new TreeSet<>(durableDirectories);
  }

  /** Replaces this disk by an empty one. */
  public void replace() {
    restore(new DiskCopy(new TreeMap<>(), new TreeSet<>(Set.of(""))));
  }

  /** Returns the positions of a file that were read since it was created or restored. */
  public BitSet bytesRead(String name) {
    return files.containsKey(name) ? inode(name).bytesRead() : new BitSet();
  }

  /** Returns the full paths of all files, durable or not. */
  public List<String> files() {
    return List.copyOf(files.keySet());
  }

  /** Limits the size of all files together: writes beyond it fail. */
  public void capacity(long bytes) {
    capacityBytes = bytes;
  }

  /** Sets whether the process has used up its file descriptors, except for the reserve. */
  public void outOfFiles(boolean out) {
    outOfFiles = out;
  }

  /** Makes files report that only the bytes that have been read are in the page cache. */
  public void cacheOnlyReads() {
    cachesOnlyReads = true;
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
    return flushes;
  }

  /** Returns the bytes that flushes have written to the device. */
  long flushedBytes() {
    return flushedBytes;
  }

  /** Returns the number of writes to files. */
  public long writes() {
    return writes;
  }

  /** Returns the content of a file, durable or not. */
  public byte[] contents(String name) {
    return inode(name).contents();
  }

  /**
   * Returns the durable files of a directory with their durable content, keyed by relative name.
   */
  public TreeMap<String, ByteBuffer> durableFiles(String directory) {
    var found = new TreeMap<String, ByteBuffer>();
    if (hasAncestors(directory)) {
      String prefix = directory + "/";
      for (var each : durableFiles.tailMap(prefix).entrySet()) {
        if (!each.getKey().startsWith(prefix)) {
          break;
        }
        found.put(each.getKey().substring(prefix.length()), each.getValue().durable());
      }
    }
    return found;
  }

  /** Returns the durable content of a file, or empty if the file might not survive a power loss. */
  public Optional<ByteBuffer> durableFile(String name) {
    return Optional.ofNullable(durableFiles.get(name))
        .filter(_ -> hasAncestors(directoryOf(name)))
        .map(SimInode::durable);
  }

  /**
   * Returns the current files of a directory, flushed or not, keyed by relative name. This content
   * survives a process crash.
   */
  public TreeMap<String, ByteBuffer> currentFiles(String directory) {
    return copyWithUnflushed().filesIn(directory);
  }

  /** Copies everything, flushed or not. */
  public DiskCopy copyWithUnflushed() {
    var copied = new TreeMap<String, byte[]>();
    files.forEach((name, inode) -> copied.put(name, inode.contents()));
    return new DiskCopy(copied, new TreeSet<>(directories));
  }

  private SimInode inode(String name) {
    SimInode inode = files.get(name);
    Check.that(inode != null, "no file %s", name);
    return inode;
  }

  /** Returns whether a file that a simulated disk has opened has not been closed. */
  public static boolean isOpen(DiskFile file) {
    return !((Handle) file).closed;
  }

  // ---- Disk ----

  @Override
  public DiskFile open(String name) {
    checkName(name);
    checkWorks(name);
    if (!directories.contains(directoryOf(name))) {
      throw new DiskException(name + ": parent directory does not exist");
    }
    if (directories.contains(name)) {
      throw new DiskException(name + " is a directory");
    }
    SimInode inode = files.get(name);
    if (inode == null) {
      if (directoryWithoutNewFiles.equals(Optional.of(directoryOf(name)))) {
        throw new DiskException(
            name + ": too many open files on the simulated machine",
            new IOException("Too many open files"),
            DiskException.Kind.OUT_OF_FILES);
      }
      inode = new SimInode();
      files.put(name, inode);
      pending.add(new NameChange.Linked(directoryOf(name), name, inode));
    }
    return new Handle(name, inode, incarnation);
  }

  /** An open file whose writes flush their own sectors, and no others. */
  interface DurableWrites {
    void write(long position, List<ByteBuffer> sectors);
  }

  DurableWrites openDurable(String name) {
    var handle = new Handle(name, inode(name), incarnation);
    return (position, sectors) -> {
      long end = position + sectors.stream().mapToInt(ByteBuffer::remaining).sum();
      handle.write(position, sectors.stream().map(ByteBuffer::duplicate).toList());
      countFlush(name);
      flushedBytes += end - position;
      handle.inode.flush(position, end);
    };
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
    checkWorks(name);
    if (!files.containsKey(name)) {
      return Optional.empty();
    }
    DiskFile file = open(name);
    return Optional.of(
        new StoredFile() {
          @Override
          public int read(long position, ByteBuffer target) {
            return file.read(position, target);
          }

          @Override
          public void close() {
            file.close();
          }
        });
  }

  @Override
  public boolean exists(String name) {
    return files.containsKey(name) || directories.contains(name);
  }

  /** Models only that a restored file has a later time than its original. */
  @Override
  public long changeTimeNs(String name) {
    return inode(name).isRestored() ? 1 : 0;
  }

  @Override
  public List<String> list(String directory) {
    var names = new TreeSet<String>();
    String prefix = directory.isEmpty() ? "" : directory + "/";
    for (TreeSet<String> all : List.of(new TreeSet<>(files.keySet()), directories)) {
      for (String name : all.tailSet(prefix)) {
        if (!name.startsWith(prefix)) {
          break;
        }
        String rest = name.substring(prefix.length());
        if (!rest.isEmpty() && rest.indexOf('/') < 0) {
          names.add(rest);
        }
      }
    }
    return List.copyOf(names);
  }

  @Override
  public void createDirectory(String directory) {
    checkName(directory);
    if (directory.isEmpty() || directories.contains(directory)) {
      return;
    }
    createDirectory(directoryOf(directory));
    directories.add(directory);
    pending.add(new NameChange.DirectoryCreated(directoryOf(directory), directory));
  }

  @Override
  public void rename(String from, String to) {
    checkName(from);
    checkName(to);
    Check.that(directoryOf(from).equals(directoryOf(to)), "rename across directories: %s", from);
    if (directories.contains(from)) {
      renameDirectory(from, to);
      return;
    }
    files.put(to, inode(from));
    files.remove(from);
    pending.add(new NameChange.Renamed(directoryOf(from), from, to));
  }

  private void renameDirectory(String from, String to) {
    Check.that(!exists(to), "%s exists", to);
    move(files, from, to);
    var moved = new TreeSet<String>();
    directories.forEach(f -> moved.add(NameChange.moved(f, from, to)));
    directories = moved;
    for (int i = 0; i < pending.size(); i++) {
      pending.set(i, pending.get(i).moved(from, to));
    }
    pending.add(new NameChange.Renamed(directoryOf(from), from, to));
    // Pending changes within the directory now use its new name, so the rename must be durable.
    makeDurable(pending.removeLast());
  }

  private static void move(TreeMap<String, SimInode> all, String from, String to) {
    for (String name : List.copyOf(all.keySet())) {
      String target = NameChange.moved(name, from, to);
      if (!target.equals(name)) {
        all.put(target, all.remove(name));
      }
    }
  }

  @Override
  public void delete(String name) {
    checkName(name);
    if (directories.contains(name)) {
      list(name).forEach(child -> delete(name + "/" + child));
      directories.remove(name);
      pending.add(new NameChange.DirectoryDeleted(directoryOf(name), name));
    } else if (files.remove(name) != null) {
      pending.add(new NameChange.Unlinked(directoryOf(name), name));
    }
  }

  @Override
  public void flushDirectory(String directory) {
    countFlush(directory);
    if (!directories.contains(directory)) {
      throw new DiskException("no directory " + directory);
    }
    // The pending deletion of an earlier directory with this name must not remove the entries that
    // become durable now.
    for (NameChange change : List.copyOf(pending)) {
      if (change instanceof NameChange.DirectoryDeleted gone && gone.name().equals(directory)) {
        makeDurable(change);
        pending.remove(change);
      }
    }
    for (NameChange change : List.copyOf(pending)) {
      if (change.directory().equals(directory)) {
        makeDurable(change);
        pending.remove(change);
      }
    }
  }

  private void makeDurable(NameChange change) {
    switch (change) {
      case NameChange.Linked c -> durableFiles.put(c.name(), c.inode());
      case NameChange.Unlinked c -> durableFiles.remove(c.name());
      case NameChange.DirectoryCreated c -> durableDirectories.add(c.name());
      case NameChange.DirectoryDeleted c -> {
        durableDirectories.removeIf(f -> f.equals(c.name()) || f.startsWith(c.name() + "/"));
        durableFiles.keySet().removeIf(f -> f.startsWith(c.name() + "/"));
      }
      case NameChange.Renamed c -> {
        if (durableFiles.containsKey(c.from())) {
          durableFiles.put(c.to(), durableFiles.remove(c.from()));
        } else if (durableDirectories.contains(c.from())) {
          move(durableFiles, c.from(), c.to());
          for (String f : List.copyOf(durableDirectories)) {
            durableDirectories.remove(f);
            durableDirectories.add(NameChange.moved(f, c.from(), c.to()));
          }
        }
      }
    }
  }

  @Override
  public String bootId() {
    return "memory " + powerLosses;
  }

  @Override
  public long usableBytes() {
    return capacityBytes == Long.MAX_VALUE ? capacityBytes : capacityBytes - usedBytes();
  }

  @Override
  public boolean canOpenFiles() {
    return !outOfFiles;
  }

  @Override
  public long totalBytes() {
    return capacityBytes;
  }

  /** Returns the total size of all files, durable or not. */
  public long usedBytes() {
    return files.values().stream().mapToLong(SimInode::size).sum();
  }

  /**
   * Returns whether the flush of a segment has failed in this process. If that flush was
   * asynchronous or preceded the closing of a descriptor, its replica fails only later.
   */
  public boolean hasFailedSegmentFlush() {
    return segmentFlushFailedIn == incarnation;
  }

  private void countFlush(String what) {
    flushes++;
    if (what.startsWith(flushFailsBelow)
        && flushesUntilFailure >= 0
        && flushesUntilFailure-- == 0) {
      if (what.endsWith(".log")) {
        segmentFlushFailedIn = incarnation;
      }
      throw new DiskException("flush of " + what + " failed: simulated");
    }
  }

  private static String directoryOf(String name) {
    int slash = name.lastIndexOf('/');
    return slash < 0 ? "" : name.substring(0, slash);
  }

  private static void checkName(String name) {
    Check.that(
        !name.startsWith("/") && !List.of(name.split("/")).contains(".."), "bad name %s", name);
  }

  /** An open file of one process. */
  private final class Handle implements DiskFile {
    private final String name;
    private final SimInode inode;
    private final int openedIn;
    private boolean closed;

    Handle(String name, SimInode inode, int openedIn) {
      this.name = name;
      this.inode = inode;
      this.openedIn = openedIn;
    }

    private void checkAlive() {
      Check.that(!closed, "%s was closed", name);
      Check.that(openedIn == incarnation, "%s was opened before the crash", name);
    }

    private void checkReadable(long position, long bytes) {
      if (!inode.isReadable(position, bytes)) {
        String message = name + ": input/output error: simulated";
        throw DiskException.unreadable(name, message, new IOException(message));
      }
    }

    @Override
    public String name() {
      return name;
    }

    @Override
    public long size() {
      checkAlive();
      return inode.size();
    }

    @Override
    public void write(long position, ByteBuffer source) {
      checkAlive();
      checkWorks(name);
      if (capacityBytes != Long.MAX_VALUE
          && usedBytes() + Math.max(0, position + source.remaining() - inode.size())
              > capacityBytes) {
        throw new DiskException(
            name + ": no space left on the simulated disk",
            new IOException("No space left on device"),
            DiskException.Kind.FULL);
      }
      if (!inode.isWritable(position, source.remaining())) {
        throw new DiskException(name + ": input/output error: simulated");
      }
      writes++;
      inode.write(position, source);
    }

    @Override
    public int read(long position, ByteBuffer target) {
      checkAlive();
      checkReadable(position, target.remaining());
      return inode.read(position, target);
    }

    @Override
    public long transferTo(long position, long count, WritableByteChannel target) {
      checkAlive();
      ByteBuffer bytes =
          ByteBuffer.allocate((int) Math.max(0, Math.min(count, inode.size() - position)));
      checkReadable(position, bytes.remaining());
      inode.read(position, bytes);
      try {
        return target.write(bytes.flip());
      } catch (IOException rejected) {
        throw new DiskException(name + ": transfer failed", rejected);
      }
    }

    @Override
    public boolean isCached(long position, long count) {
      checkAlive();
      return !cachesOnlyReads || inode.bytesRead().nextClearBit((int) position) >= position + count;
    }

    @Override
    public void preallocate(long size) {
      resize(Math.max(size, size()));
    }

    @Override
    public void resize(long size) {
      checkAlive();
      inode.resize(size);
    }

    @Override
    public void flush() {
      checkAlive();
      try {
        countFlush(name);
      } catch (DiskException e) {
        inode.flushFailed();
        throw e;
      }
      flushedBytes += inode.dirtyBytes();
      inode.flush();
    }

    @Override
    public void close() {
      closed = true;
    }
  }
}
