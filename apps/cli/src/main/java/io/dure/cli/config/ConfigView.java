package io.dure.cli.config;

import static io.dure.text.Json.object;

import io.dure.cli.client.Topics;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.ConfigEntry.ConfigSource;
import org.apache.kafka.clients.admin.DescribeConfigsOptions;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;

/**
 * A setting with the source of its value.
 *
 * @param fallback the value that applies without this override; empty if unknown
 */
record ConfigView(
    String key,
    String value,
    ConfigSource source,
    Optional<String> fallback,
    boolean isReadOnly,
    String text) {

  /** Returns all settings of a target, ordered by key. */
  static List<ConfigView> read(Admin admin, ConfigTarget target) throws Exception {
    target.requireRunning(admin);
    var options = new DescribeConfigsOptions().includeSynonyms(true).includeDocumentation(true);
    try {
      Map<ConfigResource, Config> configs =
          admin.describeConfigs(List.of(target.resource()), options).all().get();
      return configs.values().stream()
          .flatMap(config -> config.entries().stream())
          .map(ConfigView::of)
          .sorted(Comparator.comparing(ConfigView::key))
          .toList();
    } catch (ExecutionException failure) {
      if (failure.getCause() instanceof UnknownTopicOrPartitionException) {
        throw Topics.missing(admin, List.of(target.name()));
      }
      throw failure;
    }
  }

  private static ConfigView of(ConfigEntry entry) {
    Optional<String> next =
        entry.synonyms().stream()
            .skip(1)
            .findFirst()
            .map(synonym -> synonym.value() == null ? "" : synonym.value());
    return new ConfigView(
        entry.name(),
        entry.value() == null ? "" : entry.value(),
        entry.source(),
        next,
        entry.isReadOnly(),
        entry.documentation() == null ? "" : entry.documentation());
  }

  boolean isDefault() {
    return source == ConfigSource.DEFAULT_CONFIG;
  }

  /** Returns a human-readable description of the value's source. */
  String origin() {
    return switch (source) {
      case DYNAMIC_TOPIC_CONFIG -> "this topic";
      case DYNAMIC_BROKER_CONFIG -> "this broker";
      case DYNAMIC_DEFAULT_BROKER_CONFIG -> "all brokers";
      case STATIC_BROKER_CONFIG -> "broker startup";
      case DYNAMIC_BROKER_LOGGER_CONFIG -> "this logger";
      case DYNAMIC_CLIENT_METRICS_CONFIG -> "this subscription";
      case DYNAMIC_GROUP_CONFIG -> "this group";
      case DEFAULT_CONFIG -> "default";
      case UNKNOWN -> "unknown";
    };
  }

  Map<String, Object> asMap() {
    return object(
        "key", key,
        "value", value,
        "source", source.name(),
        "otherwise", fallback,
        "fixed", isReadOnly,
        "text", text);
  }
}
