package io.dure.runtime.metadata;

import io.dure.base.NodeId;
import io.dure.quorum.QuorumState;
import io.dure.rpc.PeerRequest.CommittedMetadataEnd;
import io.dure.rpc.PeerRequest.QuorumEpoch;
import io.dure.runtime.host.LoopContext;
import io.dure.runtime.peer.BrokerRequests;
import io.dure.runtime.peer.RequestHandlers;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Reports the end of the committed metadata for a {@link MetadataCatchUp}. Accessed only from the
 * metadata loop.
 *
 * <p>A controller may have been replaced while it was paused or partitioned. It therefore responds
 * only if a majority of the voters has adopted no newer epoch, as in Raft's read index.
 */
public record ControllerCheck(LoopContext context, MetadataHost metadata, BrokerRequests requests) {
  /** Shorter than a catch-up, which can then turn to the next controller. */
  private static final long TIMEOUT_MS = MetadataCatchUp.TIMEOUT_MS / 2;

  /** The responses to one check. */
  private static final class Tally {
    private final Consumer<Boolean> done;
    private int missing;
    private int pending;
    private boolean isDecided;

    Tally(int voters, Consumer<Boolean> done) {
      this.done = done;
      this.missing = voters / 2 + 1;
      this.pending = voters;
    }

    void count(boolean agrees) {
      pending--;
      if (agrees) {
        missing--;
      }
      if (!isDecided && (missing == 0 || pending < missing)) {
        isDecided = true;
        done.accept(missing == 0);
      }
    }
  }

  public void registerWith(RequestHandlers controllerHandlers, RequestHandlers brokerHandlers) {
    controllerHandlers.register(CommittedMetadataEnd.class, (_, respond) -> check(respond));
    brokerHandlers.register(QuorumEpoch.class, (_, respond) -> respond.accept(adoptedEpoch()));
  }

  private void check(Consumer<Optional<CommittedMetadataEnd.Response>> respond) {
    var end = new CommittedMetadataEnd.Response(metadata.highWatermark());
    int epoch = metadata.ledEpoch();
    List<NodeId> voters = metadata.quorum().voters();
    var tally =
        new Tally(
            voters.size(),
            isConfirmed -> respond.accept(isConfirmed ? Optional.of(end) : Optional.empty()));
    long deadlineMs = context.clock().nowMs() + TIMEOUT_MS;
    for (NodeId voter : voters) {
      requests.request(
          voter,
          new QuorumEpoch(),
          deadlineMs,
          context.loop(),
          response -> tally.count(response.filter(it -> it.epoch() <= epoch).isPresent()));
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
