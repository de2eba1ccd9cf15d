package io.dure.config;

import static io.dure.config.ValueType.int32;

import java.util.Map;
import java.util.Optional;
import java.util.function.ToIntFunction;

/** The settings of a single group. Those of share and streams groups are not supported. */
public final class GroupKeys {
  public static final Section KEYS = new Section("Group settings");

  public static final Setting<Integer> SESSION_TIMEOUT_MS =
      KEYS.group("consumer.session.timeout.ms", int32(1), CoordinatorKeys.CONSUMER_SESSION_MS)
          .text(
              "A member of a consumer group is taken for gone after so long a silence; within"
                  + " the brokers' group.consumer.min and max.session.timeout.ms.");
  public static final Setting<Integer> HEARTBEAT_INTERVAL_MS =
      KEYS.group("consumer.heartbeat.interval.ms", int32(1), CoordinatorKeys.CONSUMER_HEARTBEAT_MS)
          .text(
              "How often a member of a consumer group gives a sign of life; within the"
                  + " brokers' group.consumer.min and max.heartbeat.interval.ms.");
  public static final Setting<Integer> ASSIGNMENT_INTERVAL_MS =
      KEYS.group(
              "consumer.assignment.interval.ms",
              CoordinatorKeys.CONSUMER_ASSIGNMENT_INTERVAL_MS.type(),
              CoordinatorKeys.CONSUMER_ASSIGNMENT_INTERVAL_MS)
          .text(
              "The partitions of a consumer group are not dealt out again for so long, at"
                  + " least.");

  /**
   * What the brokers were started with, which a group's own settings have to keep to.
   *
   * @param minSessionMs all bounds inclusive
   */
  public record Brokers(
      int sessionMs,
      int minSessionMs,
      int maxSessionMs,
      int heartbeatMs,
      int minHeartbeatMs,
      int maxHeartbeatMs) {
    public static final Brokers DEFAULTS = of(Setting::parsedDefault);

    public static Brokers of(ToIntFunction<Setting<Integer>> values) {
      return new Brokers(
          values.applyAsInt(CoordinatorKeys.CONSUMER_SESSION_MS),
          values.applyAsInt(CoordinatorKeys.CONSUMER_MIN_SESSION_MS),
          values.applyAsInt(CoordinatorKeys.CONSUMER_MAX_SESSION_MS),
          values.applyAsInt(CoordinatorKeys.CONSUMER_HEARTBEAT_MS),
          values.applyAsInt(CoordinatorKeys.CONSUMER_MIN_HEARTBEAT_MS),
          values.applyAsInt(CoordinatorKeys.CONSUMER_MAX_HEARTBEAT_MS));
    }
  }

  private GroupKeys() {}

  /** Why a group cannot have these settings; empty if it can. */
  public static Optional<String> rejection(Map<String, String> own, Brokers brokers) {
    for (Map.Entry<String, String> config : own.entrySet()) {
      Optional<Setting<?>> key = Settings.find(Scope.GROUP, config.getKey());
      if (key.isEmpty()) {
        boolean later =
            config.getKey().startsWith("share.") || config.getKey().startsWith("streams.");
        return Optional.of(
            "Unknown group config name: "
                + config.getKey()
                + (later ? " (this cluster serves neither share nor streams groups)" : ""));
      }
      Optional<String> rejection = key.get().rejection(config.getValue());
      if (rejection.isPresent()) {
        return rejection;
      }
    }
    return rejectionOfTimes(own, brokers);
  }

  private static Optional<String> rejectionOfTimes(Map<String, String> own, Brokers brokers) {
    int sessionMs = SESSION_TIMEOUT_MS.in(own).orElse(brokers.sessionMs());
    int heartbeatMs = HEARTBEAT_INTERVAL_MS.in(own).orElse(brokers.heartbeatMs());
    return outside(
            own,
            SESSION_TIMEOUT_MS.key(),
            sessionMs,
            brokers.minSessionMs(),
            brokers.maxSessionMs(),
            "session.timeout.ms")
        .or(() ->
            outside(
                own,
                HEARTBEAT_INTERVAL_MS.key(),
                heartbeatMs,
                brokers.minHeartbeatMs(),
                brokers.maxHeartbeatMs(),
                "heartbeat.interval.ms"))
        .or(() ->
            own.isEmpty() || heartbeatMs < sessionMs
                ? Optional.empty()
                : Optional.of(
                    "%s (%d) must be less than %s (%d)"
                        .formatted(
                            HEARTBEAT_INTERVAL_MS.key(),
                            heartbeatMs,
                            SESSION_TIMEOUT_MS.key(),
                            sessionMs)));
  }

  private static Optional<String> outside(
      Map<String, String> own, String key, int value, int min, int max, String brokersName) {
    if (!own.containsKey(key) || (value >= min && value <= max)) {
      return Optional.empty();
    }
    return Optional.of(
        value < min
            ? "%s (%d) must be at least the brokers' group.consumer.min.%s (%d)"
                .formatted(key, value, brokersName, min)
            : "%s (%d) must be at most the brokers' group.consumer.max.%s (%d)"
                .formatted(key, value, brokersName, max));
  }
}
