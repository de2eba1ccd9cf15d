package io.dure.sim.mirror;

import io.dure.base.Endpoint;
import io.dure.security.Acl;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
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
    int id = knownCoordinator(cluster.group(group));
    Endpoint at = cluster.brokers.get(id).endpoint();
    var result = new Coordinator().setKey(group);
    return broker.view().brokers().contains(id)
        ? result.setNodeId(id).setHost(at.host()).setPort(at.port())
        : result.setNodeId(-1).setPort(-1).setErrorCode(Errors.COORDINATOR_NOT_AVAILABLE.code());
  }

  /** Returns all offsets of the groups, which is the only form that a mirror requests. */
  OffsetFetchResponseData fetchOffsets(OffsetFetchRequestData request, short version) {
    var response = new OffsetFetchResponseData();
    if (version >= FIRST_WITH_SEVERAL_GROUPS) {
      return response.setGroups(
          request.groups().stream()
              .map(it -> offsetsOf(it.groupId(), request.requireStable()))
              .toList());
    }
    OffsetFetchResponseGroup group = offsetsOf(request.groupId(), request.requireStable());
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

  private OffsetFetchResponseGroup offsetsOf(String id, boolean requireStable) {
    var response = new OffsetFetchResponseGroup().setGroupId(id);
    SourceGroup group = cluster.group(id);
    if (!coordinates(group)) {
      return response.setErrorCode(Errors.NOT_COORDINATOR.code());
    }
    for (SourceTopic topic : cluster.topics.values()) {
      var offsets = new OffsetFetchResponseTopics().setName(topic.name).setTopicId(topic.id);
      for (int i = 0; i < topic.logs.size(); i++) {
        var result = new OffsetFetchResponsePartitions().setPartitionIndex(i);
        group
            .of(topic.logs.get(i))
            .current()
            .ifPresent(commit ->
                offsets
                    .partitions()
                    .add(
                        requireStable && group.pending
                            ? result
                                .setErrorCode(Errors.UNSTABLE_OFFSET_COMMIT.code())
                                .setCommittedOffset(-1)
                            : result
                                .setCommittedOffset(commit.offset())
                                .setCommittedLeaderEpoch(commit.leaderEpoch())
                                .setMetadata(commit.metadata())));
      }
      if (!offsets.partitions().isEmpty()) {
        response.topics().add(offsets);
      }
    }
    return response;
  }
}
