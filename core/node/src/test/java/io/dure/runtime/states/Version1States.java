package io.dure.runtime.states;

import io.dure.base.Disk;
import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.quorum.QuorumState;
import io.dure.replication.ReplicaState;
import io.dure.runtime.storage.AppendFile;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;
import java.util.zip.CRC32C;

/** Writes {@code replica-states} as clusters with {@code dure.storage.version} 0 did. */
final class Version1States {
  private static final int ROW_BYTES = 36;
  private static final int CHECKED_BYTES = ROW_BYTES - 4;
  private static final UUID NO_ID = new UUID(0, 0);

  // Values of the vote field.
  private static final int NO_VOTE = -1;
  private static final int DELETED = -2;
  private static final int NOTE = -3;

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
    Row(PartitionId partition, int epoch, int joinedEpoch, int vote) {
      this(partition.topic().value(), partition.index(), epoch, joinedEpoch, vote);
    }

    static Row note(UUID id, int index, long offset) {
      return new Row(id, index, (int) (offset >>> 32), (int) offset, NOTE);
    }
  }

  private final AppendFile file;

  /** Creates the file with a snapshot. */
  Version1States(Disk disk, List<StateEntry> snapshot) {
    file = new AppendFile(disk, StateFile.NAME);
    List<Row> rows = rowsOfWrite(snapshot, 0);
    rows.addFirst(new Row(NO_ID, SEAL, rows.size(), 0, DELETED));
    file.replace(encode(rows));
    disk.flushDirectory("");
  }

  void append(List<StateEntry> entries) {
    file.append(encode(rowsOfWrite(entries, file.end()))).flush();
  }

  private static List<Row> rowsOfWrite(List<StateEntry> entries, int start) {
    List<Row> rows = new ArrayList<>();
    entries.stream().flatMap(Version1States::rows).forEach(rows::add);
    rows.add(new Row(NO_ID, WRITE_END, start, 0, DELETED));
    return rows;
  }

  private static Stream<Row> rows(StateEntry entry) {
    return switch (entry) {
      case StateEntry.Replica(PartitionId partition, ReplicaState state) ->
          Stream.of(new Row(partition, state.epoch(), state.joinedEpoch(), NO_VOTE));
      case StateEntry.Quorum(QuorumState state) -> {
        int vote = state.votedFor().map(NodeId::value).orElse(NO_VOTE);
        yield Stream.of(new Row(PartitionId.METADATA, state.epoch(), state.joinedEpoch(), vote));
      }
      case StateEntry.DurableEnd(PartitionId partition, long end) ->
          Stream.of(Row.note(partition.topic().value(), ~partition.index(), end));
      case StateEntry.Removed(PartitionId partition) ->
          Stream.of(
              new Row(partition, -1, -1, DELETED),
              new Row(partition.topic().value(), ~partition.index(), -1, -1, DELETED));
      case StateEntry.Started it -> Stream.of(new Row(it.process(), STARTED, it.number(), 0, NOTE));
      case StateEntry.Closed it -> Stream.of(Row.note(it.process(), CLOSED, 0));
      case StateEntry.Registered it -> Stream.of(Row.note(NO_ID, REGISTERED, it.offset()));
      case StateEntry.InDoubt it ->
          Stream.of(new Row(NO_ID, IN_DOUBT, 0, 0, it.value() ? NOTE : DELETED));
    };
  }

  private static ByteBuffer encode(List<Row> rows) {
    ByteBuffer out = ByteBuffer.allocate(rows.size() * ROW_BYTES);
    for (Row row : rows) {
      int start = out.position();
      out.putLong(row.id.getMostSignificantBits()).putLong(row.id.getLeastSignificantBits());
      out.putInt(row.index).putInt(row.epoch).putInt(row.joinedEpoch).putInt(row.vote);
      out.putInt(crc(out, start));
    }
    return out.flip();
  }

  private static int crc(ByteBuffer bytes, int start) {
    var crc = new CRC32C();
    crc.update(bytes.slice(start, CHECKED_BYTES));
    return (int) crc.getValue();
  }
}
