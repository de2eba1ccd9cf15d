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
 * Runs clients under injected faults: killed brokers, leader changes, broken connections and a
 * deleted topic. Prints one line per step.
 */
final class FaultInjection {
  private static final String CLIENT_ID = "weather";
  private static final int PARTITIONS = 3;

  /** The duration of a step that has no other end condition. */
  private static final long OBSERVE_MS = 6_000;

  private static final long RECOVERY_MS = 90_000;

  /**
   * How long a broker stays offline: long enough for a new leader to be elected and found by the
   * client.
   */
  private static final long OFFLINE_MS = 3_000;

  /**
   * The number of requests per second that a client may send above its baseline, averaged over a
   * step.
   */
  private static final int MAX_EXTRA_RATE = 5;

  /** The additional requests allowed once per step, for reconnecting and refreshing metadata. */
  private static final int RECONNECT_REQUESTS = 40;

  /** Client failures that also occur with Apache Kafka 4.3.1. */
  private static final Map<String, String> KNOWN_FAILURES =
      Map.of(
          "kafkajs: other topic deleted",
          "the client requests the deleted topic indefinitely and stops consuming");

  private static final long KNOWN_MS = 5_000;
  private static final int MAX_REMARKS = 20;

  /** Injects a fault, and ends it before returning. */
  private interface Fault {
    void run() throws IOException, InterruptedException, ExecutionException;
  }

  private final String name;
  private final Cluster cluster;
  private final Proxies proxies;
  private final RequestLog requests;
  private final String topic;
  private final String doomed;
  private final String group;
  private final RecordTracker ledger;
  private double calm;
  private int failed;

  private FaultInjection(String name, Cluster cluster, Proxies proxies, RequestLog requests) {
    this.name = name;
    this.cluster = cluster;
    this.proxies = proxies;
    this.requests = requests;
    topic = "weather-" + name;
    doomed = "doomed-" + name;
    group = "readers-" + name;
    ledger = new RecordTracker(topic, PARTITIONS);
  }

  public static void main(String[] args) throws Exception {
    int port = Integer.parseInt(System.getenv("PORT"));
    int advertisedPort = port + 10;
    var requests = new RequestLog();
    int failed = 0;
    try (var proxies = new Proxies(CLIENT_ID, requests, Cluster.NODES, advertisedPort, port);
        var cluster = new Cluster(port, advertisedPort)) {
      Table.begin();
      for (String each : args) {
        int equals = each.indexOf('=');
        var weather = new FaultInjection(each.substring(0, equals), cluster, proxies, requests);
        failed += weather.run(List.of(each.substring(equals + 1).split("\t")), advertisedPort);
      }
    }
    System.exit(failed == 0 ? 0 : 1);
  }

  private int run(List<String> command, int advertisedPort)
      throws IOException, InterruptedException, ExecutionException {
    cluster.create(topic, PARTITIONS);
    cluster.create(doomed, PARTITIONS);
    cluster.fill(doomed, PARTITIONS);
    String bootstrap =
        "127.0.0.1:%d,127.0.0.1:%d,127.0.0.1:%d"
            .formatted(advertisedPort + 1, advertisedPort + 2, advertisedPort + 3);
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
        System.out.printf("FAIL  %s did not start: %s%n", name, ledger.remarks());
        return 1;
      }
      step(client, "calm", () -> Thread.sleep(OBSERVE_MS));
      step(client, "leader killed", () -> killed(cluster.leader(topic)));
      step(client, "coordinator killed", () -> killed(cluster.coordinator(group)));
      step(client, "leader moves", () -> drained(cluster.leader(topic)));
      step(client, "coordinator moves", () -> drained(cluster.coordinator(group)));
      for (int seconds : new int[] {1, 3, 10}) {
        step(client, "broken for " + seconds + " s", () -> during(Proxies.State.BROKEN, seconds));
      }
      step(client, "silent for 10 s", () -> during(Proxies.State.SILENT, 10));
      step(
          client,
          "other topic deleted",
          () -> {
            cluster.delete(doomed);
            Thread.sleep(OBSERVE_MS);
          });
    }
    return failed;
  }

  private void killed(int node) throws IOException, InterruptedException {
    cluster.kill(node);
    Thread.sleep(OFFLINE_MS);
    cluster.restart(node);
  }

  private void drained(int node) throws IOException, InterruptedException {
    cluster.drain(node);
    Thread.sleep(OFFLINE_MS);
    cluster.undrain(node);
  }

  private void during(Proxies.State state, int seconds) throws InterruptedException {
    proxies.setState(state);
    Thread.sleep(seconds * 1000L);
    proxies.setState(Proxies.State.OPEN);
  }

  private void step(Client client, String step, Fault fault)
      throws IOException, InterruptedException, ExecutionException {
    if (calm > 0 && !step.matches(".*(" + System.getenv().getOrDefault("ONLY", "") + ").*")) {
      return;
    }
    ledger.restart();
    long from = System.currentTimeMillis();
    fault.run();
    ledger.awaitNew();
    Optional<String> known = Optional.ofNullable(KNOWN_FAILURES.get(name + ": " + step));
    boolean recovered = await(known.isPresent() ? KNOWN_MS : RECOVERY_MS, () -> ledger.hasRead(4));
    Set<String> unread = ledger.unread();
    await(
        recovered ? RECOVERY_MS / 3 : 0,
        () -> ledger.unread().stream().noneMatch(unread::contains));
    long lost = ledger.unread().stream().filter(unread::contains).count();
    if (recovered) {
      // Wait for delayed records, so that the next step starts with all of them committed.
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
      faults.add("the client exited");
    } else if (!recovered) {
      faults.add("the client did not recover");
    }
    if (rate.mean() > calm + MAX_EXTRA_RATE + RECONNECT_REQUESTS * 1000.0 / (to - from)) {
      faults.add("the request rate is too high");
    }
    boolean good = faults.isEmpty() && lost == 0 && figures.twice() == 0;
    // If the client recovers, a known failure does not excuse missing records.
    boolean excused = known.isPresent() && figures.twice() == 0 && (lost == 0 || !recovered);
    Table.row(good ? "ok" : excused ? "--" : "FAIL", name, step, figures, rate, lost);
    if (!good && excused) {
      Table.remarks(List.of("also fails with Apache Kafka: " + known.get()));
      return;
    }
    Table.remarks(faults);
    if (!good || System.getenv("VERBOSE") != null) {
      Table.remarks(List.of("busiest second: " + rate.kinds()));
      Table.remarks(ledger.remarks().stream().limit(MAX_REMARKS).toList());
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
