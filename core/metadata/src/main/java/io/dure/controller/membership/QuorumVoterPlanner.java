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
 * Chooses the voters of the metadata quorum: one voter for one or two brokers, three for three or
 * four, and five for five or more, in different racks where possible. Makes one change at a time,
 * adds a voter before it removes one, and never leaves the new voter set without an in-sync
 * majority. An offline voter is replaced after a grace period if another broker is available; the
 * number of voters depends only on the members and their racks, not on which of them are live.
 *
 * <p>No rack keeps a majority of the voters if the brokers are in at least three racks. A cluster
 * has three voters instead of five if that is the only way to achieve this.
 *
 * <p>A cluster that grows from one voter to three briefly has two, and needs both.
 */
public final class QuorumVoterPlanner {
  private static final long VOTER_GRACE_MS = 60_000;

  private final ControllerContext context;

  /**
   * The time at which each offline voter went offline. A new controller does not know these times,
   * so the grace period restarts.
   */
  private final Map<NodeId, Long> deadSinceMs = new HashMap<>();

  public QuorumVoterPlanner(ControllerContext context) {
    this.context = context;
  }

  /** Changes one voter if necessary. Called when the previous change is committed. */
  public void onQuorumSettled(Set<NodeId> inSync) {
    List<NodeId> voters = context.image().voters();
    trackOfflineVoters(voters);
    Optional<List<NodeId>> next =
        voters.size() > target()
            ? withVoterRemoved(voters, inSync)
            : withVoterAdded(voters, inSync);
    next.filter(wanted -> hasMajority(wanted, inSync))
        .ifPresent(wanted ->
            context.append(
                List.of(new MetadataRecord.VotersChanged(wanted.stream().sorted().toList()))));
  }

  private void trackOfflineVoters(List<NodeId> voters) {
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
    return members.size() >= 5 && !racksRequireThreeVoters(members)
        ? 5
        : members.size() >= 3 ? 3 : 1;
  }

  /** Returns whether one rack would hold a majority of any five voters, but not of three. */
  private boolean racksRequireThreeVoters(Set<NodeId> members) {
    Map<String, Integer> sizes = new HashMap<>();
    members.forEach(node -> rack(node).ifPresent(rack -> sizes.merge(rack, 1, Integer::sum)));
    int beyondTwoPerRack = sizes.values().stream().mapToInt(size -> Math.max(0, size - 2)).sum();
    return sizes.size() >= 3 && members.size() - beyondTwoPerRack < 5;
  }

  private boolean isStaying(BrokerImage broker) {
    return !context.image().isLeaving(broker.node());
  }

  /**
   * Returns whether the node belongs to the cluster. An unregistered voter is an initial voter that
   * has not started yet, because voters cannot be unregistered.
   */
  private boolean isMember(NodeId node) {
    return context.image().broker(node).map(this::isStaying).orElse(true);
  }

  /** Returns whether the voter is a member that is live or still within its grace period. */
  private boolean isHealthy(NodeId voter) {
    Long since = deadSinceMs.get(voter);
    return isMember(voter) && (since == null || context.nowMs() - since < graceMs());
  }

  /**
   * Returns how long an offline voter remains a voter. Adding a voter is cheap, so this is shorter
   * than the grace period for replicas.
   */
  private long graceMs() {
    return Math.min(VOTER_GRACE_MS, context.settings().balance().graceMs());
  }

  private static boolean hasMajority(List<NodeId> voters, Set<NodeId> inSync) {
    return voters.stream().filter(inSync::contains).count() > voters.size() / 2;
  }

  // ---- adding a voter ----

  private Optional<List<NodeId>> withVoterAdded(List<NodeId> voters, Set<NodeId> inSync) {
    boolean isVoterMissing = voters.stream().filter(this::isHealthy).count() < target();
    return context.image().brokers().stream()
        .filter(broker -> broker.live() && isStaying(broker))
        .map(BrokerImage::node)
        .filter(node -> inSync.contains(node) && !voters.contains(node))
        .filter(node -> isVoterMissing || relievesMajorityRack(node, voters, inSync))
        .min(
            Comparator.comparingLong((NodeId node) -> votersInSameRack(node, voters))
                .thenComparing(Comparator.naturalOrder()))
        .map(added -> {
          List<NodeId> next = new ArrayList<>(voters);
          next.add(added);
          return next;
        });
  }

  /**
   * Returns whether the node can take the place of a voter in a rack that holds a majority, without
   * giving its own rack one. All voters must be in sync, because the removal that follows would
   * otherwise choose a lagging voter.
   */
  private boolean relievesMajorityRack(NodeId node, List<NodeId> voters, Set<NodeId> inSync) {
    int minority = voters.size() / 2;
    return inSync.containsAll(voters)
        && rack(node).isPresent()
        && votersInSameRack(node, voters) < minority
        && voters.stream().anyMatch(voter -> votersInSameRack(voter, voters) >= minority);
  }

  /** Returns the number of other healthy voters in the node's rack; 0 for a node without a rack. */
  private long votersInSameRack(NodeId node, List<NodeId> voters) {
    Optional<String> rack = rack(node);
    return rack.isEmpty()
        ? 0
        : voters.stream()
            .filter(other -> !other.equals(node) && isHealthy(other) && rack.equals(rack(other)))
            .count();
  }

  private Optional<String> rack(NodeId node) {
    return context.image().broker(node).flatMap(BrokerImage::rack);
  }

  // ---- removing a voter ----

  /**
   * Removes the least useful voter. The current leader is removed only if it is leaving the
   * cluster.
   */
  private Optional<List<NodeId>> withVoterRemoved(List<NodeId> voters, Set<NodeId> inSync) {
    return voters.stream()
        .filter(voter -> !voter.equals(context.self()) || !isMember(voter))
        .min(
            Comparator.comparing(this::isMember)
                .thenComparing(this::isHealthy)
                .thenComparing(inSync::contains)
                .thenComparing(voter -> -votersInSameRack(voter, voters))
                .thenComparing(Comparator.reverseOrder()))
        .map(removed -> voters.stream().filter(voter -> !voter.equals(removed)).toList());
  }
}
