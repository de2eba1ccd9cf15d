package io.dure.acceptance.streams;

import io.dure.acceptance.Await;
import io.dure.acceptance.Brokers;
import io.dure.acceptance.Checks;
import io.dure.acceptance.Child;
import io.dure.acceptance.Clients;
import io.dure.acceptance.Scenario;
import io.dure.acceptance.ScenarioContext;
import io.dure.acceptance.mirror.Clusters;
import io.dure.acceptance.mirror.Kafka;
import io.dure.acceptance.mirror.Mirror;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.errors.NotEnoughReplicasException;

/**
 * Moves a Kafka Streams application with exactly_once_v2 from three brokers of Apache Kafka to
 * three of Dure. Brokers on both sides are killed while the mirror copies, and Dure's controller is
 * killed during the promotion. The application leaves input unprocessed, and restarts on Dure
 * without local state.
 */
public final class MirroredStreamsScenario implements Scenario {
  private static final int LINES = 4_000;
  private static final int PER_SECOND = 100;
  private static final Duration TIMEOUT = Duration.ofMinutes(5);
  private static final long SEED = 1279;

  /** A topic that the application does not use, through which the promotion is observed. */
  private static final String PROBE = "probe";

  @Override
  public String name() {
    return "mirror-streams";
  }

  @Override
  public String description() {
    return "Kafka Streams with exactly-once moves from Apache Kafka while brokers on both sides are"
        + " killed";
  }

  @Override
  public void run(ScenarioContext context) throws Exception {
    new Run(context).all();
  }

  /** The state of one run. */
  private static final class Run {
    private final ScenarioContext context;
    private final Checks checks;
    private final Kafka kafka;
    private final Brokers dure;
    private final Clusters clusters;
    private final Mirror mirror;
    private final Inputs inputs =
        Inputs.of(SEED, LINES, System.currentTimeMillis() - Duration.ofMinutes(10).toMillis());
    private final List<String> output = new CopyOnWriteArrayList<>();
    private int fed;

    Run(ScenarioContext context) throws Exception {
      this.context = context;
      this.checks = context.checks();
      this.kafka = new Kafka(context, Kafka.currentVersion(), 3);
      kafka.startAll();
      this.dure = context.brokers();
      this.clusters = Clusters.of(context, kafka, dure);
      this.mirror = clusters.named("old");
    }

    void all() throws Exception {
      int countsOnKafka = runOnKafka();
      checks.check(
          countsOnKafka > 0 && countsOnKafka < inputs.words() * fed / inputs.all().size(),
          "the application leaves Kafka with results and with unprocessed input",
          countsOnKafka + " counts");
      awaitCopied();
      String[] plainTopics =
          Stream.concat(Topology.INPUTS.stream(), Topology.OUTPUTS.stream()).toArray(String[]::new);
      clusters.checkCopied("the input and output topics are copied", plainTopics);
      clusters.checkVerified(mirror);
      promoteWhileControllersDie();
      kafka.close();
      runOnDure();
      checks.summary(
          "%,d counts (%,d of them on Kafka) and %,d joined pairs exactly once",
          inputs.words(), countsOnKafka, inputs.pairs().size());
    }

    /** Runs the application while brokers are killed, and returns the number of its counts. */
    private int runOnKafka() throws Exception {
      Admin admin = clusters.source().admin();
      Clients.create(admin, Topology.PARTITIONS, Topology.INPUTS.toArray(String[]::new));
      Clients.create(admin, Topology.PARTITIONS, Topology.OUTPUTS.toArray(String[]::new));
      Clients.create(admin, 1, PROBE);
      try (var progress = new Progress(kafka.bootstrap())) {
        Child application = instance("on-kafka", kafka.bootstrap());
        feed(kafka.bootstrap(), 0.1, () -> awaitCounts(progress));
        mirror.run("create", "--from", kafka.bootstrap());
        for (int node = 1; node <= 2; node++) {
          int victim = node;
          feed(kafka.bootstrap(), 0.1 + 0.25 * node, () -> killAndRestart(victim, progress));
        }
        feed(kafka.bootstrap(), 0.65, () -> leave(application));
        feed(kafka.bootstrap(), 0.75, () -> {});
        return progress.counts();
      }
    }

    private void killAndRestart(int node, Progress progress) throws Exception {
      awaitCounts(progress);
      checks.progress("kill -9 of broker %d on both sides (%s)", node, progress);
      kafka.kill(node);
      dure.kill(node);
      dure.restart(node);
      kafka.start(node);
      dure.awaitInSync(TIMEOUT);
      Await.until(
          "Kafka's replicas are in sync",
          TIMEOUT,
          () -> Brokers.countUnhealthyPartitions(clusters.source().admin()) == 0);
    }

    /** Waits until the application commits more output. */
    private void awaitCounts(Progress progress) throws Exception {
      int before = progress.counts();
      Await.until("more counts", TIMEOUT, () -> progress.counts() > before, output::toString);
    }

    private void awaitCopied() throws Exception {
      mirror.await("the mirror catches up", it -> it.path("lag").asLong(-1) == 0);
    }

    /** Kills the controller while an open transaction blocks the promotion, and while it seals. */
    private void promoteWhileControllersDie() throws Exception {
      var promotion = new FutureTask<>(() -> mirror.attempt("promote", "--yes"));
      try (var blocker = clusters.source().transactional(PROBE)) {
        blocker.beginTransaction();
        blocker.send(new ProducerRecord<>(PROBE, "open")).get();
        Thread.ofPlatform().daemon().start(promotion);
        mirror.await("the promotion is blocked", status -> !status.path("blockers").isEmpty());
        dure.restart(killController("catching up"));
        dure.awaitInSync(TIMEOUT);
        blocker.commitTransaction();
      }
      awaitSealing();
      dure.restart(killController("sealing"));
      Mirror.Output result = promotion.get();
      checks.check(result.status() == 0, "the promotion completes", result.toString());
      dure.awaitInSync(TIMEOUT);
    }

    /**
     * Waits until writes are rejected with a retriable error. The phase is too short to be found
     * with the status command.
     */
    private void awaitSealing() throws Exception {
      var settings =
          Map.<String, Object>of("enable.idempotence", false, "retries", 0, "linger.ms", 0);
      try (var probe = Clients.producer(dure.bootstrap(), settings)) {
        Await.until(
            "the promotion seals the partitions",
            TIMEOUT,
            () -> {
              try {
                probe.send(new ProducerRecord<>(PROBE, "probe")).get();
                throw new AssertionError(
                    "the promotion completed before the controller was killed");
              } catch (ExecutionException e) {
                return e.getCause() instanceof NotEnoughReplicasException;
              }
            });
      }
    }

    private int killController(String phase) throws Exception {
      int node = clusters.copy().admin().describeMetadataQuorum().quorumInfo().get().leaderId();
      dure.kill(node);
      checks.progress("kill -9 of Dure's controller %d while the promotion is %s", node, phase);
      return node;
    }

    private void runOnDure() throws Exception {
      try (var progress = new Progress(dure.bootstrap())) {
        Child application = instance("on-dure", dure.bootstrap());
        feed(dure.bootstrap(), 1, () -> {});
        Await.until(
            "all results",
            TIMEOUT,
            () -> progress.counts() >= inputs.words() && progress.pairs() >= inputs.pairs().size(),
            () -> progress + "; " + output);
        leave(application);
      }
      Outputs outputs = Outputs.read(dure.bootstrap());
      checkEmpty(
          outputs.wrongCounts(inputs.counts(), 1),
          "the counts of each word form the sequence 1, 2, … n across both clusters");
      checkEmpty(outputs.wrongPairs(inputs.pairs(), 1), "each pair within the window appears once");
      checkEmpty(
          output.stream().filter(line -> line.startsWith("on-dure: died")).toList(),
          "no thread of the application died on Dure");
    }

    /** Sends the input up to the given share of it, and runs an action in the meantime. */
    private void feed(String bootstrap, double share, Action meanwhile) throws Exception {
      List<Inputs.Input> part = inputs.all().subList(fed, (int) (share * inputs.all().size()));
      // If a new producer's first batch meets a leader change, Kafka can accept the second batch
      // before it, and then rejects the first one until it expires.
      var settings = Map.<String, Object>of("max.in.flight.requests.per.connection", 1);
      try (var feed = new Feed(bootstrap, part, PER_SECOND, settings)) {
        meanwhile.run();
        Await.until(
            "the input is acknowledged",
            TIMEOUT,
            () -> feed.acknowledged() == part.size(),
            feed::firstError);
      }
      fed += part.size();
    }

    private Child instance(String name, String bootstrap) throws IOException {
      Path state = context.directory().resolve("state-" + name);
      return context.register(
          Child.start(
              context.directory(),
              name,
              line -> output.add(name + ": " + line),
              StreamsApp.class,
              List.of(bootstrap, state.toString())));
    }

    private void leave(Child instance) throws InterruptedException {
      instance.stop();
      checks.progress("the application has stopped (%s)", output.getLast());
    }

    private void checkEmpty(List<String> wrong, String what) {
      checks.check(
          wrong.isEmpty(), what, wrong.size() + " are wrong: " + wrong.stream().limit(5).toList());
    }
  }

  private interface Action {
    void run() throws Exception;
  }
}
