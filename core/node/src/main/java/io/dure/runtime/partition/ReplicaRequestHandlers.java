package io.dure.runtime.partition;

import io.dure.base.PartitionId;
import io.dure.rpc.PeerRequest;
import io.dure.runtime.partition.read.EpochChecks;
import io.dure.runtime.partition.repair.CopyPreparation;
import io.dure.runtime.partition.repair.RepairRequests;
import io.dure.runtime.peer.RequestHandlers;
import io.dure.runtime.states.ReplicaStates;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Registers the handlers of the requests that replicas send to each other.
 *
 * @param onOwner runs a task on the event loop that owns a partition
 */
public record ReplicaRequestHandlers(
    RequestHandlers handlers, BiConsumer<PartitionId, Consumer<LoopReplicas>> onOwner) {

  public void registerAll(ReplicaStates states) {
    handlers.register(
        PeerRequest.AdoptedEpochs.class,
        (request, respond) -> respond.accept(Optional.of(EpochChecks.respond(request, states))));
    handlers.register(
        PeerRequest.ForwardBatches.class,
        (request, respond) ->
            onOwner.accept(
                request.partition(),
                it -> it.writes().onForwarded(request, r -> respond.accept(Optional.of(r)))));
    handlers.register(
        PeerRequest.AwaitForwarded.class,
        (request, respond) ->
            onOwner.accept(
                request.partition(),
                it -> it.writes().onAwait(request, r -> respond.accept(Optional.of(r)))));
    register(
        PeerRequest.Repair.class,
        PeerRequest.Repair::partition,
        (request, loop) ->
            loop.host(request.partition()).flatMap(host -> RepairRequests.respond(request, host)));
    register(
        PeerRequest.CompactedRepair.class,
        PeerRequest.CompactedRepair::partition,
        (request, loop) ->
            loop.host(request.partition())
                .flatMap(host -> RepairRequests.respond(request, host, loop.compactor())));
    register(
        PeerRequest.CleanedEnd.class,
        PeerRequest.CleanedEnd::partition,
        (request, loop) ->
            loop.host(request.partition())
                .map(host -> new PeerRequest.CleanedEnd.Response(host.log().cleanedEnd())));
    register(
        PeerRequest.PrepareCopy.class,
        PeerRequest.PrepareCopy::partition,
        ReplicaRequestHandlers::prepareCopy);
  }

  private void whenOpen(PartitionId partition, Consumer<LoopReplicas> request) {
    onOwner.accept(partition, loop -> loop.whenOpen(partition, () -> request.accept(loop)));
  }

  private static Optional<PeerRequest.PrepareCopy.Response> prepareCopy(
      PeerRequest.PrepareCopy request, LoopReplicas loop) {
    boolean ready =
        loop.host(request.partition())
            .map(host -> CopyPreparation.prepare(host, request.epoch(), request.purgedEnd()))
            .orElse(false);
    return Optional.of(new PeerRequest.PrepareCopy.Response(ready));
  }

  private <R, Q extends PeerRequest<R>> void register(
      Class<Q> type,
      Function<Q, PartitionId> partition,
      BiFunction<Q, LoopReplicas, Optional<R>> handler) {
    handlers.register(
        type,
        (request, respond) ->
            whenOpen(
                partition.apply(request),
                replicas -> respond.accept(handler.apply(request, replicas))));
  }
}
