package io.dure.net.peer;

import io.dure.base.Clock;
import io.dure.base.NodeId;
import io.dure.link.LinkHealth;
import io.dure.link.Silence;
import io.dure.runtime.loop.Loop;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Samples both directions of each link, for the metrics and {@code dure doctor}. Confined to the
 * first event loop, except where stated.
 */
final class LinkMonitor {
  /** A working connection carries data at every check, so this allows for a late one. */
  private static final long RECENT_MS = 5 * Silence.CHECK_MS / 2;

  private static final long NEVER = Long.MIN_VALUE / 2;

  private static final class Peer {
    private final LinkHealth outgoing = new LinkHealth();
    private final LinkHealth incoming = new LinkHealth();
    private Optional<PeerConnection> last = Optional.empty();
    private long receivedMs = NEVER;
  }

  private final Clock clock;
  private final IncomingStreams incoming;
  private final Map<NodeId, Peer> peers = new HashMap<>();

  /** The peers to which a connection has timed out since the last sample. */
  private final Set<NodeId> silent = ConcurrentHashMap.newKeySet();

  private final AtomicLong timeouts = new AtomicLong();
  private volatile Map<NodeId, LinkState> states = Map.of();

  LinkMonitor(Clock clock, IncomingStreams incoming) {
    this.clock = clock;
    this.incoming = incoming;
  }

  void start(Loop loop) {
    loop.schedule(
        Silence.CHECK_MS,
        () -> {
          sample();
          start(loop);
        });
  }

  void onOpened(NodeId node, PeerConnection control) {
    peers.computeIfAbsent(node, _ -> new Peer()).last = Optional.of(control);
  }

  /** Called on any thread when an open connection to the peer has turned out to be dead. */
  void onSilence(NodeId node) {
    timeouts.incrementAndGet();
    silent.add(node);
  }

  /** Called when the peer's process has exited. */
  void forget(NodeId node) {
    peers.remove(node);
  }

  /** Callable from any thread. */
  Map<NodeId, LinkState> states() {
    return states;
  }

  /** Callable from any thread. */
  long timeouts() {
    return timeouts.get();
  }

  private void sample() {
    Set<NodeId> connected = incoming.nodes();
    connected.forEach(node -> peers.computeIfAbsent(node, _ -> new Peer()));
    peers
        .entrySet()
        .removeIf(it -> it.getValue().last.isEmpty() && !connected.contains(it.getKey()));
    Map<NodeId, LinkState> sampled = new TreeMap<>();
    peers.forEach((node, peer) -> sampled.put(node, sample(node, peer)));
    states = sampled;
  }

  private LinkState sample(NodeId node, Peer peer) {
    long nowMs = clock.nowMs();
    incoming.idleMs(node).ifPresent(idleMs -> peer.receivedMs = nowMs - idleMs);
    long confirmedMs = peer.last.map(PeerConnection::confirmedMs).orElse(NEVER);
    long heardMs = Math.max(confirmedMs, peer.receivedMs);
    boolean sends = !silent.remove(node) && nowMs - confirmedMs <= RECENT_MS;
    boolean receives = nowMs - peer.receivedMs <= RECENT_MS;
    peer.outgoing.onSample(nowMs, sends, heardMs);
    peer.incoming.onSample(nowMs, receives, heardMs);
    return new LinkState(direction(sends, peer.outgoing), direction(receives, peer.incoming));
  }

  private static LinkState.Direction direction(boolean works, LinkHealth health) {
    OptionalLong brokenMs = health.brokenMs();
    return new LinkState.Direction(works && brokenMs.isEmpty(), brokenMs);
  }
}
