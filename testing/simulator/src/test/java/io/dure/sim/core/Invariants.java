package io.dure.sim.core;

import io.dure.base.NodeId;
import io.dure.replication.Appointment;
import io.dure.sim.Invariant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** The conditions that must always be true, under any schedule and faults. */
final class Invariants {
  private Invariants() {}

  static List<Invariant<Fact>> all(CommittedLog committed) {
    return List.of(
        new OneLeaderPerEpoch(),
        new LeaderCompleteness(committed),
        new LogMatching(),
        new VotersChangeInOpenEpochs(),
        new HighWatermarkIsMonotonic(),
        new CommittedPrefixNeverChanges(committed),
        new CommittedIsDurableOnQuorum(committed));
  }

  /** Each epoch has one leader in one process, so a replica leads an epoch at most once. */
  static final class OneLeaderPerEpoch implements Invariant<Fact> {
    private final Map<Integer, String> leaders = new HashMap<>();

    @Override
    public String name() {
      return "one leader incarnation per epoch";
    }

    @Override
    public Optional<String> check(Fact fact) {
      if (!(fact instanceof Fact.BecameLeader(SimNode node, var appointment))) {
        return Optional.empty();
      }
      String who = node.id() + " in incarnation " + node.processNumber();
      String before = leaders.put(appointment.epoch(), who);
      return before == null
          ? Optional.empty()
          : Optional.of("epoch %d led by %s and by %s".formatted(appointment.epoch(), before, who));
    }
  }

  /** A new leader has all records that were committed in earlier epochs. */
  static final class LeaderCompleteness implements Invariant<Fact> {
    private final CommittedLog committed;

    LeaderCompleteness(CommittedLog committed) {
      this.committed = committed;
    }

    @Override
    public String name() {
      return "a new leader has all committed records";
    }

    @Override
    public Optional<String> check(Fact fact) {
      if (!(fact instanceof Fact.BecameLeader(SimNode node, var appointment))) {
        return Optional.empty();
      }
      long end = committed.endBefore(appointment.epoch());
      long held = committed.committedEndIn(node.log(), node.log().start());
      return held >= end
          ? Optional.empty()
          : Optional.of(
              "%s leads epoch %d with %d of %d committed records"
                  .formatted(node.id(), appointment.epoch(), held, end));
    }
  }

  /**
   * An offset is written at most once in an epoch, always after the same record. Two logs that have
   * a record of the same epoch at the same offset are therefore equal up to that offset.
   */
  static final class LogMatching implements Invariant<Fact> {
    private record Position(int epoch, long offset) {}

    private record Write(long value, int epochBefore) {}

    private static final int UNKNOWN = -2;
    private final Map<Position, Write> written = new HashMap<>();

    @Override
    public String name() {
      return "log matching";
    }

    @Override
    public Optional<String> check(Fact fact) {
      if (!(fact instanceof Fact.Wrote(SimNode node, long offset))) {
        return Optional.empty();
      }
      SimLog log = node.log();
      int before = offset > log.start() ? log.epochAt(offset - 1) : UNKNOWN;
      var place = new Position(log.epochAt(offset), offset);
      var writing = new Write(log.valueAt(offset), before);
      Write known = written.putIfAbsent(place, writing);
      boolean same =
          known == null
              || (known.value == writing.value
                  && (known.epochBefore == before
                      || known.epochBefore == UNKNOWN
                      || before == UNKNOWN));
      return same
          ? Optional.empty()
          : Optional.of("%s at %s: %s, elsewhere %s".formatted(node.id(), place, writing, known));
    }
  }

  /**
   * Voters change only in an open epoch. Otherwise two leaders could change the same voter set in
   * different ways, and both results could win an election. Only rare schedules get that far.
   */
  static final class VotersChangeInOpenEpochs implements Invariant<Fact> {
    private final Set<Integer> opened = new HashSet<>();

    @Override
    public String name() {
      return "voters change only in an open epoch";
    }

    @Override
    public Optional<String> check(Fact fact) {
      if (fact instanceof Fact.Opened(var _, var appointment)) {
        opened.add(appointment.epoch());
      }
      return fact instanceof Fact.Wrote(SimNode node, long offset)
              && VoterValues.isVoterChange(node.log().valueAt(offset))
              && !opened.contains(node.log().epochAt(offset))
          ? Optional.of("%s in epoch %d".formatted(node.id(), node.log().epochAt(offset)))
          : Optional.empty();
    }
  }

  static final class HighWatermarkIsMonotonic implements Invariant<Fact> {
    private final Map<NodeId, Long> highest = new HashMap<>();

    @Override
    public String name() {
      return "the high watermark never decreases";
    }

    @Override
    public Optional<String> check(Fact fact) {
      return switch (fact) {
        case Fact.Started(SimNode node) -> {
          highest.put(node.id(), 0L);
          yield Optional.empty();
        }
        case Fact.Committed(SimNode node, long mark, boolean _) -> {
          long before = highest.put(node.id(), mark);
          yield mark >= before
              ? Optional.empty()
              : Optional.of("%s from %d to %d".formatted(node.id(), before, mark));
        }
        case Fact.BecameLeader _, Fact.Opened _, Fact.Wrote _, Fact.DiskChanged _ ->
            Optional.empty();
      };
    }
  }

  /**
   * All replicas that regard an offset as committed have the same record at that offset,
   * permanently.
   */
  static final class CommittedPrefixNeverChanges implements Invariant<Fact> {
    private final CommittedLog committed;
    private final Map<NodeId, Long> checked = new HashMap<>();

    CommittedPrefixNeverChanges(CommittedLog committed) {
      this.committed = committed;
    }

    @Override
    public String name() {
      return "the committed prefix never changes";
    }

    @Override
    public Optional<String> check(Fact fact) {
      if (fact instanceof Fact.Started(SimNode node)) {
        checked.put(node.id(), 0L);
      }
      if (!(fact instanceof Fact.Committed(SimNode node, long mark, boolean leading))) {
        return Optional.empty();
      }
      SimLog log = node.log();
      long from = Math.max(log.start(), checked.put(node.id(), mark));
      if (mark > log.end()) {
        return Optional.of(
            "%s has high watermark %d but log end offset %d".formatted(node.id(), mark, log.end()));
      }
      for (long offset = from; offset < mark; offset++) {
        if (!committed.addOrVerify(log, offset, node.core().replica().epoch())) {
          return Optional.of(
              "%s at offset %d has (%d, %d), but the committed record is %s"
                  .formatted(
                      node.id(),
                      offset,
                      log.epochAt(offset),
                      log.valueAt(offset),
                      committed.at(offset)));
        }
      }
      return Optional.empty();
    }
  }

  /**
   * Acknowledged records are durable on a commit quorum of the newest open epoch, from the moment
   * of the acknowledgement on.
   */
  static final class CommittedIsDurableOnQuorum implements Invariant<Fact> {
    private final CommittedLog committed;
    private final Map<NodeId, Long> held = new HashMap<>();
    private int epoch = -1;
    private List<NodeId> replicas = List.of();
    private int quorum;

    CommittedIsDurableOnQuorum(CommittedLog committed) {
      this.committed = committed;
    }

    @Override
    public String name() {
      return "acknowledged records are durable on a quorum";
    }

    @Override
    public Optional<String> check(Fact fact) {
      switch (fact) {
        case Fact.Opened(SimNode node, var appointment) -> {
          opened(appointment);
          extend(node.world());
        }
        case Fact.DiskChanged(SimNode node) ->
            held.put(node.id(), committed.committedEndIn(node.log().durable()));
        case Fact.Committed(SimNode node, long _, boolean leading) -> {
          if (leading) {
            // This commit may open the epoch.
            opened(node.core().appointment());
          }
          extend(node.world());
        }
        case Fact.BecameLeader _, Fact.Wrote _, Fact.Started _ -> {
          return Optional.empty();
        }
      }
      int holders = 0;
      for (NodeId replica : replicas) {
        long excused = world(fact).node(replica).committedBeforeLoss();
        if (Math.max(held.getOrDefault(replica, 0L), excused) >= committed.end()) {
          holders++;
        }
      }
      return holders >= quorum || replicas.isEmpty()
          ? Optional.empty()
          : Optional.of("%d is committed, durable at %s".formatted(committed.end(), held));
    }

    private static CoreWorld world(Fact fact) {
      return switch (fact) {
        case Fact.Opened(SimNode node, var _) -> node.world();
        case Fact.DiskChanged(SimNode node) -> node.world();
        case Fact.Committed(SimNode node, var _, var _) -> node.world();
        case Fact.BecameLeader(SimNode node, var _) -> node.world();
        case Fact.Wrote(SimNode node, var _) -> node.world();
        case Fact.Started(SimNode node) -> node.world();
      };
    }

    private void opened(Appointment appointment) {
      if (appointment.epoch() >= epoch) {
        epoch = appointment.epoch();
        replicas = appointment.replicas();
        quorum = appointment.commitQuorum();
      }
    }

    private void extend(CoreWorld world) {
      for (NodeId replica : replicas) {
        long before = held.getOrDefault(replica, 0L);
        if (before < committed.end()) {
          held.put(replica, committed.committedEndIn(world.node(replica).log().durable(), before));
        }
      }
    }
  }
}
