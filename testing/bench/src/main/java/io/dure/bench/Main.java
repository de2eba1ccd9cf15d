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
      Backups.class,
      Tiering.class,
      Joining.class,
      DistantStore.class,
      Large.class,
      Sizes.class,
      RegistryLoads.class,
      ValidationLoads.class,
      LineCommands.class,
      CommandLine.HelpCommand.class
    },
    footer = "%nWithout clients: ./dev bench controller, and ./dev bench micro.",
    synopsisSubcommandLabel =
        "(compare | load | cost | mirror | backup | tiered | join | store | large | sizes | registry)")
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
    private static final String WORKLOADS =
        "produce, small, latency, encoded-produce, encoded-small, encoded-tail or encoded-fetch";
    private static final String ENCODED_TOPIC = "bench-encoded";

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
        description = "Workload: " + WORKLOADS + ".")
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

    @Option(
        names = "--mib",
        defaultValue = "2048",
        description =
            "Maximum MiB of record values that a pre-encoded workload writes (default:"
                + " ${DEFAULT-VALUE}).")
    long mib = 2_048;

    @Override
    public Integer call() throws Exception {
      var loads = new Workloads(new Clients(bootstrap), Arrays.asList(pids));
      var encoded = new EncodedLoads(new Clients(bootstrap), Arrays.asList(pids));
      Figures figures =
          switch (what) {
            case "produce" -> loads.produce("bench-produce", size, seconds, ACKS_ALL);
            case "small" -> loads.small("bench-small", 50, seconds);
            case "latency" -> loads.endToEnd("bench-latency", 6, rate, seconds);
            case "encoded-produce" -> encoded.produce(ENCODED_TOPIC, seconds, mib << 20, false);
            case "encoded-tail" -> encoded.produce(ENCODED_TOPIC, seconds, mib << 20, true);
            case "encoded-small" -> encoded.small("bench-encoded-small", seconds);
            case "encoded-fetch" -> {
              encoded.produce(ENCODED_TOPIC, seconds, mib << 20, false);
              yield encoded.fetch(ENCODED_TOPIC, seconds);
            }
            default -> throw new IllegalArgumentException("--what must be " + WORKLOADS);
          };
      System.out.println(Report.format(figures.values()));
      return 0;
    }
  }
}
