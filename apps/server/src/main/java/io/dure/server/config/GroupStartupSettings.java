package io.dure.server.config;

import io.dure.config.ConfigException;
import io.dure.config.CoordinatorKeys;
import io.dure.config.Setting;
import io.dure.config.ShareKeys.Bounded;
import io.dure.config.StreamsKeys;
import java.util.List;
import java.util.Map;

/** Validates the startup settings of classic, consumer and streams groups against each other. */
final class GroupStartupSettings {
  private static final Bounded CONSUMER_SESSION =
      new Bounded(
          CoordinatorKeys.CONSUMER_SESSION_MS,
          CoordinatorKeys.CONSUMER_MIN_SESSION_MS,
          CoordinatorKeys.CONSUMER_MAX_SESSION_MS);
  private static final Bounded CONSUMER_HEARTBEAT =
      new Bounded(
          CoordinatorKeys.CONSUMER_HEARTBEAT_MS,
          CoordinatorKeys.CONSUMER_MIN_HEARTBEAT_MS,
          CoordinatorKeys.CONSUMER_MAX_HEARTBEAT_MS);
  private static final Bounded STREAMS_HEARTBEAT = StreamsKeys.HEARTBEAT_INTERVAL_MS.brokers();
  private static final Bounded STREAMS_ASSIGNMENT = StreamsKeys.ASSIGNMENT_INTERVAL_MS.brokers();

  private GroupStartupSettings() {}

  /**
   * Raises the default intervals to the configured minimums. Kafka's defaults are higher than
   * Dure's, so a file written for Kafka may set a minimum above Dure's default.
   */
  static void raiseDefaults(Map<String, String> given, Map<String, Object> values) {
    for (Bounded each : List.of(CONSUMER_HEARTBEAT, STREAMS_HEARTBEAT, STREAMS_ASSIGNMENT)) {
      if (!given.containsKey(each.standard().key())) {
        values.put(
            each.standard().key(),
            Math.max(each.standard().parsedDefault(), each.min().get(given)));
      }
    }
  }

  static void check(Config config) throws ConfigException {
    checkOrder(config, CoordinatorKeys.GROUP_MIN_SESSION_MS, CoordinatorKeys.GROUP_MAX_SESSION_MS);
    checkTimes(config, CONSUMER_SESSION, CONSUMER_HEARTBEAT);
    checkTimes(config, StreamsKeys.SESSION_TIMEOUT_MS.brokers(), STREAMS_HEARTBEAT);
    checkBounds(config, STREAMS_ASSIGNMENT);
    checkOrder(config, StreamsKeys.STANDBYS.synonym().orElseThrow(), StreamsKeys.MAX_STANDBYS);
    checkOrder(
        config,
        StreamsKeys.MIN_TASK_OFFSET_INTERVAL_MS,
        StreamsKeys.TASK_OFFSET_INTERVAL_MS.synonym().orElseThrow());
  }

  private static void checkTimes(Config config, Bounded session, Bounded heartbeat)
      throws ConfigException {
    checkBounds(config, session);
    checkBounds(config, heartbeat);
    int sessionMs = config.get(session.standard());
    int heartbeatMs = config.get(heartbeat.standard());
    if (heartbeatMs >= sessionMs) {
      throw new ConfigException(
          "%s=%d is invalid: it must be less than %s (%d)"
              .formatted(
                  heartbeat.standard().key(), heartbeatMs, session.standard().key(), sessionMs));
    }
  }

  private static void checkBounds(Config config, Bounded bounded) throws ConfigException {
    checkOrder(config, bounded.min(), bounded.max());
    checkOrder(config, bounded.min(), bounded.standard());
    checkOrder(config, bounded.standard(), bounded.max());
  }

  private static void checkOrder(Config config, Setting<Integer> least, Setting<Integer> most)
      throws ConfigException {
    if (config.get(most) < config.get(least)) {
      throw new ConfigException(
          "%s=%d is invalid: it must be at least %s (%d)"
              .formatted(most.key(), config.get(most), least.key(), config.get(least)));
    }
  }
}
