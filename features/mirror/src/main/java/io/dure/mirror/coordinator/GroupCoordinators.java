package io.dure.mirror.coordinator;

import io.dure.base.NodeId;
import io.dure.broker.coordinator.Coordinators;
import io.dure.broker.request.InternalTopics;
import io.dure.broker.topic.TopicCreation;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.PartitionImage;
import io.dure.mirror.source.MirrorServices;
import io.dure.rpc.MirrorRequest;
import io.dure.rpc.PeerRequest;
import io.dure.runtime.loop.Async;
import io.dure.runtime.loop.Async.Unit;
import io.dure.wire.WireError;
import java.util.Optional;

/** Reaches the group coordinators of this cluster on behalf of a mirror. */
final class GroupCoordinators {

  private GroupCoordinators() {}

  /** Returns the coordinator of a group, if it has one. */
  static Optional<NodeId> of(ClusterImage image, String group) {
    return Coordinators.partitionFor(image, InternalTopics.OFFSETS, group)
        .flatMap(image::partition)
        .flatMap(PartitionImage::leader);
  }

  /** Attempts to create the offsets topic if no client has used a group in this cluster yet. */
  static Async<Unit> create(Round round) {
    MirrorServices services = round.services();
    return round.await(done ->
        TopicCreation.createOffsetsTopic(
            services.cluster(),
            services.settings(),
            services.rng(),
            services.home(),
            () -> done.accept(Unit.UNIT)));
  }

  /**
   * Sends offsets to the coordinator of their group. The outcome is empty if the coordinator is
   * unavailable. An outcome with an error has a message.
   */
  static Async<Optional<PeerRequest.Outcome>> send(
      Round round, String group, MirrorRequest<PeerRequest.Outcome> sent) {
    Optional<NodeId> coordinator = of(round.image(), group);
    if (coordinator.isEmpty()) {
      return Async.of(Optional.empty());
    }
    return round
        .request(coordinator.get(), sent, round.timing().requestTimeoutMs())
        .map(outcome -> outcome.filter(GroupCoordinators::isDecided));
  }

  /** The errors of a coordinator that has not decided the request come without a message. */
  private static boolean isDecided(PeerRequest.Outcome outcome) {
    return outcome.errorCode() == WireError.NONE.code() || outcome.message().isPresent();
  }
}
