package io.dure.controller.state;

import io.dure.base.TopicId;
import io.dure.controller.api.ControllerEffect;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.MetadataRecord;
import io.dure.metadata.TopicImage;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Derives audit entries from the records that the controller appends on its own. The entries
 * therefore describe what has changed, whichever code has decided it.
 */
final class OwnChanges {
  private OwnChanges() {}

  /** Describes one batch, which has turned the image {@code before} into {@code after}. */
  static void describe(
      String cause,
      List<MetadataRecord> records,
      ClusterImage before,
      ClusterImage after,
      Consumer<ControllerEffect> effects) {
    List<String> changes = new ArrayList<>();
    Map<String, Integer> grown = new TreeMap<>();
    for (MetadataRecord record : records) {
      switch (record) {
        case MetadataRecord.AclCreated r -> changes.add("added ACL: " + r.acl().text());
        case MetadataRecord.AclDeleted r -> changes.add("removed ACL: " + r.acl().text());
        case MetadataRecord.BrokerRemoved r ->
            changes.add("unregistered broker " + r.node().value());
        case MetadataRecord.TopicCreated r -> {
          TopicImage topic = after.topic(r.name()).orElseThrow();
          changes.add(
              "created topic %s with %d partitions and the settings %s"
                  .formatted(r.name(), topic.partitions().size(), new TreeMap<>(topic.configs())));
        }
        case MetadataRecord.PartitionCreated r when exists(before, r.partition().topic()) -> {
          TopicImage topic = after.topic(r.partition().topic()).orElseThrow();
          grown.put(topic.name(), topic.partitions().size());
        }
        case MetadataRecord.TopicConfigured r when exists(before, r.topic()) ->
            changes.add(
                "configured topic %s: %s"
                    .formatted(
                        before.topic(r.topic()).orElseThrow().name(),
                        r.value()
                            .map(it -> "set " + r.key() + "=" + it)
                            .orElse("unset " + r.key())));
        case MetadataRecord.MirroredPartitionChanged(var id, var state)
            when !state.stop().equals(before.mirrors().partition(id).stop()) -> {
          String name = before.topic(id.topic()).orElseThrow().name() + "-" + id.index();
          changes.add(
              state
                  .stop()
                  .map(it ->
                      "stopped partition %s at offset %d: %s"
                          .formatted(name, it.offset(), it.cause()))
                  .orElse("resumed partition " + name));
        }
        case MetadataRecord.TopicDeleted r -> {
          TopicImage topic = before.topic(r.topic()).orElseThrow();
          if (topic.isDeleted()) {
            // The broker's log has only the first entry of each effect, and must have all of these.
            effects.accept(
                new ControllerEffect.Audit(
                    cause, List.of("erased the deleted topic " + topic.name())));
          } else {
            changes.add("erased topic " + topic.name());
          }
        }
        default -> {}
      }
    }
    grown.forEach(
        (name, count) -> changes.add("increased topic %s to %d partitions".formatted(name, count)));
    if (!changes.isEmpty()) {
      effects.accept(new ControllerEffect.Audit(cause, changes));
    }
  }

  private static boolean exists(ClusterImage image, TopicId topic) {
    return image.topic(topic).isPresent();
  }
}
