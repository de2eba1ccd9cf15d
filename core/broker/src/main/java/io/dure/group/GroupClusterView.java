package io.dure.group;

import io.dure.base.Identity;
import io.dure.base.NodeId;
import io.dure.config.CoordinatorKeys;
import io.dure.config.GroupKeys;
import io.dure.group.consumer.ConsumerSettings;
import io.dure.group.consumer.GroupEnvironment;
import io.dure.group.consumer.TopicRefresh;
import io.dure.group.consumer.Topics;
import io.dure.memory.MemoryBudget;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.ConfigResource;
import io.dure.metadata.TopicImage;
import java.util.Map;
import java.util.Optional;

/**
 * The latest cluster image that the shard has received, and the group settings that it contains.
 * Confined to its shard.
 */
final class GroupClusterView {
  private final GroupSettings settings;
  private final NodeId self;
  private final MemoryBudget memory;
  private final TopicRefresh refresh = new TopicRefresh();
  private ClusterImage image = ClusterImage.EMPTY;
  private Topics topics = new Topics(ClusterImage.EMPTY);

  GroupClusterView(GroupSettings settings, NodeId self, MemoryBudget memory) {
    this.memory = memory;
    this.settings = settings;
    this.self = self;
  }

  /** Stores the image. Returns false if the same image is already stored. */
  boolean update(ClusterImage now) {
    if (Identity.same(now, image)) {
      return false;
    }
    image = now;
    topics = new Topics(now);
    return true;
  }

  Optional<TopicImage> topicByStorageName(String storageName) {
    return image.topicByStorageName(storageName);
  }

  TopicRefresh refresh() {
    return refresh;
  }

  Topics topics() {
    return topics;
  }

  /** Returns the settings and topics that apply to the group. */
  GroupEnvironment environment(String groupId) {
    return new GroupEnvironment(settings(groupId), topics, refresh, memory);
  }

  /**
   * Returns the group's effective settings. Group overrides take precedence over broker settings,
   * and dynamic settings over startup settings.
   */
  private ConsumerSettings settings(String groupId) {
    Map<String, String> own = image.configs().of(ConfigResource.group(groupId));
    ConsumerSettings all = defaultSettings();
    return own.isEmpty()
        ? all
        : all.withTimes(
                GroupKeys.SESSION_TIMEOUT_MS.in(own).orElse(all.sessionMs()),
                GroupKeys.HEARTBEAT_INTERVAL_MS.in(own).orElse(all.heartbeatMs()))
            .withAssignmentInterval(
                GroupKeys.ASSIGNMENT_INTERVAL_MS.in(own).orElse(all.assignmentIntervalMs()));
  }

  private ConsumerSettings defaultSettings() {
    ConsumerSettings started = settings.consumer();
    int intervalMs =
        image
            .configs()
            .effective(
                self,
                CoordinatorKeys.CONSUMER_ASSIGNMENT_INTERVAL_MS,
                started.assignmentIntervalMs());
    return intervalMs == started.assignmentIntervalMs()
        ? started
        : started.withAssignmentInterval(intervalMs);
  }
}
