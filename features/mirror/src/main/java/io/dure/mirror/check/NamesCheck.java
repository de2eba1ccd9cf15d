package io.dure.mirror.check;

import io.dure.base.TopicId;
import io.dure.metadata.MirrorsImage;
import io.dure.metadata.RegistryTopic;
import io.dure.mirror.source.SourceMetadata;

/** Notes unmatched patterns, omitted schemas, existing copies and topics without IDs. */
final class NamesCheck {
  private NamesCheck() {}

  static void run(Inspection inspection) {
    Findings findings = inspection.findings();
    var names = inspection.metadata().topics().keySet();
    findings.noteUnmatched("--topics", inspection.options().topics(), names);
    findings.noteUnmatched("--exclude", inspection.options().excludedTopics(), names);
    if (names.contains(RegistryTopic.NAME)
        && !inspection.selection().copiesTopic(RegistryTopic.NAME, false)) {
      findings.note(
          "The selection omits the topic _schemas, so this cluster will lack the schemas of the copied records.",
          "Select _schemas too, unless the applications keep their present schema registry.");
    }
    for (SourceMetadata.Topic topic : inspection.topics()) {
      noteExistingCopy(inspection, topic.name());
      if (topic.id().equals(TopicId.ZERO)) {
        findings.note(
            "Topics have no ID on the source, so the mirror may not notice if one is deleted and created again.",
            "Set inter.broker.protocol.version to 2.8 or later on the source, or do not recreate these topics.",
            topic.name());
      }
    }
  }

  private static void noteExistingCopy(Inspection inspection, String topic) {
    MirrorsImage mirrors = inspection.image().mirrors();
    inspection
        .image()
        .topic(topic)
        .flatMap(it -> mirrors.topic(it.id()))
        .flatMap(it -> mirrors.mirror(it.mirror()))
        .filter(it -> it.sourceClusterId().equals(inspection.metadata().clusterId()))
        .map(it -> "Mirror '%s' has already created topics of this source.".formatted(it.name()))
        .ifPresent(it ->
            inspection
                .findings()
                .note(it, "If you create another mirror, omit them with --exclude.", topic));
  }
}
