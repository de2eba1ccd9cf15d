import java.io.File;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.function.BooleanSupplier;

/**
 * Clients in rough weather: brokers die under them, leaders move, connections break, a topic goes.
 * A line per step.
 */
final class Weather {
  private static final String CLIENT_ID = "weather";
  private static final int PARTITIONS = 3;

  /** How long a client is watched where nothing else says when a step is over. */
  private static final long CALM_MS = 6_000;

  private static final long RECOVERY_MS = 90_000;

  /** How long a broker is away: long enough for others to lead, and for the client to go there. */
  private static final long AWAY_MS = 3_000;

  /**
   * Requests a second that a client may send beyond those of a calm one, on average while a step
   * lasts.
   */
  private static final int FEW = 5;

  /** And once in a step, for new connections and what it then has to learn. */
  private static final int FOR_CONNECTING = 40;

  /** What a client does not do with Apache Kafka 4.3.1 either. */
  private static final Map<String, String> KNOWN =
      Map.of(
          "kafkajs: other topic deleted",
          "it asks for that topic for ever, and reads nothing else");

  private static final long KNOWN_MS = 5_000;
  private static final int MOST_REMARKS = 20;

  /** Something that happens to a client; it ends before this returns. */
  private interface Trouble {
    void run() throws IOException, InterruptedException, ExecutionException;
  }

  private final String name;
  private final Cluster cluster;
  private final Relays relays;
  private final RequestLog requests;
  private final String topic;
  private final String doomed;
  private final String group;
  private final Ledger ledger;
  private double calm;
  private int failed;

  private Weather(String name, Cluster cluster, Relays relays, RequestLog requests) {
    this.name = name;
    this.cluster = cluster;
    this.relays = relays;
    this.requests = requests;
    topic = "weather-" + name;
    doomed = "doomed-" + name;
    group = "readers-" + name;
    ledger = new Ledger(topic, PARTITIONS);
  }

  public static void main(String[] args) throws Exception {
    int port = Integer.parseInt(System.getenv("PORT"));
    int told = port + 10;
    var requests = new RequestLog();
    int failed = 0;
    try (var relays = new Relays(CLIENT_ID, requests, Cluster.NODES, told, port);
        var cluster = new Cluster(port, told)) {
      Table.begin();
      for (String each : args) {
        int equals = each.indexOf('=');
        var weather = new Weather(each.substring(0, equals), cluster, relays, requests);
        failed += weather.run(List.of(each.substring(equals + 1).split("\t")), told);
      }
    }
    System.exit(failed == 0 ? 0 : 1);
  }

  private int run(List<String> command, int told)
      throws IOException, InterruptedException, ExecutionException {
    cluster.create(topic, PARTITIONS);
    cluster.create(doomed, PARTITIONS);
    cluster.fill(doomed, PARTITIONS);
    String bootstrap =
        "127.0.0.1:%d,127.0.0.1:%d,127.0.0.1:%d".formatted(told + 1, told + 2, told + 3);
    var environment =
        Map.of(
            "BOOTSTRAP",
            bootstrap,
            "TOPIC",
            topic,
            "DOOMED",
            doomed,
            "GROUP",
            group,
            "CLIENT_ID",
            CLIENT_ID);
    try (var client =
        new Client(command, environment, new File(System.getenv("LOGS"), name + ".log"), ledger)) {
      if (!await(RECOVERY_MS, () -> ledger.hasRead(3) || !client.isAlive()) || !client.isAlive()) {
        System.out.printf("FAIL  %s does not begin: %s%n", name, ledger.remarks());
        return 1;
      }
      step(client, "calm", () -> Thread.sleep(CALM_MS));
      step(client, "leader killed", () -> killed(cluster.leader(topic)));
      step(client, "coordinator killed", () -> killed(cluster.coordinator(group)));
      step(client, "leader moves", () -> drained(cluster.leader(topic)));
      step(client, "coordinator moves", () -> drained(cluster.coordinator(group)));
      for (int seconds : new int[] {1, 3, 10}) {
        step(client, "broken for " + seconds + " s", () -> during(Relays.State.BROKEN, seconds));
      }
      step(client, "silent for 10 s", () -> during(Relays.State.SILENT, 10));
      step(
          client,
          "other topic deleted",
          () -> {
            cluster.delete(doomed);
            Thread.sleep(CALM_MS);
          });
    }
    return failed;
  }

  private void killed(int node) throws IOException, InterruptedException {
    cluster.kill(node);
    Thread.sleep(AWAY_MS);
    cluster.restart(node);
  }

  private void drained(int node) throws IOException, InterruptedException {
    cluster.drain(node);
    Thread.sleep(AWAY_MS);
    cluster.undrain(node);
  }

  private void during(Relays.State state, int seconds) throws InterruptedException {
    relays.become(state);
    Thread.sleep(seconds * 1000L);
    relays.become(Relays.State.OPEN);
  }

  private void step(Client client, String step, Trouble trouble)
      throws IOException, InterruptedException, ExecutionException {
    if (calm > 0 && !step.matches(".*(" + System.getenv().getOrDefault("ONLY", "") + ").*")) {
      return;
    }
    ledger.restart();
    long from = System.currentTimeMillis();
    trouble.run();
    ledger.awaitNew();
    Optional<String> known = Optional.ofNullable(KNOWN.get(name + ": " + step));
    boolean goesOn = await(known.isPresent() ? KNOWN_MS : RECOVERY_MS, () -> ledger.hasRead(4));
    Set<String> unread = ledger.unread();
    await(goesOn ? RECOVERY_MS / 3 : 0, () -> ledger.unread().stream().noneMatch(unread::contains));
    long lost = ledger.unread().stream().filter(unread::contains).count();
    if (goesOn) {
      // What was late is read; the next step begins with all of it committed.
      ledger.awaitNew();
      await(RECOVERY_MS, () -> ledger.hasRead(4));
    }
    long to = System.currentTimeMillis();
    var rate = requests.rate(from, to);
    var figures = ledger.figures();
    if (calm == 0) {
      calm = rate.mean();
    }
    var faults = new ArrayList<String>();
    if (!client.isAlive()) {
      faults.add("the client has ended");
    } else if (!goesOn) {
      faults.add("does not go on");
    }
    if (rate.mean() > calm + FEW + FOR_CONNECTING * 1000.0 / (to - from)) {
      faults.add("asks too often");
    }
    boolean good = faults.isEmpty() && lost == 0 && figures.twice() == 0;
    // Where a client goes on, what it is known for excuses no record that is missing.
    boolean excused = known.isPresent() && figures.twice() == 0 && (lost == 0 || !goesOn);
    Table.row(good ? "ok" : excused ? "--" : "FAIL", name, step, figures, rate, lost);
    if (!good && excused) {
      Table.remarks(List.of("with Apache Kafka, too: " + known.get()));
      return;
    }
    Table.remarks(faults);
    if (!good || System.getenv("VERBOSE") != null) {
      Table.remarks(List.of("busiest second: " + rate.kinds()));
      Table.remarks(ledger.remarks().stream().limit(MOST_REMARKS).toList());
    }
    failed += good ? 0 : 1;
  }

  private static boolean await(long ms, BooleanSupplier condition) throws InterruptedException {
    for (long end = System.currentTimeMillis() + ms; !condition.getAsBoolean(); Thread.sleep(50)) {
      if (System.currentTimeMillis() > end) {
        return false;
      }
    }
    return true;
  }
}
