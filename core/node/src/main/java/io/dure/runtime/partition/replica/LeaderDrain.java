package io.dure.runtime.partition.replica;

/**
 * A leader's wait, in a planned election, until its log is committed. The leader accepts the fence
 * only afterward. It would otherwise have to fail appends that its successor already has, and a
 * producer without idempotence would repeat them. New writes wait in their queue meanwhile, and the
 * controller fences the other replicas after the leader.
 *
 * @param epoch the epoch of the fence
 * @param endOffset the log end offset (exclusive) when the fence arrived
 * @param sinceMs the monotonic time at which it arrived
 */
record LeaderDrain(int epoch, long endOffset, long sinceMs) {
  /** A leader that cannot commit within this time may need the election in order to commit. */
  static final long MAX_WAIT_MS = 3_000;

  /** Returns the drain after a further fence, which does not extend the wait. */
  LeaderDrain withEpochAtLeast(int other) {
    return new LeaderDrain(Math.max(epoch, other), endOffset, sinceMs);
  }

  boolean isOver(PartitionState partition, long nowMs) {
    return partition.highWatermark() >= endOffset
        || !partition.leads()
        || !partition.reachesCommitQuorum()
        || nowMs - sinceMs >= MAX_WAIT_MS;
  }
}
