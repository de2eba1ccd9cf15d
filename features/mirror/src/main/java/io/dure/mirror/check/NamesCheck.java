package io.dure.mirror.check;

import io.dure.base.TopicId;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.MirrorImage;
import io.dure.metadata.MirrorsImage;
import io.dure.metadata.TopicImage;
import io.dure.mirror.source.SourceMetadata;
import java.util.HashMap;
import java.util.Optional;

/** Checks the names and the IDs of the source's topics. */
final class NamesCheck {
  private NamesCheck() {}

  static void run(Inspection inspection) {
    Findings findings = inspection.findings();
    var names = inspection.metadata().topics().keySet();
    findings.noteUnmatched("--topics", inspection.options().topics(), names);
    findings.noteUnmatched("--exclude", inspection.options().excludedTopics(), names);
    ClusterImage image = inspection.image().forClients();
    var local = new HashMap<String, TopicImage>();
    image.topics().forEach(topic -> local.put(collisionKey(topic.name()), topic));
    for (SourceMetadata.Topic topic : inspection.topics()) {
      TopicImage other = local.get(collisionKey(topic.name()));
      if (other != null) {
        onConflict(inspection, topic, other);
      }
      if (topic.id().equals(TopicId.ZERO)) {
        findings.note(
            "Topics have no ID on the source, so the mirror may not notice if one is deleted and created again.",
            "Set inter.broker.protocol.version to 2.8 or later on the source, or do not recreate these topics.",
            topic.name());
      }
    }
  }

  private static void onConflict(
      Inspection inspection, SourceMetadata.Topic topic, TopicImage local) {
    MirrorsImage mirrors = inspection.image().mirrors();
    Optional<MirrorImage> mirror =
        mirrors
            .topic(local.id())
            .flatMap(it -> mirrors.mirror(it.mirror()))
            .filter(it -> it.sourceClusterId().equals(inspection.metadata().clusterId()));
    if (!local.name().equals(topic.name())) {
      inspection
          .findings()
          .block(
              "Topics collide with topics of this cluster, because '.' and '_' are equivalent in names.",
              "Delete the topics in this cluster, or omit them with --exclude.",
              topic.name());
    } else if (mirror.isPresent()) {
      inspection
          .findings()
          .note(
              "Mirror '%s' has already created topics of this source."
                  .formatted(mirror.get().name()),
              "If you create another mirror, omit them with --exclude.",
              topic.name());
    } else {
      inspection
          .findings()
          .block(
              "Topics with the same names already exist in this cluster.",
              "Delete the topics in this cluster, or omit them with --exclude.",
              topic.name());
    }
  }

  private static String collisionKey(String name) {
    return name.replace('.', '_');
  }
}
