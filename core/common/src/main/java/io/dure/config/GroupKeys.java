package io.dure.config;

import static io.dure.config.ValueType.int32;

import java.util.Map;
import java.util.Optional;

/** The settings of a single consumer group, and the validation of all group settings. */
public final class GroupKeys {
  public static final Section KEYS = new Section("Group settings");

  public static final Setting<Integer> SESSION_TIMEOUT_MS =
      KEYS.group("consumer.session.timeout.ms", int32(1), CoordinatorKeys.CONSUMER_SESSION_MS)
          .text(
              "The group's session timeout. Limited by"
                  + " group.consumer.min.session.timeout.ms and"
                  + " group.consumer.max.session.timeout.ms.");
  public static final Setting<Integer> HEARTBEAT_INTERVAL_MS =
      KEYS.group("consumer.heartbeat.interval.ms", int32(1), CoordinatorKeys.CONSUMER_HEARTBEAT_MS)
          .text(
              "The group's heartbeat interval. Limited by"
                  + " group.consumer.min.heartbeat.interval.ms and"
                  + " group.consumer.max.heartbeat.interval.ms.");
  public static final Setting<Integer> ASSIGNMENT_INTERVAL_MS =
      KEYS.group(
              "consumer.assignment.interval.ms",
              CoordinatorKeys.CONSUMER_ASSIGNMENT_INTERVAL_MS.type(),
              CoordinatorKeys.CONSUMER_ASSIGNMENT_INTERVAL_MS)
          .text("The minimum interval between the group's assignments.");

  /**
   * The brokers' startup settings, which limit the overrides of a group.
   *
   * @param minSessionMs inclusive, as are all other bounds
   * @param share the values of {@link ShareKeys}
   * @param streams the values of {@link StreamsKeys}
   */
  public record Brokers(
      int sessionMs,
      int minSessionMs,
      int maxSessionMs,
      int heartbeatMs,
      int minHeartbeatMs,
      int maxHeartbeatMs,
      Map<String, String> share,
      Map<String, String> streams) {
    public static final Brokers DEFAULTS = of(Setting::parsedDefault);

    public static Brokers of(Setting.Values values) {
      return new Brokers(
          values.get(CoordinatorKeys.CONSUMER_SESSION_MS),
          values.get(CoordinatorKeys.CONSUMER_MIN_SESSION_MS),
          values.get(CoordinatorKeys.CONSUMER_MAX_SESSION_MS),
          values.get(CoordinatorKeys.CONSUMER_HEARTBEAT_MS),
          values.get(CoordinatorKeys.CONSUMER_MIN_HEARTBEAT_MS),
          values.get(CoordinatorKeys.CONSUMER_MAX_HEARTBEAT_MS),
          ShareKeys.KEYS.valuesOf(values),
          StreamsKeys.BROKER_KEYS.valuesOf(values));
    }
  }

  private GroupKeys() {}

  /**
   * Returns whether a mirror copies the setting. Those for dead letters are excluded, because the
   * broker writes dead letters with the permissions of the user that has configured them.
   */
  public static boolean isCopied(String key) {
    return !key.startsWith("errors.deadletterqueue.")
        && Settings.find(Scope.GROUP, key).filter(it -> !it.is(Setting.Trait.INTERNAL)).isPresent();
  }

  /** Returns why the settings are invalid for a group, or empty if they are valid. */
  public static Optional<String> rejection(Map<String, String> own, Brokers brokers) {
    for (Map.Entry<String, String> config : own.entrySet()) {
      Optional<Setting<?>> key = Settings.find(Scope.GROUP, config.getKey());
      if (key.isEmpty()) {
        return Optional.of("Unknown group config name: " + config.getKey());
      }
      Optional<String> rejection = key.get().rejection(config.getValue());
      if (rejection.isPresent()) {
        return ShareGroupKeys.shortLock(config, brokers.share()).or(() -> rejection);
      }
    }
    return rejectionOfTimes(own, brokers)
        .or(() -> ShareGroupKeys.conflict(own, brokers.share()))
        .or(() -> StreamsKeys.conflict(own, brokers.streams()));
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
