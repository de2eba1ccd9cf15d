package io.dure.runtime.states;

import io.dure.base.JoinedEpoch;
import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.base.TopicId;
import io.dure.quorum.QuorumState;
import io.dure.replication.ReplicaState;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.UUID;

/**
 * Encodes the entries of version 2 of {@code replica-states}: one type byte, followed by the
 * fields.
 */
final class StateEntryCodec {
  /** The size of the largest entry. */
  static final int MAX_BYTES = 30;

  private static final byte REPLICA = 1;
  private static final byte QUORUM = 2;
  private static final byte DURABLE_END = 3;
  private static final byte REMOVED = 4;
  private static final byte STARTED = 5;
  private static final byte CLOSED = 6;
  private static final byte REGISTERED = 7;
  private static final byte IN_DOUBT = 8;

  private StateEntryCodec() {}

  static void encode(StateEntry entry, ByteBuffer out) {
    switch (entry) {
      case StateEntry.Replica(PartitionId partition, ReplicaState state) -> {
        putPartition(out.put(REPLICA), partition);
        putJoinedEpoch(out.putInt(state.epoch()), state.joinedEpoch());
      }
      case StateEntry.Quorum(QuorumState state) -> {
        putJoinedEpoch(out.put(QUORUM).putInt(state.epoch()), state.joinedEpoch());
        putBoolean(out, state.votedFor().isPresent());
        state.votedFor().ifPresent(node -> out.putInt(node.value()));
      }
      case StateEntry.DurableEnd it ->
          putPartition(out.put(DURABLE_END), it.partition()).putLong(it.end());
      case StateEntry.Removed it -> putPartition(out.put(REMOVED), it.partition());
      case StateEntry.Started it -> putUuid(out.put(STARTED), it.process()).putInt(it.number());
      case StateEntry.Closed it -> putUuid(out.put(CLOSED), it.process());
      case StateEntry.Registered it -> out.put(REGISTERED).putLong(it.offset());
      case StateEntry.InDoubt it -> putBoolean(out.put(IN_DOUBT), it.value());
    }
  }

  /** Decodes the next entry from bytes whose checksum has been verified. */
  static StateEntry decode(ByteBuffer in) {
    byte type = in.get();
    return switch (type) {
      case REPLICA ->
          new StateEntry.Replica(partition(in), new ReplicaState(in.getInt(), joinedEpoch(in)));
      case QUORUM -> new StateEntry.Quorum(new QuorumState(in.getInt(), joinedEpoch(in), vote(in)));
      case DURABLE_END -> new StateEntry.DurableEnd(partition(in), in.getLong());
      case REMOVED -> new StateEntry.Removed(partition(in));
      case STARTED -> new StateEntry.Started(uuid(in), in.getInt());
      case CLOSED -> new StateEntry.Closed(uuid(in));
      case REGISTERED -> new StateEntry.Registered(in.getLong());
      case IN_DOUBT -> new StateEntry.InDoubt(in.get() != 0);
      default -> throw new IllegalStateException("unknown entry type in replica-states: " + type);
    };
  }

  private static void putJoinedEpoch(ByteBuffer out, int joinedEpoch) {
    putBoolean(out.putInt(JoinedEpoch.last(joinedEpoch)), JoinedEpoch.isIncomplete(joinedEpoch));
  }

  private static int joinedEpoch(ByteBuffer in) {
    int last = in.getInt();
    boolean incomplete = in.get() != 0;
    return incomplete ? JoinedEpoch.ofIncomplete(last) : last;
  }

  private static Optional<NodeId> vote(ByteBuffer in) {
    return in.get() != 0 ? Optional.of(NodeId.of(in.getInt())) : Optional.empty();
  }

  private static ByteBuffer putPartition(ByteBuffer out, PartitionId partition) {
    return putUuid(out, partition.topic().value()).putInt(partition.index());
  }

  private static PartitionId partition(ByteBuffer in) {
    return new PartitionId(new TopicId(uuid(in)), in.getInt());
  }

  private static ByteBuffer putUuid(ByteBuffer out, UUID id) {
    return out.putLong(id.getMostSignificantBits()).putLong(id.getLeastSignificantBits());
  }

  private static UUID uuid(ByteBuffer in) {
    return new UUID(in.getLong(), in.getLong());
  }

  private static void putBoolean(ByteBuffer out, boolean value) {
    out.put((byte) (value ? 1 : 0));
  }
}
