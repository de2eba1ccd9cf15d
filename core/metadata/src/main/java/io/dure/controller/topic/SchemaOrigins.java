package io.dure.controller.topic;

import io.dure.controller.state.ControllerContext;
import io.dure.controller.state.Job;
import io.dure.controller.state.Work;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.MetadataRecord;
import io.dure.metadata.RegistryTopic;
import io.dure.metadata.SchemaOrigin;
import io.dure.metadata.TopicImage;
import io.dure.text.ProgramName;
import java.util.List;
import java.util.Optional;

/**
 * Gives the topics their {@link SchemaOrigin} before their registry is deleted. While that registry
 * exists, the setting has no effect, so the work may be interrupted anywhere.
 */
final class SchemaOrigins {
  private SchemaOrigins() {}

  /** Returns why a topic cannot be deleted yet. */
  static Optional<String> rejection(ClusterImage image, TopicImage deleted) {
    return isRegistry(deleted)
            && !SchemaOrigin.isRecorded(image)
            && image.forClients().topics().stream().anyMatch(SchemaOrigins::isLocal)
        ? Optional.of(
            "Other topics may have the schema IDs of _schemas, which can be recorded only after the upgrade is finalized. Delete those topics first, or run: %s upgrade finalize"
                .formatted(ProgramName.DURE))
        : Optional.empty();
  }

  /** Returns the work that precedes a deletion. It includes the topics that can be undeleted. */
  static Job before(ControllerContext context, TopicImage deleted) {
    if (!isRegistry(deleted) || !SchemaOrigin.isRecorded(context.image())) {
      return Job.none();
    }
    Optional<String> registry = SchemaOrigin.local(context.image());
    return Job.forEach(
        context.image().topics(),
        listed -> {
          // A change copies the topic's list of partitions.
          context.backlog().spend(Work.ITEM, listed.partitions().size());
          context
              .image()
              .topic(listed.id())
              .filter(SchemaOrigins::isLocal)
              .map(it -> new MetadataRecord.TopicConfigured(it.id(), SchemaOrigin.KEY, registry))
              .ifPresent(it -> context.append(List.of(it)));
        });
  }

  private static boolean isRegistry(TopicImage topic) {
    return topic.name().equals(RegistryTopic.NAME) && RegistryTopic.isCompacted(topic);
  }

  private static boolean isLocal(TopicImage topic) {
    return !topic.internal()
        && !topic.name().equals(RegistryTopic.NAME)
        && SchemaOrigin.named(topic.configs()).isEmpty();
  }
}
