package io.dure.runtime.partition.repair;

import io.dure.base.NodeId;
import io.dure.rpc.PeerRequest.CleanedEnd;
import io.dure.runtime.host.LoopContext;
import io.dure.runtime.partition.replica.ReplicaHost;
import io.dure.runtime.peer.BrokerRequests;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.LongConsumer;

/** Queries the other replicas for the offset up to which they have compacted their logs. */
final class CleanedEnds {
  /** The maximum time that the compactions of an event loop wait for the responses. */
  private static final long TIMEOUT_MS = 1_000;

  private CleanedEnds() {}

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
          new CleanedEnd(host.id()),
          context.clock().nowMs() + TIMEOUT_MS,
          context.loop(),
          response -> {
            ends.add(response.map(CleanedEnd.Response::offset).orElse(0L));
            if (ends.size() == others.size()) {
              done.accept(Collections.min(ends));
            }
          });
    }
  }
}
