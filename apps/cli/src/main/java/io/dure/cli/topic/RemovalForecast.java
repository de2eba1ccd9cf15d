package io.dure.cli.topic;

import io.dure.cli.client.ClusterOptions;
import io.dure.cli.client.OptionalDetails;
import io.dure.cli.client.OwnPermissions;
import io.dure.cli.terminal.CommandException;
import io.dure.config.TopicKeys;
import io.dure.rpc.CheckPermissions.Item;
import io.dure.security.AclOperation;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.ConfigEntry.ConfigSource;
import org.apache.kafka.clients.admin.DescribeConfigsOptions;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.internals.Topic;

/**
 * Predicts the outcome of deleting or truncating topics, because Kafka's requests for this have no
 * option to validate only. A setting that the user may not read counts as its default.
 */
final class RemovalForecast {
  private final ClusterOptions cluster;
  private final List<String> names;
  private final Map<String, Config> configs = new TreeMap<>();

  RemovalForecast(ClusterOptions cluster, Admin admin, List<String> names)
      throws InterruptedException {
    this.cluster = cluster;
    this.names = names;
    var responses =
        admin.describeConfigs(
            names.stream().map(it -> new ConfigResource(ConfigResource.Type.TOPIC, it)).toList(),
            new DescribeConfigsOptions().timeoutMs(OptionalDetails.timeoutMs(cluster)));
    for (var each : responses.values().entrySet()) {
      OptionalDetails.await(each.getValue()).ifPresent(it -> configs.put(each.getKey().name(), it));
    }
  }

  /** Returns the topics in which a setting is known to have this value. */
  List<String> with(String key, String value) {
    return names.stream().filter(it -> value.equals(settings(it).get(key))).toList();
  }

  private Map<String, String> settings(String name) {
    return Optional.ofNullable(configs.get(name)).map(OptionalDetails::values).orElse(Map.of());
  }

  private Map<String, String> overrides(String name) {
    return Optional.ofNullable(configs.get(name)).stream()
        .flatMap(it -> it.entries().stream())
        .filter(it -> it.source() == ConfigSource.DYNAMIC_TOPIC_CONFIG && it.value() != null)
        .collect(Collectors.toMap(ConfigEntry::name, ConfigEntry::value));
  }

  /** Fails if the brokers would reject the deletion of one of the topics. */
  void requireDeletable() throws ExecutionException, InterruptedException {
    require(
        "deleted",
        name ->
            TopicKeys.DELETION_PROTECTION.in(overrides(name)).orElse(Topic.isInternal(name))
                ? Optional.of("it is protected until deletion.protection=false is set on it")
                : Optional.empty());
  }

  /** Fails if the brokers would reject the truncation of one of the topics. */
  void requireTruncatable() throws ExecutionException, InterruptedException {
    require(
        "truncated",
        name -> {
          if (Topic.isInternal(name)) {
            return Optional.of("it is internal");
          }
          return TopicKeys.CLEANUP_POLICY.get(settings(name)).equals(List.of("compact"))
              ? Optional.of("its cleanup.policy does not include delete")
              : Optional.empty();
        });
  }

  private void require(String verb, Function<String, Optional<String>> obstacle)
      throws ExecutionException, InterruptedException {
    OwnPermissions.require(
        cluster, names.stream().map(it -> Item.onTopic(AclOperation.DELETE, it)).toList());
    Map<String, String> mirrors = OptionalDetails.mirrorsByCopy(cluster);

    for (String name : names) {
      Optional<String> reason =
          Optional.ofNullable(mirrors.get(name))
              .map(it -> "mirror " + it + " copies it")
              .or(() ->
                  Optional.of("it belongs to the schema registry")
                      .filter(_ -> TopicKeys.REGISTRY.get(overrides(name))))
              .or(() -> obstacle.apply(name));
      if (reason.isPresent()) {
        throw new CommandException(
            "topic %s cannot be %s, because %s".formatted(name, verb, reason.get()));
      }
    }
  }
}
