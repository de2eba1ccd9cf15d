package io.dure.config;

import static io.dure.config.Setting.Trait.CLUSTER_WIDE;
import static io.dure.config.Setting.Trait.DESCRIBED_IF_SET;
import static io.dure.config.Setting.Trait.RUNTIME_ONLY;
import static io.dure.config.ValueType.BOOLEAN;
import static io.dure.config.ValueType.LIST;
import static io.dure.config.ValueType.int32;
import static io.dure.config.ValueType.int64;

import java.util.List;

/**
 * The settings of the balancer, and the rate limits for new replicas.
 *
 * <p>The lists support APPEND and SUBTRACT, so that concurrent changes do not overwrite each other.
 */
public final class BalanceKeys {
  public static final Section KEYS = new Section("Balancing and throttling");

  public static final Setting<Boolean> BALANCE =
      KEYS.broker("balance.enable", BOOLEAN, "true")
          .with(CLUSTER_WIDE)
          .text("Enables automatic moves of replicas and leaders.");
  public static final Setting<Long> BALANCE_GRACE_MS =
      KEYS.broker("balance.grace.ms", int64(1_000).in("ms"), 600_000)
          .with(CLUSTER_WIDE)
          .text("The time after which an offline broker's replicas are recreated elsewhere.");
  public static final Setting<Integer> BALANCE_MOVES =
      KEYS.broker("balance.moves.per.broker", int32(1, 1_000), 4)
          .with(CLUSTER_WIDE)
          .text(
              "The number of concurrent moves to or from one broker, in addition to small ones that total at most 256 MiB.");
  public static final Setting<Integer> DISK_LIMIT =
      KEYS.broker("balance.disk.limit.percent", int32(10, 100), 80)
          .with(RUNTIME_ONLY, CLUSTER_WIDE)
          .text(
              "The disk usage up to which balancing adds replicas to a broker. Repairs may also use a quarter of the rest, and a broker sheds replicas beyond two fifths of it.");
  public static final Setting<Boolean> BALANCE_PLACED =
      KEYS.broker("balance.move.manually.placed", BOOLEAN, "false")
          .with(RUNTIME_ONLY, CLUSTER_WIDE)
          .text("Allows moving manually assigned replicas.");
  public static final Setting<List<String>> DRAINED =
      KEYS.broker("brokers.drained", LIST)
          .with(RUNTIME_ONLY, CLUSTER_WIDE)
          .text(
              "The IDs of brokers that keep their replicas, but get no leaderships or new"
                  + " replicas.");
  public static final Setting<List<String>> DECOMMISSIONED =
      KEYS.broker("brokers.decommissioned", LIST)
          .with(RUNTIME_ONLY, CLUSTER_WIDE)
          .text(
              "The IDs of brokers to empty. Each is unregistered once it is empty, stopped"
                  + " and not a voter.");
  public static final Setting<List<String>> LEADER_RACKS =
      KEYS.broker("leader.racks", LIST)
          .with(RUNTIME_ONLY, CLUSTER_WIDE)
          .text(
              "The racks for leaders, most preferred first. A partition is led in the"
                  + " first that has an in-sync replica, or else in any other.");
  public static final Setting<Long> COPY_RATE =
      KEYS.broker("replica.copy.bytes.per.second", int64(0), Long.MAX_VALUE)
          .with(RUNTIME_ONLY)
          .text(
              "The rate at which a broker sends data to another broker's new replicas. 0"
                  + " pauses this. Without a limit, the new replica's disk sets the pace.");
  public static final Setting<Long> LEADER_THROTTLE =
      KEYS.broker("leader.replication.throttled.rate", int64(0), Long.MAX_VALUE)
          .with(RUNTIME_ONLY, DESCRIBED_IF_SET)
          .text(
              "The bytes per second that a leader in leader.replication.throttled.replicas"
                  + " sends to new replicas.");
  public static final Setting<Long> FOLLOWER_THROTTLE =
      KEYS.broker("follower.replication.throttled.rate", int64(0), Long.MAX_VALUE)
          .with(RUNTIME_ONLY, DESCRIBED_IF_SET)
          .text(
              "The bytes per second that each leader sends to new replicas in"
                  + " follower.replication.throttled.replicas.");
  public static final Setting<Long> DIRECTORY_THROTTLE =
      KEYS.broker("replica.alter.log.dirs.io.max.bytes.per.second", int64(0), Long.MAX_VALUE)
          .with(RUNTIME_ONLY, DESCRIBED_IF_SET)
          .withoutEffect(
              "a broker has only one data directory and replicas never"
                  + " move between directories");

  private BalanceKeys() {}
}
