package io.dure.cli.demo;

import static io.dure.cli.demo.DemoOutput.duration;
import static io.dure.cli.demo.DemoOutput.format;
import static io.dure.cli.demo.GuaranteeResults.REACTION_LIMIT_MS;

import io.dure.cli.client.ClusterView;
import io.dure.cli.terminal.TerminalOutput.Style;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;

/** The second part of the demo, in which brokers are killed, frozen, and restarted under load. */
final class FailureSteps {
  private static final int RATE = 1_000;

  /**
   * A write that waited for a frozen follower would take 800 ms, until the follower is considered
   * offline. The increase of the p99 latency must stay below that.
   */
  private static final long SLOWED_BY_MS = 600;

  /** On a busy machine, latency varies in proportion to its size. */
  private static final int SLOWED_BY_FACTOR = 5;

  /** Other programs can delay writes as much as a frozen follower would, but not every time. */
  private static final int FREEZE_ATTEMPTS = 3;

  /**
   * The retriable Kafka error codes: leader not available, not leader, request timed out, and the
   * two codes for not enough replicas.
   */
  private static final Set<Short> RETRIABLE =
      Set.of((short) 5, (short) 6, (short) 7, (short) 19, (short) 20);

  private final DemoContext demoContext;
  private final Load load;

  FailureSteps(DemoContext demoContext, Load load) {
    this.demoContext = demoContext;
    this.load = load;
  }

  void leaderKilled() throws Exception {
    int controller = demoContext.controller();
    int victim =
        DemoContext.INITIAL_BROKERS.stream()
            .filter(id -> id != controller)
            .findFirst()
            .orElseThrow();
    killUnderLoad(
        victim,
        "Killing broker " + victim + ", the leader of two partitions, with SIGKILL under load",
        "leader");
    killUnderLoad(
        controller,
        "Killing broker "
            + controller
            + ", the controller and leader of two partitions, with SIGKILL under load",
        "controller");
  }

  private void killUnderLoad(int victim, String title, String role) throws Exception {
    demoContext.beginStep(title);
    load.run(DemoContext.ALL_PARTITIONS, RATE);
    Thread.sleep(1_000);
    load.beginWindow();
    demoContext.demoBrokers().kill(victim);
    Thread.sleep(2_500);
    // Waits for the outstanding writes, so that a gap that outlasts the window is measured in full.
    load.pause();
    Load.Measured measured = load.endWindow();
    demoContext.drawPartitions(Set.of(victim));

    load.beginWindow();
    load.run(DemoContext.ALL_PARTITIONS, RATE);
    long backMs = restart(victim);
    long evenMs = awaitBalance();
    load.pause();
    Load.Measured returning = load.endWindow();
    Ledger.Finding finding = verifyLog();
    demoContext.check(
        9,
        "producers continue when the " + role + " is killed",
        new Observation(
                measured.errors() == 0 && finding.clean(),
                format(
                    "%s pause, %d records lost", duration(measured.longestGapMs()), finding.lost()),
                format(
                    "longest gap between acknowledgements %.0f ms; %d producer errors; %s",
                    measured.longestGapMs(), measured.errors(), finding.summary()))
            .within(measured.longestGapMs(), REACTION_LIMIT_MS));
    demoContext.check(
        11,
        "leaders are rebalanced after a restart",
        new Observation(
            returning.errors() == 0,
            "balanced after " + duration(evenMs),
            format(
                "leaders balanced %d ms after the broker was ready; ready %d ms after the restart,"
                    + " %d client errors, longest gap %.0f ms",
                evenMs, backMs, returning.errors(), returning.longestGapMs())));
  }

  /** Returns the time until the leaders are balanced and all replicas are in sync. */
  private long awaitBalance() throws InterruptedException {
    return DemoBrokers.await("leaders are balanced again", demoContext::isBalancedAndInSync);
  }

  private long restart(int... nodes) throws InterruptedException {
    long startedNs = System.nanoTime();
    demoContext.demoBrokers().start(nodes);
    return (System.nanoTime() - startedNs) / 1_000_000;
  }

  private Ledger.Finding verifyLog() {
    ReadResult reading =
        ReadResult.all(
            demoContext.demoBrokers().bootstrap(),
            DemoContext.TOPIC,
            DemoContext.ALL_PARTITIONS,
            demoContext.ledger());
    return demoContext.ledger().verify(reading.numbers());
  }

  void followerFrozen() throws Exception {
    int controller = demoContext.controller();
    int frozen =
        DemoContext.INITIAL_BROKERS.stream().filter(id -> id != controller).toList().getLast();
    demoContext.beginStep(
        "Freezing broker "
            + frozen
            + " with SIGSTOP: its connections stay open, but it does not respond");
    Freeze freeze = freeze(frozen);
    for (int attempt = 1; attempt < FREEZE_ATTEMPTS && freeze.isOnlySlow(); attempt++) {
      demoContext.output().indented(Style.WARN, freeze.latencies() + "; measuring again");
      freeze = freeze(frozen);
    }
    Load.Measured during = freeze.during();
    demoContext.check(
        8,
        "a frozen follower does not slow down writes",
        new Observation(
                during.errors() == 0,
                "p99 %s, and %s before"
                    .formatted(duration(during.p99Ms()), duration(freeze.before().p99Ms())),
                freeze.latencies() + "; " + during.errors() + " producer errors")
            .within(during.p99Ms(), freeze.p99LimitMs()));
    demoContext.check(
        8,
        "a frozen leader is replaced",
        new Observation(
                true,
                "new leaders after " + duration(freeze.replacedMs()),
                "new leaders accepted writes after " + freeze.replacedMs() + " ms")
            .within(freeze.replacedMs(), REACTION_LIMIT_MS));
  }

  /** The writes to the partitions that a frozen broker follows, and the time to replace it. */
  private record Freeze(Load.Measured before, Load.Measured during, long replacedMs) {
    long p99LimitMs() {
      return Math.round(Math.max(SLOWED_BY_FACTOR * before.p99Ms(), before.p99Ms() + SLOWED_BY_MS));
    }

    boolean isOnlySlow() {
      return during.p99Ms() > p99LimitMs()
          && during.errors() == 0
          && replacedMs <= REACTION_LIMIT_MS;
    }

    String latencies() {
      return format(
          "p99 %.1f ms before, %.1f ms while frozen; p50 %.1f ms and %.1f ms",
          before.p99Ms(), during.p99Ms(), before.p50Ms(), during.p50Ms());
    }
  }

  /** Freezes a broker under load, and waits until it has regained its partitions afterwards. */
  private Freeze freeze(int frozen) throws Exception {
    List<Integer> led = DemoContext.ledBy(demoContext.partitions(), frozen);
    List<Integer> others =
        DemoContext.ALL_PARTITIONS.stream().filter(p -> !led.contains(p)).toList();
    load.run(others, RATE);
    Thread.sleep(500);
    load.beginWindow();
    Thread.sleep(2_000);
    Load.Measured before = load.endWindow();

    load.beginWindow();
    demoContext.demoBrokers().freeze(frozen);
    long replacedMs;
    try (Admin admin = demoContext.demoBrokers().shortTimeoutAdmin()) {
      replacedMs =
          DemoBrokers.await(
              "the frozen broker's partitions have new leaders that accept writes",
              () -> hasNewLeaders(admin, led, frozen));
      Thread.sleep(Math.max(0, 3_000 - replacedMs));
    } finally {
      demoContext.demoBrokers().thaw(frozen);
    }
    load.pause();
    Load.Measured during = load.endWindow();
    demoContext.log(
        format(
            "broker %d resumed, and led its partitions again after %d ms", frozen, awaitBalance()));
    return new Freeze(before, during, replacedMs);
  }

  private boolean hasNewLeaders(Admin admin, List<Integer> partitions, int frozen)
      throws ExecutionException, InterruptedException, IOException {
    for (ClusterView.Partition p : DemoBrokers.partitions(admin, DemoContext.TOPIC)) {
      if (partitions.contains(p.index())) {
        int leader = p.leader().orElse(frozen);
        if (leader == frozen
            || RawRequests.produce(
                    demoContext.demoBrokers().port(leader),
                    DemoContext.TOPIC,
                    p.index(),
                    (short) -1)
                != 0) {
          return false;
        }
      }
    }
    return true;
  }

  void majorityLost() throws Exception {
    int survivor = demoContext.controller();
    List<Integer> victims =
        DemoContext.INITIAL_BROKERS.stream().filter(id -> id != survivor).toList();
    demoContext.beginStep(
        "Killing two of the three brokers: " + victims.get(0) + " and " + victims.get(1));
    load.run(DemoContext.ALL_PARTITIONS, RATE);
    Thread.sleep(500);
    load.pause();
    List<Integer> led =
        demoContext.partitions().stream()
            .filter(it -> it.leader().equals(Optional.of(survivor)))
            .map(ClusterView.Partition::index)
            .toList();
    Ledger ledger = demoContext.ledger().only(led);
    demoContext.demoBrokers().kill(victims.get(0), victims.get(1));
    verifyWritesRejected(survivor);
    ReadResult reading =
        ReadResult.all(demoContext.demoBrokers().address(survivor), DemoContext.TOPIC, led, ledger);
    Ledger.Finding finding = ledger.verify(reading.numbers());
    demoContext.check(
        8,
        "the surviving broker serves the partitions that it led",
        new Observation(
            !led.isEmpty() && finding.clean(),
            finding.result(),
            "a new consumer read partitions "
                + led
                + " in "
                + reading.tookMs()
                + " ms: "
                + finding.summary()));
    demoContext.beginStep(
        "Restarting broker " + victims.get(0) + ": two of three brokers form a majority");
    load.beginWindow();
    load.run(DemoContext.ALL_PARTITIONS, RATE);
    long readyMs = restart(victims.get(0));
    long resumedMs =
        DemoBrokers.await("writes are acknowledged again", () -> load.acknowledgedInWindow() > 0);
    demoContext.check(
        8,
        "writes resume when a majority is restored",
        new Observation(
                true,
                "first write after " + duration(resumedMs),
                format(
                    "first acknowledgement %d ms after the broker was ready; %d ms after launch",
                    resumedMs, readyMs + resumedMs))
            .within(resumedMs, REACTION_LIMIT_MS));
    restart(victims.get(1));
    awaitBalance();
    load.pause();
    demoContext.log("broker " + victims.get(1) + " has also restarted, and leaders are balanced");
  }

  /**
   * Writes to every partition with acks=all and acks=1, and verifies that every write is rejected
   * in time.
   */
  private void verifyWritesRejected(int survivor) throws IOException {
    long slowestMs = 0;
    Set<Short> responses = new TreeSet<>();
    for (int partition : DemoContext.ALL_PARTITIONS) {
      for (short acks : new short[] {-1, 1}) {
        long startedNs = System.nanoTime();
        responses.add(
            RawRequests.produce(
                demoContext.demoBrokers().port(survivor), DemoContext.TOPIC, partition, acks));
        slowestMs = Math.max(slowestMs, (System.nanoTime() - startedNs) / 1_000_000);
      }
    }
    demoContext.check(
        8,
        "writes are rejected without a majority",
        new Observation(
                RETRIABLE.containsAll(responses),
                "a retriable error within " + duration(slowestMs),
                format(
                    "acks=all and acks=1 to each partition: error codes %s, slowest %d ms",
                    responses, slowestMs))
            .within(slowestMs, REACTION_LIMIT_MS));
  }

  void allBrokersKilled() throws Exception {
    demoContext.beginStep(
        "Killing all three brokers with SIGKILL under load, then restarting them");
    load.run(DemoContext.ALL_PARTITIONS, RATE);
    Thread.sleep(1_000);
    demoContext.demoBrokers().kill(1, 2, 3);
    load.beginWindow();
    long readyMs = restart(1, 2, 3);
    long ackMs =
        DemoBrokers.await("writes are acknowledged again", () -> load.acknowledgedInWindow() > 0);
    awaitBalance();
    load.pause();
    Ledger.Finding finding = verifyLog();
    demoContext.check(
        3,
        "acknowledged records survive a crash of all brokers",
        new Observation(
            finding.clean(),
            finding.result(),
            "all brokers ready "
                + readyMs
                + " ms after launch, writes resumed "
                + ackMs
                + " ms later; "
                + finding.summary()));
  }

  void logsAreEqual() throws InterruptedException {
    demoContext.beginStep("Comparing the log files of all three brokers");
    var compared = new ArrayList<Integer>();
    boolean equal = true;
    try {
      DemoBrokers.await(
          "all replicas are identical",
          () -> {
            compared.clear();
            for (int partition : DemoContext.ALL_PARTITIONS) {
              var copies = new HashSet<String>();
              for (int node : DemoContext.INITIAL_BROKERS) {
                byte[] bytes =
                    SegmentFiles.records(
                        demoContext.demoBrokers().data(node), DemoContext.TOPIC, partition);
                copies.add(SegmentFiles.fingerprint(bytes));
                compared.add(bytes.length);
              }
              if (copies.size() != 1) {
                return false;
              }
            }
            return true;
          });
    } catch (io.dure.cli.terminal.CommandException different) {
      equal = false;
    }
    demoContext.check(
        10,
        "a former leader truncates unacknowledged records",
        new Observation(
            equal,
            "all replicas are identical on disk",
            equal
                ? compared.size()
                    + " logs on disk ("
                    + compared.stream().mapToInt(i -> i).sum() / 1_000
                    + " kB); the three replicas of each partition are byte-for-byte identical"
                : "the replicas of a partition differ"));
  }
}
