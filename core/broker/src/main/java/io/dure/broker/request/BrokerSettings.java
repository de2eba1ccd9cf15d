package io.dure.broker.request;

import io.dure.base.Check;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * The settings used by the handlers.
 *
 * @param autoCreateTopics whether a Metadata request may create a topic (auto.create.topics.enable)
 * @param autoCreatePartitions the number of partitions of such a topic (num.partitions); empty if
 *     this node does not set it, so that the controller's default applies
 * @param deleteTopics whether this node accepts DeleteTopics requests (delete.topic.enable)
 * @param staticDefaults the topic defaults from this node's static configuration, keyed by broker
 *     setting name
 * @param fetchMaxBytes the maximum size of the records in a fetch response (fetch.max.bytes)
 * @param readNearby whether consumers that specify a rack are redirected to followers in that rack
 *     (replica.selector.class)
 * @param fetchSessionsPerLoop the maximum number of incremental fetch sessions per event loop
 * @param offsetsPartitions the number of partitions with which __consumer_offsets is created
 *     (offsets.topic.num.partitions)
 * @param transactionPartitions the number of partitions with which __transaction_state is created
 *     (transaction.state.log.num.partitions)
 */
public record BrokerSettings(
    boolean autoCreateTopics,
    OptionalInt autoCreatePartitions,
    boolean deleteTopics,
    Map<String, String> staticDefaults,
    int fetchMaxBytes,
    boolean readNearby,
    int fetchSessionsPerLoop,
    int offsetsPartitions,
    int transactionPartitions,
    Backup backup) {
  /** The values of {@code backup.url}, normalized, and of {@code backup.retention.ms}. */
  public record Backup(Optional<String> url, long retentionMs) {
    public static final Backup NONE = new Backup(Optional.empty(), 0);
  }

  public BrokerSettings {
    staticDefaults = Map.copyOf(staticDefaults);
    Check.that(fetchMaxBytes >= 1_024, "fetch.max.bytes must be at least 1024");
    Check.that(offsetsPartitions >= 1, "offsets.topic.num.partitions must be at least 1");
    Check.that(
        transactionPartitions >= 1, "transaction.state.log.num.partitions must be at least 1");
    Check.that(fetchSessionsPerLoop >= 0, "the number of fetch sessions must not be negative");
  }
}
