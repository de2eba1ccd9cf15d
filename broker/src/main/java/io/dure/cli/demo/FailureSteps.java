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

/**
 * The second part of the demonstration: brokers are killed, frozen and started again while records
 * are written.
 */
final class FailureSteps {
  private static final int RATE = 1_000;
  private static final long EVEN_WITHIN_MS = PromiseResults.patiently(10_000);
  private static final long GAP_MAX_MS = PromiseResults.patiently(1_000);
  private static final long FROZEN_REPLACED_WITHIN_MS = PromiseResults.patiently(2_000);
  private static final long REFUSED_WITHIN_MS = PromiseResults.patiently(2_000);
  private static final long RESUMED_WITHIN_MS = PromiseResults.patiently(1_000);
  private static final long SLOWED_BY_MS = PromiseResults.patiently(150);
  private static final long MEDIAN_SLOWED_BY_MS = 15;

  /**
   * Kafka's codes of retriable errors: no leader, not the leader, timeout, and two for too few
   * replicas.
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
        DemoContext.FOUNDERS.stream().filter(id -> id != controller).findFirst().orElseThrow();
    killUnderLoad(
        victim,
        "broker " + victim + ", leader of two partitions, is killed (-9) under load",
        "a leader dies");
    killUnderLoad(
        controller,
        "broker "
            + controller
            + ", the controller and leader of two partitions, is killed (-9) under load",
        "the controller dies");
  }

  private void killUnderLoad(int victim, String title, String what) throws Exception {
    demoContext.act(title);
    load.run(DemoContext.ALL_PARTITIONS, RATE);
    Thread.sleep(1_000);
    long killedNs = System.nanoTime();
    load.beginWindow();
    demoContext.demoBrokers().kill(victim);
    Thread.sleep(2_500);
    Load.Measured measured = load.endWindow();
    Limit gapLimit = demoContext.pace().limit(GAP_MAX_MS, killedNs);
    demoContext.picture(Set.of(victim));
    load.beginWindow();
    long restartedNs = System.nanoTime();
    long backMs = restart(victim);
    long evenMs =
        DemoBrokers.await(
            "leaders are even again", EVEN_WITHIN_MS + 5_000, demoContext::evenAndWhole);
    load.pause();
    Limit evenLimit = demoContext.pace().limit(EVEN_WITHIN_MS, restartedNs);
    Load.Measured returning = load.endWindow();
    Ledger.Finding finding = judgeLog();
    demoContext
        .promiseResults()
        .judge(
            9,
            what + ": a follower takes over, producers go on",
            gapLimit.holds(measured.longestGapMs()) && measured.errors() == 0 && finding.clean(),
            String.format(
                "longest gap between acknowledgements %.0f ms, %s; %d producer errors; %s",
                measured.longestGapMs(), gapLimit, measured.errors(), finding.told()));
    demoContext
        .promiseResults()
        .judge(
            11,
            "leaders stay spread after a restart",
            evenLimit.holds(evenMs) && returning.errors() == 0,
            String.format(
                "leaders even %d ms after it served again, %s; serving %d ms after the restart, %d"
                    + " client errors, longest gap %.0f ms",
                evenMs, evenLimit, backMs, returning.errors(), returning.longestGapMs()));
  }

  private long restart(int... nodes) throws InterruptedException {
    long startedNs = System.nanoTime();
    demoContext.demoBrokers().start(nodes);
    return (System.nanoTime() - startedNs) / 1_000_000;
  }

  private Ledger.Finding judgeLog() {
    Reading reading =
        Reading.all(
            demoContext.demoBrokers().bootstrap(),
            DemoContext.TOPIC,
            DemoContext.PARTITIONS,
            demoContext.ledger(),
            15_000);
    return demoContext.ledger().judge(reading.numbers());
  }

  void followerFrozen() throws Exception {
    int controller = demoContext.controller();
    int frozen = DemoContext.FOUNDERS.stream().filter(id -> id != controller).toList().getLast();
    demoContext.act(
        "broker " + frozen + " is frozen (SIGSTOP): its connections stay open, it says nothing");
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
    try (Admin admin = demoContext.demoBrokers().impatientAdmin()) {
      movedMs =
          DemoBrokers.await(
              "its partitions have another leader that takes writes",
              10_000,
              () -> servedElsewhere(admin, led, frozen));
      movedLimit = demoContext.pace().limit(FROZEN_REPLACED_WITHIN_MS, frozenNs);
      Thread.sleep(Math.max(0, 3_000 - movedMs));
    } finally {
      demoContext.demoBrokers().thaw(frozen);
    }
    Load.Measured during = load.endWindow();
    load.pause();
    Limit p99 = slowed(before.p99Ms(), SLOWED_BY_MS, frozenNs);
    Limit p50 = slowed(before.p50Ms(), MEDIAN_SLOWED_BY_MS, frozenNs);
    demoContext
        .promiseResults()
        .judge(
            8,
            "a frozen follower slows no write",
            p99.holds(during.p99Ms()) && p50.holds(during.p50Ms()) && during.errors() == 0,
            String.format(
                "p99 %.1f ms before, %.1f ms while frozen, %s; p50 %.1f ms, %.1f ms, %s",
                before.p99Ms(), during.p99Ms(), p99, before.p50Ms(), during.p50Ms(), p50));
    demoContext
        .promiseResults()
        .judge(
            8,
            "a frozen leader is replaced",
            movedLimit.holds(movedMs),
            "its partitions took writes elsewhere after " + movedMs + " ms, " + movedLimit);
    long evenMs =
        DemoBrokers.await(
            "leaders are even again", EVEN_WITHIN_MS + 5_000, demoContext::evenAndWhole);
    demoContext.tell(
        "broker "
            + frozen
            + " woke, learned that it leads nothing, and had its leaders back after "
            + evenMs
            + " ms");
  }

  /**
   * Returns the limit for a latency while a broker is frozen. A write that waited for the frozen
   * follower would take most of a second, until the follower is considered dead. Other work on the
   * machine changes the p99 of two seconds by some tens of milliseconds. So the limit for the p99
   * lies between the two, while the median may hardly change.
   */
  private Limit slowed(double beforeMs, long byMs, long sinceNs) {
    return demoContext.pace().limit(Math.round(Math.max(2 * beforeMs, beforeMs + byMs)), sinceNs);
  }

  private boolean servedElsewhere(Admin admin, List<Integer> partitions, int frozen)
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
    List<Integer> victims = DemoContext.FOUNDERS.stream().filter(id -> id != survivor).toList();
    demoContext.act(
        "Two of three are killed: brokers " + victims.get(0) + " and " + victims.get(1));
    load.run(DemoContext.ALL_PARTITIONS, RATE);
    Thread.sleep(500);
    load.pause();
    awaitCommitKnownToAll();
    demoContext.demoBrokers().kill(victims.get(0), victims.get(1));
    refusedEverywhere(survivor);
    Reading reading =
        Reading.all(
            demoContext.demoBrokers().address(survivor),
            DemoContext.TOPIC,
            DemoContext.PARTITIONS,
            demoContext.ledger(),
            10_000);
    Ledger.Finding finding = demoContext.ledger().judge(reading.numbers());
    demoContext
        .promiseResults()
        .judge(
            8,
            "reads of what was committed go on from the one left",
            finding.clean(),
            "a new consumer read all of it in " + reading.tookMs() + " ms: " + finding.told());
    demoContext.act("Broker " + victims.get(0) + " comes back: two of three are a majority");
    load.beginWindow();
    load.run(DemoContext.ALL_PARTITIONS, RATE);
    long launchedNs = System.nanoTime();
    long readyMs = restart(victims.get(0));
    long resumedMs =
        DemoBrokers.await(
            "writes are acknowledged again", 10_000, () -> load.acknowledgedInWindow() > 0);
    Limit resumedLimit = demoContext.pace().limit(RESUMED_WITHIN_MS, launchedNs);
    demoContext
        .promiseResults()
        .judge(
            8,
            "one back: writes resume",
            resumedLimit.holds(resumedMs),
            "first acknowledgement "
                + resumedMs
                + " ms after it was ready, "
                + resumedLimit
                + "; "
                + (readyMs + resumedMs)
                + " ms after its launch");
    restart(victims.get(1));
    DemoBrokers.await("leaders are even again", EVEN_WITHIN_MS + 5_000, demoContext::evenAndWhole);
    load.pause();
    demoContext.tell("broker " + victims.get(1) + " is back too, leaders are even");
  }

  /**
   * Two brokers are enough to commit, so the third may be a moment behind, and it serves only what
   * it knows to be committed. Records reach it together with the leader's high watermark: once it
   * has one more, it knows of all that were acknowledged before.
   */
  private void awaitCommitKnownToAll() throws InterruptedException {
    DemoBrokers.await("each partition takes one more record", 10_000, this::probeEachPartition);
    DemoBrokers.await("all replicas are equally long", 10_000, this::replicasAreEquallyLong);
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

  private boolean replicasAreEquallyLong() throws Exception {
    var sizesOfEach = new HashSet<Map<Integer, Long>>();
    for (var folders :
        demoContext
            .admin()
            .describeLogDirs(DemoContext.FOUNDERS)
            .allDescriptions()
            .get()
            .values()) {
      var sizes = new HashMap<Integer, Long>();
      for (LogDirDescription folder : folders.values()) {
        folder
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
   * Writes to every partition with acks=all and acks=1, and checks that every write is refused in
   * time.
   */
  private void refusedEverywhere(int survivor) throws IOException {
    long slowestMs = 0;
    long askedNs = System.nanoTime();
    Set<Short> answers = new TreeSet<>();
    for (int partition : DemoContext.ALL_PARTITIONS) {
      for (short acks : new short[] {-1, 1}) {
        long startedNs = System.nanoTime();
        answers.add(
            RawRequests.produce(
                demoContext.demoBrokers().port(survivor), DemoContext.TOPIC, partition, acks));
        slowestMs = Math.max(slowestMs, (System.nanoTime() - startedNs) / 1_000_000);
      }
    }
    Limit limit = demoContext.pace().limit(REFUSED_WITHIN_MS, askedNs);
    demoContext
        .promiseResults()
        .judge(
            8,
            "without a majority every write is refused",
            RETRIABLE.containsAll(answers) && limit.holds(slowestMs),
            "acks=all and acks=1 to each partition: retriable errors "
                + answers
                + ", slowest "
                + slowestMs
                + " ms, "
                + limit);
  }

  void powerCut() throws Exception {
    demoContext.act("All three are killed (-9) in the middle of the load, and started again");
    load.run(DemoContext.ALL_PARTITIONS, RATE);
    Thread.sleep(1_000);
    demoContext.demoBrokers().kill(1, 2, 3);
    load.beginWindow();
    long readyMs = restart(1, 2, 3);
    long ackMs =
        DemoBrokers.await(
            "writes are acknowledged again", 15_000, () -> load.acknowledgedInWindow() > 0);
    DemoBrokers.await("leaders are even again", EVEN_WITHIN_MS + 5_000, demoContext::evenAndWhole);
    load.pause();
    Ledger.Finding finding = judgeLog();
    demoContext
        .promiseResults()
        .judge(
            3,
            "what was acknowledged outlives the death of all",
            finding.clean(),
            "all ready "
                + readyMs
                + " ms after their launch, writing "
                + ackMs
                + " ms later; "
                + finding.told());
  }

  void logsAreEqual() throws InterruptedException {
    demoContext.act("Comparing the files of all three brokers");
    var compared = new ArrayList<Integer>();
    boolean equal = true;
    try {
      DemoBrokers.await(
          "all copies are equal",
          8_000,
          () -> {
            compared.clear();
            for (int partition : DemoContext.ALL_PARTITIONS) {
              var copies = new HashSet<String>();
              for (int node : DemoContext.FOUNDERS) {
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
        .judge(
            10,
            "a returning leader cuts what was never acknowledged",
            equal,
            equal
                ? compared.size()
                    + " logs on disk ("
                    + compared.stream().mapToInt(i -> i).sum() / 1_000
                    + " kB), the three copies of each partition byte for byte the same"
                : "copies of a partition differ");
  }
}
