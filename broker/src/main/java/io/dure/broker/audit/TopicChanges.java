package io.dure.broker.audit;

import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData;
import org.apache.kafka.common.message.AlterPartitionReassignmentsResponseData;
import org.apache.kafka.common.message.CreatePartitionsRequestData;
import org.apache.kafka.common.message.CreatePartitionsResponseData;
import org.apache.kafka.common.message.DeleteRecordsResponseData;
import org.apache.kafka.common.message.DeleteTopicsResponseData;
import org.apache.kafka.common.protocol.ApiMessage;

/** Describes deletions of topics and records, new partitions and reassignments. */
final class TopicChanges {
  private TopicChanges() {}

  static void add(Entries entries, ApiMessage request, ApiMessage response) {
    switch (response) {
      case DeleteTopicsResponseData deleted -> {
        for (var topic : deleted.responses()) {
          Object name = topic.name() == null ? topic.topicId() : topic.name();
          entries.add(topic.errorCode(), "deleted topic " + name);
        }
      }
      case DeleteRecordsResponseData deleted -> {
        for (var topic : deleted.topics()) {
          for (var each : topic.partitions()) {
            entries.add(
                each.errorCode(),
                "deleted the records of %s-%d before offset %d"
                    .formatted(topic.name(), each.partitionIndex(), each.lowWatermark()));
          }
        }
      }
      case CreatePartitionsResponseData created ->
          partitions(entries, (CreatePartitionsRequestData) request, created);
      case AlterPartitionReassignmentsResponseData altered ->
          reassignments(entries, (AlterPartitionReassignmentsRequestData) request, altered);
      default -> {}
    }
  }

  private static void partitions(
      Entries entries, CreatePartitionsRequestData request, CreatePartitionsResponseData response) {
    for (var result : response.results()) {
      var topic = request.topics().find(result.name());
      if (topic != null && !request.validateOnly()) {
        entries.add(
            result.errorCode(),
            "increased topic %s to %d partitions".formatted(topic.name(), topic.count()));
      }
    }
  }

  private static void reassignments(
      Entries entries,
      AlterPartitionReassignmentsRequestData request,
      AlterPartitionReassignmentsResponseData response) {
    Map<String, String> changes = new HashMap<>();
    for (var topic : request.topics()) {
      for (var each : topic.partitions()) {
        String name = topic.name() + "-" + each.partitionIndex();
        changes.put(
            name,
            each.replicas() == null
                ? "canceled the reassignment of " + name
                : "reassigned %s to brokers %s".formatted(name, each.replicas()));
      }
    }
    for (var topic : response.responses()) {
      for (var each : topic.partitions()) {
        String name = topic.name() + "-" + each.partitionIndex();
        entries.add(each.errorCode(), changes.getOrDefault(name, "reassigned " + name));
      }
    }
  }
}
