package io.dure.runtime.peer;

import io.dure.base.AdaptiveTimeout;
import io.dure.base.Clock;
import io.dure.base.NodeId;
import io.dure.metadata.BrokerImage;
import io.dure.metadata.ClusterImage;
import io.dure.model.DiskReport;
import java.util.Collection;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Tracks when this node last received a message from each peer. Written by the event loops that
 * read the peer connections, and read by all threads.
 */
public final class PeerLiveness {
  /**
   * The silence after which a peer is considered unreachable. The timeout is extended while all
   * nodes are slow.
   */
  static final long SILENCE_MS = 1_000;

  /** The maximum number of times that the timeout is doubled. */
  private static final int MAX_DOUBLINGS = 3;

  private static final long NEVER = Long.MIN_VALUE / 2;

  private static final class PeerState {
    private volatile long heardMs = NEVER;

    /** The time of the last message before the peer's process exited. */
    private volatile long heardBeforeMs = NEVER;

    /**
     * The time since which the committed metadata lists the peer as live, or {@link #NEVER} if it
     * does not.
     */
    private volatile long liveSinceMs = NEVER;

    /** The time at which the peer was last found to have exited or withdrawn. */
    private volatile long lostMs = NEVER;

    private volatile long slowMs = NEVER;
    private volatile boolean diskLow;
    private volatile Optional<DiskReport> disk = Optional.empty();
    private final AdaptiveTimeout adaptiveTimeout =
        new AdaptiveTimeout(SILENCE_MS, MAX_DOUBLINGS); // guarded by its own monitor

    void heard(long nowMs) {
      long silenceMs = nowMs - heardMs;
      if (silenceMs > SILENCE_MS / 2 && isReachable(nowMs)) {
        synchronized (adaptiveTimeout) {
          adaptiveTimeout.recordNearMiss(silenceMs, nowMs);
        }
      }
      heardMs = nowMs;
    }

    void gone(long nowMs) {
      if (heardMs != NEVER) {
        lostMs = nowMs;
      }
      heardBeforeMs = Math.max(heardBeforeMs, heardMs);
      heardMs = NEVER;
    }

    void setLive(boolean live, long nowMs) {
      if (!live) {
        liveSinceMs = NEVER;
      } else if (liveSinceMs == NEVER) {
        liveSinceMs = nowMs;
      }
    }

    boolean isReachable(long nowMs) {
      long silenceMs = nowMs - heardMs;
      if (silenceMs <= SILENCE_MS || silenceMs > SILENCE_MS << MAX_DOUBLINGS) {
        return silenceMs <= SILENCE_MS;
      }
      synchronized (adaptiveTimeout) {
        return silenceMs <= adaptiveTimeout.timeoutMs(nowMs);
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
    state(peer).gone(clock.nowMs());
  }

  /** Records that the peer has reported a slow event loop or disk. */
  public void onSlow(NodeId peer) {
    state(peer).slowMs = clock.nowMs();
  }

  /**
   * Returns true if the peer is sending messages and is not slow.
   *
   * @param lateMs the time for which this node may not have read the peer's messages
   */
  public boolean isHealthy(NodeId peer, long lateMs) {
    long sinceMs = clock.nowMs() - lateMs - SILENCE_MS;
    PeerState state = state(peer);
    return state.heardMs >= sinceMs && state.slowMs < state.heardMs - SILENCE_MS;
  }

  public void onHeartbeat(NodeId peer, PeerMessage.Heartbeat heartbeat) {
    PeerState state = state(peer);
    state.diskLow = heartbeat.diskLow();
    state.disk = heartbeat.disk();
  }

  /** Returns the disk in the peer's last heartbeat. */
  public Optional<DiskReport> disk(NodeId peer) {
    PeerState state = peers.get(peer);
    return state == null ? Optional.empty() : state.disk;
  }

  /** Returns true if the peer's last heartbeat reported that its disk is nearly full. */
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
   * Returns the time since the last message from another node. The value is very large if the
   * node's process has exited or the node has never sent a message.
   */
  public long silenceMs(NodeId peer) {
    PeerState state = peers.get(peer);
    return clock.nowMs() - (state == null ? NEVER : state.heardMs);
  }

  /**
   * Returns the time of the latest message from any of the brokers that are fenced and silent
   * although their processes are not known to have exited. Clients may still be waiting for such a
   * broker, because its connections are open. Controller-only nodes have no such clients.
   */
  public OptionalLong unresponsiveSinceMs(Collection<BrokerImage> brokers) {
    long latestMs = NEVER;
    for (BrokerImage broker : brokers) {
      if (!broker.live() && !broker.controllerOnly()) {
        long heardMs = state(broker.node()).heardMs;
        // The fixed timeout suffices, because the controller's timeout is adaptive.
        if (clock.nowMs() - heardMs > SILENCE_MS) {
          latestMs = Math.max(latestMs, heardMs);
        }
      }
    }
    return latestMs == NEVER ? OptionalLong.empty() : OptionalLong.of(latestMs);
  }

  /** Returns the peers that have exited or withdrawn within this time, and have not returned. */
  public Set<NodeId> lostWithin(long ms) {
    long sinceMs = clock.nowMs() - ms;
    Set<NodeId> lost = new HashSet<>();
    peers.forEach((peer, state) -> {
      if (state.heardMs == NEVER && state.lostMs > sinceMs) {
        lost.add(peer);
      }
    });
    return lost;
  }

  /** Updates the set of live peers from the committed metadata. */
  public void onImage(ClusterImage image) {
    long nowMs = clock.nowMs();
    for (BrokerImage broker : image.brokers()) {
      state(broker.node()).setLive(broker.live(), nowMs);
    }
  }

  /**
   * Returns the live peers from which this node receives no messages, with the duration in
   * milliseconds. The controller receives their heartbeats, so only the link from them to this node
   * is broken.
   */
  public Map<NodeId, Long> silentPeers() {
    long nowMs = clock.nowMs();
    Map<NodeId, Long> silentPeers = new TreeMap<>();
    peers.forEach((peer, state) -> {
      long liveSinceMs = state.liveSinceMs;
      if (liveSinceMs != NEVER && !peer.equals(self) && !state.isReachable(nowMs)) {
        long heardMs = Math.max(state.heardMs, state.heardBeforeMs);
        silentPeers.put(peer, nowMs - Math.max(heardMs, liveSinceMs));
      }
    });
    return silentPeers;
  }

  private PeerState state(NodeId peer) {
    PeerState state = peers.get(peer);
    return state != null ? state : peers.computeIfAbsent(peer, _ -> new PeerState());
  }
}
