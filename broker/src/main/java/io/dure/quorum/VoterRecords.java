package io.dure.quorum;

import io.dure.log.format.BatchSpan;
import java.util.List;

/**
 * Finds the changes of voters among the records of the metadata log, whose encoding the quorum does
 * not know. Pure: the same bytes give the same answer.
 */
@FunctionalInterface
public interface VoterRecords {
  /** The changes in {@code records}, by offset. The buffer's position does not move. */
  List<VoterSets.Change> in(BatchSpan records);
}
