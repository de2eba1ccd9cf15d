package io.dure.bench;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.function.ToDoubleFunction;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * Measures the CPU time per thread that warm brokers need for a fixed amount of work. Several Dure
 * working trees can be compared with each other and with Apache Kafka. All stay up and take short
 * turns, so that background activity on the machine affects them equally.
 */
@Command(
    name = "cost",
    mixinStandardHelpOptions = true,
    description = "Measures broker CPU time per thread for a fixed amount of work.")
final class Cost implements Callable<Integer> {
  private static final double GIB = 1L << 30;
  private static final long MIB = 1L << 20;

  @Option(
      names = "--trees",
      split = ",",
      defaultValue = "here",
      description = "Dure working trees as NAME=DIR; here is this tree, and kafka is Apache Kafka.")
  List<String> trees = List.of();

  @Option(
      names = "--what",
      split = ",",
      defaultValue = "100,1024,small,fetch",
      description =
          "Workloads: a record size in bytes to produce, small for small requests, or fetch to"
              + " read the produced records.")
  List<String> what = List.of();

  @Option(
      names = "--nodes",
      defaultValue = "1",
      description = "Number of brokers (default: ${DEFAULT-VALUE}).")
  int nodes = 1;

  @Option(
      names = "--warm",
      defaultValue = "512",
      description = "MiB of record values for the warm-up (default: ${DEFAULT-VALUE}).")
  long warmMib = 512;

  @Option(
      names = "--mib",
      defaultValue = "64",
      description = "MiB of record values per round (default: ${DEFAULT-VALUE}).")
  long mib = 64;

  @Option(
      names = "--batch",
      defaultValue = "16384",
      description =
          "Batch size in bytes; a request has one batch for each of 6 partitions (default:"
              + " ${DEFAULT-VALUE}).")
  int batchBytes = 16_384;

  @Option(
      names = "--rounds",
      defaultValue = "9",
      description = "Number of rounds, each with one turn per system (default: ${DEFAULT-VALUE}).")
  int rounds = 9;

  @Option(
      names = {"-b", "--bootstrap"},
      description = "Measure a running single-broker cluster instead. Requires --pid.")
  String bootstrap = "";

  @Option(names = "--pid", description = "PID of the running broker.")
  long pid;

  @Option(names = "--dir", description = "Directory for broker data.")
  Path dir = Path.of(System.getProperty("java.io.tmpdir"));

  /** The number of small requests that take about as long as 1 MiB of large requests. */
  private static final int REQUESTS_PER_MIB = 150;

  private record Run(double perUnit, double perSecond, Figures figures) {}

  private record Subject(String name, String bootstrap, List<Long> pids) {}

  private interface Load {
    RawLoads.Done run(RawLoads loads, long mib) throws Exception;
  }

  private final Map<String, Map<String, List<Run>>> results = new LinkedHashMap<>();
  private final List<Cluster> clusters = new ArrayList<>();

  @Override
  public Integer call() throws Exception {
    if (!bootstrap.isEmpty()) {
      measureAll(List.of(new Subject("running", bootstrap, List.of(pid))));
      return 0;
    }
    Files.createDirectories(dir);
    Runtime.getRuntime().addShutdownHook(new Thread(this::closeAll));
    List<Subject> subjects = new ArrayList<>();
    for (String tree : trees) {
      subjects.add(start(tree));
    }
    measureAll(subjects);
    return 0;
  }

  private Subject start(String tree) throws Exception {
    String name = tree.contains("=") ? tree.substring(0, tree.indexOf('=')) : tree;
    var system = tree.equals("kafka") ? Cluster.System.KAFKA : Cluster.System.DURE;
    String home =
        tree.contains("=") ? tree.substring(name.length() + 1) : System.getenv("DURE_HOME");
    var cluster = new Cluster(system, nodes, dir, false, Optional.empty(), home);
    clusters.add(cluster);
    cluster.prepare();
    cluster.startAll();
    new Workloads(cluster.clients(), List.of()).untilFirstAck(System.nanoTime(), "first");
    return new Subject(name, cluster.bootstrap(), cluster.pids());
  }

  private void measureAll(List<Subject> subjects) throws Exception {
    for (String load : what) {
      switch (load) {
        case "small" ->
            measure(
                subjects,
                "50 producers, one record of 100 B each",
                "small",
                (loads, some) -> loads.small("small", 50, 100, some * REQUESTS_PER_MIB),
                true);
        case "fetch" ->
            measure(
                subjects,
                "fetch",
                "produce-" + what.getFirst(),
                (loads, some) -> loads.fetch("produce-" + what.getFirst(), some * MIB),
                false);
        default ->
            measure(
                subjects,
                "produce " + load + " B",
                "produce-" + load,
                (loads, some) ->
                    loads.produce("produce-" + load, Integer.parseInt(load), some * MIB),
                false);
      }
    }
    print(subjects.getFirst().name());
  }

  private void measure(
      List<Subject> subjects, String load, String topic, Load work, boolean perRequest)
      throws Exception {
    for (Subject subject : subjects) {
      LoadTopic.create(new Clients(subject.bootstrap()), topic);
      work.run(new RawLoads(subject.bootstrap(), batchBytes), warmMib);
    }
    for (int round = 0; round < rounds; round++) {
      for (Subject subject : subjects) {
        measureRound(subject, load, work, perRequest);
      }
    }
  }

  private void measureRound(Subject subject, String load, Load work, boolean perRequest)
      throws Exception {
    FreeMemory.prefault();
    ThreadStat before = ThreadStat.of(subject.pids());
    double processBefore = ProcStat.cpuSeconds(subject.pids());
    long startedNs = System.nanoTime();
    RawLoads.Done done = work.run(new RawLoads(subject.bootstrap(), batchBytes), mib);
    double took = (System.nanoTime() - startedNs) / 1e9;
    double process = ProcStat.cpuSeconds(subject.pids()) - processBefore;
    ThreadStat used = ThreadStat.of(subject.pids()).since(before);
    double units = perRequest ? done.requests() / 1e6 : done.valueBytes() / GIB;
    var figures = new Figures();
    used.cpuSeconds().entrySet().stream()
        .sorted(Map.Entry.<String, Double>comparingByValue().reversed())
        .limit(7)
        .filter(e -> e.getValue() > used.total() / 200)
        .forEach(e -> figures.put(e.getKey(), e.getValue() / units));
    figures
        .put("waits/request", used.waits() / (double) done.requests())
        .put("calls/request", used.calls() / (double) done.requests());
    double speed = (perRequest ? done.requests() : done.valueBytes() / 1e6) / took;
    results
        .computeIfAbsent(
            load + (perRequest ? ", CPU us/request" : ", CPU s/GiB"), _ -> new TreeMap<>())
        .computeIfAbsent(subject.name(), _ -> new ArrayList<>())
        .add(new Run(process / units, speed, figures));
    System.out.printf(
        "%s  %s: CPU %.2f %s (%s), %s %s/s%n",
        subject.name(),
        load,
        process / units,
        perRequest ? "us/request" : "s/GiB",
        Report.format(figures.values()),
        Report.number(speed),
        perRequest ? "requests" : "MB");
  }

  /**
   * Prints the results. The minimum is the cost without interference, and the median is the typical
   * cost.
   */
  private void print(String first) {
    System.out.println();
    System.out.println(
        "| workload | system | min | median | ratio to first | per second, median | thread:"
            + " median |");
    System.out.println("|---|---|---|---|---|---|---|");
    results.forEach((load, byName) ->
        byName.forEach((name, runs) ->
            System.out.printf(
                "| %s | %s | %.2f | %.2f | %.2f | %s | %s |%n",
                load,
                name,
                runs.stream().mapToDouble(Run::perUnit).min().orElse(Double.NaN),
                median(runs, Run::perUnit),
                median(runs, Run::perUnit) / median(byName.get(first), Run::perUnit),
                Report.number(median(runs, Run::perSecond)),
                Report.format(medians(runs)))));
  }

  private static Map<String, Double> medians(List<Run> runs) {
    Map<String, Double> medians = new LinkedHashMap<>();
    for (String figure : runs.getFirst().figures().values().keySet()) {
      medians.put(figure, median(runs, run -> run.figures().values().getOrDefault(figure, 0.0)));
    }
    return medians;
  }

  private static double median(List<Run> runs, ToDoubleFunction<Run> figure) {
    double[] sorted = runs.stream().mapToDouble(figure).sorted().toArray();
    return sorted.length == 0 ? Double.NaN : sorted[sorted.length / 2];
  }

  private void closeAll() {
    for (Cluster cluster : clusters) {
      try {
        cluster.close();
      } catch (IOException e) {
        System.err.println("could not clean up: " + e);
      }
    }
  }
}
