package io.dure.operations.preview;

import static io.dure.doctor.ConsequenceCode.BLOCKS_DEAD_LETTERS;
import static io.dure.doctor.ConsequenceCode.DELETES_RECORDS;
import static io.dure.doctor.ConsequenceCode.DELETES_REPLICAS;
import static io.dure.doctor.ConsequenceCode.ERASES;
import static io.dure.doctor.ConsequenceCode.ERASES_IF_FULL;
import static io.dure.doctor.ConsequenceCode.ERASES_INTERNAL;
import static io.dure.doctor.ConsequenceCode.ERASES_WITHOUT_WINDOW;
import static io.dure.doctor.ConsequenceCode.KEEPS_OLD_VALUES;
import static io.dure.doctor.ConsequenceCode.MORE_TOPICS;
import static io.dure.doctor.ConsequenceCode.MOVES_KEYS;
import static io.dure.doctor.ConsequenceCode.NO_SUCH_TOPIC;
import static io.dure.doctor.ConsequenceCode.REJECTED;
import static io.dure.doctor.ConsequenceCode.REMOVES_RECORDS;
import static io.dure.doctor.ConsequenceCode.REPLACES_DELETED;
import static io.dure.doctor.ConsequenceCode.SHORTER_BACKUP_RETENTION;
import static io.dure.doctor.ConsequenceCode.SHORTER_RESTORE_WINDOW;
import static io.dure.doctor.ConsequenceCode.TRUNCATES;
import static io.dure.doctor.ConsequenceCode.TWO_REPLICAS;
import static io.dure.doctor.ConsequenceCode.UNEXAMINED;

import io.dure.admin.ChangeRisks;
import io.dure.admin.RetentionChange;
import io.dure.config.ShareGroupKeys;
import io.dure.config.TopicKeys;
import io.dure.config.TwoReplicas;
import io.dure.controller.topic.TopicDeletions;
import io.dure.doctor.ConsequenceCode;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.ConfigResource;
import io.dure.metadata.ConfigsImage;
import io.dure.metadata.PartitionImage;
import io.dure.metadata.TopicImage;
import io.dure.metadata.TopicOwner;
import io.dure.metadata.TopicSettings;
import io.dure.metadata.backup.BackupRetention;
import io.dure.metadata.team.Team;
import io.dure.metadata.team.TeamUsage;
import io.dure.operations.TopicStatistics;
import io.dure.rpc.CheckPermissions.Item;
import io.dure.rpc.ClientStatus;
import io.dure.rpc.ConsoleRequest.TopicPartition;
import io.dure.rpc.ProposedChange;
import io.dure.rpc.TeamReport;
import io.dure.security.AclOperation;
import io.dure.security.ResourceType;
import io.dure.text.TopicTexts;
import io.dure.text.Units;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Previews the changes of topics and of their settings. Each change first adds its obstacles, and
 * {@link #measure} then counts the records of all topics together.
 */
final class TopicPreview {
  /** The number of topics that one change of the brokers' settings names. */
  private static final int MAX_NAMED_TOPICS = 1_000;

  private static final int MAX_NAMED_QUEUES = 5;

  /** A topic that a change concerns, and what follows once its offsets are known. */
  private record Pending(int change, TopicImage topic, Consumer<Offsets> conclusion) {}

  private final Scenario scenario;
  private final Usage usage;
  private final Readers readers;
  private final RetentionPreview retention;
  private final List<Pending> pending = new ArrayList<>();
  private @Nullable Set<String> restorable;
  private @Nullable Map<String, List<String>> queuesByDeadLetterTopic;

  TopicPreview(Scenario scenario, Usage usage) {
    this.scenario = scenario;
    this.usage = usage;
    this.readers = new Readers(scenario, usage);
    this.retention = new RetentionPreview(scenario, usage, readers);
  }

  /** An empty topic would hide an accidental deletion until the restore window has ended. */
  void create(int change, ProposedChange.CreateTopic creation) {
    if (!scenario.sender.mayOnCluster(AclOperation.CREATE)) {
      scenario.require(change, Item.onTopic(AclOperation.CREATE, creation.topic()));
    }
    ClusterImage image = scenario.before;
    if (restorable == null) {
      restorable =
          image.deletedTopics().stream()
              .filter(it -> !image.teams().isOfFormerTeam(it.name(), it.deletedMs().orElseThrow()))
              .map(TopicImage::name)
              .collect(Collectors.toSet());
    }
    String name = creation.topic();
    if (restorable.contains(name)
        && image.topic(name).isEmpty()
        && scenario.sender.sees(ResourceType.TOPIC, name)) {
      scenario.add(change, REPLACES_DELETED, "topic", name);
    }
  }

  void delete(int change, ProposedChange.DeleteTopic deletion) {
    if (!scenario.sender.mayOnCluster(AclOperation.DELETE)) {
      scenario.require(change, Item.onTopic(AclOperation.DELETE, deletion.topic()));
    }
    TopicImage topic = find(change, deletion.topic()).orElse(null);
    if (topic == null) {
      return;
    }
    Optional<String> rejection =
        scenario.startup.deletesTopics()
            ? TopicDeletions.rejection(scenario.before, topic).flatMap(it -> it.message())
            : Optional.of("Topic deletion is disabled by delete.topic.enable=false.");
    if (rejection.isPresent() && revealsSettings(topic)) {
      scenario.add(change, REJECTED, "reason", rejection.get());
      return;
    }
    pending.add(new Pending(change, topic, it -> concludeDeletion(change, deletion, topic, it)));
  }

  private void concludeDeletion(
      int change, ProposedChange.DeleteTopic deletion, TopicImage topic, Offsets offsets) {
    String name = topic.name();
    long records = offsets.records(topic);
    long windowMs =
        scenario.settings(scenario.before, topic, scenario.self).get(TopicKeys.RESTORE_WINDOW_MS);
    if (topic.internal()) {
      scenario.add(change, ERASES_INTERNAL, "topic", name);
    } else if (!deletion.isPurged() && !revealsSettings(topic)) {
      scenario.add(change, REMOVES_RECORDS, "topic", name, "records", records);
    } else if (deletion.isPurged() || windowMs == 0) {
      var code = deletion.isPurged() ? ERASES : ERASES_WITHOUT_WINDOW;
      scenario.add(change, code, "topic", name, "records", records);
    } else if (records > 0) {
      String window = Units.formatDuration(windowMs);
      scenario.add(change, DELETES_RECORDS, "topic", name, "records", records, "window", window);
      scenario
          .before
          .teams()
          .ofTopic(name)
          .filter(this::isFull)
          .ifPresent(it -> scenario.add(change, ERASES_IF_FULL, "topic", name, "team", it.name()));
    }
    readers.addUnread(change, topic, offsets, _ -> Long.MAX_VALUE, true);
    addDeadLetterWriters(change, name);
  }

  /** A user that may delete a topic would learn from the outcome how its settings govern that. */
  private boolean revealsSettings(TopicImage topic) {
    return scenario.sender.mayOnCluster(AclOperation.DELETE)
        || Stream.of(AclOperation.DESCRIBE_CONFIGS, AclOperation.DELETE)
            .anyMatch(it -> scenario.sender.may(Item.onTopic(it, topic.name())));
  }

  private boolean isFull(Team team) {
    return team.limits()
        .storageBytes()
        .filter(limit ->
            usage.team(team.name()).flatMap(TeamReport::usage).map(TeamUsage::liveBytes).orElse(0L)
                >= limit)
        .isPresent();
  }

  private void addDeadLetterWriters(int change, String topic) {
    ConfigsImage configs = scenario.configured.configs();
    if (queuesByDeadLetterTopic == null) {
      queuesByDeadLetterTopic =
          configs.names(ConfigResource.Kind.GROUP).stream()
              .filter(it -> !scenario.deletedGroups.contains(it))
              .collect(
                  Collectors.groupingBy(it ->
                      ShareGroupKeys.DEAD_LETTER_TOPIC.get(configs.of(ConfigResource.group(it)))));
    }
    // The settings of a queue outlast its deletion.
    queuesByDeadLetterTopic.getOrDefault(topic, List.of()).stream()
        .filter(it -> usage.group(it).isPresent() || !usage.listing().isComplete())
        .map(it -> scenario.sender.sees(ResourceType.GROUP, it) ? it : ClientStatus.Use.HIDDEN)
        .limit(MAX_NAMED_QUEUES)
        .forEach(it -> scenario.add(change, BLOCKS_DEAD_LETTERS, "group", it, "topic", topic));
  }

  void addPartitions(int change, ProposedChange.AddPartitions addition) {
    scenario.require(change, Item.onTopic(AclOperation.ALTER, addition.topic()));
    find(change, addition.topic())
        .filter(it -> addition.total() > it.partitions().size())
        .filter(it -> isAllowed(change, TopicOwner.Action.ADD_PARTITIONS, it))
        .ifPresent(topic ->
            pending.add(new Pending(change, topic, it -> concludeAddition(change, topic, it))));
  }

  private void concludeAddition(int change, TopicImage topic, Offsets offsets) {
    long records = offsets.records(topic);
    if (records > 0) {
      scenario.add(change, MOVES_KEYS, "topic", topic.name(), "records", records);
      TopicSettings settings = scenario.settings(scenario.configured, topic, scenario.self);
      if (scenario.sender.may(Item.onTopic(AclOperation.DESCRIBE_CONFIGS, topic.name()))
          && settings.get(TopicKeys.CLEANUP_POLICY).contains("compact")) {
        scenario.add(change, KEEPS_OLD_VALUES, "topic", topic.name());
      }
    }
  }

  void truncate(int change, ProposedChange.TruncateTopic truncation) {
    scenario.require(change, Item.onTopic(AclOperation.DELETE, truncation.topic()));
    TopicImage topic =
        find(change, truncation.topic())
            .filter(it -> isAllowed(change, TopicOwner.Action.DELETE_RECORDS, it))
            .orElse(null);
    if (topic == null) {
      return;
    }
    if (revealsSettings(topic)
        && !scenario.settings(scenario.before, topic, scenario.self).allowsTruncation()) {
      String reason =
          "Topic '%s' cannot be truncated, because its cleanup.policy does not include delete."
              .formatted(topic.name());
      scenario.add(change, REJECTED, "reason", reason);
      return;
    }
    pending.add(
        new Pending(change, topic, it -> concludeTruncation(change, truncation, topic, it)));
  }

  private void concludeTruncation(
      int change, ProposedChange.TruncateTopic truncation, TopicImage topic, Offsets offsets) {
    ToLongFunction<TopicPartition> end =
        it -> truncation.offsets().getOrDefault(it.partition(), 0L);
    long records =
        TopicStatistics.partitions(topic).stream()
            .mapToLong(it -> offsets.between(it, 0, end.applyAsLong(it)))
            .sum();
    if (records > 0) {
      scenario.add(change, TRUNCATES, "topic", topic.name(), "records", records);
      readers.addUnread(change, topic, offsets, end, true);
    }
  }

  void reassign(int change, ProposedChange.ReassignTopic reassignment) {
    scenario.require(change, Item.onCluster(AclOperation.ALTER));
    TopicImage topic = find(change, reassignment.topic()).orElse(null);
    if (topic == null) {
      return;
    }
    long removed = 0;
    boolean becomesTwo = false;
    for (PartitionImage partition : topic.partitions()) {
      int before = partition.replicas().size();
      int after = reassignment.replicas().getOrDefault(partition.id().index(), before);
      removed += Math.max(0, before - after);
      becomesTwo |= after == 2 && before != 2;
    }
    boolean learnsOutcome =
        scenario.sender.mayOnCluster(AclOperation.ALTER)
            || scenario.sender.may(Item.onTopic(AclOperation.DESCRIBE_CONFIGS, topic.name()));
    if (becomesTwo && learnsOutcome && TwoReplicas.needsThird(2, topic.configs())) {
      scenario.add(change, REJECTED, "reason", TopicTexts.twoReplicas(topic.name()));
    } else if (removed > 0) {
      scenario.add(change, DELETES_REPLICAS, "topic", topic.name(), "count", removed);
      if (becomesTwo) {
        scenario.add(change, TWO_REPLICAS);
      }
    }
  }

  private boolean isAllowed(int change, TopicOwner.Action action, TopicImage topic) {
    Optional<TopicOwner.Rejection> rejection = action.rejection(scenario.before, topic.id());
    rejection.ifPresent(it -> scenario.add(change, REJECTED, "reason", it.reason()));
    return rejection.isEmpty();
  }

  void configure(int change, ProposedChange.ConfigureTopic configuration) {
    String name = configuration.topic();
    scenario.require(change, Item.onTopic(AclOperation.ALTER_CONFIGS, name));
    TopicImage topic =
        find(change, name)
            .filter(
                _ -> scenario.reveals(change, Item.onTopic(AclOperation.DESCRIBE_CONFIGS, name)))
            .orElse(null);
    if (topic == null) {
      return;
    }
    if (ChangeRisks.mayLose(configuration)) {
      retention.changeOf(topic, Optional.empty()).ifPresent(it -> retention.add(change, topic, it));
    }
    if (TopicKeys.DEAD_LETTER_QUEUE.get(topic.configs())
        && !scenario
            .settings(scenario.configured, topic, scenario.self)
            .get(TopicKeys.DEAD_LETTER_QUEUE)) {
      addDeadLetterWriters(change, name);
    }
  }

  void configureBrokers(int change, ProposedChange.ConfigureBrokers configuration) {
    scenario.require(change, Item.onCluster(AclOperation.ALTER_CONFIGS));
    if (!scenario.reveals(change, Item.onCluster(AclOperation.DESCRIBE_CONFIGS))) {
      return;
    }
    addShorterPeriod(
        change,
        SHORTER_RESTORE_WINDOW,
        image ->
            TopicSettings.effective(
                    Map.of(), image, scenario.self, scenario.startup.topicDefaults())
                .get(TopicKeys.RESTORE_WINDOW_MS));
    addShorterPeriod(
        change,
        SHORTER_BACKUP_RETENTION,
        image -> BackupRetention.of(image, scenario.startup.backupRetentionMs()));
    if (configuration.settings().keySet().stream().anyMatch(ChangeRisks::isRetentionOfBrokers)
        && retention.claimBrokers()) {
      addInheritingTopics(change, configuration.broker());
    }
  }

  private void addShorterPeriod(int change, ConsequenceCode code, ToLongFunction<ClusterImage> ms) {
    long beforeMs = ms.applyAsLong(scenario.before);
    long afterMs = ms.applyAsLong(scenario.configured);
    if (afterMs >= 0 && (afterMs < beforeMs || beforeMs < 0)) {
      scenario.add(change, code, "period", Units.formatDuration(afterMs));
    }
  }

  private void addInheritingTopics(int change, Optional<Integer> broker) {
    int count = 0;
    for (TopicImage topic : scenario.before.forClients().topics()) {
      Optional<RetentionChange> stricter = retention.changeOf(topic, broker);
      if (stricter.isEmpty()) {
        continue;
      }
      if (!scenario.sender.sees(ResourceType.TOPIC, topic.name())) {
        scenario.hide(change, "DESCRIBE on all topics");
      } else if (count++ < MAX_NAMED_TOPICS) {
        retention.add(change, topic, stricter.get());
      }
    }
    if (count > MAX_NAMED_TOPICS) {
      scenario.add(change, MORE_TOPICS, "count", count - MAX_NAMED_TOPICS);
    }
  }

  /** Returns a topic that exists, and that the sender may describe. */
  private Optional<TopicImage> find(int change, String name) {
    if (!scenario.reveals(change, Item.onTopic(AclOperation.DESCRIBE, name))) {
      return Optional.empty();
    }
    Optional<TopicImage> topic = scenario.before.topic(name);
    if (topic.isEmpty()) {
      scenario.add(change, NO_SUCH_TOPIC, "topic", name);
    }
    return topic;
  }

  void measure() {
    var offsets = Offsets.read(usage, pending.stream().map(Pending::topic));
    for (Pending each : pending) {
      each.conclusion().accept(offsets);
      long unknown = offsets.unknownPartitions(each.topic());
      if (unknown > 0) {
        scenario.add(
            each.change(), UNEXAMINED, "topic", each.topic().name(), "unknownPartitions", unknown);
      }
    }
    retention.measure();
  }
}
