package io.dure.bench;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Pattern;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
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
              + " durability=replicated; kafka-fsync is Apache Kafka with flush.messages=1;"
              + " loops-N is Dure with N event loops; g1 is Dure with the collector of a larger"
              + " machine; NAME=DIR is another Dure working tree.")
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
          "Workloads to run (default: ${DEFAULT-VALUE}). Also available: readers, which runs a producer with consumer groups; compressed, which"
              + " produces with each codec; queue, keyed and idle-queues, which measure share groups; backlog, which measures producers during a large read;"
              + " transactions and commits, which commit an offset for each record;"
              + " keys, which writes distinct keys to up to 5,000 partitions; catch-up, which restarts a broker meanwhile;"
              + " busy-restart and rolling, which restart busy brokers; wide-backlog, which reads 800 partitions;"
              + " flood, which saturates the disks;"
              + " streams, which moves the tasks of a streams group;"
              + " first-writes, which creates 10,000 partitions and writes to each;"
              + " plan, which times dure plan for 2,000 topics;"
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
          "Maximum MiB that a turn of the encoded or compressed workload writes, before"
              + " compression and counting all replicas (default: ${DEFAULT-VALUE}).")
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
              + " is then repeated until its rate stops rising, and the JIT compilers use less than"
              + " 5%% of the brokers' CPU time.")
  int warm = 8;

  @Option(
      names = "--warm-limit",
      paramLabel = "SECONDS",
      description =
          "Repeat no turn after the command has run for this long. Later turns count even if the"
              + " JIT compilers are busy, so check their share in the results.")
  long warmLimit = Long.MAX_VALUE;

  @Option(
      names = "--warm-turns",
      paramLabel = "N",
      description =
          "Repeat at most this many turns of each system and measurement. Unlike --warm-limit,"
              + " this treats all systems alike.")
  int warmTurns = Integer.MAX_VALUE;

  private final long commandStartNs = System.nanoTime();

  @Option(
      names = "--heap",
      paramLabel = "SIZE",
      description = "Heap limit of Dure's brokers, such as 256m (default: 1 GiB, as Kafka's).")
  Optional<String> heap = Optional.empty();

  @Option(
      names = "--flush-delay-ms",
      paramLabel = "MS",
      description =
          "Delay every flush of the brokers, as on a network volume. Requires a C compiler.")
  int flushDelayMs;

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

  @Mixin VolumeOptions volume = new VolumeOptions();

  private Optional<Profiler> profiler = Optional.empty();

  /** The machine's rates, measured again for each cluster size. */
  private MachineFloor floor = new MachineFloor();

  /** The results of {@link #floor}, in the form of {@link #results}. */
  private final Map<String, Map<String, List<Map<String, Double>>>> floors = new LinkedHashMap<>();

  /** The number of completed turns across all systems and workloads. */
  private int turn;

  private static final String REPLICATED = "replicated";
  private static final String G1 = "g1";
  private static final String LOOPS = "loops-";
  private static final String KAFKA_FSYNC = "kafka-fsync";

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
    dir = volume.directoryIn(Files.createDirectories(dir));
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
      if (!brief && wantedRows().stream().anyMatch(row -> row.name().startsWith("pre-encoded"))) {
        // The brokers' heaps and the topics that are kept take memory as well.
        FreeMemory.retain(3 * (mib << 20));
      }
      load(subjects);
      for (Subject subject : subjects) {
        recordMemory(subject);
      }
      for (Row row : count > 1 ? wanted(rows().failures()) : List.<Row>of()) {
        turns(subjects, row);
      }
      for (Subject subject : subjects) {
        restartAll(subject);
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
    var program =
        List.of("kafka", KAFKA_FSYNC).contains(system) ? Cluster.System.KAFKA : Cluster.System.DURE;
    String home =
        system.contains("=") ? system.substring(name.length() + 1) : System.getenv("DURE_HOME");
    var cluster = new Cluster(program, count, dir, system.equals(KAFKA_FSYNC), security, home);
    if (system.equals(REPLICATED)) {
      cluster.with("-c", "durability=replicated");
    }
    if (system.equals(G1)) {
      cluster.withJvmOptions("-XX:+UseG1GC", "-XX:MaxGCPauseMillis=50");
    }
    if (system.startsWith(LOOPS)) {
      cluster.with("-c", "num.network.threads=" + system.substring(LOOPS.length()));
    }
    if (flushDelayMs > 0) {
      cluster.withFlushDelay(flushDelayMs);
    }
    heap.ifPresent(cluster::withHeap);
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
    if (what.contains("keys")) {
      measureFloor(subjects.getFirst());
    }
    for (Row row : wantedRows()) {
      if (row.name().equals(Rows.ENCODED_PRODUCE)) {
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

  private List<Row> wantedRows() {
    return wanted(rows().all());
  }

  private Rows rows() {
    return new Rows(seconds, mib, backlogMib, brief, tls, () -> turn, () -> floor);
  }

  private List<Row> wanted(List<Row> rows) {
    return rows.stream().filter(row -> isWanted(row.what(), row.name())).toList();
  }

  /**
   * Runs the turns in alternating order, so that no system always follows the same other system.
   */
  private void turns(List<Subject> subjects, Row row) throws Exception {
    for (Subject subject : subjects) {
      row.before().run(subject);
      Leftovers.sync();
    }
    Map<Subject, WarmTurn> warmUps = new HashMap<>();
    for (int run = 0; run < runs; run++) {
      for (Subject subject : run % 2 == 0 ? subjects : subjects.reversed()) {
        boolean profiled = profiler.isPresent() && run == runs - 1;
        WarmTurn warmUp = warmUps.computeIfAbsent(subject, _ -> warmUp(subject, row));
        record(subject, row.name(), warmTurn(subject, row, profiled, warmUp));
      }
    }
    for (Subject subject : subjects) {
      row.last().run(subject);
    }
  }

  private WarmTurn warmUp(Subject subject, Row row) {
    var repeated = new AtomicInteger();
    return new WarmTurn(
        subject.name() + "  " + row.name(),
        () ->
            repeated.incrementAndGet() <= warmTurns
                && Duration.ofNanos(System.nanoTime() - commandStartNs).toSeconds() < warmLimit);
  }

  private Figures warmTurn(Subject subject, Row row, boolean profiled, WarmTurn warmUp)
      throws Exception {
    if (!row.isSteady()) {
      return turn(subject, row, profiled);
    }
    List<Long> pids = subject.cluster().pids();
    Callable<Figures> turn = () -> turn(subject, row, profiled);
    return brief ? WarmTurn.measureOnce(pids, turn) : warmUp.measure(pids, turn);
  }

  /** Runs one turn, then waits for deletions and writeback, which would affect the next turn. */
  private Figures turn(Subject subject, Row row, boolean profiled) throws Exception {
    if (List.of("produce", "keys", "readers").contains(row.what()) && !brief) {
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

  private void recordMemory(Subject subject) throws Exception {
    Cluster cluster = subject.cluster();
    record(
        subject,
        "after the loads",
        new Figures().put("resident MB each", ProcStat.residentMb(cluster.pids())));
  }

  private void restartAll(Subject subject) throws Exception {
    Cluster cluster = subject.cluster();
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
