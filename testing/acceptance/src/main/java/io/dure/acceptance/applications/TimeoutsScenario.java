package io.dure.acceptance.applications;

import io.dure.acceptance.Child;
import io.dure.acceptance.Clients;
import io.dure.acceptance.Scenario;
import io.dure.acceptance.ScenarioContext;
import java.util.List;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;

/**
 * Lets one transaction of each application exceed its timeout, slightly or by far.
 *
 * <p>Spring and Flink must commit a transaction that is 1 s late. Spring and Streams must repeat
 * one that was aborted for its timeout, and Flink must continue after it.
 */
public final class TimeoutsScenario implements Scenario {
  private static final int TIMEOUT_MS = 5_000;
  private static final int LATE_MS = 6_000;

  /** Exceeds the slack also with the timeout of Kafka Streams, which is 10 s. */
  private static final int ABORTED_MS = 25_000;

  @Override
  public String name() {
    return "applications-timeouts";
  }

  @Override
  public String description() {
    return "Spring, Kafka Streams and Flink continue after a transaction has exceeded its timeout";
  }

  @Override
  public void run(ScenarioContext context) throws Exception {
    String bootstrap = context.singleBroker("broker").bootstrap();
    Admin admin = context.register(Clients.admin(bootstrap));
    Clients.create(admin, 1, 1, List.of(Input.TOPIC));
    var input = new Input(context, bootstrap);
    input.write(20);
    var programs = new Programs(context, bootstrap);
    List<String> args =
        List.of(
            bootstrap,
            "streams-aborted",
            context.directory().resolve("state").toString(),
            "" + ABORTED_MS);
    List<Output> complete =
        Stream.of(
                programs.spring(Input.TOPIC, "spring-late", TIMEOUT_MS, LATE_MS),
                programs.spring(Input.TOPIC, "spring-aborted", TIMEOUT_MS, ABORTED_MS),
                programs.flink(Input.TOPIC, "flink-late", TIMEOUT_MS, LATE_MS),
                context.register(
                    Child.start(
                        context.directory(), "streams-aborted", _ -> {}, StreamsCopy.class, args)))
            .map(it -> new Output(context, bootstrap, it.toString(), it))
            .toList();
    var flink =
        new Output(
            context,
            bootstrap,
            "flink-aborted",
            programs.flink(Input.TOPIC, "flink-aborted", TIMEOUT_MS, ABORTED_MS));
    for (Output output : complete) {
      output.await(0, input.count());
    }
    input.write(1);
    for (Output output : complete) {
      output.checkExactlyOnce(input.count());
    }

    // Flink loses an aborted transaction that belongs to a completed checkpoint.
    flink.await(input.count() - 1, input.count());
    context.checks().check(true, "Flink continues after its transaction was aborted", "");
    context.checks().summary("all applications continued");
  }
}
