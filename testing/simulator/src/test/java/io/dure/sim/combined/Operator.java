package io.dure.sim.combined;

import static io.dure.sim.Violation.require;

import io.dure.base.TopicId;
import io.dure.broker.request.InternalTopics;
import io.dure.config.Scope;
import io.dure.controller.api.Command;
import io.dure.controller.api.CommandResult;
import io.dure.metadata.QuotaEntity;
import io.dure.runtime.loop.Async;
import io.dure.security.Acl;
import io.dure.sim.SimRng;
import io.dure.sim.broker.Client;
import io.dure.sim.queue.QueueProfile;
import io.dure.sim.settings.ConfigRequests;
import io.dure.wire.WireError;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Predicate;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData;
import org.apache.kafka.common.message.IncrementalAlterConfigsResponseData;

/** Creates and changes the topics, groups and quotas of one cluster. */
record Operator(Run run, Site site) {
  static final String ACCEPTS_DEAD_LETTERS = "errors.deadletterqueue.group.enable";

  private static final byte GROUP_RESOURCE = 32;

  /** Creates everything that the applications need in the first cluster. */
  void setUp() {
    Profile profile = run.profile();
    createInternalTopics();
    awaitBackup();
    for (String topic : profile.topics()) {
      Map<String, String> settings = run.settings().subset(Scope.TOPIC);
      settings.putAll(profile.settingsOf(topic));
      create(topic, profile.partitionsOf(topic).size(), settings);
    }
    grant(Users.OF_APPLICATIONS);
    configureQueue(_ -> true);
    setQuotas();
    if (profile.has(Feature.COMPACTION) && profile.has(Feature.TIERING)) {
      requireRejected(profile.compacted().getFirst(), Profile.TIERED);
      requireRejected(profile.tiered().getFirst(), Map.of("cleanup.policy", "compact"));
    }
    if (profile.compacted().contains(Profile.JOBS)) {
      requireRejected(Profile.JOBS, Map.of("share.deliver.later.enable", "true"));
    }
  }

  /** Creates the topics that a real client's first request would create. */
  void createInternalTopics() {
    Map<String, String> settings =
        Map.of("cleanup.policy", "compact", "internal.segment.bytes", "8000");
    create(InternalTopics.OFFSETS, 1 + run.rng().below(2), settings);
    if (run.profile().has(Feature.TRANSACTIONS)) {
      create(InternalTopics.TRANSACTIONS, 1, settings);
    }
  }

  /** Waits until topics can be tiered. */
  void awaitBackup() {
    if (run.profile().has(Feature.TIERING)) {
      run.await("the backup is claimed", () -> site.clientImage().backup().claim().isPresent());
    }
  }

  void create(String name, int partitions, Map<String, String> settings) {
    Map<String, Optional<String>> all = new TreeMap<>();
    settings.forEach((key, value) -> all.put(key, Optional.of(value)));
    var id = new TopicId(new UUID(run.rng().nextLong(), run.rng().nextLong()));
    var topic = new Command.NewTopic(id, name, partitions, -1, List.of(), all);
    site.ensure(new Command.CreateTopics(List.of(topic), false), it -> it.topic(name).isPresent());
  }

  /** Sets those of the queue's settings whose keys are selected. */
  void configureQueue(Predicate<String> keys) {
    if (run.profile().has(Feature.QUEUES)) {
      Map<String, String> settings = new TreeMap<>(run.profile().queue().groupSettings());
      settings.keySet().removeIf(keys.negate());
      var resource =
          new IncrementalAlterConfigsRequestData.AlterConfigsResource()
              .setResourceType(GROUP_RESOURCE)
              .setResourceName(QueueProfile.GROUP);
      settings.forEach((key, value) ->
          resource
              .configs()
              .add(
                  new IncrementalAlterConfigsRequestData.AlterableConfig()
                      .setName(key)
                      .setValue(value)));
      var request = new IncrementalAlterConfigsRequestData();
      request.resources().add(resource);
      site.awaitHealthy();
      run.retry(
          "the queue is configured",
          () ->
              site.brokers
                  .as(Users.QUEUE_OWNER)
                  .<IncrementalAlterConfigsResponseData>call(site.brokers.any(), 1, request)
                  .accept(it -> Client.require(it.responses().getFirst().errorCode())));
    }
  }

  void grant(List<Acl> acls) {
    if (run.profile().has(Feature.PERMISSIONS)) {
      site.ensure(new Command.CreateAcls(acls), it -> acls.stream().allMatch(it.acls()::contains));
    }
  }

  /** Changes random settings that the applications must not notice. */
  Async<?> changeSettings(SimRng rng) {
    Scope scope = rng.pick(List.of(Scope.TOPIC, Scope.GROUP, Scope.BROKER));
    String name =
        switch (scope) {
          case TOPIC -> rng.pick(run.profile().topics());
          case GROUP -> rng.pick(List.of(QueueProfile.GROUP, Processor.GROUP));
          default -> "";
        };
    Map<String, Optional<String>> changes = run.settings().changes(scope);
    site.log(() -> "%s %s gets %s".formatted(scope, name, changes));
    return ConfigRequests.alter(site.brokers, scope, name, changes)
        .accept(it -> Client.require(it));
  }

  void configure(String topic, Map<String, String> settings) {
    site.ensure(
        alteration(new Command.ConfigTarget.Topic(topic), settings),
        it -> it.topic(topic).orElseThrow().configs().entrySet().containsAll(settings.entrySet()));
  }

  void setAcceptsDeadLetters(boolean accepts) {
    if (run.profile().has(Feature.QUEUES)) {
      configure(Profile.DEAD_LETTERS, Map.of(ACCEPTS_DEAD_LETTERS, Boolean.toString(accepts)));
    }
  }

  private void requireRejected(String topic, Map<String, String> settings) {
    List<CommandResult> results = new ArrayList<>();
    site.ensure(
        alteration(new Command.ConfigTarget.Topic(topic), settings),
        results,
        _ -> results.stream().anyMatch(CommandResult.ConfigsAltered.class::isInstance));
    require(
        results.getLast() instanceof CommandResult.ConfigsAltered it
            && it.resources().getFirst().error() == WireError.INVALID_CONFIG,
        "a compacted topic has neither tiers nor delivery times",
        results::toString);
    run.coverage().count(Coverage.Case.REJECTED_COMBINATIONS);
  }

  private static Command alteration(Command.ConfigTarget target, Map<String, String> settings) {
    List<Command.ConfigChange> changes = new ArrayList<>();
    new TreeMap<>(settings)
        .forEach(
            (key, value) -> changes.add(new Command.ConfigChange(key, Command.Change.SET, value)));
    return new Command.AlterConfigs(List.of(new Command.Alteration(target, false, changes)), false);
  }

  /** Limits all clients to about the rates that they reach without a limit. */
  void setQuotas() {
    if (run.profile().has(Feature.QUOTAS)) {
      var change =
          new Command.QuotaChange(
              QuotaEntity.of(Map.of(QuotaEntity.Kind.CLIENT_ID, Optional.empty())),
              Map.of(
                  "producer_byte_rate",
                  Optional.of(3_000.0),
                  "consumer_byte_rate",
                  Optional.of(15_000.0)));
      site.ensure(new Command.AlterQuotas(List.of(change), false), it -> !it.quotas().isEmpty());
    }
  }
}
