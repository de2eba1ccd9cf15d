package io.dure.client;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import org.apache.kafka.clients.ApiVersions;
import org.apache.kafka.clients.ClientUtils;
import org.apache.kafka.clients.KafkaClient;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.consumer.ShareConsumer;
import org.apache.kafka.clients.consumer.internals.AutoOffsetResetStrategy;
import org.apache.kafka.clients.consumer.internals.ShareConsumerDelegateCreator;
import org.apache.kafka.clients.consumer.internals.ShareConsumerMetadata;
import org.apache.kafka.clients.consumer.internals.SubscriptionState;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.internals.ClusterResourceListeners;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.common.requests.ShareAcknowledgeRequest;
import org.apache.kafka.common.requests.ShareFetchRequest;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.common.utils.internals.LogContext;
import org.jspecify.annotations.Nullable;

/**
 * Makes a share consumer wait at a broker only after all other brokers have returned no record.
 *
 * <p>With {@code share.acquire.mode=record_limit}, Kafka's consumer fetches from one broker at a
 * time until it has records. With any fixed {@code fetch.max.wait.ms} it therefore either waits at
 * idle brokers or never pauses, and its public API cannot change that setting. This class asks each
 * broker once per round, and removes the wait from all fetches but the last. An acknowledgement
 * starts a new round. Confined to the consumer's network thread.
 */
public final class ShareFetchRounds extends SubscriptionState {
  /** The value that Kafka's consumers use. */
  private static final int MAX_IN_FLIGHT = 100;

  private final ShareConsumerMetadata metadata;
  private final KafkaClient network;

  /** The IDs of the brokers that were asked in this round. */
  private final Set<String> asked = new HashSet<>();

  private ShareFetchRounds(ConsumerConfig config, LogContext log) {
    super(log, AutoOffsetResetStrategy.NONE);
    metadata = new ShareConsumerMetadata(config, this, log, new ClusterResourceListeners());
    List<String> servers = config.getList("bootstrap.servers");
    ClientUtils.maybeBootstrapMetadataSynchronously(config, servers, metadata);
    network =
        ClientUtils.createNetworkClient(
            config,
            servers,
            new Metrics(),
            "consumer",
            log,
            new ApiVersions(),
            Time.SYSTEM,
            MAX_IN_FLIGHT,
            metadata,
            null,
            null);
  }

  /** Returns a consumer that fetches in rounds. The caller closes it. */
  public static ShareConsumer<byte[], byte[]> consumer(Map<String, Object> settings) {
    var bytes = new ByteArrayDeserializer();
    var config =
        new ConsumerConfig(ConsumerConfig.appendDeserializerToConfig(settings, bytes, bytes)) {
          @Override
          protected void checkUnsupportedConfigsPostProcess() {
            // The check is for consumer groups, and rejects the settings of share consumers.
          }
        };
    var log = new LogContext();
    var rounds = new ShareFetchRounds(config, log);
    var network =
        (KafkaClient)
            Proxy.newProxyInstance(
                KafkaClient.class.getClassLoader(),
                new Class<?>[] {KafkaClient.class},
                (_, method, arguments) -> rounds.forward(method, arguments));
    return new ShareConsumerDelegateCreator()
        .create(
            log,
            config.getString("client.id"),
            config.getString("group.id"),
            config,
            bytes,
            bytes,
            Time.SYSTEM,
            network,
            rounds,
            rounds.metadata);
  }

  /** The consumer fetches from the leader of the first of these partitions. */
  @Override
  @SuppressWarnings("UnsynchronizedOverridesSynchronized") // the metadata's lock precedes this one
  public List<TopicPartition> fetchablePartitions(Predicate<TopicPartition> isAvailable) {
    List<TopicPartition> partitions = super.fetchablePartitions(isAvailable);
    return isRoundComplete()
        ? partitions
        : partitions.stream()
            .sorted(Comparator.comparing(it -> unaskedLeader(it).isEmpty()))
            .toList();
  }

  private Optional<Node> unaskedLeader(TopicPartition partition) {
    return metadata.currentLeader(partition).leader.filter(it -> !asked.contains(it.idString()));
  }

  private boolean isRoundComplete() {
    return assignedPartitions().stream()
        .flatMap(it -> unaskedLeader(it).stream())
        .allMatch(network::connectionFailed);
  }

  private @Nullable Object forward(Method method, Object @Nullable [] arguments) throws Throwable {
    if (method.getName().equals("newClientRequest") && arguments != null) {
      if (arguments[1] instanceof ShareAcknowledgeRequest.Builder) {
        asked.clear();
      } else if (arguments[1] instanceof ShareFetchRequest.Builder fetch
          && fetch.data().maxRecords() > 0) {
        // A broker is asked twice if the other brokers have failed, or the metadata is outdated.
        if (asked.add((String) arguments[0]) && !isRoundComplete()) {
          fetch.data().setMaxWaitMs(0);
        } else {
          asked.clear();
        }
      }
    }
    try {
      return method.invoke(network, arguments);
    } catch (InvocationTargetException e) {
      throw e.getTargetException();
    }
  }
}
