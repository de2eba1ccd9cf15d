package io.dure.runtime.states;

import io.dure.base.Disk;
import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.base.TopicId;
import io.dure.quorum.QuorumState;
import io.dure.replication.ReplicaState;
import io.dure.runtime.storage.AppendFile;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.zip.CRC32C;

/**
 * Reads version 1 of {@code replica-states}, which clusters with {@code dure.storage.version} 0
 * have written. The file is a sequence of rows with the fields of a replica's state. Other entries
 * use reserved partition indexes.
 *
 * <p>The file has 36-byte entries, and ends at a torn one. Any other unreadable entry is damage.
 *
 * <pre>
 * bytes     field
 * 16, 4, 4  topic ID, partition, adopted epoch
 * 4         joined epoch; -2 if incomplete; -3 - E if incomplete after joining E
 * 4         node voted for; -1 for none; -2 for a deleted replica; -3 for a note
 * 4         CRC-32C of the preceding 32 bytes
 *
 * partition of a note  meaning
 * -1 - N               DurableEnd of partition N, in place of both epochs
 * -2147483648          Started, in the ID and adopted epoch fields
 * -2147483647          InDoubt
 * -2147483646          first entry: the adopted epoch counts the entries written atomically with it
 * -2147483645          Registered, in place of both epochs
 * -2147483644          last entry of a write: the adopted epoch is the write's start position
 * -2147483643          Closed, in the ID field
 * </pre>
 */
final class LegacyStateFile {
  private static final int ROW_BYTES = 36;
  private static final int CHECKED_BYTES = ROW_BYTES - 4;
  private static final int SECTOR_BYTES = 512;

  /** In the vote field. */
  private static final int DELETED = -2;

  // Values of the index field. Any other negative index N holds the durable end of partition ~N.
  private static final int STARTED = Integer.MIN_VALUE;
  private static final int IN_DOUBT = Integer.MIN_VALUE + 1;
  private static final int REGISTERED = Integer.MIN_VALUE + 3;
  private static final int CLOSED = Integer.MIN_VALUE + 5;

  /** The first row. Its epoch field is the number of rows that were written atomically with it. */
  private static final int SEAL = Integer.MIN_VALUE + 2;

  /** The last row of a write. Its epoch field is the position at which that write began. */
  private static final int WRITE_END = Integer.MIN_VALUE + 4;

  private record Row(UUID id, int index, int epoch, int joinedEpoch, int vote) {
    long offset() {
      return ((long) epoch << 32) | (joinedEpoch & 0xFFFF_FFFFL);
    }
  }

  private LegacyStateFile() {}

  /**
   * Reads all entries. The file ends with zeros, or within the last write if a power loss tore it.
   * Any other invalid row is corrupt and is skipped.
   */
  static StateFile.Contents read(Disk disk) {
    ByteBuffer bytes = AppendFile.contents(disk, StateFile.NAME);
    int sealedEnd =
        row(bytes, 0)
            .filter(row -> row.index == SEAL)
            .map(row -> (row.epoch + 1) * ROW_BYTES)
            .orElse(0);
    int durableEnd = Math.max(sealedEnd, lastWriteStart(bytes));
    List<StateEntry> entries = new ArrayList<>();
    boolean damaged = false;
    int at = 0;
    for (; at + ROW_BYTES <= bytes.limit(); at += ROW_BYTES) {
      Optional<Row> row = row(bytes, at);
      if (row.isEmpty() && at >= durableEnd && hasUnwrittenSector(bytes, at)) {
        break;
      }
      damaged |= row.isEmpty();
      row.flatMap(LegacyStateFile::entry).ifPresent(entries::add);
    }
    return new StateFile.Contents(entries, damaged || at < durableEnd, new StateFile(disk, 0));
  }

  /**
   * Returns the position at which the last known write began. All earlier data was durable by then.
   */
  private static int lastWriteStart(ByteBuffer bytes) {
    for (int at = (bytes.limit() / ROW_BYTES - 1) * ROW_BYTES; at >= 0; at -= ROW_BYTES) {
      Optional<Row> end = row(bytes, at).filter(row -> row.index == WRITE_END);
      if (end.isPresent()) {
        return end.get().epoch;
      }
    }
    return 0;
  }

  private static boolean hasUnwrittenSector(ByteBuffer bytes, int row) {
    int at = row;
    while (at < row + ROW_BYTES) {
      int next = (at / SECTOR_BYTES + 1) * SECTOR_BYTES;
      int length = Math.min(next, bytes.limit()) - at;
      if (bytes.slice(at, length).equals(ByteBuffer.allocate(length))) {
        return true;
      }
      at = next;
    }
    return false;
  }

  private static Optional<Row> row(ByteBuffer bytes, int at) {
    if (at + ROW_BYTES > bytes.limit() || bytes.getInt(at + CHECKED_BYTES) != crc(bytes, at)) {
      return Optional.empty();
    }
    ByteBuffer in = bytes.slice(at, CHECKED_BYTES);
    UUID id = new UUID(in.getLong(), in.getLong());
    return Optional.of(new Row(id, in.getInt(), in.getInt(), in.getInt(), in.getInt()));
  }

  private static Optional<StateEntry> entry(Row row) {
    return switch (row.index) {
      case SEAL, WRITE_END -> Optional.empty();
      case STARTED -> Optional.of(new StateEntry.Started(row.id, row.epoch));
      case CLOSED -> Optional.of(new StateEntry.Closed(row.id));
      case REGISTERED -> Optional.of(new StateEntry.Registered(row.offset()));
      case IN_DOUBT -> Optional.of(new StateEntry.InDoubt(row.vote != DELETED));
      default -> Optional.of(partitionEntry(row));
    };
  }

  private static StateEntry partitionEntry(Row row) {
    var partition = new PartitionId(new TopicId(row.id), row.index < 0 ? ~row.index : row.index);
    if (row.vote == DELETED) {
      return new StateEntry.Removed(partition);
    }
    if (row.index < 0) {
      return new StateEntry.DurableEnd(partition, row.offset());
    }
    if (partition.equals(PartitionId.METADATA)) {
      Optional<NodeId> vote = row.vote < 0 ? Optional.empty() : Optional.of(NodeId.of(row.vote));
      return new StateEntry.Quorum(new QuorumState(row.epoch, row.joinedEpoch, vote));
    }
    return new StateEntry.Replica(partition, new ReplicaState(row.epoch, row.joinedEpoch));
  }

  private static int crc(ByteBuffer bytes, int start) {
    var crc = new CRC32C();
    crc.update(bytes.slice(start, CHECKED_BYTES));
    return (int) crc.getValue();
  }
}
