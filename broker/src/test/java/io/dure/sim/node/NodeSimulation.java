package io.dure.sim.node;

import io.dure.sim.Simulation;
import io.dure.sim.Trace;
import java.util.Map;
import java.util.TreeMap;

/** The simulation of whole nodes, as the command line, the tests and the sabotages run it. */
public final class NodeSimulation implements Simulation {
  @Override
  public String name() {
    return "nodes";
  }

  @Override
  public Figures run(long seed, Trace.Sink sink) {
    NodeWorld world = new NodeWorld(seed, sink);
    world.run();
    NodeWorld.Counts counts = world.counts();
    TreeMap<String, Long> others =
        new TreeMap<>(
            Map.of(
                "batches acknowledged", counts.acknowledged,
                "cuts of logs", counts.truncations,
                "nodes killed", counts.kills,
                "nodes without power", counts.powerCuts,
                "flushes failed", counts.failedFlushes,
                "freezes", counts.freezes,
                "streams broken or cut", counts.breaks + counts.cuts,
                "deletions and compactions", counts.deletions + counts.compactions,
                "topics made", counts.topics,
                "reads", counts.reads));
    others.put("changes of metadata voters", counts.voterChanges);
    others.put("wishes for other replicas", counts.reassignments);
    others.put("nodes drained or emptied", counts.restated);
    others.put("rights given or taken away", counts.rights);
    others.put("nodes told to stop", counts.stops);
    others.put("nodes at another address", (long) world.moves());
    others.put("partitions recovered by a person", counts.recoveries);
    others.put("metadata recovered by a person", counts.metadataRecoveries);
    if (Switches.DAMAGED_DISKS) {
      others.put("disks damaged", counts.damagedDisks);
      others.put("stops for a damaged disk", counts.damagedStops);
    }
    return new Figures(
        world.scheduler().steps(),
        counts.committed,
        counts.elections,
        world.messages(),
        world.nowMs(),
        others);
  }

  /** Runs a seed, and throws what it violates. For {@link io.dure.sim.SabotageMain}. */
  public static void check(long seed) {
    new NodeSimulation().run(seed, Trace.NOBODY);
  }
}
