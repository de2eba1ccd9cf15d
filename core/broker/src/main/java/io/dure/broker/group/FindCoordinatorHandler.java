package io.dure.broker.group;

import io.dure.base.Endpoint;
import io.dure.broker.coordinator.Coordinators;
import io.dure.broker.request.Cluster;
import io.dure.broker.request.Denial;
import io.dure.broker.request.Handler;
import io.dure.broker.request.InternalTopics;
import io.dure.broker.request.Reply;
import io.dure.broker.request.RequestContext;
import io.dure.broker.topic.TopicCreation;
import io.dure.metadata.Access;
import io.dure.metadata.BrokerImage;
import io.dure.runtime.partition.api.Partitions.Leadership;
import io.dure.security.AclOperation;
import io.dure.security.ResourceType;
import io.dure.wire.WireError;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.FindCoordinatorResponseData;
import org.apache.kafka.common.message.FindCoordinatorResponseData.Coordinator;

/**
 * FindCoordinator (API key 10): returns the broker that coordinates a group or a transactional ID.
 * The internal topic that stores the coordinator state is created if it does not exist.
 *
 * <p>The handler waits for the topic to be created without blocking a thread. The wait is short
 * because clients retry.
 */
public final class FindCoordinatorHandler
    implements Handler<FindCoordinatorRequestData, FindCoordinatorResponseData> {
  private static final int CREATION_WAIT_MS = 1_500;
  private static final short FIRST_BATCHED_VERSION = 4;
  private static final byte GROUP = 0;
  private static final byte TRANSACTION = 1;
  private static final byte SHARE = 2;

  private final Cluster cluster;
  private final TopicCreation creation;

  public FindCoordinatorHandler(Cluster cluster, TopicCreation creation) {
    this.cluster = cluster;
    this.creation = creation;
  }

  @Override
  public void handle(
      FindCoordinatorRequestData request,
      RequestContext context,
      Reply<FindCoordinatorResponseData> reply) {
    List<String> keys =
        context.version() < FIRST_BATCHED_VERSION
            ? List.of(request.key())
            : request.coordinatorKeys();
    Map<String, Denial> denials = denials(request.keyType(), keys, context.access());
    Optional<String> missing =
        topic(request.keyType()).filter(name -> cluster.image().topic(name).isEmpty());
    if (missing.isEmpty() || denials.keySet().containsAll(keys)) {
      reply.send(buildResponse(request, denials, context));
      return;
    }
    creation.create(
        List.of(missing.get()),
        cluster.nowMs() + CREATION_WAIT_MS,
        context,
        () -> reply.send(buildResponse(request, denials, context)));
  }

  /** Returns the groups or transactional IDs that the client is not authorized to describe. */
  private static Map<String, Denial> denials(byte keyType, List<String> keys, Access access) {
    if (topic(keyType).isEmpty()) {
      return Map.of();
    }
    ResourceType type = keyType == GROUP ? ResourceType.GROUP : ResourceType.TRANSACTIONAL_ID;
    Map<String, Denial> denials = new HashMap<>();
    for (String key : keys) {
      Denial.of(access, AclOperation.DESCRIBE, type, key)
          .ifPresent(denial -> denials.put(key, denial));
    }
    return denials;
  }

  /** Returns the internal topic for a coordinator type, or empty if the type is not supported. */
  private static Optional<String> topic(byte keyType) {
    return switch (keyType) {
      case GROUP -> Optional.of(InternalTopics.OFFSETS);
      case TRANSACTION -> Optional.of(InternalTopics.TRANSACTIONS);
      default -> Optional.empty();
    };
  }

  private FindCoordinatorResponseData buildResponse(
      FindCoordinatorRequestData request, Map<String, Denial> denials, RequestContext context) {
    if (context.version() < FIRST_BATCHED_VERSION) {
      Coordinator one = coordinator(request.keyType(), request.key(), denials, context);
      return new FindCoordinatorResponseData()
          .setErrorCode(one.errorCode())
          .setErrorMessage(one.errorCode() == 0 ? WireError.NONE.name() : one.errorMessage())
          .setNodeId(one.nodeId())
          .setHost(one.host())
          .setPort(one.port());
    }
    return new FindCoordinatorResponseData()
        .setCoordinators(
            request.coordinatorKeys().stream()
                .map(key -> coordinator(request.keyType(), key, denials, context))
                .toList());
  }

  private Coordinator coordinator(
      byte keyType, String key, Map<String, Denial> denials, RequestContext context) {
    Denial denial = denials.get(key);
    if (denial != null) {
      return rejected(key, denial.error(), denial.text());
    }
    Optional<String> topic = topic(keyType);
    if (topic.isEmpty()) {
      return rejected(
          key,
          WireError.INVALID_REQUEST,
          keyType == SHARE
              ? "this cluster has no share coordinators because the group coordinator stores the"
                  + " state of a share group; request key type 0 with the group ID"
              : "coordinators of type " + keyType + " are not supported by this cluster");
    }
    Optional<BrokerImage> leader = leader(topic.get(), key);
    if (leader.isEmpty()) {
      return rejected(
          key,
          WireError.COORDINATOR_NOT_AVAILABLE,
          "the coordinator's partition currently has no leader");
    }
    Optional<Endpoint> address = cluster.addressOf(leader.get(), context.arrivedAt());
    if (address.isEmpty()) {
      return rejected(
          key,
          WireError.COORDINATOR_NOT_AVAILABLE,
          "the coordinator has no endpoint for this listener");
    }
    return new Coordinator()
        .setKey(key)
        .setNodeId(leader.get().node().value())
        .setHost(address.get().host())
        .setPort(address.get().port())
        .setErrorCode(WireError.NONE.code());
  }

  private Optional<BrokerImage> leader(String topic, String key) {
    return Coordinators.partitionFor(cluster.image(), topic, key)
        .flatMap(cluster::leaderForClients)
        .map(Leadership::leader)
        .flatMap(cluster.image()::broker)
        .filter(BrokerImage::live);
  }

  private static Coordinator rejected(String key, WireError error, String reason) {
    return new Coordinator()
        .setKey(key)
        .setNodeId(-1)
        .setHost("")
        .setPort(-1)
        .setErrorCode(error.code())
        .setErrorMessage(reason);
  }
}
