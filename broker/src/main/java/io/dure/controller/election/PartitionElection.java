package io.dure.controller.election;

import io.dure.base.Assurance;
import io.dure.base.Incarnation;
import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.controller.state.ControllerContext;
import io.dure.metadata.BrokerImage;
import io.dure.metadata.PartitionImage;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The election of one partition's leader: the epoch that is being fenced, and the answers so far.
 */
final class PartitionElection {
  private final PartitionId partition;
  private final boolean planned;
  private final Optional<NodeId> wished;
  private final List<NodeId> stuck;
  private final long startedMs;
  private final Map<NodeId, Answered> answers = new HashMap<>();
  private int epoch;
  private long askedMs;

  /**
   * @param standing empty if the replica's disk has failed
   */
  private record Answered(
      Incarnation incarnation,
      long imageEnd,
      Optional<FenceResponses.FenceResponse> standing,
      Assurance assurance) {}

  /**
   * @param planned whether the partition has a live leader, but another replica should lead or
   *     other replicas should vote
   */
  PartitionElection(PartitionId partition, int epoch, boolean planned, long nowMs) {
    this(partition, epoch, planned, Optional.empty(), List.of(), nowMs);
  }

  /**
   * @param stuck replicas that have reported that they cannot lead, the latest one last
   */
  PartitionElection(PartitionId partition, int epoch, List<NodeId> stuck, long nowMs) {
    this(partition, epoch, false, Optional.empty(), stuck, nowMs);
  }

  /** A planned election that {@code wished} should win. */
  static PartitionElection ledBy(NodeId wished, PartitionId partition, int epoch, long nowMs) {
    return new PartitionElection(partition, epoch, true, Optional.of(wished), List.of(), nowMs);
  }

  private PartitionElection(
      PartitionId partition,
      int epoch,
      boolean planned,
      Optional<NodeId> wished,
      List<NodeId> stuck,
      long nowMs) {
    this.wished = wished;
    this.partition = partition;
    this.epoch = epoch;
    this.planned = planned;
    this.stuck = List.copyOf(stuck);
    startedMs = nowMs;
    askedMs = nowMs;
  }

  PartitionId partition() {
    return partition;
  }

  int epoch() {
    return epoch;
  }

  boolean isPlanned() {
    return planned;
  }

  /** The replica that should lead instead of the preferred one. */
  Optional<NodeId> wished() {
    return wished;
  }

  /** Replicas that lead only if no other replica can. */
  List<NodeId> stuck() {
    return stuck;
  }

  long startedMs() {
    return startedMs;
  }

  long askedMs() {
    return askedMs;
  }

  void onFencesRequested(long nowMs) {
    askedMs = nowMs;
  }

  /**
   * Continues with a higher epoch, which a replica knows from an election that was not finished.
   * All replicas have to be asked again.
   */
  void raiseTo(int higher) {
    epoch = higher;
    answers.clear();
  }

  void onFenceResponse(
      NodeId from,
      Incarnation incarnation,
      long imageEnd,
      FenceResponses.FenceResponse fenceResponse,
      Assurance assurance) {
    answers.put(from, new Answered(incarnation, imageEnd, Optional.of(fenceResponse), assurance));
  }

  /**
   * Records that the disk of the replica has failed, so that it cannot tell its joined epoch and
   * end.
   */
  void diskFailed(NodeId from, Incarnation incarnation, long imageEnd) {
    answers.put(from, new Answered(incarnation, imageEnd, Optional.empty(), Assurance.INCOMPLETE));
  }

  /**
   * Whether the replica has answered from the current process of its broker, and since it became a
   * member. An earlier answer described a replica that the node has deleted since.
   */
  boolean hasAnswerOf(BrokerImage broker, ControllerContext context) {
    Answered answer = answers.get(broker.node());
    return answer != null
        && answer.incarnation.equals(broker.incarnation())
        && answer.imageEnd >= context.memberSince(partition, broker.node());
  }

  /**
   * The answers that count: those of live members with complete replicas, as {@link #hasAnswerOf}
   * defines them.
   */
  FenceResponses ballot(ControllerContext context, PartitionImage image) {
    Map<NodeId, FenceResponses.FenceResponse> standings = standings(context, image);
    standings.values().removeIf(fenceResponse -> !fenceResponse.isComplete());
    return new FenceResponses(image.votingSets(), standings);
  }

  /** The assurance of each live member that has answered, whether its answer counts or not. */
  Map<NodeId, Assurance> assurances(ControllerContext context, PartitionImage image) {
    Map<NodeId, Assurance> assurances = new HashMap<>();
    answers.forEach((node, answer) ->
        context
            .image()
            .broker(node)
            .filter(
                broker -> image.hasMember(node) && broker.live() && hasAnswerOf(broker, context))
            .ifPresent(_ -> assurances.put(node, answer.assurance)));
    return assurances;
  }

  /**
   * As {@link #ballot}, but without unverified replicas if the other answers are enough. The end of
   * such a replica is no evidence of what was committed, so it must not qualify a replica that is
   * not the most advanced one.
   */
  FenceResponses verifiedBallot(ControllerContext context, PartitionImage image) {
    FenceResponses all = ballot(context, image);
    Map<NodeId, Assurance> assurances = assurances(context, image);
    Map<NodeId, FenceResponses.FenceResponse> verified = new HashMap<>(all.answers());
    verified.keySet().removeIf(node -> assurances.get(node) == Assurance.UNVERIFIED);
    var rest = new FenceResponses(all.sets(), verified);
    return rest.isEnough() ? rest : all;
  }

  /**
   * A voter that may have lost its newest records, but is still ahead of all complete replicas,
   * while these are only enough with an unverified one. What it holds beyond them may be committed.
   * It can lead safely, because its joined epoch and its end describe its log truthfully.
   */
  Optional<NodeId> furthestWithLostTail(ControllerContext context, PartitionImage image) {
    Map<NodeId, Assurance> assurances = assurances(context, image);
    if (!assurances.containsValue(Assurance.INCOMPLETE)) {
      return Optional.empty();
    }
    boolean reliesOnUnverified =
        verifiedBallot(context, image).answers().keySet().stream()
            .anyMatch(node -> assurances.get(node) == Assurance.UNVERIFIED);
    return standings(context, image).entrySet().stream()
        .filter(each -> image.votingSets().stream().anyMatch(set -> set.contains(each.getKey())))
        .max(
            Map.Entry.<NodeId, FenceResponses.FenceResponse>comparingByValue(
                    FenceResponses.FenceResponse.MOST_HELD)
                .thenComparing(each -> each.getValue().isComplete())
                .thenComparing(Map.Entry::getKey))
        .filter(each -> !each.getValue().isComplete() && each.getValue().lastJoined() >= 0)
        .filter(_ -> reliesOnUnverified)
        .map(Map.Entry::getKey);
  }

  /** Live members that have not answered yet. */
  List<NodeId> unheard(ControllerContext context, PartitionImage image) {
    return image.members().stream()
        .filter(node ->
            context
                .image()
                .broker(node)
                .filter(broker -> broker.live() && !hasAnswerOf(broker, context))
                .isPresent())
        .toList();
  }

  /** As {@link #ballot}, with the answers of incomplete replicas. */
  Map<NodeId, FenceResponses.FenceResponse> standings(
      ControllerContext context, PartitionImage image) {
    Map<NodeId, FenceResponses.FenceResponse> standings = new HashMap<>();
    for (NodeId node : image.members()) {
      context
          .image()
          .broker(node)
          .filter(broker -> broker.live() && hasAnswerOf(broker, context))
          .flatMap(_ -> Optional.ofNullable(answers.get(node)))
          .flatMap(Answered::standing)
          .ifPresent(fenceResponse -> standings.put(node, fenceResponse));
    }
    return standings;
  }
}
