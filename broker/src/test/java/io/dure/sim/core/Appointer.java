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
 * Stands for all controllers and the metadata log. What it appoints is committed at once, and an
 * epoch has one appointment. But its messages may be lost, and several elections run at the same
 * time, as after changes of the active controller. It changes the voting set at any time, also when
 * the replicas are not ready.
 */
final class Appointer {
  static final NodeId ID = new NodeId(99);

  private static final TopicId TOPIC = new TopicId(new UUID(0, 1));
  private static final PartitionId PARTITION = new PartitionId(TOPIC, 0);

  record FenceAsked(int epoch) {}

  /**
   * @param seen the version of the image that the node had when it answered
   * @param deletions how many copies the node had deleted by then; only for the invariant
   */
  record FenceAnswered(
      Incarnation incarnation, long seen, int epoch, int joinedEpoch, long end, int deletions) {}

  /** Repeats any earlier appointment, out of order. */
  record AppointmentTold(Appointment appointment) {}

  /** The committed metadata; nodes ignore older versions. */
  record ImageTold(long version, PartitionImage image) {}

  record Register(int life) {}

  /**
   * @param version the metadata at the registration; the node takes part only from there on
   */
  record Registered(int life, Incarnation incarnation, long version) {}

  record OpenedTold(int epoch) {}

  private record Election(
      int epoch, boolean planned, long untilMs, Map<NodeId, FenceAnswered> answers) {}

  private record Registration(Incarnation incarnation, long version) {}

  private final CoreWorld world;
  private final List<NodeId> nodes;
  private final Map<NodeId, Integer> lives = new LinkedHashMap<>();
  private final Map<NodeId, Registration> registered = new LinkedHashMap<>();
  private final Map<NodeId, Long> droppedAt = new HashMap<>();
  private final List<Appointment> appointments = new ArrayList<>();
  private final List<Election> elections = new ArrayList<>();
  private final List<ImageTold> images = new ArrayList<>();
  private ClusterImage image = ClusterImage.EMPTY;
  private long registrations;
  private int seenEpoch;
  private int commitQuorum;
  private int setChanges;

  /**
   * @param nodes all nodes that may ever have a replica
   * @param replicas the nodes that vote at first
   */
  Appointer(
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
    images.add(new ImageTold(image.endOffset(), partition()));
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

  /** Number of epochs with other voters than the one before. */
  int setChanges() {
    return setChanges;
  }

  void start() {
    PartitionImage now = partition();
    appoint(
        0, now.preferredLeader(), new Incarnation(1), new VotingSet(now.replicas(), commitQuorum));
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
      askAll(epoch);
    }
  }

  /** Asks for other replicas or another commit quorum, or cancels the last such change. */
  void change() {
    int dice = world.rng().below(10);
    if (dice < 2) {
      commit(new MetadataRecord.TargetSet(PARTITION, List.of()));
    } else if (dice < 4) {
      commitQuorum = 0;
    } else {
      List<NodeId> shuffled = new ArrayList<>(nodes);
      List<NodeId> wanted = new ArrayList<>();
      int count = 1 + world.rng().below(Math.min(5, nodes.size()));
      if (world.disksAreLost()) {
        // The only replica may have lost its disk just before it becomes the only one.
        count = Math.max(count, Math.min(2, nodes.size()));
      }
      while (wanted.size() < count) {
        wanted.add(shuffled.remove(world.rng().below(shuffled.size())));
      }
      commit(new MetadataRecord.TargetSet(PARTITION, wanted));
    }
    world.trace().say("ctl", () -> "wants " + partition());
    tellAll();
  }

  /** Adds the node to the wanted replicas. */
  void wantAlso(NodeId node) {
    List<NodeId> wanted = new ArrayList<>(goal());
    if (!wanted.contains(node)) {
      wanted.add(node);
      commit(new MetadataRecord.TargetSet(PARTITION, wanted));
      tellAll();
    }
  }

  void receive(NodeId from, Object message) {
    switch (message) {
      case Register(int life) -> onRegister(from, life);
      case FenceAnswered answer -> onAnswer(from, answer);
      case OpenedTold(int epoch) -> onOpened(epoch);
      default -> throw new IllegalStateException("unknown " + message);
    }
  }

  private void onRegister(NodeId from, int life) {
    int known = lives.getOrDefault(from, 0);
    if (life > known) {
      lives.put(from, life);
      registered.put(from, new Registration(new Incarnation(++registrations), image.endOffset()));
    }
    if (life >= known) {
      Registration registration = registered.get(from);
      send(from, new Registered(life, registration.incarnation(), registration.version()));
    }
  }

  private void onOpened(int epoch) {
    if (partition().epoch() == epoch && !partition().earlier().isEmpty()) {
      commit(new MetadataRecord.EpochOpened(PARTITION, epoch));
      world.trace().say("ctl", () -> "knows as open " + epoch);
    }
  }

  private void onAnswer(NodeId from, FenceAnswered answer) {
    seenEpoch = Math.max(seenEpoch, answer.epoch());
    for (Election election : List.copyOf(elections)) {
      if (election.epoch() == answer.epoch()) {
        election.answers().put(from, answer);
        if (isEnough(election)) {
          long patienceUs = world.rng().chance(200) ? 60_000 : 3_000;
          world.scheduler().afterUs(world.rng().between(0, patienceUs), () -> decide(election));
        }
      }
    }
  }

  /**
   * True if the answers include a node of every commit quorum, for every voting set that may have
   * committed records.
   */
  private boolean isEnough(Election election) {
    List<NodeId> valid = valid(election);
    return partition().votingSets().stream()
        .allMatch(set -> valid.stream().filter(set::contains).count() >= set.answersNeeded());
  }

  private List<NodeId> valid(Election election) {
    return election.answers().entrySet().stream()
        .filter(e -> isValid(e.getKey(), e.getValue()))
        .map(Map.Entry::getKey)
        .toList();
  }

  private boolean isValid(NodeId node, FenceAnswered answer) {
    return partition().hasMember(node)
        && answer.joinedEpoch() != ReplicaState.INCOMPLETE
        && registered.containsKey(node)
        && answer.incarnation().equals(registered.get(node).incarnation())
        && answer.seen() >= droppedAt.getOrDefault(node, 0L);
  }

  private void decide(Election election) {
    if (!elections.contains(election) || !isEnough(election)) {
      return;
    }
    elections.remove(election);
    for (NodeId node : valid(election)) {
      if (election.answers().get(node).deletions() != world.node(node).deletions()) {
        throw new Violation("an election counts a copy that " + node + " has deleted");
      }
    }
    if (election.epoch() <= partition().epoch()) {
      return;
    }
    PartitionImage now = partition();
    VotingSet wanted = election.planned() ? wanted() : now.votingSet();
    Set<NodeId> candidates = new LinkedHashSet<>(wanted.replicas());
    now.votingSets().reversed().forEach(set -> candidates.addAll(set.replicas()));
    candidates.retainAll(valid(election));
    NodeId best = candidates.iterator().next();
    for (NodeId node : candidates) {
      if (further(election.answers().get(node), election.answers().get(best))) {
        best = node;
      }
    }
    appoint(
        election.epoch(),
        best,
        election.answers().get(best).incarnation(),
        setWith(best, wanted, now));
  }

  private VotingSet wanted() {
    PartitionImage now = partition();
    List<NodeId> replicas = now.target().isEmpty() ? now.replicas() : now.target();
    int majority = replicas.size() / 2 + 1;
    boolean more = commitQuorum == 0 ? world.rng().chance(500) : commitQuorum > majority;
    int most = replicas.size() - majority;
    return new VotingSet(replicas, more ? majority + world.rng().below(most + 1) : majority);
  }

  /**
   * Returns the voting set of the new epoch: the wanted set if the leader belongs to it, else the
   * newest one that it belongs to.
   */
  private static VotingSet setWith(NodeId leader, VotingSet wanted, PartitionImage now) {
    List<VotingSet> choice = new ArrayList<>(List.of(wanted));
    choice.addAll(now.votingSets().reversed());
    return choice.stream().filter(set -> set.contains(leader)).findFirst().orElseThrow();
  }

  private boolean further(FenceAnswered a, FenceAnswered b) {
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
    world.trace().say("ctl", () -> "appoints " + partition());
    appointments.add(appointment(partition()).orElseThrow());
    tellAll();
  }

  /**
   * Returns the images that a node with version {@code seen} gets: only the newest one, or in half
   * of the cases all between them, too.
   */
  List<ImageTold> imagesUpTo(ImageTold told, long seen) {
    List<ImageTold> all = new ArrayList<>();
    if (told.version() % 2 == 1) {
      images.stream()
          .filter(each -> each.version() > seen && each.version() < told.version())
          .forEach(all::add);
    }
    all.add(told);
    return all;
  }

  /** Returns the appointment that a replica gets from an image. */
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
    elections.forEach(e -> askAll(e.epoch()));
    tellAll();
    if (world.rng().chance(100)) {
      AppointmentTold old = new AppointmentTold(world.rng().pick(appointments));
      nodes.forEach(node -> send(node, old));
      // A node that was fenced for an abandoned election answers with that newer epoch.
      askAll(partition().epoch());
    }
    if (elections.isEmpty()) {
      if (!leads()) {
        elect(false);
        if (world.rng().chance(300)) {
          commit(new MetadataRecord.LeaderLost(PARTITION, partition().epoch()));
        }
      } else if (!partition().votingSet().replicas().equals(goal()) && isTimeToChange()) {
        elect(true);
      }
    }
    world.scheduler().afterMs(world.rng().between(15, 40), this::tick);
  }

  private List<NodeId> goal() {
    return partition().target().isEmpty() ? partition().replicas() : partition().target();
  }

  /**
   * Decides at random. A real controller waits until all replicas are in sync and the previous
   * change is complete.
   */
  private boolean isTimeToChange() {
    return world.rng().chance(world.troubled() ? 300 : 100);
  }

  private boolean leads() {
    PartitionImage now = partition();
    if (now.leader().isEmpty()) {
      return false;
    }
    SimNode leader = world.node(now.leader().orElseThrow());
    return leader.running()
        && registered.containsKey(leader.id())
        && now.leaderIncarnation().equals(registered.get(leader.id()).incarnation())
        && leader.life() == lives.getOrDefault(leader.id(), 0)
        // An abandoned election may have fenced the leader.
        && seenEpoch <= now.epoch();
  }

  private void askAll(int epoch) {
    partition().members().forEach(node -> send(node, new FenceAsked(epoch)));
  }

  private void tellAll() {
    nodes.forEach(node -> send(node, images.getLast()));
  }

  private void send(NodeId to, Object message) {
    world.network().send(ID, to, message);
  }

  /** Sends the node's answer to a fence that is durable. */
  void answerOf(SimNode node, ReplicaEffect.AnswerFence answer, long seen) {
    if (((ReplicaState) node.durableState()).epoch() < answer.epoch()) {
      throw new Violation(
          "%s tells %s while its disk has %s".formatted(node.id(), answer, node.durableState()));
    }
    Incarnation incarnation =
        world.life(node) == lives.getOrDefault(node.id(), 0) && registered.containsKey(node.id())
            ? registered.get(node.id()).incarnation()
            : Incarnation.NONE;
    node.send(
        ID,
        new FenceAnswered(
            incarnation,
            seen,
            answer.epoch(),
            answer.joinedEpoch(),
            answer.end(),
            node.deletions()));
  }
}
