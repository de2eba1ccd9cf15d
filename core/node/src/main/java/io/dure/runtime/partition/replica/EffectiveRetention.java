package io.dure.runtime.partition.replica;

import io.dure.base.PartitionId;
import io.dure.log.PartitionLog;
import io.dure.log.settings.Retention;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.RetentionPause;
import io.dure.metadata.TopicImage;
import io.dure.metadata.TopicOwner;
import io.dure.metadata.TopicOwner.Action;
import io.dure.metadata.backup.RestoredTopic;
import java.util.List;
import java.util.Optional;

/**
 * Derives the retention limits of a partition from its settings, so that the next check does not
 * delete what a restore or an undeletion has brought back.
 *
 * <ul>
 *   <li>Records do not age while their topic is deleted, or during a {@link RetentionPause}.
 *   <li>A restore point can exceed the size limit. That limit protects the disks, so it applies as
 *       soon as the restored partition grows.
 * </ul>
 *
 * <p>After a restore, time retention on the disks and in the store counts no record as older than
 * the restore. The size limit waits for at most a day.
 *
 * <p>The batch that completes a restore gives each topic a retention pause, because time retention
 * would otherwise delete exactly the records for which many restores are made.
 */
final class EffectiveRetention {
  /** After this time, the size limit also applies to a restored partition that has not grown. */
  private static final long MAX_OVERSIZED_MS = 86_400_000;

  private EffectiveRetention() {}

  static Retention of(ClusterImage image, PartitionId id, PartitionLog log, long wallMs) {
    if (TopicOwner.of(image, id.topic()).forbids(Action.APPEND)) {
      return Retention.FOREVER;
    }
    Retention limits = log.settings().retention();
    Optional<TopicImage> topic = image.topic(id.topic());
    Optional<RetentionPause> pause = topic.flatMap(TopicImage::retentionPause);
    long ms =
        topic.filter(TopicImage::isDeleted).isPresent()
            ? -1
            : pause.map(it -> it.extend(limits.ms(), wallMs)).orElse(limits.ms());
    boolean mayBeOversized =
        pause.filter(it -> wallMs - it.endMs() <= MAX_OVERSIZED_MS).isPresent()
            && hasOnlyRestoredRecords(image, id, log);
    return new Retention(ms, mayBeOversized ? -1 : limits.bytes(), limits.sparedBytes());
  }

  private static boolean hasOnlyRestoredRecords(
      ClusterImage image, PartitionId id, PartitionLog log) {
    List<Long> ends =
        image.backup().restored().get(id.topic()).map(RestoredTopic::ends).orElse(List.of());
    // The restore has appended one marker for each producer with an open transaction.
    return id.index() < ends.size()
        && log.endOffset() <= ends.get(id.index()) + log.producers().entries();
  }
}
