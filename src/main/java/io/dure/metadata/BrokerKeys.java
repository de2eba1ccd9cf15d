package io.dure.metadata;

import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The settings of brokers that can change at runtime, with Kafka's names: the defaults of topic
 * settings, and a few of the brokers' own. Also maps each topic setting to the broker setting that
 * is its default.
 */
public final class BrokerKeys {
  public static final String LEADER_THROTTLE = "leader.replication.throttled.rate";
  public static final String FOLLOWER_THROTTLE = "follower.replication.throttled.rate";

  public static final String FOLDER_THROTTLE = "replica.alter.log.dirs.io.max.bytes.per.second";

  /**
   * Not in Kafka: the rate at which a broker copies existing records to new replicas on another
   * one.
   */
  public static final String COPY_RATE = "replica.copy.bytes.per.second";

  public static final String MIN_INSYNC_REPLICAS = "min.insync.replicas";

  public static final String CLEANER_BACKOFF_MS = "log.cleaner.backoff.ms";
  public static final String PRODUCER_EXPIRY_MS = "producer.id.expiration.ms";
  public static final String MAX_CONNECTIONS = "max.connections";
  public static final String ASSIGNMENT_INTERVAL_MS = "group.consumer.assignment.interval.ms";

  /**
   * The ids of brokers that lead nothing and get no new replicas; they keep those that they have.
   */
  public static final String DRAINED = "brokers.drained";

  /** The ids of brokers whose replicas move to others. */
  public static final String DECOMMISSIONED = "brokers.decommissioned";

  /** Whether the cluster moves replicas and leaders by itself. */
  public static final String BALANCE = "balance.enable";

  public static final String BALANCE_GRACE_MS = "balance.grace.ms";
  public static final String BALANCE_MOVES = "balance.moves.per.broker";
  public static final String BALANCE_PLACED = "balance.move.manually.placed";

  /** The older name of {@link #BALANCE_PLACED}; either may be set. */
  public static final String BALANCE_PLACED_BY_HAND = "balance.placed.by.hand";

  /** Settings that can only be set for all brokers together. */
  private static final List<String> OF_ALL =
      List.of(
          TopicSettings.DURABILITY,
          DRAINED,
          DECOMMISSIONED,
          BALANCE,
          BALANCE_GRACE_MS,
          BALANCE_MOVES,
          BALANCE_PLACED,
          BALANCE_PLACED_BY_HAND);

  private static final long DEFAULT_COPY_RATE = 50L << 20;

  /** Settings that Kafka's brokers list only if they were set. */
  private static final List<String> ONLY_WHEN_SET =
      List.of(LEADER_THROTTLE, FOLLOWER_THROTTLE, FOLDER_THROTTLE);

  /** Topic settings without a broker setting for their default. */
  private static final List<String> TOPICS_ALONE =
      List.of(
          "errors.deadletterqueue.group.enable",
          "follower.replication.throttled.replicas",
          "leader.replication.throttled.replicas",
          "remote.log.copy.disable",
          "remote.log.delete.on.disable",
          "remote.storage.enable");

  /**
   * Broker settings, by topic setting, whose name is not that of the topic setting after "log.".
   */
  private static final Map<String, String> UNLIKE =
      Map.ofEntries(
          Map.entry("max.message.bytes", "message.max.bytes"),
          Map.entry("min.insync.replicas", MIN_INSYNC_REPLICAS),
          Map.entry(TopicSettings.MAX_DECOMPRESSED_BYTES, TopicSettings.MAX_DECOMPRESSED_BYTES),
          Map.entry("durability", "durability"),
          Map.entry("compression.type", "compression.type"),
          Map.entry("compression.gzip.level", "compression.gzip.level"),
          Map.entry("compression.lz4.level", "compression.lz4.level"),
          Map.entry("compression.zstd.level", "compression.zstd.level"),
          Map.entry("unclean.leader.election.enable", "unclean.leader.election.enable"),
          Map.entry("min.cleanable.dirty.ratio", "log.cleaner.min.cleanable.ratio"),
          Map.entry("min.compaction.lag.ms", "log.cleaner.min.compaction.lag.ms"),
          Map.entry("max.compaction.lag.ms", "log.cleaner.max.compaction.lag.ms"),
          Map.entry("delete.retention.ms", "log.cleaner.delete.retention.ms"),
          Map.entry("flush.messages", "log.flush.interval.messages"),
          Map.entry("flush.ms", "log.flush.interval.ms"),
          Map.entry("segment.ms", "log.roll.ms"),
          Map.entry("segment.jitter.ms", "log.roll.jitter.ms"),
          Map.entry("segment.index.bytes", "log.index.size.max.bytes"),
          Map.entry("file.delete.delay.ms", "log.segment.delete.delay.ms"));

  private static final Map<String, String> BY_TOPIC_NAME = new HashMap<>();
  private static final Map<String, ConfigKey> TOPIC_DEFAULTS = topicDefaults();
  private static final Map<String, ConfigKey> TABLE = table();

  private BrokerKeys() {}

  private static Map<String, ConfigKey> topicDefaults() {
    Map<String, ConfigKey> table = new TreeMap<>();
    for (ConfigKey topic : TopicSettings.all()) {
      if (!TOPICS_ALONE.contains(topic.name())) {
        String key = UNLIKE.getOrDefault(topic.name(), "log." + topic.name());
        BY_TOPIC_NAME.put(topic.name(), key);
        table.put(
            key,
            new ConfigKey(
                key,
                topic.kind(),
                topic.defaultValue(),
                "Topics' default of " + topic.name() + ". " + topic.documentation()));
      }
    }
    return Collections.unmodifiableMap(table);
  }

  private static Map<String, ConfigKey> table() {
    Map<String, ConfigKey> table = new TreeMap<>(TOPIC_DEFAULTS);
    add(
        table,
        LEADER_THROTTLE,
        true,
        0,
        Long.MAX_VALUE,
        Long.toString(Long.MAX_VALUE),
        "Bytes per second that a leader sends to new replicas of partitions that name it as"
            + " throttled.");
    add(
        table,
        FOLLOWER_THROTTLE,
        true,
        0,
        Long.MAX_VALUE,
        Long.toString(Long.MAX_VALUE),
        "Bytes per second that each leader sends to new replicas that are named as throttled.");
    add(
        table,
        FOLDER_THROTTLE,
        true,
        0,
        Long.MAX_VALUE,
        Long.toString(Long.MAX_VALUE),
        "Without effect: a broker has one folder, so no replica moves between two.");
    add(
        table,
        COPY_RATE,
        true,
        0,
        Long.MAX_VALUE,
        Long.toString(DEFAULT_COPY_RATE),
        "Bytes per second that a broker sends to another one's new replicas; 0 stops them.");
    add(
        table,
        CLEANER_BACKOFF_MS,
        true,
        0,
        Long.MAX_VALUE,
        "15000",
        "How often a broker looks for a partition to compact.");
    add(
        table,
        PRODUCER_EXPIRY_MS,
        false,
        1,
        Integer.MAX_VALUE,
        "86400000",
        "How long a partition remembers an idempotent producer that is silent.");
    add(
        table,
        MAX_CONNECTIONS,
        false,
        0,
        Integer.MAX_VALUE,
        "10000",
        "Clients' connections to a broker at a time; never more than two thirds of the files that"
            + " it may have open.");
    add(
        table,
        ASSIGNMENT_INTERVAL_MS,
        false,
        0,
        15_000,
        "0",
        "How long the partitions of a consumer group are not dealt out again, at least, where the"
            + " group has no interval of its own.");
    add(
        table,
        DRAINED,
        new ConfigKey.Kind.ListOf(List.of()),
        "",
        "Numbers of brokers that lead nothing and are given nothing, while they keep their"
            + " copies.");
    add(
        table,
        DECOMMISSIONED,
        new ConfigKey.Kind.ListOf(List.of()),
        "",
        "Numbers of brokers whose copies move to others; once empty and stopped they are forgotten,"
            + " unless they vote for the controller.");
    add(
        table,
        BALANCE,
        new ConfigKey.Kind.Flag(),
        "true",
        "Whether copies and leaders are moved without being asked for: onto new brokers, off those"
            + " that leave or died.");
    add(
        table,
        BALANCE_GRACE_MS,
        true,
        1_000,
        Long.MAX_VALUE,
        "600000",
        "How long a broker may be dead before its copies are made anew on others.");
    add(
        table,
        BALANCE_MOVES,
        false,
        1,
        1_000,
        "4",
        "Copies that the balancer has made on one broker, or by one, at a time.");
    add(
        table,
        BALANCE_PLACED,
        new ConfigKey.Kind.Flag(),
        "false",
        "Whether the balancer also moves partitions whose replicas were assigned manually.");
    add(
        table,
        BALANCE_PLACED_BY_HAND,
        new ConfigKey.Kind.Flag(),
        "false",
        "The older name of " + BALANCE_PLACED + ".");
    return Collections.unmodifiableMap(table);
  }

  /** Whether the setting can only be set for all brokers together. */
  public static boolean isOfAllOnly(String key) {
    return OF_ALL.contains(key);
  }

  /**
   * Whether the setting is listed only if it was set: tools take its presence for a sign of that.
   */
  public static boolean isToldOnlyWhenSet(String key) {
    return ONLY_WHEN_SET.contains(key);
  }

  private static void add(
      Map<String, ConfigKey> table,
      String key,
      ConfigKey.Kind kind,
      String value,
      String documentation) {
    table.put(key, new ConfigKey(key, kind, value, documentation));
  }

  private static void add(
      Map<String, ConfigKey> table,
      String key,
      boolean wide,
      long min,
      long max,
      String value,
      String documentation) {
    table.put(
        key, new ConfigKey(key, new ConfigKey.Kind.Whole(wide, min, max), value, documentation));
  }

  /** All settings that can change at runtime, by name. */
  public static Collection<ConfigKey> all() {
    return TABLE.values();
  }

  public static Optional<ConfigKey> find(String key) {
    return Optional.ofNullable(TABLE.get(key));
  }

  /** The settings that are defaults of topic settings; a broker can also be started with them. */
  public static Map<String, ConfigKey> topicDefaultsByKey() {
    return TOPIC_DEFAULTS;
  }

  /** The broker setting that is the default of this topic setting. */
  public static Optional<String> defaultOf(String topicSetting) {
    return Optional.ofNullable(BY_TOPIC_NAME.get(topicSetting));
  }
}
