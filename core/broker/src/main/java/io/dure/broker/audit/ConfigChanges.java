package io.dure.broker.audit;

import io.dure.config.BalanceKeys;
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
import org.jspecify.annotations.Nullable;

/** Describes changes of settings, feature levels and broker registrations; see {@link Changes}. */
public final class ConfigChanges {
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
    /** Omits a value that may be a secret, which those of topics, groups and balancing are not. */
    String assignment(String key, @Nullable String value) {
      boolean isBalancing =
          BalanceKeys.KEYS.settings().stream().anyMatch(it -> it.key().equals(key));
      return type == TOPIC || type == GROUP || isBalancing ? key + "=" + value : key;
    }

    @Override
    public String toString() {
      String kind = KINDS.getOrDefault((int) type, "resource");
      return kind + " " + (name.isEmpty() ? "default" : name);
    }
  }

  private ConfigChanges() {}

  public static void featuresUpdated(
      Entries entries, UpdateFeaturesRequestData request, UpdateFeaturesResponseData response) {
    String format = "set feature %s to level %d";
    for (var each : request.featureUpdates()) {
      if (!request.validateOnly()) {
        entries.add(response.errorCode(), format, each.feature(), each.maxVersionLevel());
      }
    }
  }

  public static void brokerUnregistered(
      Entries entries, UnregisterBrokerRequestData request, UnregisterBrokerResponseData response) {
    entries.add(response.errorCode(), "unregistered broker %d", request.brokerId());
  }

  public static void altered(
      Entries entries,
      IncrementalAlterConfigsRequestData request,
      IncrementalAlterConfigsResponseData response) {
    for (var result : response.responses()) {
      var altered = request.resources().find(result.resourceType(), result.resourceName());
      if (altered == null || request.validateOnly()) {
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
      entries.add(result.errorCode(), "configured %s: %s", resource, String.join(", ", changes));
    }
  }

  public static void replaced(
      Entries entries, AlterConfigsRequestData request, AlterConfigsResponseData response) {
    for (var result : response.responses()) {
      var altered = request.resources().find(result.resourceType(), result.resourceName());
      if (altered != null && !request.validateOnly()) {
        var resource = new Resource(result.resourceType(), result.resourceName());
        List<String> settings =
            altered.configs().stream()
                .map(it -> resource.assignment(it.name(), it.value()))
                .toList();
        entries.add(result.errorCode(), "replaced the settings of %s with %s", resource, settings);
      }
    }
  }
}
