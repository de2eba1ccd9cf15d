package io.dure.cli.client;

import io.dure.base.NodeId;
import io.dure.rpc.AdminRequest.DescribeNode;
import io.dure.rpc.BackupAdminRequest.DescribeTiers;
import io.dure.rpc.MirrorAdminRequest.DescribeMirrors;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.DescribeClusterOptions;
import org.apache.kafka.clients.admin.DescribeConfigsOptions;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.config.ConfigResource;

/**
 * Supports requests for details that a command omits if the user is not authorized or a broker does
 * not respond.
 */
public final class OptionalDetails {
  static final int TIMEOUT_MS = 3_000;

  private OptionalDetails() {}

  /** Returns the timeout for such a request, which is short unless {@code --timeout} is given. */
  public static int timeoutMs(ClusterOptions cluster) {
    return cluster.isGiven("--timeout") ? cluster.timeoutMs : TIMEOUT_MS;
  }

  /** Returns the response to a request of the Admin client, or empty if the request failed. */
  public static <T> Optional<T> await(KafkaFuture<T> response) throws InterruptedException {
    try {
      return Optional.ofNullable(response.get());
    } catch (ExecutionException e) {
      return Optional.empty();
    }
  }

  /**
   * Returns whether the user may describe the cluster. A command asks before it requests a detail
   * that needs this, because the broker reports a denial to the administrator as a failing client.
   */
  static boolean mayDescribeCluster(Admin admin) throws InterruptedException {
    var options = new DescribeClusterOptions().includeAuthorizedOperations(true);
    return await(admin.describeCluster(options).authorizedOperations())
        .filter(it -> it.contains(AclOperation.DESCRIBE))
        .isPresent();
  }

  /** Returns a setting of the broker that clients know as the controller. */
  public static Optional<String> brokerSetting(Admin admin, String key, int timeoutMs)
      throws InterruptedException {
    Optional<Node> controller =
        await(
            admin.describeCluster(new DescribeClusterOptions().timeoutMs(timeoutMs)).controller());
    if (controller.isEmpty()) {
      return Optional.empty();
    }
    var broker = new ConfigResource(ConfigResource.Type.BROKER, controller.get().idString());
    var options = new DescribeConfigsOptions().timeoutMs(timeoutMs);
    return await(admin.describeConfigs(List.of(broker), options).all())
        .map(configs -> configs.get(broker))
        .map(config -> config.get(key))
        .map(ConfigEntry::value);
  }

  /** Returns the effective settings of a topic. */
  public static Optional<Map<String, String>> topicSettings(Admin admin, String topic)
      throws InterruptedException {
    var resource = new ConfigResource(ConfigResource.Type.TOPIC, topic);
    return await(admin.describeConfigs(List.of(resource)).all())
        .map(configs -> configs.get(resource))
        .map(OptionalDetails::values);
  }

  /** Returns the settings that have a value. */
  public static Map<String, String> values(Config config) {
    return config.entries().stream()
        .filter(it -> it.value() != null)
        .collect(Collectors.toMap(ConfigEntry::name, ConfigEntry::value));
  }

  /** Returns the usage of the tiered ones among these topics. Kafka has none. */
  public static DescribeTiers.Response tiers(ClusterOptions cluster, List<String> topics)
      throws InterruptedException {
    var none = new DescribeTiers.Response(Map.of());
    try {
      return topics.isEmpty()
          ? none
          : cluster.connection().dureAdmin().call(new DescribeTiers(topics), timeoutMs(cluster));
    } catch (ExecutionException | KafkaException _) {
      return none;
    }
  }

  /** Returns the comma-separated URLs at which the brokers serve the schema registry. */
  public static Optional<String> registryUrls(ClusterOptions cluster, Admin admin)
      throws InterruptedException {
    List<String> urls =
        Parallel.map(
                await(admin.describeCluster().nodes()).orElse(List.of()),
                it -> registryUrl(cluster, it))
            .stream()
            .flatMap(Optional::stream)
            .distinct()
            .sorted()
            .toList();
    return urls.isEmpty() ? Optional.empty() : Optional.of(String.join(",", urls));
  }

  private static Optional<String> registryUrl(ClusterOptions cluster, Node broker) {
    var request = new DescribeNode(NodeId.of(broker.id()));
    try {
      return cluster.connection().dureAdmin().call(request, timeoutMs(cluster)).registryUrl();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return Optional.empty();
    } catch (ExecutionException | KafkaException _) {
      return Optional.empty();
    }
  }

  /** Returns the name of the mirror for each read-only copy. Kafka has none. */
  public static Map<String, String> mirrorsByCopy(ClusterOptions cluster)
      throws InterruptedException {
    var request = new DescribeMirrors(Optional.empty());
    try {
      return cluster.connection().dureAdmin().call(request, timeoutMs(cluster)).mirrorsByCopy();
    } catch (ExecutionException | KafkaException _) {
      return Map.of();
    }
  }
}
