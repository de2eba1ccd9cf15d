package io.dure.runtime.durability;

import io.dure.base.Disk;
import io.dure.base.DiskException;
import io.dure.base.DiskFile;
import io.dure.base.PartitionId;
import io.dure.runtime.durability.JournalGroup.Entry;
import io.dure.runtime.durability.JournalGroup.Found;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/**
 * One file of the {@link Journal}, and the logs that still need it. When none does, the file is
 * written again from its beginning, under a greater number. Confined to the journal.
 */
final class JournalFile {
  /** The file grows by so many zeros at a time: a flush that need not grow it takes less. */
  private static final int AHEAD_BYTES = 1 << 20;

  private static final ByteBuffer ZEROS = JournalGroup.buffer(AHEAD_BYTES).asReadOnlyBuffer();

  private final DiskFile file;

  /** What the file may grow to; a larger group is written all the same. */
  private long mostBytes;

  /** For each partition the end of its log behind its last entry here, unless that is flushed. */
  private final Map<PartitionId, Long> needed = new HashMap<>();

  private int number;
  private Set<Integer> neededFiles = Set.of();
  private int groups;
  private long last;
  private long end;
  private long allocated;
  private boolean ended;
  private boolean damaged;

  /** Gets the groups that a file has. */
  @FunctionalInterface
  interface Groups {
    /**
     * @param at the group's position
     * @param group its batches are valid only during the call
     */
    void take(JournalFile file, long at, JournalGroup group);
  }

  /** A file without anything to be read; see {@link #begin}. */
  JournalFile(DiskFile file, long mostBytes) {
    this.file = file;
    this.mostBytes = mostBytes;
    this.allocated = file.size();
  }

  /**
   * Reads a file of an earlier process.
   *
   * @param groups gets all groups in their order
   */
  static JournalFile read(DiskFile file, long mostBytes, Groups groups) {
    var found = new JournalFile(file, mostBytes);
    try {
      found.readAll(groups);
    } catch (DiskException e) {
      if (!e.isCorrupt()) {
        throw e;
      }
      found.damaged = true;
    }
    return found;
  }

  private void readAll(Groups all) {
    ByteBuffer first = ByteBuffer.allocate(Long.BYTES);
    file.read(0, first);
    if (first.hasRemaining() || JournalGroup.indexOf(first.getLong(0)) != 0) {
      return;
    }
    number = JournalGroup.fileOf(first.getLong(0));
    var reader = new JournalGroup.Reader(file::read);
    Found next = next(reader);
    for (; next instanceof Found.Whole(JournalGroup group); next = next(reader)) {
      group.entries().forEach(entry -> need(entry.partition(), entry.end()));
      all.take(this, end, group);
      neededFiles = group.needed();
      last = end;
      end += group.blockBytes();
      ended = group.ends();
      groups++;
    }
    damaged = next instanceof Found.Damaged || hasLaterGroup();
    if (groups == 0 && !damaged) {
      number = 0; // its beginning was never durable
    }
  }

  private Found next(JournalGroup.Reader reader) {
    return ended ? new Found.None() : reader.read(end, nextGroup());
  }

  /** Whether a group behind the first one that is missing was written: then that one was whole. */
  private boolean hasLaterGroup() {
    ByteBuffer stamp = ByteBuffer.allocate(Long.BYTES);
    for (long at = end; !ended && at < file.size(); at += JournalGroup.BLOCK_BYTES) {
      file.read(at, stamp.clear());
      boolean later =
          !stamp.hasRemaining()
              && JournalGroup.fileOf(stamp.getLong(0)) == number
              && stamp.getLong(0) > nextGroup();
      if (later) {
        return true;
      }
    }
    return false;
  }

  private long nextGroup() {
    return JournalGroup.number(number, groups);
  }

  /** 0 if it has none that could be read. */
  int number() {
    return number;
  }

  /** Numbers of the files that logs needed when the last group was written. */
  Set<Integer> neededFiles() {
    return neededFiles;
  }

  /** Whether the next file goes on where this one ends. */
  boolean ended() {
    return ended;
  }

  /** Whether anything was written since the file began. */
  boolean isUsed() {
    return groups > 1;
  }

  /** The batches of an entry that stands in the group at {@code groupAt}. */
  ByteBuffer batches(long groupAt, int at, int bytes) {
    return JournalGroup.readContent(file::read, groupAt, at, bytes);
  }

  /** Whether something is missing or unreadable that was durable. */
  boolean damaged() {
    return damaged;
  }

  long usedBytes() {
    return end;
  }

  boolean fits(int bytes) {
    return end + bytes + JournalGroup.BLOCK_BYTES <= mostBytes || !isUsed();
  }

  /** Sets what the file may grow to. */
  void limit(long bytes) {
    mostBytes = bytes;
  }

  // ---- who needs it ----

  /** The number of logs that need it. */
  int logs() {
    return needed.size();
  }

  boolean isNeeded() {
    return !needed.isEmpty();
  }

  void need(PartitionId partition, long logEnd) {
    needed.merge(partition, logEnd, Math::max);
  }

  /** Everything before {@code flushedEnd} is flushed in the partition's log. */
  void flushed(PartitionId partition, long flushedEnd) {
    if (needed.getOrDefault(partition, Long.MAX_VALUE) <= flushedEnd) {
      needed.remove(partition);
    }
  }

  void forgetIf(Predicate<PartitionId> gone) {
    needed.keySet().removeIf(gone);
  }

  // ---- writing ----

  /**
   * Writes the last group again. Its flush may have failed in an earlier process; the system then
   * takes it for written, and a later flush would make only later groups durable.
   */
  void writeLastAgain() {
    ByteBuffer bytes = ByteBuffer.allocate((int) (end - last));
    file.read(last, bytes);
    file.write(last, bytes.flip());
    file.flush();
  }

  /** Begins the file anew with a group that has no entries. Durable on return, but for its name. */
  void begin(int newNumber, Set<Integer> files, String bootId, ByteBuffer buffer) {
    number = newNumber;
    groups = 0;
    end = 0;
    ended = false;
    damaged = false;
    write(List.of(), files, false, bootId, buffer);
  }

  /** Writes a group. Durable on return. */
  void write(
      List<Entry> entries, Set<Integer> files, boolean ends, String bootId, ByteBuffer buffer) {
    JournalGroup.encode(nextGroup(), files, ends, bootId, entries, buffer.clear());
    int size = buffer.position();
    file.write(end, buffer.flip());
    growPast(end + size);
    file.flush();
    neededFiles = files;
    end += size;
    groups++;
    ended = ends;
  }

  private void growPast(long written) {
    if (written > allocated) {
      long ahead = groups == 0 ? 0 : Math.clamp(mostBytes - written, 0, AHEAD_BYTES);
      file.write(written, ZEROS.slice(0, (int) ahead));
      allocated = written + ahead;
    }
  }

  void delete(Disk disk) {
    file.close();
    disk.delete(file.name());
  }

  void close() {
    file.close();
  }
}
