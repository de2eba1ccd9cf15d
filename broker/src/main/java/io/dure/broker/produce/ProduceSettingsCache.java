package io.dure.broker.produce;

import io.dure.base.NodeId;
import io.dure.base.TopicId;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.TopicImage;
import io.dure.metadata.TopicSettings;
import java.util.HashMap;
import java.util.Map;

/**
 * Caches the {@link ProduceSettings} of the topics of one cluster image, each parsed on first use.
 * A new image clears the cache, so it has at most one entry per existing topic. Confined to one
 * event loop.
 */
final class ProduceSettingsCache {
  private final NodeId self;
  private final Map<String, String> started;
  private final Map<TopicId, ProduceSettings> rules = new HashMap<>();

  /** Names the image. The image itself would stay in memory after the last request. */
  private long imageEnd = -1;

  /**
   * @param started settings that this node was started with, by the broker's key (see {@link
   *     TopicSettings#inForce})
   */
  ProduceSettingsCache(NodeId self, Map<String, String> started) {
    this.self = self;
    this.started = started;
  }

  /** The settings of a topic in the image {@code now}. */
  ProduceSettings of(TopicImage topic, ClusterImage now) {
    if (now.endOffset() != imageEnd) {
      imageEnd = now.endOffset();
      rules.clear();
    }
    return rules.computeIfAbsent(
        topic.id(), _ -> ProduceSettings.of(TopicSettings.inForce(topic, now, self, started)));
  }
}
