package io.dure.runtime.host;

import static io.dure.text.ProgramName.DURE;

import io.dure.base.Clock;
import io.dure.base.NodeId;
import java.util.HashMap;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The clocks of a node. Compares the wall clock with those of other nodes and with the monotonic
 * clock, because an incorrect wall clock could make retention delete records irrecoverably.
 * Thread-safe.
 *
 * <p>Each wall clock is stored as its <i>origin</i>: its time when this node's monotonic clock was
 * 0. An origin changes only when one of the clocks is set, so a time received from another node can
 * also be compared later.
 *
 * <ul>
 *   <li>If other nodes are known, the wall clock is plausible while it agrees with a majority of
 *       all nodes, including this one.
 *   <li>A node without known peers can only detect that its clock has jumped. It accepts the new
 *       time after an hour. By then an incorrect time from a time server or hypervisor has usually
 *       been corrected, whereas a time set by an operator remains. A new process has no reference
 *       and accepts the current time, so a restart ends the wait.
 * </ul>
 */
public final class PeerComparedClock implements Clock {
  /** The maximum skew at which two clocks still agree. Smaller corrections are normal. */
  static final long MAX_SKEW_MS = 60_000;

  static final long ACCEPT_JUMP_AFTER_MS = 3_600_000;

  private static final Logger LOG = LoggerFactory.getLogger(PeerComparedClock.class);

  private final Clock clock;

  // All guarded by this object's monitor.
  private final Map<NodeId, Long> origins = new HashMap<>();
  private long acceptedOrigin;
  private long lastOrigin;
  private long jumpedMs;
  private long plausibleOrigin;
  private boolean plausible = true;

  public PeerComparedClock(Clock clock) {
    this.clock = clock;
    this.acceptedOrigin = clock.wallMs() - clock.nowMs();
    this.lastOrigin = acceptedOrigin;
    this.plausibleOrigin = acceptedOrigin;
  }

  @Override
  public long nowMs() {
    return clock.nowMs();
  }

  @Override
  public long nowNs() {
    return clock.nowNs();
  }

  @Override
  public long wallMs() {
    return clock.wallMs();
  }

  /** Records the wall clock time reported by another node. */
  public synchronized void onPeerTime(NodeId peer, long peerWallMs) {
    sampleWallClock();
    origins.put(peer, peerWallMs - clock.nowMs());
  }

  /** Discards the time of a node whose process has exited. */
  public synchronized void onPeerGone(NodeId peer) {
    origins.remove(peer);
  }

  @Override
  public synchronized boolean wallIsPlausible() {
    sampleWallClock();
    boolean now = origins.isEmpty() ? lastOrigin == acceptedOrigin : agreesWithMajority(lastOrigin);
    if (now) {
      plausibleOrigin = lastOrigin;
    }
    if (now != plausible) {
      plausible = now;
      logDifference();
    }
    return now;
  }

  /**
   * Returns the wall clock time while it is plausible. Otherwise returns the time that a majority
   * of nodes agree on or, without a majority, the last plausible time plus the monotonic time
   * elapsed since.
   */
  @Override
  public synchronized long plausibleWallMs() {
    if (wallIsPlausible()) {
      return clock.wallMs();
    }
    long origin =
        origins.values().stream()
            .filter(this::agreesWithMajority)
            .findFirst()
            .orElse(plausibleOrigin);
    return origin + clock.nowMs();
  }

  /** Reads the wall clock and detects jumps. */
  private void sampleWallClock() {
    long nowMs = clock.nowMs();
    long origin = clock.wallMs() - nowMs;
    long correction = origin - lastOrigin;
    lastOrigin = origin;
    if (Math.abs(correction) > MAX_SKEW_MS) {
      jumpedMs = nowMs;
    } else if (correction != 0) {
      // A gradual correction of this clock probably applies to the other clocks too.
      origins.replaceAll((_, theirs) -> theirs + correction);
    }
    if (Math.abs(origin - acceptedOrigin) <= MAX_SKEW_MS
        || nowMs - jumpedMs >= ACCEPT_JUMP_AFTER_MS) {
      acceptedOrigin = origin;
    }
  }

  /**
   * Returns true if a majority of the wall clocks, including this one, agree with the given origin.
   */
  private boolean agreesWithMajority(long origin) {
    int agree = Math.abs(lastOrigin - origin) <= MAX_SKEW_MS ? 1 : 0;
    for (long theirs : origins.values()) {
      if (Math.abs(theirs - origin) <= MAX_SKEW_MS) {
        agree++;
      }
    }
    return 2 * agree > origins.size() + 1;
  }

  private void logDifference() {
    if (plausible) {
      LOG.warn("clock skew is within limits again; resuming time-based retention");
    } else if (origins.isEmpty()) {
      LOG.warn(
          "the system clock jumped by {} s; time-based retention is suspended for an hour or"
              + " until the clock is set back; if the new time is correct, restart the broker to"
              + " resume retention immediately",
          (lastOrigin - acceptedOrigin) / 1_000);
    } else {
      LOG.warn(
          "the system clock differs by more than {} s from too many other brokers; time-based"
              + " retention is suspended until the clocks agree; correct the skewed clocks ("
              + DURE
              + " doctor lists them)",
          MAX_SKEW_MS / 1_000);
    }
  }
}
