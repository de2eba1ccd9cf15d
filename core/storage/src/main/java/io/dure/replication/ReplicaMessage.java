package io.dure.replication;

import io.dure.codec.Id;
import io.dure.log.format.BatchSpan;
import io.dure.log.format.EpochHistory;
import java.nio.ByteBuffer;

/**
 * A message between the replicas of one log. Every message carries its epoch, and messages of older
 * epochs are ignored.
 */
public sealed interface ReplicaMessage {
  ByteBuffer NO_PRODUCERS = ByteBuffer.allocate(0).asReadOnlyBuffer();

  int epoch();

  /**
   * Follower to leader: requests a Begin, because the follower knows the epoch but has not received
   * one. The leader of an earlier epoch resigns when it receives this message.
   */
  @Id(1)
  record Follow(int epoch) implements ReplicaMessage {}

  /**
   * Leader to follower: the epochs, start offset and end offset of the leader's log. The follower
   * truncates the records that this log never had, responds with {@link Began}, and joins the epoch
   * once it has stored all of this log durably. The log contains at least everything that this
   * follower has acknowledged in the epoch, so joining also restores completeness for a follower
   * whose disk has lost data.
   *
   * @param startLog the leader's log as of this message
   */
  @Id(2)
  record Begin(int epoch, EpochHistory startLog) implements ReplicaMessage {}

  /**
   * Leader to follower: according to the leader, the follower has joined this epoch and has
   * acknowledged everything below {@code end}. A follower whose log ends earlier has lost records.
   */
  @Id(3)
  record LeaderRecordedEnd(int epoch, long end) implements ReplicaMessage {}

  /**
   * Follower to leader: the follower's log is a prefix of the leader's and ends at {@code end}
   * (exclusive), where the leader resumes sending.
   */
  @Id(4)
  record Began(int epoch, long end) implements ReplicaMessage {}

  /** Leader to follower: the next records, and the high watermark. */
  @Id(5)
  record Append(int epoch, BatchSpan records, long highWatermark) implements ReplicaMessage {}

  /**
   * Leader to follower: the high watermark without records. Also the heartbeat of the metadata
   * log's leader.
   */
  @Id(6)
  record CommitAdvanced(int epoch, long highWatermark) implements ReplicaMessage {}

  /**
   * Follower to leader: everything below {@code flushedEnd} is durable on the follower.
   *
   * @param joined whether this epoch is stored as joined; the acknowledgment counts only if it is
   */
  @Id(7)
  record FollowerAck(int epoch, boolean joined, long flushedEnd) implements ReplicaMessage {}

  /**
   * Leader to follower: the follower's log cannot be continued, because it ends before the leader's
   * log starts or shares no epoch with it. The follower discards it and restarts at {@code start}
   * (inclusive). For the metadata log it must install a snapshot that ends at that offset.
   *
   * @param producers the producer state as of {@code start}. It is written and read by the hosts;
   *     the core does not use it.
   */
  @Id(8)
  record ResetLog(int epoch, long start, ByteBuffer producers) implements ReplicaMessage {
    public ResetLog(int epoch, long start) {
      this(epoch, start, NO_PRODUCERS);
    }
  }
}
