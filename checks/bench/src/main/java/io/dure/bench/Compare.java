package io.dure.bench;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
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
 * Runs the same workloads against several systems. All systems stay up and take short turns, so
 * that background activity on the machine affects them equally.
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
      Pattern.compile("^50 producers|5000/s$|acks=all$|1 KB, acks=all, 128|consume 1 KB");

  /** The rows of {@code --write-path}. */
  private static final Pattern WRITE_PATH_ROWS =
      Pattern.compile("^pre-encoded (small|produce$)|5000/s$|1 KB, acks=all($|, 128)");

  @Spec CommandSpec command;

  @Option(
      names = "--systems",
      split = ",",
      defaultValue = "dure,kafka",
      description =
          "Systems to compare (default: ${DEFAULT-VALUE}). replicated is Dure with"
              + " durability=replicated; NAME=DIR is another Dure working tree.")
  List<String> systems = List.of();

  @Option(
      names = "--nodes",
      split = ",",
      defaultValue = "1,3",
      description = "Cluster sizes (default: ${DEFAULT-VALUE}).")
  List<Integer> nodes = List.of();

  @Option(
      names = "--what",
      split = ",",
      defaultValue =
          "startup,idle,encoded,produce,consume,small,latency,growth,partitions,failover,restart",
      description =
          "Workloads to run (default: ${DEFAULT-VALUE}). Also available: queue and keyed, which"
              + " measure share groups; backlog, which measures producers during a large read;"
              + " first-writes, which creates 10,000 partitions and writes to each;"
              + " loops, which compares Dure's event loops;"
              + " and rest, which measures idle partitions and takes ten minutes.")
  List<String> what = List.of();

  @Option(
      names = "--only",
      defaultValue = "",
      description =
          "Run only the measurements whose name matches this regular expression, such as lz4.")
  Pattern only = Pattern.compile("");

  @Option(
      names = "--short",
      description =
          "Use short runs and little data, and skip the JIT warm-up. Not suitable for"
              + " publication. Without --what or --only, runs only the main measurements.")
  boolean brief;

  @Option(
      names = "--write-path",
      description =
          "Run only the main measurements of the write path: pre-encoded requests, the Java"
              + " producer with 1 KB records, and latency at 5,000 records per second.")
  boolean writePath;

  @Option(
      names = "--mib",
      defaultValue = "2048",
      description =
          "Maximum MiB that a turn of the encoded workload writes, counting all replicas"
              + " (default: ${DEFAULT-VALUE}).")
  long mib = 2_048;

  @Option(
      names = "--backlog-mib",
      defaultValue = "10240",
      description = "MiB of record values in the backlog workload (default: ${DEFAULT-VALUE}).")
  long backlogMib = 10_240;

  @Option(
      names = "--seconds",
      defaultValue = "10",
      description = "Duration of each workload per turn, in seconds (default: ${DEFAULT-VALUE}).")
  int seconds = 10;

  @Option(
      names = "--runs",
      defaultValue = "1",
      description = "Number of turns per system and workload (default: ${DEFAULT-VALUE}).")
  int runs = 1;

  @Option(
      names = "--warm",
      defaultValue = "8",
      description =
          "Initial warm-up in seconds per broker (default: ${DEFAULT-VALUE}). Each workload"
              + " is then repeated until the JIT compilers use less than 5%% of the brokers' CPU"
              + " time.")
  int warm = 8;

  @Option(
      names = "--warm-limit",
      paramLabel = "SECONDS",
      description =
          "Repeat no turn after the command has run for this long. Later turns count even if the"
              + " JIT compilers are busy, so check their share in the results.")
  long warmLimit = Long.MAX_VALUE;

  private final long commandStartNs = System.nanoTime();

  @Option(
      names = "--loops",
      paramLabel = "N",
      description = "Number of Dure's event loops (default: as the broker chooses).")
  Optional<Integer> loops = Optional.empty();

  @Option(names = "--flush", description = "Make Apache Kafka flush every record, as Dure does.")
  boolean flush;

  @Option(
      names = "--tls",
      description = "Use TLS for clients and brokers, with the same certificate for both systems.")
  boolean tls;

  @Option(
      names = "--dir",
      description = "Directory for broker data (default: the temporary directory).")
  Path dir = Path.of(System.getProperty("java.io.tmpdir"));

  @Option(
      names = "--flame-graphs",
      paramLabel = "DIR",
      description =
          "Profile the brokers and the client in the last turn of each workload, which slows it"
              + " down.")
  Optional<Path> flameGraphs = Optional.empty();

  private Optional<Profiler> profiler = Optional.empty();

  /** The machine's rates, measured again for each cluster size. */
  private MachineFloor floor = new MachineFloor();

  /** The results of {@link #floor}, in the form of {@link #results}. */
  private final Map<String, Map<String, List<Map<String, Double>>>> floors = new LinkedHashMap<>();

  /** The number of completed turns across all systems and workloads. */
  private int turn;

  private static final String REPLICATED = "replicated";
  private static final String ENCODED_PRODUCE = "pre-encoded produce";

  private record Subject(String name, Cluster cluster) {
    /** Returns workloads for the current broker processes, since some workloads restart brokers. */
    Workloads loads() {
      return new Workloads(cluster.clients(), cluster.pids());
    }

    EncodedLoads encoded() {
      return new EncodedLoads(cluster.clients(), cluster.pids());
    }

    int replicas() {
      return Math.min(3, cluster.nodes());
    }
  }

  private interface Step {
    void run(Subject subject) throws Exception;
  }

  private interface Load {
    Figures run(Subject subject) throws Exception;
  }

  /** The results by measurement and system. Medians are computed at the end. */
  private final Map<String, Map<String, List<Map<String, Double>>>> results = new LinkedHashMap<>();

  @Override
  public Integer call() throws Exception {
    if (brief) {
      seconds = Math.min(seconds, 2);
      mib = Math.min(mib, 512);
      backlogMib = Math.min(backlogMib, 1_024);
      ParseResult given = command.commandLine().getParseResult();
      if (!given.hasMatchedOption("--what") && !given.hasMatchedOption("--only")) {
        only = MAIN_ROWS;
      }
    }
    if (writePath) {
      what = List.of("encoded", "produce", "latency");
      only = WRITE_PATH_ROWS;
    }
    Files.createDirectories(dir);
    if (flameGraphs.isPresent()) {
      profiler = Optional.of(new Profiler(flameGraphs.get()));
    }
    Optional<Tls> security = tls ? Optional.of(Tls.generate(dir)) : Optional.empty();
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
    if (!floors.isEmpty()) {
      Report.print(floors);
    }
    return 0;
  }

  private void measure(int count, Optional<Tls> security) throws Exception {
    List<Subject> subjects = new ArrayList<>();
    try {
      for (String system : systems) {
        subjects.add(start(system, count, security));
      }
      if (!brief && wantedRows().stream().anyMatch(row -> row.what().equals("encoded"))) {
        // The brokers' heaps and the topics that are kept take memory as well.
        FreeMemory.retain(3 * (mib << 20));
      }
      load(subjects);
      for (Subject subject : subjects) {
        end(subject);
      }
      if (isWanted("restart", "restart")) {
        restarts(subjects);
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
    loops.ifPresent(number -> cluster.with("-c", "num.network.threads=" + number));
    Runtime.getRuntime().addShutdownHook(new Thread(() -> close(cluster)));
    cluster.prepare();
    long startedNs = System.nanoTime();
    cluster.startAll();
    double freshMs = new Workloads(cluster.clients(), List.of()).untilFirstAck(startedNs, "first");
    double freshCpu = ProcStat.cpuSeconds(cluster.pids());
    var subject = new Subject(name, cluster);
    if (what.contains("startup")) {
      record(
          subject,
          "start, fresh",
          new Figures().put("first ack ms", freshMs).put("CPU s", freshCpu));
    }
    if (what.contains("idle")) {
      Thread.sleep(2_000);
      record(subject, "idle", subject.loads().idle(5));
    }
    return subject;
  }

  private void load(List<Subject> subjects) throws Exception {
    for (Subject subject : subjects) {
      // Otherwise the first turns would measure JIT compilation in the brokers and the clients.
      int warmSeconds = brief ? 3 : warm * subject.cluster().nodes();
      subject.loads().produce("warm-up", 1_024, warmSeconds, Main.ACKS_ALL);
      subject.loads().consume("warm-up", 0);
      subject.cluster().clients().deleteTopic("warm-up");
      Leftovers.sync();
    }
    for (Row row : wantedRows()) {
      if (row.name().equals(ENCODED_PRODUCE)) {
        measureFloor(subjects.getFirst());
      }
      turns(subjects, row);
    }
  }

  private void measureFloor(Subject subject) throws Exception {
    floor = new MachineFloor();
    for (int run = 0; run < (brief ? 1 : 3); run++) {
      Leftovers.await();
      floor.measure(dir);
    }
    Leftovers.await();
    floor
        .runs()
        .forEach((probe, all) -> floors.put(measurement(subject, probe), Map.of("machine", all)));
  }

  /** A measurement. {@code before} runs once for each system, {@code after} after every turn. */
  private record Row(String what, String name, Step before, Load load, Step after) {
    Row(String what, String name, Load load) {
      this(what, name, _ -> {}, load, _ -> {});
    }

    /** Whether the load runs for {@code --seconds}, so that its turns can be repeated. */
    boolean isSteady() {
      return List.of("encoded", "small", "latency", "produce", "consume", "queue", "loops")
          .contains(what);
    }
  }

  private List<Row> wantedRows() {
    return rows().stream().filter(row -> isWanted(row.what(), row.name())).toList();
  }

  private List<Row> rows() {
    var rows = new ArrayList<Row>();
    // This load warms up the brokers' request path fastest.
    rows.add(
        new Row(
            "encoded",
            "pre-encoded small requests",
            _ -> {},
            each -> each.encoded().small("encoded-" + turn, seconds),
            each -> each.cluster().clients().deleteTopic("encoded-" + turn)));
    // Measure latencies first, because the large workloads leave background work behind.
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
    encoded(rows);
    produce(rows, "kb", 1_024, "1 KB, acks=all", Main.ACKS_ALL);
    produce(rows, "kb-one", 1_024, "1 KB, acks=1", Map.of("acks", "1"));
    produce(rows, "kb-big", 1_024, "1 KB, acks=all, 128 KiB batches", LARGE_BATCHES);
    produce(rows, "small", 100, "100 B, acks=all", Main.ACKS_ALL);
    produce(rows, "small-big", 100, "100 B, acks=all, 128 KiB batches", LARGE_BATCHES);
    produce(rows, "lz4", 1_024, "1 KB, acks=all, lz4", LZ4);
    consume(rows, 1_024, "1 KB");
    consume(rows, 100, "100 B");
    rows.add(
        new Row(
            "backlog",
            "producer beside a reader of " + backlogMib + " MiB",
            each -> new ColdRead(each.cluster(), seconds, !brief).measure(backlogMib << 20, turn)));
    // Apache Kafka reads less from its log with the smaller limit.
    drain(rows, "fetch.max.bytes 128 KiB", Map.of("fetch.max.bytes", 128 << 10));
    drain(rows, "default settings", Map.of());
    rows.add(
        new Row(
            "queue",
            "share group, keeping up with " + QueueFlow.RECORDS_PER_SECOND + " records/s",
            _ -> {},
            each -> new QueueFlow(each.cluster(), "flow-" + turn).run(seconds),
            each -> each.cluster().clients().deleteTopic("flow-" + turn)));
    rows.add(
        new Row(
            "keyed",
            "share group, 1 partition, 1000 keys, 10 ms per record",
            each -> new KeyedQueue(each.cluster(), seconds).fill(),
            each -> new KeyedQueue(each.cluster(), seconds).measure("keyed-" + turn),
            _ -> {}));
    for (int count : brief ? new int[] {10, 500} : new int[] {10, 1_000, 10_000}) {
      rows.add(
          new Row(
              "growth",
              "requests to " + count + " partitions in turn",
              each ->
                  new ManyPartitions(each.cluster()).requests(count, brief ? 10_000 : 300_000)));
    }
    rows.add(
        new Row(
            "first-writes",
            "first writes to a new topic",
            _ -> {},
            each -> new FirstWrites(each.cluster(), "new-" + turn, brief ? 500 : 10_000).measure(),
            each -> new ManyPartitions(each.cluster()).delete("new-" + turn)));
    rows.add(
        new Row(
            "first-writes",
            "first writes after kill -9",
            _ -> {},
            each ->
                new FirstWrites(each.cluster(), "new-" + turn, brief ? 500 : 10_000)
                    .measureRestart(),
            each -> new ManyPartitions(each.cluster()).delete("new-" + turn)));
    rows.add(
        new Row(
            "loops",
            "32 producers, 96 partitions",
            _ -> {},
            each -> new LoopBalance(each.cluster(), "loops-" + turn).measure(seconds),
            each -> each.cluster().clients().deleteTopic("loops-" + turn)));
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
            each -> new ManyPartitions(each.cluster()).measureIdle(10_000)));
    // Prepared requests are sent without TLS.
    rows.removeIf(
        row -> tls && List.of("growth", "encoded", "backlog", "first-writes").contains(row.what()));
    return rows;
  }

  private void drain(List<Row> rows, String name, Map<String, Object> settings) {
    rows.add(
        new Row(
            "queue",
            "share group, backlog of 100 B records, " + name,
            each -> new QueueBacklog(each.cluster(), brief).fill(),
            each ->
                new QueueBacklog(each.cluster(), brief).drain("drain-" + turn, settings, seconds),
            _ -> {}));
  }

  private void encoded(List<Row> rows) {
    Step delete = each -> each.cluster().clients().deleteTopic("encoded-" + turn);
    Load produce = each -> floor.addDiskShares(encodedProduce(each, false), each.replicas());
    Load withTail = each -> encodedProduce(each, true);
    rows.add(new Row("encoded", ENCODED_PRODUCE, _ -> {}, produce, delete));
    rows.add(
        new Row("encoded", ENCODED_PRODUCE + " with a tail reader", _ -> {}, withTail, delete));
    rows.add(
        new Row(
            "encoded",
            "pre-encoded fetch",
            each -> {
              each.encoded().produce("encoded", seconds, (mib << 20) / 4, false);
              // The first read may come from disk.
              try (var reader = new TopicReader(each.cluster().clients(), "encoded")) {
                reader.readToEnd();
              }
            },
            each -> each.encoded().fetch("encoded", seconds),
            _ -> {}));
  }

  private Figures encodedProduce(Subject subject, boolean tailReader) throws Exception {
    long valueBytes = (mib << 20) / subject.replicas();
    return subject.encoded().produce("encoded-" + turn, seconds, valueBytes, tailReader);
  }

  private void produce(
      List<Row> rows, String topic, int size, String name, Map<String, Object> settings) {
    // Each turn uses a new topic and deletes it, so that any number of turns fits on the disk.
    rows.add(
        new Row(
            "produce",
            "produce " + name,
            _ -> {},
            each ->
                RequestStages.of(
                    each.cluster(),
                    () -> each.loads().produce(topic + "-" + turn, size, seconds, settings)),
            each -> each.cluster().clients().deleteTopic(topic + "-" + turn)));
  }

  private void consume(List<Row> rows, int size, String name) {
    String topic = "read-" + size;
    rows.add(
        new Row(
            "consume",
            "consume " + name,
            each -> each.loads().produce(topic, size, Math.min(seconds, 5), Main.ACKS_ALL),
            each -> each.loads().consume(topic, seconds),
            _ -> {}));
  }

  /**
   * Runs the turns in alternating order, so that no system always follows the same other system.
   */
  private void turns(List<Subject> subjects, Row row) throws Exception {
    for (Subject subject : subjects) {
      row.before().run(subject);
      Leftovers.sync();
    }
    for (int run = 0; run < runs; run++) {
      for (Subject subject : run % 2 == 0 ? subjects : subjects.reversed()) {
        boolean profiled = profiler.isPresent() && run == runs - 1;
        record(subject, row.name(), warmTurn(subject, row, profiled));
      }
    }
  }

  private Figures warmTurn(Subject subject, Row row, boolean profiled) throws Exception {
    if (!row.isSteady()) {
      return turn(subject, row, profiled);
    }
    List<Long> pids = subject.cluster().pids();
    Callable<Figures> turn = () -> turn(subject, row, profiled);
    return brief
        ? WarmTurn.measureOnce(pids, turn)
        : WarmTurn.measure(
            subject.name() + "  " + row.name(),
            pids,
            turn,
            () -> Duration.ofNanos(System.nanoTime() - commandStartNs).toSeconds() < warmLimit);
  }

  /** Runs one turn, then waits for deletions and writeback, which would affect the next turn. */
  private Figures turn(Subject subject, Row row, boolean profiled) throws Exception {
    if (row.what().equals("produce") && !brief) {
      FreeMemory.prefault();
    }
    Figures figures = profiled ? profile(subject, row) : row.load().run(subject);
    row.after().run(subject);
    turn++;
    Leftovers.await();
    return figures;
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
    record(
        subject,
        "after the loads",
        new Figures().put("resident MB each", ProcStat.residentMb(cluster.pids())));
    var failures = new Failures(cluster);
    if (isWanted("failover", "leader killed") && cluster.nodes() > 1) {
      record(subject, "leader killed", failures.failover("failover", Failures.FailureType.KILLED));
    }
    if (isWanted("failover", "leader frozen") && cluster.nodes() > 1) {
      record(subject, "leader frozen", failures.failover("failover", Failures.FailureType.FROZEN));
    }
    if (isWanted("startup", "start, after kill -9")) {
      cluster.killAll();
      long againNs = System.nanoTime();
      cluster.startAll();
      double againMs = new Workloads(cluster.clients(), List.of()).untilFirstAck(againNs, "first");
      record(subject, "start, after kill -9", new Figures().put("first ack ms", againMs));
    }
  }

  /** Measures restarts. Writes the data once, and adds a little before each further restart. */
  private void restarts(List<Subject> subjects) throws Exception {
    double gib = brief ? 0.25 : 4;
    String name = "start, after kill -9 with %s GiB".formatted(gib);
    for (int run = 0; run < runs; run++) {
      for (Subject subject : run % 2 == 0 ? subjects : subjects.reversed()) {
        var failures = new Failures(subject.cluster());
        record(subject, name, failures.restart("filled", run == 0 ? gib : gib / 64));
        subject.cluster().clients().awaitReplicas("filled");
        Leftovers.sync();
      }
    }
  }

  private boolean isWanted(String kind, String name) {
    return what.contains(kind) && only.matcher(name).find();
  }

  private void record(Subject subject, String name, Figures figures) {
    String measurement = measurement(subject, name);
    System.out.println(
        subject.name() + "  " + measurement + "  " + Report.format(figures.values()));
    results
        .computeIfAbsent(measurement, _ -> new LinkedHashMap<>())
        .computeIfAbsent(subject.name(), _ -> new ArrayList<>())
        .add(figures.values());
  }

  private static String measurement(Subject subject, String name) {
    int count = subject.cluster().nodes();
    return count + (count == 1 ? " node, " : " nodes, ") + name;
  }

  private static void close(Cluster cluster) {
    try {
      cluster.close();
    } catch (IOException e) {
      System.err.println("could not clean up: " + e);
    }
  }
}
