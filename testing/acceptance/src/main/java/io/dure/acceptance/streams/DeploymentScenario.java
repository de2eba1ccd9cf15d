package io.dure.acceptance.streams;

import static io.dure.acceptance.streams.SupervisedApp.ORDERS;
import static io.dure.acceptance.streams.SupervisedApp.RETURNS;

import io.dure.acceptance.Await;
import io.dure.acceptance.Brokers;
import io.dure.acceptance.Checks;
import io.dure.acceptance.Child;
import io.dure.acceptance.Clients;
import io.dure.acceptance.Scenario;
import io.dure.acceptance.ScenarioContext;
import io.dure.acceptance.streams.SupervisedApp.Release;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListStreamsGroupOffsetsSpec;
import org.apache.kafka.clients.admin.StreamsGroupDescription;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.GroupState;

/**
 * Restarts and redeploys instances of {@link SupervisedApp} without waiting for their group.
 *
 * <p>The application runs with one thread, several threads and static members. After each shutdown,
 * a supervisor must restart every instance exactly once. New topologies start right after a {@code
 * kill -9} and after a {@code close()} that does not leave the group, and must continue at the
 * group's offsets.
 */
public final class DeploymentScenario implements Scenario {
  private static final int THREADS = 5;

  /** Each thread has one task, so a record in each partition reaches every instance. */
  private static final int PARTITIONS = THREADS;

  @Override
  public String name() {
    return "streams-deployments";
  }

  @Override
  public String description() {
    return "A streams group: restarts after a shutdown of the application, and new topologies";
  }

  @Override
  public void run(ScenarioContext context) throws Exception {
    new Run(context, context.singleBroker("dure")).all();
  }

  /** The state of one run. */
  private static final class Run {
    private final ScenarioContext context;
    private final Checks checks;
    private final Brokers brokers;
    private final Admin admin;
    private final KafkaProducer<String, String> producer;

    /** The lines that the instances have printed, each after the name of its instance. */
    private final List<String> output = new CopyOnWriteArrayList<>();

    private int sent;

    Run(ScenarioContext context, Brokers brokers) {
      this.context = context;
      this.checks = context.checks();
      this.brokers = brokers;
      this.admin = context.register(Clients.admin(brokers.bootstrap()));
      this.producer = context.register(Clients.producer(brokers.bootstrap(), Map.of()));
    }

    void all() throws Exception {
      Clients.create(admin, PARTITIONS, 1, List.of(ORDERS, RETURNS));
      Child single = start("single");
      Child threaded = start("threaded", "num.stream.threads=2");
      Child fixed = start("static", "num.stream.threads=2", "group.instance.id=one");
      List<Child> instances = List.of(single, threaded, fixed);
      for (Child each : instances) {
        each.sendLine(Release.FIRST.name());
      }
      awaitStable();
      for (Child failing : instances) {
        shutDown(failing, instances);
      }

      single.sendLine(Release.SECOND_SOURCE.name());
      awaitLine(single + " error");
      String error = lines(single + " error").getFirst();
      checks.check(
          error.contains("source topic " + RETURNS) && error.contains("stop all instances first"),
          "a new topology beside running instances is rejected with its difference",
          error);
      fixed.sendLine("stop");
      awaitLine(fixed + " stopped");
      threaded.kill();
      deploy(single, Release.SECOND_SOURCE, RETURNS, "right after kill -9");
      deploy(single, Release.LONGER_GRACE, ORDERS, "right after close() without leaving");

      single.kill();
      deploy(fixed, Release.FIRST, ORDERS, "with static members after the last one was killed");
      checks.summary("3 shutdowns with one restart of each instance; 3 new topologies");
    }

    private Child start(String name, String... settings) throws IOException {
      var args = new ArrayList<String>();
      args.add(brokers.bootstrap());
      args.add(context.directory().resolve("state-" + name).toString());
      args.addAll(List.of(settings));
      return context.register(
          Child.start(
              context.directory(),
              name,
              line -> output.add(name + " " + line),
              SupervisedApp.class.getName(),
              args,
              Application.Release.CURRENT.classPath()));
    }

    /** Lets one instance fail, and checks that each instance ends exactly once. */
    private void shutDown(Child failing, List<Child> instances) throws Exception {
      output.clear();
      failing.sendLine("fail");
      awaitLine(failing + " armed");
      send(ORDERS);
      for (Child each : instances) {
        awaitLine(each + " restarted");
      }
      awaitStable();
      awaitCommits();
      checks.checkEqual(
          instances.size(),
          lines(" restarted").size(),
          "after the " + failing + " instance has failed, each instance is restarted once");
    }

    /** Starts a release, and checks that it processes exactly the records that are new. */
    private void deploy(Child instance, Release release, String source, String when)
        throws Exception {
      output.clear();
      instance.sendLine(release.name());
      long tookMs = awaitLine(instance + " running");
      send(source);
      awaitCommits();
      checks.check(
          lines(" processed").size() == PARTITIONS && lines(" error").isEmpty(),
          "%s runs %s and continues at the group's offsets (waited %d ms)"
              .formatted(release, when, tookMs),
          output.toString());
    }

    private void send(String topic) throws Exception {
      for (int partition = 0; partition < PARTITIONS; partition++) {
        producer.send(new ProducerRecord<>(topic, partition, "key" + partition, "" + sent++)).get();
      }
    }

    private List<String> lines(String part) {
      return output.stream().filter(it -> it.contains(part)).toList();
    }

    private long awaitLine(String part) throws Exception {
      return Await.until(part, Application.TIMEOUT, () -> !lines(part).isEmpty(), output::toString);
    }

    private void awaitCommits() throws Exception {
      var all = Map.of(SupervisedApp.ID, new ListStreamsGroupOffsetsSpec());
      Await.until(
          "the offsets of " + sent + " records are committed",
          Application.TIMEOUT,
          () ->
              admin
                      .listStreamsGroupOffsets(all)
                      .partitionsToOffsetAndMetadata(SupervisedApp.ID)
                      .get()
                      .values()
                      .stream()
                      .filter(Objects::nonNull)
                      .mapToLong(OffsetAndMetadata::offset)
                      .sum()
                  == sent,
          output::toString);
    }

    /** Waits until the group is stable, and no member has the tags of a request to shut down. */
    private void awaitStable() throws Exception {
      Await.until(
          "the group is stable with " + THREADS + " members",
          Application.TIMEOUT,
          () -> {
            StreamsGroupDescription group = describe();
            return group.groupState() == GroupState.STABLE
                && group.members().size() == THREADS
                && group.members().stream().allMatch(it -> it.clientTags().isEmpty());
          },
          output::toString);
    }

    private StreamsGroupDescription describe() throws Exception {
      return admin
          .describeStreamsGroups(List.of(SupervisedApp.ID))
          .all()
          .get()
          .get(SupervisedApp.ID);
    }
  }
}
