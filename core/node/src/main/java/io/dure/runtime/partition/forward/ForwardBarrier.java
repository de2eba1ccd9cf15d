package io.dure.runtime.partition.forward;

import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.rpc.PeerRequest.AwaitForwarded;
import io.dure.runtime.host.LoopContext;
import io.dure.runtime.peer.BrokerRequests;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.SequencedMap;
import java.util.SequencedSet;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Keeps a producer's batches in order when it changes from a former leader to this broker. For
 * example, it sends A to the former leader, refreshes its metadata, and sends B here without
 * waiting for a response. B would overtake A, which has one more hop.
 *
 * <p>The first batch that a connection writes to a partition in an epoch therefore waits until the
 * former leaders have passed on what they have received. The first round of an epoch asks all
 * brokers, and later rounds only those that still forward. The connections that begin during one
 * round share the next. The waiting batches are part of their requests' memory. Accessed only from
 * one event loop.
 *
 * <p>A producer can still overtake its batches if it reaches a broker that leads for a second time
 * within the ten minutes of forwarding, before that broker has learned of its appointment, or if
 * outdated metadata takes it away from that broker just afterward.
 */
public final class ForwardBarrier {
  private static final long MAX_ROUND_MS = 5_000;

  /** A connection that is forgotten only waits for another round. */
  private static final int MAX_PASSED = 50_000;

  /** The writes of one connection to one partition, for one leadership of this node. */
  private record Stream(PartitionId partition, int epoch, long connection) {}

  /** The writes that wait for the same responses. */
  private static final class Round {
    final int epoch;
    final SequencedMap<Long, Queue<UnsequencedWrite>> byConnection = new LinkedHashMap<>();
    final Set<NodeId> unanswered = new HashSet<>();
    final List<Runnable> followers = new ArrayList<>(0);

    Round(int epoch) {
      this.epoch = epoch;
    }
  }

  /** The state of one partition. */
  private static final class Gate {
    /** The first round is in progress. */
    final Deque<Round> rounds = new ArrayDeque<>(0);

    /** The latest epoch in which this node has led. */
    int epoch;

    /** The brokers that may have led before that epoch, and may still forward. */
    Set<NodeId> forwarders = Set.of();
  }

  private final LoopContext context;
  private final BrokerRequests requests;
  private final Supplier<Collection<NodeId>> otherBrokers;
  private final Consumer<UnsequencedWrite> next;
  private final Map<PartitionId, Gate> gates = new HashMap<>();
  private final Map<PartitionId, Gate> busy = new LinkedHashMap<>();
  private final SequencedSet<Stream> passed = new LinkedHashSet<>();

  /**
   * @param otherBrokers the live brokers except this one
   * @param next receives the writes that may continue
   */
  public ForwardBarrier(
      LoopContext context,
      BrokerRequests requests,
      Supplier<Collection<NodeId>> otherBrokers,
      Consumer<UnsequencedWrite> next) {
    this.context = context;
    this.requests = requests;
    this.otherBrokers = otherBrokers;
    this.next = next;
  }

  /**
   * Passes a write on, at once or after a round.
   *
   * @param epoch the epoch in which this node leads or has handed over the partition, or -1
   */
  public void submit(UnsequencedWrite write, int epoch) {
    PartitionId partition = write.partition();
    Gate gate = epoch > 0 ? gateOf(partition, epoch) : gates.get(partition);
    if (gate == null || (gate.forwarders.isEmpty() && gate.rounds.isEmpty())) {
      next.accept(write);
      return;
    }
    long connection = write.batch().connection();
    Round last = null;
    for (Round round : gate.rounds) {
      last = round.byConnection.containsKey(connection) ? round : last;
    }
    if (last != null && last.epoch == gate.epoch) {
      hold(last, write);
    } else if (last == null
        && (gate.forwarders.isEmpty()
            || passed.contains(new Stream(partition, gate.epoch, connection)))) {
      next.accept(write);
    } else {
      if (gate.rounds.size() < 2 || gate.rounds.getLast().epoch != gate.epoch) {
        gate.rounds.add(new Round(gate.epoch));
      }
      hold(gate.rounds.getLast(), write);
      if (busy.put(partition, gate) == null) {
        begin(partition, gate);
      }
    }
  }

  private Gate gateOf(PartitionId partition, int epoch) {
    Gate gate = gates.computeIfAbsent(partition, _ -> new Gate());
    if (epoch > gate.epoch) {
      gate.epoch = epoch;
      gate.forwarders = Set.copyOf(otherBrokers.get());
    }
    return gate;
  }

  private static void hold(Round round, UnsequencedWrite write) {
    round
        .byConnection
        .computeIfAbsent(write.batch().connection(), _ -> new ArrayDeque<>(2))
        .add(write);
  }

  /**
   * Runs {@code then} when the writes that now wait for a leadership before {@code epoch} have
   * continued. Because a round only waits for earlier epochs, two brokers never wait for each
   * other.
   */
  public void afterWaiting(PartitionId partition, int epoch, Runnable then) {
    Gate gate = busy.get(partition);
    Collection<Round> rounds = gate == null ? List.of() : gate.rounds.reversed();
    rounds.stream()
        .filter(round -> round.epoch < epoch)
        .findFirst()
        .ifPresentOrElse(round -> round.followers.add(then), then);
  }

  private void begin(PartitionId partition, Gate gate) {
    Round round = gate.rounds.getFirst();
    List<NodeId> asked =
        gate.forwarders.stream().filter(context.peerLiveness()::reachable).sorted().toList();
    round.unanswered.addAll(asked);
    if (asked.isEmpty()) {
      end(partition, gate);
    }
    for (NodeId node : asked) {
      requests.request(
          node,
          new AwaitForwarded(partition, round.epoch),
          context.clock().nowMs() + MAX_ROUND_MS,
          context.loop(),
          response -> {
            if (response.filter(AwaitForwarded.Response::forwards).isEmpty()
                && round.epoch == gate.epoch) {
              gate.forwarders = without(gate.forwarders, node);
            }
            stopWaiting(partition, round, node::equals);
          },
          () -> stopWaiting(partition, round, node::equals));
    }
  }

  private static Set<NodeId> without(Set<NodeId> nodes, NodeId removed) {
    return Set.copyOf(nodes.stream().filter(it -> !it.equals(removed)).toList());
  }

  private void stopWaiting(PartitionId partition, Round round, Predicate<NodeId> nodes) {
    if (round.unanswered.removeIf(nodes) && round.unanswered.isEmpty()) {
      end(partition, gateOf(partition, round.epoch));
    }
  }

  private void end(PartitionId partition, Gate gate) {
    Round round = gate.rounds.getFirst();
    // A response can cause a further write, which must still find its connection and stay behind.
    while (!round.byConnection.isEmpty()) {
      var first = round.byConnection.firstEntry();
      while (!first.getValue().isEmpty()) {
        next.accept(first.getValue().remove());
      }
      round.byConnection.remove(first.getKey());
      if (!gate.forwarders.isEmpty()) {
        passed.add(new Stream(partition, round.epoch, first.getKey()));
      }
      if (passed.size() > MAX_PASSED) {
        passed.removeFirst();
      }
    }
    gate.rounds.removeFirst();
    if (gate.rounds.isEmpty()) {
      busy.remove(partition);
    } else {
      begin(partition, gate);
    }
    round.followers.forEach(Runnable::run);
  }

  /** Stops waiting for a broker that has frozen. */
  public void onTick() {
    for (PartitionId partition : List.copyOf(busy.keySet())) {
      Gate gate = busy.get(partition);
      if (gate != null) {
        stopWaiting(
            partition, gate.rounds.getFirst(), node -> !context.peerLiveness().reachable(node));
      }
    }
  }

  /** Forgets the partitions whose writes this node neither appends nor forwards. */
  public void retain(Predicate<PartitionId> isServed) {
    gates.keySet().removeIf(it -> !isServed.test(it) && !busy.containsKey(it));
    passed.removeIf(it -> gates.getOrDefault(it.partition(), new Gate()).forwarders.isEmpty());
  }
}
