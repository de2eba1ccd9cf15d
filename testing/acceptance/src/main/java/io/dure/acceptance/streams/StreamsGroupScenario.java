package io.dure.acceptance.streams;

import io.dure.acceptance.Await;
import io.dure.acceptance.Brokers;
import io.dure.acceptance.Checks;
import io.dure.acceptance.Child;
import io.dure.acceptance.Clients;
import io.dure.acceptance.Scenario;
import io.dure.acceptance.ScenarioContext;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.StreamsGroupDescription;
import org.apache.kafka.clients.admin.StreamsGroupMemberDescription;
import org.apache.kafka.common.GroupState;
import org.apache.kafka.common.config.ConfigResource;

/**
 * Runs the Streams application with {@code group.protocol=streams}, exactly_once_v2 and one standby
 * of each stateful task. The input arrives in parts, and processes are killed during each part.
 * After each part, interactive queries must find the instances that have the counts.
 *
 * @param brokerCount 1 or 3
 */
public record StreamsGroupScenario(int brokerCount) implements Scenario {
  private static final int LINES_PER_PART = 1_500;
  private static final int PER_SECOND = 400;
  private static final long SEED = 1071;

  @Override
  public String name() {
    return "streams-group-" + brokerCount;
  }

  @Override
  public String description() {
    return "A streams group on %s: exactly-once, standbys and queries while instances and brokers are killed"
        .formatted(brokerCount == 1 ? "one broker" : brokerCount + " brokers");
  }

  @Override
  public void run(ScenarioContext context) throws Exception {
    new Run(context, brokerCount == 1 ? context.singleBroker("dure") : context.brokers()).all();
  }

  /** The faults during one part of the input. */
  private interface Faults {
    void inject(Feed feed) throws Exception;
  }

  /** The state of one run. */
  private static final class Run {
    private final ScenarioContext context;
    private final Checks checks;
    private final Brokers brokers;
    private final Application application;
    private final Queries queries;
    private final Admin admin;
    private final int parts;
    private final Inputs inputs;

    /** The live instances, oldest first. */
    private final List<Child> instances = new ArrayList<>();

    private int fed;
    private int brokerKills;
    private int instanceKills;

    Run(ScenarioContext context, Brokers brokers) throws Exception {
      this.context = context;
      this.checks = context.checks();
      this.brokers = brokers;
      this.parts = 3 + brokers.count();
      long firstMs = System.currentTimeMillis() - Duration.ofMinutes(10).toMillis();
      this.inputs = Inputs.of(SEED, parts * LINES_PER_PART, firstMs);
      this.application = new Application(context, brokers);
      this.queries = new Queries(application);
      this.admin = context.register(Clients.admin(brokers.bootstrap()));
    }

    void all() throws Exception {
      configureGroup("streams.num.standby.replicas", "1");
      // The members of a killed instance stay for this long.
      configureGroup("streams.session.timeout.ms", "15000");
      start("first", "a");
      start("second", "b");
      awaitStable();
      part("the coordinator was killed", _ -> killAndRestart(coordinator()));
      part(
          "one instance joined and one was killed",
          feed -> {
            start("third", "c");
            feed.awaitAcknowledged(0.5);
            killOldestInstance();
          });
      part(
          "an instance and the coordinator were killed together",
          feed -> {
            int coordinator = coordinator();
            killOldestInstance();
            killAndRestart(coordinator);
            // It has the process ID of the killed instance, whose members are still in the group.
            start("fourth", "b");
          });
      start("fifth", "a");
      for (int node = 1; node <= brokers.count(); node++) {
        int victim = node;
        part("broker " + node + " was killed", _ -> killAndRestart(victim));
      }
      for (Child instance : instances) {
        application.leave(instance);
      }
      application.compare(inputs, 1);
      application.checkNoThreadDied();
      checks.summary(
          "%,d counts and %,d joined pairs exactly once; %d instances and %d brokers killed; %s",
          inputs.words(),
          inputs.pairs().size(),
          instanceKills,
          brokerKills,
          application.printed(instances.getFirst(), "version ").orElseThrow());
    }

    private void configureGroup(String key, String value) throws Exception {
      var group = new ConfigResource(ConfigResource.Type.GROUP, StreamsApp.ID);
      var set = new AlterConfigOp(new ConfigEntry(key, value), AlterConfigOp.OpType.SET);
      admin.incrementalAlterConfigs(Map.of(group, List.of(set))).all().get();
    }

    /** Sends the next part of the input, injects faults meanwhile, and checks the queries. */
    private void part(String what, Faults faults) throws Exception {
      int end = fed + inputs.all().size() / parts;
      try (var feed =
          new Feed(brokers.bootstrap(), inputs.all().subList(fed, end), PER_SECOND, Map.of())) {
        int before = application.progress().counts();
        feed.awaitAcknowledged(0.2);
        Await.until(
            "the part is being processed",
            Application.TIMEOUT,
            () -> application.progress().counts() > before);
        faults.inject(feed);
        feed.awaitAcknowledged(1);
      }
      fed = end;
      Inputs sent = inputs.first(fed);
      application.awaitResults(sent, 1);
      awaitStable();
      Optional<String> mismatch = queries.awaitCorrect(instances, sent.counts());
      checks.check(
          mismatch.isEmpty(),
          "after %s, %s find the active and the standby store of %d words"
              .formatted(what, instances, sent.counts().size()),
          mismatch.orElse(""));
    }

    private void start(String name, String state) throws IOException {
      List<String> settings = List.of("group.protocol=streams", Queries.endpoint(name));
      instances.add(application.start(name, state, Application.Release.CURRENT, settings));
    }

    private void killOldestInstance() throws InterruptedException {
      Child instance = instances.removeFirst();
      checks.progress("kill -9 of the %s instance (%s)", instance, application.progress());
      instance.kill();
      instanceKills++;
    }

    private void killAndRestart(int node) throws Exception {
      checks.progress("kill -9 of broker %d (%s)", node, application.progress());
      brokers.kill(node);
      brokerKills++;
      if (brokers.count() > 1) {
        Await.until("another broker coordinates", Application.TIMEOUT, () -> coordinator() != node);
      }
      brokers.restart(node);
      brokers.awaitInSync(Application.TIMEOUT);
    }

    /** Waits until the group is stable and its members are those of the live instances. */
    private void awaitStable() throws Exception {
      Set<String> live = instances.stream().map(Child::toString).collect(Collectors.toSet());
      long tookMs =
          Await.until(
              "the group is stable with " + live,
              Application.TIMEOUT,
              () -> {
                StreamsGroupDescription group = describe();
                return group.groupState() == GroupState.STABLE
                    && group.members().size() == live.size() * StreamsApp.THREADS
                    && hosts(group).equals(live);
              });
      checks.progress("the group is stable with %s (waited %d ms)", instances, tookMs);
    }

    private static Set<String> hosts(StreamsGroupDescription group) {
      return group.members().stream()
          .flatMap(member -> member.userEndpoint().stream())
          .map(StreamsGroupMemberDescription.Endpoint::host)
          .collect(Collectors.toSet());
    }

    private int coordinator() throws Exception {
      return describe().coordinator().id();
    }

    private StreamsGroupDescription describe() throws Exception {
      return admin.describeStreamsGroups(List.of(StreamsApp.ID)).all().get().get(StreamsApp.ID);
    }
  }
}
