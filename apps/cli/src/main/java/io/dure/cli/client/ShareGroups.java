package io.dure.cli.client;

import static io.dure.text.ProgramName.DURE;

import io.dure.admin.DeadLetterSetup;
import io.dure.admin.Position;
import io.dure.cli.terminal.CommandException;
import io.dure.cli.terminal.CommandWords;
import io.dure.config.ShareKeys;
import io.dure.rpc.CheckPermissions.Item;
import io.dure.security.AclOperation;
import io.dure.text.SimilarName;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.GroupListing;
import org.apache.kafka.clients.admin.ListGroupsOptions;
import org.apache.kafka.clients.admin.ListShareGroupOffsetsSpec;
import org.apache.kafka.clients.admin.ShareGroupDescription;
import org.apache.kafka.clients.admin.SharePartitionOffsetInfo;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.GroupIdNotFoundException;
import org.apache.kafka.common.errors.GroupNotEmptyException;

/** Looks up share groups, which the command line calls queues, and sets their start offsets. */
public final class ShareGroups {
  public static final String OFFSET_RESET = "share.auto.offset.reset";

  private ShareGroups() {}

  /** Returns the sorted names of the share groups that the user may describe. */
  public static List<String> names(Admin admin) throws ExecutionException, InterruptedException {
    return sorted(admin.listGroups(ListGroupsOptions.forShareGroups()).all().get());
  }

  /** Like {@link #names}, but omits the groups of brokers that fail or do not respond in time. */
  public static List<String> availableNames(Admin admin, int timeoutMs)
      throws InterruptedException {
    ListGroupsOptions options = ListGroupsOptions.forShareGroups().timeoutMs(timeoutMs);
    return sorted(OptionalDetails.await(admin.listGroups(options).valid()).orElse(List.of()));
  }

  private static List<String> sorted(Collection<GroupListing> groups) {
    return groups.stream().map(GroupListing::groupId).distinct().sorted().toList();
  }

  /** Returns the description of a share group, or empty if there is no such share group. */
  public static Optional<ShareGroupDescription> find(Admin admin, String group)
      throws ExecutionException, InterruptedException {
    try {
      return Optional.ofNullable(admin.describeShareGroups(List.of(group)).all().get().get(group));
    } catch (ExecutionException failure) {
      if (failure.getCause() instanceof GroupIdNotFoundException) {
        return Optional.empty();
      }
      throw failure;
    }
  }

  /** Returns the description of a share group, and fails with a suggestion if there is none. */
  public static ShareGroupDescription describe(Admin admin, String group)
      throws ExecutionException, InterruptedException {
    Optional<ShareGroupDescription> found = find(admin, group);
    if (found.isPresent()) {
      return found.get();
    }
    requireNoConsumerGroup(admin, group);
    throw new CommandException(
        "no such queue: %s; %s queue list shows all queues%s"
            .formatted(
                group,
                DURE,
                SimilarName.of(group, names(admin))
                    .map(it -> "\nDid you mean " + it + "?")
                    .orElse("")));
  }

  /** Fails if the name belongs to a consumer or streams group. */
  public static void requireNoConsumerGroup(Admin admin, String group) throws InterruptedException {
    DescribedGroup found = DescribedGroup.read(admin, List.of(group)).found().get(group);
    if (found != null) {
      throw new CommandException(
          "%s is a %s group, not a queue; use another name, or see %s group describe %s"
              .formatted(
                  group,
                  found.streams().isPresent() ? "streams" : "consumer",
                  DURE,
                  CommandWords.last(group)));
    }
  }

  /** Returns the settings that were set for the group itself. */
  public static Map<String, String> overrides(Admin admin, String group)
      throws ExecutionException, InterruptedException {
    var resource = new ConfigResource(ConfigResource.Type.GROUP, group);
    Map<String, String> overrides = new TreeMap<>();
    for (Config config : admin.describeConfigs(List.of(resource)).all().get().values()) {
      for (ConfigEntry entry : config.entries()) {
        if (entry.source() == ConfigEntry.ConfigSource.DYNAMIC_GROUP_CONFIG
            && entry.value() != null) {
          overrides.put(entry.name(), entry.value());
        }
      }
    }
    return overrides;
  }

  /** Returns the start offset and the lag of each partition that has a start offset. */
  public static Map<TopicPartition, SharePartitionOffsetInfo> offsets(Admin admin, String group)
      throws ExecutionException, InterruptedException {
    Map<TopicPartition, SharePartitionOffsetInfo> offsets = new HashMap<>();
    try {
      offsets.putAll(
          admin
              .listShareGroupOffsets(Map.of(group, new ListShareGroupOffsetsSpec()))
              .partitionsToOffsetInfo(group)
              .get());
    } catch (ExecutionException failure) {
      if (!(failure.getCause() instanceof GroupIdNotFoundException)) {
        throw failure;
      }
    }
    offsets.values().removeIf(Objects::isNull);
    return offsets;
  }

  /** Returns the number of unfinished records by topic, which is empty if it is unknown. */
  public static Map<String, Optional<Long>> lags(
      Map<TopicPartition, SharePartitionOffsetInfo> offsets) {
    var lags = new TreeMap<String, Optional<Long>>();
    offsets.forEach((partition, offset) -> {
      if (offset != null) {
        lags.merge(
            partition.topic(), offset.lag(), (a, b) -> a.flatMap(sum -> b.map(it -> sum + it)));
      }
    });
    return lags;
  }

  /** Returns the permissions that {@link #start} requires. */
  public static List<Item> toStart(String group, Collection<String> topics) {
    var permissions = new ArrayList<>(List.of(Item.onGroup(AclOperation.READ, group)));
    topics.forEach(it -> permissions.add(Item.onTopic(AclOperation.READ, it)));
    return permissions;
  }

  /**
   * Returns the brokers' rule for dead-letter topics, or the default if the user may not read it.
   */
  public static DeadLetterSetup deadLetterSetup(Admin admin, int timeoutMs)
      throws InterruptedException {
    return OptionalDetails.brokerSetting(admin, ShareKeys.DEAD_LETTER_PREFIX.key(), timeoutMs)
        .map(DeadLetterSetup::new)
        .orElse(DeadLetterSetup.DEFAULT);
  }

  /** Returns those of the topics in which the group has no start offset. */
  public static List<String> newTopics(Admin admin, String group, List<String> topics)
      throws ExecutionException, InterruptedException {
    Set<String> started =
        offsets(admin, group).keySet().stream()
            .map(TopicPartition::topic)
            .collect(Collectors.toSet());
    return topics.stream().filter(topic -> !started.contains(topic)).distinct().toList();
  }

  /** Returns all partitions of the topics, and fails if a topic does not exist. */
  public static List<TopicPartition> partitions(Admin admin, List<String> topics)
      throws ExecutionException, InterruptedException {
    return Topics.partitions(Topics.describe(admin, topics), List.of());
  }

  /**
   * Sets start offsets, and creates the group if it does not exist.
   *
   * @return false if nothing was changed because the group has active members
   */
  public static boolean start(
      Admin admin, String group, List<Position.Resolved<TopicPartition>> starts)
      throws ExecutionException, InterruptedException {
    Map<TopicPartition, Long> offsets =
        starts.stream()
            .collect(Collectors.toMap(Position.Resolved::partition, Position.Resolved::offset));
    try {
      admin.alterShareGroupOffsets(group, offsets).all().get();
      return true;
    } catch (ExecutionException failure) {
      if (failure.getCause() instanceof GroupNotEmptyException) {
        return false;
      }
      requireNoConsumerGroup(admin, group);
      throw failure;
    }
  }
}
