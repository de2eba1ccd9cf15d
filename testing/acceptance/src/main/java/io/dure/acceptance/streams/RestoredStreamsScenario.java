package io.dure.acceptance.streams;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.dure.acceptance.Await;
import io.dure.acceptance.Brokers;
import io.dure.acceptance.Checks;
import io.dure.acceptance.Child;
import io.dure.acceptance.Scenario;
import io.dure.acceptance.ScenarioContext;
import io.dure.s3.S3Server;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Runs a Kafka Streams application with exactly_once_v2 while its cluster is backed up to S3 and
 * each broker is killed. Then the cluster and the application's state are lost. A new cluster is
 * restored from a point that the application had already passed, and receives the rest of the
 * input.
 */
public final class RestoredStreamsScenario implements Scenario {
  private static final int LINES = 12_000;
  private static final int PER_SECOND = 900;
  private static final long SEED = 848;
  private static final String URL = "s3://" + S3Server.BUCKET + "/streams";

  @Override
  public String name() {
    return "streams-backup";
  }

  @Override
  public String description() {
    return "Kafka Streams with exactly-once continues in a new cluster that is restored from S3";
  }

  @Override
  public void run(ScenarioContext context) throws Exception {
    new Run(context).all();
  }

  /** The state of one run. */
  private static final class Run {
    private final ScenarioContext context;
    private final Checks checks;
    private final Inputs inputs =
        Inputs.of(SEED, LINES, System.currentTimeMillis() - Duration.ofMinutes(10).toMillis());
    private final String endpoint;

    Run(ScenarioContext context) throws Exception {
      this.context = context;
      this.checks = context.checks();
      this.endpoint = "backup.s3.endpoint.url=" + context.s3Server().endpoint();
    }

    void all() throws Exception {
      String point = runUntilLoss();
      Brokers brokers = context.brokers(endpoint);
      backup(brokers, "restore", "--from", URL, "--point", point, "--yes");
      checks.progress("restored point %s into a new cluster", point);

      var application = new Application(context, brokers);
      int restored = Outputs.read(brokers.bootstrap()).counts();
      List<Inputs.Input> missing = application.missing(inputs);
      checks.check(
          restored > 0 && restored < inputs.words() && !missing.isEmpty(),
          "the point is from the middle of the work",
          restored + " counts; " + missing.size() + " inputs are missing");
      Child instance = application.start("second", "app", Application.Release.OF_TOOLS, List.of());
      Feed feed =
          context.register(new Feed(brokers.bootstrap(), missing, 10 * PER_SECOND, Map.of()));
      feed.awaitAcknowledged(1);
      application.awaitResults(inputs, 1);
      application.leave(instance);
      application.compare(inputs, 1);
      application.checkNoThreadDied();
      checks.summary(
          "%,d counts, of which %,d were restored, and %,d joined pairs exactly once",
          inputs.words(), restored, inputs.pairs().size());
    }

    /** Processes a part of the input, destroys everything but the bucket, and returns a point. */
    private String runUntilLoss() throws Exception {
      Brokers brokers = context.brokers(endpoint, "backup.url=" + URL, "backup.interval.ms=2000");
      var application = new Application(context, brokers);
      Child instance = application.start("first", "app", Application.Release.OF_TOOLS, List.of());
      application.awaitRunning(instance);
      backup(brokers, "create");
      for (int node = 1; node <= brokers.count(); node++) {
        try (Feed feed = feed(brokers, node - 1)) {
          feed.awaitAcknowledged(0.2);
          checks.progress("kill -9 of broker %d (%s)", node, application.progress());
          brokers.kill(node);
          feed.awaitAcknowledged(0.6);
          brokers.restart(node);
          feed.awaitAcknowledged(1);
        }
        brokers.awaitInSync(Application.TIMEOUT);
      }
      String point;
      try (Feed feed = feed(brokers, 3)) {
        awaitCounts(application, application.progress().counts() + 1);
        point = backup(brokers, "create").required("name").asText();
        feed.awaitAcknowledged(1);
      }
      awaitCounts(application, inputs.first(fifths(4)).words());
      application.checkNoThreadDied();

      instance.kill();
      application.progress().close();
      brokers.close();
      for (int node = 1; node <= brokers.count(); node++) {
        ScenarioContext.delete(brokers.data(node));
      }
      ScenarioContext.delete(application.state("app"));
      checks.progress("deleted all data and the application's state (%s)", application.progress());
      return point;
    }

    private int fifths(int count) {
      return count * inputs.all().size() / 5;
    }

    /** Sends one fifth of the input. */
    private Feed feed(Brokers brokers, int fifth) {
      List<Inputs.Input> part = inputs.all().subList(fifths(fifth), fifths(fifth + 1));
      return new Feed(brokers.bootstrap(), part, PER_SECOND, Map.of());
    }

    private static void awaitCounts(Application application, int counts) throws Exception {
      Progress progress = application.progress();
      Await.until(
          counts + " counts",
          Application.TIMEOUT,
          () -> progress.counts() >= counts,
          progress::toString);
    }

    /** Runs {@code dure backup}, and returns its result. */
    private JsonNode backup(Brokers brokers, String... arguments) throws Exception {
      var command = new ArrayList<>(List.of(System.getenv("DURE_HOME") + "/dure", "backup"));
      command.addAll(List.of(arguments));
      command.addAll(List.of("-b", brokers.bootstrap(), "-o", "json"));
      Path errors = context.directory().resolve("backup.err");
      Process process = new ProcessBuilder(command).redirectError(errors.toFile()).start();
      context.register(process::destroyForcibly);
      Await.until(String.join(" ", command), Application.TIMEOUT, () -> !process.isAlive());
      if (process.exitValue() != 0) {
        throw new IOException(String.join(" ", command) + " failed:\n" + Files.readString(errors));
      }
      return new ObjectMapper().readTree(process.getInputStream());
    }
  }
}
