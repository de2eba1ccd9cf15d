package io.dure.bench;

import java.util.Arrays;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** The bench's command line. Figures of one machine in one run: compare systems, not runs. */
@Command(
    name = "./dev bench",
    description = "Loads over the ordinary Kafka clients.",
    subcommands = {Compare.class, Main.Load.class, Cost.class, CommandLine.HelpCommand.class},
    synopsisSubcommandLabel = "(compare | load | cost)")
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
      description = "One load against a running cluster.")
  static final class Load implements Callable<Integer> {
    @Option(
        names = {"-b", "--bootstrap"},
        defaultValue = "127.0.0.1:9092",
        description = "Default ${DEFAULT-VALUE}.")
    String bootstrap = "";

    @Option(
        names = "--pids",
        split = ",",
        description = "The brokers' processes, for their processor time.")
    Long[] pids = {};

    @Option(names = "--what", defaultValue = "produce", description = "produce, small or latency.")
    String what = "produce";

    @Option(names = "--seconds", defaultValue = "10", description = "Default ${DEFAULT-VALUE}.")
    int seconds = 10;

    @Option(
        names = "--size",
        defaultValue = "1024",
        description = "Bytes of a record (default ${DEFAULT-VALUE}).")
    int size = 1_024;

    @Option(
        names = "--rate",
        defaultValue = "5000",
        description = "Records/s of latency (default ${DEFAULT-VALUE}).")
    int rate = 5_000;

    @Override
    public Integer call() throws Exception {
      var loads = new Workloads(new Clients(bootstrap), Arrays.asList(pids));
      Figures figures =
          switch (what) {
            case "produce" -> loads.produce("bench-produce", size, seconds, ACKS_ALL);
            case "small" -> loads.small("bench-small", 50, seconds);
            case "latency" -> loads.endToEnd("bench-latency", 6, rate, seconds);
            default -> throw new IllegalArgumentException("--what takes produce, small or latency");
          };
      System.out.println(Report.told(figures.values()));
      return 0;
    }
  }
}
