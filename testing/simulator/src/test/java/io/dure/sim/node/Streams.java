package io.dure.sim.node;

import static io.dure.sim.SimNode.Wire.CONTROL;

import io.dure.base.NodeId;
import io.dure.link.Silence;
import io.dure.sim.SimLinks;
import io.dure.sim.SimNode;
import io.dure.sim.SimRng;
import io.dure.sim.SimScheduler;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;

/**
 * The streams between nodes: in each direction a control stream, which a {@link Dialer} opens, and
 * replication streams that open at their first frame and end with it. A stream preserves order
 * until it breaks. Messages in flight at that time are lost, duplicated, or delivered late and
 * interleaved with those of the next stream. A blocked or dead stream accepts messages but delivers
 * none, and only the production {@link Silence} closes it.
 */
final class Streams implements SimNode.Wire {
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

  /** One stream between two processes, until its sender has closed it. */
  private static final class Stream {
    private final Dialer sender;
    private final Dialer target;
    private final Link link;
    private final int connection;
    private final Silence silence = new Silence();

    /** The replication streams of a control stream, by the sender's loop. */
    private final TreeMap<Integer, Stream> replication = new TreeMap<>();

    private long opensUs;
    private Fate fate = Fate.UNBROKEN;
    private long lastArrivalUs;
    private long pausedUntilUs;
    private boolean isClosed;

    Stream(Dialer sender, Dialer target, int connection) {
      this.sender = sender;
      this.target = target;
      this.link = new Link(sender.sim().id(), target.sim().id());
      this.connection = connection;
    }
  }

  private final SimScheduler scheduler;
  private final SimRng rng;
  private final SimLinks links;
  private final Addresses addresses;
  private final Receiver receiver;
  private final BiConsumer<NodeId, NodeId> onConnected;
  private final Map<Link, Stream> streams = new LinkedHashMap<>();
  private final Map<NodeId, Dialer> dialers = new HashMap<>();
  private final Set<Link> blockedLinks = new LinkedHashSet<>();

  /** The machines that respond to nothing, until a node starts on them. */
  private final Set<Integer> vanished = new HashSet<>();

  private long messages;

  Streams(
      SimScheduler scheduler,
      SimRng rng,
      SimLinks links,
      Addresses addresses,
      Receiver receiver,
      BiConsumer<NodeId, NodeId> onConnected) {
    this.scheduler = scheduler;
    this.rng = rng;
    this.links = links;
    this.addresses = addresses;
    this.receiver = receiver;
    this.onConnected = onConnected;
  }

  long messages() {
    return messages;
  }

  // ---- frames

  @Override
  public boolean isConnected(NodeId from, NodeId to) {
    return streams.containsKey(new Link(from, to));
  }

  @Override
  public void send(NodeId from, NodeId to, int connection, byte[] frame) {
    Stream control = streams.get(new Link(from, to));
    messages++;
    if (control == null || isBlocked(from, to)) {
      return;
    }
    Stream stream = connection == CONTROL ? control : replicationStream(control, connection);
    if (stream.fate == Fate.UNBROKEN) {
      long earliest = Math.max(stream.lastArrivalUs, stream.pausedUntilUs);
      long crossedUs = links.transmit(from, to, frame.length, scheduler.nowUs());
      stream.lastArrivalUs = Math.max(crossedUs + rng.between(50, 400), earliest);
      scheduler.afterUs(stream.lastArrivalUs - scheduler.nowUs(), () -> arrive(stream, frame));
    }
  }

  /** Returns the loop's own stream, or the control stream until that has opened. */
  private Stream replicationStream(Stream control, int loop) {
    if (!control.replication.containsKey(loop)) {
      var opening = new Stream(control.sender, control.target, loop);
      long connectMs = links.connectMs(control.link.from, control.link.to);
      opening.opensUs = scheduler.nowUs() + connectMs * 1000 + rng.between(200, 20_000);
      control.replication.put(loop, opening);
    }
    Stream own = control.replication.get(loop);
    return own.opensUs <= scheduler.nowUs() ? own : control;
  }

  private void arrive(Stream stream, byte[] frame) {
    switch (stream.fate) {
      case UNBROKEN -> deliver(stream, frame);
      case LOST -> {}
      case LATE -> scheduler.afterUs(rng.between(1, 3_000), () -> deliver(stream, frame));
      case DUPLICATED -> {
        deliver(stream, frame);
        scheduler.afterUs(rng.between(1, 150_000), () -> deliver(stream, frame));
      }
    }
  }

  private void deliver(Stream stream, byte[] frame) {
    if (!stream.target.sim().isDead()) {
      receiver.receive(stream.link.from, stream.link.to, stream.connection, frame);
    }
  }

  // ---- processes

  /** Called when a process has started. */
  void started(SimNode sim) {
    var dialer = new Dialer(sim, this, addresses, links, rng);
    dialers.put(sim.id(), dialer);
    vanished.remove(addresses.machineOf(sim.id()));
    dialer.start();
  }

  /**
   * Ends the streams of a node that has exited. Its last messages may still arrive.
   *
   * @param vanishes whether its machine disappears, so that the peers are not notified
   */
  void ended(NodeId node, boolean vanishes) {
    if (vanishes) {
      vanished.add(addresses.machineOf(node));
    }
    for (Stream stream : List.copyOf(streams.values())) {
      Link link = stream.link;
      if (link.from.equals(node)) {
        end(stream, rng.below(2) == 0 ? Fate.LOST : Fate.LATE);
        discard(link.from, link.to);
      } else if (link.to.equals(node) && stream.fate == Fate.UNBROKEN) {
        end(stream, Fate.LOST);
        if (!vanishes) {
          closeLater(stream, links.exitDetectionMs(node, link.from) + rng.between(1, 20));
        }
      }
    }
  }

  Dialer dialerOf(NodeId node) {
    return dialers.get(node);
  }

  boolean hasVanished(int machine) {
    return vanished.contains(machine);
  }

  // ---- opening and closing

  /** Called on the sender's loop after a handshake. */
  void open(Dialer sender, Dialer target) {
    var stream = new Stream(sender, target, CONTROL);
    streams.put(stream.link, stream);
    sender.schedule(rng.between(1, Silence.CHECK_MS), () -> checkSilence(stream));
    onConnected.accept(stream.link.from, stream.link.to);
  }

  private void checkSilence(Stream control) {
    if (control.isClosed) {
      return;
    }
    if (isSilent(control)) {
      close(control);
      return;
    }
    for (Stream each : List.copyOf(control.replication.values())) {
      if (isSilent(each)) {
        breakReplication(control, each, Fate.LOST);
      }
    }
    control.sender.schedule(Silence.CHECK_MS, () -> checkSilence(control));
  }

  private boolean isSilent(Stream stream) {
    boolean isSilent = stream.silence.check();
    if (delivers(stream) && !stream.target.sim().isFrozen()) {
      stream.silence.onConfirmation();
    }
    return isSilent;
  }

  private boolean delivers(Stream stream) {
    return stream.fate == Fate.UNBROKEN
        && !blockedLinks.contains(stream.link)
        && !stream.target.sim().isDead();
  }

  /** Returns whether all streams in this direction are open and deliver their messages. */
  boolean works(NodeId from, NodeId to) {
    Stream control = streams.get(new Link(from, to));
    return control != null
        && delivers(control)
        && control.replication.values().stream().allMatch(this::delivers);
  }

  private void end(Stream stream, Fate fate) {
    if (stream.fate == Fate.UNBROKEN) {
      stream.fate = fate;
    }
    for (Stream each : stream.replication.values()) {
      end(each, rng.below(2) == 0 ? fate : Fate.LOST);
    }
  }

  private void closeLater(Stream stream, long delayMs) {
    stream.sender.schedule(delayMs, () -> close(stream));
  }

  private void close(Stream stream) {
    if (!stream.isClosed) {
      discard(stream.link.from, stream.link.to);
      stream.sender.onDisconnected(stream.link.to);
    }
  }

  /** Closes a stream without notifying its sender. */
  void discard(NodeId from, NodeId to) {
    Stream stream = streams.remove(new Link(from, to));
    stream.isClosed = true;
    end(stream, Fate.LOST);
    stream.target.onIncomingClosed(from);
  }

  // ---- faults

  /** Breaks a stream, which then reconnects. Returns false if the stream did not exist. */
  boolean breakStream(NodeId from, NodeId to) {
    Stream control = streams.get(new Link(from, to));
    if (control == null) {
      return false;
    }
    if (control.replication.isEmpty() || rng.below(3) > 0) {
      reset(control);
    } else {
      breakReplication(control, rng.pick(List.copyOf(control.replication.values())), brokenFate());
    }
    return true;
  }

  private void reset(Stream control) {
    end(control, brokenFate());
    closeLater(control, rng.between(1, 100));
  }

  private void breakReplication(Stream control, Stream broken, Fate fate) {
    end(broken, fate);
    control.replication.remove(broken.connection);
    control.sender.schedule(
        100,
        () -> {
          if (delivers(control)) {
            onConnected.accept(control.link.from, control.link.to);
          }
        });
  }

  private Fate brokenFate() {
    return switch (rng.below(5)) {
      case 0 -> Fate.LATE;
      case 1 -> Fate.DUPLICATED;
      default -> Fate.LOST;
    };
  }

  /** Makes one stream in this direction lose all packets, as a firewall that forgets it does. */
  void kill(NodeId from, NodeId to) {
    Stream control = streams.get(new Link(from, to));
    if (control != null) {
      var candidates = new ArrayList<>(control.replication.values());
      candidates.add(control);
      (rng.below(2) == 0 ? control : rng.pick(candidates)).fate = Fate.LOST;
    }
  }

  /** Makes all open streams lose all packets. New ones work. */
  void killAll() {
    streams.values().forEach(control -> end(control, Fate.LOST));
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

  boolean isBlocked(NodeId from, NodeId to) {
    return blockedLinks.contains(new Link(from, to));
  }

  /** A stream that has lost messages does not continue, so it is reset. */
  void unblock(NodeId from, NodeId to) {
    var link = new Link(from, to);
    if (blockedLinks.remove(link) && streams.containsKey(link)) {
      reset(streams.get(link));
    }
  }

  void unblockAll() {
    for (Link link : List.copyOf(blockedLinks)) {
      unblock(link.from, link.to);
    }
  }
}
