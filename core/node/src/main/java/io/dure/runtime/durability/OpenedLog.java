package io.dure.runtime.durability;

import io.dure.base.PartitionId;
import io.dure.durability.Completeness;
import io.dure.durability.Evidence;
import io.dure.durability.Verdict;
import io.dure.log.PartitionLog;
import io.dure.runtime.storage.LogDirectory;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * A log opened by {@link LogOpener}, with the evidence of whether it is complete.
 *
 * @param unjoinedEpoch the newest epoch that the log's checksums confirm, if the stored state has
 *     not joined it
 */
public record OpenedLog(
    PartitionId id,
    String directory,
    LogDirectory files,
    PartitionLog log,
    Evidence evidence,
    OptionalInt unjoinedEpoch) {
  public Verdict verdict() {
    return Completeness.of(evidence).verdict();
  }

  /** See {@link Completeness#loss}. */
  public Optional<String> loss() {
    return Completeness.loss(evidence);
  }
}
