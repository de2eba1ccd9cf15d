package io.dure.controller.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.NodeId;
import io.dure.config.Feature;
import io.dure.config.GroupKeys;
import io.dure.controller.Controller;
import io.dure.controller.TestCluster;
import io.dure.controller.api.Command;
import io.dure.controller.api.Command.ConfigTarget;
import io.dure.controller.api.CommandResult;
import io.dure.controller.api.CommandResult.Result;
import io.dure.controller.api.ControllerEvent;
import io.dure.controller.api.ControllerSettings;
import io.dure.memory.MemoryBudgets;
import io.dure.metadata.ConfigResource;
import io.dure.security.Author;
import io.dure.security.Authorizer;
import io.dure.server.config.Config;
import io.dure.wire.WireError;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the controller's validation of share settings, and the feature share.version. */
class ShareSettingChangesTest {
  private static final ConfigTarget GROUP = new ConfigTarget.Of(ConfigResource.group("g"));
  private static final ConfigTarget BROKERS = new ConfigTarget.Of(ConfigResource.ALL_BROKERS);
  private static final String DLQ = "errors.deadletterqueue.topic.name";
  private static final String AUTHOR = "errors.deadletterqueue.author";
  private static final String ACCEPTS = "errors.deadletterqueue.group.enable";
  private static final String AUTO_CREATE = "errors.deadletterqueue.auto.create.topics.enable";
  private static final String LOCK = "share.record.lock.duration.ms";
  private static final String DELIVERIES = "share.delivery.count.limit";
  private static final String LATER = "share.deliver.later.enable";

  private TestCluster cluster = TestCluster.of(1);

  private Result alter(ConfigTarget target, List<Command.ConfigChange> changes) {
    var command =
        new Command.AlterConfigs(List.of(new Command.Alteration(target, false, changes)), false);
    return ((CommandResult.ConfigsAltered) cluster.execute(command)).resources().getFirst();
  }

  private Result set(ConfigTarget target, String... keysAndValues) {
    List<Command.ConfigChange> changes = new ArrayList<>();
    for (int i = 0; i < keysAndValues.length; i += 2) {
      changes.add(
          new Command.ConfigChange(keysAndValues[i], Command.Change.SET, keysAndValues[i + 1]));
    }
    return alter(target, changes);
  }

  private void delete(ConfigTarget target, String key) {
    assertDone(alter(target, List.of(new Command.ConfigChange(key, Command.Change.DELETE, ""))));
  }

  private static ConfigTarget topic(String name) {
    return new ConfigTarget.Topic(name);
  }

  private Result create(String name, Map<String, String> settings) {
    Map<String, Optional<String>> configs = new HashMap<>();
    settings.forEach((key, value) -> configs.put(key, Optional.of(value)));
    return cluster
        .create(new Command.NewTopic(cluster.freshId(), name, 1, 1, List.of(), configs))
        .result();
  }

  private Result setLevel(int level) {
    var update = new Command.FeatureUpdate("share.version", level, true);
    var result = cluster.execute(new Command.UpdateFeatures(List.of(update), false));
    return ((CommandResult.FeaturesUpdated) result).features().getFirst();
  }

  private Optional<String> authorAfter(String user, String key, String value) {
    var change = new Command.ConfigChange(key, Command.Change.SET, value);
    cluster.execute(
        new Command.AlterConfigs(
            List.of(new Command.Alteration(GROUP, false, List.of(change))),
            false,
            Optional.of(new Author(user, "::1"))));
    return Optional.ofNullable(cluster.image.configs().of(ConfigResource.group("g")).get(AUTHOR));
  }

  private void enableAcls() {
    cluster.controller =
        new Controller(
            new NodeId(1),
            ControllerSettings.DEFAULTS.withAuthorizer(
                Optional.of(new Authorizer(Set.of(), false))),
            MemoryBudgets.ofHeap(Long.MAX_VALUE));
    cluster.step(
        new ControllerEvent.Activated(
            ++cluster.controllerEpoch,
            cluster.image,
            Set.of(new NodeId(1)),
            TestCluster.CLUSTER_ID,
            cluster.nowMs));
  }

  @Test
  void authorOfDeadLettersIsTheLastClientToSetTheirTopicOrToEnableCopying() {
    String copy = "errors.deadletterqueue.copy.record.enable";
    assertDone(create("dlq.g", Map.of(ACCEPTS, "true")));
    assertThat(authorAfter("User:ann", DLQ, "dlq.g")).as("without ACLs").isEmpty();
    enableAcls();

    assertThat(authorAfter("User:ann", DLQ, "dlq.g")).contains("User:ann at ::1");
    assertThat(authorAfter("User:bob", copy, "false")).contains("User:ann at ::1");
    assertInvalid(set(GROUP, AUTHOR, "User:admin at ::1"), "cannot be changed");
    assertThat(authorAfter("User:bob", copy, "true")).contains("User:bob at ::1");
    assertThat(authorAfter("User:ann", DLQ, "")).isEmpty();
  }

  @Test
  void clientCannotChooseTheAuthorByReplacingAllSettings() {
    assertDone(create("dlq.g", Map.of(ACCEPTS, "true")));
    enableAcls();
    var changes =
        List.of(
            new Command.ConfigChange(DLQ, Command.Change.SET, "dlq.g"),
            new Command.ConfigChange(AUTHOR, Command.Change.SET, "User:admin at ::1"));

    cluster.execute(
        new Command.AlterConfigs(
            List.of(new Command.Alteration(GROUP, true, changes)),
            false,
            Optional.of(new Author("User:ann", "::1"))));

    assertThat(cluster.image.configs().of(ConfigResource.group("g")))
        .containsEntry(AUTHOR, "User:ann at ::1");
  }

  private static void assertDone(Result result) {
    assertThat(result).isEqualTo(Result.DONE);
  }

  private static void assertInvalid(Result result, String... parts) {
    assertThat(result.error()).isEqualTo(WireError.INVALID_CONFIG);
    assertThat(result.message().orElseThrow()).contains(parts);
  }

  @ParameterizedTest
  @CsvSource({
    "share.session.timeout.ms, 45000, 60000",
    "share.heartbeat.interval.ms, 5000, 15000",
    "share.record.lock.duration.ms, 15000, 43200000",
    "share.delivery.count.limit, 2, 1000",
    "share.partition.max.record.locks, 100, 4000",
    "share.assignment.interval.ms, 0, 15000"
  })
  void overrideMustBeWithinTheBrokersBounds(String key, int min, int max) {
    assertDone(set(GROUP, key, Integer.toString(min)));
    assertDone(set(GROUP, key, Integer.toString(max)));

    assertInvalid(set(GROUP, key, Integer.toString(min - 1)), key);
    assertInvalid(
        set(GROUP, key, Integer.toString(max + 1)),
        key + " must be in the range " + min + " to " + max + " inclusive.",
        key.replace("share.", "group.share.max."));
  }

  @Test
  void explicitLimitsHold() throws Exception {
    Config config =
        Config.of(
            Map.of(
                "group.share.max.record.lock.duration.ms", "600000",
                "group.share.max.delivery.count.limit", "7"));
    var brokers = GroupKeys.Brokers.of(config::getOrDefault);
    cluster = TestCluster.of(1, ControllerSettings.DEFAULTS.withGroups(brokers));

    assertDone(set(GROUP, LOCK, "600000", DELIVERIES, "7"));
    assertInvalid(set(GROUP, LOCK, "600001"), "15000 to 600000");
    assertInvalid(set(GROUP, DELIVERIES, "8"), "2 to 7");
  }

  @Test
  void startupSettingsDetermineTheBoundsAndThePrefix() throws Exception {
    Config config =
        Config.of(
            Map.of(
                "group.share.min.record.lock.duration.ms", "1000",
                "group.share.min.session.timeout.ms", "1000",
                "errors.deadletterqueue.topic.name.prefix", ""));
    var brokers = GroupKeys.Brokers.of(config::getOrDefault);
    cluster = TestCluster.of(1, ControllerSettings.DEFAULTS.withGroups(brokers));
    assertDone(create("dead", Map.of(ACCEPTS, "true")));

    assertDone(set(GROUP, "share.record.lock.duration.ms", "1000", DLQ, "dead"));
    assertInvalid(set(GROUP, "share.session.timeout.ms", "5000"), "must be greater than");
  }

  @ParameterizedTest
  @CsvSource({
    "share.auto.offset.reset, by_duration:PT1H, by_duration:-PT1H",
    "share.auto.offset.reset, earliest, none",
    "share.auto.offset.reset, latest, by_duration:",
    "share.isolation.level, read_committed, committed",
    "share.renew.acknowledge.enable, false, no",
    "share.assignor.offload.enable, false, no",
    "share.ordering, key, partition",
    "share.retry.delay.ms, 0, -1",
    "share.retry.delay.max.ms, 604800000, 604800001",
    "errors.deadletterqueue.copy.record.enable, true, 1"
  })
  void valueMustBeOfTheSettingsType(String key, String valid, String invalid) {
    assertDone(set(GROUP, key, valid));
    assertInvalid(set(GROUP, key, invalid), "Invalid value " + invalid, key);
  }

  @Test
  void retryDelayAboveItsMaximumIsRejected() {
    assertDone(set(GROUP, "share.retry.delay.ms", "900000"));
    assertInvalid(
        set(GROUP, "share.retry.delay.ms", "900001"), "share.retry.delay.max.ms (900000)");
    assertInvalid(set(GROUP, "share.retry.delay.max.ms", "1000"), "raise the maximum");
    assertDone(set(GROUP, "share.retry.delay.ms", "900001", "share.retry.delay.max.ms", "900001"));
  }

  @Test
  void deadLetterTopicMustExistAndAcceptDeadLetters() {
    assertInvalid(set(GROUP, DLQ, "dlq.a"), "does not exist", "topic create dlq.a -c " + ACCEPTS);
    assertDone(create("dlq.a", Map.of()));
    assertInvalid(set(GROUP, DLQ, "dlq.a"), "config set topic dlq.a " + ACCEPTS + "=true");
    assertDone(set(topic("dlq.a"), ACCEPTS, "true"));

    assertDone(set(GROUP, DLQ, "dlq.a"));
    assertDone(set(GROUP, DLQ, ""));
  }

  @ParameterizedTest
  @CsvSource({
    "__consumer_offsets, must not start with '__'",
    "dlq.a b, is not valid",
    "'..', is not valid",
    "orders, does not start with 'dlq.'",
    "dlq.a_b, collides with existing topic"
  })
  void unusableDeadLetterNameIsRejectedEvenWithAutoCreation(String name, String reason) {
    assertDone(set(BROKERS, AUTO_CREATE, "true"));
    assertDone(create("dlq.a.b", Map.of()));

    assertInvalid(set(GROUP, DLQ, name), reason);
  }

  @Test
  void prefixAndAutoCreationCanBeChangedAtRuntime() {
    assertDone(set(BROKERS, AUTO_CREATE, "true", DLQ + ".prefix", "dead-"));

    assertDone(set(GROUP, DLQ, "dead-orders"));
    assertInvalid(set(GROUP, DLQ, "dlq.orders"), "does not start with 'dead-'");
  }

  @Test
  void unusableDeadLetterTopicDoesNotPreventOtherChangesToItsGroup() {
    assertDone(create("dlq.a", Map.of(ACCEPTS, "true")));
    assertDone(set(GROUP, DLQ, "dlq.a"));
    assertDone(set(topic("dlq.a"), ACCEPTS, "false"));

    assertDone(set(GROUP, "share.ordering", "key"));
    assertInvalid(set(GROUP, DLQ, "dlq.a"), "does not accept dead letters");
  }

  @ParameterizedTest
  @ValueSource(strings = {ACCEPTS, LATER})
  void compactionIsRejectedInEitherOrder(String key) {
    assertInvalid(create("t", Map.of(key, "true", "cleanup.policy", "compact")), key, "compacted");
    assertDone(create("t", Map.of(key, "true")));
    assertInvalid(set(topic("t"), "cleanup.policy", "delete,compact"), key);
    assertInvalid(set(BROKERS, "log.cleanup.policy", "compact"), "'t'", key);

    assertDone(set(topic("t"), "cleanup.policy", "delete"));
    assertDone(set(BROKERS, "log.cleanup.policy", "compact"));
    assertInvalid(create("u", Map.of(key, "true")), "Set cleanup.policy=delete");
  }

  @Test
  void compactionByOneBrokerCountsForTheTopic() {
    var broker = new ConfigTarget.Of(ConfigResource.broker(TestCluster.node(1)));
    assertDone(set(broker, "log.cleanup.policy", "compact"));

    assertInvalid(create("t", Map.of(LATER, "true")), "compacted");
  }

  @Test
  void settingsAreRejectedUntilAnOperatorRaisesTheLevel() {
    assertThat(cluster.image.level(Feature.SHARE_VERSION)).isEqualTo(2);
    assertDone(setLevel(0));
    String remedy = "upgrade set-level share.version=2";

    assertInvalid(set(GROUP, "share.ordering", "key"), remedy);
    assertInvalid(create("t", Map.of(LATER, "false")), remedy);
    assertDone(create("t", Map.of(ACCEPTS, "false")));
    assertThat(cluster.image.level(Feature.SHARE_VERSION)).isZero();

    assertDone(setLevel(1));
    assertDone(set(GROUP, "share.ordering", "key"));
    assertInvalid(set(GROUP, DLQ, "dlq.a"), remedy);
    assertInvalid(set(topic("t"), ACCEPTS, "TRUE"), remedy);
    assertInvalid(set(BROKERS, AUTO_CREATE, "true"), remedy);
  }

  @Test
  void levelIsNotRaisedWhileABrokerLacksIt() {
    assertDone(setLevel(0));
    cluster.registerAs(2, new UUID(2, 2), TestCluster.featuresWithout("share.version"));

    assertThat(setLevel(2).message().orElseThrow()).contains("Broker 2", "does not support");
  }

  @Test
  void levelIsNotLoweredWhileASettingRequiresIt() {
    assertDone(create("t", Map.of(ACCEPTS, "true")));
    assertDone(set(BROKERS, AUTO_CREATE, "true"));
    assertDone(set(GROUP, "share.ordering", "key"));

    assertThat(setLevel(1).message().orElseThrow()).contains(ACCEPTS + " of topic t");
    delete(topic("t"), ACCEPTS);
    assertThat(setLevel(1).message().orElseThrow()).contains(AUTO_CREATE + " of all brokers");
    delete(BROKERS, AUTO_CREATE);
    assertDone(setLevel(1));
    assertThat(setLevel(0).message().orElseThrow()).contains("share.ordering of group g");
    delete(GROUP, "share.ordering");
    assertDone(setLevel(0));
  }
}
