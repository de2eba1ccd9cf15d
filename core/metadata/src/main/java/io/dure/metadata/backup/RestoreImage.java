package io.dure.metadata.backup;

import io.dure.model.BackupStatus;
import io.dure.model.PointRef;
import io.dure.model.RestoreOptions;
import java.util.List;
import java.util.UUID;

/**
 * A restore into this cluster. Its progress is not stored, but derived from the logs.
 *
 * @param minProducerId every producer ID that the restored records and this cluster may have in
 *     common is below this value
 * @param notices what is not restored, or is restored differently
 */
public record RestoreImage(
    UUID id,
    PointRef from,
    RestoreOptions options,
    long minProducerId,
    BackupStatus.Phase phase,
    List<String> notices) {
  public boolean isRunning() {
    return phase == BackupStatus.Phase.RUNNING;
  }

  public RestoreImage in(BackupStatus.Phase next) {
    return new RestoreImage(id, from, options, minProducerId, next, notices);
  }
}
