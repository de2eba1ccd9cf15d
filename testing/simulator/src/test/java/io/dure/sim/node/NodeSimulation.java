package io.dure.sim.node;

import io.dure.sim.Simulation;
import io.dure.sim.Trace;
import java.util.Map;
import java.util.TreeMap;

/**
 * The simulation of complete nodes, used by the command line, the tests and the mutation runner.
 */
public final class NodeSimulation implements Simulation {
  @Override
  public String name() {
    return "nodes";
  }

  @Override
  public Stats run(long seed, Trace.Sink sink) {
    NodeWorld world = new NodeWorld(seed, sink, BudgetScenario.LIMITS);
    world.run();
    RunCounts counts = world.counts();
    TreeMap<String, Long> others =
        new TreeMap<>(
            Map.of(
                "batches acknowledged", counts.acknowledged,
                "log truncations", counts.truncations,
                "nodes killed", counts.kills,
                "power losses", counts.powerLosses,
                "flushes failed", counts.failedFlushes,
                "freezes", counts.freezes,
                "streams broken or blocked", counts.breaks + counts.blockedLinks,
                "deletions and compactions", counts.deletions + counts.compactions,
                "topics created", counts.topics,
                "reads", counts.reads));
    others.put("metadata voter changes", counts.voterChanges);
    others.put("reassignment requests", counts.reassignments);
    others.put("nodes drained or decommissioned", counts.brokerStateChanges);
    others.put("deleted topics restored", counts.restores);
    others.put("ACL changes", counts.aclChanges);
    others.put("controlled shutdowns", counts.shutdowns);
    others.put("address changes", (long) world.addresses().moves());
    others.put("forced partition recoveries", counts.recoveries);
    others.put("forced metadata recoveries", counts.metadataRecoveries);
    if (Switches.DAMAGED_DISKS) {
      others.put("disks damaged", counts.damagedDisks);
      others.put("stops caused by a damaged disk", counts.damagedStops);
    }
    return new Stats(
        world.scheduler().steps(),
        counts.committed,
        counts.elections,
        world.links().streams().messages(),
        world.nowMs(),
        others);
  }
}
