package io.dure.sim.group;

import io.dure.base.TopicId;
import io.dure.group.member.PartitionSet;
import io.dure.metadata.MetadataRecord;
import io.dure.metadata.TopicImage;
import io.dure.sim.SimRng;
import io.dure.sim.Simulation;
import io.dure.sim.Trace;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * Simulates one group with joins, leaves, crashes, lost messages, coordinators that fail at any
 * point, a compacted log, and topics that are created, expanded, deleted and recreated. The members
 * use the consumer protocol (KIP-848); in some runs, some use the classic protocol.
 */
public final class GroupSimulation {
  private static final int STEPS = 500;
  private static final int QUIET_MS = 40_000;
  private static final int MAX_MEMBERS = 8;
  private static final List<String> EVENTS =
      List.of(
          "failovers",
          "compactions",
          "leaves",
          "temporary leaves",
          "kills",
          "subscription changes",
          "topics deleted",
          "topics expanded",
          "classic assignments");
  private static final List<String> TOPICS = List.of("apples", "bread", "bottles");

  private final SimRng rng;
  private final GroupWorld world;
  private final boolean mixed;
  private final boolean cooperative;
  private final boolean sameSubscriptions;
  private int names;

  private GroupSimulation(long seed, Trace.Sink sink) {
    rng = new SimRng(seed);
    mixed = rng.chance(500);
    cooperative = rng.chance(500);
    sameSubscriptions = rng.chance(500);
    world = new GroupWorld(rng.split(), seed, rng.pick(List.of(0, 20, 100)), sink);
  }

  public static Simulation.Stats run(long seed, Trace.Sink sink) {
    return new GroupSimulation(seed, sink).run();
  }

  private Simulation.Stats run() {
    world.createTopic("apples", 0, 1 + rng.below(12));
    for (int step = 0; step < STEPS; step++) {
      injectFault();
      world.advance(rng.between(1, 120));
      world.checkEpochs();
      if (step % 50 == 0) {
        world.checkReplay();
      }
    }
    world.heal();
    if (world.members().isEmpty()) {
      world.add(newMember(Optional.empty()));
    }
    for (int ms = 0; ms < QUIET_MS; ms += 100) {
      world.advance(100);
      world.checkEpochs();
    }
    world.checkReplay();
    checkStable();
    return world.stats().including(EVENTS);
  }

  private void injectFault() {
    List<GroupMember> members = List.copyOf(world.members());
    switch (rng.below(40)) {
      case 0, 1, 2 -> {
        if (members.size() < MAX_MEMBERS) {
          world.add(
              mixed && rng.chance(500)
                  ? new ClassicProtocolMember(world, "old" + names++, topics(), cooperative)
                  : newMember(instance(members)));
        }
      }
      case 3, 4 -> {
        if (!members.isEmpty()) {
          GroupMember member = rng.pick(members);
          world.count("leaves");
          member.leave();
          world.remove(member);
        }
      }
      case 5 -> {
        if (!members.isEmpty()) {
          world.count("kills");
          world.remove(rng.pick(members));
        }
      }
      case 6 -> {
        if (!members.isEmpty()
            && rng.pick(members) instanceof ConsumerProtocolMember m
            && m.instanceId().isPresent()) {
          world.count("temporary leaves");
          m.leaveTemporarily();
          world.remove(m);
        }
      }
      case 7 -> {
        if (!sameSubscriptions
            && !members.isEmpty()
            && rng.pick(members) instanceof ConsumerProtocolMember m) {
          world.count("subscription changes");
          m.subscribe(topics(), regex());
        }
      }
      case 8, 9 -> changeTopics();
      case 10 -> world.failOver();
      case 11 -> {
        world.compact(true);
        world.failOver();
      }
      default -> {}
    }
  }

  private ConsumerProtocolMember newMember(Optional<String> instance) {
    return new ConsumerProtocolMember(
        world,
        "new" + names++,
        instance,
        rng.chance(500) ? Optional.of("rack" + (1 + rng.below(3))) : Optional.empty(),
        topics(),
        regex());
  }

  /** Returns a group instance ID that no member uses. */
  private Optional<String> instance(List<GroupMember> members) {
    String name = "instance" + rng.below(3);
    boolean used =
        members.stream()
            .anyMatch(m ->
                m instanceof ConsumerProtocolMember n && n.instanceId().equals(Optional.of(name)));
    return used || rng.chance(500) ? Optional.empty() : Optional.of(name);
  }

  private Set<String> topics() {
    return sameSubscriptions
        ? Set.copyOf(TOPICS)
        : new TreeSet<>(List.of(rng.pick(TOPICS), "apples"));
  }

  private Optional<String> regex() {
    return !sameSubscriptions && rng.chance(300) ? Optional.of("b.*") : Optional.empty();
  }

  private void changeTopics() {
    String name = rng.pick(TOPICS);
    Optional<TopicImage> topic = world.image().topic(name);
    if (topic.isEmpty()) {
      world.createTopic(name, 0, 1 + rng.below(8));
    } else if (rng.chance(300)) {
      world.count("topics deleted");
      world.apply(new MetadataRecord.TopicDeleted(topic.get().id()));
    } else if (topic.get().partitions().size() < 20) {
      int size = topic.get().partitions().size();
      world.count("topics expanded");
      world.createTopic(name, size, size + 1 + rng.below(3));
    }
  }

  /**
   * Checks, after a period without changes, that every subscribed partition has an owner and that
   * the assignment is balanced.
   */
  private void checkStable() {
    PartitionSet<TopicId> owned = PartitionSet.none();
    var sizes = new ArrayList<Integer>();
    boolean onlyNew = true;
    for (GroupMember member : world.members()) {
      owned = owned.plus(member.owned());
      sizes.add(member.owned().size());
      onlyNew &= member instanceof ConsumerProtocolMember;
    }
    String state = world.described().toString();
    if (onlyNew) {
      world.check(world.described().state().equals("Stable"), "group is not stable: " + state);
    }
    if (sameSubscriptions) {
      PartitionSet<TopicId> all = world.partitionsOf(List.of(Set.copyOf(TOPICS)));
      world.check(
          owned.equals(all),
          "not all partitions are assigned: " + owned + " of " + all + "\n" + state);
    } else {
      for (TopicId topic : world.partitionsOf(List.of(Set.of("apples"))).keys()) {
        world.check(
            owned.partitionsOf(topic).size()
                == world.image().topic(topic).orElseThrow().partitions().size(),
            "not all partitions of apples are assigned: " + owned + "\n" + state);
      }
    }
    if (onlyNew && sameSubscriptions) {
      int most = sizes.stream().mapToInt(i -> i).max().orElse(0);
      int least = sizes.stream().mapToInt(i -> i).min().orElse(0);
      world.check(most - least <= 1, "unbalanced assignment: " + sizes + "\n" + state);
    }
  }
}
