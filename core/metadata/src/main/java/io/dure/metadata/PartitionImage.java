package io.dure.metadata;

import io.dure.base.Incarnation;
import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The state of one partition in the metadata log.
 *
 * <p>Its replicas change only between epochs, never within an epoch, so that an election knows
 * which responses it needs. Replicas of the {@code target} that do not vote yet are learners.
 * Voting sets of earlier epochs are kept until a later epoch is known to be open: until then, one
 * of them may have committed records that only its own replicas have, so elections need their
 * responses too.
 *
 * @param replicas the replicas of {@code epoch}, in preference order; the first is the preferred
 *     leader
 * @param commitQuorum the number of voters required to commit a record in {@code epoch}; 0 before
 *     the first epoch
 * @param soleVoter see {@link VotingSet}; empty if all replicas vote
 * @param epoch the newest appointed epoch, -1 before the first
 * @param leader empty before the first appointment, and until a failed leader is replaced
 * @param leaderIncarnation {@link Incarnation#NONE} while there is no leader
 * @param reportedInSync the members in sync with the leader, including those that do not vote
 * @param earlier the voting sets of earlier epochs that still count in elections; never the set of
 *     {@code epoch}
 * @param target the replicas that will replace the current replicas; empty if there is no such
 *     change
 * @param manuallyAssigned whether an operator assigned the replicas or the target
 * @param requestedReplicationFactor the requested replication factor, if there are too few brokers
 *     for it; 0 if no replica is missing
 * @param logStart the log start offset when {@code epoch} started. Elections determine it in the
 *     same way as the committed records, so a replica that missed a deletion does not restore
 *     deleted records
 */
public record PartitionImage(
    PartitionId id,
    List<NodeId> replicas,
    int commitQuorum,
    Optional<NodeId> soleVoter,
    int epoch,
    Optional<NodeId> leader,
    Incarnation leaderIncarnation,
    Set<NodeId> reportedInSync,
    List<VotingSet> earlier,
    List<NodeId> target,
    boolean manuallyAssigned,
    int requestedReplicationFactor,
    long logStart) {
  public PartitionImage {
    replicas = List.copyOf(replicas);
    reportedInSync = Set.copyOf(reportedInSync);
    earlier = List.copyOf(earlier);
    target = List.copyOf(target);
  }

  /** Returns a new partition without a leader. */
  static PartitionImage created(PartitionId id, List<NodeId> replicas) {
    return new PartitionImage(
        id,
        replicas,
        0,
        Optional.empty(),
        -1,
        Optional.empty(),
        Incarnation.NONE,
        Set.of(),
        List.of(),
        List.of(),
        false,
        0,
        0);
  }

  /** Returns the preferred leader, unless {@link ClusterImage#preferredLeader} overrides it. */
  public NodeId firstReplica() {
    return replicas.getFirst();
  }

  public VotingSet votingSet() {
    return new VotingSet(replicas, commitQuorum, soleVoter);
  }

  /** Returns the replicas that vote in {@code epoch}. */
  public List<NodeId> voters() {
    return soleVoter.map(List::of).orElse(replicas);
  }

  /**
   * Returns the ISR. A suspended replica joins it only when it could replace the other one, because
   * tools stop that broker as soon as the ISR is complete.
   */
  public Set<NodeId> inSync() {
    if (soleVoter.isEmpty() && earlier.isEmpty()) {
      return reportedInSync;
    }
    Set<NodeId> nodes = new HashSet<>(reportedInSync);
    for (VotingSet set : votingSets()) {
      nodes.removeIf(it ->
          set.replicas().contains(it) && !set.contains(it) && !leader.equals(Optional.of(it)));
    }
    return nodes;
  }

  /**
   * Returns whether a change of the voting set must complete before another begins. The return of a
   * suspended replica need not, because its broker may be lost meanwhile.
   */
  public boolean isSwitching() {
    return !earlier.isEmpty()
        && earlier.stream()
            .anyMatch(set -> replicas.size() != 2 || !set.replicas().equals(replicas));
  }

  /**
   * Returns whether there is a target whose replicas are all live and in sync, so that its epoch
   * would open without delay.
   */
  public boolean isTargetReady(ClusterImage image) {
    return !target.isEmpty()
        && reportedInSync.containsAll(target)
        && target.stream().allMatch(image::isLive);
  }

  /** Returns all voting sets from which an election needs enough responses. */
  public List<VotingSet> votingSets() {
    if (earlier.isEmpty()) {
      return List.of(votingSet());
    }
    List<VotingSet> all = new ArrayList<>(earlier);
    all.add(votingSet());
    return all;
  }

  /**
   * Returns whether the node is one of the {@link #learners}. Called for each batch that is sent to
   * a follower, so it does not allocate a list.
   */
  public boolean isLearner(NodeId node) {
    return target.contains(node) && !replicas.contains(node);
  }

  /** Returns the new replicas of the target, which replicate the log but do not vote. */
  public List<NodeId> learners() {
    return target.isEmpty()
        ? target
        : target.stream().filter(node -> !replicas.contains(node)).toList();
  }

  /**
   * Returns all nodes with a replica: the target replicas first, then the replicas that cannot be
   * removed yet.
   */
  public List<NodeId> members() {
    if (target.isEmpty() && earlier.isEmpty()) {
      return replicas;
    }
    Set<NodeId> all = new LinkedHashSet<>(target);
    all.addAll(replicas);
    earlier.forEach(set -> all.addAll(set.replicas()));
    return List.copyOf(all);
  }

  public boolean hasMember(NodeId node) {
    return replicas.contains(node)
        || target.contains(node)
        || earlier.stream().anyMatch(set -> set.replicas().contains(node));
  }

  /**
   * Returns the members that the reassignment in progress adds; empty if no reassignment is in
   * progress.
   */
  public List<NodeId> adding() {
    if (!target.isEmpty()) {
      return learners();
    }
    if (earlier.isEmpty()) {
      return List.of();
    }
    List<NodeId> before = earlier.getLast().replicas();
    return replicas.stream().filter(node -> !before.contains(node)).toList();
  }

  /** Returns the members that the reassignment in progress removes. */
  public List<NodeId> removing() {
    List<NodeId> wanted = target.isEmpty() ? replicas : target;
    return members().stream().filter(node -> !wanted.contains(node)).toList();
  }

  /**
   * Returns whether a replica change is in progress: there is a target, or old replicas cannot be
   * removed yet.
   */
  public boolean isChanging() {
    return !target.isEmpty() || !adding().isEmpty() || !removing().isEmpty();
  }

  /** Returns the partition with a new leader, which is the only replica known to be in sync. */
  PartitionImage ledBy(
      NodeId newLeader,
      Incarnation incarnation,
      int newEpoch,
      VotingSet newVotingSet,
      long newLogStart) {
    List<VotingSet> before = new ArrayList<>(epoch < 0 ? List.of() : votingSets());
    before.removeIf(newVotingSet::equals);
    return new PartitionImage(
        id,
        newVotingSet.replicas(),
        newVotingSet.commitQuorum(),
        newVotingSet.soleVoter(),
        newEpoch,
        Optional.of(newLeader),
        incarnation,
        Set.of(newLeader),
        before,
        target.equals(newVotingSet.replicas()) ? List.of() : target,
        manuallyAssigned,
        requestedReplicationFactor,
        newLogStart);
  }

  PartitionImage leaderless() {
    return new PartitionImage(
        id,
        replicas,
        commitQuorum,
        soleVoter,
        epoch,
        Optional.empty(),
        Incarnation.NONE,
        reportedInSync,
        earlier,
        target,
        manuallyAssigned,
        requestedReplicationFactor,
        logStart);
  }

  PartitionImage withInSync(Set<NodeId> nodes) {
    return new PartitionImage(
        id,
        replicas,
        commitQuorum,
        soleVoter,
        epoch,
        leader,
        leaderIncarnation,
        nodes,
        earlier,
        target,
        manuallyAssigned,
        requestedReplicationFactor,
        logStart);
  }

  PartitionImage withTarget(List<NodeId> wanted) {
    List<NodeId> other = wanted.equals(replicas) ? List.of() : wanted;
    return new PartitionImage(
        id,
        replicas,
        commitQuorum,
        soleVoter,
        epoch,
        leader,
        leaderIncarnation,
        reportedInSync,
        earlier,
        other,
        manuallyAssigned,
        requestedReplicationFactor,
        logStart);
  }

  PartitionImage withManuallyAssigned(boolean manual) {
    return new PartitionImage(
        id,
        replicas,
        commitQuorum,
        soleVoter,
        epoch,
        leader,
        leaderIncarnation,
        reportedInSync,
        earlier,
        target,
        manual,
        requestedReplicationFactor,
        logStart);
  }

  PartitionImage withRequestedReplicationFactor(int replicationFactor) {
    return new PartitionImage(
        id,
        replicas,
        commitQuorum,
        soleVoter,
        epoch,
        leader,
        leaderIncarnation,
        reportedInSync,
        earlier,
        target,
        manuallyAssigned,
        replicationFactor,
        logStart);
  }

  /**
   * Returns the partition with its epoch open: a quorum of the current replicas has everything that
   * earlier voting sets committed.
   */
  PartitionImage opened() {
    return new PartitionImage(
        id,
        replicas,
        commitQuorum,
        soleVoter,
        epoch,
        leader,
        leaderIncarnation,
        reportedInSync,
        List.of(),
        target,
        manuallyAssigned,
        requestedReplicationFactor,
        logStart);
  }

  /** Appends the records that create this partition. */
  void addRecords(List<MetadataRecord> records) {
    VotingSet first = earlier.isEmpty() ? votingSet() : earlier.getFirst();
    records.add(new MetadataRecord.PartitionCreated(id, first.replicas()));
    if (epoch >= 0) {
      addEpochs(records);
    }
    if (!target.isEmpty()) {
      records.add(new MetadataRecord.TargetSet(id, target));
    }
    if (manuallyAssigned) {
      records.add(new MetadataRecord.ManuallyAssigned(id, true));
    }
    if (requestedReplicationFactor > 0) {
      records.add(new MetadataRecord.ReplicationFactorRequested(id, requestedReplicationFactor));
    }
  }

  /**
   * Appends the appointments. Each earlier voting set had its own epoch, whose exact number no
   * longer matters.
   */
  private void addEpochs(List<MetadataRecord> records) {
    int before = epoch - earlier.size();
    for (VotingSet set : earlier) {
      records.add(
          new MetadataRecord.LeaderAppointed(
              id,
              before++,
              set.voters().getFirst(),
              Incarnation.NONE,
              set.replicas(),
              set.commitQuorum()));
    }
    // A lost leader is not in the image; the first voter takes its place in this record.
    NodeId appointed = leader.orElse(voters().getFirst());
    records.add(
        new MetadataRecord.LeaderAppointed(
            id, epoch, appointed, leaderIncarnation, replicas, commitQuorum, logStart));
    if (!reportedInSync.equals(Set.of(appointed))) {
      records.add(new MetadataRecord.InSyncChanged(id, epoch, reportedInSync));
    }
    if (leader.isEmpty()) {
      records.add(new MetadataRecord.LeaderLost(id, epoch));
    }
  }
}
