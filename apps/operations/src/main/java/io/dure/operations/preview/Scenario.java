package io.dure.operations.preview;

import io.dure.admin.AclText;
import io.dure.admin.ChangeRisks;
import io.dure.admin.DeadLetterSetup;
import io.dure.base.NodeId;
import io.dure.config.Scope;
import io.dure.config.Settings;
import io.dure.doctor.ConsequenceCode;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.ConfigResource;
import io.dure.metadata.MetadataRecord;
import io.dure.metadata.TopicImage;
import io.dure.metadata.TopicSettings;
import io.dure.metadata.team.Team;
import io.dure.rpc.CheckPermissions.Item;
import io.dure.rpc.Consequence;
import io.dure.rpc.ProposedChange;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * One preview in progress: the changes, the metadata before and after their settings, and the
 * consequences that have been found.
 */
final class Scenario {
  final ClusterImage before;

  /** Has the new settings of topics, brokers and groups. Deleted topics are still in it. */
  final ClusterImage configured;

  final Sender sender;
  final NodeId self;
  final Previewer.Startup startup;

  final Set<String> deletedTopics = new HashSet<>();
  final Set<String> deletedGroups = new HashSet<>();
  final Set<String> deletedUsers = new HashSet<>();

  /** The queues whose dead letters get the sender as their author. */
  final Set<String> reauthoredQueues = new HashSet<>();

  private final List<ProposedChange> changes;
  private final Set<Consequence> consequences = new LinkedHashSet<>();

  Scenario(
      ClusterImage before,
      List<ProposedChange> changes,
      Sender sender,
      NodeId self,
      Previewer.Startup startup) {
    this.before = before;
    this.changes = changes;
    this.sender = sender;
    this.self = self;
    this.startup = startup;
    List<MetadataRecord> records = new ArrayList<>();
    changes.forEach(it -> collect(it, records));
    configured = before.apply(records, before.endOffset() + records.size());
  }

  private void collect(ProposedChange change, List<MetadataRecord> records) {
    switch (change) {
      case ProposedChange.ConfigureTopic it ->
          before
              .topic(it.topic())
              .ifPresent(topic ->
                  valid(Scope.TOPIC, it.settings())
                      .forEach((key, value) ->
                          records.add(new MetadataRecord.TopicConfigured(topic.id(), key, value))));
      case ProposedChange.ConfigureBrokers it -> configure(resourceOf(it), it.settings(), records);
      case ProposedChange.ConfigureGroup it -> {
        configure(ConfigResource.group(it.group()), it.settings(), records);
        if (it.settings().keySet().stream().anyMatch(DeadLetterSetup::setsAuthor)) {
          reauthoredQueues.add(it.group());
        }
      }
      case ProposedChange.DeleteTopic it -> deletedTopics.add(it.topic());
      case ProposedChange.DeleteGroup it when it.topics().isEmpty() ->
          deletedGroups.add(it.group());
      case ProposedChange.DeleteUser it -> deletedUsers.add(Team.USER_TYPE + it.user());
      default -> {}
    }
  }

  private static ConfigResource resourceOf(ProposedChange.ConfigureBrokers change) {
    return new ConfigResource(
        ConfigResource.Kind.BROKER, change.broker().map(String::valueOf).orElse(""));
  }

  private static void configure(
      ConfigResource resource,
      Map<String, Optional<String>> settings,
      List<MetadataRecord> records) {
    valid(resource.kind().scope(), settings)
        .forEach(
            (key, value) -> records.add(new MetadataRecord.ConfigChanged(resource, key, value)));
  }

  /** Kafka's requests validate settings, so a preview only has to ignore the invalid ones. */
  private static Map<String, Optional<String>> valid(
      Scope scope, Map<String, Optional<String>> settings) {
    var valid = new HashMap<>(settings);
    valid
        .entrySet()
        .removeIf(it ->
            Settings.find(scope, it.getKey())
                .filter(setting -> it.getValue().flatMap(setting::rejection).isEmpty())
                .isEmpty());
    return valid;
  }

  TopicSettings settings(ClusterImage image, TopicImage topic, NodeId broker) {
    return TopicSettings.effective(
        image.topic(topic.id()).orElse(topic), image, broker, startup.topicDefaults());
  }

  /**
   * @param facts names and values in turn
   */
  void add(int change, ConsequenceCode code, Object... facts) {
    consequences.add(code.of(change, facts));
  }

  /** Adds an obstacle unless the sender has the permission. */
  void require(int change, Item permission) {
    if (!sender.may(permission)) {
      add(change, ConsequenceCode.NOT_PERMITTED, "permission", AclText.describe(permission));
    }
  }

  /**
   * Returns whether the sender has a permission, without which the effects are reported as hidden.
   */
  boolean reveals(int change, Item permission) {
    if (sender.may(permission)) {
      return true;
    }
    hide(change, AclText.describe(permission));
    return false;
  }

  void hide(int change, String permission) {
    ProposedChange proposed = changes.get(change);
    if (ChangeRisks.mayLose(proposed)) {
      add(
          change,
          ConsequenceCode.HIDDEN,
          "subject",
          ChangeRisks.subject(proposed),
          "permission",
          permission);
    }
  }

  void unknown(int change, String reason) {
    add(
        change,
        ConsequenceCode.UNKNOWN,
        "subject",
        ChangeRisks.subject(changes.get(change)),
        "reason",
        reason);
  }

  List<Consequence> consequences() {
    return consequences.stream()
        .sorted(Comparator.comparingInt(Consequence::change).thenComparing(Consequence::kind))
        .toList();
  }
}
