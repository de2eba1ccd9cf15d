package io.dure.config;

import static io.dure.config.Setting.Trait.INTERNAL;
import static io.dure.config.ValueType.BOOLEAN;
import static io.dure.config.ValueType.distinctStrings;
import static io.dure.config.ValueType.int32;
import static io.dure.config.ValueType.int64;
import static io.dure.config.ValueType.listOf;
import static io.dure.config.ValueType.oneOf;

import io.dure.config.ShareGroupKeys.Limited;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** The settings of streams groups. Each group setting X has its default in the broker's group.X. */
public final class StreamsKeys {
  public static final Section BROKER_KEYS = new Section("Streams groups");
  public static final Section GROUP_KEYS = new Section("Streams group settings");

  public static final String ASSIGNOR = "sticky";

  public static final Setting<Integer> MAX_SIZE =
      BROKER_KEYS
          .node("group.streams.max.size", int32(1), Integer.MAX_VALUE)
          .text("The maximum number of stream threads in a group.");
  public static final Limited SESSION_TIMEOUT_MS =
      limited(
          "session.timeout.ms",
          int32(1).in("ms"),
          45_000,
          1_000,
          1_800_000,
          "The session timeout of stream threads.");
  public static final Limited HEARTBEAT_INTERVAL_MS =
      limited(
          "heartbeat.interval.ms",
          int32(1).in("ms"),
          1_000,
          100,
          60_000,
          "The heartbeat interval of stream threads.");
  public static final Limited ASSIGNMENT_INTERVAL_MS =
      limited(
          "assignment.interval.ms",
          int32(0).in("ms"),
          0,
          0,
          15_000,
          "The minimum interval between assignments.");
  public static final Setting<Integer> INITIAL_DELAY_MS =
      both(
          "initial.rebalance.delay.ms",
          int32(0).in("ms"),
          3_000,
          "The time that an empty group waits for more members.");
  public static final Setting<Integer> STANDBYS =
      both("num.standby.replicas", int32(0), 0, "The number of standbys of each task with state.");
  public static final Setting<Integer> MAX_STANDBYS =
      BROKER_KEYS
          .node("group.streams.max.standby.replicas", int32(0), 2)
          .text("The maximum for a group's streams.num.standby.replicas.");
  public static final Setting<List<String>> TAGS =
      both(
          "rack.aware.assignment.tags",
          distinctStrings("a list of distinct tag names"),
          "",
          "The client tags, such as zone, in which a task and its standbys should differ.");
  public static final Setting<Long> RECOVERY_LAG =
      both(
          "acceptable.recovery.lag",
          int64(0),
          10_000,
          "The lag up to which a client regards a task as restored.",
          INTERNAL);
  public static final Setting<Integer> TASK_OFFSET_INTERVAL_MS =
      both(
          "task.offset.interval.ms",
          int32(1).in("ms"),
          60_000,
          "The interval at which members report the offsets of their tasks.",
          INTERNAL);
  public static final Setting<Integer> MIN_TASK_OFFSET_INTERVAL_MS =
      BROKER_KEYS
          .node("group.streams.min.task.offset.interval.ms", int32(1).in("ms"), 15_000)
          .with(INTERNAL)
          .text("The minimum for a group's streams.task.offset.interval.ms.");
  private static final Setting<Integer> MAX_WARMUPS =
      BROKER_KEYS
          .node("group.streams.max.warmup.replicas", int32(0), 20)
          .with(INTERNAL)
          .text("The maximum for a group's streams.num.warmup.replicas.");
  private static final Setting<Integer> WARMUPS =
      GROUP_KEYS
          .group("streams.num.warmup.replicas", int32(0), "2")
          .with(INTERNAL)
          .requires(Feature.STREAMS_VERSION, 1)
          .withoutEffect("there are no warm-up tasks");

  static {
    BROKER_KEYS
        .node("group.streams.assignors", listOf(ASSIGNOR), ASSIGNOR)
        .withoutEffect("there is one assignor");
    GROUP_KEYS
        .group("streams.assignor.name", oneOf(ASSIGNOR), ASSIGNOR)
        .requires(Feature.STREAMS_VERSION, 1)
        .withoutEffect("there is one assignor");
    GROUP_KEYS
        .group("streams.assignor.offload.enable", BOOLEAN, "true")
        .with(INTERNAL)
        .requires(Feature.STREAMS_VERSION, 1)
        .withoutEffect("the assignor runs on the event loop");
  }

  private StreamsKeys() {}

  /** Declares a group setting, and the broker setting that is its default. */
  private static <T> Setting<T> both(
      String name, ValueType<T> type, Object standard, String text, Setting.Trait... traits) {
    Setting<T> broker =
        BROKER_KEYS.node("group.streams." + name, type, standard).with(traits).text(text);
    return GROUP_KEYS
        .group("streams." + name, type, broker)
        .with(traits)
        .requires(Feature.STREAMS_VERSION, 1)
        .text(text);
  }

  private static Limited limited(
      String name, ValueType<Integer> type, int standard, int min, int max, String text) {
    Setting<Integer> group = both(name, type, standard, text);
    return new Limited(
        group,
        new ShareKeys.Bounded(
            group.synonym().orElseThrow(),
            BROKER_KEYS
                .node("group.streams.min." + name, type, min)
                .text("The minimum for a group's " + group.key() + "."),
            BROKER_KEYS
                .node("group.streams.max." + name, type, max)
                .text("The maximum for a group's " + group.key() + ".")));
  }

  /** Returns why valid values conflict with each other or with the brokers' startup settings. */
  static Optional<String> conflict(Map<String, String> own, Map<String, String> startup) {
    return Stream.of(SESSION_TIMEOUT_MS, HEARTBEAT_INTERVAL_MS, ASSIGNMENT_INTERVAL_MS)
        .flatMap(each -> each.rejection(own, startup).stream())
        .findFirst()
        .or(() ->
            ShareGroupKeys.heartbeatConflict(
                SESSION_TIMEOUT_MS, HEARTBEAT_INTERVAL_MS, own, startup))
        .or(() ->
            STANDBYS
                .in(own)
                .filter(it -> it > MAX_STANDBYS.get(startup))
                .map(_ -> mustBe(STANDBYS, "less", MAX_STANDBYS, startup)))
        .or(() ->
            WARMUPS
                .in(own)
                .filter(it -> it > MAX_WARMUPS.get(startup))
                .map(_ -> mustBe(WARMUPS, "less", MAX_WARMUPS, startup)))
        .or(() ->
            TASK_OFFSET_INTERVAL_MS
                .in(own)
                .filter(it -> it < MIN_TASK_OFFSET_INTERVAL_MS.get(startup))
                .map(_ ->
                    mustBe(
                        TASK_OFFSET_INTERVAL_MS, "greater", MIN_TASK_OFFSET_INTERVAL_MS, startup)));
  }

  private static String mustBe(
      Setting<?> setting, String relation, Setting<Integer> limit, Map<String, String> startup) {
    return "%s must be %s than or equal to %d, the brokers' %s"
        .formatted(setting.key(), relation, limit.get(startup), limit.key());
  }
}
