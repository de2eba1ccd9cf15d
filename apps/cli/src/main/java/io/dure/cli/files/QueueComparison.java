package io.dure.cli.files;

import io.dure.admin.DeadLetterSetup;
import io.dure.admin.Position;
import io.dure.cli.client.ClusterView;
import io.dure.cli.client.Positions;
import io.dure.cli.client.Previews;
import io.dure.cli.client.RequiredAccess;
import io.dure.cli.client.ShareGroups;
import io.dure.cli.client.Topics;
import io.dure.cli.files.Change.Action;
import io.dure.cli.files.SettingValues.Alteration;
import io.dure.cli.queue.QueueSettingOptions;
import io.dure.cli.terminal.Plural;
import io.dure.rpc.CheckPermissions.Item;
import io.dure.rpc.ProposedChange;
import io.dure.security.AclOperation;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.GroupListing;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;

/** Plans the changes that give the cluster the declared queues. */
final class QueueComparison {
  private final Plan plan;
  private final QueueSection section;
  private final TopicComparison topics;

  QueueComparison(Plan plan, QueueSection section, TopicComparison topics) {
    this.plan = plan;
    this.section = section;
    this.topics = topics;
  }

  void compare() throws ExecutionException, InterruptedException {
    Admin admin = plan.state.admin;
    Set<String> prefixes = plan.ownership.prefixes("queues").keySet();
    if (section.declared.isEmpty() && prefixes.isEmpty()) {
      return;
    }
    plan.rejectHidden(
        "queues",
        plan.state.hidingGroups(prefixes.stream().filter(it -> !it.startsWith("dlq.")).toList()));
    var locations = new TreeMap<String, Location>();
    plan.state
        .queueNames()
        .forEach(
            name -> plan.ownership.of("queues", name).ifPresent(at -> locations.put(name, at)));
    section.declared.forEach((name, queue) -> locations.put(name, queue.at()));
    var queues = plan.state.queues(locations.keySet());
    Set<String> groups =
        plan.state.groups().stream().map(GroupListing::groupId).collect(Collectors.toSet());

    // The dead-letter topic may not exist yet, so its setting cannot be validated.
    Step<Alteration> alterations =
        plan.step(
            Step.validated(only ->
                batch ->
                    SettingValues.sender(admin, only)
                        .send(
                            only
                                ? batch.stream().map(QueueComparison::withoutTopic).toList()
                                : batch)));
    Step<Step.Task> starts = plan.step(Step.oneByOne());
    Step<Step.Task> removals = plan.removal(Step.oneByOne());
    for (var each : locations.entrySet()) {
      String name = each.getKey();
      QueueSection.Declared wanted = section.declared.get(name);
      ClusterState.Queue actual = queues.found().get(name);
      if (actual == null) {
        String failure =
            plan.state.describe(
                Objects.requireNonNull(queues.failures().get(name)),
                RequiredAccess.grant("describe group", name),
                RequiredAccess.grant("describe-configs group", name));
        plan.problems.add(each.getValue().error("queue " + name + ": " + failure));
      } else if (wanted == null) {
        Change change = remove(name, each.getValue(), List.of());
        removals.add(change, () -> admin.deleteShareGroups(Set.of(name)).all().get());
      } else if (!actual.exists() && groups.contains(name)) {
        plan.problems.add(
            wanted.at().error(name + " is a consumer group, not a queue; use another name"));
      } else {
        update(name, wanted, actual, alterations, starts);
        for (String topic : actual.lags().keySet()) {
          if (!wanted.topics().contains(topic) && plan.ownership.of("queues", name).isPresent()) {
            Change change = remove(name, wanted.at(), List.of(topic));
            change.fields.add(new Change.Field("topic", Optional.of(topic), Optional.empty()));
            plan.require(change, Item.onTopic(AclOperation.READ, topic));
            removals.add(
                change, () -> admin.deleteShareGroupOffsets(name, Set.of(topic)).all().get());
          }
        }
      }
    }
  }

  private void update(
      String name,
      QueueSection.Declared wanted,
      ClusterState.Queue actual,
      Step<Alteration> alterations,
      Step<Step.Task> starts)
      throws ExecutionException, InterruptedException {
    List<String> fresh =
        wanted.topics().stream().filter(it -> !actual.lags().containsKey(it)).toList();
    for (String topic : fresh) {
      if (!topics.isDeclared(topic) && !plan.state.topicNames().contains(topic)) {
        plan.problems.add(
            wanted
                .at()
                .error(
                    "topic %s is not declared, and it does not exist or may not be described"
                        .formatted(topic)));
      }
    }
    wanted.topics().stream()
        .flatMap(it -> Stream.ofNullable(topics.removed.get(it)))
        .forEach(it -> it.reject("the queue %s at %s reads it".formatted(name, wanted.at())));
    if (actual.members() > 0 && !fresh.isEmpty()) {
      plan.warnings.add(
          "queue %s has active members, so it starts in %s when they first read it"
              .formatted(name, Plural.list("topic", fresh)));
    }
    boolean isStarted = actual.members() == 0 && !fresh.isEmpty();
    Map<String, String> before = QueueSection.effective(actual.settings());
    Map<String, String> after = QueueSection.effective(wanted.settings());
    if (!isStarted && before.equals(after)) {
      return;
    }
    Change change =
        plan.add(actual.exists() ? Action.UPDATE : Action.CREATE, "queue", name, wanted.at());
    if (isStarted) {
      change.fields.add(
          new Change.Field(
              "topics",
              Optional.of(actual.lags().keySet().toString()).filter(_ -> actual.exists()),
              Optional.of(wanted.topics().toString())));
      ShareGroups.toStart(name, fresh).forEach(it -> plan.require(change, it));
      starts.add(
          change,
          () ->
              start(
                  plan.state, name, fresh, wanted.settings().getOrDefault(QueueSection.START, "")));
    }
    change.fields.addAll(
        Change.differences(
            actual.exists() ? QueueSection.fields(before) : Map.of(), QueueSection.fields(after)));
    if (!before.equals(after)) {
      var alteration =
          Alteration.of(ConfigResource.Type.GROUP, name, Change.differences(before, after));
      alterations.add(change, alteration);
      change.parts.add(
          new ProposedChange.ConfigureGroup(name, Previews.settings(alteration.operations())));
    }
    if (Change.differences(before, after).stream().anyMatch(QueueComparison::setsAuthor)) {
      DeadLetterSetup.permissionsOfAuthor(after, wanted.topics())
          .forEach(it -> plan.require(change, it));
    }
  }

  private static boolean setsAuthor(Change.Field field) {
    return field.to().isPresent() && DeadLetterSetup.setsAuthor(field.key());
  }

  private static void start(ClusterState state, String queue, List<String> topics, String reset)
      throws ExecutionException, InterruptedException {
    List<TopicPartition> partitions =
        Topics.afterCreation(
                state.cluster.timeoutMs, () -> ClusterView.partitions(state.admin, topics))
            .stream()
            .map(ClusterView.Partition::topicPartition)
            .toList();
    Position start = QueueSettingOptions.position(reset, System.currentTimeMillis());
    ShareGroups.start(state.admin, queue, Positions.resolve(state.admin, start, partitions));
  }

  /**
   * @param topics empty for the whole queue
   */
  private Change remove(String name, Location at, List<String> topics) {
    Change change = plan.add(Action.REMOVE, "queue", name, at);
    change.parts.add(new ProposedChange.DeleteGroup(name, topics));
    return change;
  }

  private static Alteration withoutTopic(Alteration alteration) {
    return new Alteration(
        alteration.resource(),
        alteration.operations().stream()
            .filter(it -> !it.configEntry().name().equals(QueueSection.DEAD_LETTERS))
            .toList());
  }
}
