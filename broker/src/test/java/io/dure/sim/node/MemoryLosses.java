package io.dure.sim.node;

import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.base.TopicId;
import io.dure.config.TopicKeys;
import io.dure.runtime.partition.NodeProbe;
import io.dure.sim.SimRng;
import io.dure.sim.SimScheduler;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * In some of the runs with damaged disks, some topics have {@code durability=replicated}: their
 * records count as held while they are only in memory. So in these runs one machine at a time loses
 * its power, as disks are damaged one at a time, and nothing may be lost. Once all is healed, all
 * lose it at once: then no more of those topics may be lost than what nobody had flushed, of others
 * nothing, and no person is needed.
 */
final class MemoryLosses {
  private static final long LED_WITHIN_MS = 20_000;

  private final NodeWorld world;
  private final SimScheduler scheduler;
  private final SimRng rng;
  private final PermittedLosses losses;
  private final CommittedLogs committed;
  private final Durability durability;
  private final boolean on;
  private final Set<TopicId> topics = new HashSet<>();
  private boolean blackout;

  /**
   * @param possible whether one machine at a time may lose its power
   */
  MemoryLosses(
      NodeWorld world,
      SimScheduler scheduler,
      SimRng rng,
      PermittedLosses losses,
      CommittedLogs committed,
      Durability durability,
      boolean possible) {
    this.world = world;
    this.scheduler = scheduler;
    this.rng = rng;
    this.losses = losses;
    this.committed = committed;
    this.durability = durability;
    this.on = possible && (rng.below(3) == 0 || Switches.ALWAYS_IN_MEMORY);
  }

  boolean isOn() {
    return on;
  }

  /** Whether a machine may lose more than its process. */
  boolean isPowerCutAllowed(boolean damaged) {
    return !on || damaged || blackout;
  }

  /** The settings of a new topic. */
  Map<String, Optional<String>> configured(TopicId topic, Map<String, Optional<String>> configs) {
    if (!on || rng.below(3) == 0) {
      return configs;
    }
    topics.add(topic);
    var all = new HashMap<>(configs);
    all.put(TopicKeys.DURABILITY.key(), Optional.of(TopicKeys.REPLICATED));
    return all;
  }

  boolean isInMemory(PartitionId partition) {
    return topics.contains(partition.topic());
  }

  /** Returns whether it happened. */
  boolean run() {
    if (!on) {
      return false;
    }
    Healed.lasting(world).forEach(Producer::goOn);
    scheduler.runForMs(rng.between(1, 2_500));
    for (Producer producer : Healed.lasting(world)) {
      if (isInMemory(producer.partition())) {
        losses.permit(producer.partition(), flushedEnd(producer.partition()));
      }
    }
    blackout = true;
    world.say("all nodes lose power");
    for (NodeId node : world.nodes()) {
      world.bringDown(node, true);
      scheduler.afterMs(rng.between(1, 500), () -> world.bringUp(node));
    }
    blackout = false;
    world.until(
        "all is led again, without a person",
        LED_WITHIN_MS,
        () -> Healed.lasting(world).stream().allMatch(each -> world.isLed(each.partition())));
    world.clients().producers().forEach(Producer::drain);
    return true;
  }

  /**
   * Up to where a voter that has joined the newest epoch has flushed what is committed. A learner
   * may have flushed more, but no election waits for it.
   */
  private long flushedEnd(PartitionId partition) {
    var ends = new HashMap<Integer, Long>();
    for (NodeId node :
        world.newestImage().partition(partition).orElseThrow().votingSet().replicas()) {
      NodeProbe.each(
          world.sim(node).node(),
          replica -> {
            if (replica.partition().equals(partition)) {
              long end = Math.min(replica.log().flushedEnd(), replica.highWatermark());
              // The disk may have changed something that nobody has read since.
              long kept =
                  durability.flushedEnd(node, partition, committed.of(partition).before(end), end);
              ends.merge(replica.durablyJoined(), kept, Math::max);
            }
          });
    }
    return ends.entrySet().stream()
        .max(Map.Entry.comparingByKey())
        .map(Map.Entry::getValue)
        .orElse(0L);
  }
}
