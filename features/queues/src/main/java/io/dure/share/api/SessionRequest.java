package io.dure.share.api;

import io.dure.base.PartitionId;
import io.dure.broker.request.Cluster;
import io.dure.broker.request.CompletionCounter;
import io.dure.broker.request.RequestContext;
import io.dure.broker.request.TopicAccess;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.TopicImage;
import io.dure.rpc.ShareKey;
import io.dure.runtime.partition.api.Partitions.Leadership;
import io.dure.security.AclOperation;
import io.dure.share.core.Acknowledgement;
import io.dure.share.core.ShareError;
import io.dure.share.core.ShareSettings;
import io.dure.share.host.Deliveries;
import io.dure.wire.WireError;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A ShareFetch or ShareAcknowledge request that its session has accepted. Checks the partitions,
 * submits the acknowledgements and collects the results. Confined to the connection's event loop.
 */
final class SessionRequest {
  private static final Optional<ShareError> UNKNOWN_TOPIC =
      error(WireError.UNKNOWN_TOPIC_ID, "This server does not host this topic ID.");
  private static final Optional<ShareError> UNKNOWN_PARTITION =
      error(
          WireError.UNKNOWN_TOPIC_OR_PARTITION, "This server does not host this topic-partition.");
  private static final Optional<ShareError> DENIED =
      error(
          WireError.TOPIC_AUTHORIZATION_FAILED,
          "Topic authorization failed: READ permission is required on the topic.");
  private static final Optional<ShareError> NOT_LEADER =
      error(
          WireError.NOT_LEADER_OR_FOLLOWER,
          "This broker is not the leader of the partition. Send the request to the leader.");
  private static final Optional<ShareError> RENEWAL_DISABLED =
      error(
          WireError.INVALID_RECORD_STATE,
          "Renewing acquisition locks is not enabled for the group.");

  private final Cluster cluster;
  private final ClusterImage image;
  private final RequestContext context;
  private final ShareSession session;
  private final ShareSettings settings;
  private final TopicAccess readable;

  /** The partitions of the response. */
  private final Map<PartitionId, PartitionResult> results = new LinkedHashMap<>();

  private int nextFetchStart;

  SessionRequest(
      Cluster cluster,
      ClusterImage image,
      RequestContext context,
      ShareSession session,
      ShareSettings settings) {
    this.cluster = cluster;
    this.image = image;
    this.context = context;
    this.session = session;
    this.settings = settings;
    this.readable = TopicAccess.of(AclOperation.READ, context.access());
    this.nextFetchStart = session.start();
  }

  RequestContext context() {
    return context;
  }

  ShareSession session() {
    return session;
  }

  /** Returns the value of {@link ShareSession#start} after this request. */
  int nextFetchStart() {
    return nextFetchStart;
  }

  void startNextFetchAt(int index) {
    nextFetchStart = index;
  }

  int lockMs() {
    return settings.lockMs();
  }

  Map<PartitionId, PartitionResult> results() {
    return results;
  }

  /** Includes a partition in the response, and returns its result. */
  PartitionResult include(PartitionId partition) {
    return results.computeIfAbsent(partition, _ -> new PartitionResult());
  }

  ShareKey key(PartitionId partition) {
    return new ShareKey(session.member().groupId(), partition);
  }

  /** Returns why this broker cannot serve the partition to this client. */
  Optional<ShareError> rejection(PartitionId partition) {
    Optional<TopicImage> topic = image.topic(partition.topic());
    if (topic.isEmpty()) {
      return UNKNOWN_TOPIC;
    }
    if (!readable.allows(topic.get().name())) {
      return DENIED;
    }
    if (partition.index() < 0 || partition.index() >= topic.get().partitions().size()) {
      return UNKNOWN_PARTITION;
    }
    Optional<Leadership> leader = cluster.leaderForClients(partition);
    return leader.isPresent() && leader.get().leader().equals(cluster.self())
        ? Optional.empty()
        : NOT_LEADER;
  }

  /** Returns the leader of an existing partition, if it is known and is another broker. */
  Optional<Leadership> otherLeader(PartitionId partition) {
    return cluster.leaderForClients(partition).filter(it -> !it.leader().equals(cluster.self()));
  }

  /**
   * Submits the valid acknowledgements, each partition's as one part of {@code response}.
   *
   * @param isRenewal whether the request has IsRenewAck set
   */
  void acknowledge(
      Deliveries deliveries,
      Map<PartitionId, List<AcknowledgementBatch>> listed,
      boolean isRenewal,
      CompletionCounter response) {
    listed.forEach((partition, batches) -> {
      PartitionResult result = include(partition);
      result.acknowledgeError = acknowledgeRejection(partition, batches, isRenewal);
      if (result.acknowledgeError.isPresent() || batches.isEmpty()) {
        return;
      }
      var decoded = new ArrayList<Acknowledgement>(batches.size());
      batches.forEach(batch -> decoded.add(batch.decode()));
      response.open();
      deliveries.acknowledge(
          key(partition),
          session.member().memberId(),
          decoded,
          context.loop(),
          error -> {
            result.acknowledgeError = error;
            response.close();
          });
    });
  }

  private Optional<ShareError> acknowledgeRejection(
      PartitionId partition, List<AcknowledgementBatch> batches, boolean isRenewal) {
    Optional<String> problem = AcknowledgementBatch.problem(batches, isRenewal);
    if (problem.isPresent() && image.topic(partition.topic()).isPresent()) {
      return error(WireError.INVALID_REQUEST, problem.get());
    }
    Optional<ShareError> rejection = rejection(partition);
    return rejection.isEmpty()
            && !settings.allowsRenewal()
            && batches.stream().anyMatch(AcknowledgementBatch::renews)
        ? RENEWAL_DISABLED
        : rejection;
  }

  private static Optional<ShareError> error(WireError error, String message) {
    return Optional.of(new ShareError(error, message));
  }
}
