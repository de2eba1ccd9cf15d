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
import io.dure.wire.WireError;
import java.util.Optional;
import java.util.function.Consumer;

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
  static void create(Round round, Runnable done) {
    MirrorServices services = round.services();
    Consumer<Boolean> guarded = round.guard(_ -> done.run());
    TopicCreation.createOffsetsTopic(
        services.cluster(),
        services.settings(),
        services.rng(),
        services.home(),
        () -> guarded.accept(true));
  }

  /**
   * Sends offsets to the coordinator of their group.
   *
   * @param done receives an empty outcome if the coordinator is unavailable. An outcome with an
   *     error has a message
   */
  static void send(
      Round round,
      MirrorRequest.CopyOffsets request,
      boolean isShare,
      Consumer<Optional<PeerRequest.Outcome>> done) {
    of(round.image(), request.groupId())
        .ifPresentOrElse(
            leader ->
                round.request(
                    leader,
                    isShare ? new MirrorRequest.CopyStartOffsets(request) : request,
                    round.timing().requestTimeoutMs(),
                    outcome -> done.accept(outcome.filter(GroupCoordinators::isDecided))),
            () -> done.accept(Optional.empty()));
  }

  /** The errors of a coordinator that has not decided the request come without a message. */
  private static boolean isDecided(PeerRequest.Outcome outcome) {
    return outcome.errorCode() == WireError.NONE.code() || outcome.message().isPresent();
  }
}
