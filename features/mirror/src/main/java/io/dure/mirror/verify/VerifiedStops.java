package io.dure.mirror.verify;

import io.dure.base.PartitionId;
import io.dure.broker.request.Cluster;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.MirrorChange;
import io.dure.metadata.MirroredPartition;
import io.dure.model.CopyStop;
import io.dure.rpc.MirrorRequest;
import io.dure.rpc.Verification;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/**
 * Records the result of a comparison before it is returned. A difference stops the partition, and a
 * later comparison without a difference resumes it. Confined to {@code loop}.
 */
public record VerifiedStops(
    Cluster cluster,
    Executor loop,
    PartitionId id,
    Verification result,
    Consumer<Verification> done) {
  private static final int ATTEMPTS = 3;
  static final long TIMEOUT_MS = 2_000;

  public void save() {
    save(cluster.image().mirrors().partition(id), ATTEMPTS);
  }

  private void save(MirroredPartition state, int attempts) {
    ClusterImage image = cluster.image();
    Optional<MirroredPartition> next = next(state);
    if (next.isEmpty() || !image.mirrors().isReadOnly(id.topic())) {
      done.accept(result);
    } else if (attempts == 0) {
      done.accept(
          Verification.failed(
              ("The controller has not recorded the result. " + result.detail()).strip()));
    } else {
      int epoch = image.partition(id).orElseThrow().epoch();
      cluster
          .requests()
          .requestController(
              new MirrorRequest.UpdatePartitions(
                  List.of(new MirrorChange.PartitionUpdate(id, epoch, next.get()))),
              cluster.nowMs() + TIMEOUT_MS,
              loop,
              response ->
                  save(response.map(it -> it.states().getFirst()).orElse(state), attempts - 1));
    }
  }

  /** Returns the state that records the result, unless the current one does. */
  private Optional<MirroredPartition> next(MirroredPartition state) {
    Optional<CopyStop.Cause> stopped = state.stop().map(CopyStop::cause);
    boolean differs = stopped.equals(Optional.of(CopyStop.Cause.RECORDS_DIFFER));
    if (result.state() == Verification.State.EQUAL && differs) {
      return Optional.of(state.resumed(false));
    } else if (result.state() != Verification.State.DIFFERENT
        || stopped.filter(CopyStop.Cause::isDivergence).isPresent()) {
      return Optional.empty();
    }
    String detail = "A comparison found that the copy differs from the source. " + result.detail();
    return Optional.of(
        state.with(new CopyStop(CopyStop.Cause.RECORDS_DIFFER, result.position(), detail)));
  }
}
