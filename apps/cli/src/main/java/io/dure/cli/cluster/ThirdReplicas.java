package io.dure.cli.cluster;

import static io.dure.text.ProgramName.DURE;

import io.dure.cli.client.ClusterOptions;
import io.dure.cli.client.ClusterView;
import io.dure.cli.client.OptionalDetails;
import io.dure.cli.client.PartitionStats;
import io.dure.cli.terminal.Plural;
import io.dure.config.TopicKeys;
import io.dure.text.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;

/**
 * The topics that get a third replica when the upgrade to release 0.5.0 is finalized. Those that
 * the user may not describe are missing.
 *
 * @param bytes the size of one replica of their partitions with two, as far as brokers report it
 */
record ThirdReplicas(List<String> topics, long bytes) {
  static final ThirdReplicas NONE = new ThirdReplicas(List.of(), 0);

  private static final int MAX_NAMES = 20;

  /** Reads the topics that a change of {@code dure.version} affects. */
  static ThirdReplicas read(Admin admin, ClusterOptions cluster, int fromLevel, int toLevel)
      throws ExecutionException, InterruptedException {
    if (fromLevel >= Release.V0_5.level || toLevel < Release.V0_5.level) {
      return NONE;
    }
    ClusterView view = ClusterView.read(admin, false);
    List<ClusterView.Partition> pairs =
        view.topics().stream().filter(it -> it.replicas().size() == 2).toList();
    List<String> topics =
        withoutOwnMinimum(
            admin, pairs.stream().map(ClusterView.Partition::topic).distinct().sorted().toList());
    if (topics.isEmpty()) {
      return NONE;
    }
    List<Integer> live =
        view.brokers().stream()
            .filter(ClusterView.Broker::live)
            .map(ClusterView.Broker::id)
            .toList();
    var sizes = PartitionStats.sizes(admin, live, OptionalDetails.timeoutMs(cluster));
    long bytes =
        pairs.stream()
            .filter(it -> topics.contains(it.topic()))
            .mapToLong(it -> largestSize(it.topicPartition(), sizes))
            .sum();
    return new ThirdReplicas(topics, bytes);
  }

  /** A topic whose settings cannot be read is included. */
  private static List<String> withoutOwnMinimum(Admin admin, List<String> topics)
      throws InterruptedException {
    List<ConfigResource> resources =
        topics.stream().map(it -> new ConfigResource(ConfigResource.Type.TOPIC, it)).toList();
    List<String> found = new ArrayList<>();
    for (var topic : admin.describeConfigs(resources).values().entrySet()) {
      Optional<Config> settings = OptionalDetails.await(topic.getValue());
      if (settings
          .map(it -> it.get(TopicKeys.MIN_INSYNC_REPLICAS.key()))
          .filter(it -> it.source() == ConfigEntry.ConfigSource.DYNAMIC_TOPIC_CONFIG)
          .isEmpty()) {
        found.add(topic.getKey().name());
      }
    }
    return found.stream().sorted().toList();
  }

  private static long largestSize(
      TopicPartition partition, Map<Integer, Map<TopicPartition, Long>> sizes) {
    return sizes.values().stream().mapToLong(it -> it.getOrDefault(partition, 0L)).max().orElse(0);
  }

  /** Returns the lines that announce the copies; none if no topic is affected. */
  List<String> announcement() {
    if (topics.isEmpty()) {
      return List.of();
    }
    return List.of(
        "Found %s with two replicas, of about %s per replica: %s%s"
            .formatted(
                Plural.count(topics.size(), "topic"),
                Bytes.text(bytes),
                String.join(", ", topics.subList(0, Math.min(MAX_NAMES, topics.size()))),
                topics.size() > MAX_NAMES ? ", …" : ""),
        "After finalizing, the balancer adds a third replica, except to manually assigned partitions. It needs three brokers, and stays within their disk limit.",
        "Until it has three replicas, such a topic rejects writes while one of two is offline.",
        "To keep two replicas, first run: %s config set topic NAME min.insync.replicas=N"
            .formatted(DURE),
        "While one of them is offline, writes continue on one disk with N=1, and stop with N=2.");
  }
}
