package io.dure.broker.config;

import static io.dure.broker.request.ManualPermission.onTopic;

import io.dure.broker.request.ManualPermission;
import io.dure.config.BackupKeys;
import io.dure.config.BalanceKeys;
import io.dure.config.Scope;
import io.dure.config.Setting;
import io.dure.config.Settings;
import io.dure.config.ShareGroupKeys;
import io.dure.config.TopicKeys;
import io.dure.controller.api.Command;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.ConfigResource;
import io.dure.security.AclOperation;
import io.dure.security.ResourcePattern;
import io.dure.security.ResourceType;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The table of the settings that make the broker write, move or erase data, with the permissions
 * that a change requires in addition to ALTER_CONFIGS. Settings such as {@code retention.ms}, for
 * which Kafka defines the permission, keep Kafka's rule.
 */
public final class SettingPermissions {
  /**
   * A request for one resource.
   *
   * @param after the overrides afterwards. A list that is appended to or subtracted from has a
   *     value that differs from the one before
   * @param startup the broker's static topic defaults
   */
  record Change(
      Command.ConfigTarget target,
      Map<String, String> before,
      Map<String, String> after,
      ClusterImage image,
      Map<String, String> startup) {}

  static final Map<Setting<?>, Function<Change, List<ManualPermission>>> RULES = rules();

  private SettingPermissions() {}

  private static Map<Setting<?>, Function<Change, List<ManualPermission>>> rules() {
    Map<Setting<?>, Function<Change, List<ManualPermission>>> rules = new HashMap<>();
    rules.put(ShareGroupKeys.DEAD_LETTER_TOPIC, SettingPermissions::deadLetters);
    rules.put(
        ShareGroupKeys.DEAD_LETTER_COPY,
        it -> ShareGroupKeys.DEAD_LETTER_COPY.get(it.after) ? deadLetters(it) : List.of());
    rules.put(TopicKeys.RESTORE_WINDOW_MS, SettingPermissions::restoreWindow);
    rules.put(
        TopicKeys.RESTORE_WINDOW_MS.synonym().orElseThrow(), SettingPermissions::restoreWindow);
    // Reassignments, leader elections, erasures from the backup and the registry require ALTER.
    var alter =
        ManualPermission.of(AclOperation.ALTER, ResourceType.CLUSTER, ResourceType.CLUSTER_NAME);
    for (Setting<?> setting :
        List.of(
            TopicKeys.REGISTRY,
            BackupKeys.RETENTION_MS,
            BalanceKeys.BALANCE,
            BalanceKeys.BALANCE_GRACE_MS,
            BalanceKeys.DISK_LIMIT,
            BalanceKeys.BALANCE_PLACED,
            BalanceKeys.DRAINED,
            BalanceKeys.DECOMMISSIONED,
            BalanceKeys.LEADER_RACKS)) {
      rules.put(
          setting,
          it ->
              Objects.equals(it.before.get(setting.key()), it.after.get(setting.key()))
                  ? List.of()
                  : List.of(alter));
    }
    return Map.copyOf(rules);
  }

  /** Returns the additional permissions that setting these values requires. */
  public static List<ManualPermission> toSet(
      Command.ConfigTarget target,
      Map<String, String> values,
      ClusterImage image,
      Map<String, String> startup) {
    List<Command.ConfigChange> changes =
        values.entrySet().stream()
            .map(it -> new Command.ConfigChange(it.getKey(), Command.Change.SET, it.getValue()))
            .toList();
    return of(new Command.Alteration(target, false, changes), image, startup);
  }

  /** Returns the additional permissions that the alteration requires. */
  static List<ManualPermission> of(
      Command.Alteration alteration, ClusterImage image, Map<String, String> startup) {
    Map<String, String> before = ConfigTypes.overrides(alteration.target(), image);
    Map<String, String> after = new HashMap<>(alteration.replace() ? Map.of() : before);
    for (Command.ConfigChange it : alteration.changes()) {
      switch (it.change()) {
        case SET -> after.put(it.key(), it.value());
        case DELETE -> after.remove(it.key());
        case APPEND, SUBTRACT -> after.put(it.key(), before.get(it.key()) + "," + it.value());
      }
    }
    Scope scope =
        alteration.target() instanceof Command.ConfigTarget.Of(ConfigResource resource)
            ? resource.kind().scope()
            : Scope.TOPIC;
    var change = new Change(alteration.target(), before, after, image, startup);
    return Stream.concat(
            alteration.changes().stream().map(Command.ConfigChange::key),
            alteration.replace() ? before.keySet().stream() : Stream.empty())
        .flatMap(key -> Settings.find(scope, key).map(RULES::get).stream())
        .flatMap(rule -> rule.apply(change).stream())
        .toList();
  }

  /** The topics of a group can change, so READ on them is checked with each dead letter. */
  private static List<ManualPermission> deadLetters(Change change) {
    String topic = ShareGroupKeys.DEAD_LETTER_TOPIC.get(change.after);
    if (topic.isEmpty()) {
      return List.of();
    }
    return change.image.topic(topic).isPresent()
        ? List.of(onTopic(AclOperation.WRITE, topic))
        : List.of(onTopic(AclOperation.WRITE, topic), onTopic(AclOperation.CREATE, topic));
  }

  /** A shorter window erases deleted topics, as a purge does. */
  private static List<ManualPermission> restoreWindow(Change change) {
    Setting<Long> window = TopicKeys.RESTORE_WINDOW_MS; // its synonym has the same key
    long standard = window.get(change.startup);
    String topics = ResourcePattern.ANY_NAME;
    if (change.target instanceof Command.ConfigTarget.Topic(String name)) {
      standard = window.in(change.image.configs().ofAllBrokers()).orElse(standard);
      topics = name;
    }
    return window.in(change.after).orElse(standard) < window.in(change.before).orElse(standard)
        ? List.of(onTopic(AclOperation.DELETE, topics))
        : List.of();
  }
}
