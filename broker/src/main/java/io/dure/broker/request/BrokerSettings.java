package io.dure.broker.request;

import io.dure.base.Check;
import java.util.Map;

/**
 * The settings that handlers use.
 *
 * @param autoCreateTopics whether a Metadata request may create a topic (auto.create.topics.enable)
 * @param deleteTopics whether this node accepts DeleteTopics requests (delete.topic.enable)
 * @param started defaults for topic settings that this node was started with, by the broker's key
 * @param fetchMaxBytes maximum size of the records in one fetch response (fetch.max.bytes)
 * @param readNearby whether consumers that send their rack are redirected to followers in it
 *     (replica.selector.class)
 * @param fetchSessionsPerLoop maximum number of incremental fetch sessions per event loop
 * @param offsetsPartitions number of partitions with which __consumer_offsets is created
 *     (offsets.topic.num.partitions)
 * @param transactionPartitions number of partitions with which __transaction_state is created
 *     (transaction.state.log.num.partitions)
 */
public record BrokerSettings(
    boolean autoCreateTopics,
    boolean deleteTopics,
    Map<String, String> started,
    int fetchMaxBytes,
    boolean readNearby,
    int fetchSessionsPerLoop,
    int offsetsPartitions,
    int transactionPartitions) {
  /**
   * Kafka's defaults, except for 16 partitions per internal topic instead of 50: enough to spread
   * the load, and faster to start.
   */
  public static final BrokerSettings DEFAULT =
      new BrokerSettings(true, true, Map.of(), 55 << 20, false, 1_000, 16, 16);

  public BrokerSettings {
    started = Map.copyOf(started);
    Check.that(fetchMaxBytes >= 1_024, "fetch.max.bytes is below 1024");
    Check.that(offsetsPartitions >= 1, "offsets.topic.num.partitions is below 1");
    Check.that(transactionPartitions >= 1, "transaction.state.log.num.partitions is below 1");
    Check.that(fetchSessionsPerLoop >= 0, "the number of fetch sessions is negative");
  }
}
