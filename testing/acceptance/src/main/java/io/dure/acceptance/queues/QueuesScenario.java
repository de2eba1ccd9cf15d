package io.dure.acceptance.queues;

import io.dure.acceptance.Await;
import io.dure.acceptance.Brokers;
import io.dure.acceptance.Checks;
import io.dure.acceptance.Clients;
import io.dure.acceptance.Scenario;
import io.dure.acceptance.ScenarioContext;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;

/**
 * Ten worker processes of a share group do a million jobs, a few of which always fail. Workers are
 * killed at random moments and while they hold known jobs, and a partition leader is killed.
 */
public final class QueuesScenario implements Scenario {
  private static final int RANDOM_KILLS = 8;
  private static final long REDELIVERY_LIMIT_MS = 1_000;
  private static final Duration TIMEOUT = Duration.ofSeconds(120);

  @Override
  public String name() {
    return "queues";
  }

  @Override
  public String description() {
    return "a share group does a million jobs with poison records, killed workers and a killed"
        + " leader";
  }

  @Override
  public void run(ScenarioContext context) throws Exception {
    Brokers brokers = context.brokers();
    Admin admin = context.register(Clients.admin(brokers.bootstrap()));
    Jobs.create(admin, brokers.bootstrap());
    context
        .checks()
        .progress("produced %,d jobs; seed %d", Jobs.COUNT, context.randomOptions().seed());
    new Run(context, brokers, admin).all();
  }

  private static final class Run {
    private final Checks checks;
    private final Brokers brokers;
    private final Admin admin;
    private final Random random;
    private final Ledger ledger = new Ledger();
    private final Workers workers;

    Run(ScenarioContext context, Brokers brokers, Admin admin) throws Exception {
      this.checks = context.checks();
      this.brokers = brokers;
      this.admin = admin;
      this.random = new Random(context.randomOptions().seed());
      this.workers = new Workers(context, brokers.bootstrap(), ledger);
    }

    void all() throws Exception {
      killAtRandom(0, Jobs.COUNT * 4 / 10);
      int leader = leader();
      checks.progress("kill -9 of broker %d, a partition leader", leader);
      brokers.kill(leader);
      workUntil(Jobs.COUNT / 2);
      brokers.start(leader);
      killAtRandom(Jobs.COUNT / 2, Jobs.COUNT * 99 / 100);
      Await.until(
          "the group's lag is 0",
          TIMEOUT,
          () -> {
            workers.killHanging();
            return Jobs.isDrained(admin);
          },
          () -> ledger.processedCount() + " jobs are processed");
      workers.requireAlive();
      workers.stop();
      check();
    }

    private int leader() throws Exception {
      var topics = admin.describeTopics(List.of(Jobs.TOPIC)).allTopicNames().get();
      return topics.get(Jobs.TOPIC).partitions().getFirst().leader().id();
    }

    /** Does half of the random kills while the number of processed jobs is in the given range. */
    private void killAtRandom(int from, int to) throws Exception {
      for (int processed : random.ints(RANDOM_KILLS / 2, from, to).sorted().toArray()) {
        workUntil(processed);
        workers.kill(random.nextInt(Workers.COUNT));
      }
      workUntil(to);
    }

    /** Waits for a number of processed jobs, and fails if the workers stop making progress. */
    private void workUntil(int target) throws InterruptedException, TimeoutException {
      while (ledger.processedCount() < target) {
        int before = ledger.processedCount();
        workers.requireAlive();
        Await.until(
            "the workers make progress",
            TIMEOUT,
            () -> {
              workers.killHanging();
              return ledger.processedCount() > before;
            },
            () -> before + " jobs are processed");
      }
    }

    private void check() throws Exception {
      Set<Integer> dead =
          Clients.readAll(brokers.bootstrap(), Clients.partitions(Jobs.DEAD_LETTERS, 1), TIMEOUT)
              .stream()
              .map(letter -> Integer.valueOf(letter.value()))
              .collect(Collectors.toSet());
      checkNone(
          ledger.unprocessed().stream().filter(job -> !dead.contains(job)).toList(),
          "every job is completed or dead-lettered");
      checkNone(
          Jobs.poison().stream().filter(job -> !dead.contains(job)).toList(),
          "every poison job is dead-lettered");
      checkNone(
          dead.stream().filter(job -> !Jobs.isPoison(job)).sorted().toList(),
          "no other job is dead-lettered");
      checkNone(ledger.confirmedTwice(), "no job is acknowledged successfully twice");
      checkNone(
          ledger.deliveredAfterConfirmation(),
          "no job is delivered after its acknowledgement was confirmed");
      checks.check(
          ledger.redeliveredCount() > 0
              && ledger.orphanCount() == 0
              && ledger.slowestRedeliveryMs() <= REDELIVERY_LIMIT_MS,
          "a dead worker's jobs reach another worker within a second",
          "%d jobs within %d ms, %d never"
              .formatted(
                  ledger.redeliveredCount(), ledger.slowestRedeliveryMs(), ledger.orphanCount()));
      checks.summary(
          "%,d jobs, %d dead letters, %d killed workers, %,d confirmations lost in crashes; %,d"
              + " jobs of dead workers redelivered within %d ms",
          Jobs.COUNT,
          dead.size(),
          workers.kills(),
          ledger.unconfirmed().size(),
          ledger.redeliveredCount(),
          ledger.slowestRedeliveryMs());
    }

    private void checkNone(List<Integer> jobs, String what) {
      checks.check(
          jobs.isEmpty(),
          what,
          jobs.size() + " jobs, starting with " + jobs.stream().limit(20).toList());
    }
  }
}
