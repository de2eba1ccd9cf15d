package io.dure.runtime.metadata;

import io.dure.base.NodeId;
import io.dure.quorum.QuorumState;
import io.dure.rpc.PeerRequest.CommittedMetadataEnd;
import io.dure.rpc.PeerRequest.QuorumEpoch;
import io.dure.runtime.host.LoopContext;
import io.dure.runtime.peer.BrokerRequests;
import io.dure.runtime.peer.EpochTally;
import io.dure.runtime.peer.RequestHandlers;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Reports the end of the committed metadata for a {@link MetadataCatchUp}. Accessed only from the
 * metadata loop.
 *
 * <p>The controller responds only after the voters have {@linkplain EpochTally confirmed} its
 * epoch.
 */
public record ControllerCheck(LoopContext context, MetadataHost metadata, BrokerRequests requests) {
  /** Shorter than a catch-up, which can then turn to the next controller. */
  private static final long TIMEOUT_MS = MetadataCatchUp.TIMEOUT_MS / 2;

  public void registerWith(RequestHandlers controllerHandlers, RequestHandlers brokerHandlers) {
    controllerHandlers.register(CommittedMetadataEnd.class, (_, respond) -> check(respond));
    brokerHandlers.register(QuorumEpoch.class, (_, respond) -> respond.accept(adoptedEpoch()));
  }

  private void check(Consumer<Optional<CommittedMetadataEnd.Response>> respond) {
    var end = new CommittedMetadataEnd.Response(metadata.highWatermark());
    List<NodeId> voters = metadata.quorum().voters();
    var tally =
        new EpochTally(
            metadata.ledEpoch(),
            voters.size(),
            voters.size() / 2 + 1,
            isConfirmed -> respond.accept(isConfirmed ? Optional.of(end) : Optional.empty()));
    long deadlineMs = context.clock().nowMs() + TIMEOUT_MS;
    for (NodeId voter : voters) {
      requests.request(
          voter,
          new QuorumEpoch(),
          deadlineMs,
          context.loop(),
          response -> tally.count(response.map(QuorumEpoch.Response::epoch)));
    }
  }

  /** The stored state contains a new epoch before the voter sends its vote. */
  private Optional<QuorumEpoch.Response> adoptedEpoch() {
    QuorumState state = context.states().quorum();
    return state.equals(QuorumState.INITIAL) || state.isIncomplete()
        ? Optional.empty()
        : Optional.of(new QuorumEpoch.Response(state.epoch()));
  }
}
