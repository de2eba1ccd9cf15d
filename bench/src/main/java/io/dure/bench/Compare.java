package io.dure.bench;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.regex.Pattern;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.Spec;

/**
 * The same loads for several systems. All run at once and have short turns, so that whatever else
 * the machine does troubles them alike.
 */
@Command(
    name = "compare",
    mixinStandardHelpOptions = true,
    description = "Starts the systems and measures them in turn.")
final class Compare implements Callable<Integer> {
  private static final Map<String, Object> LARGE_BATCHES =
      Map.of("acks", "all", "batch.size", 131_072, "linger.ms", 10);
  private static final Map<String, Object> LZ4 = Map.of("acks", "all", "compression.type", "lz4");

  /** The rows of {@code --short}. Apache Kafka alone needs minutes to fail over and restart. */
  private static final Pattern MAIN_ROWS =
      Pattern.compile("^50 producers|5000/s$|acks=all$|1 KB, acks=all, 128|consume");

  @Spec CommandSpec command;

  @Option(
      names = "--systems",
      split = ",",
      defaultValue = "dure,kafka",
      description =
          "Default ${DEFAULT-VALUE}. replicated is Dure with durability=replicated, NAME=FOLDER"
              + " another working tree of Dure.")
  List<String> systems = List.of();

  @Option(
      names = "--nodes",
      split = ",",
      defaultValue = "1,3",
      description = "Default ${DEFAULT-VALUE}.")
  List<Integer> nodes = List.of();

  @Option(
      names = "--what",
      split = ",",
      defaultValue =
          "startup,idle,produce,consume,small,latency,growth,partitions,failover,restart",
      description = "Default ${DEFAULT-VALUE}. There is also rest, which takes ten minutes.")
  List<String> what = List.of();

  @Option(
      names = "--only",
      defaultValue = "",
      description = "Only measurements whose name has this regular expression, such as lz4.")
  Pattern only = Pattern.compile("");

  @Option(
      names = "--short",
      description = "Short loads, little data; without --what or --only, the main rows alone.")
  boolean brief;

  @Option(
      names = "--seconds",
      defaultValue = "10",
      description = "Of each load in each turn (default ${DEFAULT-VALUE}).")
  int seconds = 10;

  @Option(
      names = "--runs",
      defaultValue = "1",
      description = "Turns that each system has with each load (default ${DEFAULT-VALUE}).")
  int runs = 1;

  @Option(
      names = "--warm",
      defaultValue = "8",
      description =
          "Seconds for each node of each load that warms a system up (default ${DEFAULT-VALUE}).")
  int warm = 8;

  @Option(names = "--flush", description = "Apache Kafka flushes every message, as Dure does.")
  boolean flush;

  @Option(
      names = "--tls",
      description = "Clients and brokers use TLS, with the same certificate for both systems.")
  boolean tls;

  @Option(
      names = "--dir",
      description = "Where the brokers' data goes (default: the temporary folder).")
  Path dir = Path.of(System.getProperty("java.io.tmpdir"));

  @Option(
      names = "--flame-graphs",
      paramLabel = "FOLDER",
      description = "Profiles brokers and client in the last turn of each load, which slows it.")
  Optional<Path> flameGraphs = Optional.empty();

  private Optional<Profiler> profiler = Optional.empty();

  private static final String REPLICATED = "replicated";

  private record Subject(String name, Cluster cluster) {
    /** For the processes that run now, as some loads start brokers again. */
    Workloads loads() {
      return new Workloads(cluster.clients(), cluster.pids());
    }
  }

  private interface Load {
    Figures run(Subject subject) throws Exception;
  }

  /** By measurement, then by system: the medians are taken at the end. */
  private final Map<String, Map<String, List<Map<String, Double>>>> results = new LinkedHashMap<>();

  @Override
  public Integer call() throws Exception {
    if (brief) {
      seconds = Math.min(seconds, 2);
      ParseResult given = command.commandLine().getParseResult();
      if (!given.hasMatchedOption("--what") && !given.hasMatchedOption("--only")) {
        only = MAIN_ROWS;
      }
    }
    Files.createDirectories(dir);
    if (flameGraphs.isPresent()) {
      profiler = Optional.of(new Profiler(flameGraphs.get()));
    }
    Optional<Tls> security = tls ? Optional.of(Tls.make(dir)) : Optional.empty();
    try {
      for (int count : nodes) {
        measure(count, security);
      }
    } finally {
      if (security.isPresent()) {
        security.get().delete();
      }
    }
    Report.print(results);
    return 0;
  }

  private void measure(int count, Optional<Tls> security) throws Exception {
    List<Subject> subjects = new ArrayList<>();
    try {
      for (String system : systems) {
        subjects.add(start(system, count, security));
      }
      load(subjects);
      for (Subject subject : subjects) {
        end(subject);
      }
    } finally {
      subjects.forEach(subject -> close(subject.cluster()));
    }
  }

  private Subject start(String system, int count, Optional<Tls> security) throws Exception {
    String name = system.contains("=") ? system.substring(0, system.indexOf('=')) : system;
    var program = system.equals("kafka") ? Cluster.System.KAFKA : Cluster.System.DURE;
    String home =
        system.contains("=") ? system.substring(name.length() + 1) : System.getenv("DURE_HOME");
    var cluster = new Cluster(program, count, dir, flush, security, home);
    if (system.equals(REPLICATED)) {
      cluster.with("-c", "durability=replicated");
    }
    Runtime.getRuntime().addShutdownHook(new Thread(() -> close(cluster)));
    cluster.prepare();
    long startedNs = System.nanoTime();
    cluster.startAll();
    double freshMs = new Workloads(cluster.clients(), List.of()).untilFirstAck(startedNs, "first");
    double freshCpu = ProcStat.cpuSeconds(cluster.pids());
    var subject = new Subject(name, cluster);
    if (what.contains("startup")) {
      note(
          subject,
          "start, fresh",
          new Figures().put("first ack ms", freshMs).put("CPU s", freshCpu));
    }
    if (what.contains("idle")) {
      Thread.sleep(2_000);
      note(subject, "idle", subject.loads().idle(5));
    }
    return subject;
  }

  private void load(List<Subject> subjects) throws Exception {
    for (Subject subject : subjects) {
      // Otherwise the first turns would measure the JIT compilers, also that of the clients.
      int warmSeconds = brief ? 3 : warm * subject.cluster().nodes();
      subject.loads().produce("warm-up", 1_024, warmSeconds, Main.ACKS_ALL);
      subject.loads().consume("warm-up");
      if (!brief) {
        subject.loads().endToEnd("paced-5000", 6, 5_000, warmSeconds);
      }
      sync();
    }
    for (Row row : rows()) {
      if (what.contains(row.what()) && only.matcher(row.name()).find()) {
        turns(subjects, row);
      }
    }
  }

  private record Row(String what, String name, Load load) {}

  private List<Row> rows() {
    var rows = new ArrayList<Row>();
    // Latencies come first: the machine has work with what the large loads leave.
    for (int producers : new int[] {50, 500}) {
      rows.add(
          new Row(
              "small",
              producers + " producers, 100 B, one by one",
              each -> each.loads().small("tiny", producers, seconds)));
    }
    for (int rate : new int[] {500, 5_000}) {
      rows.add(
          new Row(
              "latency",
              "end to end, " + rate + "/s",
              each -> each.loads().endToEnd("paced-" + rate, 6, rate, seconds)));
    }
    rows.add(
        new Row(
            "latency",
            "end to end, 5000/s to 300 partitions",
            each -> each.loads().endToEnd("paced-300", 300, 5_000, seconds)));
    produce(rows, "kb", 1_024, "1 KB, acks=all", Main.ACKS_ALL);
    produce(rows, "kb-one", 1_024, "1 KB, acks=1", Map.of("acks", "1"));
    produce(rows, "kb-big", 1_024, "1 KB, acks=all, 128 KiB batches", LARGE_BATCHES);
    produce(rows, "small", 100, "100 B, acks=all", Main.ACKS_ALL);
    produce(rows, "small-big", 100, "100 B, acks=all, 128 KiB batches", LARGE_BATCHES);
    produce(rows, "lz4", 1_024, "1 KB, acks=all, lz4", LZ4);
    rows.add(new Row("consume", "consume 1 KB", each -> each.loads().consume("warm-up")));
    if (what.contains("produce") && only.pattern().isEmpty()) {
      rows.add(new Row("consume", "consume 100 B", each -> each.loads().consume("small")));
    }
    for (int count : brief ? new int[] {10, 500} : new int[] {10, 1_000, 10_000}) {
      rows.add(
          new Row(
              "growth",
              "requests to " + count + " partitions in turn",
              each ->
                  new ManyPartitions(each.cluster()).requests(count, brief ? 10_000 : 300_000)));
    }
    for (int count : brief ? new int[] {500} : new int[] {1_000, 10_000}) {
      rows.add(
          new Row(
              "partitions",
              count + " partitions",
              each -> new ManyPartitions(each.cluster()).measure(count)));
    }
    rows.add(
        new Row(
            "rest",
            "10000 partitions at rest",
            each -> new ManyPartitions(each.cluster()).atRest(10_000)));
    // Prepared requests are sent without TLS.
    rows.removeIf(row -> tls && row.what().equals("growth"));
    return rows;
  }

  private void produce(
      List<Row> rows, String topic, int size, String name, Map<String, Object> settings) {
    rows.add(
        new Row(
            "produce",
            "produce " + name,
            each -> each.loads().produce(topic, size, seconds, settings)));
  }

  /**
   * Who begins changes, so that nobody always comes after the same other one. What a system leaves
   * in the page cache is written to the disk before the next turn, so that no other one waits for
   * it.
   */
  private void turns(List<Subject> subjects, Row row) throws Exception {
    for (int run = 0; run < runs; run++) {
      for (Subject subject : run % 2 == 0 ? subjects : subjects.reversed()) {
        if (row.what().equals("produce") && !brief) {
          FreeMemory.fetch();
        }
        boolean profiled = profiler.isPresent() && run == runs - 1;
        note(subject, row.name(), profiled ? profile(subject, row) : row.load().run(subject));
        sync();
      }
    }
  }

  private static void sync() throws IOException, InterruptedException {
    new ProcessBuilder("sync").start().waitFor();
  }

  private Figures profile(Subject subject, Row row) throws Exception {
    String title = subject.name() + " " + subject.cluster().nodes() + " " + row.name();
    List<Long> brokers = subject.cluster().pids();
    List<Long> client = List.of(ProcessHandle.current().pid());
    profiler.orElseThrow().start(brokers);
    profiler.orElseThrow().start(client);
    Figures figures = row.load().run(subject);
    profiler.orElseThrow().stop(client, title + " client");
    profiler.orElseThrow().stop(brokers, title);
    return figures;
  }

  private void end(Subject subject) throws Exception {
    Cluster cluster = subject.cluster();
    note(
        subject,
        "after the loads",
        new Figures().put("resident MB each", ProcStat.residentMb(cluster.pids())));
    var failures = new Failures(cluster);
    if (isWanted("failover") && cluster.nodes() > 1) {
      note(subject, "leader killed", failures.failover("failover", Failures.How.KILLED));
      note(subject, "leader frozen", failures.failover("failover", Failures.How.FROZEN));
    }
    if (isWanted("startup")) {
      cluster.killAll();
      long againNs = System.nanoTime();
      cluster.startAll();
      double againMs = new Workloads(cluster.clients(), List.of()).untilFirstAck(againNs, "first");
      note(subject, "start, after kill -9", new Figures().put("first ack ms", againMs));
    }
    if (isWanted("restart")) {
      double gib = brief ? 0.25 : 4;
      note(
          subject,
          "start, after kill -9 with %s GiB".formatted(gib),
          failures.restart("filled", gib));
    }
  }

  /** Whether what happens after the loads is measured. */
  private boolean isWanted(String each) {
    return what.contains(each) && only.pattern().isEmpty();
  }

  private void note(Subject subject, String name, Figures figures) {
    int count = subject.cluster().nodes();
    String measurement = count + (count == 1 ? " node, " : " nodes, ") + name;
    System.out.println(subject.name() + "  " + measurement + "  " + Report.told(figures.values()));
    results
        .computeIfAbsent(measurement, _ -> new LinkedHashMap<>())
        .computeIfAbsent(subject.name(), _ -> new ArrayList<>())
        .add(figures.values());
  }

  private static void close(Cluster cluster) {
    try {
      cluster.close();
    } catch (IOException | InterruptedException e) {
      System.err.println("could not clean up: " + e);
    }
  }
}
