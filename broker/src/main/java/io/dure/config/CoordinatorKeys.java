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
          .text(
              "The number of partitions for the offset commit topic. Applies when the topic is"
                  + " created.");
  public static final Setting<Integer> OFFSET_METADATA_MAX =
      KEYS.node("offset.metadata.max.bytes", int32(0, 10_000).in("characters"), 4_096)
          .text("The maximum size of the metadata associated with an offset commit.");
  public static final Setting<Integer> OFFSETS_RETENTION_MINUTES =
      KEYS.node("offsets.retention.minutes", int32(1).in("minutes"), 7 * 24 * 60)
          .text("The time that committed offsets are retained after their group was last used.");
  public static final Setting<Integer> OFFSETS_RETENTION_CHECK_MS =
      KEYS.node("offsets.retention.check.interval.ms", int32(1).in("ms"), 600_000)
          .text("The interval at which to check for expired offsets.");
  public static final Setting<Integer> GROUP_MIN_SESSION_MS =
      KEYS.node("group.min.session.timeout.ms", int32(0).in("ms"), 6_000)
          .text("The minimum session timeout that a group member may request.");
  public static final Setting<Integer> GROUP_MAX_SESSION_MS =
      KEYS.node("group.max.session.timeout.ms", int32(1).in("ms"), 1_800_000)
          .text("The maximum session timeout that a group member may request.");
  public static final Setting<Integer> GROUP_INITIAL_DELAY_MS =
      KEYS.node("group.initial.rebalance.delay.ms", int32(0, 60_000).in("ms"), 300)
          .text(
              "The time that the coordinator waits for more members to join an empty group"
                  + " before the first rebalance. The delay is extended while new members keep"
                  + " joining.");
  public static final Setting<Integer> GROUP_MAX_SIZE =
      KEYS.node("group.max.size", int32(1), Integer.MAX_VALUE)
          .text("The maximum number of members in a group that uses the classic protocol.");
  public static final Setting<Integer> CONSUMER_SESSION_MS =
      KEYS.node("group.consumer.session.timeout.ms", int32(1_000, 1_800_000).in("ms"), 45_000)
          .text(
              "The timeout after which a member that sends no heartbeat is removed from a"
                  + " group that uses the consumer protocol (KIP-848).");
  public static final Setting<Integer> CONSUMER_HEARTBEAT_MS =
      KEYS.node("group.consumer.heartbeat.interval.ms", int32(100, 60_000).in("ms"), 1_000)
          .text(
              "The heartbeat interval given to members of a group that uses the consumer"
                  + " protocol (KIP-848). An assignment change can take this long to reach a"
                  + " member.");
  public static final Setting<Integer> CONSUMER_MAX_SIZE =
      KEYS.node("group.consumer.max.size", int32(1), Integer.MAX_VALUE)
          .text(
              "The maximum number of members in a group that uses the consumer protocol (KIP-848).");
  public static final Setting<Integer> CONSUMER_MIN_SESSION_MS =
      KEYS.node("group.consumer.min.session.timeout.ms", int32(1_000, 1_800_000).in("ms"), 1_000)
          .text(
              "The minimum allowed value of group.consumer.session.timeout.ms. A lower group"
                  + " override is raised to this value.");
  public static final Setting<Integer> CONSUMER_MAX_SESSION_MS =
      KEYS.node(
              "group.consumer.max.session.timeout.ms", int32(1_000, 1_800_000).in("ms"), 1_800_000)
          .text(
              "The maximum allowed value of group.consumer.session.timeout.ms. A higher group"
                  + " override is reduced to this value.");
  public static final Setting<Integer> CONSUMER_MIN_HEARTBEAT_MS =
      KEYS.node("group.consumer.min.heartbeat.interval.ms", int32(100, 60_000).in("ms"), 100)
          .text(
              "The minimum heartbeat interval given to members. It also applies to group"
                  + " overrides and during a rebalance.");
  public static final Setting<Integer> CONSUMER_MAX_HEARTBEAT_MS =
      KEYS.node("group.consumer.max.heartbeat.interval.ms", int32(100, 60_000).in("ms"), 60_000)
          .text(
              "The maximum allowed value of group.consumer.heartbeat.interval.ms. A higher"
                  + " group override is reduced to this value.");
  public static final Setting<List<String>> CONSUMER_ASSIGNORS =
      KEYS.node("group.consumer.assignors", ASSIGNORS, "uniform,range")
          .text(
              "The server-side assignors. The first is the default for members that do not"
                  + " specify one. Kafka's class names for these assignors are also accepted.");
  public static final Setting<Integer> CONSUMER_ASSIGNMENT_INTERVAL_MS =
      KEYS.broker("group.consumer.assignment.interval.ms", int32(0, 15_000).in("ms"), 0)
          .text(
              "The minimum interval between assignment updates for a group. Large groups"
                  + " automatically use a longer interval.");
  public static final Setting<String> CONSUMER_MIGRATION =
      KEYS.node(
              "group.consumer.migration.policy",
              choice("bidirectional", "disabled", "downgrade", "upgrade"),
              "bidirectional")
          .text(
              "Controls whether a non-empty group may be converted from the classic protocol"
                  + " to the consumer protocol (upgrade) and back (downgrade).");
  public static final Setting<Integer> TRANSACTION_PARTITIONS =
      KEYS.node("transaction.state.log.num.partitions", int32(1, 1_000), 16)
          .with(EXACT)
          .text(
              "The number of partitions for the transaction topic. Applies when the topic is created.");
  public static final Setting<Integer> TRANSACTION_MAX_TIMEOUT_MS =
      KEYS.node("transaction.max.timeout.ms", int32(1).in("ms"), 900_000)
          .text(
              "The maximum transaction timeout that a producer may request. A transaction"
                  + " that exceeds its producer's timeout is aborted.");
  public static final Setting<Integer> PRODUCER_ID_EXPIRATION_MS =
      KEYS.broker("producer.id.expiration.ms", int32(1).in("ms"), 24 * 3_600_000)
          .text(
              "The time after which a partition expires an inactive idempotent producer that"
                  + " has no open transaction. Expiration is checked every ten minutes, or more"
                  + " often if this value is small.");
  public static final Setting<Integer> TRANSACTIONAL_ID_EXPIRATION_MS =
      KEYS.node("transactional.id.expiration.ms", int32(1).in("ms"), 7 * 24 * 3_600_000)
          .text("The time after which an unused transactional ID expires.");
  public static final Setting<Integer> TRANSACTIONAL_ID_CHECK_MS =
      KEYS.node(
              "transaction.remove.expired.transaction.cleanup.interval.ms",
              int32(1).in("ms"),
              600_000)
          .text("The interval at which to remove expired transactional IDs.");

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
