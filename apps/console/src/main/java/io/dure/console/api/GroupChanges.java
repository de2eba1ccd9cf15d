package io.dure.console.api;

import static io.dure.operations.ClusterClient.RESPONSE_TIMEOUT_MS;
import static io.dure.operations.ClusterClient.check;

import io.dure.operations.ClusterClient;
import io.dure.operations.ClusterReader;
import io.dure.operations.GroupReader.Group;
import io.dure.rpc.ConsoleRequest.TopicPartition;
import java.util.Collection;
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

/** Sends the requests that change a group without members to its coordinator. */
record GroupChanges(ClusterClient client, Group group) {
  void commit(Map<TopicPartition, Long> offsets) {
    var request = new OffsetCommitRequestData().setGroupId(group.id());
    for (var partitions : ClusterReader.byTopic(offsets.keySet()).entrySet()) {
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
        client.send(group.coordinator(), request, 9, RESPONSE_TIMEOUT_MS);
    for (var topic : response.topics()) {
      for (var each : topic.partitions()) {
        check(each.errorCode(), null, topic.name() + "-" + each.partitionIndex());
      }
    }
  }

  void deleteOffsets(Collection<TopicPartition> partitions) {
    var request = new OffsetDeleteRequestData().setGroupId(group.id());
    for (var ofTopic : ClusterReader.byTopic(partitions).entrySet()) {
      var topic = new OffsetDeleteRequestTopic().setName(ofTopic.getKey());
      for (TopicPartition each : ofTopic.getValue()) {
        topic
            .partitions()
            .add(new OffsetDeleteRequestPartition().setPartitionIndex(each.partition()));
      }
      request.topics().add(topic);
    }
    OffsetDeleteResponseData response =
        client.send(group.coordinator(), request, 0, RESPONSE_TIMEOUT_MS);
    check(response.errorCode(), null, "group " + group.id());
    for (var topic : response.topics()) {
      for (var each : topic.partitions()) {
        check(each.errorCode(), null, topic.name() + "-" + each.partitionIndex());
      }
    }
  }

  void delete() {
    var request = new DeleteGroupsRequestData().setGroupsNames(List.of(group.id()));
    DeleteGroupsResponseData response =
        client.send(group.coordinator(), request, 2, RESPONSE_TIMEOUT_MS);
    check(response.results().iterator().next().errorCode(), null, "group " + group.id());
  }
}
