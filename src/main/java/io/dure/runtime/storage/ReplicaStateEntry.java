package io.dure.runtime.storage;

import io.dure.base.DiskFile;
import io.dure.base.PartitionId;
import io.dure.base.TopicId;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.zip.CRC32C;

/**
 * One entry of the file {@code replica-states}: the state of a replica, or something else that a
 * node has to remember outside of its logs. Entries of the latter kind have indexes that no
 * partition has, and earlier releases keep them unchanged.
 *
 * @param votedFor a node, {@link #NOBODY}, {@link #FORGOTTEN} for a deleted entry, or {@link #NOTE}
 *     for an entry that is no replica state
 */
record ReplicaStateEntry(PartitionId key, int epoch, int joinedEpoch, int votedFor) {
  static final int BYTES = 36;
  static final int NOBODY = -1;
  static final int FORGOTTEN = -2;
  static final int NOTE = -3;

  private static final int CHECKED_BYTES = BYTES - 4;
  private static final int SECTOR_BYTES = 512;

  private static final int LIFE = Integer.MIN_VALUE;
  private static final TopicId NONE = new TopicId(new UUID(0, 0));

  /** Exists while incomplete replicas may have no entry of their own yet. */
  static final PartitionId DOUBT = new PartitionId(NONE, Integer.MIN_VALUE + 1);

  /**
   * Has the offset in the metadata log at which the newest process that used this folder is
   * registered.
   */
  static final PartitionId REGISTERED = new PartitionId(NONE, Integer.MIN_VALUE + 3);

  private static final PartitionId SEAL = new PartitionId(NONE, Integer.MIN_VALUE + 2);

  private static final PartitionId WRITE_END = new PartitionId(NONE, Integer.MIN_VALUE + 4);
  private static final int CLOSED = Integer.MIN_VALUE + 5;

  /** The last entry of an append that began at {@code start}. Earlier releases drop this entry. */
  static ReplicaStateEntry writeEnd(int start) {
    return new ReplicaStateEntry(WRITE_END, start, 0, FORGOTTEN);
  }

  /** The last change of a process that shut down in order. */
  static ReplicaStateEntry closed(UUID process) {
    return note(new PartitionId(new TopicId(process), CLOSED), 0);
  }

  boolean isClosed() {
    return key.index() == CLOSED;
  }

  /** Says that everything below {@code end} was durable in the partition's log. */
  static ReplicaStateEntry held(PartitionId partition, long end) {
    return note(heldKey(partition), end);
  }

  static ReplicaStateEntry registered(long offset) {
    return note(REGISTERED, offset);
  }

  private static ReplicaStateEntry note(PartitionId key, long offset) {
    return new ReplicaStateEntry(key, (int) (offset >>> 32), (int) offset, NOTE);
  }

  static PartitionId heldKey(PartitionId partition) {
    return new PartitionId(partition.topic(), ~partition.index());
  }

  /** The offset of an entry of {@link #held} or {@link #registered}. */
  long offset() {
    return ((long) epoch << 32) | (joinedEpoch & 0xFFFF_FFFFL);
  }

  /** The {@code number}-th process that used this data folder. */
  static ReplicaStateEntry life(UUID process, int number) {
    return new ReplicaStateEntry(new PartitionId(new TopicId(process), LIFE), number, 0, NOTE);
  }

  boolean isLife() {
    return key.index() == LIFE;
  }

  /**
   * The first entry of a file that was written as a whole. {@code count} entries follow that were
   * durable before the file got its name. Earlier releases drop this entry.
   */
  static ReplicaStateEntry seal(int count) {
    return new ReplicaStateEntry(SEAL, count, 0, FORGOTTEN);
  }

  static ReplicaStateEntry forgotten(PartitionId key) {
    return new ReplicaStateEntry(key, -1, -1, FORGOTTEN);
  }

  boolean isForgotten() {
    return votedFor == FORGOTTEN;
  }

  void encode(ByteBuffer into) {
    int start = into.position();
    UUID topic = key.topic().value();
    into.putLong(topic.getMostSignificantBits()).putLong(topic.getLeastSignificantBits());
    into.putInt(key.index()).putInt(epoch).putInt(joinedEpoch).putInt(votedFor);
    into.putInt(crc(into, start));
  }

  /**
   * The entries of a file.
   *
   * @param damaged whether an entry that was durable is missing or unreadable
   */
  record Contents(List<ReplicaStateEntry> entries, boolean damaged) {}

  /**
   * Reads all entries. The file ends with zeros, or with an entry that a power cut has torn, by the
   * rule of {@code log.TornWrite}. An entry that is unreadable for another reason is skipped.
   */
  static Contents read(DiskFile file) {
    ByteBuffer bytes = ByteBuffer.allocate((int) file.size());
    file.read(0, bytes);
    bytes.flip();
    List<ReplicaStateEntry> entries = new ArrayList<>();
    int sealed = 0;
    boolean damaged = false;
    int at = 0;
    for (; at + BYTES <= bytes.limit(); at += BYTES) {
      if (bytes.getInt(at + CHECKED_BYTES) == crc(bytes, at)) {
        ReplicaStateEntry entry = decode(bytes, at);
        if (at == 0 && entry.key().equals(SEAL)) {
          sealed = (entry.epoch() + 1) * BYTES;
        } else {
          entries.add(entry);
        }
      } else if (at >= sealed && hasUnwrittenSector(bytes, at) && !hasLaterWrite(bytes, at)) {
        break;
      } else {
        damaged = true;
      }
    }
    return new Contents(entries, damaged || at < sealed);
  }

  /** Whether an append began after the entry at {@code position}, which was durable by then. */
  private static boolean hasLaterWrite(ByteBuffer bytes, int position) {
    for (int at = position + BYTES; at + BYTES <= bytes.limit(); at += BYTES) {
      if (bytes.getInt(at + CHECKED_BYTES) == crc(bytes, at)) {
        ReplicaStateEntry entry = decode(bytes, at);
        if (entry.key().equals(WRITE_END) && entry.epoch() > position) {
          return true;
        }
      }
    }
    return false;
  }

  private static boolean hasUnwrittenSector(ByteBuffer bytes, int entry) {
    int at = entry;
    while (at < entry + BYTES) {
      int next = (at / SECTOR_BYTES + 1) * SECTOR_BYTES;
      boolean zeros = true;
      for (int i = at; i < Math.min(next, bytes.limit()); i++) {
        zeros &= bytes.get(i) == 0;
      }
      if (zeros) {
        return true;
      }
      at = next;
    }
    return false;
  }

  private static ReplicaStateEntry decode(ByteBuffer bytes, int at) {
    TopicId topic = new TopicId(new UUID(bytes.getLong(at), bytes.getLong(at + 8)));
    return new ReplicaStateEntry(
        new PartitionId(topic, bytes.getInt(at + 16)),
        bytes.getInt(at + 20),
        bytes.getInt(at + 24),
        bytes.getInt(at + 28));
  }

  private static int crc(ByteBuffer bytes, int start) {
    var crc = new CRC32C();
    crc.update(bytes.slice(start, CHECKED_BYTES));
    return (int) crc.getValue();
  }
}
