package io.dure.backup.sweep;

import io.dure.backup.format.RestorePoint;
import io.dure.backup.host.BackupServices;
import io.dure.base.PartitionId;
import io.dure.base.TopicId;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.TopicImage;
import io.dure.metadata.backup.BackupImage;
import io.dure.metadata.backup.RemoteRange;
import io.dure.metadata.backup.RemoteRange.Span;
import io.dure.metadata.backup.RestoreImage;
import io.dure.model.BackupHealth;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The other backups without which the cluster could not serve its records, or could not be restored
 * from its newest point.
 */
public final class NeededLocations {
  /** The metadata has the source of only the most recent restore. */
  private static final String EARLIER_SOURCE = "(the source of an earlier restore)";

  /** The bytes that are left to copy, by location and partition. */
  private final Map<String, Map<PartitionId, Long>> needs = new TreeMap<>();

  private NeededLocations() {}

  /** Returns the URLs of the other backups from which tiered records are read now. */
  public static Set<String> ofSpans(BackupImage backup, String ownUrl) {
    return backup.remote().values().stream()
        .flatMap(it -> withRecords(it.range()))
        .flatMap(it -> it.urls().stream())
        .filter(it -> !it.equals(ownUrl))
        .collect(Collectors.toCollection(TreeSet::new));
  }

  /**
   * @param newest the newest point in the cluster's own backup, if one is known
   */
  static List<BackupHealth.Location> of(BackupServices services, Optional<RestorePoint> newest) {
    ClusterImage image = services.image();
    var all = new NeededLocations();
    image
        .backup()
        .remote()
        .values()
        .forEach(it -> all.addSpans(it.partition(), it.range(), Span::estimatedBytes));
    newest.ifPresent(it -> it.ranges().forEach((id, range) -> all.addSpans(id, range, _ -> 0)));
    image
        .backup()
        .restore()
        .ifPresent(restore -> {
          Set<TopicId> stored = newest.map(it -> it.lastPoints().keySet()).orElse(Set.of());
          services.backedUpTopics(image).stream()
              .filter(it -> !it.isDeleted() && !stored.contains(it.id()))
              .forEach(it -> all.addSource(it, image.backup(), restore));
        });
    image.backup().runningRestore().ifPresent(it -> all.partitionsAt(it.from().url()));
    services.ownUrl().ifPresent(all.needs::remove);
    return all.needs.entrySet().stream()
        .map(it ->
            new BackupHealth.Location(
                it.getKey(),
                it.getValue().size(),
                it.getValue().values().stream().reduce(0L, Long::sum)))
        .toList();
  }

  private static Stream<Span> withRecords(RemoteRange range) {
    return range.spans().stream().filter(it -> it.from() < it.end());
  }

  private Map<PartitionId, Long> partitionsAt(String url) {
    return needs.computeIfAbsent(url, _ -> new HashMap<>());
  }

  private void addSpans(PartitionId id, RemoteRange range, ToLongFunction<Span> bytes) {
    for (Span span : withRecords(range).toList()) {
      span.urls().forEach(url -> partitionsAt(url).merge(id, bytes.applyAsLong(span), Long::sum));
    }
  }

  private void addSource(TopicImage topic, BackupImage backup, RestoreImage last) {
    backup
        .restored()
        .get(topic.id())
        .map(it -> it.restore().equals(last.id()) ? last.from().url() : EARLIER_SOURCE)
        .map(this::partitionsAt)
        .ifPresent(needed -> topic.partitions().forEach(it -> needed.putIfAbsent(it.id(), 0L)));
  }
}
