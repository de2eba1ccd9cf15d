package io.dure.sim;

import io.dure.sim.Simulation.Stats;
import io.dure.sim.backup.BackupSimulation;
import io.dure.sim.backup.TiersSimulation;
import io.dure.sim.combined.CombinedSimulation;
import io.dure.sim.compaction.CompactionSimulation;
import io.dure.sim.core.CoreSimulation;
import io.dure.sim.group.GroupSimulation;
import io.dure.sim.group.StreamsSimulation;
import io.dure.sim.mirror.MirrorSimulation;
import io.dure.sim.node.LivenessSimulation;
import io.dure.sim.node.NodeSimulation;
import io.dure.sim.queue.QueueSimulation;
import io.dure.sim.sites.SitesMain;
import io.dure.sim.sweep.SweepMain;
import io.dure.sim.txn.TxnSimulation;
import java.io.PrintStream;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiFunction;

/**
 * Entry point of {@code ./dev sim}. {@code --seeds N [--from S]} runs N seeds of every simulation;
 * {@code --level cores}, {@code nodes}, {@code liveness}, {@code groups}, {@code queues}, {@code
 * mirror}, {@code backup}, {@code tiers}, {@code combined}, {@code txn} or {@code compaction}
 * selects those of one level, {@code --only NAME} a single one. {@code --seed S} repeats one seed
 * with its trace. {@code --sabotage} runs {@link SabotageMain} with the other options, {@code
 * --sweep} runs {@link SweepMain}, and {@code --sites} {@link SitesMain}. Exit status 1 on a
 * violation.
 */
public final class SimMain {
  private static final int LAST_STEPS = 30;
  private static final long REPORT_INTERVAL_NS = 5_000_000_000L;
  private static final String OPTIONS =
      "--seeds N, --from S, --seed S, --level cores|nodes|liveness|groups|queues|mirror|backup|tiers|combined|txn|compaction|all, --only NAME";

  private record Named(String name, BiFunction<Long, Trace.Sink, Stats> runs)
      implements Simulation {
    @Override
    public Stats run(long seed, Trace.Sink sink) {
      return runs.apply(seed, sink);
    }
  }

  private SimMain() {}

  public static void main(String[] args) throws Exception {
    List<String> options = new ArrayList<>(List.of(args));
    if (options.remove("--sweep")) {
      SweepMain.main(options.toArray(String[]::new));
    }
    if (System.getProperty("dure.test.log") == null) {
      System.setProperty("dure.test.log", "OFF"); // the nodes log every fault
    }
    if (options.remove("--sites")) {
      SitesMain.printTable();
      System.exit(0);
    }
    if (options.remove("--sabotage")) {
      SabotageMain.main(options.toArray(String[]::new));
    }
    System.exit(run(args, System.out));
  }

  static int run(String[] args, PrintStream out) {
    long from = 0;
    long seeds = 1_000;
    boolean one = false;
    String only = "";
    String level = "all";
    if (args.length % 2 != 0) {
      out.println("Each option requires a value: " + OPTIONS);
      return args[0].equals("--help") ? 0 : 2;
    }
    for (int i = 0; i < args.length; i += 2) {
      switch (args[i]) {
        case "--seeds" -> seeds = Long.parseLong(args[i + 1]);
        case "--from" -> from = Long.parseLong(args[i + 1]);
        case "--only" -> only = args[i + 1];
        case "--level" -> level = args[i + 1];
        case "--seed" -> {
          from = Long.parseLong(args[i + 1]);
          seeds = 1;
          one = true;
        }
        default -> {
          out.println("unknown option " + args[i] + "; valid options: " + OPTIONS);
          return 2;
        }
      }
    }
    List<Simulation> wanted = new ArrayList<>();
    for (Simulation simulation : simulations(level)) {
      if (only.isEmpty() || only.equals(simulation.name())) {
        wanted.add(simulation);
      }
    }
    if (wanted.isEmpty()) {
      out.println(
          "no simulation "
              + only
              + " at level "
              + level
              + "; levels: cores, nodes, liveness, groups, queues, mirror, backup, tiers, combined, txn, compaction, all");
      return 2;
    }
    int status = 0;
    for (Simulation simulation : wanted) {
      status |= run(simulation, from, seeds, one ? out::println : Trace.DISCARD, out);
    }
    return status;
  }

  /** Returns the simulations of one level, or of all levels. */
  private static List<Simulation> simulations(String level) {
    List<Simulation> all = new ArrayList<>();
    if (level.equals("cores") || level.equals("all")) {
      all.addAll(CoreSimulation.all());
    }
    if (level.equals("nodes") || level.equals("all")) {
      all.add(new NodeSimulation());
    }
    if (level.equals("liveness") || level.equals("all")) {
      all.add(new LivenessSimulation());
    }
    if (level.equals("groups") || level.equals("all")) {
      all.add(new Named("consumer-groups", GroupSimulation::run));
      all.add(new Named("streams-groups", StreamsSimulation::run));
    }
    if (level.equals("queues") || level.equals("all")) {
      all.add(new QueueSimulation());
    }
    if (level.equals("mirror") || level.equals("all")) {
      all.add(new MirrorSimulation());
    }
    if (level.equals("backup") || level.equals("all")) {
      all.add(new BackupSimulation());
    }
    if (level.equals("tiers") || level.equals("all")) {
      all.add(new TiersSimulation());
    }
    if (level.equals("combined") || level.equals("all")) {
      all.add(new CombinedSimulation());
    }
    if (level.equals("txn") || level.equals("all")) {
      all.add(new TxnSimulation());
    }
    if (level.equals("compaction") || level.equals("all")) {
      all.add(new CompactionSimulation());
    }
    return all;
  }

  private static int run(
      Simulation simulation, long from, long seeds, Trace.Sink sink, PrintStream out) {
    long startedNs = System.nanoTime();
    Stats sum = Stats.NONE;
    long toldNs = startedNs;
    for (long seed = from; seed < from + seeds; seed++) {
      try {
        sum = sum.plus(simulation.run(seed, sink));
      } catch (RuntimeException | AssertionError e) {
        String what = e instanceof Violation ? e.getMessage() : e.toString();
        if (sink == Trace.DISCARD) {
          lastSteps(simulation, seed).forEach(out::println);
        }
        out.printf("%s: seed %d: VIOLATION: %s%n", simulation.name(), seed, what);
        out.printf("repeat with: ./dev sim --only %s --seed %d%n", simulation.name(), seed);
        if (!(e instanceof Violation)) {
          e.printStackTrace(out);
        }
        return 1;
      }
      long done = seed - from + 1;
      if (System.nanoTime() - toldNs > REPORT_INTERVAL_NS && done < seeds) {
        toldNs = System.nanoTime();
        out.printf(
            "%s: %,d of %,d seeds, %s%n", simulation.name(), done, seeds, simulation.summary(sum));
      }
    }
    double seconds = (System.nanoTime() - startedNs) / 1e9;
    out.printf(
        "%s: %,d seeds without a violation in %.1f s: %s%n",
        simulation.name(), seeds, seconds, simulation.summary(sum));
    simulation.details(sum).forEach(out::println);
    return 0;
  }

  /** Repeats the deterministic run of a seed and returns the end of its trace. */
  private static ArrayDeque<String> lastSteps(Simulation simulation, long seed) {
    var last = new ArrayDeque<String>();
    try {
      simulation.run(
          seed,
          line -> {
            last.add(line);
            if (last.size() > LAST_STEPS) {
              last.removeFirst();
            }
          });
    } catch (RuntimeException | AssertionError e) {
      return last;
    }
    last.add("(not reproduced: the run is not deterministic, which is a bug in the simulation)");
    return last;
  }
}
