package io.dure.sim.node;

import io.dure.base.NodeId;
import io.dure.sim.SimRng;
import java.util.List;

/**
 * The streams between the nodes of a run: delivery, the handshake, and faults that are logged and
 * counted.
 */
final class NodeLinks {
  private final NodeWorld world;
  private final Streams streams;

  NodeLinks(NodeWorld world, SimRng rng, Sites sites) {
    this.world = world;
    this.streams =
        new Streams(
            world.scheduler(),
            rng,
            sites.links(),
            world.addresses(),
            this::receive,
            this::connected);
  }

  Streams streams() {
    return streams;
  }

  private void receive(NodeId from, NodeId to, int connection, byte[] frame) {
    world.damagedDisks().onMessage(from, to);
    world.cluster().sim(to).receive(from, connection, frame);
  }

  /**
   * Models the handshake, in which the connecting node learns which of its incarnations the peer
   * has seen.
   */
  private void connected(NodeId from, NodeId to) {
    world.damagedDisks().connected(from, to);
    world
        .cluster()
        .sim(to)
        .node()
        .findMissingProcess(from, world.cluster().sim(from).node().directoryHistory())
        .ifPresent(process -> {
          world.cluster().sim(from).node().onProcessKnownToPeer(process);
          world.damagedDisks().onMissingIncarnation(from);
        });
    world.cluster().sim(from).node().peerConnected(to);
  }

  void breakStream(NodeId from, NodeId to) {
    if (streams.breakStream(from, to)) {
      world.counts().breaks++;
      world.log(from, "its stream to n" + to.value() + " breaks");
    }
  }

  void killStream(NodeId from, NodeId to) {
    world.counts().deadStreams++;
    world.log(from, "a stream to n" + to.value() + " loses all packets");
    streams.kill(from, to);
  }

  /**
   * Waits until the nodes have replaced the dead streams and the attempts to reach former machines
   * that the faults left.
   */
  void awaitConnected() {
    world.await(
        "all running nodes are connected",
        Liveness.LIMIT_MS,
        () -> {
          List<NodeId> running = world.nodes().stream().filter(world.cluster()::isUp).toList();
          return running.stream()
              .allMatch(from ->
                  running.stream().allMatch(to -> to.equals(from) || streams.works(from, to)));
        });
  }

  void pause(NodeId from, NodeId to, long ms) {
    streams.pause(from, to, ms);
  }

  void block(NodeId from, NodeId to) {
    world.counts().blockedLinks++;
    world.log(from, "cannot send to n" + to.value());
    streams.block(from, to);
  }

  void unblock(NodeId from, NodeId to) {
    world.log(from, "can send to n" + to.value() + " again");
    streams.unblock(from, to);
  }
}
