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
 * Sets {@code durability=replicated} on some topics, in some of the runs with damaged disks. Their
 * records count as stored while they are only in memory, so in these runs only one machine at a
 * time loses power, just as only one disk at a time is damaged, and no data may be lost. After the
 * faults have ended, all machines lose power together. These topics may then lose only records that
 * no replica had flushed, other topics may lose nothing, and no operator action is required.
 */
final class PageCacheLossScenario {
  private static final long LEADER_TIMEOUT_MS = 20_000;

  private final NodeWorld world;
  private final SimScheduler scheduler;
  private final SimRng rng;
  private final PermittedLosses losses;
  private final CommittedLogs committed;
  private final DurabilityChecker durability;
  private final boolean enabled;
  private final Set<TopicId> topics = new HashSet<>();
  private boolean blackout;

  /**
   * Creates the scenario.
   *
   * @param possible whether one machine at a time may lose power
   */
  PageCacheLossScenario(
      NodeWorld world,
      SimScheduler scheduler,
      SimRng rng,
      PermittedLosses losses,
      CommittedLogs committed,
      DurabilityChecker durability,
      boolean possible) {
    this.world = world;
    this.scheduler = scheduler;
    this.rng = rng;
    this.losses = losses;
    this.committed = committed;
    this.durability = durability;
    this.enabled = possible && (rng.below(3) == 0 || Switches.ALWAYS_IN_MEMORY);
  }

  boolean isEnabled() {
    return enabled;
  }

  /** Returns true if a machine may lose power, rather than only its process. */
  boolean isPowerLossAllowed(boolean damaged) {
    return !enabled || damaged || blackout;
  }

  /** Returns the settings of a new topic. */
  Map<String, Optional<String>> configured(TopicId topic, Map<String, Optional<String>> configs) {
    if (!enabled || rng.below(3) == 0) {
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

  /** Runs the scenario. Returns true if it is enabled in this run. */
  boolean run() {
    if (!enabled) {
      return false;
    }
    ConvergenceCheck.activeProducers(world).forEach(Producer::resume);
    scheduler.runForMs(rng.between(1, 2_500));
    for (Producer producer : ConvergenceCheck.activeProducers(world)) {
      if (isInMemory(producer.partition())) {
        losses.permit(producer.partition(), flushedEnd(producer.partition()));
      }
    }
    blackout = true;
    world.log("all nodes lose power");
    world.counts().scenarios.count(RunCounts.Scenario.PAGE_CACHES_LOST);
    for (NodeId node : world.nodes()) {
      world.processes().bringDown(node, true);
      scheduler.afterMs(rng.between(1, 500), () -> world.processes().bringUp(node));
    }
    blackout = false;
    world.await(
        "all partitions have leaders without operator action",
        LEADER_TIMEOUT_MS,
        () ->
            ConvergenceCheck.activeProducers(world).stream()
                .allMatch(each -> world.cluster().hasLeader(each.partition())));
    world.clients().producers().forEach(Producer::drain);
    return true;
  }

  /**
   * Returns the offset up to which a voter in the newest joined epoch has flushed the committed
   * records. A learner may have flushed more, but no election waits for it.
   */
  private long flushedEnd(PartitionId partition) {
    var ends = new HashMap<Integer, Long>();
    for (NodeId node :
        world.cluster().newestImage().partition(partition).orElseThrow().votingSet().replicas()) {
      NodeProbe.each(
          world.cluster().sim(node).node(),
          replica -> {
            if (replica.partition().equals(partition)) {
              long end = Math.min(replica.log().flushedEnd(), replica.highWatermark());
              // The disk may have corrupted data that has not been read since.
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
