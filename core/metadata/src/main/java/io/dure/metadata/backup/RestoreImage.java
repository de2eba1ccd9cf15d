package io.dure.metadata.backup;

import io.dure.codec.Tag;
import io.dure.model.BackupStatus;
import io.dure.model.PointRef;
import io.dure.model.RestoreGap;
import io.dure.model.RestoreOptions;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * A restore into this cluster. Its progress is not stored, but derived from the logs.
 *
 * @param minProducerId every producer ID that the restored records and this cluster may have in
 *     common is below this value
 * @param notices what is not restored, or is restored differently
 * @param gaps the offsets that an operator has allowed the restore to omit
 */
public record RestoreImage(
    UUID id,
    PointRef from,
    RestoreOptions options,
    long minProducerId,
    BackupStatus.Phase phase,
    List<String> notices,
    @Tag(0) List<RestoreGap> gaps) {
  public boolean isRunning() {
    return phase == BackupStatus.Phase.RUNNING;
  }

  public RestoreImage in(BackupStatus.Phase next) {
    return new RestoreImage(id, from, options, minProducerId, next, notices, gaps);
  }

  /** Returns this restore with further accepted gaps, and the notices that concern them. */
  public RestoreImage accepting(List<RestoreGap> moreGaps, List<String> moreNotices) {
    return new RestoreImage(
        id,
        from,
        options,
        minProducerId,
        phase,
        Stream.concat(notices.stream(), moreNotices.stream()).distinct().toList(),
        Stream.concat(gaps.stream(), moreGaps.stream()).distinct().toList());
  }
}
