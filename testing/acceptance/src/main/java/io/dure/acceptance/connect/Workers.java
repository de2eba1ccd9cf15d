package io.dure.acceptance.connect;

import io.dure.acceptance.Await;
import io.dure.acceptance.Brokers;
import io.dure.acceptance.Child;
import io.dure.acceptance.ScenarioContext;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.apache.kafka.connect.cli.ConnectDistributed;

/** Workers 1 and 2 of one Connect cluster, with exactly-once sources. Not thread-safe. */
final class Workers {
  static final int COUNT = 2;
  static final List<String> TOPICS =
      List.of("connect-configs", "connect-offsets", "connect-status");

  /** How long the tasks of a dead worker stay reserved for it. */
  private static final int REBALANCE_DELAY_MS = 3_000;

  private static final Duration STARTUP_TIMEOUT = Duration.ofSeconds(90);

  private final ScenarioContext context;
  private final Brokers brokers;
  private final RestClient rest;
  private final Child[] workers = new Child[COUNT];

  Workers(ScenarioContext context, Brokers brokers, RestClient rest) {
    this.context = context;
    this.brokers = brokers;
    this.rest = rest;
  }

  int port(int worker) {
    return context.port(10 + worker);
  }

  /** Returns the worker's ID in the Connect cluster. */
  String id(int worker) {
    return "127.0.0.1:" + port(worker);
  }

  void start(int worker) throws IOException {
    Path settings = context.directory().resolve("worker-" + worker + ".properties");
    Files.writeString(settings, settings(worker));
    workers[worker - 1] =
        context.register(
            Child.start(
                context.directory(),
                "worker-" + worker,
                _ -> {},
                ConnectDistributed.class,
                List.of(settings.toString())));
  }

  private String settings(int worker) {
    return String.join(
        "\n",
        "bootstrap.servers=" + brokers.bootstrap(),
        "group.id=connect",
        "exactly.once.source.support=enabled",
        "config.storage.topic=connect-configs",
        "offset.storage.topic=connect-offsets",
        "status.storage.topic=connect-status",
        "config.storage.replication.factor=3",
        "offset.storage.replication.factor=3",
        "status.storage.replication.factor=3",
        "offset.storage.partitions=5",
        "key.converter=org.apache.kafka.connect.storage.StringConverter",
        "value.converter=org.apache.kafka.connect.storage.StringConverter",
        "listeners=http://" + id(worker),
        "rest.advertised.host.name=127.0.0.1",
        "plugin.discovery=service_load",
        "offset.flush.interval.ms=1000",
        "scheduled.rebalance.max.delay.ms=" + REBALANCE_DELAY_MS,
        "");
  }

  /** Waits until the worker is ready, and returns the elapsed time in milliseconds. */
  long awaitReady(int worker) throws Exception {
    return Await.until(
        "worker " + worker + " is ready",
        STARTUP_TIMEOUT,
        () -> rest.get(port(worker), "/connectors").isArray(),
        () -> workers[worker - 1].errorTail());
  }

  void kill(int worker) throws InterruptedException {
    workers[worker - 1].kill();
  }

  int stop(int worker) throws InterruptedException {
    return workers[worker - 1].stop();
  }
}
