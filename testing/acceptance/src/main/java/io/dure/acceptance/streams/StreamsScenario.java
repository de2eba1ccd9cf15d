package io.dure.acceptance.streams;

import io.dure.acceptance.Brokers;
import io.dure.acceptance.Checks;
import io.dure.acceptance.Child;
import io.dure.acceptance.Clients;
import io.dure.acceptance.Scenario;
import io.dure.acceptance.ScenarioContext;
import java.io.IOException;
import java.time.Duration;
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
  private static final Duration SYNC_TIMEOUT = Duration.ofSeconds(60);
  private static final long SEED = 848;

  @Override
  public String name() {
    return "streams-classic";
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
    private final Application application;

    Run(ScenarioContext context) throws Exception {
      this.context = context;
      this.checks = context.checks();
      this.brokers = context.brokers();
      this.application = new Application(context, brokers);
    }

    void all() throws Exception {
      Child last = whileBrokersDie();
      application.awaitResults(inputs, 1);
      application.leave(last);
      application.compare(inputs, 1);
      application.checkNoThreadDied();
      resetAndRunAgain();
      checks.summary(
          "%,d inputs, %,d counts and %,d joined pairs exactly once, and again after a reset",
          inputs.all().size(), inputs.words(), inputs.pairs().size());
    }

    /**
     * Processes the input while brokers and instances are killed. Returns the remaining instance.
     */
    private Child whileBrokersDie() throws Exception {
      Child first = instance("first");
      application.awaitRunning(first);
      Feed feed =
          context.register(new Feed(brokers.bootstrap(), inputs.all(), PER_SECOND, Map.of()));
      killAndRestart(1, feed, 0.10);
      Child second = instance("second");
      application.awaitRunning(second);
      killAndRestart(2, feed, 0.30);
      checks.progress("kill -9 of the first instance (%s)", application.progress());
      first.kill();
      feed.awaitAcknowledged(0.55);
      first = instance("third");
      killAndRestart(3, feed, 0.65);
      application.awaitRunning(first);
      application.leave(second);
      feed.awaitAcknowledged(1);
      checks.checkEqual("", feed.firstError(), "no input record was rejected");
      return first;
    }

    private void killAndRestart(int node, Feed feed, double when) throws Exception {
      feed.awaitAcknowledged(when);
      checks.progress("kill -9 of broker %d", node);
      brokers.kill(node);
      feed.awaitAcknowledged(when + 0.1);
      brokers.restart(node);
      brokers.awaitInSync(SYNC_TIMEOUT);
      checks.progress("broker %d has restarted and is in sync", node);
    }

    private Child instance(String name) throws IOException {
      String state = name.equals("third") ? "first" : name;
      return application.start(name, state, Application.Release.OF_TOOLS, List.of());
    }

    private void resetAndRunAgain() throws Exception {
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
      application.awaitResults(inputs, 2);
      application.leave(again);
      application.compare(inputs, 2);
    }
  }
}
