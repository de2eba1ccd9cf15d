package io.dure.backup.restore;

import io.dure.backup.format.RestorePoint;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.RegistryTopic;
import io.dure.metadata.TopicImage;
import io.dure.model.RestoreOptions;
import java.util.List;
import java.util.Optional;

/**
 * Whether a restore takes its point's {@code _schemas}. Records are unreadable without their
 * schemas, so every selection includes a registry's topic. A restore never merges two registries.
 *
 * @param notice why the restored records may lack their schemas
 */
record RestoredSchemas(boolean isRestored, Optional<String> notice) {
  private static final String SCHEMAS = RegistryTopic.NAME;

  static final String CONFLICT =
      "The cluster has another _schemas, so the schemas of the point are not restored. The schema IDs of restored records may be unknown here, or mean other schemas.";

  private static final String EXCLUDED =
      "The topic _schemas is omitted on request, so restored records may lack their schemas.";

  static RestoredSchemas of(
      List<RestorePoint.Topic> topics, RestoreOptions options, ClusterImage image) {
    Optional<RestorePoint.Topic> source =
        topics.stream().filter(it -> it.name().equals(SCHEMAS)).findFirst();
    boolean isSelected = source.isPresent() && options.selects(SCHEMAS);
    boolean isRegistry = source.filter(RestoredSchemas::isRegistry).isPresent();
    if (options.topics().contains(SCHEMAS) || !(isSelected || isRegistry)) {
      return new RestoredSchemas(isSelected, Optional.empty());
    }
    // The running restore's own topic does not count, so each controller derives the same plan.
    Optional<TopicImage> existing =
        image.forClients().topic(SCHEMAS).filter(it -> image.backup().restoring(it.id()).isEmpty());
    if (existing.isPresent() || options.newName().equals(Optional.of(SCHEMAS))) {
      boolean hasAll = existing.filter(it -> hasAll(it, source.orElseThrow(), image)).isPresent();
      return new RestoredSchemas(false, Optional.of(CONFLICT).filter(_ -> !hasAll));
    }
    boolean isExcluded = options.excluded().contains(SCHEMAS);
    return new RestoredSchemas(!isExcluded, Optional.of(EXCLUDED).filter(_ -> isExcluded));
  }

  static boolean isRegistry(RestorePoint.Topic topic) {
    return RegistryTopic.isEnabled(topic.name(), topic.settings());
  }

  /** Returns whether the topic is the point's, or was restored from it or a later point. */
  private static boolean hasAll(TopicImage topic, RestorePoint.Topic source, ClusterImage image) {
    return topic.id().equals(source.id())
        || image
            .backup()
            .restored()
            .get(topic.id())
            .filter(it -> it.sourceId().equals(source.id()) && !it.ends().isEmpty())
            .filter(it -> it.ends().getFirst() >= source.partitions().getFirst().end())
            .isPresent();
  }
}
