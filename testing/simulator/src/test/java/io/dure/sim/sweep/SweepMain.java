package io.dure.sim.sweep;

import io.dure.sim.Violation;
import java.io.PrintStream;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Entry point of {@code ./dev sim --sweep}. The exit status is 1 after a violation and 2 after
 * invalid options.
 */
public final class SweepMain {
  private static final String USAGE =
      """
      ./dev sim --sweep [OPTIONS]  applies every single fault to the disk of one broker
        --history TEXT  only histories whose name contains TEXT; a name is WORKLOAD-ENDING
                        workloads: journaled, pair, flushed, direct, replicated, transactions,
                        compaction, tiered
                        endings: killed, rebooted, idle, stopped, rejoined, diverged
        --file TEXT     only files and directories whose path contains TEXT; % selects the
                        groups of files that are damaged together, such as replica-states%
        --fault KIND    only none, zero, flip, header, truncate, delete, restore or cache
        --sample N      only one in N cases
        --threads N     the default is the number of processors
        --case NAME     repeats one case with its trace; a failure prints the name\
      """;
  private static final Set<String> OPTIONS =
      Set.of("--history", "--file", "--fault", "--sample", "--threads", "--case");

  private SweepMain() {}

  public static void main(String[] args) {
    if (System.getProperty("dure.test.log") == null) {
      // The nodes log every fault, which is useful only in the trace of a single case.
      System.setProperty("dure.test.log", List.of(args).contains("--case") ? "WARN" : "OFF");
    }
    System.exit(run(List.of(args), System.out));
  }

  static int run(List<String> args, PrintStream out) {
    var options = new HashMap<String, String>();
    for (int i = 0; i < args.size(); i += 2) {
      if (!OPTIONS.contains(args.get(i)) || i + 1 == args.size()) {
        out.println(USAGE);
        return args.get(i).equals("--help") ? 0 : 2;
      }
      options.put(args.get(i), args.get(i + 1));
    }
    String name = options.get("--case");
    return name == null ? sweep(options, out) : repeat(name, out);
  }

  private static int sweep(Map<String, String> options, PrintStream out) {
    String sample = options.getOrDefault("--sample", "1");
    String threads =
        options.getOrDefault("--threads", "" + Runtime.getRuntime().availableProcessors());
    if (!Stream.of(sample, threads).allMatch(number -> number.matches("[1-9][0-9]{0,5}"))) {
      out.println("--sample and --threads must be positive numbers");
      return 2;
    }
    var selection =
        new Sweep.Selection(
            options.getOrDefault("--history", ""),
            options.getOrDefault("--file", ""),
            options.getOrDefault("--fault", ""),
            Integer.parseInt(sample));
    var report = new SweepReport(out);
    Sweep.run(selection, Integer.parseInt(threads), report);
    if (report.caseCount() == 0) {
      out.println("No case matches these options; see --help.");
      return 2;
    }
    report.printTable();
    return report.failures().isEmpty() ? 0 : 1;
  }

  private static int repeat(String name, PrintStream out) {
    Optional<History> history =
        History.all().stream().filter(each -> name.startsWith(each.name() + ":")).findFirst();
    try {
      Optional<Recording> recording = history.map(each -> HistoryRun.record(each, out::println));
      Optional<Fault> fault =
          recording.stream()
              .flatMap(each -> Faults.of(each).stream())
              .filter(each -> name.equals(history.orElseThrow().name() + ":" + each.name()))
              .findFirst();
      if (fault.isEmpty()) {
        out.println("Unknown case " + name);
        return 2;
      }
      boolean waits = UndetectableFaults.includes(recording.orElseThrow(), fault.get());
      CaseRun.run(recording.orElseThrow(), fault.get(), waits, out::println);
    } catch (RuntimeException | AssertionError e) {
      out.println("VIOLATION: " + SweepReport.describe(e));
      if (!(e instanceof Violation)) {
        e.printStackTrace(out);
      }
      return 1;
    }
    out.println(name + " passed");
    return 0;
  }
}
