package io.dure.broker.audit;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData;
import org.apache.kafka.common.message.AlterPartitionReassignmentsResponseData;
import org.apache.kafka.common.message.CreatePartitionsRequestData;
import org.apache.kafka.common.message.CreatePartitionsResponseData;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsResponseData;
import org.apache.kafka.common.message.DeleteRecordsRequestData;
import org.apache.kafka.common.message.DeleteRecordsResponseData;
import org.apache.kafka.common.message.DeleteTopicsRequestData;
import org.apache.kafka.common.message.DeleteTopicsResponseData;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData;
import org.apache.kafka.common.message.WriteTxnMarkersResponseData;

/** Describes changes of topics, their records and their replicas; see {@link Changes}. */
public final class TopicChanges {
  private TopicChanges() {}

  public static void created(
      Entries entries, CreateTopicsRequestData request, CreateTopicsResponseData response) {
    for (var topic : response.topics()) {
      if (!request.validateOnly()) {
        entries.add(topic.errorCode(), "created topic %s", topic.name());
      }
    }
  }

  public static void deleted(
      Entries entries, DeleteTopicsRequestData request, DeleteTopicsResponseData response) {
    for (var topic : response.responses()) {
      Object name = topic.name() == null ? topic.topicId() : topic.name();
      entries.add(topic.errorCode(), "deleted topic %s", name);
    }
  }

  public static void recordsDeleted(
      Entries entries, DeleteRecordsRequestData request, DeleteRecordsResponseData response) {
    String format = "deleted the records of %s-%d before offset %d";
    for (var topic : response.topics()) {
      for (var it : topic.partitions()) {
        entries.add(it.errorCode(), format, topic.name(), it.partitionIndex(), it.lowWatermark());
      }
    }
  }

  public static void partitionsAdded(
      Entries entries, CreatePartitionsRequestData request, CreatePartitionsResponseData response) {
    for (var it : response.results()) {
      var topic = request.topics().find(it.name());
      if (topic != null && !request.validateOnly()) {
        entries.add(
            it.errorCode(), "increased topic %s to %d partitions", it.name(), topic.count());
      }
    }
  }

  public static void reassigned(
      Entries entries,
      AlterPartitionReassignmentsRequestData request,
      AlterPartitionReassignmentsResponseData response) {
    Map<String, List<Integer>> replicas = new HashMap<>();
    for (var topic : request.topics()) {
      for (var each : topic.partitions()) {
        replicas.put(topic.name() + "-" + each.partitionIndex(), each.replicas());
      }
    }
    for (var topic : response.responses()) {
      for (var each : topic.partitions()) {
        String name = topic.name() + "-" + each.partitionIndex();
        if (replicas.get(name) == null) {
          entries.add(each.errorCode(), "canceled the reassignment of %s", name);
        } else {
          entries.add(each.errorCode(), "reassigned %s to brokers %s", name, replicas.get(name));
        }
      }
    }
  }

  /**
   * Describes the markers that a client has written, for example to abort a hanging transaction.
   */
  public static void transactionsEnded(
      Entries entries, WriteTxnMarkersRequestData request, WriteTxnMarkersResponseData response) {
    String format = "ended the transaction of producer %d in %s-%d";
    for (var marker : response.markers()) {
      for (var topic : marker.topics()) {
        for (var it : topic.partitions()) {
          entries.add(
              it.errorCode(), format, marker.producerId(), topic.name(), it.partitionIndex());
        }
      }
    }
  }
}
