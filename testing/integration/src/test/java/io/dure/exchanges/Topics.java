package io.dure.exchanges;

import java.util.List;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.CreateTopicsResponseData.CreatableTopicResult;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataRequestData.MetadataRequestTopic;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceDataCollection;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;

/** Creates, describes, and populates topics for the request families. Stateless. */
final class Topics {
  private Topics() {}

  static boolean ready(Exchange exchange, String name, int partitions) {
    MetadataResponseData.MetadataResponseTopic topic = described(exchange, name);
    return topic.errorCode() == 0
        && topic.partitions().size() == partitions
        && topic.partitions().stream().allMatch(p -> p.errorCode() == 0);
  }

  static boolean exists(Exchange exchange, String name) {
    return described(exchange, name).errorCode() != Errors.UNKNOWN_TOPIC_OR_PARTITION.code();
  }

  /**
   * Removes default settings from a CreateTopics response. The DescribeConfigs requests compare
   * them.
   */
  static void removeDefaults(CreatableTopicResult made) {
    if (made.configs() != null) {
      made.setConfigs(made.configs().stream().filter(each -> each.configSource() == 1).toList());
    }
  }

  static Uuid id(Exchange exchange, String name) {
    return described(exchange, name).topicId();
  }

  private static MetadataResponseData.MetadataResponseTopic described(
      Exchange exchange, String name) {
    MetadataResponseData response =
        exchange.send(
            ApiKeys.METADATA,
            12,
            new MetadataRequestData()
                .setAllowAutoTopicCreation(false)
                .setTopics(List.of(new MetadataRequestTopic().setName(name))));
    return response.topics().find(name);
  }

  /** Writes one single-record batch for each timestamp. */
  static void write(Exchange exchange, String topic, int partition, long... timestamps) {
    for (long timestamp : timestamps) {
      var record = new SimpleRecord(timestamp, "key".getBytes(), "v".getBytes());
      write(exchange, topic, partition, MemoryRecords.withRecords(Compression.NONE, record));
    }
  }

  static void write(Exchange exchange, String topic, int partition, MemoryRecords records) {
    var data = new TopicProduceDataCollection();
    data.add(
        new TopicProduceData()
            .setName(topic)
            .setPartitionData(
                List.of(new PartitionProduceData().setIndex(partition).setRecords(records))));
    ProduceResponseData response =
        exchange.send(
            ApiKeys.PRODUCE,
            9,
            new ProduceRequestData().setAcks((short) -1).setTimeoutMs(10_000).setTopicData(data));
    if (response.responses().stream()
        .anyMatch(of -> of.partitionResponses().getFirst().errorCode() != 0)) {
      throw new AssertionError("failed to produce: " + response);
    }
  }
}
