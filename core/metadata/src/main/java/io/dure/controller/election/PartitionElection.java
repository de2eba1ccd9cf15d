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
 * The election of one partition's leader: the epoch that is being fenced and the responses received
 * so far.
 */
final class PartitionElection {
  private final PartitionId partition;
  private final boolean planned;
  private final Optional<NodeId> desiredLeader;
  private final List<NodeId> stuck;
  private final Map<NodeId, ReceivedResponse> responses = new HashMap<>();
  private int epoch;
  private long requestedMs;
  private Optional<NodeId> awaitedLeader = Optional.empty();
  private long waitStartMs;

  /**
   * @param position empty if the replica's disk has failed
   */
  private record ReceivedResponse(
      Incarnation incarnation,
      long imageEnd,
      Optional<FenceResponses.FenceResponse> position,
      Assurance assurance) {}

  /**
   * @param planned whether the partition has a live leader, but another replica should lead or
   *     other replicas should vote
   */
  PartitionElection(PartitionId partition, int epoch, boolean planned, long nowMs) {
    this(partition, epoch, planned, Optional.empty(), List.of(), nowMs);
  }

  /**
   * @param stuck the replicas that have reported that they cannot lead, the most recent last
   */
  PartitionElection(PartitionId partition, int epoch, List<NodeId> stuck, long nowMs) {
    this(partition, epoch, false, Optional.empty(), stuck, nowMs);
  }

  /** Creates a planned election that {@code desiredLeader} should win. */
  static PartitionElection ledBy(
      NodeId desiredLeader, PartitionId partition, int epoch, long nowMs) {
    return new PartitionElection(
        partition, epoch, true, Optional.of(desiredLeader), List.of(), nowMs);
  }

  private PartitionElection(
      PartitionId partition,
      int epoch,
      boolean planned,
      Optional<NodeId> desiredLeader,
      List<NodeId> stuck,
      long nowMs) {
    this.desiredLeader = desiredLeader;
    this.partition = partition;
    this.epoch = epoch;
    this.planned = planned;
    this.stuck = List.copyOf(stuck);
    requestedMs = nowMs;
    waitStartMs = nowMs;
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

  /** Returns the replica that should lead instead of the preferred replica. */
  Optional<NodeId> desiredLeader() {
    return desiredLeader;
  }

  /** Returns the replicas that are elected only if no other replica is eligible. */
  List<NodeId> stuck() {
    return stuck;
  }

  long requestedMs() {
    return requestedMs;
  }

  void onFencesRequested(long nowMs) {
    requestedMs = nowMs;
  }

  /** Exempts all replicas except the leader from the fence until {@link #endLeaderWait}. */
  void awaitLeader(NodeId leader) {
    awaitedLeader = Optional.of(leader);
  }

  Optional<NodeId> awaitedLeader() {
    return awaitedLeader;
  }

  void endLeaderWait(long nowMs) {
    awaitedLeader = Optional.empty();
    waitStartMs = nowMs;
    requestedMs = nowMs;
  }

  /** Returns the time since which the election has waited for the replicas that it fenced last. */
  long waitStartMs() {
    return waitStartMs;
  }

  /**
   * Continues with a higher epoch, which a replica knows from an unfinished election. All replicas
   * must be fenced again.
   */
  void raiseTo(int higher) {
    epoch = higher;
    responses.clear();
  }

  void onFenceResponse(
      NodeId from,
      Incarnation incarnation,
      long imageEnd,
      FenceResponses.FenceResponse fenceResponse,
      Assurance assurance) {
    responses.put(
        from, new ReceivedResponse(incarnation, imageEnd, Optional.of(fenceResponse), assurance));
  }

  /**
   * Records that the replica's disk has failed, so it cannot report its joined epoch and log end
   * offset.
   */
  void onDiskFailed(NodeId from, Incarnation incarnation, long imageEnd) {
    responses.put(
        from, new ReceivedResponse(incarnation, imageEnd, Optional.empty(), Assurance.INCOMPLETE));
  }

  /**
   * Returns whether the replica has responded from the current process of its broker and after it
   * became a member. An earlier response describes a replica that the node has since deleted.
   */
  boolean hasResponseFrom(BrokerImage broker, ControllerContext context) {
    ReceivedResponse response = responses.get(broker.node());
    return response != null
        && response.incarnation.equals(broker.incarnation())
        && response.imageEnd >= context.memberSince(partition, broker.node());
  }

  /**
   * Returns the valid responses, as defined by {@link #hasResponseFrom}, of live members with
   * complete replicas.
   */
  FenceResponses countedResponses(ControllerContext context, PartitionImage image) {
    Map<NodeId, FenceResponses.FenceResponse> positions = positions(context, image);
    positions.values().removeIf(fenceResponse -> !fenceResponse.isComplete());
    return new FenceResponses(image.votingSets(), positions);
  }

  /**
   * Returns the assurance of each live member that has responded, whether or not its response is
   * counted.
   */
  Map<NodeId, Assurance> assurances(ControllerContext context, PartitionImage image) {
    Map<NodeId, Assurance> assurances = new HashMap<>();
    responses.forEach((node, response) ->
        context
            .image()
            .broker(node)
            .filter(broker ->
                image.hasMember(node) && broker.live() && hasResponseFrom(broker, context))
            .ifPresent(_ -> assurances.put(node, response.assurance)));
    return assurances;
  }

  /**
   * Like {@link #countedResponses}, but excludes unverified replicas if the other responses are
   * sufficient. The log end offset of such a replica is not evidence of what was committed, so it
   * must not qualify a replica other than the most advanced one.
   */
  FenceResponses verifiedResponses(ControllerContext context, PartitionImage image) {
    FenceResponses all = countedResponses(context, image);
    Map<NodeId, Assurance> assurances = assurances(context, image);
    Map<NodeId, FenceResponses.FenceResponse> verified = new HashMap<>(all.responses());
    verified.keySet().removeIf(node -> assurances.get(node) == Assurance.UNVERIFIED);
    var rest = new FenceResponses(all.sets(), verified);
    return rest.isEnough() ? rest : all;
  }

  /** Returns whether the responses are sufficient only with that of an unverified replica. */
  boolean reliesOnUnverified(ControllerContext context, PartitionImage image) {
    return responses.entrySet().stream()
        .filter(it -> it.getValue().assurance == Assurance.UNVERIFIED)
        .anyMatch(it -> verifiedResponses(context, image).responses().containsKey(it.getKey()));
  }

  /**
   * Returns a voter that may have lost its newest records but is still ahead of all complete
   * replicas, if the complete replicas are sufficient only when an unverified replica is included.
   * Its additional records may be committed. It can lead safely, because its joined epoch and its
   * log end offset describe its log accurately.
   */
  Optional<NodeId> mostAdvancedWithLostTail(ControllerContext context, PartitionImage image) {
    Map<NodeId, Assurance> assurances = assurances(context, image);
    if (!assurances.containsValue(Assurance.INCOMPLETE)) {
      return Optional.empty();
    }
    return positions(context, image).entrySet().stream()
        .filter(each -> image.votingSets().stream().anyMatch(set -> set.contains(each.getKey())))
        .max(
            Map.Entry.<NodeId, FenceResponses.FenceResponse>comparingByValue(
                    FenceResponses.FenceResponse.UNCLEAN_ORDER)
                .thenComparing(each -> each.getValue().isComplete())
                .thenComparing(Map.Entry::getKey))
        .filter(each -> !each.getValue().isComplete() && each.getValue().lastJoined() >= 0)
        .filter(_ -> reliesOnUnverified(context, image))
        .map(Map.Entry::getKey);
  }

  /** Returns the live members that have not responded yet. */
  List<NodeId> pendingMembers(ControllerContext context, PartitionImage image) {
    return image.members().stream()
        .filter(node ->
            context
                .image()
                .broker(node)
                .filter(broker -> broker.live() && !hasResponseFrom(broker, context))
                .isPresent())
        .toList();
  }

  /** Like {@link #countedResponses}, but includes the responses of incomplete replicas. */
  Map<NodeId, FenceResponses.FenceResponse> positions(
      ControllerContext context, PartitionImage image) {
    Map<NodeId, FenceResponses.FenceResponse> positions = new HashMap<>();
    for (NodeId node : image.members()) {
      context
          .image()
          .broker(node)
          .filter(broker -> broker.live() && hasResponseFrom(broker, context))
          .flatMap(_ -> Optional.ofNullable(responses.get(node)))
          .flatMap(ReceivedResponse::position)
          .ifPresent(fenceResponse -> positions.put(node, fenceResponse));
    }
    return positions;
  }
}
