package io.dure.controller.election;

import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.controller.api.ControllerEffect;
import io.dure.controller.api.ControllerEvent;
import io.dure.controller.state.ControllerContext;
import io.dure.metadata.BrokerImage;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.MetadataRecord;
import io.dure.metadata.PartitionImage;
import io.dure.metadata.TopicImage;
import io.dure.metadata.VotingSet;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Elects the leaders of partitions: fences the next epoch at the replicas, waits for enough
 * answers, and appoints a leader.
 *
 * <p>Elections in progress are not in the metadata log. A new controller starts them anew, from the
 * image and from what {@link StaleFenceProbes} find at the replicas.
 */
public final class PartitionElections {
  /**
   * How long an election of a partition whose leader is live waits for more than the necessary
   * answers, so that the preferred replica can win.
   */
  private static final long PLANNED_WAIT_MS = 300;

  /**
   * With each tick, a new controller checks so many partitions, or one in so many if those are
   * more.
   */
  private static final int CHECKS_PER_TICK = 100;

  /** A failover is taken to last a millisecond for each partition, and at most so long. */
  private static final long LONGEST_FAILOVER_MS = 3_000;

  /**
   * Brokers get a millisecond more to answer for so many open elections. Fences that are repeated
   * too early, and partitions that are shown without a leader, only add to their work.
   */
  private static final int ELECTIONS_PER_MS = 4;

  private final ControllerContext context;
  private final StaleFenceProbes probes;
  private final MissingReplicaWaits waits;
  private final Map<PartitionId, PartitionElection> open = new LinkedHashMap<>();

  /** Partitions that the previous controller may have left with an unfinished election. */
  private final ArrayDeque<PartitionId> unchecked = new ArrayDeque<>();

  private int checksPerTick;
  private long failoverEndsMs = Long.MIN_VALUE;

  public PartitionElections(ControllerContext context) {
    this.context = context;
    this.probes = new StaleFenceProbes(context);
    this.waits = new MissingReplicaWaits(context);
  }

  public void onQuorumWaited(ControllerEvent.QuorumWaited event) {
    waits.onQuorumWaited(event);
  }

  /**
   * Continues the work of the previous controller: elects leaders for partitions without a live
   * one, and later looks for replicas that it fenced for an election it did not finish. These are
   * rare, while a controller often takes over because a broker has died, whose partitions must not
   * wait for the others.
   */
  public void takeOver() {
    for (TopicImage topic : context.image().topics()) {
      for (PartitionImage partition : topic.partitions()) {
        if (electIfLeaderless(partition)) {
          probes.await(partition, partition.members());
        } else {
          unchecked.add(partition.id());
        }
      }
    }
    checksPerTick = Math.max(CHECKS_PER_TICK, unchecked.size() / CHECKS_PER_TICK);
    context.flush();
  }

  private void checkNext() {
    for (int left = checksPerTick; left > 0 && !unchecked.isEmpty(); left--) {
      context
          .image()
          .partition(unchecked.remove())
          .ifPresent(partition -> onNewMembers(partition, partition.members()));
    }
  }

  /** Elects new leaders for the partitions that these brokers led, which are no longer live. */
  public void onLost(Collection<NodeId> nodes) {
    if (nodes.isEmpty()) {
      return;
    }
    Set<NodeId> lost = new HashSet<>(nodes);
    probes.forget(lost);
    for (TopicImage topic : context.image().topics()) {
      for (PartitionImage partition : topic.partitions()) {
        if (partition.leader().filter(lost::contains).isPresent()) {
          electIfLeaderless(partition);
        }
      }
    }
    context.flush();
  }

  /**
   * Elects another leader than these replicas, which have reported that they cannot lead. The last
   * of them leads again only if no other replica certainly holds everything committed.
   */
  void startWithout(PartitionImage partition, List<NodeId> stuck) {
    start(
        partition,
        new PartitionElection(partition.id(), partition.epoch() + 1, stuck, context.nowMs()));
  }

  /** Asks a replica for the epoch that it was fenced for. */
  void probe(PartitionImage partition, NodeId node) {
    probes.requestFences(partition, List.of(node));
  }

  /**
   * Since when the node has not answered a probe for this partition, in ms; empty: no answer is
   * awaited.
   */
  Optional<Long> unansweredSinceMs(NodeId node, PartitionId partition) {
    return probes.unansweredSinceMs(node, partition);
  }

  /**
   * Elects the most advanced of the remaining replicas, which alone form the new voting set,
   * although too few remain to tell what was committed. That may lose committed records, and is
   * done only on request. Replicas on live brokers have to answer first, unless their disk has
   * failed. A learner joins the voting set only if it is the most advanced replica.
   *
   * @return the reason why no leader was elected; empty if one was
   */
  Optional<String> recover(PartitionImage partition) {
    PartitionElection partitionElection = open.get(partition.id());
    if (partitionElection == null) {
      return Optional.of("Its election has not begun yet. Try again in a moment.");
    }
    List<NodeId> unheard = partitionElection.unheard(context, partition);
    if (!unheard.isEmpty()) {
      return Optional.of(
          "Some that live have yet to say how far their replicas are: brokers "
              + unheard.stream().map(node -> "" + node.value()).collect(Collectors.joining(", "))
              + ". Try again in a moment.");
    }
    return appointFurthest(
            partitionElection, partition, partitionElection.standings(context, partition))
        ? Optional.empty()
        : Optional.of("No broker that lives has a replica that can be read.");
  }

  /**
   * Has the most advanced of the replicas that answered lead, and these alone vote. Returns false
   * if there is none.
   */
  private boolean appointFurthest(
      PartitionElection partitionElection,
      PartitionImage partition,
      Map<NodeId, FenceResponses.FenceResponse> answers) {
    Set<NodeId> left = new LinkedHashSet<>(partition.replicas());
    partition.earlier().forEach(set -> left.addAll(set.replicas()));
    left.retainAll(answers.keySet());
    Set<NodeId> candidates = new LinkedHashSet<>(left);
    candidates.addAll(answers.keySet());
    Optional<NodeId> furthest =
        candidates.stream()
            .max(
                Comparator.comparing(
                    node -> Objects.requireNonNull(answers.get(node)),
                    FenceResponses.FenceResponse.MOST_HELD));
    furthest.ifPresent(left::add);
    Optional<TopicImage> topic = context.image().topic(partition.id().topic());
    if (furthest.isEmpty() || topic.isEmpty()) {
      return false;
    }
    close(partition.id());
    BrokerImage leader = context.image().broker(furthest.get()).orElseThrow();
    VotingSet set = context.votingSet(topic.get().configs(), List.copyOf(left));
    FenceResponses.FenceResponse fenceResponse = Objects.requireNonNull(answers.get(leader.node()));
    // Records deleted beyond the new leader's end are lost with the rest, and their offsets are
    // used again.
    long start = FenceResponses.logStart(answers.values());
    long logStart = Math.min(start, fenceResponse.end());
    context.note(appointment(partition.id(), partitionElection.epoch(), leader, set, logStart));
    RequestedReplicationFactor.note(context, partition, partition.replicas().size(), left.size());
    return true;
  }

  /**
   * Elects a leader of a partition whose topic has {@code durability=replicated}, after most of its
   * replicas have lost their memory at about the same time. Once every replica has said what is
   * left, waiting longer could not bring anything back.
   */
  private boolean decideAfterMemoryLoss(
      PartitionElection partitionElection, PartitionImage partition) {
    Map<NodeId, FenceResponses.FenceResponse> answers =
        partitionElection.standings(context, partition);
    boolean allAnswered =
        partition.votingSets().stream()
            .allMatch(set -> answers.keySet().containsAll(set.replicas()));
    return allAnswered
        && context
            .image()
            .topic(partition.id().topic())
            .filter(
                topic -> context.inForce(topic.configs()).acknowledgesUnflushed(topic.internal()))
            .isPresent()
        && appointFurthest(partitionElection, partition, answers);
  }

  /**
   * The broker is live, perhaps as a new process. Asks it for the answers that elections need, and
   * elects new leaders for what its previous process led.
   */
  public void onLive(NodeId node) {
    for (TopicImage topic : context.image().topics()) {
      for (PartitionImage partition : topic.partitions()) {
        if (!partition.hasMember(node)) {
          continue;
        }
        PartitionElection partitionElection = open.get(partition.id());
        if (partitionElection != null) {
          requestFence(partitionElection, node);
          probes.await(partition, List.of(node));
        } else if (electIfLeaderless(partition)) {
          probes.await(partition, List.of(node));
        } else {
          probes.requestFences(partition, List.of(node));
        }
      }
    }
    context.flush();
  }

  /**
   * Begins an epoch although the leader is live: with the preferred replica as leader, and with the
   * wanted voting set if one of its replicas certainly holds everything committed.
   */
  void startPlanned(PartitionImage partition) {
    start(partition, partition.epoch() + 1, true);
  }

  /**
   * Begins an epoch although the leader is live, with {@code leader} instead of the preferred
   * replica.
   */
  void startPlanned(PartitionImage partition, NodeId leader) {
    start(
        partition,
        PartitionElection.ledBy(leader, partition.id(), partition.epoch() + 1, context.nowMs()));
  }

  /**
   * Asks members that are new, or new to this controller, for their epoch, as they may have been
   * fenced for an election that was not finished.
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
   * Whether many partitions have just lost their leaders. Work that reads all partitions and can
   * wait would delay their producers.
   */
  public boolean isFailingOver() {
    return context.nowMs() < failoverEndsMs;
  }

  boolean isOpen(PartitionId partition) {
    return open.containsKey(partition);
  }

  public void onAnswers(ControllerEvent.FencesAnswered event) {
    Optional<BrokerImage> from = context.image().broker(event.from());
    boolean current = from.isPresent() && from.get().incarnation().equals(event.incarnation());
    if (!current || event.controllerEpoch() != context.controllerEpoch()) {
      return;
    }
    List<ControllerEvent.FenceAnswer> others = new ArrayList<>();
    for (ControllerEvent.FenceAnswer answer : event.answers()) {
      if (answer.epoch() != ControllerEvent.FenceAnswer.DISK_FAILED) {
        probes.onFenceResponse(event.from(), answer.partition());
      }
      PartitionElection partitionElection = open.get(answer.partition());
      if (partitionElection != null) {
        count(partitionElection, event, answer);
      } else if (answer.epoch() != ControllerEvent.FenceAnswer.DISK_FAILED) {
        others.add(answer);
      }
    }
    context.flush();
    for (ControllerEvent.FenceAnswer answer : others) {
      onProbeAnswer(event, answer);
    }
  }

  /**
   * Handles the answer to a probe. A replica that knows a higher epoch than the image was fenced
   * for an election that was not finished, so an election of that epoch begins.
   */
  private void onProbeAnswer(
      ControllerEvent.FencesAnswered event, ControllerEvent.FenceAnswer answer) {
    // A previous answer of the same event may have been about this partition, and have ended its
    // election.
    context.flush();
    Optional<PartitionImage> partition = context.image().partition(answer.partition());
    if (partition.isPresent()
        && !isOpen(answer.partition())
        && partition.get().hasMember(event.from())
        && answer.epoch() > partition.get().epoch()) {
      count(start(partition.get(), answer.epoch(), false), event, answer);
    }
  }

  private void count(
      PartitionElection partitionElection,
      ControllerEvent.FencesAnswered event,
      ControllerEvent.FenceAnswer answer) {
    Optional<PartitionImage> partition = context.image().partition(partitionElection.partition());
    if (partition.isEmpty() || !partition.get().hasMember(event.from())) {
      return;
    }
    if (answer.epoch() == ControllerEvent.FenceAnswer.DISK_FAILED) {
      partitionElection.diskFailed(event.from(), event.incarnation(), event.imageEnd());
      return;
    }
    if (answer.epoch() < partitionElection.epoch()) {
      return;
    }
    boolean raised = answer.epoch() > partitionElection.epoch();
    if (raised) {
      partitionElection.raiseTo(answer.epoch());
    }
    partitionElection.onFenceResponse(
        event.from(),
        event.incarnation(),
        event.imageEnd(),
        new FenceResponses.FenceResponse(answer.joinedEpoch(), answer.start(), answer.end()),
        answer.assurance());
    if (raised) {
      askMissing(partitionElection, partition.get());
    }
    decide(partitionElection, partition.get());
  }

  /**
   * Decides elections that have waited long enough for further answers, repeats unanswered fences,
   * and records that a partition has no leader once its election has taken long.
   */
  public void tick() {
    long graceMs = Math.min(open.size() / ELECTIONS_PER_MS, LONGEST_FAILOVER_MS);
    for (PartitionElection partitionElection : List.copyOf(open.values())) {
      Optional<PartitionImage> partition = context.image().partition(partitionElection.partition());
      if (partition.isEmpty()) {
        close(partitionElection.partition());
        continue;
      }
      if (decide(partitionElection, partition.get())) {
        continue;
      }
      long nowMs = context.nowMs();
      if (nowMs - partitionElection.askedMs() >= context.settings().fenceResendMs() + graceMs) {
        askMissing(partitionElection, partition.get());
      }
      if (nowMs - partitionElection.startedMs() >= context.settings().leaderLostAfterMs() + graceMs
          && partition.get().leader().isPresent()) {
        context.note(new MetadataRecord.LeaderLost(partition.get().id(), partition.get().epoch()));
      }
    }
    context.flush();
    waits.tick();
    if (!isFailingOver()) {
      checkNext();
      probes.tick(open.keySet());
    }
  }

  /**
   * Returns whether the partition has no live leader. If so, one is appointed now or an election is
   * open.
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
          .ifPresent(records -> records.forEach(context::note));
    } else {
      start(partition, partition.epoch() + 1, false);
      long nowMs = context.nowMs();
      failoverEndsMs = Math.clamp(failoverEndsMs + 1, nowMs, nowMs + LONGEST_FAILOVER_MS);
    }
    return true;
  }

  /**
   * The records of a partition's first appointment, without an election: nothing was ever appended,
   * so no replica has to be asked. All live replicas count as in sync until the leader reports
   * otherwise. Empty if none of the replicas is live.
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
        .min(Comparator.comparing(broker -> image.isDrained(broker.node())))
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
    open.put(partition.id(), partitionElection);
    askMissing(partitionElection, partition);
    return partitionElection;
  }

  private void close(PartitionId partition) {
    open.remove(partition);
    waits.forget(partition);
  }

  private void askMissing(PartitionElection partitionElection, PartitionImage partition) {
    partitionElection.onFencesRequested(context.nowMs());
    partition.members().forEach(node -> requestFence(partitionElection, node));
  }

  private void requestFence(PartitionElection partitionElection, NodeId node) {
    if (context
        .image()
        .broker(node)
        .filter(broker -> broker.live() && !partitionElection.hasAnswerOf(broker, context))
        .isPresent()) {
      context.fence(
          node,
          new ControllerEffect.FenceOf(partitionElection.partition(), partitionElection.epoch()));
    }
  }

  /** Appoints the leader if there are enough answers, and returns whether it did. */
  private boolean decide(PartitionElection partitionElection, PartitionImage partition) {
    FenceResponses responses = partitionElection.ballot(context, partition);
    if (!responses.isEnough()) {
      return decideAfterMemoryLoss(partitionElection, partition);
    }
    if (waits.delays(partitionElection, partition)) {
      return false;
    }
    ElectionResult electionResult;
    Optional<NodeId> furthest = partitionElection.furthestWithLostTail(context, partition);
    if (furthest.isPresent()) {
      electionResult = ElectionResult.ledBy(furthest.get(), partition);
    } else if (partitionElection.isPlanned()) {
      VotingSet wanted = VotingSetChanges.wanted(context, partition);
      List<NodeId> candidates = candidates(partitionElection, partition, wanted);
      FenceResponses verified = partitionElection.verifiedBallot(context, partition);
      electionResult =
          ElectionResult.planned(partition, verified, wanted, candidates, context::byLeadership);
      if (!electionResult.isAsWished(wanted, candidates.getFirst())
          && mayBecomeBetter(partitionElection, responses, partition)) {
        return false;
      }
    } else {
      electionResult =
          ElectionResult.unplanned(
              partition, responses, partitionElection.stuck(), context::byLeadership);
      if (partitionElection.stuck().contains(electionResult.leader())
          && mayBecomeBetter(partitionElection, responses, partition)) {
        return false;
      }
    }
    close(partition.id());
    BrokerImage leader = context.image().broker(electionResult.leader()).orElseThrow();
    // A deletion that the image contains may not be durable yet on the replicas that answered.
    long logStart = Math.max(partition.logStart(), responses.logStart());
    context.note(
        appointment(
            partition.id(),
            partitionElection.epoch(),
            leader,
            electionResult.votingSet(),
            logStart));
    if (electionResult.isStepBack(partition)) {
      context.note(new MetadataRecord.TargetSet(partition.id(), partition.replicas()));
    }
    return true;
  }

  /**
   * The replicas of the wanted voting set, in the order in which they should lead: the requested
   * one, the preferred one and the current leader, as far as they can lead; then those on the
   * brokers that lead least.
   */
  private List<NodeId> candidates(
      PartitionElection partitionElection, PartitionImage partition, VotingSet wanted) {
    Set<NodeId> candidates = new LinkedHashSet<>();
    partitionElection.wished().ifPresent(candidates::add);
    candidates.add(wanted.replicas().getFirst());
    partition.leader().ifPresent(candidates::add);
    candidates.removeIf(node -> !wanted.contains(node) || !context.canLead(node));
    candidates.addAll(context.byLeadership(wanted.replicas()));
    return List.copyOf(candidates);
  }

  private boolean mayBecomeBetter(
      PartitionElection partitionElection, FenceResponses responses, PartitionImage partition) {
    long live = partition.members().stream().filter(context.image()::isLive).count();
    return responses.answers().size() < live
        && context.nowMs() - partitionElection.startedMs() < PLANNED_WAIT_MS;
  }
}
