package io.dure.acceptance.connect;

import com.fasterxml.jackson.databind.JsonNode;
import io.dure.acceptance.Await;
import io.dure.acceptance.Brokers;
import io.dure.acceptance.Checks;
import io.dure.acceptance.Clients;
import io.dure.acceptance.Scenario;
import io.dure.acceptance.ScenarioContext;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.config.ConfigResource;

/**
 * Runs Kafka Connect with two workers and the file connectors. Lines are copied from growing files
 * to a topic exactly once, and from the topic to a file at least once, while a worker and then the
 * brokers are killed and restarted.
 */
public final class ConnectScenario implements Scenario {
  private static final String TOPIC = "lines";
  private static final int SOURCES = 3;
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  @Override
  public String name() {
    return "connect";
  }

  @Override
  public String description() {
    return "Kafka Connect with two workers, file connectors and exactly-once sources; a worker"
        + " and brokers are killed";
  }

  @Override
  public void run(ScenarioContext context) throws Exception {
    new Run(context).all();
  }

  private static final class Run {
    private final ScenarioContext context;
    private final Checks checks;
    private final Brokers brokers;
    private final RestClient rest;
    private final Workers workers;
    private final Path sink;

    Run(ScenarioContext context) throws Exception {
      this.context = context;
      this.checks = context.checks();
      this.brokers = context.brokers();
      this.rest = context.register(new RestClient());
      this.workers = new Workers(context, brokers, rest);
      this.sink = context.directory().resolve("sink.txt");
    }

    void all() throws Exception {
      workers.start(1);
      workers.start(2);
      checks.progress("worker 1 is ready (waited %d ms)", workers.awaitReady(1));
      checks.progress("worker 2 is ready (waited %d ms)", workers.awaitReady(2));
      internalTopicsAreCompacted();
      try (Admin admin = Clients.admin(brokers.bootstrap())) {
        Clients.create(admin, SOURCES, TOPIC);
      }
      SourceFiles files = context.register(new SourceFiles(context.directory(), SOURCES));
      createConnectors(files);
      awaitTasksOn(1, 2);
      awaitFlow(files, "all tasks are running");
      killWorker(files);
      killEachBroker(files);
      pauseAndResume(files);
      files.close();
      awaitLines(files.count());
      compare(files);
      offsetsAndDeletion();
      checks.checkEqual(143, workers.stop(1), "worker 1 shuts down cleanly on SIGTERM");
      checks.summary(
          "%,d lines in the topic exactly once and in the file at least once", files.count());
    }

    private void internalTopicsAreCompacted() throws Exception {
      try (Admin admin = Clients.admin(brokers.bootstrap())) {
        for (String topic : Workers.TOPICS) {
          var resource = new ConfigResource(ConfigResource.Type.TOPIC, topic);
          String policy =
              admin
                  .describeConfigs(List.of(resource))
                  .all()
                  .get()
                  .get(resource)
                  .get("cleanup.policy")
                  .value();
          checks.checkEqual("compact", policy, topic + " is a compacted topic");
        }
      }
    }

    private void createConnectors(SourceFiles files) throws Exception {
      for (int i = 0; i < SOURCES; i++) {
        String body =
            """
            {"connector.class": "FileStreamSource", "tasks.max": "1", "topic": "%s",
             "exactly.once.support": "required", "file": "%s"}
            """
                .formatted(TOPIC, files.file(i));
        rest.request("PUT", workers.port(1 + i % 2), "/connectors/source-" + i + "/config", body);
      }
      String body =
          """
          {"connector.class": "FileStreamSink", "tasks.max": "1", "topics": "%s", "file": "%s"}
          """
              .formatted(TOPIC, sink);
      rest.request("PUT", workers.port(2), "/connectors/sink/config", body);
      JsonNode config = rest.get(workers.port(1), "/connectors/sink/config");
      checks.checkEqual(
          TOPIC,
          config.path("topics").asText(),
          "the other worker returns the sink's configuration");
    }

    private List<String> connectors() {
      var all = new ArrayList<>(List.of("sink"));
      for (int i = 0; i < SOURCES; i++) {
        all.add("source-" + i);
      }
      return all;
    }

    /**
     * Returns the worker of each running task, as reported by the given worker. A failed task fails
     * the scenario.
     */
    private Map<String, String> tasks(int worker) throws IOException, InterruptedException {
      var tasks = new TreeMap<String, String>();
      for (String connector : connectors()) {
        JsonNode status = rest.get(workers.port(worker), "/connectors/" + connector + "/status");
        for (JsonNode task : status.path("tasks")) {
          String state = task.path("state").asText();
          if (state.equals("FAILED")) {
            throw new AssertionError(connector + " failed: " + task.path("trace").asText());
          }
          if (state.equals("RUNNING")) {
            tasks.put(connector, task.path("worker_id").asText());
          }
        }
      }
      return tasks;
    }

    /** Waits until all tasks are running on exactly the given workers. */
    private void awaitTasksOn(Integer... on) throws Exception {
      List<String> ids = List.of(on).stream().map(workers::id).toList();
      var last = new HashMap<String, String>();
      long tookMs =
          Await.until(
              "every task runs on " + ids,
              TIMEOUT,
              () -> {
                last.clear();
                last.putAll(tasks(on[0]));
                return last.size() == SOURCES + 1
                    && new HashSet<>(last.values()).equals(new HashSet<>(ids));
              },
              last::toString);
      checks.check(
          true, "every task runs on workers %s (after %d ms)".formatted(List.of(on), tookMs), "");
    }

    private void killWorker(SourceFiles files) throws Exception {
      checks.progress("kill -9 of worker 2");
      workers.kill(2);
      awaitTasksOn(1);
      awaitFlow(files, "worker 1 runs all tasks");
      workers.start(2);
      workers.awaitReady(2);
      awaitTasksOn(1, 2);
      awaitFlow(files, "worker 2 has restarted");
    }

    private void killEachBroker(SourceFiles files) throws Exception {
      for (int node = 1; node <= brokers.count(); node++) {
        checks.progress("kill -9 of broker %d", node);
        brokers.kill(node);
        awaitFlow(files, "broker " + node + " is offline");
        brokers.restart(node);
        brokers.awaitInSync(TIMEOUT);
      }
      awaitTasksOn(1, 2);
    }

    private void pauseAndResume(SourceFiles files) throws Exception {
      rest.request("PUT", workers.port(1), "/connectors/sink/pause", "");
      awaitState("sink", "PAUSED");
      rest.request("PUT", workers.port(2), "/connectors/sink/resume", "");
      awaitState("sink", "RUNNING");
      rest.request("POST", workers.port(1), "/connectors/source-0/restart?includeTasks=true", "");
      awaitTasksOn(1, 2);
      awaitFlow(files, "after pause, resume and restart");
    }

    private void awaitState(String connector, String state) throws Exception {
      Await.until(
          connector + " is " + state,
          TIMEOUT,
          () -> {
            JsonNode status = rest.get(workers.port(1), "/connectors/" + connector + "/status");
            return status.path("connector").path("state").asText().equals(state)
                && status.path("tasks").path(0).path("state").asText().equals(state);
          });
      checks.check(true, connector + " is " + state, "");
    }

    /** Waits until all lines written so far have reached the sink. */
    private void awaitFlow(SourceFiles files, String when) throws Exception {
      Await.until("the first lines are written", TIMEOUT, () -> files.count() > 0);
      int now = files.count();
      long tookMs = awaitLines(now);
      checks.progress("%s: %d lines reached the sink after %d ms", when, now, tookMs);
    }

    private long awaitLines(int count) throws Exception {
      return Await.until(
          count + " lines are in the sink's file",
          TIMEOUT,
          () -> linesOfSink().size() >= count,
          () -> "the file has fewer lines");
    }

    /** Returns the distinct lines in the sink's file. */
    private HashSet<String> linesOfSink() throws IOException {
      return new HashSet<>(Files.exists(sink) ? Files.readAllLines(sink) : List.of());
    }

    private void compare(SourceFiles files) throws Exception {
      List<String> written = files.written();
      var records =
          Clients.readAll(
              brokers.bootstrap(), Clients.partitions(TOPIC, SOURCES), Duration.ofSeconds(60));
      var times = new HashMap<String, Integer>();
      records.forEach(record -> times.merge(record.value(), 1, Integer::sum));
      List<String> wrong =
          written.stream().filter(line -> times.getOrDefault(line, 0) != 1).limit(5).toList();
      checks.check(
          wrong.isEmpty() && records.size() == written.size(),
          "each of %,d lines is in the topic once".formatted(written.size()),
          records.size() + " records; missing or duplicated: " + wrong);
      var missing = new HashSet<>(written);
      missing.removeAll(linesOfSink());
      checks.check(
          missing.isEmpty(),
          "every line is in the sink's file",
          missing.size() + " lines are missing");
    }

    /**
     * Tests resetting the offsets of a source and a sink connector, and deleting the connectors.
     */
    private void offsetsAndDeletion() throws Exception {
      for (String connector : List.of("source-0", "sink")) {
        rest.request("PUT", workers.port(1), "/connectors/" + connector + "/stop", "");
        Await.until(
            connector + " is stopped",
            TIMEOUT,
            () -> {
              JsonNode status = rest.get(workers.port(1), "/connectors/" + connector + "/status");
              return status.path("connector").path("state").asText().equals("STOPPED")
                  && status.path("tasks").isEmpty();
            });
        JsonNode before = rest.get(workers.port(1), "/connectors/" + connector + "/offsets");
        checks.check(
            !before.path("offsets").isEmpty(),
            "offsets of " + connector + " are returned",
            before.toString());
        JsonNode reset =
            rest.request("DELETE", workers.port(1), "/connectors/" + connector + "/offsets", "");
        JsonNode after = rest.get(workers.port(1), "/connectors/" + connector + "/offsets");
        checks.check(
            Collections.emptyList().equals(values(after)),
            "offsets of " + connector + " are deleted",
            reset + " and then " + after);
        rest.request("DELETE", workers.port(2), "/connectors/" + connector, "");
      }
      Await.until(
          "two connectors are left",
          TIMEOUT,
          () -> rest.get(workers.port(1), "/connectors").size() == SOURCES - 1);
      checks.check(true, "deleted connectors are no longer listed", "");
    }

    private static List<String> values(JsonNode offsets) {
      var all = new ArrayList<String>();
      for (JsonNode one : offsets.path("offsets")) {
        if (!one.path("offset").isNull() && !one.path("offset").isEmpty()) {
          all.add(one.toString());
        }
      }
      return all;
    }
  }
}
