package io.dure.durability;

import io.dure.replication.ReplicaState;
import java.util.Optional;

/**
 * Everything that is known about one replica when its log has been recovered and the journal has
 * been replayed. {@link Completeness#of} decides what it means.
 *
 * @param state the epochs that are stored for the replica
 * @param storedEnd the end (exclusive) that is stored outside the log's directory
 * @param stoppedCleanly whether the previous process closed the data directory in order
 * @param damage the damage that recovery has found in the log, in this process or an earlier one
 * @param logEnd the end (exclusive) of the log after the replay
 */
public record Evidence(
    ReplicaState state,
    long storedEnd,
    boolean stoppedCleanly,
    Optional<String> damage,
    Unflushed unflushed,
    long logEnd) {

  /** What became of the records that an earlier process acknowledged before it flushed the log. */
  public enum Unflushed {
    /** The directory has no mark, so there were none. */
    NONE,
    /** They were in the journal, and the log holds all that the journal has. */
    REPLAYED,
    /** They were in the journal, which is damaged or does not continue the log. */
    JOURNAL_DAMAGED,
    /** They were only in the page cache, and no evidence shows that it has survived. */
    MEMORY
  }
}
