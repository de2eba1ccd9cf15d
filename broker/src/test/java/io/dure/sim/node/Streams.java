package io.dure.sim.node;

import static io.dure.sim.SimNode.Wire.CONTROL;

import io.dure.base.NodeId;
import io.dure.sim.SimLinks;
import io.dure.sim.SimRng;
import io.dure.sim.SimScheduler;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.BiPredicate;
import java.util.function.Predicate;

/**
 * The streams between nodes: in each direction a control stream, and replication streams that open
 * at their first frame and end with it. A stream preserves order until it breaks. Messages in
 * flight at that time are lost, duplicated, or delivered late and interleaved with those of the
 * next stream. A blocked stream accepts messages but delivers none.
 */
final class Streams {
  /** Receives the delivered frames. */
  interface Receiver {
    void receive(NodeId from, NodeId to, int connection, byte[] frame);
  }

  private enum Fate {
    UNBROKEN,
    LOST,
    LATE,
    DUPLICATED
  }

  private record Link(NodeId from, NodeId to) {}

  /** One stream, from connection to close. */
  private static final class Stream {
    private final int targetIncarnation;
    private final int connection;

    /** The replication streams of a control stream, by the sender's loop. */
    private final TreeMap<Integer, Stream> replication = new TreeMap<>();

    private long opensUs;
    private Fate fate = Fate.UNBROKEN;
    private long lastArrivalUs;
    private long pausedUntilUs;

    Stream(int targetIncarnation, int connection) {
      this.connection = connection;
      this.targetIncarnation = targetIncarnation;
    }
  }

  private final SimScheduler scheduler;
  private final SimRng rng;
  private final SimLinks links;
  private final Predicate<NodeId> alive;
  private final BiPredicate<NodeId, NodeId> canDial;
  private final Receiver receiver;
  private final BiConsumer<NodeId, NodeId> onConnected;
  private final Map<Link, Stream> streams = new HashMap<>();
  private final Map<NodeId, Integer> incarnations = new HashMap<>();
  private final Set<Link> blockedLinks = new HashSet<>();
  private long messages;

  Streams(
      SimScheduler scheduler,
      SimRng rng,
      SimLinks links,
      Predicate<NodeId> alive,
      BiPredicate<NodeId, NodeId> canDial,
      Receiver receiver,
      BiConsumer<NodeId, NodeId> onConnected) {
    this.scheduler = scheduler;
    this.rng = rng;
    this.links = links;
    this.alive = alive;
    this.canDial = canDial;
    this.receiver = receiver;
    this.onConnected = onConnected;
  }

  long messages() {
    return messages;
  }

  void send(NodeId from, NodeId to, int connection, byte[] frame) {
    Link link = new Link(from, to);
    Stream control = streams.get(link);
    messages++;
    if (control == null || blockedLinks.contains(link)) {
      return;
    }
    Stream stream = connection == CONTROL ? control : replicationStream(link, control, connection);
    long earliest = Math.max(stream.lastArrivalUs, stream.pausedUntilUs);
    long crossedUs = links.transmit(from, to, frame.length, scheduler.nowUs());
    stream.lastArrivalUs = Math.max(crossedUs + rng.between(50, 400), earliest);
    scheduler.afterUs(stream.lastArrivalUs - scheduler.nowUs(), () -> arrive(link, stream, frame));
  }

  /** Returns the loop's own stream, or the control stream until that has opened. */
  private Stream replicationStream(Link link, Stream control, int loop) {
    if (!control.replication.containsKey(loop)) {
      var opening = new Stream(control.targetIncarnation, loop);
      long connectUs = links.connectMs(link.from, link.to) * 1000 + rng.between(200, 20_000);
      opening.opensUs = scheduler.nowUs() + connectUs;
      control.replication.put(loop, opening);
    }
    Stream own = control.replication.get(loop);
    return own.opensUs <= scheduler.nowUs() ? own : control;
  }

  private void arrive(Link link, Stream stream, byte[] frame) {
    switch (stream.fate) {
      case UNBROKEN -> deliver(link, stream, frame);
      case LOST -> {}
      case LATE -> scheduler.afterUs(rng.between(1, 3_000), () -> deliver(link, stream, frame));
      case DUPLICATED -> {
        deliver(link, stream, frame);
        scheduler.afterUs(rng.between(1, 150_000), () -> deliver(link, stream, frame));
      }
    }
  }

  private void deliver(Link link, Stream stream, byte[] frame) {
    if (alive.test(link.to) && stream.targetIncarnation == incarnations.getOrDefault(link.to, 0)) {
      receiver.receive(link.from, link.to, stream.connection, frame);
    }
  }

  /** Called when a node starts. It connects to all other nodes, and they connect to it. */
  void started(NodeId node, List<NodeId> others) {
    incarnations.merge(node, 1, Integer::sum);
    for (NodeId other : others) {
      connectLater(new Link(node, other), 1, 20);
      connectLater(new Link(other, node), 1, 60);
    }
  }

  /** Closes the streams of a node that has exited. Its last messages may still arrive. */
  void ended(NodeId node) {
    for (Link link : List.copyOf(streams.keySet())) {
      if (link.from.equals(node) || link.to.equals(node)) {
        end(link, rng.below(2) == 0 ? Fate.LOST : Fate.LATE);
      }
    }
  }

  private void end(Link link, Fate fate) {
    Stream stream = streams.remove(link);
    if (stream != null) {
      stream.fate = fate;
      stream.replication.values().forEach(each -> each.fate = rng.below(2) == 0 ? fate : Fate.LOST);
    }
  }

  /** Breaks a stream, which then reconnects. Returns false if the stream did not exist. */
  boolean breakStream(NodeId from, NodeId to) {
    Link link = new Link(from, to);
    Stream control = streams.get(link);
    if (control == null || control.replication.isEmpty() || rng.below(3) > 0) {
      reconnect(link);
    } else {
      List<Integer> loops = List.copyOf(control.replication.keySet());
      control.replication.remove(loops.get(rng.below(loops.size()))).fate = brokenFate();
      scheduler.afterMs(
          100,
          () -> {
            if (control.fate == Fate.UNBROKEN && !blockedLinks.contains(link)) {
              onConnected.accept(from, to);
            }
          });
    }
    return control != null;
  }

  private void reconnect(Link link) {
    end(link, brokenFate());
    connectLater(link, 1, 120);
  }

  private Fate brokenFate() {
    return switch (rng.below(5)) {
      case 0 -> Fate.LATE;
      case 1 -> Fate.DUPLICATED;
      default -> Fate.LOST;
    };
  }

  /** Delays the messages of some or all streams for the given time, then delivers them. */
  void pause(NodeId from, NodeId to, long ms) {
    Stream stream = streams.get(new Link(from, to));
    if (stream != null) {
      boolean all = rng.below(2) == 0;
      var candidates = new ArrayList<>(stream.replication.values());
      candidates.add(stream);
      for (Stream each : candidates) {
        if (all || rng.below(2) == 0) {
          each.pausedUntilUs = scheduler.nowUs() + ms * 1000;
        }
      }
    }
  }

  /** Drops all messages in this direction until the link is unblocked. */
  void block(NodeId from, NodeId to) {
    blockedLinks.add(new Link(from, to));
  }

  void unblock(NodeId from, NodeId to) {
    if (blockedLinks.remove(new Link(from, to))) {
      reconnect(new Link(from, to));
    }
  }

  void unblockAll() {
    for (Link link : new ArrayList<>(blockedLinks)) {
      unblock(link.from, link.to);
    }
  }

  private void connectLater(Link link, long minMs, long maxMs) {
    int incarnation = incarnations.getOrDefault(link.from, 0);
    long delayMs = links.connectMs(link.from, link.to) + rng.between(minMs, maxMs);
    scheduler.afterMs(delayMs, () -> connect(link, incarnation));
  }

  private void connect(Link link, int incarnation) {
    if (!alive.test(link.from)
        || incarnations.getOrDefault(link.from, 0) != incarnation
        || !alive.test(link.to)
        || streams.containsKey(link)) {
      return;
    }
    if (blockedLinks.contains(link) || !canDial.test(link.from, link.to)) {
      connectLater(link, 50, 100);
      return;
    }
    streams.put(link, new Stream(incarnations.getOrDefault(link.to, 0), CONTROL));
    onConnected.accept(link.from, link.to);
  }
}
