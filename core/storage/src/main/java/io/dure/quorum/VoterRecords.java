package io.dure.quorum;

import io.dure.log.format.BatchSpan;
import java.util.List;

/**
 * Finds the voter changes among the records of the metadata log, whose encoding is opaque to the
 * quorum. Pure: the same bytes produce the same result.
 */
@FunctionalInterface
public interface VoterRecords {
  /**
   * Returns the changes in {@code records}, in offset order. The buffer's position is not changed.
   */
  List<VoterSets.Change> changesIn(BatchSpan records);
}
