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
              "Enables automatic balancing, which moves replicas and leaders onto new brokers"
                  + " and off brokers that are decommissioned or have failed.");
  public static final Setting<Long> BALANCE_GRACE_MS =
      KEYS.broker("balance.grace.ms", int64(1_000).in("ms"), 600_000)
          .with(CLUSTER_WIDE)
          .text(
              "The time that a broker may be offline before its replicas are recreated on"
                  + " other brokers.");
  public static final Setting<Integer> BALANCE_MOVES =
      KEYS.broker("balance.moves.per.broker", int32(1, 1_000), 4)
          .with(CLUSTER_WIDE)
          .text(
              "The maximum number of replicas that the balancer copies concurrently to or from"
                  + " one broker.");
  public static final Setting<Boolean> BALANCE_PLACED =
      KEYS.broker("balance.move.manually.placed", BOOLEAN, "false")
          .with(RUNTIME_ONLY, CLUSTER_WIDE)
          .text("Allows the balancer to move partitions whose replicas were assigned manually.");
  public static final Setting<Boolean> BALANCE_PLACED_LEGACY =
      KEYS.broker("balance.placed.by.hand", BOOLEAN, "false")
          .with(RUNTIME_ONLY, CLUSTER_WIDE)
          .text("A legacy alias of " + BALANCE_PLACED.key() + ".");
  public static final Setting<List<String>> DRAINED =
      KEYS.broker("brokers.drained", LIST)
          .with(RUNTIME_ONLY, CLUSTER_WIDE)
          .text(
              "The IDs of drained brokers. A drained broker keeps its replicas, but leads no"
                  + " partitions and is assigned no new replicas.");
  public static final Setting<List<String>> DECOMMISSIONED =
      KEYS.broker("brokers.decommissioned", LIST)
          .with(RUNTIME_ONLY, CLUSTER_WIDE)
          .text(
              "The IDs of decommissioned brokers. Their replicas are moved to other brokers."
                  + " A decommissioned broker is unregistered once it is empty and stopped, unless"
                  + " it is a voter of the metadata quorum.");
  public static final Setting<List<String>> LEADER_RACKS =
      KEYS.broker("leader.racks", LIST)
          .with(RUNTIME_ONLY, CLUSTER_WIDE)
          .requires(Feature.DURE_VERSION, 1)
          .text(
              "The racks in which partitions are led, most preferred first. A partition is led in"
                  + " the first of these racks that has an in-sync replica, and in an unlisted rack"
                  + " only if none has. By default, leaders are spread over all racks.");
  public static final Setting<Long> COPY_RATE =
      KEYS.broker("replica.copy.bytes.per.second", int64(0), 50 << 20)
          .with(RUNTIME_ONLY)
          .text(
              "The maximum rate, in bytes per second, at which a broker sends data to the new"
                  + " replicas on another broker. A value of 0 pauses the transfer.");
  public static final Setting<Long> LEADER_THROTTLE =
      KEYS.broker("leader.replication.throttled.rate", int64(0), Long.MAX_VALUE)
          .with(RUNTIME_ONLY, DESCRIBED_IF_SET)
          .text(
              "The maximum rate, in bytes per second, at which a leader sends data to new"
                  + " replicas of the partitions that list it in"
                  + " leader.replication.throttled.replicas.");
  public static final Setting<Long> FOLLOWER_THROTTLE =
      KEYS.broker("follower.replication.throttled.rate", int64(0), Long.MAX_VALUE)
          .with(RUNTIME_ONLY, DESCRIBED_IF_SET)
          .text(
              "The maximum rate, in bytes per second, at which each leader sends data to the"
                  + " new replicas listed in follower.replication.throttled.replicas.");
  public static final Setting<Long> DIRECTORY_THROTTLE =
      KEYS.broker("replica.alter.log.dirs.io.max.bytes.per.second", int64(0), Long.MAX_VALUE)
          .with(RUNTIME_ONLY, DESCRIBED_IF_SET)
          .withoutEffect(
              "a broker has only one data directory and replicas never"
                  + " move between directories");

  private BalanceKeys() {}
}
