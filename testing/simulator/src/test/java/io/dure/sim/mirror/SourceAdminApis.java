package io.dure.sim.mirror;

import io.dure.base.Endpoint;
import io.dure.security.Acl;
import io.dure.sim.mirror.SourcePermissions.Permission;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.DescribeAclsResponseData;
import org.apache.kafka.common.message.DescribeAclsResponseData.AclDescription;
import org.apache.kafka.common.message.DescribeAclsResponseData.DescribeAclsResource;
import org.apache.kafka.common.message.DescribeConfigsRequestData;
import org.apache.kafka.common.message.DescribeConfigsResponseData;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsResourceResult;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsResult;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.FindCoordinatorResponseData;
import org.apache.kafka.common.message.FindCoordinatorResponseData.Coordinator;
import org.apache.kafka.common.message.ListGroupsResponseData;
import org.apache.kafka.common.message.ListGroupsResponseData.ListedGroup;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestGroup;
import org.apache.kafka.common.message.OffsetFetchResponseData;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseGroup;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponsePartition;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponsePartitions;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseTopic;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseTopics;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.DescribeConfigsResponse.ConfigSource;

/** Serves a source broker's requests for settings, ACLs and groups. */
final class SourceAdminApis {
  private static final int FIRST_WITH_SEVERAL_KEYS = 4;
  private static final int FIRST_WITH_SEVERAL_GROUPS = 8;

  private final SourceCluster cluster;
  private final SourceBroker broker;

  SourceAdminApis(SourceCluster cluster, SourceBroker broker) {
    this.cluster = cluster;
    this.broker = broker;
  }

  DescribeConfigsResponseData describeConfigs(DescribeConfigsRequestData request) {
    var response = new DescribeConfigsResponseData();
    for (var resource : request.resources()) {
      var result =
          new DescribeConfigsResult()
              .setResourceType(resource.resourceType())
              .setResourceName(resource.resourceName());
      response.results().add(result);
      if (resource.resourceType() == ConfigResource.Type.GROUP.id()) {
        cluster.queues.describeSettings(result);
        continue;
      }
      if (resource.resourceType() == ConfigResource.Type.BROKER.id()) {
        continue; // Its limits are the defaults.
      }
      if (cluster.permissions.denies(Permission.DESCRIBE_CONFIGS, resource.resourceName())) {
        result.setErrorCode(Errors.TOPIC_AUTHORIZATION_FAILED.code());
        continue;
      }
      SourceCluster.TopicView known = broker.view().topics().get(resource.resourceName());
      if (known == null) {
        result.setErrorCode(Errors.UNKNOWN_TOPIC_OR_PARTITION.code());
        continue;
      }
      Map<String, String> overrides = known.topic().overrides.current();
      SortedMap<String, String> settings = SourceTopic.effective(overrides);
      settings.put("min.insync.replicas", "2");
      settings.forEach((name, value) -> {
        ConfigSource from =
            overrides.containsKey(name)
                ? ConfigSource.TOPIC_CONFIG
                : ConfigSource.STATIC_BROKER_CONFIG;
        result
            .configs()
            .add(
                new DescribeConfigsResourceResult()
                    .setName(name)
                    .setValue(value)
                    .setConfigSource(from.id()));
      });
    }
    return response;
  }

  DescribeAclsResponseData describeAcls() {
    var response = new DescribeAclsResponseData();
    if (!cluster.profile.hasAcls()) {
      return response.setErrorCode(Errors.SECURITY_DISABLED.code());
    }
    if (cluster.permissions.denies(Permission.DESCRIBE_CLUSTER, SourceCluster.CLUSTER_ID)) {
      return response.setErrorCode(Errors.CLUSTER_AUTHORIZATION_FAILED.code());
    }
    for (SourceTopic topic : cluster.topics.values()) {
      if (topic.readable.current()) {
        response.resources().add(describe(topic.readAcl()));
      }
      if (!topic.inUse) {
        response.resources().add(describe(topic.fence()));
      }
    }
    return response;
  }

  private static DescribeAclsResource describe(Acl acl) {
    var description =
        new AclDescription()
            .setPrincipal(acl.principal())
            .setHost(acl.host())
            .setOperation((byte) acl.operation().code())
            .setPermissionType((byte) acl.permission().code());
    return new DescribeAclsResource()
        .setResourceType((byte) acl.resource().type().code())
        .setPatternType((byte) acl.resource().patternType().code())
        .setResourceName(acl.resource().name())
        .setAcls(List.of(description));
  }

  /** While a group moves, its old coordinator has dropped it and the new one does not know it. */
  private boolean coordinates(SourceGroup group) {
    return group.coordinator == broker.id && knownCoordinator(group) == broker.id;
  }

  private int knownCoordinator(SourceGroup group) {
    return broker.view().coordinators().get(group.id).broker();
  }

  ListGroupsResponseData listGroups() {
    var response = new ListGroupsResponseData();
    for (SourceGroup group : cluster.groups.values()) {
      if (coordinates(group)) {
        response
            .groups()
            .add(
                new ListedGroup()
                    .setGroupId(group.id)
                    .setProtocolType("consumer")
                    .setGroupType("classic")
                    .setGroupState(group.active ? "Stable" : "Empty"));
      }
    }
    return response;
  }

  FindCoordinatorResponseData findCoordinator(FindCoordinatorRequestData request, short version) {
    var response = new FindCoordinatorResponseData();
    if (version >= FIRST_WITH_SEVERAL_KEYS) {
      return response.setCoordinators(
          request.coordinatorKeys().stream().map(this::coordinatorOf).toList());
    }
    Coordinator found = coordinatorOf(request.key());
    return response
        .setErrorCode(found.errorCode())
        .setNodeId(found.nodeId())
        .setHost(found.host())
        .setPort(found.port());
  }

  private Coordinator coordinatorOf(String group) {
    int id = knownCoordinator(cluster.group(SourceQueues.hostOf(group)));
    Endpoint at = cluster.brokers.get(id).endpoint();
    var result = new Coordinator().setKey(group);
    if (cluster.permissions.denies(Permission.DESCRIBE_GROUP, group)) {
      return result
          .setNodeId(-1)
          .setPort(-1)
          .setErrorCode(Errors.GROUP_AUTHORIZATION_FAILED.code());
    }
    return broker.view().brokers().contains(id)
        ? result.setNodeId(id).setHost(at.host()).setPort(at.port())
        : result.setNodeId(-1).setPort(-1).setErrorCode(Errors.COORDINATOR_NOT_AVAILABLE.code());
  }

  OffsetFetchResponseData fetchOffsets(OffsetFetchRequestData request, short version) {
    var response = new OffsetFetchResponseData();
    if (version >= FIRST_WITH_SEVERAL_GROUPS) {
      return response.setGroups(
          request.groups().stream().map(it -> offsetsOf(it, request.requireStable())).toList());
    }
    var asked =
        new OffsetFetchRequestGroup()
            .setGroupId(request.groupId())
            .setTopics(
                request.topics() == null
                    ? null
                    : request.topics().stream()
                        .map(it ->
                            new OffsetFetchRequestData.OffsetFetchRequestTopics()
                                .setName(it.name())
                                .setPartitionIndexes(it.partitionIndexes()))
                        .toList());
    OffsetFetchResponseGroup group = offsetsOf(asked, request.requireStable());
    for (OffsetFetchResponseTopics topic : group.topics()) {
      var single = new OffsetFetchResponseTopic().setName(topic.name());
      response.topics().add(single);
      topic
          .partitions()
          .forEach(it ->
              single
                  .partitions()
                  .add(
                      new OffsetFetchResponsePartition()
                          .setPartitionIndex(it.partitionIndex())
                          .setErrorCode(it.errorCode())
                          .setCommittedOffset(it.committedOffset())
                          .setCommittedLeaderEpoch(it.committedLeaderEpoch())
                          .setMetadata(it.metadata())));
    }
    return response.setErrorCode(group.errorCode());
  }

  private OffsetFetchResponseGroup offsetsOf(OffsetFetchRequestGroup asked, boolean requireStable) {
    var response = new OffsetFetchResponseGroup().setGroupId(asked.groupId());
    SourceGroup group = cluster.group(asked.groupId());
    if (cluster.permissions.denies(Permission.DESCRIBE_GROUP, group.id)) {
      return response.setErrorCode(Errors.GROUP_AUTHORIZATION_FAILED.code());
    }
    if (!coordinates(group)) {
      return response.setErrorCode(Errors.NOT_COORDINATOR.code());
    }
    for (var topic : asked.topics() == null ? committedBy(group) : asked.topics()) {
      response
          .topics()
          .add(
              new OffsetFetchResponseTopics()
                  .setName(topic.name())
                  .setPartitions(
                      topic.partitionIndexes().stream()
                          .map(index -> offsetOf(group, topic.name(), index, requireStable))
                          .toList()));
    }
    return response;
  }

  /** A request for all offsets omits denied topics, and partitions with only a pending offset. */
  private List<OffsetFetchRequestData.OffsetFetchRequestTopics> committedBy(SourceGroup group) {
    List<OffsetFetchRequestData.OffsetFetchRequestTopics> topics = new ArrayList<>();
    for (SourceTopic topic : cluster.topics.values()) {
      var committed = new OffsetFetchRequestData.OffsetFetchRequestTopics().setName(topic.name);
      for (SourceLog log : topic.logs) {
        if (group.of(log).current().isPresent()) {
          committed.partitionIndexes().add(topic.logs.indexOf(log));
        } else if (group.pendingOf(log).current().isPresent()) {
          cluster.coverage.count(Coverage.Case.HIDDEN_PENDING_OFFSETS);
        }
      }
      if (!committed.partitionIndexes().isEmpty()
          && !cluster.permissions.denies(Permission.DESCRIBE_TOPIC, topic.name)) {
        topics.add(committed);
      }
    }
    return topics;
  }

  private OffsetFetchResponsePartitions offsetOf(
      SourceGroup group, String topic, int index, boolean requireStable) {
    var result =
        new OffsetFetchResponsePartitions().setPartitionIndex(index).setCommittedOffset(-1);
    if (cluster.permissions.denies(Permission.DESCRIBE_TOPIC, topic)) {
      return result.setErrorCode(Errors.TOPIC_AUTHORIZATION_FAILED.code());
    }
    Optional<SourceLog> log =
        Optional.ofNullable(cluster.topics.get(topic))
            .filter(it -> index < it.logs.size())
            .map(it -> it.logs.get(index));
    if (requireStable && log.flatMap(it -> group.pendingOf(it).current()).isPresent()) {
      return result.setErrorCode(Errors.UNSTABLE_OFFSET_COMMIT.code());
    }
    log.flatMap(it -> group.of(it).current())
        .ifPresent(commit ->
            result
                .setCommittedOffset(commit.offset())
                .setCommittedLeaderEpoch(commit.leaderEpoch())
                .setMetadata(commit.metadata()));
    return result;
  }
}
