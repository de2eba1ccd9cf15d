package io.dure.sim;

import io.dure.sim.sites.SitesMain;
import io.dure.sim.sweep.SweepMain;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/**
 * Entry point of {@code ./dev sim}, whose options {@link SimOptions} describes. The exit status is
 * 1 if a run fails, and 2 if the options are invalid.
 */
public final class SimMain {
  /** A seed takes seconds, even on a busy machine. */
  private static final Duration RUN_LIMIT = Duration.ofMinutes(5);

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
    System.exit(run(options));
  }

  private static int run(List<String> args) throws InterruptedException {
    if (args.contains("--help")) {
      System.out.print(SimOptions.usage(Level.ALL));
      return 0;
    }
    SimOptions options;
    try {
      options = SimOptions.parse(args, Level.ALL, new Random());
    } catch (IllegalArgumentException e) {
      System.err.println(e.getMessage() + "; see ./dev sim --help");
      return 2;
    }
    var report = new SimReport(System.out, System.getProperties());
    // An interrupted run also prints its results.
    Runtime.getRuntime().addShutdownHook(new Thread(report::printResults));
    new SimRunner(options, report, System::nanoTime, RUN_LIMIT).run();
    return report.failures() == 0 ? 0 : 1;
  }
}
