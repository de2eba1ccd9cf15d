package io.dure.cli.topic;

import io.dure.cli.client.ClusterView;
import io.dure.cli.client.OptionalDetails;
import io.dure.cli.terminal.Plural;
import io.dure.config.Scope;
import io.dure.config.Settings;
import io.dure.config.TopicKeys;
import io.dure.text.Units;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;

/** Compares an existing topic with the one that {@code topic create --if-absent} has asked for. */
final class TopicDifferences {
  private TopicDifferences() {}

  /** Returns a warning for each given option that the topic does not have. */
  static List<String> of(Admin admin, NewTopic wanted, List<ClusterView.Partition> partitions)
      throws InterruptedException {
    Optional<Map<String, String>> settings =
        wanted.configs().isEmpty()
            ? Optional.of(Map.of())
            : OptionalDetails.topicSettings(admin, wanted.name());
    ClusterView.Partition first = partitions.getFirst();
    return of(
        wanted, partitions.size(), first.replicas().size() - first.removing().size(), settings);
  }

  /**
   * @param settings the effective settings; empty if they cannot be read
   */
  static List<String> of(
      NewTopic wanted, int partitions, int replicas, Optional<Map<String, String>> settings) {
    var differences = new ArrayList<String>();
    if (wanted.numPartitions() > 0 && wanted.numPartitions() != partitions) {
      differences.add(
          "%s, not %d".formatted(Plural.count(partitions, "partition"), wanted.numPartitions()));
    }
    int factor = wanted.replicationFactor();
    // The cluster adds a third replica to two, unless the topic sets min.insync.replicas.
    boolean hasThird =
        factor == 2
            && replicas == 3
            && !wanted.configs().containsKey(TopicKeys.MIN_INSYNC_REPLICAS.key());
    if (factor > 0 && factor != replicas && !hasThird) {
      differences.add("replication factor %d, not %d".formatted(replicas, factor));
    }
    if (settings.isEmpty()) {
      differences.add("settings that cannot be read, and that may differ");
    } else {
      wanted
          .configs()
          .forEach((key, value) -> {
            String actual = settings.get().get(key);
            if (actual == null) {
              differences.add("no setting " + key);
            } else if (!shown(key, actual).equals(shown(key, value))) {
              differences.add(
                  "%s=%s, not %s".formatted(key, shown(key, actual), shown(key, value)));
            }
          });
    }
    return differences.stream()
        .map(it -> "topic %s is unchanged and has %s".formatted(wanted.name(), it))
        .toList();
  }

  private static String shown(String key, String value) {
    return Settings.find(Scope.TOPIC, key)
        .filter(it -> it.rejection(value).isEmpty())
        .map(it -> Units.format(key, it.normalize(value)))
        .orElse(value);
  }
}
