package io.dure.runtime.storage;

import io.dure.base.Check;
import io.dure.base.Disk;
import io.dure.base.DiskFile;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedSet;

/**
 * A disk that limits the number of file descriptors of segments, so that a broker can use more logs
 * than it has descriptors. At the limit, opening a segment takes the descriptor of another segment
 * that has not been used recently. That segment's {@link PooledFile} stays valid and reopens the
 * file on its next use. Other files are open only briefly or are few, and are not pooled.
 *
 * <p>A file is reopened by name. Before a segment or its directory is deleted or renamed, its open
 * files therefore leave the pool and keep their descriptors until they are closed. They may have a
 * quarter of the capacity. Further ones lose their descriptor, so a reader that still uses one
 * fails.
 *
 * <p>Thread-safe. The pool's monitor is never held during I/O or while a file's monitor is
 * acquired.
 *
 * <p>An unflushed segment is flushed before it loses its descriptor, because a failed write may be
 * reported only to descriptors that were open at the time. This blocks the event loop.
 */
public final class DescriptorPool extends ForwardingDisk {
  private static final String SEGMENT_SUFFIX = ".log";

  /** The number of files examined in search of one that is flushed and not recently used. */
  private static final int CANDIDATES = 16;

  private static final int MIN_KEPT = 16;

  private final int capacity;

  /** The number of descriptors that deleted and renamed files hold. */
  private int kept;

  /** The files that have a descriptor, in the order in which they are examined. */
  private final SequencedSet<PooledFile> holders = new LinkedHashSet<>();

  /** All files of the pool by directory, with or without a descriptor. Bounded by the segments. */
  private final Map<String, List<PooledFile>> byDirectory = new HashMap<>();

  /**
   * Creates the pool.
   *
   * @param capacity the number of descriptors. It is exceeded only while all candidates are in use
   */
  public DescriptorPool(Disk disk, int capacity) {
    super(disk);
    Check.that(capacity > 0, "the capacity must be positive, but is %d", capacity);
    this.capacity = capacity;
  }

  @Override
  public DiskFile open(String name) {
    if (!name.endsWith(SEGMENT_SUFFIX)) {
      return disk.open(name);
    }
    makeRoom();
    var file = new PooledFile(this, name, disk.open(name));
    synchronized (this) {
      byDirectory.computeIfAbsent(directoryOf(name), _ -> new ArrayList<>(1)).add(file);
      holders.add(file);
    }
    return file;
  }

  /** Returns the number of descriptors that the files of the pool hold. */
  public synchronized int descriptors() {
    return holders.size();
  }

  // ---- called by the files ----

  /** Closes descriptors until another one fits. Blocks if a file must be flushed first. */
  void makeRoom() {
    for (int i = 0; i < CANDIDATES; i++) {
      Optional<PooledFile> next = nextToClose();
      if (next.isEmpty()) {
        return;
      }
      next.get().releaseDescriptor();
    }
  }

  /** Selects a file by the clock algorithm. Returns empty if the pool has room. */
  private synchronized Optional<PooledFile> nextToClose() {
    if (holders.isEmpty() || holders.size() + kept < capacity) {
      return Optional.empty();
    }
    PooledFile best = holders.getFirst();
    for (int i = 0; i < CANDIDATES; i++) {
      PooledFile next = holders.getFirst();
      holders.addLast(next);
      boolean used = next.getAndClearUsed();
      if (next.isFlushed()) {
        best = next;
        if (!used) {
          break;
        }
      }
    }
    return Optional.of(best);
  }

  DiskFile reopen(PooledFile file) {
    DiskFile opened = disk.open(file.name());
    synchronized (this) {
      holders.add(file);
    }
    return opened;
  }

  synchronized void onDescriptorReleased(PooledFile file) {
    holders.remove(file);
  }

  /** Returns whether a file that leaves the pool may have a descriptor, and counts it if so. */
  synchronized boolean tryKeep(boolean isRequired) {
    boolean keeps = isRequired || kept < Math.max(MIN_KEPT, capacity / 4);
    kept += keeps ? 1 : 0;
    return keeps;
  }

  synchronized void onKeptClosed() {
    kept--;
  }

  synchronized void remove(PooledFile file) {
    holders.remove(file);
    byDirectory.computeIfPresent(
        directoryOf(file.name()),
        (_, files) -> {
          files.remove(file);
          return files.isEmpty() ? null : files;
        });
  }

  // ---- names ----

  @Override
  public void rename(String from, String to) {
    filesAt(from).forEach(this::expel);
    filesAt(to).forEach(this::expel);
    disk.rename(from, to);
  }

  @Override
  public void delete(String name) {
    filesAt(name).forEach(this::expel);
    disk.delete(name);
  }

  private void expel(PooledFile file) {
    file.leavePool();
    makeRoom();
  }

  /** Returns the files that have this name or are directly in this directory. */
  private synchronized List<PooledFile> filesAt(String name) {
    List<PooledFile> found = new ArrayList<>(byDirectory.getOrDefault(name, List.of()));
    for (PooledFile file : byDirectory.getOrDefault(directoryOf(name), List.of())) {
      if (file.name().equals(name)) {
        found.add(file);
      }
    }
    return found;
  }

  private static String directoryOf(String name) {
    return name.substring(0, Math.max(0, name.lastIndexOf('/')));
  }
}
