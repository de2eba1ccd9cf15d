package io.dure.acceptance.applications;

import io.dure.acceptance.Brokers;
import io.dure.acceptance.Checks;
import io.dure.acceptance.Child;
import io.dure.acceptance.Clients;
import io.dure.acceptance.Scenario;
import io.dure.acceptance.ScenarioContext;
import java.nio.file.Files;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.producer.ProducerRecord;

/**
 * Registers more transactional IDs of a Flink job than a broker can hold, while the job is down. It
 * then recovers from its checkpoint, for which it commits transactions again whose IDs are evicted.
 *
 * <p>The broker has a heap of 256 MiB, and must accept 70,000 IDs. The job's counts must be exact,
 * and a quiet producer must keep its ID.
 */
public final class AbandonedIdsScenario implements Scenario {
  private static final int IDS = 70_000;
  private static final int IDS_IN_FLIGHT = 20;
  private static final int JOB_SUBTASKS = 2;

  @Override
  public String name() {
    return "applications-ids";
  }

  @Override
  public String description() {
    return "Flink recovers from a checkpoint whose transactional IDs were evicted";
  }

  @Override
  public void run(ScenarioContext context) throws Exception {
    Brokers broker = context.singleBroker("broker");
    broker.stop(1);
    broker.setHeapMb(256);
    broker.restart(1);
    String bootstrap = broker.bootstrap();
    Admin admin = context.register(Clients.admin(bootstrap));
    Clients.create(admin, 2, 1, List.of(Input.TOPIC, "flink"));
    var quiet = context.register(Clients.producer(bootstrap, Map.of("transactional.id", "quiet")));
    quiet.initTransactions();
    var input = new Input(context, bootstrap);
    var programs = new Programs(context, bootstrap);
    input.write(500);
    try (Child job = programs.flink(Input.TOPIC, "flink", 900_000, 0)) {
      new Output(context, bootstrap, "flink", job).await(0, 1);
    }

    // The client backs off between the IDs of a single call.
    for (int first = 0; first < IDS; first += IDS_IN_FLIGHT) {
      var calls =
          IntStream.range(first, first + IDS_IN_FLIGHT)
              .mapToObj(i ->
                  admin.fenceProducers(List.of("flink-" + (JOB_SUBTASKS + i % 8) + "-" + i / 8)))
              .toList();
      for (var call : calls) {
        call.all().get();
      }
    }
    Checks checks = context.checks();
    int kept = admin.listTransactions().all().get().size();
    checks.check(kept < IDS, "all IDs are accepted, and some are evicted", kept + " remain");
    String findings =
        Programs.output(
            context,
            "doctor",
            List.of(System.getenv("DURE_HOME") + "/dure", "doctor", "-b", bootstrap));
    checks.check(findings.contains("flink-*"), "doctor names the application", findings);

    input.write(500);
    new Output(context, bootstrap, "flink", programs.flink(Input.TOPIC, "flink", 900_000, 0))
        .checkExactlyOnce(input.count());
    checks.check(
        Files.readString(context.directory().resolve("flink.err"))
            .contains("ProducerFencedException"),
        "the job has repeated a commit with an evicted ID",
        "");
    quiet.beginTransaction();
    quiet.send(new ProducerRecord<>("quiet", "0")).get();
    quiet.commitTransaction();
    checks.check(true, "a quiet producer has kept its ID", "");
    checks.summary("%,d IDs accepted and %,d kept", IDS, kept);
  }
}
