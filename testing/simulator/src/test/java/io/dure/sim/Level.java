package io.dure.sim;

import io.dure.broker.group.TxnOffsetsSimulation;
import io.dure.sim.backup.BackupSimulation;
import io.dure.sim.backup.TiersSimulation;
import io.dure.sim.balance.DiskSimulation;
import io.dure.sim.balance.ManyMovesSimulation;
import io.dure.sim.balance.MoveSimulation;
import io.dure.sim.balance.TrafficSimulation;
import io.dure.sim.balance.WriteQueueSimulation;
import io.dure.sim.combined.CombinedSimulation;
import io.dure.sim.combined.SchemasWorld;
import io.dure.sim.compaction.CompactionSimulation;
import io.dure.sim.core.CoreSimulation;
import io.dure.sim.group.GroupSimulation;
import io.dure.sim.group.StreamsSimulation;
import io.dure.sim.history.HistorySimulation;
import io.dure.sim.mirror.MirrorSimulation;
import io.dure.sim.node.LivenessSimulation;
import io.dure.sim.node.NodeSimulation;
import io.dure.sim.queue.QueueSimulation;
import io.dure.sim.registry.RegistrySimulation;
import io.dure.sim.registry.ValidationSimulation;
import io.dure.sim.txn.TxnSimulation;
import java.util.List;

/**
 * The simulations of one subject.
 *
 * @param name the value of {@code --level}, and the directory of the level's mutation patches
 * @param weight the level's part of {@code --minutes}, relative to the other levels
 * @param patchSeeds the number of seeds within which a mutation patch must be caught
 */
public record Level(String name, int weight, int patchSeeds, List<Simulation> simulations) {
  static final List<Level> ALL =
      List.of(
          new Level("cores", 2, 20_000, CoreSimulation.all()),
          of("nodes", 4, new NodeSimulation()),
          of("liveness", 1, new LivenessSimulation()),
          of(
              "groups",
              1,
              Simulation.of("consumer-groups", GroupSimulation::run),
              Simulation.of("streams-groups", StreamsSimulation::run)),
          new Level("txn", 1, 8_000, List.of(new TxnSimulation())),
          of("offsets", 1, Simulation.of("offsets", TxnOffsetsSimulation::run)),
          of("compaction", 1, new CompactionSimulation()),
          of(
              "balance",
              1,
              Simulation.of("disks", DiskSimulation::run),
              Simulation.of("traffic", TrafficSimulation::run),
              Simulation.of("moves", MoveSimulation::run),
              Simulation.of("many-moves", ManyMovesSimulation::run)),
          of("writes", 1, Simulation.of("writes", WriteQueueSimulation::run)),
          of("queues", 2, new QueueSimulation()),
          of("registry", 1, Simulation.of("registry", RegistrySimulation::run)),
          of("validation", 1, Simulation.of("validation", ValidationSimulation::run)),
          of("mirror", 2, new MirrorSimulation()),
          of("backup", 3, new BackupSimulation()),
          of("tiers", 3, new TiersSimulation()),
          of("history", 4, new HistorySimulation()),
          of("schemas", 1, Simulation.of("schema-moves", SchemasWorld::run)),
          of("combined", 6, new CombinedSimulation()));

  static Level of(String name, int weight, Simulation... simulations) {
    return new Level(name, weight, 1_000, List.of(simulations));
  }

  /**
   * Runs a seed of a level or of one simulation, and throws on a violation. {@link SabotageMain}
   * calls this method in the class loader of a patch.
   */
  public static void check(String name, long seed) {
    simulationsOf(name).forEach(simulation -> simulation.run(seed, Trace.DISCARD));
  }

  /** Returns the simulations that have this name, or whose level has it. */
  static List<Simulation> simulationsOf(String name) {
    return ALL.stream()
        .flatMap(level -> (level.name.equals(name) ? level : level.only(name)).simulations.stream())
        .toList();
  }

  /** Returns this level without the simulations that have another name. */
  Level only(String simulation) {
    return new Level(
        name,
        weight,
        patchSeeds,
        simulations.stream().filter(each -> each.name().equals(simulation)).toList());
  }

  @Override
  public String toString() {
    List<String> names = simulations.stream().map(Simulation::name).toList();
    return names.equals(List.of(name)) ? name : name + " (" + String.join(", ", names) + ")";
  }
}
