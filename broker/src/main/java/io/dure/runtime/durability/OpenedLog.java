package io.dure.runtime.durability;

import io.dure.base.PartitionId;
import io.dure.durability.Completeness;
import io.dure.durability.Evidence;
import io.dure.durability.Verdict;
import io.dure.log.PartitionLog;
import java.util.Optional;

/** A log that {@link LogOpener} has opened, with the evidence of whether it is complete. */
public record OpenedLog(PartitionId id, String folder, PartitionLog log, Evidence evidence) {
  public Verdict verdict() {
    return Completeness.of(evidence).verdict();
  }

  /** See {@link Completeness#loss}. */
  public Optional<String> loss() {
    return Completeness.loss(evidence);
  }
}
