package io.dure.broker.produce;

import io.dure.base.NodeId;
import io.dure.base.TopicId;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.TopicImage;
import io.dure.metadata.TopicSettings;
import java.util.HashMap;
import java.util.Map;

/**
 * Caches the {@link ProduceSettings} of the topics in a cluster image, parsing each on first use. A
 * new image clears the cache, so it has at most one entry per existing topic. Confined to one event
 * loop.
 */
final class ProduceSettingsCache {
  private final NodeId self;
  private final Map<String, String> staticDefaults;
  private final Map<TopicId, ProduceSettings> rules = new HashMap<>();

  /**
   * The end offset that identifies the image. A reference to the image would retain it in memory
   * after the last request.
   */
  private long imageEnd = -1;

  /**
   * @param staticDefaults this node's static settings, keyed by broker setting name (see {@link
   *     TopicSettings#effective})
   */
  ProduceSettingsCache(NodeId self, Map<String, String> staticDefaults) {
    this.self = self;
    this.staticDefaults = staticDefaults;
  }

  /** Returns the settings of a topic in the image {@code now}. */
  ProduceSettings of(TopicImage topic, ClusterImage now) {
    if (now.endOffset() != imageEnd) {
      imageEnd = now.endOffset();
      rules.clear();
    }
    return rules.computeIfAbsent(
        topic.id(),
        _ -> ProduceSettings.of(TopicSettings.effective(topic, now, self, staticDefaults)));
  }
}
