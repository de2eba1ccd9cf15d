package io.dure.backup.sweep;

import io.dure.backup.core.Gap;
import io.dure.backup.sweep.GapCheck.Finding;
import io.dure.base.TopicId;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.MetadataRecord.RemoteRangeChanged;
import io.dure.metadata.TopicImage;
import io.dure.metadata.backup.RemoteRange.Span;
import io.dure.model.BackupHealth;
import io.dure.model.BackupStatus;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Builds the {@link BackupHealth} of the status. */
final class HealthReport {
  /** The entries of each list, which bounds the size of the status. */
  private static final int MAX_LISTED = 100;

  private HealthReport() {}

  static BackupHealth of(
      ClusterImage image,
      String ownUrl,
      Optional<Long> checkedMs,
      Optional<BackupStatus.Problem> problem,
      List<Finding> findings,
      Set<TopicId> unfinishedPurges,
      Optional<Long> purgeSinceMs,
      int missingPoints) {
    return new BackupHealth(
        checkedMs,
        problem,
        findings.size(),
        (int) findings.stream().filter(Finding::isUnreadable).count(),
        findings.stream()
            .map(it -> damageOf(image, it))
            .sorted(
                Comparator.<BackupHealth.Damage, Boolean>comparing(it -> !it.isUnreadable())
                    .thenComparing(BackupHealth.Damage::topic)
                    .thenComparingInt(BackupHealth.Damage::partition)
                    .thenComparingLong(BackupHealth.Damage::from))
            .limit(MAX_LISTED)
            .toList(),
        otherLocations(image, ownUrl),
        Stream.concat(image.backup().purged().values().stream(), unfinishedPurges.stream())
            .distinct()
            .limit(MAX_LISTED)
            .toList(),
        purgeSinceMs,
        missingPoints);
  }

  private static BackupHealth.Damage damageOf(ClusterImage image, Finding finding) {
    Gap gap = finding.gap();
    TopicId id = gap.partition().topic();
    return new BackupHealth.Damage(
        id,
        image.topic(id).map(TopicImage::name).orElse(id.toString()),
        gap.partition().index(),
        gap.from(),
        gap.end(),
        finding.isUnreadable(),
        finding.cause());
  }

  private static List<BackupHealth.Location> otherLocations(ClusterImage image, String ownUrl) {
    Map<String, BackupHealth.Location> all = new TreeMap<>();
    for (RemoteRangeChanged each : image.backup().remote().values()) {
      Map<String, Long> bytes = new TreeMap<>();
      for (Span span : each.range().spans()) {
        if (span.from() < span.end() && !span.isCompleteAt(ownUrl)) {
          span.urls().forEach(url -> bytes.merge(url, span.estimatedBytes(), Long::sum));
        }
      }
      bytes.remove(ownUrl);
      bytes.forEach((url, size) ->
          all.merge(
              url,
              new BackupHealth.Location(url, 1, size),
              (sum, _) ->
                  new BackupHealth.Location(url, sum.partitions() + 1, sum.bytes() + size)));
    }
    return all.values().stream().limit(MAX_LISTED).toList();
  }
}
