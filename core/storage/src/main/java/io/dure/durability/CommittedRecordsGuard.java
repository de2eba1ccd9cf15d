package io.dure.durability;

import io.dure.log.format.EpochHistory;
import io.dure.replication.Replica;
import io.dure.replication.ReplicaMessage;
import java.util.Optional;

/**
 * Detects a leader that lacks records that this replica knows to be committed. This happens only
 * after an unclean election, or after faults that no check has detected. This replica may then have
 * the last copy of those records, so it must not truncate them silently. Stateless.
 *
 * <p>A voter logs an error and, except for the metadata log, sets its directory aside, which {@code
 * kafka-dump-log.sh} can read.
 */
public final class CommittedRecordsGuard {
  private CommittedRecordsGuard() {}

  /**
   * Describes the committed records that the sender of {@code message} lacks; empty if it lacks
   * none, or if the message does not make the replica compare its log.
   *
   * @param storedEnd the offset (exclusive) that was stored as durable and committed; 1 only
   *     indicates that the log has had records
   */
  public static Optional<String> violation(
      ReplicaMessage message, Replica replica, long storedEnd) {
    EpochHistory own = replica.history();
    if (!(message instanceof ReplicaMessage.Begin(int epoch, EpochHistory leaders))
        || epoch < replica.epoch()
        || epoch <= Math.max(own.lastEpoch(), replica.state().joinedEpoch())) {
      return Optional.empty();
    }
    long committed =
        Math.min(own.end(), Math.max(replica.highWatermark(), storedEnd > 1 ? storedEnd : 0));
    boolean comparable = committed > Math.max(own.start(), leaders.start());
    if (!comparable || own.epochAt(committed - 1) == leaders.epochAt(committed - 1)) {
      return Optional.empty();
    }
    return Optional.of(
        "the leader of epoch %d lacks the committed records at offsets %d to %d"
            .formatted(epoch, own.commonEndWith(leaders), committed - 1));
  }
}
