package io.dure.config;

import static io.dure.config.Setting.Trait.EXACT;
import static io.dure.config.ValueType.choice;
import static io.dure.config.ValueType.int32;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** The settings of a broker for groups, offsets, transactions and idempotent producers. */
public final class CoordinatorKeys {
  public static final Section KEYS = new Section("Groups and transactions");

  /** The package of Kafka's assignors, whose class names are also accepted. */
  private static final String KAFKA_PACKAGE = "org.apache.kafka.coordinator.group.assignor.";

  private static final Map<String, String> ASSIGNOR_CLASSES =
      Map.of(
          KAFKA_PACKAGE + "UniformAssignor", "uniform", KAFKA_PACKAGE + "RangeAssignor", "range");

  private static final ValueType<List<String>> ASSIGNORS =
      new ValueType<>(ValueType.Code.LIST, "uniform, range", CoordinatorKeys::assignors);

  public static final Setting<Integer> OFFSETS_PARTITIONS =
      KEYS.node("offsets.topic.num.partitions", int32(1, 1_000), 16)
          .with(EXACT)
          .text("The number of partitions with which the offsets topic is created.");
  public static final Setting<Integer> OFFSET_METADATA_MAX =
      KEYS.node("offset.metadata.max.bytes", int32(0, 10_000).in("characters"), 4_096)
          .text("The maximum size of a committed offset's metadata.");
  public static final Setting<Integer> OFFSETS_RETENTION_MINUTES =
      KEYS.node("offsets.retention.minutes", int32(1).in("minutes"), 7 * 24 * 60)
          .text("The time that an unused group's offsets are retained.");
  public static final Setting<Integer> OFFSETS_RETENTION_CHECK_MS =
      KEYS.node("offsets.retention.check.interval.ms", int32(1).in("ms"), 600_000)
          .text("The interval between checks for expired offsets.");
  public static final Setting<Integer> GROUP_MIN_SESSION_MS =
      KEYS.node("group.min.session.timeout.ms", int32(0).in("ms"), 6_000)
          .text("The minimum session timeout that members may request.");
  public static final Setting<Integer> GROUP_MAX_SESSION_MS =
      KEYS.node("group.max.session.timeout.ms", int32(1).in("ms"), 1_800_000)
          .text("The maximum session timeout that members may request.");
  public static final Setting<Integer> GROUP_INITIAL_DELAY_MS =
      KEYS.node("group.initial.rebalance.delay.ms", int32(0, 60_000).in("ms"), 300)
          .text(
              "The time that an empty group waits for more members, extended while they"
                  + " keep joining.");
  public static final Setting<Integer> GROUP_MAX_SIZE =
      KEYS.node("group.max.size", int32(1), Integer.MAX_VALUE)
          .text("The maximum size of a classic group.");
  public static final Setting<Integer> CONSUMER_SESSION_MS =
      KEYS.node("group.consumer.session.timeout.ms", int32(1_000, 1_800_000).in("ms"), 45_000)
          .text("The session timeout of KIP-848 groups.");
  public static final Setting<Integer> CONSUMER_HEARTBEAT_MS =
      KEYS.node("group.consumer.heartbeat.interval.ms", int32(100, 60_000).in("ms"), 1_000)
          .text("The heartbeat interval of KIP-848 groups, which can delay assignment changes.");
  public static final Setting<Integer> CONSUMER_MAX_SIZE =
      KEYS.node("group.consumer.max.size", int32(1), Integer.MAX_VALUE)
          .text("The maximum size of a KIP-848 group.");
  public static final Setting<Integer> CONSUMER_MIN_SESSION_MS =
      KEYS.node("group.consumer.min.session.timeout.ms", int32(1_000, 1_800_000).in("ms"), 1_000)
          .text("The minimum KIP-848 session timeout; lower overrides are raised.");
  public static final Setting<Integer> CONSUMER_MAX_SESSION_MS =
      KEYS.node(
              "group.consumer.max.session.timeout.ms", int32(1_000, 1_800_000).in("ms"), 1_800_000)
          .text("The maximum KIP-848 session timeout; higher overrides are reduced.");
  public static final Setting<Integer> CONSUMER_MIN_HEARTBEAT_MS =
      KEYS.node("group.consumer.min.heartbeat.interval.ms", int32(100, 60_000).in("ms"), 100)
          .text("The minimum KIP-848 heartbeat interval, also for overrides and rebalances.");
  public static final Setting<Integer> CONSUMER_MAX_HEARTBEAT_MS =
      KEYS.node("group.consumer.max.heartbeat.interval.ms", int32(100, 60_000).in("ms"), 60_000)
          .text("The maximum KIP-848 heartbeat interval; higher overrides are reduced.");
  public static final Setting<List<String>> CONSUMER_ASSIGNORS =
      KEYS.node("group.consumer.assignors", ASSIGNORS, "uniform,range")
          .text(
              "The server-side assignors; the first is the default. Kafka's class names"
                  + " are also accepted.");
  public static final Setting<Integer> CONSUMER_ASSIGNMENT_INTERVAL_MS =
      KEYS.broker("group.consumer.assignment.interval.ms", int32(0, 15_000).in("ms"), 0)
          .text(
              "The minimum interval between a group's assignments. Large groups use a longer one.");
  public static final Setting<String> CONSUMER_MIGRATION =
      KEYS.node(
              "group.consumer.migration.policy",
              choice("bidirectional", "disabled", "downgrade", "upgrade"),
              "bidirectional")
          .text(
              "Allows converting a non-empty classic group to KIP-848 (upgrade) and back"
                  + " (downgrade).");
  public static final Setting<Integer> TRANSACTION_PARTITIONS =
      KEYS.node("transaction.state.log.num.partitions", int32(1, 1_000), 16)
          .with(EXACT)
          .text("The number of partitions with which the transaction topic is created.");
  public static final Setting<Integer> TRANSACTION_MAX_TIMEOUT_MS =
      KEYS.node("transaction.max.timeout.ms", int32(1).in("ms"), 900_000)
          .text("The maximum transaction timeout that producers may request.");
  public static final Setting<Integer> PRODUCER_ID_EXPIRATION_MS =
      KEYS.broker("producer.id.expiration.ms", int32(1).in("ms"), 24 * 3_600_000)
          .text(
              "The time after which an inactive producer without an open transaction"
                  + " expires. Checked at least every ten minutes.");
  public static final Setting<Integer> TRANSACTION_TIMEOUT_SLACK_MS =
      KEYS.node(
              "transaction.abort.timed.out.transaction.cleanup.interval.ms",
              int32(1).in("ms"),
              10_000)
          .text("The time by which a transaction may exceed its timeout before it is aborted.");
  public static final Setting<Integer> TRANSACTIONAL_ID_EXPIRATION_MS =
      KEYS.node("transactional.id.expiration.ms", int32(1).in("ms"), 7 * 24 * 3_600_000)
          .text("The time after which an unused transactional ID expires.");
  public static final Setting<Integer> TRANSACTIONAL_ID_CHECK_MS =
      KEYS.node(
              "transaction.remove.expired.transaction.cleanup.interval.ms",
              int32(1).in("ms"),
              600_000)
          .text("The interval between removals of expired transactional IDs.");

  private CoordinatorKeys() {}

  private static List<String> assignors(String value) throws InvalidValue {
    Set<String> names = new LinkedHashSet<>();
    for (String item : value.split(",", -1)) {
      String name = ASSIGNOR_CLASSES.getOrDefault(item.trim(), item.trim());
      if (!ASSIGNOR_CLASSES.containsValue(name)) {
        throw new InvalidValue(
            name.isEmpty()
                ? "an assignor name is empty"
                : "unknown assignor " + name + " (custom classes are not supported)");
      }
      if (!names.add(name)) {
        throw new InvalidValue(name + " is listed twice");
      }
    }
    return List.copyOf(names);
  }
}
