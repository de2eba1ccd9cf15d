package io.dure.cli.demo;

import io.dure.cli.client.ClusterView;
import io.dure.cli.demo.MachineSpeed.Limit;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.LogDirDescription;

/** The second part of the demo, in which brokers are killed, frozen, and restarted under load. */
final class FailureSteps {
  private static final int RATE = 1_000;
  private static final long BALANCED_WITHIN_MS = GuaranteeResults.scaledForCi(10_000);
  private static final long GAP_MAX_MS = GuaranteeResults.scaledForCi(1_000);
  private static final long FROZEN_REPLACED_WITHIN_MS = GuaranteeResults.scaledForCi(2_000);
  private static final long REJECTED_WITHIN_MS = GuaranteeResults.scaledForCi(2_000);
  private static final long RESUMED_WITHIN_MS = GuaranteeResults.scaledForCi(1_000);
  private static final long SLOWED_BY_MS = GuaranteeResults.scaledForCi(150);
  private static final long MEDIAN_SLOWED_BY_MS = 15;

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
        "leader failure");
    killUnderLoad(
        controller,
        "Killing broker "
            + controller
            + ", the controller and leader of two partitions, with SIGKILL under load",
        "controller failure");
  }

  private void killUnderLoad(int victim, String title, String what) throws Exception {
    demoContext.beginStep(title);
    load.run(DemoContext.ALL_PARTITIONS, RATE);
    Thread.sleep(1_000);
    long killedNs = System.nanoTime();
    load.beginWindow();
    demoContext.demoBrokers().kill(victim);
    Thread.sleep(2_500);
    Load.Measured measured = load.endWindow();
    Limit gapLimit = demoContext.machineSpeed().limit(GAP_MAX_MS, killedNs);
    demoContext.drawPartitions(Set.of(victim));
    load.beginWindow();
    long restartedNs = System.nanoTime();
    long backMs = restart(victim);
    long evenMs =
        DemoBrokers.await(
            "leaders are balanced again",
            BALANCED_WITHIN_MS + 5_000,
            demoContext::isBalancedAndInSync);
    load.pause();
    Limit evenLimit = demoContext.machineSpeed().limit(BALANCED_WITHIN_MS, restartedNs);
    Load.Measured returning = load.endWindow();
    Ledger.Finding finding = verifyLog();
    demoContext
        .promiseResults()
        .check(
            9,
            what + ": a follower takes over and producers continue",
            gapLimit.isMetBy(measured.longestGapMs()) && measured.errors() == 0 && finding.clean(),
            String.format(
                "longest gap between acknowledgements %.0f ms, %s; %d producer errors; %s",
                measured.longestGapMs(), gapLimit, measured.errors(), finding.summary()));
    demoContext
        .promiseResults()
        .check(
            11,
            "leaders are rebalanced after a restart",
            evenLimit.isMetBy(evenMs) && returning.errors() == 0,
            String.format(
                "leaders balanced %d ms after the broker was ready, %s; ready %d ms after the"
                    + " restart, %d client errors, longest gap %.0f ms",
                evenMs, evenLimit, backMs, returning.errors(), returning.longestGapMs()));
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
            DemoContext.PARTITIONS,
            demoContext.ledger(),
            15_000);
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
    List<Integer> led = DemoContext.ledBy(demoContext.partitions(), frozen);
    List<Integer> others =
        DemoContext.ALL_PARTITIONS.stream().filter(p -> !led.contains(p)).toList();
    load.run(others, RATE);
    Thread.sleep(500);
    load.beginWindow();
    Thread.sleep(2_000);
    Load.Measured before = load.endWindow();
    load.beginWindow();
    long frozenNs = System.nanoTime();
    demoContext.demoBrokers().freeze(frozen);
    long movedMs;
    Limit movedLimit;
    try (Admin admin = demoContext.demoBrokers().shortTimeoutAdmin()) {
      movedMs =
          DemoBrokers.await(
              "the frozen broker's partitions have new leaders that accept writes",
              10_000,
              () -> hasNewLeaders(admin, led, frozen));
      movedLimit = demoContext.machineSpeed().limit(FROZEN_REPLACED_WITHIN_MS, frozenNs);
      Thread.sleep(Math.max(0, 3_000 - movedMs));
    } finally {
      demoContext.demoBrokers().thaw(frozen);
    }
    Load.Measured during = load.endWindow();
    load.pause();
    Limit p99 = latencyLimit(before.p99Ms(), SLOWED_BY_MS, frozenNs);
    Limit p50 = latencyLimit(before.p50Ms(), MEDIAN_SLOWED_BY_MS, frozenNs);
    demoContext
        .promiseResults()
        .check(
            8,
            "a frozen follower does not slow down writes",
            p99.isMetBy(during.p99Ms()) && p50.isMetBy(during.p50Ms()) && during.errors() == 0,
            String.format(
                "p99 %.1f ms before, %.1f ms while frozen, %s; p50 %.1f ms, %.1f ms, %s",
                before.p99Ms(), during.p99Ms(), p99, before.p50Ms(), during.p50Ms(), p50));
    demoContext
        .promiseResults()
        .check(
            8,
            "a frozen leader is replaced",
            movedLimit.isMetBy(movedMs),
            "new leaders accepted writes after " + movedMs + " ms, " + movedLimit);
    long evenMs =
        DemoBrokers.await(
            "leaders are balanced again",
            BALANCED_WITHIN_MS + 5_000,
            demoContext::isBalancedAndInSync);
    demoContext.log(
        "broker "
            + frozen
            + " resumed as a follower and regained leadership of its partitions after "
            + evenMs
            + " ms");
  }

  /**
   * Returns the latency limit while a broker is frozen. A write that waited for the frozen follower
   * would take most of a second, until the follower is considered offline. Other load on the
   * machine shifts the p99 of a two-second window by tens of milliseconds. The p99 limit therefore
   * lies between those two values, whereas the median must barely change.
   */
  private Limit latencyLimit(double beforeMs, long byMs, long sinceNs) {
    return demoContext
        .machineSpeed()
        .limit(Math.round(Math.max(2 * beforeMs, beforeMs + byMs)), sinceNs);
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
    awaitHighWatermarkPropagation();
    demoContext.demoBrokers().kill(victims.get(0), victims.get(1));
    verifyWritesRejected(survivor);
    ReadResult reading =
        ReadResult.all(
            demoContext.demoBrokers().address(survivor),
            DemoContext.TOPIC,
            DemoContext.PARTITIONS,
            demoContext.ledger(),
            10_000);
    Ledger.Finding finding = demoContext.ledger().verify(reading.numbers());
    demoContext
        .promiseResults()
        .check(
            8,
            "the surviving broker still serves committed records",
            finding.clean(),
            "a new consumer read all records in " + reading.tookMs() + " ms: " + finding.summary());
    demoContext.beginStep(
        "Restarting broker " + victims.get(0) + ": two of three brokers form a majority");
    load.beginWindow();
    load.run(DemoContext.ALL_PARTITIONS, RATE);
    long launchedNs = System.nanoTime();
    long readyMs = restart(victims.get(0));
    long resumedMs =
        DemoBrokers.await(
            "writes are acknowledged again", 10_000, () -> load.acknowledgedInWindow() > 0);
    Limit resumedLimit = demoContext.machineSpeed().limit(RESUMED_WITHIN_MS, launchedNs);
    demoContext
        .promiseResults()
        .check(
            8,
            "writes resume when a majority is restored",
            resumedLimit.isMetBy(resumedMs),
            "first acknowledgement "
                + resumedMs
                + " ms after the broker was ready, "
                + resumedLimit
                + "; "
                + (readyMs + resumedMs)
                + " ms after launch");
    restart(victims.get(1));
    DemoBrokers.await(
        "leaders are balanced again", BALANCED_WITHIN_MS + 5_000, demoContext::isBalancedAndInSync);
    load.pause();
    demoContext.log("broker " + victims.get(1) + " has also restarted, and leaders are balanced");
  }

  /**
   * Waits until every replica has learned that all acknowledged records are committed. Two brokers
   * are enough to commit, so the third may lag briefly, and it serves only records that it knows to
   * be committed. Records arrive together with the leader's high watermark, so one additional
   * record is enough to propagate it.
   */
  private void awaitHighWatermarkPropagation() throws InterruptedException {
    DemoBrokers.await("each partition accepts one more record", 10_000, this::probeEachPartition);
    DemoBrokers.await("all replicas have the same size", 10_000, this::replicasHaveSameSize);
  }

  private boolean probeEachPartition() throws Exception {
    for (ClusterView.Partition partition : demoContext.partitions()) {
      int port = demoContext.demoBrokers().port(partition.leader().orElseThrow());
      if (RawRequests.produce(port, DemoContext.TOPIC, partition.index(), (short) -1) != 0) {
        return false;
      }
    }
    return true;
  }

  private boolean replicasHaveSameSize() throws Exception {
    var sizesOfEach = new HashSet<Map<Integer, Long>>();
    for (var directories :
        demoContext
            .admin()
            .describeLogDirs(DemoContext.INITIAL_BROKERS)
            .allDescriptions()
            .get()
            .values()) {
      var sizes = new HashMap<Integer, Long>();
      for (LogDirDescription directory : directories.values()) {
        directory
            .replicaInfos()
            .forEach((partition, replica) -> {
              if (partition.topic().equals(DemoContext.TOPIC)) {
                sizes.put(partition.partition(), replica.size());
              }
            });
      }
      sizesOfEach.add(sizes);
    }
    return sizesOfEach.size() == 1;
  }

  /**
   * Writes to every partition with acks=all and acks=1, and verifies that every write is rejected
   * in time.
   */
  private void verifyWritesRejected(int survivor) throws IOException {
    long slowestMs = 0;
    long firstRequestNs = System.nanoTime();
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
    Limit limit = demoContext.machineSpeed().limit(REJECTED_WITHIN_MS, firstRequestNs);
    demoContext
        .promiseResults()
        .check(
            8,
            "writes are rejected without a majority",
            RETRIABLE.containsAll(responses) && limit.isMetBy(slowestMs),
            "acks=all and acks=1 to each partition: retriable error codes "
                + responses
                + ", slowest "
                + slowestMs
                + " ms, "
                + limit);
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
        DemoBrokers.await(
            "writes are acknowledged again", 15_000, () -> load.acknowledgedInWindow() > 0);
    DemoBrokers.await(
        "leaders are balanced again", BALANCED_WITHIN_MS + 5_000, demoContext::isBalancedAndInSync);
    load.pause();
    Ledger.Finding finding = verifyLog();
    demoContext
        .promiseResults()
        .check(
            3,
            "acknowledged records survive a crash of all brokers",
            finding.clean(),
            "all brokers ready "
                + readyMs
                + " ms after launch, writes resumed "
                + ackMs
                + " ms later; "
                + finding.summary());
  }

  void logsAreEqual() throws InterruptedException {
    demoContext.beginStep("Comparing the log files of all three brokers");
    var compared = new ArrayList<Integer>();
    boolean equal = true;
    try {
      DemoBrokers.await(
          "all replicas are identical",
          8_000,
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
    demoContext
        .promiseResults()
        .check(
            10,
            "a former leader truncates unacknowledged records",
            equal,
            equal
                ? compared.size()
                    + " logs on disk ("
                    + compared.stream().mapToInt(i -> i).sum() / 1_000
                    + " kB); the three replicas of each partition are byte-for-byte identical"
                : "the replicas of a partition differ");
  }
}
