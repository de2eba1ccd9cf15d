package io.dure.share.api;

import io.dure.base.Identity;
import io.dure.base.PartitionId;
import io.dure.wire.ConnectionSignals;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.apache.kafka.common.requests.ShareRequestMetadata;

/**
 * The share session of one member with this broker, as of the member's latest request. Immutable,
 * except for {@code quiet}.
 *
 * @param connection the connection of that request, whose end is the end of the session
 * @param epoch the epoch expected in the next request
 * @param partitions the partitions from which the member fetches
 * @param former the partitions from which it no longer fetches, but of which it may hold records
 * @param start the index of the partition that the next fetch visits first, modulo their number
 * @param lastUsedMs the monotonic time of that request
 * @param quiet belongs to {@code connection}
 */
record ShareSession(
    Member member,
    ConnectionSignals connection,
    int epoch,
    List<PartitionId> partitions,
    List<PartitionId> former,
    int start,
    long lastUsedMs,
    QuietPartitions quiet) {
  /** The records of partitions that were forgotten earlier are released when their locks expire. */
  private static final int MAX_FORMER_PARTITIONS = 1_000;

  /** The estimated size of an empty session with its member ID and its map entry. */
  private static final int SESSION_BYTES = 400;

  private static final int PARTITION_BYTES = 80;

  /** Identifies a session. */
  record Member(String groupId, String memberId) {}

  /** Returns a session without partitions that expects the initial epoch. */
  static ShareSession empty(Member member, ConnectionSignals connection) {
    return new ShareSession(
        member,
        connection,
        ShareRequestMetadata.INITIAL_EPOCH,
        List.of(),
        List.of(),
        0,
        0,
        new QuietPartitions());
  }

  /** Returns the session after a request that carried {@code requestEpoch}. */
  ShareSession afterRequest(ConnectionSignals from, int requestEpoch, long nowMs) {
    int next =
        requestEpoch == ShareRequestMetadata.FINAL_EPOCH
            ? epoch
            : ShareRequestMetadata.nextEpoch(requestEpoch);
    return new ShareSession(
        member,
        from,
        next,
        partitions,
        former,
        start,
        nowMs,
        Identity.same(from, connection) ? quiet : new QuietPartitions());
  }

  /** Returns the session with other partitions. A partition in both lists is forgotten. */
  ShareSession update(List<PartitionId> added, List<PartitionId> forgotten) {
    // Most requests list only partitions that the session already has, to acknowledge records.
    if (forgotten.isEmpty() && added.size() <= 8 && partitions.containsAll(added)) {
      return this;
    }
    var current = new LinkedHashSet<>(partitions);
    current.addAll(added);
    forgotten.forEach(current::remove);
    return withPartitions(current);
  }

  /** Returns the session with exactly these partitions. */
  ShareSession withPartitions(Set<PartitionId> current) {
    var dropped = new LinkedHashSet<>(former);
    dropped.addAll(partitions);
    dropped.removeIf(current::contains);
    while (dropped.size() > MAX_FORMER_PARTITIONS) {
      dropped.removeFirst();
    }
    return new ShareSession(
        member,
        connection,
        epoch,
        List.copyOf(current),
        List.copyOf(dropped),
        start,
        lastUsedMs,
        quiet);
  }

  ShareSession startingAt(int index) {
    return new ShareSession(
        member, connection, epoch, partitions, former, index, lastUsedMs, quiet);
  }

  long sizeBytes() {
    return SESSION_BYTES
        + 2L * member.groupId().length()
        + (long) PARTITION_BYTES * (partitions.size() + former.size());
  }
}
