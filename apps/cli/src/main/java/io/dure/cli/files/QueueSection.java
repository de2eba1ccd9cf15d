package io.dure.cli.files;

import static io.dure.text.Json.object;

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
import io.dure.config.Scope;
import io.dure.config.Setting;
import io.dure.config.Settings;
import io.dure.config.ShareGroupKeys;
import io.dure.rpc.CheckPermissions.Item;
import io.dure.rpc.ProposedChange;
import io.dure.security.AclOperation;
import io.dure.text.Units;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ExecutionException;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.GroupListing;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;

/** The section {@code queues}, with the keys and the defaults of {@code dure queue create}. */
final class QueueSection {
  private static final String START = ShareGroupKeys.OFFSET_RESET.key();
  private static final String DEAD_LETTERS = ShareGroupKeys.DEAD_LETTER_TOPIC.key();
  private static final String COPY = ShareGroupKeys.DEAD_LETTER_COPY.key();
  private static final String NONE = "none";

  /** The settings by their short keys. */
  private static final Map<String, String> SHORT =
      Map.of(
          "retry-delay", ShareGroupKeys.RETRY_DELAY_MS.key(),
          "max-retry-delay", ShareGroupKeys.RETRY_DELAY_MAX_MS.key(),
          "delivery-limit", ShareGroupKeys.DELIVERY_LIMIT.setting().key(),
          "lock", ShareGroupKeys.LOCK_DURATION_MS.setting().key(),
          "ordering", ShareGroupKeys.ORDERING.key(),
          "start", START,
          "dead-letter-topic", DEAD_LETTERS);

  private record Declared(Location at, NavigableSet<String> topics, Map<String, String> settings) {}

  private final Map<String, Declared> declared = new TreeMap<>();

  QueueSection(ResourceFiles files, Problems problems) {
    List<String> keys = Stream.concat(Stream.of("topics"), SHORT.keySet().stream()).toList();
    files.forEach(
        "queues",
        problems,
        (name, queue) -> {
          var settings = new TreeMap<String, String>();
          queue
              .entries()
              .forEach((key, value) -> {
                if (!key.equals("topics")) {
                  Setting<?> setting =
                      SettingValues.find(Scope.GROUP, SHORT.getOrDefault(key, key), value, keys);
                  String text =
                      key.equals("start")
                          ? value.parse(QueueSettingOptions::offsetReset)
                          : SettingValues.parse(setting, value);
                  if (settings.put(
                          setting.key(),
                          key.equals("dead-letter-topic") && text.equals(NONE) ? "" : text)
                      != null) {
                    throw value.at().error(setting.key() + " is set twice");
                  }
                }
              });
          var topics = new TreeSet<String>();
          queue.required("topics").items().forEach(it -> topics.add(it.text()));
          declared.put(name, new Declared(queue.at(), topics, settings));
        });
  }

  /** Passes on the dead-letter topics that the files name themselves. */
  void forEachDeadLetterTopic(BiConsumer<String, Location> action) {
    declared.values().stream()
        .filter(it -> !it.settings().getOrDefault(DEAD_LETTERS, "").isEmpty())
        .forEach(it -> action.accept(it.settings().getOrDefault(DEAD_LETTERS, ""), it.at()));
  }

  /** Fills in the defaults, and declares the dead-letter topics. */
  void complete(Plan plan, TopicSection topics) throws InterruptedException {
    if (declared.isEmpty()) {
      return;
    }
    DeadLetterSetup setup =
        ShareGroups.deadLetterSetup(plan.state.admin, plan.state.cluster.timeoutMs);
    declared.forEach((name, queue) -> {
      queue.settings().putIfAbsent(START, ShareGroupKeys.EARLIEST);
      String topic = queue.settings().computeIfAbsent(DEAD_LETTERS, _ -> setup.defaultTopic(name));
      if (topic.isEmpty()) {
        return;
      }
      queue.settings().putIfAbsent(COPY, "true");
      setup
          .rejection(topic, queue.topics())
          .ifPresentOrElse(
              it -> plan.problems.add(queue.at().error(it)),
              () -> topics.addDeadLetterTopic(topic, queue.at()));
    });
  }

  void compare(Plan plan, TopicSection topics) throws ExecutionException, InterruptedException {
    Admin admin = plan.state.admin;
    Set<String> prefixes = plan.ownership.prefixes("queues").keySet();
    if (declared.isEmpty() && prefixes.isEmpty()) {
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
    declared.forEach((name, queue) -> locations.put(name, queue.at()));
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
                                ? batch.stream().map(QueueSection::withoutTopic).toList()
                                : batch)));
    Step<Step.Task> starts = plan.step(Step.oneByOne());
    Step<Step.Task> removals = plan.removal(Step.oneByOne());
    for (var each : locations.entrySet()) {
      String name = each.getKey();
      Declared wanted = declared.get(name);
      ClusterState.Queue actual = queues.found().get(name);
      if (actual == null) {
        String failure =
            plan.state.describe(
                Objects.requireNonNull(queues.failures().get(name)),
                RequiredAccess.grant("describe group", name),
                RequiredAccess.grant("describe-configs group", name));
        plan.problems.add(each.getValue().error("queue " + name + ": " + failure));
      } else if (wanted == null) {
        Change change = remove(plan, name, each.getValue(), List.of());
        removals.add(change, () -> admin.deleteShareGroups(Set.of(name)).all().get());
      } else if (!actual.exists() && groups.contains(name)) {
        plan.problems.add(
            wanted.at().error(name + " is a consumer group, not a queue; use another name"));
      } else {
        update(plan, name, wanted, actual, topics, alterations, starts);
        for (String topic : actual.lags().keySet()) {
          if (!wanted.topics().contains(topic) && plan.ownership.of("queues", name).isPresent()) {
            Change change = remove(plan, name, wanted.at(), List.of(topic));
            change.fields.add(new Change.Field("topic", Optional.of(topic), Optional.empty()));
            plan.require(change, Item.onTopic(AclOperation.READ, topic));
            removals.add(
                change, () -> admin.deleteShareGroupOffsets(name, Set.of(topic)).all().get());
          }
        }
      }
    }
  }

  private static void update(
      Plan plan,
      String name,
      Declared wanted,
      ClusterState.Queue actual,
      TopicSection topics,
      Step<Alteration> alterations,
      Step<Step.Task> starts)
      throws ExecutionException, InterruptedException {
    List<String> fresh =
        wanted.topics().stream().filter(it -> !actual.lags().containsKey(it)).toList();
    for (String topic : fresh) {
      if (!topics.declared.containsKey(topic) && !plan.state.topicNames().contains(topic)) {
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
    Map<String, String> before = effective(actual.settings());
    Map<String, String> after = effective(wanted.settings());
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
          change, () -> start(plan.state, name, fresh, wanted.settings().getOrDefault(START, "")));
    }
    change.fields.addAll(
        Change.differences(actual.exists() ? fields(before) : Map.of(), fields(after)));
    if (!before.equals(after)) {
      var alteration =
          Alteration.of(ConfigResource.Type.GROUP, name, Change.differences(before, after));
      alterations.add(change, alteration);
      change.parts.add(
          new ProposedChange.ConfigureGroup(name, Previews.settings(alteration.operations())));
    }
    if (Change.differences(before, after).stream().anyMatch(QueueSection::setsAuthor)) {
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
  private static Change remove(Plan plan, String name, Location at, List<String> topics) {
    Change change = plan.add(Action.REMOVE, "queue", name, at);
    change.parts.add(new ProposedChange.DeleteGroup(name, topics));
    return change;
  }

  private static Alteration withoutTopic(Alteration alteration) {
    return new Alteration(
        alteration.resource(),
        alteration.operations().stream()
            .filter(it -> !it.configEntry().name().equals(DEAD_LETTERS))
            .toList());
  }

  /** Omits the author, which the broker sets, and values that mean the same as none. */
  private static Map<String, String> effective(Map<String, String> settings) {
    Map<String, String> effective = SettingValues.normalize(Scope.GROUP, settings);
    effective.remove(ShareGroupKeys.DEAD_LETTER_AUTHOR.key());
    effective.computeIfPresent(
        START,
        (_, it) -> ShareGroupKeys.resetDuration(it).map(age -> "by_duration:" + age).orElse(it));
    effective
        .entrySet()
        .removeIf(it ->
            Settings.find(Scope.GROUP, it.getKey())
                .filter(setting -> setting.synonym().isEmpty() && setting.isDefault(it.getValue()))
                .isPresent());
    return effective;
  }

  /** Returns effective settings as a file declares them. */
  private static Map<String, String> fields(Map<String, String> effective) {
    Map<String, String> fields = new TreeMap<>(SettingValues.withUnits(effective));
    fields.putIfAbsent(START, "latest");
    fields.remove(START, ShareGroupKeys.EARLIEST);
    fields.computeIfPresent(
        START,
        (_, it) ->
            ShareGroupKeys.resetDuration(it)
                .map(age ->
                    Units.format("age.ms", "" + age.toMillis()).replaceFirst("(?<=\\d)$", "ms"))
                .orElse(it));
    if (fields.putIfAbsent(DEAD_LETTERS, NONE) != null) {
      fields.putIfAbsent(COPY, "false");
      fields.remove(COPY, "true");
    }
    SHORT.forEach((name, key) ->
        Optional.ofNullable(fields.remove(key)).ifPresent(it -> fields.put(name, it)));
    return fields;
  }

  static void export(ClusterState state, Export export)
      throws ExecutionException, InterruptedException {
    var queues = state.queues(state.queueNames().stream().filter(export::includes).toList());
    export.checkFailures(queues);
    export.open(
        "queues",
        state.hidingGroups(
            export.prefixes().stream().filter(it -> !it.startsWith("dlq.")).toList()));
    queues
        .found()
        .forEach((name, it) -> {
          Map<String, Object> queue = object("topics", it.lags().keySet());
          queue.putAll(fields(effective(it.settings())));
          export.put("queues", name, queue);
        });
  }
}
