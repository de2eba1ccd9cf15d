package io.dure.sim.node;

import io.dure.sim.Simulation;
import io.dure.sim.Trace;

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
    var others = counts.faults();
    others.putAll(counts.scenarios.byName());
    others.put("batches acknowledged", counts.acknowledged);
    others.put("log truncations", counts.truncations);
    others.put("deletions", counts.deletions);
    others.put("compactions", counts.compactions);
    others.put("replicas failed", counts.failedReplicas);
    others.put("topics created", counts.topics);
    others.put("reads", counts.reads);
    others.put("metadata voter changes", counts.voterChanges);
    others.put("reassignment requests", counts.reassignments);
    others.put("nodes drained or decommissioned", counts.brokerStateChanges);
    others.put("deleted topics restored", counts.restores);
    others.put("ACL changes", counts.aclChanges);
    others.put("address changes", (long) world.addresses().moves());
    others.put("replicas that continued alone", counts.soleVoters);
    others.put("forced partition recoveries", counts.recoveries);
    others.put("forced metadata recoveries", counts.metadataRecoveries);
    if (Switches.DAMAGED_DISKS) {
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
