package io.dure.runtime.peer;

import io.dure.base.AdaptiveTimeout;
import io.dure.base.Clock;
import io.dure.base.NodeId;
import io.dure.metadata.BrokerImage;
import io.dure.metadata.ClusterImage;
import java.util.Collection;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;

/**
 * When this node last received a message of each peer. Written by the event loops that read the
 * peers' connections, read by all threads.
 */
public final class PeerLiveness {
  /**
   * A peer is unreachable after so long a silence. The timeout is longer while all nodes are slow.
   */
  static final long SILENCE_MS = 1_000;

  /** The timeout is doubled so often at most. */
  private static final int DOUBLINGS = 3;

  private static final long NEVER = Long.MIN_VALUE / 2;

  private static final class PeerState {
    private volatile long heardMs = NEVER;

    /** Time of the last message before the peer's process ended. */
    private volatile long heardBeforeMs = NEVER;

    /** Since when the committed metadata counts the peer as live; {@link #NEVER} if it does not. */
    private volatile long liveSinceMs = NEVER;

    private volatile boolean diskLow;
    private final AdaptiveTimeout adaptiveTimeout =
        new AdaptiveTimeout(SILENCE_MS, DOUBLINGS); // guarded by its own monitor

    void heard(long nowMs) {
      long silenceMs = nowMs - heardMs;
      if (silenceMs > SILENCE_MS / 2 && isReachable(nowMs)) {
        synchronized (adaptiveTimeout) {
          adaptiveTimeout.outlasted(silenceMs, nowMs);
        }
      }
      heardMs = nowMs;
    }

    void gone() {
      heardBeforeMs = Math.max(heardBeforeMs, heardMs);
      heardMs = NEVER;
    }

    void counts(boolean live, long nowMs) {
      if (!live) {
        liveSinceMs = NEVER;
      } else if (liveSinceMs == NEVER) {
        liveSinceMs = nowMs;
      }
    }

    boolean isReachable(long nowMs) {
      long silenceMs = nowMs - heardMs;
      if (silenceMs <= SILENCE_MS || silenceMs > SILENCE_MS << DOUBLINGS) {
        return silenceMs <= SILENCE_MS;
      }
      synchronized (adaptiveTimeout) {
        return silenceMs <= adaptiveTimeout.waitMs(nowMs);
      }
    }
  }

  private final NodeId self;
  private final Clock clock;
  private final ConcurrentHashMap<NodeId, PeerState> peers = new ConcurrentHashMap<>();

  public PeerLiveness(NodeId self, Clock clock) {
    this.self = self;
    this.clock = clock;
  }

  public void onHeard(NodeId peer) {
    state(peer).heard(clock.nowMs());
  }

  public void onGone(NodeId peer) {
    state(peer).gone();
  }

  public void onDiskLowReported(NodeId peer, boolean low) {
    state(peer).diskLow = low;
  }

  /** Whether the peer's last heartbeat said that its disk is nearly full. */
  public boolean diskIsLow(NodeId peer) {
    PeerState state = peers.get(peer);
    return state != null && state.diskLow;
  }

  public boolean reachable(NodeId peer) {
    if (peer.equals(self)) {
      return true;
    }
    PeerState state = peers.get(peer);
    return state != null && state.isReachable(clock.nowMs());
  }

  public boolean allReachable(Collection<BrokerImage> brokers) {
    for (BrokerImage broker : brokers) {
      if (!reachable(broker.node())) {
        return false;
      }
    }
    return true;
  }

  /**
   * Time since the last message of another node. It is very long if the node's process has ended,
   * or if the node never sent anything.
   */
  public long silenceMs(NodeId peer) {
    PeerState state = peers.get(peer);
    return clock.nowMs() - (state == null ? NEVER : state.heardMs);
  }

  /** Takes over which peers the committed metadata counts as live. */
  public void onImage(ClusterImage image) {
    long nowMs = clock.nowMs();
    for (BrokerImage broker : image.brokers()) {
      state(broker.node()).counts(broker.live(), nowMs);
    }
  }

  /**
   * Live peers of which this node receives nothing, and for how many milliseconds. The controller
   * receives their heartbeats, so only the link from them to this node is broken.
   */
  public Map<NodeId, Long> unheard() {
    long nowMs = clock.nowMs();
    Map<NodeId, Long> unheard = new TreeMap<>();
    peers.forEach((peer, state) -> {
      long liveSinceMs = state.liveSinceMs;
      if (liveSinceMs != NEVER && !peer.equals(self) && !state.isReachable(nowMs)) {
        long heardMs = Math.max(state.heardMs, state.heardBeforeMs);
        unheard.put(peer, nowMs - Math.max(heardMs, liveSinceMs));
      }
    });
    return unheard;
  }

  private PeerState state(NodeId peer) {
    PeerState state = peers.get(peer);
    return state != null ? state : peers.computeIfAbsent(peer, _ -> new PeerState());
  }
}
