package io.dure.sim;

import io.dure.base.Rng;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.BitSet;
import java.util.OptionalLong;

/** The content of one simulated file: as written, as flushed, and which sectors differ. */
final class SimInode {
  private static final int SECTOR = SimDisk.SECTOR_BYTES;

  private static final int PAGE = 4096;

  private byte[] written = new byte[0];
  private int size;
  private byte[] flushed = new byte[0];
  private int flushedSize;
  private final BitSet dirty = new BitSet();

  /**
   * Sectors that a failed flush did not write. Later flushes do not write them either, but reads
   * return their new content.
   */
  private final BitSet failed = new BitSet();

  /** Sectors that the device cannot read. */
  private final BitSet unreadable = new BitSet();

  /** Sectors that are permanently unreadable and unwritable. */
  private final BitSet badSectors = new BitSet();

  /** Positions that were read since this object was created. */
  private final BitSet read = new BitSet();

  /** Whether the file was restored from a copy instead of being written by a process. */
  private boolean restored;

  /** Empty until a process writes to the file. */
  OptionalLong modifiedMs = OptionalLong.empty();

  /** Pages that are not in the page cache. */
  private final BitSet evicted = new BitSet(0);

  SimInode() {}

  /** Creates a file with the given durable content. */
  SimInode(byte[] bytes) {
    written = bytes.clone();
    flushed = bytes.clone();
    size = bytes.length;
    flushedSize = bytes.length;
    restored = true;
  }

  boolean isRestored() {
    return restored;
  }

  /** Returns an independent file in the same state. */
  SimInode fork() {
    var fork = new SimInode();
    fork.written = written.clone();
    fork.size = size;
    fork.restored = restored;
    fork.modifiedMs = modifiedMs;
    fork.flushed = flushed.clone();
    fork.flushedSize = flushedSize;
    fork.dirty.or(dirty);
    fork.failed.or(failed);
    fork.unreadable.or(unreadable);
    fork.badSectors.or(badSectors);
    return fork;
  }

  long size() {
    return size;
  }

  byte[] contents() {
    return Arrays.copyOf(written, size);
  }

  /**
   * Returns a read-only view of the content that is guaranteed to survive a power loss. Unreadable
   * sectors contain zeros.
   */
  ByteBuffer durable() {
    int there = Math.min(flushedSize, flushed.length);
    if (unreadable.isEmpty()) {
      return ByteBuffer.wrap(flushed, 0, there).slice().asReadOnlyBuffer();
    }
    byte[] bytes = Arrays.copyOf(flushed, there);
    unreadable.stream()
        .filter(sector -> sector * SECTOR < there)
        .forEach(sector ->
            Arrays.fill(bytes, sector * SECTOR, Math.min(there, (sector + 1) * SECTOR), (byte) 0));
    return ByteBuffer.wrap(bytes).asReadOnlyBuffer();
  }

  void write(long position, ByteBuffer source) {
    int at = Math.toIntExact(position);
    int count = source.remaining();
    if (count == 0) {
      return;
    }
    int end = at + count;
    written = grown(written, end);
    source.get(written, at, count);
    size = Math.max(size, end);
    int last = (end - 1) / SECTOR + 1;
    markDirty(at / SECTOR, last);
    unreadable.clear(at / SECTOR, last);
  }

  private void markDirty(int from, int to) {
    dirty.set(from, to);
    failed.clear(from, to);
  }

  int read(long position, ByteBuffer target) {
    int count = (int) Math.max(0, Math.min(target.remaining(), size - position));
    if (count > 0) {
      target.put(written, (int) position, count);
      read.set((int) position, (int) position + count);
    }
    return count;
  }

  void resize(long newSize) {
    int to = Math.toIntExact(newSize);
    if (to < size) {
      Arrays.fill(written, to, size, (byte) 0);
      markDirty(to / SECTOR, (size - 1) / SECTOR + 1);
    } else {
      written = grown(written, to);
    }
    size = to;
    unreadable.clear((to + SECTOR - 1) / SECTOR, Math.max(unreadable.length(), to / SECTOR + 1));
  }

  long dirtyBytes() {
    return (long) dirty.cardinality() * SECTOR;
  }

  void flush() {
    flushed = grown(flushed, written.length);
    dirty.stream().forEach(this::copySector);
    dirty.clear();
    flushedSize = size;
  }

  /**
   * Marks the dirty sectors as clean although they were not written, as Linux does: no later flush
   * writes them unless they are written again.
   */
  void flushFailed() {
    failed.or(dirty);
    dirty.clear();
  }

  private void copySector(int sector) {
    int from = sector * SECTOR;
    int count = Math.min(SECTOR, written.length - from);
    if (count > 0) {
      System.arraycopy(written, from, flushed, from, count);
    }
  }

  void flip(long position, int bit) {
    int at = Math.toIntExact(position);
    written[at] ^= (byte) (1 << bit);
    if (at < flushed.length) {
      flushed[at] ^= (byte) (1 << bit);
    }
  }

  void overwrite(long position, byte[] bytes) {
    int at = Math.toIntExact(position);
    System.arraycopy(bytes, 0, written, at, bytes.length);
    int there = Math.min(bytes.length, flushed.length - at);
    if (there > 0) {
      System.arraycopy(bytes, 0, flushed, at, there);
    }
  }

  void truncate(long newSize) {
    resize(newSize);
    flush();
  }

  void failReads(long position, long bytes) {
    unreadable.set(
        Math.toIntExact(position / SECTOR), Math.toIntExact((position + bytes - 1) / SECTOR + 1));
  }

  void failPermanently(long position, long bytes) {
    failReads(position, bytes);
    badSectors.or(unreadable);
  }

  BitSet bytesRead() {
    return (BitSet) read.clone();
  }

  boolean isReadable(long position, long bytes) {
    long end = Math.min(size, position + bytes);
    int next = unreadable.nextSetBit((int) (position / SECTOR));
    return next < 0 || (long) next * SECTOR >= end;
  }

  /** Returns whether a range can be written. A partially written sector must be readable. */
  boolean isWritable(long position, long bytes) {
    long end = position + bytes;
    int next = badSectors.nextSetBit((int) (position / SECTOR));
    if (next >= 0 && (long) next * SECTOR < end) {
      return false;
    }
    boolean first = position % SECTOR == 0 || isReadable(position, 1);
    return first && (end % SECTOR == 0 || end >= size || isReadable(end, 1));
  }

  /**
   * Keeps or loses each unflushed sector as a whole, as drives do. The size becomes the old one,
   * the new one or one between them.
   */
  void losePower(Rng rng) {
    dirty.or(failed);
    failed.clear();
    if (!dirty.isEmpty() || size != flushedSize) {
      flushed = grown(flushed, Math.max(written.length, flushedSize));
      int mode = rng.below(4);
      dirty.stream()
          .filter(_ ->
              switch (mode) {
                case 0 -> false;
                case 1 -> true;
                default -> rng.below(2) == 0;
              })
          .forEach(this::copySector);
      int least = Math.min(size, flushedSize);
      int most = Math.max(size, flushedSize);
      flushedSize =
          switch (rng.below(3)) {
            case 0 -> flushedSize;
            case 1 -> size;
            default -> least + rng.below(most - least + 1);
          };
      Arrays.fill(flushed, Math.min(flushedSize, flushed.length), flushed.length, (byte) 0);
    }
    flushed = grown(flushed, flushedSize);
    written = flushed.clone();
    size = flushedSize;
    dirty.clear();
  }

  private static byte[] grown(byte[] bytes, int least) {
    return bytes.length >= least ? bytes : Arrays.copyOf(bytes, Math.max(least, bytes.length * 2));
  }

  void evictPages() {
    evicted.set(0, Math.ceilDiv(size, PAGE));
  }

  boolean isCached(long position, long bytes) {
    int next = evicted.nextSetBit((int) (position / PAGE));
    long end = Math.min(size, position + bytes);
    return end <= position || next < 0 || (long) next * PAGE >= end;
  }

  void cache(long position, long bytes) {
    if (bytes > 0) {
      evicted.clear((int) (position / PAGE), (int) Math.ceilDiv(position + bytes, PAGE));
    }
  }
}
