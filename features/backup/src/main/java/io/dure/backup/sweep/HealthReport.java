package io.dure.backup.sweep;

import io.dure.backup.core.Gap;
import io.dure.backup.sweep.GapCheck.Finding;
import io.dure.base.TopicId;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.TopicImage;
import io.dure.model.BackupHealth;
import io.dure.model.BackupStatus;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Builds the {@link BackupHealth} of the status. */
final class HealthReport {
  /** The entries of each list, which bounds the size of the status. */
  private static final int MAX_LISTED = 100;

  private HealthReport() {}

  static BackupHealth of(
      ClusterImage image,
      List<BackupHealth.Location> locations,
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
        locations.stream().limit(MAX_LISTED).toList(),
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
}
