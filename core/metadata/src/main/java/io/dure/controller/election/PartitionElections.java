package io.dure.controller.election;

import io.dure.base.NodeId;
import io.dure.base.PartitionId;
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
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Elects partition leaders: fences the replicas with the next epoch, waits for enough responses,
 * and appoints a leader.
 *
 * <p>Elections in progress are not recorded in the metadata log. A new controller restarts them,
 * based on the image and on the results of {@link StaleFenceProbes}.
 *
 * <p>The timeouts for a fence and for a leaderless partition grow by 1 ms for every four elections
 * in progress, up to 3 s, because retries would only add load. A planned election, in which the
 * leader is alive, ends as soon as the intended successor may lead.
 */
public final class PartitionElections {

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
  private final Appointments appointments;
  private final ElectionFences fences;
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
    this.appointments = new Appointments(context, waits, this::close);
    this.fences = new ElectionFences(context);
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

  /**
   * Elects new leaders for the partitions led by these brokers, which are no longer live, and lets
   * the leaders continue whose only follower they were.
   */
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
          } else if (partition.voters().size() == 2
              && !Collections.disjoint(lost, partition.voters())
              && VotingSetChanges.wanted(context, partition).soleVoter().isPresent()
              && partition.leader().isPresent()
              && !isOpen(partition.id())) {
            startPlanned(partition);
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
    return appointments.appointMostAdvanced(
            partitionElection, partition, partitionElection.positions(context, partition))
        ? Optional.empty()
        : Optional.of("No live broker has a readable replica.");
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
      nodes.forEach(node -> fences.requestFence(partitionElection, node));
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
      waits.onResponse(event.from());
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
      fences.fenceFollowers(partitionElection, partition.get());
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
      fences.requestMissingFences(partitionElection, partition.get());
    }
    appointments.decide(partitionElection, partition.get());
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
          return isFailingOver()
              ? Job.none()
              : checkNext().then(() -> probes.resend(open.keySet()));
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
    fences.fenceFollowersIfDue(partitionElection, partition.get());
    if (appointments.decide(partitionElection, partition.get())) {
      return;
    }
    long nowMs = context.nowMs();
    if (nowMs - partitionElection.requestedMs()
        >= context.responseTimeoutMs(context.settings().fenceResendMs()) + graceMs) {
      fences.requestMissingFences(partitionElection, partition.get());
    }
    if (partitionElection.awaitedLeader().isEmpty()
        && nowMs - partitionElection.waitStartMs()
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
    boolean led = fences.hasLiveLeader(partition);
    PartitionElection running = open.get(partition.id());
    if (running != null) {
      fences.fenceFollowersIfDue(running, partition);
    }
    if (led || running != null) {
      return !led;
    }
    if (partition.epoch() < 0) {
      image
          .topic(partition.id().topic())
          .map(topic ->
              Appointments.firstLeader(
                  context,
                  partition.id(),
                  context.votingSet(topic.configs(), partition.replicas())))
          .ifPresent(records -> records.forEach(context::enqueue));
    } else {
      start(partition, partition.epoch() + 1, false);
      long nowMs = context.nowMs();
      failoverEndsMs = Math.clamp(failoverEndsMs + 1, nowMs, nowMs + MAX_FAILOVER_MS);
    }
    return true;
  }

  private PartitionElection start(PartitionImage partition, int epoch, boolean planned) {
    return start(partition, new PartitionElection(partition.id(), epoch, planned, context.nowMs()));
  }

  private PartitionElection start(PartitionImage partition, PartitionElection partitionElection) {
    context.backlog().spend(Work.LOOKUP);
    open.put(partition.id(), partitionElection);
    if (partitionElection.isPlanned() && fences.hasLiveLeader(partition)) {
      partition.leader().ifPresent(partitionElection::awaitLeader);
    }
    fences.requestMissingFences(partitionElection, partition);
    return partitionElection;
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
}
