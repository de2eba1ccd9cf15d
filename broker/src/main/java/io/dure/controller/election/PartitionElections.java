package io.dure.controller.election;

import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.controller.api.ControllerEffect;
import io.dure.controller.api.ControllerEvent;
import io.dure.controller.state.Backlog;
import io.dure.controller.state.ControllerContext;
import io.dure.controller.state.Job;
import io.dure.controller.state.PartitionScan;
import io.dure.controller.state.Work;
import io.dure.metadata.BrokerImage;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.MetadataRecord;
import io.dure.metadata.PartitionImage;
import io.dure.metadata.TopicImage;
import io.dure.metadata.VotingSet;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Elects partition leaders: fences the replicas with the next epoch, waits for enough responses,
 * and appoints a leader.
 *
 * <p>Elections in progress are not recorded in the metadata log. A new controller restarts them,
 * based on the image and on the results of {@link StaleFenceProbes}.
 */
public final class PartitionElections {
  /**
   * How long an election for a partition with a live leader waits for more than the required
   * responses, so that the preferred replica can win.
   */
  private static final long PLANNED_WAIT_MS = 300;

  /**
   * On each tick, a new controller checks this many partitions, or the total divided by this number
   * if that is larger.
   */
  private static final int CHECKS_PER_TICK = 100;

  /** The upper bound on the estimated duration of a failover, which is 1 ms per partition. */
  private static final long MAX_FAILOVER_MS = 3_000;

  /**
   * Brokers get an additional 1 ms to respond per this many open elections. Resending fences too
   * early, or reporting partitions as leaderless, only adds to their load.
   */
  private static final int ELECTIONS_PER_MS = 4;

  /**
   * The maximum number of elections that one tick examines. A restarted broker may cause 100,000,
   * and examining them all would leave its event loop no time to open the replicas that must
   * respond.
   */
  private static final int ELECTIONS_PER_TICK = 1_000;

  private final ControllerContext context;
  private final StaleFenceProbes probes;
  private final MissingReplicaWaits waits;
  private final BrokerScans lostScans;
  private final BrokerScans liveScans;
  private final Backlog.Pass tickPass;
  private final Map<PartitionId, PartitionElection> open = new LinkedHashMap<>();

  /** The elections that ticks have yet to examine in the current round. Some may have ended. */
  private final ArrayDeque<PartitionElection> round = new ArrayDeque<>();

  /** Partitions that the previous controller may have left with an unfinished election. */
  private final ArrayDeque<PartitionId> unchecked = new ArrayDeque<>();

  private int checksPerTick;
  private long failoverEndsMs = Long.MIN_VALUE;

  public PartitionElections(ControllerContext context) {
    this.context = context;
    this.probes = new StaleFenceProbes(context);
    this.waits = new MissingReplicaWaits(context);
    lostScans = new BrokerScans(context, this::scanLost);
    liveScans = new BrokerScans(context, this::scanLive);
    tickPass = context.backlog().pass(Backlog.Lane.ELECTIONS, this::tickJob);
    context.onPartitionsCreated(this::onCreated);
  }

  /** Appoints the first leaders for which the batch that created the partitions had no room. */
  private void onCreated(List<PartitionId> partitions) {
    context
        .backlog()
        .submit(
            Backlog.Lane.ELECTIONS,
            Job.forEach(
                partitions,
                id -> {
                  context.backlog().spend(Work.LOOKUP);
                  context.image().partition(id).ifPresent(this::electIfLeaderless);
                }));
  }

  public void onQuorumWaited(ControllerEvent.QuorumWaited event) {
    waits.onQuorumWaited(event);
  }

  /**
   * Continues the work of the previous controller: elects leaders for partitions without a live
   * leader, and later checks for replicas that were fenced for an unfinished election. Such
   * replicas are rare, whereas a controller often takes over because a broker has failed, and that
   * broker's partitions must not wait for the others.
   */
  public void takeOver() {
    context
        .backlog()
        .submit(
            Backlog.Lane.ELECTIONS,
            new PartitionScan(context, (_, partition) -> takeOver(partition)));
  }

  private void takeOver(PartitionImage partition) {
    if (electIfLeaderless(partition)) {
      probes.await(partition, partition.members());
    } else {
      unchecked.add(partition.id());
      checksPerTick = Math.max(CHECKS_PER_TICK, unchecked.size() / CHECKS_PER_TICK);
    }
  }

  private Job checkNext() {
    List<PartitionId> next = new ArrayList<>();
    while (next.size() < checksPerTick && !unchecked.isEmpty()) {
      next.add(unchecked.remove());
    }
    return Job.forEach(
        next,
        id ->
            context
                .image()
                .partition(id)
                .ifPresent(partition -> onNewMembers(partition, partition.members())));
  }

  /** Elects new leaders for the partitions led by these brokers, which are no longer live. */
  public void onLost(Collection<NodeId> nodes) {
    probes.forget(nodes);
    lostScans.request(nodes);
  }

  private Job scanLost(Set<NodeId> lost) {
    return new PartitionScan(
        context,
        (_, partition) -> {
          if (partition.leader().filter(lost::contains).isPresent()) {
            electIfLeaderless(partition);
          }
        });
  }

  /**
   * Elects a leader other than these replicas, which have reported that they cannot lead. The last
   * of them is re-elected only if no other replica is guaranteed to have all committed records.
   */
  void startWithout(PartitionImage partition, List<NodeId> stuck) {
    start(
        partition,
        new PartitionElection(partition.id(), partition.epoch() + 1, stuck, context.nowMs()));
  }

  /** Queries a replica for the epoch that it was fenced for. */
  void probe(PartitionImage partition, NodeId node) {
    probes.requestFences(partition, List.of(node));
  }

  /**
   * Returns the time in milliseconds since which a probe of the node for this partition has been
   * pending; empty if no probe is pending.
   */
  Optional<Long> pendingSinceMs(NodeId node, PartitionId partition) {
    return probes.pendingSinceMs(node, partition);
  }

  /**
   * Runs an unclean election: elects the most advanced of the remaining replicas, which alone form
   * the new voting set, although too few remain to determine what was committed. This may lose
   * committed records and is done only on request. Replicas on live brokers must respond first,
   * unless their disk has failed. A learner joins the voting set only if it is the most advanced
   * replica.
   *
   * @return the reason why no leader was elected; empty on success
   */
  Optional<String> recover(PartitionImage partition) {
    PartitionElection partitionElection = open.get(partition.id());
    if (partitionElection == null) {
      return Optional.of("The leader election has not started yet. Retry in a moment.");
    }
    List<NodeId> pending = partitionElection.pendingMembers(context, partition);
    if (!pending.isEmpty()) {
      return Optional.of(
          "Waiting for log end offsets from brokers "
              + pending.stream().map(node -> "" + node.value()).collect(Collectors.joining(", "))
              + ". Retry in a moment.");
    }
    return appointMostAdvanced(
            partitionElection, partition, partitionElection.positions(context, partition))
        ? Optional.empty()
        : Optional.of("No live broker has a readable replica.");
  }

  /**
   * Appoints the most advanced of the responding replicas as the leader, with only those replicas
   * as voters. Returns false if no replica has responded.
   */
  private boolean appointMostAdvanced(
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
    close(partition.id());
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
   * Handles a broker that has become live, possibly as a new process. Requests the fence responses
   * that elections need from it, and elects new leaders for the partitions that its previous
   * process led.
   */
  public void onLive(NodeId node) {
    liveScans.request(List.of(node));
  }

  private Job scanLive(Set<NodeId> live) {
    return new PartitionScan(
        context,
        (_, partition) -> {
          if (!Collections.disjoint(live, partition.members())) {
            onLive(partition, partition.members().stream().filter(live::contains).toList());
          }
        });
  }

  private void onLive(PartitionImage partition, List<NodeId> nodes) {
    if (!isOpen(partition.id()) && electIfLeaderless(partition)) {
      probes.await(partition, nodes);
    } else {
      onNewMembers(partition, nodes);
    }
  }

  /**
   * Starts a new epoch although the leader is live, with the preferred replica as the leader, and
   * with the target voting set if one of its replicas is guaranteed to have all committed records.
   */
  void startPlanned(PartitionImage partition) {
    start(partition, partition.epoch() + 1, true);
  }

  /**
   * Starts a new epoch although the leader is live, with {@code leader} instead of the preferred
   * replica.
   */
  void startPlanned(PartitionImage partition, NodeId leader) {
    start(
        partition,
        PartitionElection.ledBy(leader, partition.id(), partition.epoch() + 1, context.nowMs()));
  }

  /**
   * Queries the epoch of members that are new, or new to this controller, because they may have
   * been fenced for an unfinished election.
   */
  public void onNewMembers(PartitionImage partition, Collection<NodeId> nodes) {
    PartitionElection partitionElection = open.get(partition.id());
    if (partitionElection == null) {
      probes.requestFences(partition, nodes);
    } else {
      nodes.forEach(node -> requestFence(partitionElection, node));
      probes.await(partition, nodes);
    }
  }

  /**
   * Returns whether many partitions have just lost their leaders. Non-urgent work that reads all
   * partitions would delay their producers.
   */
  public boolean isFailingOver() {
    return context.nowMs() < failoverEndsMs;
  }

  boolean isOpen(PartitionId partition) {
    return open.containsKey(partition);
  }

  public void onFenceResponses(ControllerEvent.FenceResponsesReceived event) {
    if (event.controllerEpoch() == context.controllerEpoch()) {
      context
          .backlog()
          .submit(
              Backlog.Lane.ELECTIONS,
              Job.forEach(event.responses(), response -> onFenceResponse(event, response)));
    }
  }

  private void onFenceResponse(
      ControllerEvent.FenceResponsesReceived event, ControllerEvent.FenceResponse response) {
    context.backlog().spend(Work.LOOKUP);
    Optional<BrokerImage> from = context.image().broker(event.from());
    if (from.isEmpty() || !from.get().incarnation().equals(event.incarnation())) {
      return;
    }
    if (response.epoch() != ControllerEvent.FenceResponse.DISK_FAILED) {
      probes.end(event.from(), response.partition());
    }
    PartitionElection partitionElection = open.get(response.partition());
    if (partitionElection != null) {
      count(partitionElection, event, response);
    } else if (behind(event.from(), response).isPresent()) {
      // An earlier response in the same event may have completed this partition's election.
      context.flush();
      behind(event.from(), response)
          .ifPresent(
              partition -> count(start(partition, response.epoch(), false), event, response));
    }
  }

  /**
   * Returns the partition if its replica knows a higher epoch than the image. Such a replica was
   * fenced for an unfinished election, which must be repeated.
   */
  private Optional<PartitionImage> behind(NodeId from, ControllerEvent.FenceResponse response) {
    return context
        .image()
        .partition(response.partition())
        .filter(partition -> partition.hasMember(from) && response.epoch() > partition.epoch());
  }

  private void count(
      PartitionElection partitionElection,
      ControllerEvent.FenceResponsesReceived event,
      ControllerEvent.FenceResponse response) {
    Optional<PartitionImage> partition = context.image().partition(partitionElection.partition());
    if (partition.isEmpty() || !partition.get().hasMember(event.from())) {
      return;
    }
    if (partition.get().leader().filter(event.from()::equals).isPresent()) {
      fenceDeferred(partitionElection);
    }
    if (response.epoch() == ControllerEvent.FenceResponse.DISK_FAILED) {
      partitionElection.onDiskFailed(event.from(), event.incarnation(), event.imageEnd());
      return;
    }
    if (response.epoch() < partitionElection.epoch()) {
      return;
    }
    boolean raised = response.epoch() > partitionElection.epoch();
    if (raised) {
      partitionElection.raiseTo(response.epoch());
    }
    partitionElection.onFenceResponse(
        event.from(),
        event.incarnation(),
        event.imageEnd(),
        new FenceResponses.FenceResponse(response.joinedEpoch(), response.start(), response.end()),
        response.assurance());
    if (raised) {
      requestMissingFences(partitionElection, partition.get());
    }
    decide(partitionElection, partition.get());
  }

  /**
   * Decides elections that have waited long enough for further responses, resends fences that got
   * no response, and marks a partition as leaderless if its election takes too long.
   */
  public void tick() {
    tickPass.request();
  }

  private Job tickJob() {
    long graceMs = Math.min(open.size() / ELECTIONS_PER_MS, MAX_FAILOVER_MS);
    return Job.forEach(nextToExamine(), partitionElection -> examine(partitionElection, graceMs))
        .then(() -> {
          context.flush();
          waits.tick();
          return isFailingOver() ? Job.NONE : checkNext().then(() -> probes.resend(open.keySet()));
        });
  }

  private void examine(PartitionElection partitionElection, long graceMs) {
    if (!partitionElection.equals(open.get(partitionElection.partition()))) {
      return;
    }
    Optional<PartitionImage> partition = context.image().partition(partitionElection.partition());
    if (partition.isEmpty()) {
      close(partitionElection.partition());
      return;
    }
    if (!isWithinPlannedWait(partitionElection)) {
      fenceDeferred(partitionElection);
    }
    if (decide(partitionElection, partition.get())) {
      return;
    }
    long nowMs = context.nowMs();
    if (nowMs - partitionElection.requestedMs()
        >= context.responseTimeoutMs(context.settings().fenceResendMs()) + graceMs) {
      requestMissingFences(partitionElection, partition.get());
    }
    if (nowMs - partitionElection.startedMs()
            >= context.responseTimeoutMs(context.settings().leaderLostAfterMs()) + graceMs
        && partition.get().leader().isPresent()) {
      context.enqueue(new MetadataRecord.LeaderLost(partition.get().id(), partition.get().epoch()));
    }
  }

  /**
   * Returns whether the partition has no live leader. In that case a leader has now been appointed
   * or an election is open.
   */
  private boolean electIfLeaderless(PartitionImage partition) {
    ClusterImage image = context.image();
    boolean led =
        partition
            .leader()
            .flatMap(image::broker)
            .filter(leader ->
                leader.live() && leader.incarnation().equals(partition.leaderIncarnation()))
            .isPresent();
    if (led || isOpen(partition.id())) {
      return !led;
    }
    if (partition.epoch() < 0) {
      image
          .topic(partition.id().topic())
          .map(topic ->
              firstLeader(
                  image, partition.id(), context.votingSet(topic.configs(), partition.replicas())))
          .ifPresent(records -> records.forEach(context::enqueue));
    } else {
      start(partition, partition.epoch() + 1, false);
      long nowMs = context.nowMs();
      failoverEndsMs = Math.clamp(failoverEndsMs + 1, nowMs, nowMs + MAX_FAILOVER_MS);
    }
    return true;
  }

  /**
   * Returns the records of a partition's first appointment, which needs no election: nothing was
   * ever appended, so no replica has to be queried. All live replicas are considered in sync until
   * the leader reports otherwise. Returns an empty list if no replica is live.
   */
  public static List<MetadataRecord> firstLeader(
      ClusterImage image, PartitionId id, VotingSet votingSet) {
    List<BrokerImage> live =
        votingSet.replicas().stream()
            .flatMap(node -> image.broker(node).stream())
            .filter(BrokerImage::live)
            .toList();
    List<MetadataRecord> records = new ArrayList<>(2);
    live.stream()
        .min(
            Comparator.comparing((BrokerImage broker) -> image.isDrained(broker.node()))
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

  private PartitionElection start(PartitionImage partition, int epoch, boolean planned) {
    return start(partition, new PartitionElection(partition.id(), epoch, planned, context.nowMs()));
  }

  private PartitionElection start(PartitionImage partition, PartitionElection partitionElection) {
    context.backlog().spend(Work.LOOKUP);
    open.put(partition.id(), partitionElection);
    if (partitionElection.isPlanned()) {
      deferDistantSuccessor(partitionElection, partition);
    }
    requestMissingFences(partitionElection, partition);
    return partitionElection;
  }

  /**
   * An intended leader in another rack is fenced only after the current leader has responded, so
   * that it still accepts the records in flight. Otherwise it would lack them in every election
   * while clients write.
   */
  private void deferDistantSuccessor(
      PartitionElection partitionElection, PartitionImage partition) {
    context.backlog().spend(Work.ELECTION);
    ClusterImage image = context.image();
    NodeId successor =
        candidates(partitionElection, partition, VotingSetChanges.wanted(context, partition))
            .getFirst();
    if (partition
        .leader()
        .filter(leader -> !image.rack(leader).equals(image.rack(successor)))
        .isPresent()) {
      partitionElection.defer(successor);
    }
  }

  private void fenceDeferred(PartitionElection partitionElection) {
    partitionElection
        .deferred()
        .ifPresent(node -> {
          partitionElection.endDeferral(context.nowMs());
          requestFence(partitionElection, node);
        });
  }

  private List<PartitionElection> nextToExamine() {
    if (open.size() <= ELECTIONS_PER_TICK) {
      round.clear();
    }
    if (round.isEmpty()) {
      round.addAll(open.values());
    }
    List<PartitionElection> next = new ArrayList<>();
    while (next.size() < ELECTIONS_PER_TICK && !round.isEmpty()) {
      PartitionElection first = round.remove();
      if (first.equals(open.get(first.partition()))) {
        next.add(first);
      }
    }
    return next;
  }

  private void close(PartitionId partition) {
    open.remove(partition);
    waits.forget(partition);
  }

  private void requestMissingFences(PartitionElection partitionElection, PartitionImage partition) {
    partitionElection.onFencesRequested(context.nowMs());
    partition.members().forEach(node -> requestFence(partitionElection, node));
  }

  private void requestFence(PartitionElection partitionElection, NodeId node) {
    if (!partitionElection.deferred().equals(Optional.of(node))
        && context
            .image()
            .broker(node)
            .filter(broker -> broker.live() && !partitionElection.hasResponseFrom(broker, context))
            .isPresent()) {
      context.fence(
          node,
          new ControllerEffect.PartitionFence(
              partitionElection.partition(), partitionElection.epoch()));
    }
  }

  /** Appoints the leader if there are enough responses, and returns whether it did. */
  private boolean decide(PartitionElection partitionElection, PartitionImage partition) {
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
    } else if (partitionElection.isPlanned()) {
      VotingSet wanted = VotingSetChanges.wanted(context, partition);
      List<NodeId> candidates = candidates(partitionElection, partition, wanted);
      FenceResponses verified = partitionElection.verifiedResponses(context, partition);
      electionResult =
          ElectionResult.planned(partition, verified, wanted, candidates, context::byLeadership);
      if (!electionResult.isDesired(wanted, candidates.getFirst())
          && mayImprove(partitionElection, responses, partition)) {
        return false;
      }
    } else {
      electionResult =
          ElectionResult.unplanned(
              partition, responses, partitionElection.stuck(), context::byLeadership);
      if (partitionElection.stuck().contains(electionResult.leader())
          && mayImprove(partitionElection, responses, partition)) {
        return false;
      }
    }
    close(partition.id());
    BrokerImage leader = context.image().broker(electionResult.leader()).orElseThrow();
    // A deletion in the image may not be durable yet on the replicas that responded.
    long logStart = Math.max(partition.logStart(), responses.logStart());
    context.enqueue(
        appointment(
            partition.id(),
            partitionElection.epoch(),
            leader,
            electionResult.votingSet(),
            logStart));
    if (electionResult.isRollback(partition)) {
      context.enqueue(new MetadataRecord.TargetSet(partition.id(), partition.replicas()));
    }
    return true;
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
    List<NodeId> byLeadership = context.byLeadership(wanted.replicas());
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
      PartitionElection partitionElection, FenceResponses responses, PartitionImage partition) {
    long live = partition.members().stream().filter(context.image()::isLive).count();
    return responses.responses().size() < live && isWithinPlannedWait(partitionElection);
  }

  private boolean isWithinPlannedWait(PartitionElection partitionElection) {
    return context.nowMs() - partitionElection.waitStartMs()
        < context.responseTimeoutMs(PLANNED_WAIT_MS);
  }
}
