package io.dure.bench;

import java.util.Arrays;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * The benchmark command line. Results are comparable only between systems in the same run on the
 * same machine.
 */
@Command(
    name = "./dev bench",
    description = "Runs benchmarks with the standard Kafka clients.",
    subcommands = {
      Compare.class,
      Main.Load.class,
      Cost.class,
      Mirroring.class,
      CommandLine.HelpCommand.class
    },
    synopsisSubcommandLabel = "(compare | load | cost | mirror)")
final class Main {
  static final Map<String, Object> ACKS_ALL = Map.of("acks", "all");

  private Main() {}

  public static void main(String[] args) {
    System.exit(
        new CommandLine(new Main())
            .setCaseInsensitiveEnumValuesAllowed(true)
            .execute(args.length == 0 ? new String[] {"help"} : args));
  }

  @Command(
      name = "load",
      mixinStandardHelpOptions = true,
      description = "Runs one workload against a running cluster.")
  static final class Load implements Callable<Integer> {
    @Option(
        names = {"-b", "--bootstrap"},
        defaultValue = "127.0.0.1:9092",
        description = "Bootstrap servers (default: ${DEFAULT-VALUE}).")
    String bootstrap = "";

    @Option(names = "--pids", split = ",", description = "Broker PIDs, for measuring CPU time.")
    Long[] pids = {};

    @Option(
        names = "--what",
        defaultValue = "produce",
        description = "Workload: produce, small or latency.")
    String what = "produce";

    @Option(
        names = "--seconds",
        defaultValue = "10",
        description = "Duration in seconds (default: ${DEFAULT-VALUE}).")
    int seconds = 10;

    @Option(
        names = "--size",
        defaultValue = "1024",
        description = "Record size in bytes (default: ${DEFAULT-VALUE}).")
    int size = 1_024;

    @Option(
        names = "--rate",
        defaultValue = "5000",
        description = "Records per second for the latency workload (default: ${DEFAULT-VALUE}).")
    int rate = 5_000;

    @Override
    public Integer call() throws Exception {
      var loads = new Workloads(new Clients(bootstrap), Arrays.asList(pids));
      Figures figures =
          switch (what) {
            case "produce" -> loads.produce("bench-produce", size, seconds, ACKS_ALL);
            case "small" -> loads.small("bench-small", 50, seconds);
            case "latency" -> loads.endToEnd("bench-latency", 6, rate, seconds);
            default ->
                throw new IllegalArgumentException("--what must be produce, small or latency");
          };
      System.out.println(Report.format(figures.values()));
      return 0;
    }
  }
}
