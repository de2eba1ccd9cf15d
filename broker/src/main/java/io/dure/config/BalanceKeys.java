package io.dure.config;

import static io.dure.config.Setting.Trait.CLUSTER_WIDE;
import static io.dure.config.Setting.Trait.DESCRIBED_IF_SET;
import static io.dure.config.Setting.Trait.RUNTIME_ONLY;
import static io.dure.config.ValueType.BOOLEAN;
import static io.dure.config.ValueType.LIST;
import static io.dure.config.ValueType.int32;
import static io.dure.config.ValueType.int64;

import java.util.List;

/** The settings of the balancer, and the rate limits for new replicas. */
public final class BalanceKeys {
  public static final Section KEYS = new Section("Balancing and throttling");

  public static final Setting<Boolean> BALANCE =
      KEYS.broker("balance.enable", BOOLEAN, "true")
          .with(CLUSTER_WIDE)
          .text(
              "Whether copies and leaders are moved without being asked for: onto new"
                  + " brokers, off those that leave or died.");
  public static final Setting<Long> BALANCE_GRACE_MS =
      KEYS.broker("balance.grace.ms", int64(1_000).in("ms"), 600_000)
          .with(CLUSTER_WIDE)
          .text(
              "How long a broker may be offline before its replicas are recreated on other brokers.");
  public static final Setting<Integer> BALANCE_MOVES =
      KEYS.broker("balance.moves.per.broker", int32(1, 1_000), 4)
          .with(CLUSTER_WIDE)
          .text("Copies that the balancer has made on one broker, or by one, at a time.");
  public static final Setting<Boolean> BALANCE_PLACED =
      KEYS.broker("balance.move.manually.placed", BOOLEAN, "false")
          .with(RUNTIME_ONLY, CLUSTER_WIDE)
          .text(
              "Whether the balancer also moves partitions whose replicas were assigned"
                  + " manually.");
  public static final Setting<Boolean> BALANCE_PLACED_BY_HAND =
      KEYS.broker("balance.placed.by.hand", BOOLEAN, "false")
          .with(RUNTIME_ONLY, CLUSTER_WIDE)
          .text("The older name of " + BALANCE_PLACED.key() + ".");
  public static final Setting<List<String>> DRAINED =
      KEYS.broker("brokers.drained", LIST)
          .with(RUNTIME_ONLY, CLUSTER_WIDE)
          .text(
              "Numbers of brokers that lead nothing and are given nothing, while they keep"
                  + " their copies.");
  public static final Setting<List<String>> DECOMMISSIONED =
      KEYS.broker("brokers.decommissioned", LIST)
          .with(RUNTIME_ONLY, CLUSTER_WIDE)
          .text(
              "Numbers of brokers whose copies move to others; once empty and stopped they"
                  + " are forgotten, unless they vote for the controller.");
  public static final Setting<Long> COPY_RATE =
      KEYS.broker("replica.copy.bytes.per.second", int64(0), 50 << 20)
          .with(RUNTIME_ONLY)
          .text(
              "Bytes per second that a broker sends to another one's new replicas; 0 stops"
                  + " them.");
  public static final Setting<Long> LEADER_THROTTLE =
      KEYS.broker("leader.replication.throttled.rate", int64(0), Long.MAX_VALUE)
          .with(RUNTIME_ONLY, DESCRIBED_IF_SET)
          .text(
              "Bytes per second that a leader sends to new replicas of partitions that name"
                  + " it as throttled.");
  public static final Setting<Long> FOLLOWER_THROTTLE =
      KEYS.broker("follower.replication.throttled.rate", int64(0), Long.MAX_VALUE)
          .with(RUNTIME_ONLY, DESCRIBED_IF_SET)
          .text(
              "Bytes per second that each leader sends to new replicas that are named as"
                  + " throttled.");
  public static final Setting<Long> FOLDER_THROTTLE =
      KEYS.broker("replica.alter.log.dirs.io.max.bytes.per.second", int64(0), Long.MAX_VALUE)
          .with(RUNTIME_ONLY, DESCRIBED_IF_SET)
          .text("Without effect: a broker has one folder, so no replica moves between two.");

  private BalanceKeys() {}
}
