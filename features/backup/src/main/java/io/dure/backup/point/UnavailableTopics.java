package io.dure.backup.point;

import io.dure.backup.host.BackupServices;
import io.dure.base.TopicId;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.PartitionImage;
import io.dure.metadata.RegistryTopic;
import io.dure.metadata.TopicImage;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Selects the topics that a point omits, so that one partition without a leader or a quorum does
 * not stop the backup of all others. Confined to the home event loop.
 *
 * <p>A cut omits deleted topics, and topics with a partition that has had no leader or no quorum
 * for 5 s, except internal topics and the schema registry's. The point names an unavailable topic
 * and the last point that has it, from which on no point expires.
 */
final class UnavailableTopics {
  /** A point waits this long for an election, unless the interval is very short. */
  private static final long MAX_WAIT_MS = 5_000;

  private static final int MAX_WAIT_INTERVALS = 5;

  private final BackupServices services;
  private final Map<TopicId, Long> sinceMs = new HashMap<>();

  UnavailableTopics(BackupServices services) {
    this.services = services;
  }

  /**
   * Returns the topics that every attempt has found unavailable for some time. A point cannot omit
   * an internal topic, on which the consistency of all others depends, or the schemas of their
   * records.
   */
  Set<TopicId> omitted(ClusterImage image) {
    Set<TopicId> topics =
        services.backedUpTopics(image).stream()
            .filter(it -> !it.internal() && !it.isDeleted())
            .filter(it -> !RegistryTopic.isEnabled(it.name(), it.configs()))
            .filter(topic -> topic.partitions().stream().anyMatch(it -> !isAvailable(it, image)))
            .map(TopicImage::id)
            .collect(Collectors.toCollection(HashSet::new));
    long nowMs = services.nowMs();
    long waitMs = Math.min(MAX_WAIT_MS, MAX_WAIT_INTERVALS * services.settings().intervalMs());
    sinceMs.keySet().retainAll(topics);
    topics.removeIf(it -> nowMs - sinceMs.computeIfAbsent(it, _ -> nowMs) < waitMs);
    return topics;
  }

  /** A leader without a quorum cannot confirm the end of its log. */
  private static boolean isAvailable(PartitionImage partition, ClusterImage image) {
    return partition.leader().filter(image::isLive).isPresent()
        && partition.voters().stream().filter(image::isLive).count() >= partition.commitQuorum();
  }
}
