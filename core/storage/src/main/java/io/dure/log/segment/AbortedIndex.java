package io.dure.log.segment;

import io.dure.base.DiskFile;
import io.dure.log.producer.AbortedReplay;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.zip.CRC32C;

/**
 * The transactions whose abort marker is in a segment, in Kafka's format. Each entry contains a
 * version, the producer ID, the transaction's first offset, the marker's offset and the last stable
 * offset at that time. Entries are ordered by marker offset. Unlike the other indexes, which are
 * hints, this index must be complete, because a missing entry would expose aborted records to
 * readers. The recovery point therefore stores the number of entries and their checksum. If the
 * file does not match, the entries are rebuilt from the batches ({@link AbortedReplay}).
 */
public final class AbortedIndex {
  static final int ENTRY_BYTES = 34;
  private static final short VERSION = 0;

  /** The number of entries and a CRC-32C that covers all of them. */
  record Checksum(int count, int crc) {
    static final Checksum NONE = new Checksum(0, 0);
  }

  private List<AbortedTxn> entries = new ArrayList<>(0);
  private int crc;
  private int written;
  private boolean rewrite;

  public static AbortedIndex of(List<AbortedTxn> entries) {
    var index = new AbortedIndex();
    entries.forEach(index::add);
    index.rewrite = true;
    return index;
  }

  public List<AbortedTxn> entries() {
    return List.copyOf(entries);
  }

  Checksum sum() {
    return entries.isEmpty() ? Checksum.NONE : new Checksum(entries.size(), crc);
  }

  public void add(AbortedTxn aborted) {
    entries.add(aborted);
    crc = crcOf(entries.subList(entries.size() - 1, entries.size()), crc);
  }

  /** Removes the transactions whose marker is at or past {@code endOffset}. */
  void truncateTo(long endOffset) {
    int kept = entries.size();
    while (kept > 0 && entries.get(kept - 1).lastOffset() >= endOffset) {
      kept--;
    }
    if (kept < entries.size()) {
      entries = new ArrayList<>(entries.subList(0, kept));
      crc = 0;
      for (int i = 0; i < kept; i++) {
        crc = crcOf(entries.subList(i, i + 1), crc);
      }
      written = Math.min(written, kept);
      rewrite = true;
    }
  }

  /**
   * Adds to {@code found} the aborted transactions that a read from {@code from} (inclusive) to
   * {@code end} (exclusive) must skip. Returns true if later segments cannot contain any more.
   */
  public boolean collect(long from, long end, List<AbortedTxn> found) {
    for (AbortedTxn each : entries) {
      if (each.lastOffset() >= from && each.firstOffset() < end) {
        found.add(each);
      }
      if (each.lastStable() >= end) {
        return true;
      }
    }
    return false;
  }

  /**
   * Loads the index. Returns empty if the file does not start with exactly the expected entries.
   */
  static Optional<AbortedIndex> load(DiskFile file, Checksum expected) {
    ByteBuffer bytes = ByteBuffer.allocate(expected.count() * ENTRY_BYTES);
    if (file.size() < bytes.capacity() || file.read(0, bytes) < bytes.capacity()) {
      return Optional.empty();
    }
    bytes.flip();
    var index = new AbortedIndex();
    while (bytes.hasRemaining()) {
      bytes.getShort();
      index.add(new AbortedTxn(bytes.getLong(), bytes.getLong(), bytes.getLong(), bytes.getLong()));
    }
    index.written = expected.count();
    index.rewrite = file.size() > bytes.capacity();
    return index.sum().equals(expected) ? Optional.of(index) : Optional.empty();
  }

  /** Returns whether the file is out of date. */
  boolean isStale() {
    return written < entries.size() || rewrite;
  }

  /** Writes the entries that are missing from the file, without flushing. */
  void write(DiskFile file) {
    file.write((long) written * ENTRY_BYTES, encoded(entries.subList(written, entries.size())));
    if (file.size() > (long) entries.size() * ENTRY_BYTES) {
      file.resize((long) entries.size() * ENTRY_BYTES);
    }
    written = entries.size();
    rewrite = false;
  }

  private static ByteBuffer encoded(List<AbortedTxn> some) {
    ByteBuffer bytes = ByteBuffer.allocate(some.size() * ENTRY_BYTES);
    for (AbortedTxn each : some) {
      bytes.putShort(VERSION).putLong(each.producerId());
      bytes.putLong(each.firstOffset()).putLong(each.lastOffset()).putLong(each.lastStable());
    }
    return bytes.flip();
  }

  /** Returns the checksum of these entries, chained to the checksum of all preceding entries. */
  private static int crcOf(List<AbortedTxn> some, int before) {
    var sum = new CRC32C();
    sum.update(ByteBuffer.allocate(4).putInt(before).flip());
    sum.update(encoded(some));
    return (int) sum.getValue();
  }
}
