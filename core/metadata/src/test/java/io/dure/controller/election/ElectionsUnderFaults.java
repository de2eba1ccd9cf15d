package io.dure.controller.election;

import io.dure.base.Assurance;
import io.dure.base.Endpoint;
import io.dure.base.Incarnation;
import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.base.TopicId;
import io.dure.config.Feature;
import io.dure.controller.Controller;
import io.dure.controller.api.Command;
import io.dure.controller.api.ControllerEffect;
import io.dure.controller.api.ControllerEvent;
import io.dure.controller.api.ControllerSettings;
import io.dure.memory.MemoryBudgets;
import io.dure.metadata.BrokerImage;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.MetadataRecord;
import io.dure.metadata.PartitionImage;
import io.dure.metadata.VotingSet;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.UUID;

/**
 * A simulation of one partition whose replicas crash, restart, miss messages and receive metadata
 * late, while controller failovers discard uncommitted metadata. Replication is reduced to the
 * parts that elections depend on: joining an epoch, storing a prefix of the leader's log, and
 * committing the records that a quorum of the epoch has stored.
 *
 * <p>These invariants are checked at every step: each epoch has one leader; no appointment is based
 * on too few fence responses or refers to a terminated process; the leader has all committed
 * records.
 */
final class ElectionsUnderFaults {
  private static final TopicId TOPIC = new TopicId(new UUID(1, 1));
  private static final PartitionId PARTITION = new PartitionId(TOPIC, 0);

  private final Random random;
  private final int replicas;
  private final int commitQuorum;
  private final int leastQuorum;
  private final List<Replica> nodes = new ArrayList<>();

  /**
   * The metadata log. Batches at or after {@code committedBatches} may be lost when the controller
   * fails.
   */
  private final List<List<MetadataRecord>> batches = new ArrayList<>();

  private final List<ClusterImage> images = new ArrayList<>(List.of(ClusterImage.EMPTY));
  private int committedBatches;
  private Controller controller;
  private int controllerNode;
  private int controllerEpoch;
  private long nowMs;

  private final List<ControllerEffect.SendFence> fences = new ArrayList<>();
  private final List<ControllerEvent.FenceResponsesReceived> responses = new ArrayList<>();
  private final Map<Integer, Map<NodeId, Incarnation>> responded = new HashMap<>();
  private final Map<Integer, NodeId> leaderOfEpoch = new HashMap<>();
  private final List<Long> committed = new ArrayList<>();
  private long recordIds;
  int appointments;
  int plannedReturns;

  /** A replica. The fields {@code epoch}, {@code joined} and {@code log} survive a crash. */
  private static final class Replica {
    final NodeId node;
    boolean up;

    /** Whether the replica is running but its messages do not reach the controller. */
    boolean muted;

    UUID process = new UUID(0, 0);
    Incarnation incarnation = Incarnation.NONE;
    int seenBatches;
    int epoch = -1;
    int joined = -1;
    List<Long> log = new ArrayList<>();
    int leading = -1;
    int startEnd;
    int ledQuorum;
    final Set<Integer> ledInThisIncarnation = new HashSet<>();
    final Map<NodeId, Integer> acked = new HashMap<>();

    Replica(int id) {
      node = new NodeId(id);
    }
  }

  ElectionsUnderFaults(long seed) {
    random = new Random(seed);
    replicas = List.of(5, 3, 3, 2).get(random.nextInt(4));
    int minInSync = (replicas + 1) / 2 + (random.nextInt(4) == 0 ? 1 : 0);
    commitQuorum = VotingSet.quorumOf(replicas, minInSync);
    leastQuorum = minInSync;
    for (int i = 1; i <= replicas; i++) {
      nodes.add(new Replica(i));
    }
    nodes.forEach(this::start);
    takeOver();
    for (Replica replica : nodes) {
      register(replica);
    }
    toController(
        new ControllerEvent.CommandReceived(
            1,
            new Command.CreateTopics(
                List.of(
                    new Command.NewTopic(
                        TOPIC,
                        "t",
                        1,
                        replicas,
                        List.of(),
                        Map.of("min.insync.replicas", Optional.of(Integer.toString(minInSync))))),
                false),
            0));
    committedBatches = batches.size();
  }

  void run(int steps) {
    for (int i = 0; i < steps; i++) {
      step();
    }
  }

  /**
   * Runs the partition without faults for a while. Returns true if the preferred replica then leads
   * and commits.
   */
  boolean heal() {
    nodes.stream().filter(replica -> !replica.up).forEach(this::start);
    nodes.forEach(replica -> replica.muted = false);
    takeOver();
    for (int i = 0; i < 2_000; i++) {
      tick();
      while (!fences.isEmpty()) {
        deliverFence(fences.removeFirst());
      }
      while (!responses.isEmpty()) {
        deliverResponse(responses.removeFirst());
      }
      committedBatches = batches.size();
      for (Replica replica : nodes) {
        catchUp(replica, batches.size());
        register(replica);
      }
      replicateAll();
    }
    int before = committed.size();
    nodes.stream().filter(replica -> replica.leading >= 0).forEach(this::append);
    replicateAll();
    Optional<NodeId> leader = partition().flatMap(PartitionImage::leader);
    return committed.size() > before
        && partition().orElseThrow().commitQuorum() == commitQuorum
        && leader.equals(partition().map(PartitionImage::firstReplica));
  }

  private void replicateAll() {
    for (Replica leader : nodes) {
      for (Replica follower : nodes) {
        if (leader.leading >= 0) {
          replicate(leader, follower, Integer.MAX_VALUE);
          reportInSync(leader);
        }
      }
    }
  }

  private void step() {
    Replica one = nodes.get(random.nextInt(replicas));
    int dice = random.nextInt(1_000);
    if (dice < 12) {
      crash(one);
    } else if (dice < 40) {
      if (!one.up) {
        start(one);
      }
    } else if (dice < 44) {
      takeOver();
    } else if (dice < 260) {
      tick();
    } else if (dice < 470) {
      if (!fences.isEmpty()) {
        ControllerEffect.SendFence fence = fences.remove(random.nextInt(fences.size()));
        if (random.nextInt(10) == 0) {
          fences.add(fence);
        }
        if (random.nextInt(8) != 0) {
          deliverFence(fence);
        }
      }
    } else if (dice < 660) {
      if (!responses.isEmpty()) {
        ControllerEvent.FenceResponsesReceived response =
            responses.remove(random.nextInt(responses.size()));
        if (random.nextInt(10) == 0) {
          responses.add(response);
        }
        if (random.nextInt(8) != 0) {
          deliverResponse(response);
        }
      }
    } else if (dice < 700) {
      committedBatches += random.nextInt(batches.size() - committedBatches + 1);
    } else if (dice < 800) {
      catchUp(one, one.seenBatches + random.nextInt(committedBatches - one.seenBatches + 1));
      register(one);
    } else if (dice < 830) {
      append(one);
    } else if (dice < 980) {
      replicate(one, nodes.get(random.nextInt(replicas)), random.nextInt(6));
    } else if (dice < 985) {
      one.muted = !one.muted;
    } else {
      reportInSync(one);
    }
  }

  private void crash(Replica replica) {
    replica.up = false;
    replica.leading = -1;
    replica.acked.clear();
    replica.ledInThisIncarnation.clear();
    if (replica.node.value() == controllerNode) {
      takeOver();
    } else if (random.nextBoolean()) {
      toController(new ControllerEvent.BrokerGone(replica.node));
    }
  }

  private void start(Replica replica) {
    replica.up = true;
    replica.process = new UUID(random.nextLong(), random.nextLong());
    replica.incarnation = Incarnation.NONE;
    replica.seenBatches = Math.min(replica.seenBatches, committedBatches);
  }

  private void register(Replica replica) {
    if (replica.up && replica.incarnation.equals(Incarnation.NONE)) {
      toController(
          new ControllerEvent.RegistrationRequested(
              replica.node,
              replica.process,
              new Endpoint("h", 1),
              Optional.empty(),
              Feature.supported(),
              false,
              false));
    }
  }

  /**
   * Starts a controller on a running node, from a log that contains all committed records and
   * possibly more.
   */
  private void takeOver() {
    List<Replica> up = nodes.stream().filter(replica -> replica.up).toList();
    if (up.isEmpty()) {
      start(nodes.getFirst());
      up = List.of(nodes.getFirst());
    }
    controllerNode = up.get(random.nextInt(up.size())).node.value();
    committedBatches += random.nextInt(batches.size() - committedBatches + 1);
    batches.subList(committedBatches, batches.size()).clear();
    images.subList(committedBatches + 1, images.size()).clear();
    controllerEpoch++;
    responded.clear();
    controller =
        new Controller(
            new NodeId(controllerNode),
            ControllerSettings.DEFAULTS,
            MemoryBudgets.ofHeap(Long.MAX_VALUE));
    toController(
        new ControllerEvent.Activated(
            controllerEpoch, images.getLast(), Set.of(), new UUID(1, 2), nowMs));
  }

  private void tick() {
    nowMs += 50;
    for (Replica replica : nodes) {
      if (replica.up && !replica.muted) {
        toController(new ControllerEvent.BrokerContacted(replica.node, replica.process, nowMs));
      }
    }
    toController(new ControllerEvent.Tick(nowMs));
  }

  private void toController(ControllerEvent event) {
    List<ControllerEvent> computed = new ArrayList<>();
    for (ControllerEffect effect : controller.step(event)) {
      switch (effect) {
        case ControllerEffect.Append append -> {
          check(
              append.baseOffset() == images.getLast().endOffset(),
              "append is not at the log end offset");
          for (MetadataRecord record : append.records()) {
            if (record instanceof MetadataRecord.LeaderAppointed appointed) {
              checkAppointment(appointed);
            }
          }
          batches.add(append.records());
          images.add(
              images
                  .getLast()
                  .apply(append.records(), append.baseOffset() + append.records().size()));
        }
        case ControllerEffect.SendFence fence -> fences.add(fence);
        case ControllerEffect.Compute compute -> computed.add(compute.work().get());
        case ControllerEffect.Reply _,
            ControllerEffect.Audit _,
            ControllerEffect.RegistrationRejected _,
            ControllerEffect.BrokerSilent _,
            ControllerEffect.WaitsForReplicas _,
            ControllerEffect.WaitExpired _ -> {}
      }
    }
    computed.forEach(this::toController);
  }

  private void checkAppointment(MetadataRecord.LeaderAppointed appointed) {
    appointments++;
    check(appointed.commitQuorum() >= leastQuorum, "appointed a quorum below min.insync.replicas");
    ClusterImage image = images.getLast();
    Optional<BrokerImage> leader = image.broker(appointed.leader());
    check(leader.isPresent() && leader.get().live(), "appointed a dead leader");
    check(
        leader.orElseThrow().incarnation().equals(appointed.incarnation()),
        "appointed a stale incarnation");
    if (appointed.epoch() > 0) {
      long counting =
          responded.getOrDefault(appointed.epoch(), Map.of()).entrySet().stream()
              .filter(response ->
                  image
                      .broker(response.getKey())
                      .filter(broker -> broker.incarnation().equals(response.getValue()))
                      .isPresent())
              .count();
      check(counting >= replicas - commitQuorum + 1, "appointed from " + counting + " responses");
    }
    if (partition()
        .filter(p ->
            p.leader().isPresent()
                && p.firstReplica().equals(appointed.leader())
                && image.isLive(p.leader().get()))
        .isPresent()) {
      plannedReturns++;
    }
  }

  private Optional<PartitionImage> partition() {
    return images.getLast().partition(PARTITION);
  }

  private Replica replica(NodeId node) {
    return nodes.get(node.value() - 1);
  }

  private void deliverFence(ControllerEffect.SendFence fence) {
    Replica replica = replica(fence.to());
    if (!replica.up) {
      return;
    }
    for (ControllerEffect.PartitionFence of : fence.fences()) {
      if (of.epoch() > replica.epoch) {
        replica.epoch = of.epoch();
        replica.leading = -1;
      }
    }
    responses.add(
        new ControllerEvent.FenceResponsesReceived(
            replica.node,
            fence.controllerEpoch(),
            replica.incarnation,
            images.get(replica.seenBatches).endOffset(),
            List.of(
                new ControllerEvent.FenceResponse(
                    PARTITION,
                    replica.epoch,
                    replica.joined,
                    0,
                    replica.log.size(),
                    Assurance.INTACT))));
  }

  private void deliverResponse(ControllerEvent.FenceResponsesReceived response) {
    if (response.controllerEpoch() == controllerEpoch) {
      responded
          .computeIfAbsent(response.responses().getFirst().epoch(), _ -> new HashMap<>())
          .merge(response.from(), response.incarnation(), (a, b) -> a.value() > b.value() ? a : b);
    }
    toController(response);
  }

  /** Delivers committed metadata to the replica, one batch at a time. */
  private void catchUp(Replica replica, int toBatches) {
    while (replica.up && replica.seenBatches < toBatches) {
      replica.seenBatches++;
      ClusterImage image = images.get(replica.seenBatches);
      image
          .broker(replica.node)
          .filter(broker -> broker.process().equals(replica.process))
          .ifPresent(broker -> replica.incarnation = broker.incarnation());
      image
          .partition(PARTITION)
          .filter(p -> p.leader().isPresent())
          .ifPresent(p -> appointed(replica, p));
    }
  }

  private void appointed(Replica replica, PartitionImage partition) {
    NodeId leader = partition.leader().orElseThrow();
    NodeId before = leaderOfEpoch.putIfAbsent(partition.epoch(), leader);
    check(before == null || before.equals(leader), "two leaders of epoch " + partition.epoch());
    boolean mine =
        leader.equals(replica.node)
            && partition.leaderIncarnation().equals(replica.incarnation)
            && partition.epoch() >= replica.epoch
            && replica.ledInThisIncarnation.add(partition.epoch());
    if (partition.epoch() > replica.epoch) {
      replica.leading = -1;
      replica.epoch = partition.epoch();
    }
    if (mine) {
      check(
          replica.log.size() >= committed.size()
              && replica.log.subList(0, committed.size()).equals(committed),
          "leader of epoch " + partition.epoch() + " lacks committed records");
      replica.leading = partition.epoch();
      replica.startEnd = replica.log.size();
      replica.ledQuorum = partition.commitQuorum();
      replica.joined = partition.epoch();
      replica.acked.clear();
    }
  }

  private void append(Replica leader) {
    if (leader.up && leader.leading >= 0) {
      leader.log.add(((long) leader.leading << 32) | recordIds++);
      commit(leader);
    }
  }

  /**
   * Makes the follower truncate its divergent records, replicate some records, and acknowledge them
   * once it has joined the epoch.
   */
  private void replicate(Replica leader, Replica follower, int records) {
    boolean possible =
        leader.up
            && leader.leading >= 0
            && follower.up
            && follower != leader
            && follower.epoch <= leader.leading;
    if (!possible) {
      return;
    }
    if (follower.epoch < leader.leading) {
      follower.epoch = leader.leading;
      follower.leading = -1;
    }
    int common = 0;
    while (common < Math.min(follower.log.size(), leader.log.size())
        && follower.log.get(common).equals(leader.log.get(common))) {
      common++;
    }
    int end = (int) Math.min(leader.log.size(), (long) common + records);
    follower.log = new ArrayList<>(leader.log.subList(0, end));
    if (end >= leader.startEnd) {
      follower.joined = leader.leading;
      leader.acked.put(follower.node, end);
    }
    commit(leader);
  }

  private void commit(Replica leader) {
    List<Integer> ends = new ArrayList<>(leader.ledQuorum == 1 ? List.of() : leader.acked.values());
    ends.add(leader.log.size());
    if (ends.size() < leader.ledQuorum) {
      return;
    }
    ends.sort((a, b) -> Integer.compare(b, a));
    int end = ends.get(leader.ledQuorum - 1);
    int shared = Math.min(end, committed.size());
    check(
        leader.log.subList(0, shared).equals(committed.subList(0, shared)),
        "committed records changed");
    if (end > committed.size()) {
      committed.addAll(leader.log.subList(committed.size(), end));
    }
  }

  private void reportInSync(Replica leader) {
    if (leader.up && leader.leading >= 0) {
      Set<NodeId> inSync = new HashSet<>(leader.acked.keySet());
      inSync.add(leader.node);
      toController(
          new ControllerEvent.InSyncReported(leader.node, PARTITION, leader.leading, inSync));
      if (inSync.size() >= leader.ledQuorum) {
        toController(new ControllerEvent.OpenedReported(leader.node, PARTITION, leader.leading));
      }
    }
  }

  private static void check(boolean condition, String message) {
    if (!condition) {
      throw new AssertionError(message);
    }
  }
}
