package io.dure.cli.files;

import io.dure.cli.client.Previews;
import io.dure.cli.client.RequiredAccess;
import io.dure.cli.files.Change.Action;
import io.dure.cli.files.SettingValues.Alteration;
import io.dure.config.Scope;
import io.dure.config.TopicKeys;
import io.dure.rpc.ProposedChange;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.CreatePartitionsOptions;
import org.apache.kafka.clients.admin.CreateTopicsOptions;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.config.ConfigResource;

/** Plans the changes that give the cluster the declared topics. */
final class TopicComparison {
  private final Plan plan;
  private final TopicSection section;
  private final RuleComparison rules;

  /** The topics that exist, once they have been compared. */
  Map<String, ClusterState.Topic> existing = Map.of();

  /** The creations and updates. */
  final List<Change> changes = new ArrayList<>();

  final Map<String, Change> removed = new TreeMap<>();

  TopicComparison(Plan plan, TopicSection section, RuleComparison rules) {
    this.rules = rules;
    this.plan = plan;
    this.section = section;
  }

  boolean isDeclared(String topic) {
    return section.declared.containsKey(topic);
  }

  void compare() throws ExecutionException, InterruptedException {
    Admin admin = plan.state.admin;
    var locations = new TreeMap<String, Location>();
    plan.rejectHidden(
        "topics", plan.state.hidingTopics(plan.ownership.prefixes("topics").keySet()));
    for (String name : plan.state.topicNames()) {
      plan.ownership.of("topics", name).ifPresent(at -> locations.put(name, at));
    }
    section.declared.forEach((name, topic) -> locations.put(name, topic.at()));
    var topics = plan.state.topics(locations.keySet());
    existing = topics.found();

    Step<Alteration> alterations =
        plan.step(Step.validated(only -> SettingValues.sender(admin, only)));
    Step<Map.Entry<String, NewPartitions>> additions =
        plan.step(
            Step.validated(only ->
                batch -> {
                  var request =
                      batch.stream()
                          .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue));
                  var results =
                      admin
                          .createPartitions(
                              request, new CreatePartitionsOptions().validateOnly(only))
                          .values();
                  return it -> results.get(it.getKey());
                }));
    Step<NewTopic> creations =
        plan.step(
            Step.validated(only ->
                batch -> {
                  var results =
                      admin
                          .createTopics(batch, new CreateTopicsOptions().validateOnly(only))
                          .values();
                  return it -> results.get(it.name());
                }));

    locations.forEach((name, at) -> {
      TopicSection.Declared wanted = section.declared.get(name);
      ClusterState.Topic actual = existing.get(name);
      ExecutionException failure = topics.failures().get(name);
      if (failure != null) {
        String grant = RequiredAccess.grant("describe-configs topic", name);
        plan.problems.add(at.error("topic " + name + ": " + plan.state.describe(failure, grant)));
      } else if (wanted == null) {
        // A dead-letter topic belongs to a queue, which the files may not cover.
        if (actual != null
            && (!actual.settings().containsKey(TopicSection.DEAD_LETTERS)
                || plan.ownership.of("queues", name).isPresent())) {
          removed.put(name, plan.add(Action.REMOVE, "topic", name, at));
        }
      } else if (actual == null) {
        Change change = plan.add(Action.CREATE, "topic", name, at);
        changes.add(change);
        change.fields.addAll(
            Change.differences(
                Map.of(),
                TopicSection.fields(wanted.partitions(), wanted.replicas(), wanted.settings())));
        var topic =
            new NewTopic(name, wanted.partitions(), wanted.replicas().map(Integer::shortValue));
        change.parts.add(new ProposedChange.CreateTopic(name));
        rules.checkNew(change, wanted.settings());
        creations.add(change, topic.configs(wanted.settings()), wanted.partitions().orElse(10));
      } else {
        update(name, wanted, actual, alterations, additions);
      }
    });
    remove();
  }

  private void update(
      String name,
      TopicSection.Declared wanted,
      ClusterState.Topic actual,
      Step<Alteration> alterations,
      Step<Map.Entry<String, NewPartitions>> additions) {
    Map<String, String> before = TopicSection.managed(actual);
    before.keySet().removeIf(key -> !wanted.isComplete());
    wanted.settings().keySet().stream()
        .filter(actual.settings()::containsKey)
        .forEach(key -> before.put(key, Objects.requireNonNull(actual.settings().get(key))));
    Map<String, String> settings = SettingValues.normalize(Scope.TOPIC, before);
    Optional<Integer> partitions = wanted.partitions().map(_ -> actual.partitions());
    // The cluster adds a third replica to two, unless the topic sets min.insync.replicas.
    boolean hasThird =
        actual.replicas() == 3 && !settings.containsKey(TopicKeys.MIN_INSYNC_REPLICAS.key());
    Optional<Integer> replicas =
        wanted.replicas().map(it -> it == 2 && hasThird ? it : actual.replicas());
    List<Change.Field> fields =
        Change.differences(
            TopicSection.fields(partitions, replicas, settings),
            TopicSection.fields(wanted.partitions(), wanted.replicas(), wanted.settings()));
    if (fields.isEmpty()) {
      return;
    }
    Change change = plan.add(Action.UPDATE, "topic", name, wanted.at());
    changes.add(change);
    change.fields.addAll(fields);
    List<Change.Field> early =
        rules.withoutLate(change, Change.differences(settings, wanted.settings()));
    if (!early.isEmpty()) {
      var alteration = Alteration.of(ConfigResource.Type.TOPIC, name, early);
      alterations.add(change, alteration);
      change.parts.add(
          new ProposedChange.ConfigureTopic(name, Previews.settings(alteration.operations())));
    }
    int total = wanted.partitions().orElse(actual.partitions());
    if (total > actual.partitions()) {
      additions.add(
          change, Map.entry(name, NewPartitions.increaseTo(total)), total - actual.partitions());
      change.parts.add(new ProposedChange.AddPartitions(name, total));
    } else if (total < actual.partitions()) {
      change.reject("partitions cannot be removed; write partitions: " + actual.partitions());
    }
    if (!replicas.equals(wanted.replicas())) {
      change.reject(
          "apply does not move replicas; run "
              + plan.state.cluster.command(
                  "topic reassign %s -r %d".formatted(name, wanted.replicas().orElseThrow())));
    }
  }

  private void remove() {
    Admin admin = plan.state.admin;
    Step<String> deletions =
        plan.removal(Step.batched(batch -> admin.deleteTopics(batch).topicNameValues()::get));
    removed.forEach((name, change) -> {
      ClusterState.Topic actual = Objects.requireNonNull(existing.get(name));
      if (!actual.isRestorable()) {
        change.reject(
            "the cluster would not keep it for a restore; set its restore.window.ms, or use topic delete");
      }
      deletions.add(change, name, actual.partitions());
      change.parts.add(new ProposedChange.DeleteTopic(name, false));
    });
  }
}
