package io.dure.runtime.partition;

import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.runtime.host.LoopContext;
import io.dure.runtime.peer.BrokerRequests;
import io.dure.runtime.peer.PeerApiKey;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.LongConsumer;

/**
 * Asks a replica for the offset (exclusive) to which it has compacted its log. The response is that
 * offset, or nothing if the node has no such replica or runs an earlier release.
 */
record CleanedEndRequest(PartitionId partition) implements ReplicaRequest {
  /** The compactions of an event loop wait at most this long for the responses. */
  private static final long TIMEOUT_MS = 1_000;

  /**
   * Passes the lowest cleaned end of the other replicas, learners included, to {@code done}: 0 if
   * one of them does not respond, {@code Long.MAX_VALUE} if there are none.
   */
  static void lowestOfOthers(
      ReplicaHost host, LoopContext context, BrokerRequests brokerRequests, LongConsumer done) {
    List<NodeId> others = new ArrayList<>(host.partition().image().members());
    others.remove(context.settings().self());
    if (others.isEmpty()) {
      done.accept(Long.MAX_VALUE);
      return;
    }
    if (!others.stream().allMatch(context.peerLiveness()::reachable)) {
      done.accept(0);
      return;
    }
    List<Long> ends = new ArrayList<>();
    for (NodeId other : others) {
      brokerRequests.request(
          other,
          ReplicaRequest.header(PeerApiKey.CLEANED_END, host.id(), 0).flip(),
          context.clock().nowMs() + TIMEOUT_MS,
          context.loop(),
          response -> {
            ends.add(
                response
                    .filter(bytes -> bytes.remaining() == Long.BYTES)
                    .map(bytes -> bytes.getLong(bytes.position()))
                    .orElse(0L));
            if (ends.size() == others.size()) {
              done.accept(Collections.min(ends));
            }
          });
    }
  }

  @Override
  public Optional<ByteBuffer> respond(LoopReplicas replicas) {
    return replicas
        .host(partition)
        .map(host -> ByteBuffer.allocate(Long.BYTES).putLong(0, host.log().cleanedEnd()));
  }
}
