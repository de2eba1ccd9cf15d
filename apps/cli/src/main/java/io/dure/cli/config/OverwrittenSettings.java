package io.dure.cli.config;

import io.dure.cli.client.ClusterOptions;
import io.dure.cli.client.OptionalDetails;
import io.dure.config.TopicKeys;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.AlterConfigOp;

/** Finds the changes of topic settings that a mirror replaces with the values of its source. */
final class OverwrittenSettings {
  private OverwrittenSettings() {}

  /** Returns a warning for each mirror that overwrites one of the changes. */
  static List<String> of(ClusterOptions cluster, List<String> topics, List<AlterConfigOp> changes)
      throws InterruptedException {
    List<String> keys =
        changes.stream().map(it -> it.configEntry().name()).filter(TopicKeys::isCopied).toList();
    if (keys.isEmpty()) {
      return List.of();
    }
    Map<String, String> mirrors = OptionalDetails.mirrorsByCopy(cluster);
    Map<String, List<String>> copies =
        topics.stream()
            .filter(mirrors::containsKey)
            .collect(Collectors.groupingBy(mirrors::get, TreeMap::new, Collectors.toList()));
    return copies.entrySet().stream()
        .map(it ->
            "mirror %s copies %s, and will overwrite %s; make this change on the source"
                .formatted(it.getKey(), describe(it.getValue()), String.join(", ", keys)))
        .toList();
  }

  private static String describe(List<String> topics) {
    return topics.size() == 1 ? "topic " + topics.getFirst() : topics.size() + " of these topics";
  }
}
