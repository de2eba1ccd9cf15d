package io.dure.acceptance.streams;

import io.dure.acceptance.Await;
import io.dure.acceptance.Brokers;
import io.dure.acceptance.Checks;
import io.dure.acceptance.Child;
import io.dure.acceptance.Clients;
import io.dure.acceptance.Scenario;
import io.dure.acceptance.ScenarioContext;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.tools.StreamsResetter;

/**
 * Runs a Kafka Streams application with exactly_once_v2 against three brokers. Each broker is
 * killed and restarted. A second instance joins, the first is killed, a third joins, and the second
 * leaves. Finally the application is reset with Kafka's tool and must reprocess the whole input.
 */
public final class StreamsScenario implements Scenario {
  private static final int LINES = 12_000;
  private static final int PER_SECOND = 900;
  private static final Duration TIMEOUT = Duration.ofSeconds(180);
  private static final Duration SYNC_TIMEOUT = Duration.ofSeconds(60);
  private static final long SEED = 848;

  @Override
  public String name() {
    return "streams";
  }

  @Override
  public String description() {
    return "Kafka Streams with exactly-once: word count and windowed join while each broker is"
        + " killed";
  }

  @Override
  public void run(ScenarioContext context) throws Exception {
    new Run(context).all();
  }

  /** The state of one run: the brokers, the instances and their output. */
  private static final class Run {
    private final ScenarioContext context;
    private final Checks checks;
    private final Brokers brokers;
    private final Inputs inputs =
        Inputs.of(SEED, LINES, System.currentTimeMillis() - Duration.ofMinutes(10).toMillis());
    private final List<String> output = new CopyOnWriteArrayList<>();

    Run(ScenarioContext context) throws Exception {
      this.context = context;
      this.checks = context.checks();
      this.brokers = context.brokers();
    }

    void all() throws Exception {
      try (Admin admin = Clients.admin(brokers.bootstrap())) {
        Clients.create(admin, Topology.PARTITIONS, Topology.INPUTS.toArray(String[]::new));
        Clients.create(admin, Topology.PARTITIONS, Topology.OUTPUTS.toArray(String[]::new));
      }
      Progress progress = context.register(new Progress(brokers.bootstrap()));
      Child last = whileBrokersDie(progress);
      awaitResults(progress, 1);
      leave(last);
      compare(1);
      String died = String.join("\n", output.stream().filter(s -> s.contains(": died ")).toList());
      checks.check(died.isEmpty(), "no thread of the application died", died);
      resetAndRunAgain(progress);
      checks.summary(
          "%,d inputs, %,d counts and %,d joined pairs exactly once, and again after a reset",
          inputs.all().size(), inputs.words(), inputs.pairs().size());
    }

    /**
     * Processes the input while brokers and instances are killed. Returns the remaining instance.
     */
    private Child whileBrokersDie(Progress progress) throws Exception {
      Child first = instance("first");
      awaitRunning("first");
      Feed feed =
          context.register(new Feed(brokers.bootstrap(), inputs.all(), PER_SECOND, Map.of()));
      killAndRestart(1, feed, 0.10);
      Child second = instance("second");
      awaitRunning("second");
      killAndRestart(2, feed, 0.30);
      checks.progress("kill -9 of the first instance (%s)", progress);
      first.kill();
      awaitFed(feed, 0.55);
      first = instance("third");
      killAndRestart(3, feed, 0.65);
      awaitRunning("third");
      leave(second);
      awaitFed(feed, 1);
      checks.checkEqual("", feed.firstError(), "no input record was rejected");
      return first;
    }

    private void killAndRestart(int node, Feed feed, double when) throws Exception {
      awaitFed(feed, when);
      checks.progress("kill -9 of broker %d", node);
      brokers.kill(node);
      awaitFed(feed, when + 0.1);
      brokers.restart(node);
      brokers.awaitInSync(SYNC_TIMEOUT);
      checks.progress("broker %d has restarted and is in sync", node);
    }

    private void awaitFed(Feed feed, double share) throws Exception {
      int many = (int) (share * inputs.all().size());
      Await.until(
          many + " inputs are acknowledged",
          TIMEOUT,
          () -> feed.acknowledged() >= many,
          () -> feed.acknowledged() + " acknowledged; " + feed.firstError());
    }

    private Child instance(String name) throws IOException {
      Path state =
          context.directory().resolve(name.equals("third") ? "state-first" : "state-" + name);
      return context.register(
          Child.start(
              context.directory(),
              name,
              line -> output.add(name + ": " + line),
              StreamsApp.class,
              List.of(brokers.bootstrap(), state.toString())));
    }

    private void awaitRunning(String name) throws Exception {
      String running = name + ": state RUNNING";
      long tookMs =
          Await.until(
              name + " is running",
              TIMEOUT,
              () -> output.contains(running),
              () -> "output: " + output);
      checks.progress("the %s instance is running (waited %d ms)", name, tookMs);
    }

    private void leave(Child instance) throws Exception {
      instance.stop();
      checks.check(
          output.contains(instance + ": left"),
          "the " + instance + " instance shuts down cleanly",
          output.toString());
    }

    private void awaitResults(Progress progress, int rounds) throws Exception {
      int counts = inputs.words() * rounds;
      int pairs = inputs.pairs().size() * rounds;
      long tookMs =
          Await.until(
              counts + " counts and " + pairs + " pairs",
              TIMEOUT,
              () -> progress.counts() >= counts && progress.pairs() >= pairs,
              progress::toString);
      checks.progress("%s, %d ms after the last input", progress, tookMs);
    }

    private void compare(int rounds) throws Exception {
      Outputs outputs = Outputs.read(brokers.bootstrap());
      String times = rounds == 1 ? "" : ", " + rounds + " times";
      checkEmpty(
          outputs.wrongCounts(inputs.counts(), rounds),
          "%,d counts of %d words form the sequence 1, 2, … n for each word%s"
              .formatted(rounds * inputs.words(), inputs.counts().size(), times));
      checkEmpty(
          outputs.wrongPairs(inputs.pairs(), rounds),
          "%,d pairs within the window each appear once%s".formatted(inputs.pairs().size(), times));
    }

    private void checkEmpty(Collection<String> wrong, String what) {
      List<String> some = wrong.stream().limit(5).toList();
      checks.check(wrong.isEmpty(), what, wrong.size() + " are wrong: " + String.join("; ", some));
    }

    private void resetAndRunAgain(Progress progress) throws Exception {
      var lines = new CopyOnWriteArrayList<String>();
      Child reset =
          context.register(
              Child.start(
                  context.directory(),
                  "reset",
                  lines::add,
                  StreamsResetter.class,
                  List.of(
                      "--bootstrap-server",
                      brokers.bootstrap(),
                      "--application-id",
                      StreamsApp.ID,
                      "--input-topics",
                      String.join(",", Topology.INPUTS),
                      "--force")));
      checks.check(
          reset.awaitExit(60) == 0,
          "kafka-streams-application-reset succeeds",
          String.join("\n", lines) + "\n" + reset.errorTail());
      try (Admin admin = Clients.admin(brokers.bootstrap())) {
        List<String> left =
            admin.listTopics().names().get().stream()
                .filter(t -> t.startsWith(StreamsApp.ID))
                .toList();
        checks.check(left.isEmpty(), "the internal topics are deleted", left.toString());
      }
      Child again = instance("again");
      awaitResults(progress, 2);
      leave(again);
      compare(2);
    }
  }
}
