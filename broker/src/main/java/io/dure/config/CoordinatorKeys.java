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

  /** The package of Kafka's assignors, whose class names are accepted, too. */
  private static final String KAFKA_PACKAGE = "org.apache.kafka.coordinator.group.assignor.";

  private static final Map<String, String> ASSIGNOR_CLASSES =
      Map.of(
          KAFKA_PACKAGE + "UniformAssignor", "uniform", KAFKA_PACKAGE + "RangeAssignor", "range");

  private static final ValueType<List<String>> ASSIGNORS =
      new ValueType<>(ValueType.Code.LIST, "uniform, range", CoordinatorKeys::assignors);

  public static final Setting<Integer> OFFSETS_PARTITIONS =
      KEYS.node("offsets.topic.num.partitions", int32(1, 1_000), 16)
          .with(EXACT)
          .text("Partitions of the topic that keeps the groups' offsets, when it is created.");
  public static final Setting<Integer> OFFSET_METADATA_MAX =
      KEYS.node("offset.metadata.max.bytes", int32(0, 10_000).in("characters"), 4_096)
          .text("The longest text stored beside an offset.");
  public static final Setting<Integer> OFFSETS_RETENTION_MINUTES =
      KEYS.node("offsets.retention.minutes", int32(1).in("minutes"), 7 * 24 * 60)
          .text("How long offsets outlive the last use of their group.");
  public static final Setting<Integer> OFFSETS_RETENTION_CHECK_MS =
      KEYS.node("offsets.retention.check.interval.ms", int32(1).in("ms"), 600_000)
          .text("How often offsets past their time are looked for.");
  public static final Setting<Integer> GROUP_MIN_SESSION_MS =
      KEYS.node("group.min.session.timeout.ms", int32(0).in("ms"), 6_000)
          .text("The shortest session timeout a group member may ask for.");
  public static final Setting<Integer> GROUP_MAX_SESSION_MS =
      KEYS.node("group.max.session.timeout.ms", int32(1).in("ms"), 1_800_000)
          .text("The longest session timeout a group member may ask for.");
  public static final Setting<Integer> GROUP_INITIAL_DELAY_MS =
      KEYS.node("group.initial.rebalance.delay.ms", int32(0, 60_000).in("ms"), 300)
          .text(
              "How long an empty group waits for further members after its first; prolonged"
                  + " while they keep coming.");
  public static final Setting<Integer> GROUP_MAX_SIZE =
      KEYS.node("group.max.size", int32(1), Integer.MAX_VALUE)
          .text("Members that one group of the classic protocol may have.");
  public static final Setting<Integer> CONSUMER_SESSION_MS =
      KEYS.node("group.consumer.session.timeout.ms", int32(1_000, 1_800_000).in("ms"), 45_000)
          .text(
              "How long nothing is heard of a member of the new group protocol until it is"
                  + " out.");
  public static final Setting<Integer> CONSUMER_HEARTBEAT_MS =
      KEYS.node("group.consumer.heartbeat.interval.ms", int32(100, 60_000).in("ms"), 1_000)
          .text(
              "How often members of the new group protocol are told to be heard of; a change"
                  + " waits for them so long.");
  public static final Setting<Integer> CONSUMER_MAX_SIZE =
      KEYS.node("group.consumer.max.size", int32(1), Integer.MAX_VALUE)
          .text("Members that one group of the new protocol may have.");
  public static final Setting<Integer> CONSUMER_MIN_SESSION_MS =
      KEYS.node("group.consumer.min.session.timeout.ms", int32(1_000, 1_800_000).in("ms"), 1_000)
          .text(
              "The shortest group.consumer.session.timeout.ms; a shorter one that a group has"
                  + " of its own counts as this.");
  public static final Setting<Integer> CONSUMER_MAX_SESSION_MS =
      KEYS.node(
              "group.consumer.max.session.timeout.ms", int32(1_000, 1_800_000).in("ms"), 1_800_000)
          .text(
              "The longest group.consumer.session.timeout.ms; a longer one that a group has"
                  + " of its own counts as this.");
  public static final Setting<Integer> CONSUMER_MIN_HEARTBEAT_MS =
      KEYS.node("group.consumer.min.heartbeat.interval.ms", int32(100, 60_000).in("ms"), 100)
          .text(
              "Members are told no shorter interval, whatever their group has of its own and"
                  + " also while it settles.");
  public static final Setting<Integer> CONSUMER_MAX_HEARTBEAT_MS =
      KEYS.node("group.consumer.max.heartbeat.interval.ms", int32(100, 60_000).in("ms"), 60_000)
          .text(
              "The longest group.consumer.heartbeat.interval.ms; a longer one that a group"
                  + " has of its own counts as this.");
  public static final Setting<List<String>> CONSUMER_ASSIGNORS =
      KEYS.node("group.consumer.assignors", ASSIGNORS, "uniform,range")
          .text(
              "The assignors on offer; the first serves who asks for none. Kafka's class"
                  + " names of the two are taken, too.");
  public static final Setting<Integer> CONSUMER_ASSIGNMENT_INTERVAL_MS =
      KEYS.broker("group.consumer.assignment.interval.ms", int32(0, 15_000).in("ms"), 0)
          .text(
              "How long a group's partitions are not dealt out again, at least; large groups"
                  + " rest by themselves.");
  public static final Setting<String> CONSUMER_MIGRATION =
      KEYS.node(
              "group.consumer.migration.policy",
              choice("bidirectional", "disabled", "downgrade", "upgrade"),
              "bidirectional")
          .text(
              "Whether a group that is in use may go from the classic protocol to the new one"
                  + " (upgrade) and back (downgrade).");
  public static final Setting<Integer> TRANSACTION_PARTITIONS =
      KEYS.node("transaction.state.log.num.partitions", int32(1, 1_000), 16)
          .with(EXACT)
          .text("Partitions of the topic that keeps the transactions, when it is created.");
  public static final Setting<Integer> TRANSACTION_MAX_TIMEOUT_MS =
      KEYS.node("transaction.max.timeout.ms", int32(1).in("ms"), 900_000)
          .text(
              "The longest time a producer may ask for; a transaction that lasts longer than"
                  + " its producer asked for is aborted.");
  public static final Setting<Integer> PRODUCER_ID_EXPIRATION_MS =
      KEYS.broker("producer.id.expiration.ms", int32(1).in("ms"), 24 * 3_600_000)
          .text(
              "How long a partition remembers an idempotent producer that is silent and has"
                  + " no transaction open; looked for every ten minutes, and more often where"
                  + " this is short.");
  public static final Setting<Integer> TRANSACTIONAL_ID_EXPIRATION_MS =
      KEYS.node("transactional.id.expiration.ms", int32(1).in("ms"), 7 * 24 * 3_600_000)
          .text("How long a transactional id that is not used is remembered.");
  public static final Setting<Integer> TRANSACTIONAL_ID_CHECK_MS =
      KEYS.node(
              "transaction.remove.expired.transaction.cleanup.interval.ms",
              int32(1).in("ms"),
              600_000)
          .text("How often transactional ids past their time are looked for.");

  private CoordinatorKeys() {}

  private static List<String> assignors(String value) throws InvalidValue {
    Set<String> names = new LinkedHashSet<>();
    for (String item : value.split(",", -1)) {
      String name = ASSIGNOR_CLASSES.getOrDefault(item.trim(), item.trim());
      if (!ASSIGNOR_CLASSES.containsValue(name)) {
        throw new InvalidValue(
            name.isEmpty()
                ? "one of the names is empty"
                : "there is no assignor " + name + " (classes of one's own are not loaded)");
      }
      if (!names.add(name)) {
        throw new InvalidValue(name + " is there twice");
      }
    }
    return List.copyOf(names);
  }
}
