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
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/**
 * A simulated disk that guarantees no more than a real one. Writes that were not flushed survive a
 * crash of the process. A power cut may lose them, sector by sector, and also names that were
 * created, deleted or changed without a flush of their folder, each by itself. After a failed
 * flush, a later one succeeds without writing what the failed one did not write. Deterministic from
 * its {@link Rng}; single-threaded.
 *
 * <p>Handles opened before a crash are invalid after it: using one is a failed check, since the
 * process that had it is gone.
 */
public final class SimDisk implements Disk {
  public static final int SECTOR_BYTES = 512;

  private final Rng rng;
  private TreeMap<String, SimInode> files = new TreeMap<>();
  private TreeSet<String> folders = new TreeSet<>();
  private final TreeMap<String, SimInode> durableFiles = new TreeMap<>();
  private final TreeSet<String> durableFolders = new TreeSet<>();
  private final List<NameChange> pending = new ArrayList<>();
  private int life;
  private int powerCuts;
  private long capacityBytes = Long.MAX_VALUE;
  private Optional<String> broken = Optional.empty();
  private int flushesUntilFailure = -1;
  private String flushFailsBelow = "";
  private long flushes;

  private boolean outOfFiles;
  private Optional<String> folderWithoutNewFiles = Optional.empty();

  public SimDisk(Rng rng) {
    this.rng = rng;
    folders.add("");
    durableFolders.add("");
  }

  /**
   * Returns an independent disk with the same flushed and unflushed content and the same boot id.
   * Injected write and flush failures are not copied. Does not change this disk.
   */
  public SimDisk fork(Rng forkRng) {
    var fork = new SimDisk(forkRng);
    var inodes = new IdentityHashMap<SimInode, SimInode>();
    UnaryOperator<SimInode> forked = inode -> inodes.computeIfAbsent(inode, SimInode::fork);
    files.forEach((name, inode) -> fork.files.put(name, forked.apply(inode)));
    durableFiles.forEach((name, inode) -> fork.durableFiles.put(name, forked.apply(inode)));
    fork.folders.addAll(folders);
    fork.durableFolders.addAll(durableFolders);
    for (NameChange change : pending) {
      fork.pending.add(
          change instanceof NameChange.Linked(String folder, String name, SimInode inode)
              ? new NameChange.Linked(folder, name, forked.apply(inode))
              : change);
    }
    fork.powerCuts = powerCuts;
    return fork;
  }

  // ---- faults ----

  /**
   * Cuts the power: each sector that was not flushed is kept or lost at random. All handles become
   * invalid.
   */
  public void crash() {
    powerCuts++;
    dropCache();
  }

  /**
   * Loses unflushed writes as {@link #crash} does, but without a reboot: the file system was shut
   * down and mounted again, so {@link #bootId} stays the same.
   */
  public void dropCache() {
    life++;
    for (NameChange change : pending) {
      if (rng.below(2) == 0) {
        makeDurable(change);
      }
    }
    pending.clear();
    files = new TreeMap<>();
    folders = new TreeSet<>(durableFolders);
    durableFiles.forEach((name, inode) -> {
      if (folders.contains(folderOf(name))) {
        files.put(name, inode);
      }
    });
    folders.removeIf(folder -> !hasAncestors(folder));
    files.keySet().removeIf(name -> !folders.contains(folderOf(name)));
    durableFiles.keySet().retainAll(files.keySet());
    durableFolders.retainAll(folders);
    files.values().stream().distinct().forEach(inode -> inode.losePower(rng));
  }

  private boolean hasAncestors(String folder) {
    for (String f = folder; !f.isEmpty(); f = folderOf(f)) {
      if (!durableFolders.contains(f)) {
        return false;
      }
    }
    return true;
  }

  /** Kills the process: no write is lost, but all handles become invalid. */
  public void crashProcess() {
    life++;
  }

  /** Makes one flush fail, after {@code more} successful ones. */
  public void failFlushAfter(int more) {
    flushesUntilFailure = more;
    flushFailsBelow = "";
  }

  /** Runs a check that reads files. No flush fails in it: the node would not learn of that. */
  public void inspect(Runnable check) {
    int before = flushesUntilFailure;
    flushesUntilFailure = -1;
    check.run();
    flushesUntilFailure = before;
  }

  /** Makes the next flush of a file or folder below this path fail, once. */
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
  public void cutShort(String name, long size) {
    inode(name).cutShort(size);
  }

  /**
   * Makes the sectors that hold these bytes unreadable, until they are written again, each as a
   * whole.
   */
  public void failReads(String name, long position, long bytes) {
    inode(name).failReads(position, bytes);
  }

  /** Makes the sectors that hold these bytes unreadable and unwritable, for good. */
  public void wearOut(String name, long position, long bytes) {
    inode(name).wearOut(position, bytes);
  }

  /** Removes a file, or a folder with its content, durably. Only after {@link #crash}. */
  public void lose(String name) {
    Check.that(pending.isEmpty(), "%s cannot vanish for good while names change", name);
    Predicate<String> lost = each -> each.equals(name) || each.startsWith(name + "/");
    files.keySet().removeIf(lost);
    durableFiles.keySet().removeIf(lost);
    folders.removeIf(lost);
    durableFolders.removeIf(lost);
  }

  /** Copies what would certainly survive a power cut now. */
  public DiskCopy copy() {
    var copied = new TreeMap<String, byte[]>();
    durableFiles.forEach((name, inode) -> {
      if (hasAncestors(folderOf(name))) {
        ByteBuffer bytes = inode.durable();
        copied.put(name, new byte[bytes.remaining()]);
        bytes.get(copied.get(name));
      }
    });
    var there = new TreeSet<>(durableFolders);
    there.removeIf(folder -> !hasAncestors(folder));
    return new DiskCopy(copied, there);
  }

  /** Replaces this disk by another one with the content of the copy. */
  public void restore(DiskCopy copy) {
    life++;
    pending.clear();
    durableFiles.clear();
    copy.files().forEach((name, bytes) -> durableFiles.put(name, new SimInode(bytes)));
    files = new TreeMap<>(durableFiles);
    durableFolders.clear();
    durableFolders.addAll(copy.folders());
    folders = new TreeSet<>(durableFolders);
  }

  /** Replaces this disk by an empty one. */
  public void replace() {
    restore(new DiskCopy(new TreeMap<>(), new TreeSet<>(Set.of(""))));
  }

  /** The positions of a file that were read since it was created or restored. */
  public BitSet bytesRead(String name) {
    return files.containsKey(name) ? inode(name).bytesRead() : new BitSet();
  }

  /** The full names of all files, durable or not. */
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

  /** Refuses new files in {@code folder}, as if the process had too many files open. */
  public void refuseNewFilesIn(String folder) {
    folderWithoutNewFiles = Optional.of(folder);
  }

  /** New files can be created in every folder again. */
  public void acceptNewFiles() {
    folderWithoutNewFiles = Optional.empty();
  }

  /** Number of flushes of files and folders. */
  public long flushes() {
    return flushes;
  }

  /** The content of a file, durable or not. */
  public byte[] contents(String name) {
    return inode(name).contents();
  }

  /**
   * The files of a folder that would certainly survive a power cut, by their names without the
   * folder, each with the bytes that would survive.
   */
  public TreeMap<String, ByteBuffer> durableFiles(String folder) {
    var found = new TreeMap<String, ByteBuffer>();
    if (hasAncestors(folder)) {
      String prefix = folder + "/";
      for (var each : durableFiles.tailMap(prefix).entrySet()) {
        if (!each.getKey().startsWith(prefix)) {
          break;
        }
        found.put(each.getKey().substring(prefix.length()), each.getValue().durable());
      }
    }
    return found;
  }

  /** The bytes of a file that would certainly survive a power cut; empty if it would not. */
  public Optional<ByteBuffer> durableFile(String name) {
    return Optional.ofNullable(durableFiles.get(name))
        .filter(_ -> hasAncestors(folderOf(name)))
        .map(SimInode::durable);
  }

  /**
   * The files of a folder as they are now, flushed or not, by their names without the folder. All
   * of that survives the end of the process.
   */
  public TreeMap<String, ByteBuffer> heldFiles(String folder) {
    return copyWithUnflushed().filesIn(folder);
  }

  /** Copies everything, flushed or not. */
  public DiskCopy copyWithUnflushed() {
    var copied = new TreeMap<String, byte[]>();
    files.forEach((name, inode) -> copied.put(name, inode.contents()));
    return new DiskCopy(copied, new TreeSet<>(folders));
  }

  private SimInode inode(String name) {
    SimInode inode = files.get(name);
    Check.that(inode != null, "no file %s", name);
    return inode;
  }

  // ---- Disk ----

  @Override
  public DiskFile open(String name) {
    checkName(name);
    checkWorks(name);
    if (!folders.contains(folderOf(name))) {
      throw new DiskException(name + ": its folder does not exist");
    }
    if (folders.contains(name)) {
      throw new DiskException(name + " is a folder");
    }
    SimInode inode = files.get(name);
    if (inode == null) {
      if (folderWithoutNewFiles.equals(Optional.of(folderOf(name)))) {
        throw new DiskException(
            name + ": too many open files on the simulated machine",
            new IOException("Too many open files"),
            DiskException.Kind.OUT_OF_FILES);
      }
      inode = new SimInode();
      files.put(name, inode);
      pending.add(new NameChange.Linked(folderOf(name), name, inode));
    }
    return new Handle(name, inode, life);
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
    return files.containsKey(name) || folders.contains(name);
  }

  /** Models only that a restored file has a later time than its original. */
  @Override
  public long changeTimeNs(String name) {
    return inode(name).isRestored() ? 1 : 0;
  }

  @Override
  public List<String> list(String folder) {
    var names = new TreeSet<String>();
    String prefix = folder.isEmpty() ? "" : folder + "/";
    for (TreeSet<String> all : List.of(new TreeSet<>(files.keySet()), folders)) {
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
  public void makeFolder(String folder) {
    checkName(folder);
    if (folder.isEmpty() || folders.contains(folder)) {
      return;
    }
    makeFolder(folderOf(folder));
    folders.add(folder);
    pending.add(new NameChange.FolderMade(folderOf(folder), folder));
  }

  @Override
  public void rename(String from, String to) {
    checkName(from);
    checkName(to);
    Check.that(folderOf(from).equals(folderOf(to)), "rename across folders: %s", from);
    if (folders.contains(from)) {
      renameFolder(from, to);
      return;
    }
    files.put(to, inode(from));
    files.remove(from);
    pending.add(new NameChange.Renamed(folderOf(from), from, to));
  }

  private void renameFolder(String from, String to) {
    Check.that(!exists(to), "%s exists", to);
    move(files, from, to);
    var moved = new TreeSet<String>();
    folders.forEach(f -> moved.add(NameChange.moved(f, from, to)));
    folders = moved;
    for (int i = 0; i < pending.size(); i++) {
      pending.set(i, pending.get(i).moved(from, to));
    }
    pending.add(new NameChange.Renamed(folderOf(from), from, to));
    // The pending changes within the folder have its new name now, so its rename must be durable.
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
    if (folders.contains(name)) {
      list(name).forEach(child -> delete(name + "/" + child));
      folders.remove(name);
      pending.add(new NameChange.FolderGone(folderOf(name), name));
    } else if (files.remove(name) != null) {
      pending.add(new NameChange.Unlinked(folderOf(name), name));
    }
  }

  @Override
  public void flushFolder(String folder) {
    countFlush(folder);
    if (!folders.contains(folder)) {
      throw new DiskException("no folder " + folder);
    }
    // An earlier folder of this name is another one: its deletion must not remove what is made
    // durable now.
    for (NameChange change : List.copyOf(pending)) {
      if (change instanceof NameChange.FolderGone gone && gone.name().equals(folder)) {
        makeDurable(change);
        pending.remove(change);
      }
    }
    for (NameChange change : List.copyOf(pending)) {
      if (change.folder().equals(folder)) {
        makeDurable(change);
        pending.remove(change);
      }
    }
  }

  private void makeDurable(NameChange change) {
    switch (change) {
      case NameChange.Linked c -> durableFiles.put(c.name(), c.inode());
      case NameChange.Unlinked c -> durableFiles.remove(c.name());
      case NameChange.FolderMade c -> durableFolders.add(c.name());
      case NameChange.FolderGone c -> {
        durableFolders.removeIf(f -> f.equals(c.name()) || f.startsWith(c.name() + "/"));
        durableFiles.keySet().removeIf(f -> f.startsWith(c.name() + "/"));
      }
      case NameChange.Renamed c -> {
        if (durableFiles.containsKey(c.from())) {
          durableFiles.put(c.to(), durableFiles.remove(c.from()));
        } else if (durableFolders.contains(c.from())) {
          move(durableFiles, c.from(), c.to());
          for (String f : List.copyOf(durableFolders)) {
            durableFolders.remove(f);
            durableFolders.add(NameChange.moved(f, c.from(), c.to()));
          }
        }
      }
    }
  }

  @Override
  public String bootId() {
    return "memory " + powerCuts;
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

  /** Size of all files, durable or not. */
  public long usedBytes() {
    return files.values().stream().mapToLong(SimInode::size).sum();
  }

  private void countFlush(String what) {
    flushes++;
    if (what.startsWith(flushFailsBelow)
        && flushesUntilFailure >= 0
        && flushesUntilFailure-- == 0) {
      throw new DiskException("flush of " + what + " failed: simulated");
    }
  }

  private static String folderOf(String name) {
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
      Check.that(openedIn == life, "%s was opened before the crash", name);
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
      } catch (IOException refused) {
        throw new DiskException(name + ": transfer failed", refused);
      }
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
      inode.flush();
    }

    @Override
    public void close() {
      closed = true;
    }
  }
}
