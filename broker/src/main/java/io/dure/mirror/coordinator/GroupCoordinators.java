package io.dure.mirror.coordinator;

import io.dure.base.NodeId;
import io.dure.broker.coordinator.Coordinators;
import io.dure.broker.forward.ControllerForwarder;
import io.dure.broker.request.InternalTopics;
import io.dure.broker.topic.CreateTopicsApi;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.PartitionImage;
import io.dure.mirror.source.MirrorServices;
import io.dure.rpc.MirrorRequest;
import io.dure.rpc.PeerRequest;
import io.dure.wire.WireError;
import java.util.Optional;
import java.util.function.Consumer;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.protocol.ApiKeys;

/** Reaches the group coordinators of this cluster on behalf of a mirror. */
final class GroupCoordinators {
  private static final String CLIENT_ID = "dure-mirror";

  private GroupCoordinators() {}

  /** Returns the coordinator of a group, if it has one. */
  static Optional<NodeId> of(ClusterImage image, String group) {
    return Coordinators.partitionFor(image, InternalTopics.OFFSETS, group)
        .flatMap(image::partition)
        .flatMap(PartitionImage::leader);
  }

  /** Attempts to create the offsets topic if no client has used a group in this cluster yet. */
  static void create(Round round, Runnable done) {
    if (round.image().topic(InternalTopics.OFFSETS).isPresent()) {
      done.run();
      return;
    }
    MirrorServices services = round.services();
    var request = new CreateTopicsRequestData().setTimeoutMs(round.timing().requestTimeoutMs());
    request.topics().add(InternalTopics.creatable(InternalTopics.OFFSETS, services.settings()));
    new ControllerForwarder(services.cluster())
        .forward(
            new CreateTopicsApi(services.rng()),
            request,
            ApiKeys.CREATE_TOPICS.latestVersion(),
            CLIENT_ID,
            services.home(),
            round.guard(_ -> done.run()));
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
