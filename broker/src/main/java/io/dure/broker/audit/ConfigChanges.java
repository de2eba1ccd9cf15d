package io.dure.broker.audit;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.message.AlterConfigsRequestData;
import org.apache.kafka.common.message.AlterConfigsResponseData;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData;
import org.apache.kafka.common.message.IncrementalAlterConfigsResponseData;
import org.apache.kafka.common.message.UnregisterBrokerRequestData;
import org.apache.kafka.common.message.UnregisterBrokerResponseData;
import org.apache.kafka.common.message.UpdateFeaturesRequestData;
import org.apache.kafka.common.message.UpdateFeaturesResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.jspecify.annotations.Nullable;

/** Describes changes of settings, feature levels and broker registrations. */
final class ConfigChanges {
  private static final int TOPIC = 2;
  private static final int GROUP = 32;

  /** The names of Kafka's resource types. */
  private static final Map<Integer, String> KINDS =
      Map.of(
          TOPIC,
          "topic",
          4,
          "broker",
          8,
          "the loggers of broker",
          16,
          "client metrics",
          GROUP,
          "group");

  private record Resource(byte type, String name) {
    /** Only topics and groups have no secrets among their settings. */
    String assignment(String key, @Nullable String value) {
      return type == TOPIC || type == GROUP ? key + "=" + value : key;
    }

    @Override
    public String toString() {
      String kind = KINDS.getOrDefault((int) type, "resource");
      return kind + " " + (name.isEmpty() ? "default" : name);
    }
  }

  private ConfigChanges() {}

  static void add(Entries entries, ApiMessage request, ApiMessage response) {
    switch (request) {
      case IncrementalAlterConfigsRequestData alter when !alter.validateOnly() ->
          incremental(entries, alter, (IncrementalAlterConfigsResponseData) response);
      case AlterConfigsRequestData alter when !alter.validateOnly() ->
          replacing(entries, alter, (AlterConfigsResponseData) response);
      case UpdateFeaturesRequestData update when !update.validateOnly() -> {
        for (var each : update.featureUpdates()) {
          entries.add(
              ((UpdateFeaturesResponseData) response).errorCode(),
              "set feature %s to level %d".formatted(each.feature(), each.maxVersionLevel()));
        }
      }
      case UnregisterBrokerRequestData unregister ->
          entries.add(
              ((UnregisterBrokerResponseData) response).errorCode(),
              "unregistered broker " + unregister.brokerId());
      default -> {}
    }
  }

  private static void incremental(
      Entries entries,
      IncrementalAlterConfigsRequestData request,
      IncrementalAlterConfigsResponseData response) {
    for (var result : response.responses()) {
      var altered = request.resources().find(result.resourceType(), result.resourceName());
      if (altered == null) {
        continue;
      }
      var resource = new Resource(result.resourceType(), result.resourceName());
      List<String> changes = new ArrayList<>();
      for (var each : altered.configs()) {
        String assignment = resource.assignment(each.name(), each.value());
        changes.add(
            switch (each.configOperation()) {
              case 0 -> "set " + assignment;
              case 1 -> "unset " + each.name();
              case 2 -> "append " + assignment;
              default -> "subtract " + assignment;
            });
      }
      entries.add(
          result.errorCode(), "configured %s: %s".formatted(resource, String.join(", ", changes)));
    }
  }

  private static void replacing(
      Entries entries, AlterConfigsRequestData request, AlterConfigsResponseData response) {
    for (var result : response.responses()) {
      var altered = request.resources().find(result.resourceType(), result.resourceName());
      if (altered != null) {
        var resource = new Resource(result.resourceType(), result.resourceName());
        List<String> settings =
            altered.configs().stream()
                .map(it -> resource.assignment(it.name(), it.value()))
                .toList();
        entries.add(
            result.errorCode(),
            "replaced the settings of %s with %s".formatted(resource, settings));
      }
    }
  }
}
