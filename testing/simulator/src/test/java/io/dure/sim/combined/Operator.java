package io.dure.sim.combined;

import static io.dure.sim.Violation.require;

import io.dure.base.TopicId;
import io.dure.broker.request.InternalTopics;
import io.dure.controller.api.Command;
import io.dure.controller.api.CommandResult;
import io.dure.controller.state.TopicNames;
import io.dure.metadata.ConfigResource;
import io.dure.metadata.QuotaEntity;
import io.dure.sim.queue.QueueProfile;
import io.dure.wire.WireError;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Predicate;

/** Creates and changes the topics, groups and quotas of one cluster. */
record Operator(Run run, Site site) {
  static final String ACCEPTS_DEAD_LETTERS = "errors.deadletterqueue.group.enable";

  /** Creates everything that the applications need in the first cluster. */
  void setUp() {
    Profile profile = run.profile();
    createInternalTopics();
    awaitBackup();
    for (String topic : profile.topics()) {
      create(topic, profile.partitionsOf(topic).size(), profile.settingsOf(topic));
    }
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
      run.await("the backup is claimed", () -> site.image().backup().claim().isPresent());
    }
  }

  private void create(String name, int partitions, Map<String, String> settings) {
    Map<String, Optional<String>> all = new TreeMap<>();
    settings.forEach((key, value) -> all.put(key, Optional.of(value)));
    var id = new TopicId(new UUID(run.rng().nextLong(), run.rng().nextLong()));
    var topic =
        new Command.NewTopic(id, name, partitions, -1, List.of(), all, TopicNames.isInternal(name));
    site.ensure(new Command.CreateTopics(List.of(topic), false), it -> it.topic(name).isPresent());
  }

  /** Sets those of the queue's settings whose keys are selected. */
  void configureQueue(Predicate<String> keys) {
    if (run.profile().has(Feature.QUEUES)) {
      Map<String, String> settings = new TreeMap<>(run.profile().queue().groupSettings());
      settings.keySet().removeIf(keys.negate());
      ConfigResource group = ConfigResource.group(QueueProfile.GROUP);
      site.ensure(
          alteration(new Command.ConfigTarget.Of(group), settings),
          it -> it.configs().of(group).entrySet().containsAll(settings.entrySet()));
    }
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
    site.send(alteration(new Command.ConfigTarget.Topic(topic), settings), results::add);
    run.await("the controller responds", () -> !results.isEmpty());
    require(
        results.getFirst() instanceof CommandResult.ConfigsAltered it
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
