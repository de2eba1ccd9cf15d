package io.dure.controller.membership;

import io.dure.base.NodeId;
import io.dure.controller.state.ControllerContext;
import io.dure.metadata.BrokerImage;
import io.dure.metadata.MetadataRecord;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Chooses the voters of the metadata quorum: one of one or two brokers, three of three or four,
 * five of five and more, in different racks where possible. Makes one change at a time, adds a
 * voter before it removes one, and never leaves the new voters without a majority in sync. A dead
 * voter is replaced after a while if another broker can take its place; the number of voters falls
 * only with the number of brokers.
 */
public final class QuorumVoterPlanner {
  private static final long VOTER_GRACE_MS = 60_000;

  private final ControllerContext context;

  /**
   * Since when each dead voter has been dead. A new controller does not know that, so the wait
   * begins anew.
   */
  private final Map<NodeId, Long> deadSinceMs = new HashMap<>();

  public QuorumVoterPlanner(ControllerContext context) {
    this.context = context;
  }

  /** Changes one voter if necessary. Called when the previous change is committed. */
  public void settled(Set<NodeId> inSync) {
    List<NodeId> voters = context.image().voters();
    watch(voters);
    Optional<List<NodeId>> next =
        voters.size() > target() ? oneFewer(voters, inSync) : oneMore(voters, inSync);
    next.filter(wanted -> hasMajority(wanted, inSync))
        .ifPresent(wanted ->
            context.append(
                List.of(new MetadataRecord.VotersChanged(wanted.stream().sorted().toList()))));
  }

  private void watch(List<NodeId> voters) {
    deadSinceMs.keySet().retainAll(voters);
    for (NodeId voter : voters) {
      if (context.image().isLive(voter)) {
        deadSinceMs.remove(voter);
      } else {
        deadSinceMs.putIfAbsent(voter, context.nowMs());
      }
    }
  }

  private int target() {
    Set<NodeId> members = new HashSet<>(context.image().voters());
    context.image().brokers().forEach(broker -> members.add(broker.node()));
    members.removeIf(node -> !isMember(node));
    return members.size() >= 5 ? 5 : members.size() >= 3 ? 3 : 1;
  }

  private boolean stays(BrokerImage broker) {
    return !context.image().isLeaving(broker.node());
  }

  /**
   * Whether the node belongs to the cluster. A voter that is not registered is a founder that has
   * not started yet, as voters cannot be unregistered.
   */
  private boolean isMember(NodeId node) {
    return context.image().broker(node).map(this::stays).orElse(true);
  }

  /** Whether the voter is a member that is live or has not been dead for long. */
  private boolean isGood(NodeId voter) {
    Long since = deadSinceMs.get(voter);
    return isMember(voter) && (since == null || context.nowMs() - since < graceMs());
  }

  /**
   * How long a dead voter keeps its vote. Another voter costs nothing, so this is shorter than the
   * grace period for replicas.
   */
  private long graceMs() {
    return Math.min(VOTER_GRACE_MS, context.settings().balance().graceMs());
  }

  private static boolean hasMajority(List<NodeId> voters, Set<NodeId> inSync) {
    return voters.stream().filter(inSync::contains).count() > voters.size() / 2;
  }

  // ---- adding a voter ----

  private Optional<List<NodeId>> oneMore(List<NodeId> voters, Set<NodeId> inSync) {
    if (voters.stream().filter(this::isGood).count() >= target()) {
      return Optional.empty();
    }
    return context.image().brokers().stream()
        .filter(broker -> broker.live() && stays(broker))
        .map(BrokerImage::node)
        .filter(node -> inSync.contains(node) && !voters.contains(node))
        .min(
            Comparator.comparingLong((NodeId node) -> sharers(node, voters))
                .thenComparing(Comparator.naturalOrder()))
        .map(added -> {
          List<NodeId> next = new ArrayList<>(voters);
          next.add(added);
          return next;
        });
  }

  /** Number of other good voters in the node's rack; 0 for a node without a rack. */
  private long sharers(NodeId node, List<NodeId> voters) {
    Optional<String> rack = rack(node);
    return rack.isEmpty()
        ? 0
        : voters.stream()
            .filter(other -> !other.equals(node) && isGood(other) && rack.equals(rack(other)))
            .count();
  }

  private Optional<String> rack(NodeId node) {
    return context.image().broker(node).flatMap(BrokerImage::rack);
  }

  // ---- removing a voter ----

  /**
   * Removes the least useful voter. This leader itself is removed only if it leaves the cluster.
   */
  private Optional<List<NodeId>> oneFewer(List<NodeId> voters, Set<NodeId> inSync) {
    return voters.stream()
        .filter(voter -> !voter.equals(context.self()) || !isMember(voter))
        .min(
            Comparator.comparing(this::isMember)
                .thenComparing(this::isGood)
                .thenComparing(inSync::contains)
                .thenComparing(voter -> -sharers(voter, voters))
                .thenComparing(Comparator.reverseOrder()))
        .map(removed -> voters.stream().filter(voter -> !voter.equals(removed)).toList());
  }
}
