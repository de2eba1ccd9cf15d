package io.dure.config;

import static io.dure.config.Setting.Trait.INTERNAL;
import static io.dure.config.ValueType.BOOLEAN;
import static io.dure.config.ValueType.int32;
import static io.dure.config.ValueType.int64;
import static io.dure.config.ValueType.oneOf;
import static io.dure.config.ValueType.string;

import java.time.Duration;
import java.time.format.DateTimeParseException;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The settings of a single share group. {@link ShareKeys} has their defaults and limits. */
public final class ShareGroupKeys {
  public static final Section KEYS = new Section("Share group settings");

  public static final String EARLIEST = "earliest";
  public static final String READ_COMMITTED = "read_committed";

  /** Value of {@link #ORDERING}: a record waits for the earlier records with its key. */
  public static final String BY_KEY = "key";

  private static final String LATEST = "latest";
  private static final String BY_DURATION = "by_duration:";
  private static final String OFFSET_RESET_KEY = "share.auto.offset.reset";
  private static final ValueType<Long> DELAY = int64(0, 7 * 24 * 3_600_000L).in("ms");

  /** A group setting whose default and limits are broker settings. */
  public record Limited(Setting<Integer> setting, ShareKeys.Bounded brokers) {
    /**
     * Returns the effective value. An override is clamped, because the limits may have changed
     * since it was set.
     *
     * @param own the group's overrides
     * @param startup the broker's startup settings
     */
    public int get(Map<String, String> own, Map<String, String> startup) {
      return setting
          .in(own)
          .map(value -> Math.clamp(value, brokers.min().get(startup), brokers.max().get(startup)))
          .orElseGet(() -> brokers.standard().get(startup));
    }

    Optional<String> rejection(Map<String, String> own, Map<String, String> startup) {
      int min = brokers.min().get(startup);
      int max = brokers.max().get(startup);
      return setting
          .in(own)
          .filter(value -> value < min || value > max)
          .map(value ->
              "%s To allow %d, restart the brokers with a different %s."
                  .formatted(
                      range(startup), value, (value < min ? brokers.min() : brokers.max()).key()));
    }

    private String range(Map<String, String> startup) {
      return "%s must be in the range %d to %d inclusive."
          .formatted(setting.key(), brokers.min().get(startup), brokers.max().get(startup));
    }
  }

  public static final Setting<String> OFFSET_RESET =
      declare(
              OFFSET_RESET_KEY,
              new ValueType<>(
                  ValueType.Code.STRING,
                  "latest, earliest, by_duration:PnDTnHnMn.nS",
                  ShareGroupKeys::offsetReset),
              LATEST)
          .text("The position at which the group starts in a partition that it has not consumed.");
  public static final Setting<String> ISOLATION_LEVEL =
      declare(
              "share.isolation.level",
              oneOf(READ_COMMITTED, "read_uncommitted"),
              "read_uncommitted")
          .text(
              "With read_committed, transactional records are delivered only if their"
                  + " transaction is committed.");
  public static final Limited SESSION_TIMEOUT_MS =
      limited("share.session.timeout.ms", int32(1), ShareKeys.SESSION_TIMEOUT_MS);
  public static final Limited HEARTBEAT_INTERVAL_MS =
      limited("share.heartbeat.interval.ms", int32(1), ShareKeys.HEARTBEAT_INTERVAL_MS);
  public static final Limited LOCK_DURATION_MS =
      limited("share.record.lock.duration.ms", int32(1_000), ShareKeys.LOCK_DURATION_MS);
  public static final Limited DELIVERY_LIMIT =
      limited("share.delivery.count.limit", int32(2), ShareKeys.DELIVERY_LIMIT);
  public static final Limited MAX_LOCKS =
      limited("share.partition.max.record.locks", int32(100), ShareKeys.MAX_LOCKS);
  public static final Setting<Boolean> RENEWAL =
      declare("share.renew.acknowledge.enable", BOOLEAN, "true")
          .text("Allows members to renew the locks of their records.");
  public static final Setting<Long> RETRY_DELAY_MS =
      declare("share.retry.delay.ms", DELAY, "0")
          .text(
              "The time that a record waits after it is released or its lock expires. The delay"
                  + " doubles with each further attempt. With 0, only the retries beyond the"
                  + " delivery limit wait, beginning with 1 s. Must not exceed"
                  + " share.retry.delay.max.ms.");
  public static final Setting<Long> RETRY_DELAY_MAX_MS =
      declare("share.retry.delay.max.ms", DELAY, "900000")
          .text("The maximum time that a record waits between two delivery attempts.");
  public static final Setting<String> ORDERING =
      declare("share.ordering", oneOf("none", BY_KEY), "none")
          .text(
              "With key, a record is delivered only after all earlier records with its key in"
                  + " the partition are acknowledged or archived.");
  public static final Setting<String> DEAD_LETTER_TOPIC =
      KEYS.group("errors.deadletterqueue.topic.name", string("a topic name"), "")
          .requires(Feature.SHARE_VERSION, 2)
          .text(
              "The topic for records that are rejected or reach the delivery limit. Its"
                  + " name must start with errors.deadletterqueue.topic.name.prefix, and it needs"
                  + " errors.deadletterqueue.group.enable=true. If empty, no dead letters are"
                  + " written.");
  public static final Setting<Boolean> DEAD_LETTER_COPY =
      KEYS.group("errors.deadletterqueue.copy.record.enable", BOOLEAN, "false")
          .requires(Feature.SHARE_VERSION, 2)
          .text("Copies the key, value and headers of a record into its dead letter.");
  public static final Setting<String> DEAD_LETTER_AUTHOR =
      KEYS.group("errors.deadletterqueue.author", string("PRINCIPAL at ADDRESS"), "")
          .with(INTERNAL)
          .text("The client with whose permissions and quotas dead letters are written.");

  private static final List<Limited> LIMITED =
      List.of(
          SESSION_TIMEOUT_MS,
          HEARTBEAT_INTERVAL_MS,
          LOCK_DURATION_MS,
          DELIVERY_LIMIT,
          MAX_LOCKS,
          limited("share.assignment.interval.ms", int32(0), ShareKeys.ASSIGNMENT_INTERVAL_MS));

  static {
    declare("share.assignor.offload.enable", BOOLEAN, "true")
        .with(INTERNAL)
        .withoutEffect("every member is assigned all partitions of its topics");
  }

  private ShareGroupKeys() {}

  private static <T> Section.Builder<T> declare(String key, ValueType<T> type, String standard) {
    return KEYS.group(key, type, standard).requires(Feature.SHARE_VERSION, 1);
  }

  private static Limited limited(String key, ValueType<Integer> type, ShareKeys.Bounded brokers) {
    String text =
        "%s Limited by %s and %s."
            .formatted(brokers.standard().text(), brokers.min().key(), brokers.max().key());
    return new Limited(
        KEYS.group(key, type, brokers.standard()).requires(Feature.SHARE_VERSION, 1).text(text),
        brokers);
  }

  private static String offsetReset(String text) throws InvalidValue {
    String value = text.trim();
    if (value.equals(EARLIEST) || value.equals(LATEST) || resetDuration(value).isPresent()) {
      return value;
    }
    throw new InvalidValue(
        ("Invalid value `%s` for configuration %s. The value must be either 'earliest', 'latest'"
                + " or of the format 'by_duration:<PnDTnHnMn.nS>'.")
            .formatted(value, OFFSET_RESET_KEY));
  }

  /** Returns the dead-letter topic of a group with these overrides. */
  public static Optional<String> deadLetterTopic(Map<String, String> own) {
    return DEAD_LETTER_TOPIC.in(own).filter(name -> !name.isEmpty());
  }

  /** Returns the duration in a value of {@link #OFFSET_RESET}; empty if it has no valid one. */
  public static Optional<Duration> resetDuration(String value) {
    if (!value.startsWith(BY_DURATION)) {
      return Optional.empty();
    }
    try {
      return Optional.of(Duration.parse(value.substring(BY_DURATION.length())))
          .filter(duration -> !duration.isNegative());
    } catch (DateTimeParseException _) {
      return Optional.empty();
    }
  }

  /** Returns the brokers' range for a lock below its type's minimum, which is usually lower. */
  static Optional<String> shortLock(Map.Entry<String, String> config, Map<String, String> startup) {
    return config.getKey().equals(LOCK_DURATION_MS.setting().key())
            && config.getValue().matches("-\\d+|\\d{1,3}")
        ? Optional.of(LOCK_DURATION_MS.range(startup))
        : Optional.empty();
  }

  /** Returns why valid values conflict with each other or with the brokers' startup settings. */
  static Optional<String> conflict(Map<String, String> own, Map<String, String> startup) {
    return LIMITED.stream()
        .flatMap(each -> each.rejection(own, startup).stream())
        .findFirst()
        .or(() -> heartbeatConflict(SESSION_TIMEOUT_MS, HEARTBEAT_INTERVAL_MS, own, startup))
        .or(() -> delayConflict(own));
  }

  static Optional<String> heartbeatConflict(
      Limited sessionMs,
      Limited heartbeatMs,
      Map<String, String> own,
      Map<String, String> startup) {
    Setting<Integer> session = sessionMs.setting();
    Setting<Integer> heartbeat = heartbeatMs.setting();
    boolean overridden = own.containsKey(session.key()) || own.containsKey(heartbeat.key());
    return overridden && sessionMs.get(own, startup) <= heartbeatMs.get(own, startup)
        ? Optional.of(session.key() + " must be greater than " + heartbeat.key())
        : Optional.empty();
  }

  private static Optional<String> delayConflict(Map<String, String> own) {
    long delayMs = RETRY_DELAY_MS.get(own);
    long maxMs = RETRY_DELAY_MAX_MS.get(own);
    return delayMs > maxMs
        ? Optional.of(
            "%s (%d) must not exceed %s (%d). Lower the delay or raise the maximum."
                .formatted(RETRY_DELAY_MS.key(), delayMs, RETRY_DELAY_MAX_MS.key(), maxMs))
        : Optional.empty();
  }
}
