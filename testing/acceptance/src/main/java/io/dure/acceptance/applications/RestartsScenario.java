package io.dure.acceptance.applications;

import io.dure.acceptance.Await;
import io.dure.acceptance.Brokers;
import io.dure.acceptance.Clients;
import io.dure.acceptance.Scenario;
import io.dure.acceptance.ScenarioContext;
import java.time.Duration;
import java.util.List;
import org.apache.kafka.clients.admin.Admin;

/**
 * Runs popular applications with their default settings behind a proxy. Each must continue while a
 * broker is offline, and lose no record.
 *
 * <p>The proxy stops for 3 s, a broker is killed, and all are restarted. Only Flink's transaction
 * timeout is changed. Spring and Flink must copy every record exactly once, and the others at least
 * once.
 */
public final class RestartsScenario implements Scenario {
  private static final int PARTITIONS = 6;

  /** A Connect worker that loses its session of 10 s waits five minutes before it resumes. */
  private static final Duration PROXY_OUTAGE = Duration.ofSeconds(3);

  private static final String MIRRORED = "source." + Input.TOPIC;

  @Override
  public String name() {
    return "applications-restarts";
  }

  @Override
  public String description() {
    return "Spring, Flink, MirrorMaker 2 and Debezium across a kill, a rolling restart and a"
        + " proxy's restart";
  }

  @Override
  public void run(ScenarioContext context) throws Exception {
    Proxy proxy = context.register(new Proxy(context.port(30), context.port(20)));
    proxy.start();
    Brokers brokers = context.brokersWithClientListener(context.port(20), context.port(30));
    String direct = brokers.bootstrap();
    Admin admin = context.register(Clients.admin(direct));
    Clients.create(admin, PARTITIONS, Input.TOPIC, "spring", "flink");
    var database = new Postgres(context, context.port(10));
    var programs = new Programs(context, proxy.bootstrap());
    int timeoutMs = Programs.DEFAULT_TIMEOUT_MS;
    var debezium =
        new Output(
            context,
            direct,
            "db.public.numbers",
            programs.debezium(context.port(11), context.port(10)));
    var mirror = new Output(context, direct, MIRRORED, programs.mirrorMaker(Input.TOPIC));
    var spring =
        new Output(context, direct, "spring", programs.spring(Input.TOPIC, "spring", timeoutMs, 0));
    var flink =
        new Output(context, direct, "flink", programs.flink(Input.TOPIC, "flink", timeoutMs, 0));
    Await.until(
        "MirrorMaker has created its topic",
        Output.TIMEOUT,
        () -> admin.listTopics().names().get().contains(MIRRORED));

    var input = new Input(context, direct);
    try (var _ = input.keepWriting(database)) {
      new Flow(context, input, List.of(spring, flink, debezium, mirror)).disturb(brokers, proxy);
    }

    spring.checkExactlyOnce(input.count());
    flink.checkExactlyOnce(input.count());
    mirror.checkAtLeastOnce(input.count());
    debezium.checkAtLeastOnce(input.count());
    var copy = admin.describeTopics(List.of(MIRRORED)).allTopicNames().get().get(MIRRORED);
    context
        .checks()
        .checkEqual(
            2,
            copy.partitions().getFirst().replicas().size(),
            "MirrorMaker's topic has two replicas");
    context.checks().summary("four applications copied %,d records each", input.count());
  }

  private record Flow(ScenarioContext context, Input input, List<Output> outputs) {
    void disturb(Brokers brokers, Proxy proxy) throws Exception {
      await("after the start");
      proxy.close();
      Thread.sleep(PROXY_OUTAGE);
      proxy.start();
      await("after the proxy's restart");
      brokers.kill(1);
      await("while broker 1 is killed");
      brokers.restart(1);
      for (int node = brokers.count(); node >= 1; node--) {
        brokers.awaitInSync(Output.TIMEOUT);
        brokers.stop(node);
        await("while broker " + node + " is stopped");
        brokers.restart(node);
      }
      brokers.awaitInSync(Output.TIMEOUT);
      await("after the rolling restart");
    }

    /** Waits for enough future records to involve every partition. */
    private void await(String when) throws Exception {
      int end = input.count() + 10 * PARTITIONS;
      for (Output output : outputs) {
        output.await(0, end);
      }
      context.checks().check(true, "all applications copy new records " + when, "");
    }
  }
}
