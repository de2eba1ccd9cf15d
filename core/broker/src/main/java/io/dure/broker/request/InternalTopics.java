package io.dure.broker.request;

import java.util.Map;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopic;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopicConfig;

/** The internal topics, which are created on first use. */
public final class InternalTopics {
  public static final String OFFSETS = "__consumer_offsets";
  public static final String TRANSACTIONS = "__transaction_state";

  /** The same settings as in Kafka: compaction, small segments, and the producer's compression. */
  private static final Map<String, String> CONFIGS =
      Map.of(
          "cleanup.policy", "compact",
          "compression.type", "producer",
          "segment.bytes", Integer.toString(100 << 20));

  private InternalTopics() {}

  public static CreatableTopic creatable(String name, BrokerSettings settings) {
    var topic =
        new CreatableTopic()
            .setName(name)
            .setNumPartitions(
                name.equals(TRANSACTIONS)
                    ? settings.transactionPartitions()
                    : settings.offsetsPartitions())
            .setReplicationFactor((short) -1);
    CONFIGS.forEach((key, value) ->
        topic.configs().add(new CreatableTopicConfig().setName(key).setValue(value)));
    return topic;
  }
}
