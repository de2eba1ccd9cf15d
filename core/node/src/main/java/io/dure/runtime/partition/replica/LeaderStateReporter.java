package io.dure.runtime.partition.replica;

import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.metadata.PartitionImage;
import io.dure.runtime.peer.PeerMessage;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Reports this leader's ISR to the controller, and that its epoch is open. Messages may be lost, so
 * each is resent until the committed image reflects the change. Accessed only from the partition's
 * event loop.
 */
final class LeaderStateReporter {
  private static final long REPEAT_MS = 250;

  private final PartitionId id;
  private final ReplicaServices services;
  private Set<NodeId> keepingUp = Set.of();
  private Set<NodeId> inSync = Set.of();
  private Map<NodeId, Long> unreachableSinceMs = Map.of();
  private long repeatMs;

  LeaderStateReporter(PartitionId id, ReplicaServices services) {
    this.id = id;
    this.services = services;
  }

  /** Sets the replicas that are keeping up with this leader's log. */
  void keepingUp(Set<NodeId> replicas) {
    keepingUp = replicas;
  }

  void resigned() {
    keepingUp = Set.of();
    inSync = Set.of();
    unreachableSinceMs = Map.of();
  }

  /**
   * Returns the replicas that are keeping up and reachable. Record deletions wait for these
   * replicas.
   */
  Set<NodeId> inSync() {
    return inSync;
  }

  /** Reports the changes that the image does not reflect yet. */
  void report(PartitionImage image, int ledEpoch, boolean opened) {
    if (ledEpoch < 0) {
      return;
    }
    Set<NodeId> now = reported(image);
    if (!now.isEmpty() && !now.equals(image.reportedInSync())) {
      services.toController(new PeerMessage.InSync(id, ledEpoch, now));
    }
    if (opened && image.epoch() == ledEpoch && !image.earlier().isEmpty()) {
      services.toController(new PeerMessage.Opened(id, ledEpoch));
    }
  }

  /** Updates {@link #inSync} and returns the ISR that the image should contain. */
  private Set<NodeId> reported(PartitionImage image) {
    List<NodeId> members = image.members();
    if (keepingUp.equals(image.reportedInSync())) {
      keepingUp = image.reportedInSync(); // share one set instead of retaining two
    }
    inSync = keepingUp;
    Set<NodeId> reported = keepingUp;
    for (NodeId node : keepingUp) {
      // A former learner may be in the set until the core reports another change.
      boolean left = !members.contains(node);
      if (left || checkOffline(node)) {
        inSync = without(inSync, node);
        // A dead broker is already shown as out of sync. Two metadata records per partition and
        // restart would be wasteful.
        if (left || services.metadata().image().isLive(node)) {
          reported = without(reported, node);
        }
      }
    }
    return reported;
  }

  private static Set<NodeId> without(Set<NodeId> nodes, NodeId node) {
    Set<NodeId> others = new HashSet<>(nodes);
    others.remove(node);
    return others;
  }

  /**
   * Returns true if a follower has been unreachable for some time, and updates the time since which
   * it has been. Without writes, a partitioned follower still appears to be keeping up.
   */
  private boolean checkOffline(NodeId node) {
    if (services.context().peerLiveness().reachable(node)) {
      if (unreachableSinceMs.containsKey(node)) {
        unreachableSinceMs.remove(node);
      }
      return false;
    }
    long nowMs = services.context().clock().nowMs();
    if (unreachableSinceMs.isEmpty()) {
      unreachableSinceMs = new HashMap<>(2);
    }
    long sinceMs = unreachableSinceMs.computeIfAbsent(node, _ -> nowMs);
    return nowMs - sinceMs >= services.replicaSettings().inSyncSettleMs();
  }

  /** Returns true if the report must be resent now, and schedules the next resend. */
  boolean pollResendDue(long nowMs) {
    if (nowMs < repeatMs) {
      return false;
    }
    repeatMs = nowMs + REPEAT_MS;
    return true;
  }
}
