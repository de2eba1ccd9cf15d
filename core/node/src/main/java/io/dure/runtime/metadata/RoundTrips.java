package io.dure.runtime.metadata;

import io.dure.base.NodeId;
import io.dure.runtime.peer.PeerMessage;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Predicate;

/**
 * Measures the round-trip time to the connected peers, for the timeouts of elections. A peer's time
 * is the shortest of its recent samples, so it reflects the distance rather than a queue or a
 * pause. Accessed only from the metadata loop.
 *
 * <p>Elections wait 200 ms for votes or fence responses, 300 ms for a preferred replica, and 500 ms
 * before a partition is leaderless. Each wait lasts at least two round trips to the most distant
 * reachable peer, measured as the shortest of eight pings so that pauses do not count. Timeouts for
 * silence ignore the distance, because heartbeats arrive at the same rate.
 */
final class RoundTrips {
  private static final long INTERVAL_MS = 1_000;
  private static final int SAMPLES = 8;

  /** No network is slower, so a longer sample has measured a pause and is ignored. */
  private static final long MAX_MS = 1_000;

  private final BiConsumer<NodeId, PeerMessage> sender;
  private final Predicate<NodeId> isReachable;
  private final Map<NodeId, ArrayDeque<Long>> samplesMs = new TreeMap<>();
  private long nextPingMs = Long.MIN_VALUE;
  private long longestMs;

  RoundTrips(BiConsumer<NodeId, PeerMessage> sender, Predicate<NodeId> isReachable) {
    this.sender = sender;
    this.isReachable = isReachable;
  }

  /** Returns the round-trip time to the most distant reachable peer, or 0 if none is known. */
  long longestMs() {
    return longestMs;
  }

  void onPeerConnected(NodeId peer) {
    samplesMs.putIfAbsent(peer, new ArrayDeque<>());
  }

  void onPeerGone(NodeId peer) {
    samplesMs.remove(peer);
  }

  /** Pings all peers if that is due. */
  void onTick(long nowMs) {
    if (nowMs < nextPingMs || samplesMs.isEmpty()) {
      return;
    }
    nextPingMs = nowMs + INTERVAL_MS;
    longestMs = 0;
    samplesMs.forEach((peer, samples) -> {
      if (!samples.isEmpty() && isReachable.test(peer)) {
        longestMs = Math.max(longestMs, Collections.min(samples));
      }
      sender.accept(peer, new PeerMessage.Ping(nowMs));
    });
  }

  void onPong(NodeId from, PeerMessage.Pong pong, long nowMs) {
    ArrayDeque<Long> samples = samplesMs.get(from);
    long sampleMs = nowMs - pong.sentMs();
    if (samples == null || sampleMs < 0 || sampleMs > MAX_MS) {
      return;
    }
    samples.add(sampleMs);
    if (samples.size() > SAMPLES) {
      samples.remove();
    }
    longestMs = Math.max(longestMs, Collections.min(samples));
  }
}
