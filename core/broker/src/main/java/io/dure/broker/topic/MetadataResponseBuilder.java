package io.dure.broker.topic;

import io.dure.base.Endpoint;
import io.dure.base.NodeId;
import io.dure.broker.request.Ids;
import io.dure.broker.request.RequestContext;
import io.dure.broker.request.TopicCatalog;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.PartitionImage;
import io.dure.metadata.TopicImage;
import io.dure.metadata.TopicOwner;
import io.dure.runtime.partition.api.Partitions.Leadership;
import io.dure.security.AclOperation;
import io.dure.security.ResourceType;
import io.dure.wire.WireError;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseBroker;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponsePartition;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopic;
import org.jspecify.annotations.Nullable;

/**
 * Builds the response to a Metadata request from a single image. Immutable.
 *
 * @param listed the brokers in the response; no other broker is named as a leader or the controller
 */
record MetadataResponseBuilder(
    TopicCatalog catalog,
    RequestContext context,
    boolean withTopicOperations,
    SortedMap<NodeId, Endpoint> listed) {
  private static final int NO_NODE = -1;
  private static final short FIRST_VERSION_WITH_LISTENER_ERROR = 6;

  MetadataResponseBuilder(
      TopicCatalog catalog, RequestContext context, boolean withTopicOperations) {
    this(catalog, context, withTopicOperations, catalog.liveBrokers(context.arrivedAt()));
  }

  ClusterImage image() {
    return catalog.image();
  }

  boolean mayDescribe(String topic) {
    return context.access().allows(AclOperation.DESCRIBE, ResourceType.TOPIC, topic);
  }

  /** Builds the response without any topics. */
  MetadataResponseData cluster(boolean withClusterOperations) {
    var response =
        new MetadataResponseData()
            .setClusterId(image().clusterId().map(id -> Ids.wire(id).toString()).orElse(null))
            .setControllerId(
                catalog
                    .cluster()
                    .controllerAmong(listed.keySet())
                    .map(node -> node.value())
                    .orElse(NO_NODE));
    if (withClusterOperations) {
      response.setClusterAuthorizedOperations(context.access().clusterOperations());
    }
    listed.forEach((node, address) ->
        response
            .brokers()
            .add(
                new MetadataResponseBroker()
                    .setNodeId(node.value())
                    .setHost(address.host())
                    .setPort(address.port())
                    .setRack(image().rack(node).orElse(null))));
    return response;
  }

  MetadataResponseTopic topic(TopicImage topic) {
    List<MetadataResponsePartition> partitions = new ArrayList<>(topic.partitions().size());
    topic.partitions().forEach(partition -> partitions.add(partition(partition)));
    return withOperations(
        new MetadataResponseTopic()
            .setName(topic.name())
            .setTopicId(Ids.wire(topic.id()))
            .setIsInternal(topic.internal())
            .setPartitions(partitions));
  }

  MetadataResponseTopic unknown(WireError error, @Nullable String name, Uuid id) {
    return withOperations(
        new MetadataResponseTopic()
            .setErrorCode(error.code())
            .setName(name)
            .setTopicId(id)
            .setIsInternal(name != null && TopicOwner.isInternal(name)));
  }

  private MetadataResponseTopic withOperations(MetadataResponseTopic topic) {
    return withTopicOperations && topic.name() != null
        ? topic.setTopicAuthorizedOperations(
            context.access().operations(ResourceType.TOPIC, topic.name()))
        : topic;
  }

  /**
   * Returns the result for a topic that the client may not describe or create. It contains only the
   * name or ID that the client sent.
   */
  static MetadataResponseTopic forbidden(@Nullable String name, Uuid id) {
    return new MetadataResponseTopic()
        .setErrorCode(WireError.TOPIC_AUTHORIZATION_FAILED.code())
        .setName(name)
        .setTopicId(id);
  }

  private MetadataResponsePartition partition(PartitionImage partition) {
    Optional<Leadership> live = catalog.leader(partition);
    Optional<Leadership> leader = live.filter(it -> listed.containsKey(it.leader()));
    List<Integer> replicas = new ArrayList<>(catalog.replicas(partition));
    List<Integer> offline = catalog.offline(partition);
    WireError error = leader.isPresent() ? WireError.NONE : WireError.LEADER_NOT_AVAILABLE;
    if (live.isPresent()
        && leader.isEmpty()
        && context.version() >= FIRST_VERSION_WITH_LISTENER_ERROR) {
      error = WireError.LISTENER_NOT_FOUND;
    }
    if (context.version() == 0 && !offline.isEmpty()) {
      // Version 0 clients look up every replica in the broker list and fail if it is missing.
      replicas.removeAll(offline);
      error = leader.isPresent() ? WireError.REPLICA_NOT_AVAILABLE : error;
    }
    return new MetadataResponsePartition()
        .setErrorCode(error.code())
        .setPartitionIndex(partition.id().index())
        .setLeaderId(leader.map(l -> l.leader().value()).orElse(NO_NODE))
        .setLeaderEpoch(leader.map(Leadership::epoch).orElse(partition.epoch()))
        .setReplicaNodes(replicas)
        .setIsrNodes(catalog.inSync(partition))
        .setOfflineReplicas(offline);
  }
}
