package io.dure.acceptance.streams;

import io.dure.acceptance.Await;
import io.dure.acceptance.Brokers;
import io.dure.acceptance.Checks;
import io.dure.acceptance.Child;
import io.dure.acceptance.Clients;
import io.dure.acceptance.Scenario;
import io.dure.acceptance.ScenarioContext;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.GroupListing;
import org.apache.kafka.clients.admin.TopicListing;
import org.apache.kafka.common.GroupState;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.Uuid;

/**
 * Moves the Streams application from the classic protocol to the streams protocol and back. Each
 * instance has an empty state directory, so the results are exact only if the group's offsets and
 * the internal topics are kept. The broker is killed between the steps.
 */
public final class MigrationScenario implements Scenario {
  private static final int LINES = 2_000;
  private static final int PER_SECOND = 2_000;
  private static final long SEED = 1274;

  private record Step(String name, GroupType protocol, Application.Release release) {}

  private static final List<Step> STEPS =
      List.of(
          new Step("classic", GroupType.CLASSIC, Application.Release.OF_TOOLS),
          new Step("streams", GroupType.STREAMS, Application.Release.OF_TOOLS),
          new Step("upgraded", GroupType.STREAMS, Application.Release.CURRENT),
          new Step("returned", GroupType.CLASSIC, Application.Release.CURRENT));

  @Override
  public String name() {
    return "streams-migration";
  }

  @Override
  public String description() {
    return "A Streams application moves from the classic protocol to a streams group and back";
  }

  @Override
  public void run(ScenarioContext context) throws Exception {
    Checks checks = context.checks();
    Brokers brokers = context.singleBroker("dure");
    var application = new Application(context, brokers);
    Admin admin = context.register(Clients.admin(brokers.bootstrap()));
    Inputs inputs =
        Inputs.of(SEED, LINES, System.currentTimeMillis() - Duration.ofMinutes(10).toMillis());
    var internalTopics = new HashSet<Map<String, Uuid>>();
    int fed = 0;
    for (Step step : STEPS) {
      List<String> settings =
          List.of("group.protocol=" + step.protocol().name().toLowerCase(Locale.ROOT));
      Child instance = application.start(step.name(), step.name(), step.release(), settings);
      int end = fed + inputs.all().size() / STEPS.size();
      try (var feed =
          new Feed(brokers.bootstrap(), inputs.all().subList(fed, end), PER_SECOND, Map.of())) {
        feed.awaitAcknowledged(1);
      }
      fed = end;
      application.awaitRunning(instance);
      application.awaitResults(inputs.first(fed), 1);
      internalTopics.add(internalTopicIds(admin));
      application.leave(instance);
      Await.until(
          "the group is empty",
          Application.TIMEOUT,
          () -> group(admin).groupState().equals(Optional.of(GroupState.EMPTY)));
      brokers.kill(1);
      brokers.restart(1);
      Await.until(
          "the group is loaded", Application.TIMEOUT, () -> group(admin).type().isPresent());
      checks.checkEqual(
          Optional.of(step.protocol()),
          group(admin).type(),
          "the group's type is " + step.protocol() + " after a restart");
    }
    checks.check(
        internalTopics.size() == 1 && !internalTopics.contains(Map.of()),
        "all instances used the same internal topics",
        internalTopics.toString());
    application.compare(inputs, 1);
    application.checkNoThreadDied();
    checks.summary(
        "%,d counts and %,d joined pairs exactly once across two changes of protocol",
        inputs.words(), inputs.pairs().size());
  }

  private static GroupListing group(Admin admin) throws Exception {
    return admin.listGroups().all().get().stream()
        .filter(group -> group.groupId().equals(StreamsApp.ID))
        .findFirst()
        .orElseThrow();
  }

  private static Map<String, Uuid> internalTopicIds(Admin admin) throws Exception {
    return admin.listTopics().listings().get().stream()
        .filter(topic -> topic.name().startsWith(StreamsApp.ID))
        .collect(Collectors.toMap(TopicListing::name, TopicListing::topicId));
  }
}
