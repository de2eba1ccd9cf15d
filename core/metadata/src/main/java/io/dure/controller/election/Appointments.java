package io.dure.controller.election;

import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.controller.state.ControllerContext;
import io.dure.controller.state.Work;
import io.dure.metadata.BrokerImage;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.MetadataRecord;
import io.dure.metadata.PartitionImage;
import io.dure.metadata.TopicImage;
import io.dure.metadata.VotingSet;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/** Chooses and appoints the leader of a partition from the responses of its replicas. */
public final class Appointments {
  /**
   * How long an election for a partition with a live leader waits for more than the required
   * responses, so that the preferred replica can win.
   */
  private static final long PLANNED_WAIT_MS = 300;

  /**
   * The wait if a broker that is shutting down would win, and attract clients that it must lose.
   */
  private static final long STOPPING_WAIT_MS = 1_500;

  private final ControllerContext context;
  private final MissingReplicaWaits waits;
  private final Consumer<PartitionId> close;

  /**
   * @param close ends the election of a partition, before its appointment is appended
   */
  Appointments(ControllerContext context, MissingReplicaWaits waits, Consumer<PartitionId> close) {
    this.context = context;
    this.waits = waits;
    this.close = close;
  }

  /** Appoints the leader if there are enough responses, and returns whether it did. */
  boolean decide(PartitionElection partitionElection, PartitionImage partition) {
    context.backlog().spend(Work.ELECTION);
    FenceResponses responses = partitionElection.countedResponses(context, partition);
    if (!responses.isEnough()) {
      return decideAfterUnflushedLoss(partitionElection, partition);
    }
    if (waits.checkAndStartWait(partitionElection, partition)) {
      return false;
    }
    ElectionResult electionResult;
    Optional<NodeId> mostAdvanced = partitionElection.mostAdvancedWithLostTail(context, partition);
    if (mostAdvanced.isPresent()) {
      electionResult = ElectionResult.ledBy(mostAdvanced.get(), partition);
    } else if (partitionElection.isPlanned()
        && partitionElection.reliesOnUnverified(context, partition)) {
      // A shorter log does not prove that the rest of a longer one is uncommitted. A stuck leader
      // is replaced regardless, because its followers stay unverified until then.
      electionResult = ElectionResult.mostAdvanced(partition, responses, context::byLeadership);
    } else if (partitionElection.isPlanned()) {
      VotingSet wanted = VotingSetChanges.wanted(context, partition);
      List<NodeId> candidates = candidates(partitionElection, partition, wanted);
      FenceResponses verified = partitionElection.verifiedResponses(context, partition);
      electionResult =
          ElectionResult.planned(partition, verified, wanted, candidates, context::byLeadership);
      long waitMs =
          context.isStopping(electionResult.leader()) ? STOPPING_WAIT_MS : PLANNED_WAIT_MS;
      if (!electionResult.isDesired(wanted, candidates.getFirst())
          && mayImprove(partitionElection, responses, partition, waitMs)) {
        return false;
      }
    } else {
      List<NodeId> avoided = avoided(partitionElection, partition);
      electionResult =
          ElectionResult.unplanned(partition, responses, avoided, context::byLeadership);
      if (avoided.contains(electionResult.leader())
          && mayImprove(partitionElection, responses, partition, PLANNED_WAIT_MS)) {
        return false;
      }
    }
    close.accept(partition.id());
    BrokerImage leader = context.image().broker(electionResult.leader()).orElseThrow();
    // A deletion in the image may not be durable yet on the replicas that responded.
    long logStart = Math.max(partition.logStart(), responses.logStart());
    VotingSet voters = new SoleVoters(context).after(partitionElection, partition, electionResult);
    context.enqueue(
        appointment(partition.id(), partitionElection.epoch(), leader, voters, logStart));
    if (electionResult.isRollback(partition)) {
      context.enqueue(new MetadataRecord.TargetSet(partition.id(), partition.replicas()));
    }
    return true;
  }

  /**
   * Returns the replicas that lead only if no other can. A stuck leader that may continue alone
   * stays, because its follower is the likely cause.
   */
  private List<NodeId> avoided(PartitionElection partitionElection, PartitionImage partition) {
    List<NodeId> stuck = partitionElection.stuck();
    return !stuck.isEmpty() && new SoleVoters(context).isAllowed(partition, partition.votingSet())
        ? partition.voters().stream().filter(it -> !it.equals(stuck.getLast())).toList()
        : stuck;
  }

  /**
   * Appoints the most advanced of the responding replicas as the leader, with only those replicas
   * as voters. Returns false if no replica has responded.
   */
  boolean appointMostAdvanced(
      PartitionElection partitionElection,
      PartitionImage partition,
      Map<NodeId, FenceResponses.FenceResponse> responses) {
    Set<NodeId> left = new LinkedHashSet<>(partition.replicas());
    partition.earlier().forEach(set -> left.addAll(set.replicas()));
    left.retainAll(responses.keySet());
    Set<NodeId> candidates = new LinkedHashSet<>(left);
    candidates.addAll(responses.keySet());
    Optional<NodeId> mostAdvanced =
        candidates.stream()
            .max(
                Comparator.comparing(
                    node -> Objects.requireNonNull(responses.get(node)),
                    FenceResponses.FenceResponse.UNCLEAN_ORDER));
    mostAdvanced.ifPresent(left::add);
    Optional<TopicImage> topic = context.image().topic(partition.id().topic());
    if (mostAdvanced.isEmpty() || topic.isEmpty()) {
      return false;
    }
    close.accept(partition.id());
    BrokerImage leader = context.image().broker(mostAdvanced.get()).orElseThrow();
    VotingSet set = context.votingSet(topic.get().configs(), List.copyOf(left));
    FenceResponses.FenceResponse fenceResponse =
        Objects.requireNonNull(responses.get(leader.node()));
    // Deleted records beyond the new leader's log end offset are lost with the rest, and their
    // offsets are reused.
    long start = FenceResponses.logStart(responses.values());
    long logStart = Math.min(start, fenceResponse.end());
    context.enqueue(appointment(partition.id(), partitionElection.epoch(), leader, set, logStart));
    RequestedReplicationFactor.recordIfReduced(
        context, partition, partition.replicas().size(), left.size());
    return true;
  }

  /**
   * Elects a leader for a partition of a topic with {@code durability=replicated} after a majority
   * of its replicas have lost unflushed data at about the same time. Once every replica has
   * reported its remaining log, waiting longer cannot recover any more records.
   */
  private boolean decideAfterUnflushedLoss(
      PartitionElection partitionElection, PartitionImage partition) {
    Map<NodeId, FenceResponses.FenceResponse> responses =
        partitionElection.positions(context, partition);
    boolean allAnswered =
        partition.votingSets().stream()
            .allMatch(set -> responses.keySet().containsAll(set.replicas()));
    return allAnswered
        && context
            .image()
            .topic(partition.id().topic())
            .filter(topic ->
                context.effectiveSettings(topic.configs()).acknowledgesUnflushed(topic.internal()))
            .isPresent()
        && appointMostAdvanced(partitionElection, partition, responses);
  }

  /**
   * Returns the records of a partition's first appointment, which needs no election: nothing was
   * ever appended, so no replica has to be queried. All live replicas are considered in sync until
   * the leader reports otherwise. Returns an empty list if no replica is live.
   */
  public static List<MetadataRecord> firstLeader(
      ControllerContext context, PartitionId id, VotingSet votingSet) {
    ClusterImage image = context.image();
    List<BrokerImage> live =
        votingSet.replicas().stream()
            .flatMap(node -> image.broker(node).stream())
            .filter(BrokerImage::live)
            .toList();
    List<MetadataRecord> records = new ArrayList<>(2);
    live.stream()
        .min(
            Comparator.comparing((BrokerImage broker) -> !context.canLead(broker.node()))
                .thenComparingInt(broker -> image.leaderRank(broker.node())))
        .ifPresent(leader -> records.add(appointment(id, 0, leader, votingSet, 0)));
    if (live.size() > 1) {
      records.add(
          new MetadataRecord.InSyncChanged(
              id, 0, live.stream().map(BrokerImage::node).collect(Collectors.toSet())));
    }
    return records;
  }

  private static MetadataRecord appointment(
      PartitionId id, int epoch, BrokerImage leader, VotingSet votingSet, long logStart) {
    return new MetadataRecord.LeaderAppointed(
        id,
        epoch,
        leader.node(),
        leader.incarnation(),
        votingSet.replicas(),
        votingSet.commitQuorum(),
        logStart);
  }

  /**
   * Returns the replicas of the target voting set in order of preference: the requested leader, the
   * preferred leader and the current leader, if they can lead, followed by the others {@link
   * ControllerContext#byLeadership}. The current leader has no precedence over a replica with a
   * better leader rank.
   */
  private List<NodeId> candidates(
      PartitionElection partitionElection, PartitionImage partition, VotingSet wanted) {
    Set<NodeId> candidates = new LinkedHashSet<>();
    List<NodeId> byLeadership = context.byLeadership(wanted.voters());
    int bestRank = context.image().leaderRank(byLeadership.getFirst());
    partitionElection.desiredLeader().ifPresent(candidates::add);
    candidates.add(context.image().preferredLeader(wanted.replicas()));
    partition
        .leader()
        .filter(node -> context.image().leaderRank(node) == bestRank)
        .ifPresent(candidates::add);
    candidates.removeIf(node -> !wanted.contains(node) || !context.canLead(node));
    candidates.addAll(byLeadership);
    return List.copyOf(candidates);
  }

  private boolean mayImprove(
      PartitionElection partitionElection,
      FenceResponses responses,
      PartitionImage partition,
      long waitMs) {
    long live = partition.members().stream().filter(context.image()::isLive).count();
    return responses.responses().size() < live
        && context.nowMs() - partitionElection.waitStartMs() < context.responseTimeoutMs(waitMs);
  }
}
