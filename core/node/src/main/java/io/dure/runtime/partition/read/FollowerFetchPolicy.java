package io.dure.runtime.partition.read;

import io.dure.base.NodeId;
import io.dure.metadata.PartitionImage;
import io.dure.runtime.partition.api.Partitions.ReadRequest;
import io.dure.runtime.partition.replica.ReplicaHost;
import java.util.Optional;

/**
 * Decides which follower may serve a consumer that is closer to it than to the leader (KIP-392).
 * Stateless; called only on the partition's event loop.
 *
 * <p>A follower serves consumers in its rack only while it is in sync and connected to the leader,
 * and only records that it knows to be committed. Otherwise it redirects them to the leader, so
 * that they do not stall. It never reports an offset that it lacks as out of range, because some
 * clients treat that error as fatal.
 */
final class FollowerFetchPolicy {
  private FollowerFetchPolicy() {}

  private static boolean isNear(ReplicaHost host, ReadRequest request) {
    return request.near().contains(host.replica().self());
  }

  /**
   * Returns true if this follower may serve the fetch, that is, it is in sync and has the requested
   * offset. Otherwise the consumer is redirected to the leader.
   */
  static boolean mayServe(ReplicaHost host, ReadRequest request) {
    PartitionImage image = host.partition().image();
    return isNear(host, request)
        && image.inSync().contains(host.replica().self())
        && host.partition().leaderReachable()
        && (request.leaderEpoch() < 0 || request.leaderEpoch() == image.epoch())
        && request.offset() >= host.log().startOffset()
        && request.offset() <= host.log().endOffset();
  }

  /**
   * Returns the follower to which this leader redirects the consumer, or empty if the leader serves
   * it.
   */
  static Optional<NodeId> followerFor(ReplicaHost host, ReadRequest request) {
    if (request.near().isEmpty() || isNear(host, request)) {
      return Optional.empty();
    }
    PartitionImage image = host.partition().image();
    return image.replicas().stream()
        .filter(request.near()::contains)
        .filter(image.inSync()::contains)
        .filter(node -> host.replica().isReplicatedTo(node, request.offset()))
        .findFirst();
  }
}
