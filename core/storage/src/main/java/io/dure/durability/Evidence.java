package io.dure.durability;

import io.dure.replication.ReplicaState;
import java.util.Optional;

/**
 * Everything that is known about one replica after log recovery and journal replay. {@link
 * Completeness#of} interprets it.
 *
 * @param state the epochs that are stored for the replica
 * @param storedEnd the end offset (exclusive) that is stored outside the log's directory
 * @param stoppedCleanly whether the previous process closed the data directory cleanly
 * @param damage the damage that recovery has found in the log, in this process or an earlier one
 * @param logEnd the log end offset (exclusive) after the replay
 */
public record Evidence(
    ReplicaState state,
    long storedEnd,
    boolean stoppedCleanly,
    Optional<String> damage,
    Unflushed unflushed,
    long logEnd) {

  /** The state of the records that an earlier process acknowledged before it flushed the log. */
  public enum Unflushed {
    /** The directory has no mark, so there were no such records. */
    NONE,
    /** The records were in the journal, and the log contains everything that the journal has. */
    REPLAYED,
    /** The records were in the journal, which is damaged or does not continue the log. */
    JOURNAL_DAMAGED,
    /** The records were only in the page cache, and there is no evidence that it has survived. */
    MEMORY
  }
}
