package io.dure.acceptance.hundred;

import io.dure.acceptance.Await;
import io.dure.acceptance.Brokers;
import io.dure.acceptance.Checks;
import io.dure.acceptance.Child;
import io.dure.acceptance.Clients;
import io.dure.acceptance.Scenario;
import io.dure.acceptance.ScenarioContext;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.common.config.ConfigResource;

/**
 * Runs 100 members of a KIP-848 group on 300 partitions in ten processes. One member is killed and
 * one joins, and the others must keep consuming.
 */
public final class LargeGroupScenario implements Scenario {
  private static final int PARTITIONS = 300;
  private static final int PROCESSES = 9;
  private static final int MEMBERS_PER_PROCESS = 11;
  private static final int MEMBERS = PROCESSES * MEMBERS_PER_PROCESS + 1;
  private static final Duration TIMEOUT = Duration.ofSeconds(300);
  private static final long SESSION_MS = 10_000;
  private static final long MAX_REBALANCE_MS = 3_000;
  private static final long MAX_PAUSE_MS = 2_000;

  @Override
  public String name() {
    return "hundred";
  }

  @Override
  public String description() {
    return "100 consumers in a KIP-848 group on 300 partitions; one is killed and one joins";
  }

  @Override
  public void run(ScenarioContext context) throws Exception {
    new Run(context).all();
  }

  private static final class Run {
    private final ScenarioContext context;
    private final Checks checks;
    private final Brokers brokers;
    private final Ownership ownership = new Ownership();
    private final Map<String, Long> gapsMs = new ConcurrentHashMap<>();
    private final List<Child> processes = new ArrayList<>();

    Run(ScenarioContext context) throws Exception {
      this.context = context;
      this.checks = context.checks();
      this.brokers = context.brokers();
    }

    void all() throws Exception {
      try (Admin admin = Clients.admin(brokers.bootstrap())) {
        Clients.create(admin, PARTITIONS, Readers.TOPIC);
        var session =
            new AlterConfigOp(
                new ConfigEntry("consumer.session.timeout.ms", "" + SESSION_MS),
                AlterConfigOp.OpType.SET);
        admin
            .incrementalAlterConfigs(
                Map.of(
                    new ConfigResource(ConfigResource.Type.GROUP, Readers.GROUP), List.of(session)))
            .all()
            .get();
      }
      context.register(new Ticker(brokers.bootstrap(), PARTITIONS));
      String last = "m" + (MEMBERS - 1);
      Child single = readers(MEMBERS - 1, 1);
      awaitJoined(1);
      long startNs = System.nanoTime();
      for (int i = 1; i <= PROCESSES; i++) {
        processes.add(readers((i - 1) * MEMBERS_PER_PROCESS, MEMBERS_PER_PROCESS));
        awaitJoined(i * MEMBERS_PER_PROCESS + 1);
      }
      awaitBalanced(MEMBERS, startNs, "100 members have joined", TIMEOUT.toMillis());
      awaitReading();

      Map<Integer, String> before = ownership.owners();
      reset();
      long killedNs = System.nanoTime();
      checks.progress("kill -9 of %s", last);
      single.kill();
      ownership.markDead(last);
      long diedMs =
          awaitBalanced(MEMBERS - 1, killedNs, "a member is killed", SESSION_MS + MAX_REBALANCE_MS);
      checkSticky(before, last);
      long gapAtDeathMs = checkPauses("while a member was killed");

      reset();
      readers(MEMBERS, 1);
      String newcomer = "m" + MEMBERS;
      // Exclude JVM startup from the rebalance time.
      Await.until("a member joins", TIMEOUT, () -> ownership.joinedNs(newcomer) > 0);
      long joinedMs =
          awaitBalanced(MEMBERS, ownership.joinedNs(newcomer), "a member joins", MAX_REBALANCE_MS);
      long gapAtJoinMs = checkPauses("while a member joined");
      checks.checkEqual(
          "none", ownership.conflict().orElse("none"), "no partition had two owners at any time");
      checks.summary(
          "member killed: rebalanced in %d ms, longest pause of other members %d ms; member"
              + " joined: %d and %d ms",
          diedMs, gapAtDeathMs, joinedMs, gapAtJoinMs);
    }

    private Child readers(int first, int count) throws Exception {
      return context.register(
          Child.start(
              context.directory(),
              "readers-" + first,
              this::onLine,
              Readers.class,
              List.of(brokers.bootstrap(), "" + first, "" + count)));
    }

    private void onLine(String line) {
      String[] words = line.split(" ");
      if (words[0].equals("gap")) {
        gapsMs.put(words[1], Long.parseLong(words[2]));
      } else {
        ownership.onLine(line);
      }
    }

    /**
     * Waits for the members to join before more are started. A client busy-loops until its join
     * completes (KAFKA-20253), so 100 simultaneous joins would starve the brokers on the same
     * machine.
     */
    private void awaitJoined(int members) throws Exception {
      Await.until(
          members + " members have joined",
          TIMEOUT,
          () -> ownership.isBalanced(PARTITIONS, members),
          this::spread);
      checks.progress("%d members have assignments", members);
    }

    /**
     * Waits for a balanced assignment, and returns the time from {@code sinceNs} to the last
     * change.
     */
    private long awaitBalanced(int members, long sinceNs, String when, long withinMs)
        throws Exception {
      Await.until(
          when + ": the assignment is balanced",
          TIMEOUT,
          () -> ownership.isBalanced(PARTITIONS, members),
          () -> spread());
      long tookMs = (ownership.lastChangeNs() - sinceNs) / 1_000_000;
      checks.check(
          tookMs <= withinMs,
          "%s: rebalanced within %d ms".formatted(when, withinMs),
          tookMs + " ms");
      return tookMs;
    }

    private String spread() {
      var counts = new HashMap<String, Integer>();
      ownership.owners().values().forEach(m -> counts.merge(m, 1, Integer::sum));
      return ownership.owners().size() + " partitions owned by " + counts.size() + " members";
    }

    private void reset() throws Exception {
      for (Child process : processes) {
        process.sendLine("reset");
      }
    }

    private Map<String, Long> gaps() throws Exception {
      gapsMs.clear();
      for (Child process : processes) {
        process.sendLine("report");
      }
      Await.until(
          "all members have reported",
          TIMEOUT,
          () -> gapsMs.size() == PROCESSES * MEMBERS_PER_PROCESS);
      return Map.copyOf(gapsMs);
    }

    private void awaitReading() throws Exception {
      Await.until(
          "all members are consuming",
          TIMEOUT,
          () -> {
            reset();
            Thread.sleep(1_000);
            return gaps().values().stream().allMatch(ms -> ms < MAX_PAUSE_MS);
          });
    }

    /** Checks that the members kept consuming, and returns the longest pause. */
    private long checkPauses(String when) throws Exception {
      Map<String, Long> gaps = gaps();
      long longest = gaps.values().stream().mapToLong(Long::longValue).max().orElseThrow();
      checks.check(
          longest <= MAX_PAUSE_MS,
          "no other member paused for more than %d ms %s".formatted(MAX_PAUSE_MS, when),
          "longest " + longest + " ms; " + gaps);
      return longest;
    }

    private void checkSticky(Map<Integer, String> before, String gone) {
      Map<Integer, String> after = ownership.owners();
      long moved =
          before.entrySet().stream()
              .filter(e -> !e.getValue().equals(gone))
              .filter(e -> !e.getValue().equals(after.get(e.getKey())))
              .count();
      checks.checkEqual(0L, moved, "only the killed member's partitions are reassigned");
    }
  }
}
