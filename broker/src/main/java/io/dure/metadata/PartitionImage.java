package io.dure.metadata;

import io.dure.base.Incarnation;
import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * One partition according to the metadata log.
 *
 * <p>Its replicas change from one epoch to the next and never within one, so that an election knows
 * whose answers it needs. Replicas of the {@code target} that do not vote yet are learners. Voting
 * sets of earlier epochs are kept until a later epoch is known to be open: until then one of them
 * may have committed something that only its own replicas hold, so elections need their answers,
 * too.
 *
 * @param replicas the voters of {@code epoch}, in preference order; the first is the preferred
 *     leader
 * @param commitQuorum how many of them commit a record in {@code epoch}; 0 before the first epoch
 * @param epoch the newest appointed epoch, -1 before the first
 * @param leader empty before the first appointment, and while a dead leader is not replaced
 * @param leaderIncarnation {@link Incarnation#NONE} while there is no leader
 * @param inSync the members in sync with the leader, learners included
 * @param earlier voting sets of earlier epochs that still count in elections; never the one of
 *     {@code epoch}
 * @param target the replicas that are to replace the present ones; empty if none are
 * @param placedByHand whether an operator chose the replicas, or the target
 * @param askedCopies the requested replication factor, if there are too few brokers for it; 0: no
 *     replica is missing
 * @param logStart the offset below which everything was deleted when {@code epoch} began. Elections
 *     learn it as they learn what is committed, so a replica that has missed the deletion brings
 *     nothing back
 */
public record PartitionImage(
    PartitionId id,
    List<NodeId> replicas,
    int commitQuorum,
    int epoch,
    Optional<NodeId> leader,
    Incarnation leaderIncarnation,
    Set<NodeId> inSync,
    List<VotingSet> earlier,
    List<NodeId> target,
    boolean placedByHand,
    int askedCopies,
    long logStart) {
  public PartitionImage {
    replicas = List.copyOf(replicas);
    inSync = Set.copyOf(inSync);
    earlier = List.copyOf(earlier);
    target = List.copyOf(target);
  }

  /** A new partition, without a leader. */
  static PartitionImage created(PartitionId id, List<NodeId> replicas) {
    return new PartitionImage(
        id,
        replicas,
        0,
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

  /** The replica that leads whenever it can. */
  public NodeId preferredLeader() {
    return replicas.getFirst();
  }

  public VotingSet votingSet() {
    return new VotingSet(replicas, commitQuorum);
  }

  /** All voting sets of which an election needs enough answers. */
  public List<VotingSet> votingSets() {
    if (earlier.isEmpty()) {
      return List.of(votingSet());
    }
    List<VotingSet> all = new ArrayList<>(earlier);
    all.add(votingSet());
    return all;
  }

  /**
   * Whether the node is one of the {@link #learners}. Called for each batch that is sent to a
   * follower, so it makes no list.
   */
  public boolean isLearner(NodeId node) {
    return target.contains(node) && !replicas.contains(node);
  }

  /** The nodes that copy the log but do not vote. */
  public List<NodeId> learners() {
    return target.isEmpty()
        ? target
        : target.stream().filter(node -> !replicas.contains(node)).toList();
  }

  /** All nodes with a replica: the wanted ones first, then those that still have to stay. */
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
        || earlier.stream().anyMatch(set -> set.contains(node));
  }

  /** The members that the change under way adds; empty if there is none. */
  public List<NodeId> adding() {
    if (!target.isEmpty()) {
      return learners();
    }
    if (earlier.isEmpty()) {
      return List.of();
    }
    VotingSet before = earlier.getLast();
    return replicas.stream().filter(node -> !before.contains(node)).toList();
  }

  /** The members that the change under way removes. */
  public List<NodeId> removing() {
    List<NodeId> wanted = target.isEmpty() ? replicas : target;
    return members().stream().filter(node -> !wanted.contains(node)).toList();
  }

  /**
   * Whether a change of replicas is under way: there is a target, or old replicas still have to
   * stay.
   */
  public boolean isChanging() {
    return !target.isEmpty() || !adding().isEmpty() || !removing().isEmpty();
  }

  /** The partition with a new leader, which is the only replica known to be in sync. */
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
        newEpoch,
        Optional.of(newLeader),
        incarnation,
        Set.of(newLeader),
        before,
        target.equals(newVotingSet.replicas()) ? List.of() : target,
        placedByHand,
        askedCopies,
        newLogStart);
  }

  PartitionImage leaderless() {
    return new PartitionImage(
        id,
        replicas,
        commitQuorum,
        epoch,
        Optional.empty(),
        Incarnation.NONE,
        inSync,
        earlier,
        target,
        placedByHand,
        askedCopies,
        logStart);
  }

  PartitionImage withInSync(Set<NodeId> nodes) {
    return new PartitionImage(
        id,
        replicas,
        commitQuorum,
        epoch,
        leader,
        leaderIncarnation,
        nodes,
        earlier,
        target,
        placedByHand,
        askedCopies,
        logStart);
  }

  PartitionImage withTarget(List<NodeId> wanted) {
    List<NodeId> other = wanted.equals(replicas) ? List.of() : wanted;
    return new PartitionImage(
        id,
        replicas,
        commitQuorum,
        epoch,
        leader,
        leaderIncarnation,
        inSync,
        earlier,
        other,
        placedByHand,
        askedCopies,
        logStart);
  }

  PartitionImage withPlacedByHand(boolean byHand) {
    return new PartitionImage(
        id,
        replicas,
        commitQuorum,
        epoch,
        leader,
        leaderIncarnation,
        inSync,
        earlier,
        target,
        byHand,
        askedCopies,
        logStart);
  }

  PartitionImage withAskedCopies(int copies) {
    return new PartitionImage(
        id,
        replicas,
        commitQuorum,
        epoch,
        leader,
        leaderIncarnation,
        inSync,
        earlier,
        target,
        placedByHand,
        copies,
        logStart);
  }

  /**
   * The partition with its epoch open: a quorum of the present replicas holds everything that
   * earlier voting sets have committed.
   */
  PartitionImage opened() {
    return new PartitionImage(
        id,
        replicas,
        commitQuorum,
        epoch,
        leader,
        leaderIncarnation,
        inSync,
        List.of(),
        target,
        placedByHand,
        askedCopies,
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
    if (placedByHand) {
      records.add(new MetadataRecord.PlacedByHand(id, true));
    }
    if (askedCopies > 0) {
      records.add(new MetadataRecord.ReplicationFactorRequested(id, askedCopies));
    }
  }

  /** Each earlier voting set had its own epoch; which one it was no longer matters. */
  private void addEpochs(List<MetadataRecord> records) {
    int before = epoch - earlier.size();
    for (VotingSet set : earlier) {
      records.add(
          new MetadataRecord.LeaderAppointed(
              id,
              before++,
              set.replicas().getFirst(),
              Incarnation.NONE,
              set.replicas(),
              set.commitQuorum()));
    }
    // A lost leader is not in the image; the preferred one takes its place in this record.
    records.add(
        new MetadataRecord.LeaderAppointed(
            id,
            epoch,
            leader.orElse(preferredLeader()),
            leaderIncarnation,
            replicas,
            commitQuorum,
            logStart));
    if (!inSync.equals(leader.map(Set::of).orElse(Set.of(preferredLeader())))) {
      records.add(new MetadataRecord.InSyncChanged(id, epoch, inSync));
    }
    if (leader.isEmpty()) {
      records.add(new MetadataRecord.LeaderLost(id, epoch));
    }
  }
}
