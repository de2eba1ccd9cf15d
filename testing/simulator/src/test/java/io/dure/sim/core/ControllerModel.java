package io.dure.sim.core;

import io.dure.base.Incarnation;
import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.base.TopicId;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.MetadataRecord;
import io.dure.metadata.PartitionImage;
import io.dure.metadata.VotingSet;
import io.dure.replication.Appointment;
import io.dure.replication.ReplicaEffect;
import io.dure.replication.ReplicaState;
import io.dure.sim.Violation;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;

/**
 * A model of all controllers and the metadata log. Appointments are committed immediately, and each
 * epoch has one appointment. Its messages may be lost, and several elections run concurrently, as
 * after a controller failover. It changes the voting set at any time, even when the replicas are
 * not ready.
 */
final class ControllerModel {
  static final NodeId ID = new NodeId(99);

  private static final TopicId TOPIC = new TopicId(new UUID(0, 1));
  private static final PartitionId PARTITION = new PartitionId(TOPIC, 0);

  record FenceRequest(int epoch) {}

  /**
   * A response to a fence request.
   *
   * @param seen the node's image version when it responded
   * @param deletions the number of replicas that the node had deleted by then; used only by the
   *     invariant
   */
  record FenceResponse(
      Incarnation incarnation, long seen, int epoch, int joinedEpoch, long end, int deletions) {}

  /** A repetition of an arbitrary earlier appointment, delivered out of order. */
  record AppointmentNotice(Appointment appointment) {}

  /** The committed metadata; nodes ignore older versions. */
  record ImageUpdate(long version, PartitionImage image) {}

  record Register(int processNumber) {}

  /**
   * A registration response.
   *
   * @param version the metadata version at registration; the node ignores earlier versions
   */
  record Registered(int processNumber, Incarnation incarnation, long version) {}

  record EpochOpenedNotice(int epoch) {}

  private record Election(
      int epoch, boolean planned, long untilMs, Map<NodeId, FenceResponse> responses) {}

  private record Registration(Incarnation incarnation, long version) {}

  private final CoreWorld world;
  private final List<NodeId> nodes;
  private final Map<NodeId, Integer> processNumbers = new LinkedHashMap<>();
  private final Map<NodeId, Registration> registered = new LinkedHashMap<>();
  private final Map<NodeId, Long> droppedAt = new HashMap<>();
  private final List<Appointment> appointments = new ArrayList<>();
  private final List<Election> elections = new ArrayList<>();
  private final List<ImageUpdate> images = new ArrayList<>();
  private ClusterImage image = ClusterImage.EMPTY;
  private long registrations;
  private int seenEpoch;
  private int commitQuorum;
  private int setChanges;

  /**
   * Creates the controller model.
   *
   * @param nodes all nodes that may ever host a replica
   * @param replicas the initial voting replicas
   */
  ControllerModel(
      CoreWorld world,
      List<NodeId> nodes,
      List<NodeId> replicas,
      List<NodeId> target,
      int commitQuorum) {
    this.world = world;
    this.nodes = nodes;
    this.commitQuorum = commitQuorum;
    commit(
        new MetadataRecord.TopicCreated(TOPIC, "t", false),
        new MetadataRecord.PartitionCreated(PARTITION, replicas),
        new MetadataRecord.TargetSet(PARTITION, target));
  }

  private void commit(MetadataRecord... records) {
    Set<NodeId> before =
        image.partition(PARTITION).map(p -> Set.copyOf(p.members())).orElse(Set.of());
    image = image.apply(List.of(records), image.endOffset() + records.length);
    images.add(new ImageUpdate(image.endOffset(), partition()));
    for (NodeId node : before) {
      if (!partition().hasMember(node)) {
        droppedAt.put(node, image.endOffset());
      }
    }
  }

  PartitionImage partition() {
    return image.partition(PARTITION).orElseThrow();
  }

  int appointed() {
    return appointments.size();
  }

  /** Returns the number of epochs whose voters differ from those of the previous epoch. */
  int setChanges() {
    return setChanges;
  }

  void start() {
    PartitionImage now = partition();
    appoint(0, now.firstReplica(), new Incarnation(1), new VotingSet(now.replicas(), commitQuorum));
    tick();
  }

  /** Starts an election, with or without a reason. */
  void elect() {
    elect(world.rng().chance(500));
  }

  private void elect(boolean planned) {
    if (elections.size() < 3) {
      int epoch = Math.max(partition().epoch(), seenEpoch) + (world.rng().chance(200) ? 2 : 1);
      long untilMs = world.scheduler().nowMs() + 300;
      elections.add(new Election(epoch, planned, untilMs, new LinkedHashMap<>()));
      fenceAll(epoch);
    }
  }

  /** Requests a reassignment or a different commit quorum, or cancels the last reassignment. */
  void change() {
    int dice = world.rng().below(10);
    if (dice < 2) {
      commit(new MetadataRecord.TargetSet(PARTITION, List.of()));
    } else if (dice < 4) {
      commitQuorum = 0;
    } else {
      List<NodeId> shuffled = new ArrayList<>(nodes);
      List<NodeId> targetSet = new ArrayList<>();
      int count = 1 + world.rng().below(Math.min(5, nodes.size()));
      if (world.disksAreLost()) {
        // A replica may have lost its disk just before it becomes the only replica.
        count = Math.max(count, Math.min(2, nodes.size()));
      }
      while (targetSet.size() < count) {
        targetSet.add(shuffled.remove(world.rng().below(shuffled.size())));
      }
      commit(new MetadataRecord.TargetSet(PARTITION, targetSet));
    }
    world.trace().log("ctl", () -> "reassigns " + partition());
    broadcastImage();
  }

  /** Adds the node to the target replicas. */
  void addToTarget(NodeId node) {
    List<NodeId> targetSet = new ArrayList<>(targetReplicas());
    if (!targetSet.contains(node)) {
      targetSet.add(node);
      commit(new MetadataRecord.TargetSet(PARTITION, targetSet));
      broadcastImage();
    }
  }

  void receive(NodeId from, Object message) {
    switch (message) {
      case Register(int processNumber) -> onRegister(from, processNumber);
      case FenceResponse response -> onFenceResponse(from, response);
      case EpochOpenedNotice(int epoch) -> onOpened(epoch);
      default -> throw new IllegalStateException("unknown " + message);
    }
  }

  private void onRegister(NodeId from, int processNumber) {
    int known = processNumbers.getOrDefault(from, 0);
    if (processNumber > known) {
      processNumbers.put(from, processNumber);
      registered.put(from, new Registration(new Incarnation(++registrations), image.endOffset()));
    }
    if (processNumber >= known) {
      Registration registration = registered.get(from);
      send(from, new Registered(processNumber, registration.incarnation(), registration.version()));
    }
  }

  private void onOpened(int epoch) {
    if (partition().epoch() == epoch && !partition().earlier().isEmpty()) {
      commit(new MetadataRecord.EpochOpened(PARTITION, epoch));
      world.trace().log("ctl", () -> "records open epoch " + epoch);
    }
  }

  private void onFenceResponse(NodeId from, FenceResponse response) {
    seenEpoch = Math.max(seenEpoch, response.epoch());
    for (Election election : List.copyOf(elections)) {
      if (election.epoch() == response.epoch()) {
        election.responses().put(from, response);
        if (hasEnoughResponses(election)) {
          long timeoutUs = world.rng().chance(200) ? 60_000 : 3_000;
          world.scheduler().afterUs(world.rng().between(0, timeoutUs), () -> decide(election));
        }
      }
    }
  }

  /**
   * Returns true if the responses intersect every commit quorum of every voting set that may have
   * committed records.
   */
  private boolean hasEnoughResponses(Election election) {
    List<NodeId> valid = valid(election);
    return partition().votingSets().stream()
        .allMatch(set -> valid.stream().filter(set::contains).count() >= set.requiredResponses());
  }

  private List<NodeId> valid(Election election) {
    return election.responses().entrySet().stream()
        .filter(e -> isValid(e.getKey(), e.getValue()))
        .map(Map.Entry::getKey)
        .toList();
  }

  private boolean isValid(NodeId node, FenceResponse response) {
    return partition().hasMember(node)
        && response.joinedEpoch() != ReplicaState.INCOMPLETE
        && registered.containsKey(node)
        && response.incarnation().equals(registered.get(node).incarnation())
        && response.seen() >= droppedAt.getOrDefault(node, 0L);
  }

  private void decide(Election election) {
    if (!elections.contains(election) || !hasEnoughResponses(election)) {
      return;
    }
    elections.remove(election);
    for (NodeId node : valid(election)) {
      if (election.responses().get(node).deletions() != world.node(node).deletions()) {
        throw new Violation("an election counts a replica that " + node + " has deleted");
      }
    }
    if (election.epoch() <= partition().epoch()) {
      return;
    }
    PartitionImage now = partition();
    VotingSet targetSet = election.planned() ? targetSet() : now.votingSet();
    Set<NodeId> candidates = new LinkedHashSet<>(targetSet.replicas());
    now.votingSets().reversed().forEach(set -> candidates.addAll(set.replicas()));
    candidates.retainAll(valid(election));
    NodeId best = candidates.iterator().next();
    for (NodeId node : candidates) {
      if (isAhead(election.responses().get(node), election.responses().get(best))) {
        best = node;
      }
    }
    appoint(
        election.epoch(),
        best,
        election.responses().get(best).incarnation(),
        setWith(best, targetSet, now));
  }

  private VotingSet targetSet() {
    PartitionImage now = partition();
    List<NodeId> replicas = now.target().isEmpty() ? now.replicas() : now.target();
    int majority = replicas.size() / 2 + 1;
    boolean more = commitQuorum == 0 ? world.rng().chance(500) : commitQuorum > majority;
    int most = replicas.size() - majority;
    return new VotingSet(replicas, more ? majority + world.rng().below(most + 1) : majority);
  }

  /**
   * Returns the voting set of the new epoch: the target set if it contains the leader, otherwise
   * the newest set that does.
   */
  private static VotingSet setWith(NodeId leader, VotingSet targetSet, PartitionImage now) {
    List<VotingSet> choice = new ArrayList<>(List.of(targetSet));
    choice.addAll(now.votingSets().reversed());
    return choice.stream().filter(set -> set.contains(leader)).findFirst().orElseThrow();
  }

  private boolean isAhead(FenceResponse a, FenceResponse b) {
    if (a.joinedEpoch() != b.joinedEpoch()) {
      return a.joinedEpoch() > b.joinedEpoch();
    }
    return a.end() > b.end();
  }

  private void appoint(int epoch, NodeId leader, Incarnation incarnation, VotingSet set) {
    setChanges += set.replicas().equals(partition().replicas()) ? 0 : 1;
    commit(
        new MetadataRecord.LeaderAppointed(
            PARTITION, epoch, leader, incarnation, set.replicas(), set.commitQuorum()));
    world.trace().log("ctl", () -> "appoints " + partition());
    appointments.add(appointment(partition()).orElseThrow());
    broadcastImage();
  }

  /**
   * Returns the images that a node with version {@code seen} receives: only the newest one or, in
   * half of the cases, all intermediate ones as well.
   */
  List<ImageUpdate> imagesUpTo(ImageUpdate update, long seen) {
    List<ImageUpdate> all = new ArrayList<>();
    if (update.version() % 2 == 1) {
      images.stream()
          .filter(each -> each.version() > seen && each.version() < update.version())
          .forEach(all::add);
    }
    all.add(update);
    return all;
  }

  /** Returns the appointment that a replica derives from an image. */
  static Optional<Appointment> appointment(PartitionImage image) {
    return image
        .leader()
        .map(leader ->
            new Appointment(
                image.epoch(),
                leader,
                image.leaderIncarnation(),
                image.replicas(),
                image.learners(),
                image.commitQuorum()));
  }

  private void tick() {
    elections.removeIf(e -> world.scheduler().nowMs() > e.untilMs());
    elections.forEach(e -> fenceAll(e.epoch()));
    broadcastImage();
    if (world.rng().chance(100)) {
      AppointmentNotice old = new AppointmentNotice(world.rng().pick(appointments));
      nodes.forEach(node -> send(node, old));
      // A node that was fenced for an abandoned election responds with that newer epoch.
      fenceAll(partition().epoch());
    }
    if (elections.isEmpty()) {
      if (!hasLiveLeader()) {
        elect(false);
        if (world.rng().chance(300)) {
          commit(new MetadataRecord.LeaderLost(PARTITION, partition().epoch()));
        }
      } else if (!partition().votingSet().replicas().equals(targetReplicas()) && isTimeToChange()) {
        elect(true);
      }
    }
    world.scheduler().afterMs(world.rng().between(15, 40), this::tick);
  }

  private List<NodeId> targetReplicas() {
    return partition().target().isEmpty() ? partition().replicas() : partition().target();
  }

  /**
   * Decides at random. A real controller waits until all replicas are in sync and the previous
   * change is complete.
   */
  private boolean isTimeToChange() {
    return world.rng().chance(world.faultsEnabled() ? 300 : 100);
  }

  private boolean hasLiveLeader() {
    PartitionImage now = partition();
    if (now.leader().isEmpty()) {
      return false;
    }
    SimNode leader = world.node(now.leader().orElseThrow());
    return leader.running()
        && registered.containsKey(leader.id())
        && now.leaderIncarnation().equals(registered.get(leader.id()).incarnation())
        && leader.processNumber() == processNumbers.getOrDefault(leader.id(), 0)
        // An abandoned election may have fenced the leader.
        && seenEpoch <= now.epoch();
  }

  private void fenceAll(int epoch) {
    partition().members().forEach(node -> send(node, new FenceRequest(epoch)));
  }

  private void broadcastImage() {
    nodes.forEach(node -> send(node, images.getLast()));
  }

  private void send(NodeId to, Object message) {
    world.network().send(ID, to, message);
  }

  /** Sends the node's response to a fence request, once the fence is durable. */
  void sendFenceResponse(SimNode node, ReplicaEffect.RespondToFence response, long seen) {
    if (((ReplicaState) node.durableState()).epoch() < response.epoch()) {
      throw new Violation(
          "%s sends %s while its durable state is %s"
              .formatted(node.id(), response, node.durableState()));
    }
    Incarnation incarnation =
        world.processNumber(node) == processNumbers.getOrDefault(node.id(), 0)
                && registered.containsKey(node.id())
            ? registered.get(node.id()).incarnation()
            : Incarnation.NONE;
    node.send(
        ID,
        new FenceResponse(
            incarnation,
            seen,
            response.epoch(),
            response.joinedEpoch(),
            response.end(),
            node.deletions()));
  }
}
