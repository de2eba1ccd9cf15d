package io.dure.server;

import static io.dure.server.InProcessClusterClient.CHANGE_TIMEOUT_MS;
import static io.dure.server.InProcessClusterClient.READ_TIMEOUT_MS;
import static io.dure.server.InProcessClusterClient.byTopic;
import static io.dure.server.InProcessClusterClient.check;

import io.dure.base.NodeId;
import io.dure.console.node.ClusterClient.Committed;
import io.dure.console.node.ClusterClient.Group;
import io.dure.console.node.GroupAdmin;
import io.dure.rpc.ConsoleRequest.TopicPartition;
import io.dure.wire.WireError;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.message.DeleteGroupsRequestData;
import org.apache.kafka.common.message.DeleteGroupsResponseData;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestPartition;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestTopic;
import org.apache.kafka.common.message.OffsetCommitResponseData;
import org.apache.kafka.common.message.OffsetDeleteRequestData;
import org.apache.kafka.common.message.OffsetDeleteRequestData.OffsetDeleteRequestPartition;
import org.apache.kafka.common.message.OffsetDeleteRequestData.OffsetDeleteRequestTopic;
import org.apache.kafka.common.message.OffsetDeleteResponseData;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestGroup;
import org.apache.kafka.common.message.OffsetFetchResponseData;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseGroup;
import org.apache.kafka.common.protocol.ApiKeys;

/** Sends the console's requests to group coordinators. Calls block. Thread-safe. */
record InProcessGroupAdmin(InProcessClusterClient client) implements GroupAdmin {
  @Override
  public Map<String, List<Committed>> committed(NodeId coordinator, List<String> groups) {
    Map<String, List<Committed>> committed = new HashMap<>();
    for (OffsetFetchResponseGroup fetched : fetch(coordinator, groups)) {
      if (fetched.errorCode() == WireError.NONE.code()) {
        committed.put(fetched.groupId(), offsets(fetched));
      }
    }
    return committed;
  }

  List<Committed> committed(Group group) {
    OffsetFetchResponseGroup fetched = fetch(group.coordinator(), List.of(group.id())).getFirst();
    check(fetched.errorCode(), null, "group " + group.id());
    return offsets(fetched);
  }

  private List<OffsetFetchResponseGroup> fetch(NodeId coordinator, List<String> groups) {
    var request = new OffsetFetchRequestData();
    for (String group : groups) {
      request.groups().add(new OffsetFetchRequestGroup().setGroupId(group).setTopics(null));
    }
    OffsetFetchResponseData response =
        client.send(coordinator, ApiKeys.OFFSET_FETCH, 9, request, READ_TIMEOUT_MS);
    return response.groups();
  }

  private static List<Committed> offsets(OffsetFetchResponseGroup fetched) {
    List<Committed> committed = new ArrayList<>();
    for (var topic : fetched.topics()) {
      for (var each : topic.partitions()) {
        if (each.committedOffset() >= 0) {
          committed.add(new Committed(topic.name(), each.partitionIndex(), each.committedOffset()));
        }
      }
    }
    return committed;
  }

  @Override
  public void commit(Group group, Map<TopicPartition, Long> offsets) {
    var request = new OffsetCommitRequestData().setGroupId(group.id());
    for (var partitions : byTopic(offsets.keySet()).entrySet()) {
      var topic = new OffsetCommitRequestTopic().setName(partitions.getKey());
      for (TopicPartition each : partitions.getValue()) {
        topic
            .partitions()
            .add(
                new OffsetCommitRequestPartition()
                    .setPartitionIndex(each.partition())
                    .setCommittedOffset(offsets.getOrDefault(each, -1L)));
      }
      request.topics().add(topic);
    }
    OffsetCommitResponseData response =
        client.send(group.coordinator(), ApiKeys.OFFSET_COMMIT, 9, request, CHANGE_TIMEOUT_MS);
    for (var topic : response.topics()) {
      for (var each : topic.partitions()) {
        check(each.errorCode(), null, topic.name() + "-" + each.partitionIndex());
      }
    }
  }

  @Override
  public void deleteOffsets(Group group, Collection<TopicPartition> partitions) {
    var request = new OffsetDeleteRequestData().setGroupId(group.id());
    for (var ofTopic : byTopic(partitions).entrySet()) {
      var topic = new OffsetDeleteRequestTopic().setName(ofTopic.getKey());
      for (TopicPartition each : ofTopic.getValue()) {
        topic
            .partitions()
            .add(new OffsetDeleteRequestPartition().setPartitionIndex(each.partition()));
      }
      request.topics().add(topic);
    }
    OffsetDeleteResponseData response =
        client.send(group.coordinator(), ApiKeys.OFFSET_DELETE, 0, request, CHANGE_TIMEOUT_MS);
    check(response.errorCode(), null, "group " + group.id());
    for (var topic : response.topics()) {
      for (var each : topic.partitions()) {
        check(each.errorCode(), null, topic.name() + "-" + each.partitionIndex());
      }
    }
  }

  @Override
  public void delete(Group group) {
    var request = new DeleteGroupsRequestData().setGroupsNames(List.of(group.id()));
    DeleteGroupsResponseData response =
        client.send(group.coordinator(), ApiKeys.DELETE_GROUPS, 2, request, CHANGE_TIMEOUT_MS);
    check(response.results().iterator().next().errorCode(), null, "group " + group.id());
  }
}
