package io.dure.runtime.host;

import static io.dure.base.ProgramName.DURE;

import io.dure.base.Clock;
import io.dure.base.NodeId;
import java.util.HashMap;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The clocks of a node. It compares the wall clock with those of other nodes and with the monotonic
 * clock, because records that were deleted by a wrong wall clock would be lost. Safe to use from
 * several threads.
 *
 * <p>Each wall clock is kept as its <i>origin</i>: the time that it showed when this node's
 * monotonic clock was at 0. An origin changes only when one of the clocks is set, so a time that
 * another node sent can be compared later, too.
 *
 * <ul>
 *   <li>If other nodes are known, the wall clock is plausible while it agrees with a majority of
 *       all nodes, including this one.
 *   <li>A node that knows no other can only detect that its clock has jumped. It accepts the new
 *       time after an hour. A wrong time of a time server or a hypervisor is mostly corrected by
 *       then, and a time that an operator has set remains. A new process has nothing to compare
 *       with and accepts the time that it finds, so a restart ends the wait.
 * </ul>
 */
public final class PeerComparedClock implements Clock {
  /** Clocks disagree if they are further apart. Smaller corrections are usual. */
  static final long APART_MS = 60_000;

  static final long BELIEVED_AFTER_MS = 3_600_000;

  private static final Logger LOG = LoggerFactory.getLogger(PeerComparedClock.class);

  private final Clock clock;

  // All guarded by this object's monitor.
  private final Map<NodeId, Long> origins = new HashMap<>();
  private long believedOrigin;
  private long lastOrigin;
  private long jumpedMs;
  private long plausibleOrigin;
  private boolean plausible = true;

  public PeerComparedClock(Clock clock) {
    this.clock = clock;
    this.believedOrigin = clock.wallMs() - clock.nowMs();
    this.lastOrigin = believedOrigin;
    this.plausibleOrigin = believedOrigin;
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

  /** Another node has sent the time of its wall clock. */
  public synchronized void onPeerTime(NodeId peer, long peerWallMs) {
    follow();
    origins.put(peer, peerWallMs - clock.nowMs());
  }

  /** Another node's process has ended. */
  public synchronized void onPeerGone(NodeId peer) {
    origins.remove(peer);
  }

  @Override
  public synchronized boolean wallIsPlausible() {
    follow();
    boolean now = origins.isEmpty() ? lastOrigin == believedOrigin : isOfMost(lastOrigin);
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
   * The wall clock while it is plausible. Otherwise the time that most nodes agree on, and if they
   * do not, the last plausible time plus what the monotonic clock has counted since.
   */
  @Override
  public synchronized long plausibleWallMs() {
    if (wallIsPlausible()) {
      return clock.wallMs();
    }
    long origin =
        origins.values().stream().filter(this::isOfMost).findFirst().orElse(plausibleOrigin);
    return origin + clock.nowMs();
  }

  /** Reads the wall clock, and detects whether it has jumped. */
  private void follow() {
    long nowMs = clock.nowMs();
    long origin = clock.wallMs() - nowMs;
    long correction = origin - lastOrigin;
    lastOrigin = origin;
    if (Math.abs(correction) > APART_MS) {
      jumpedMs = nowMs;
    } else if (correction != 0) {
      // A gradual correction of this clock is likely to happen to the others, too.
      origins.replaceAll((_, theirs) -> theirs + correction);
    }
    if (Math.abs(origin - believedOrigin) <= APART_MS || nowMs - jumpedMs >= BELIEVED_AFTER_MS) {
      believedOrigin = origin;
    }
  }

  /** Whether most wall clocks, this one included, agree with one of such an origin. */
  private boolean isOfMost(long origin) {
    int agree = Math.abs(lastOrigin - origin) <= APART_MS ? 1 : 0;
    for (long theirs : origins.values()) {
      if (Math.abs(theirs - origin) <= APART_MS) {
        agree++;
      }
    }
    return 2 * agree > origins.size() + 1;
  }

  private void logDifference() {
    if (plausible) {
      LOG.warn("the clock of this machine is believed again: records are deleted by age");
    } else if (origins.isEmpty()) {
      LOG.warn(
          "the clock of this machine has jumped by {} s: no records are deleted by age until it is"
              + " set back, or for an hour; if the new time is right, a restart ends the wait",
          (lastOrigin - believedOrigin) / 1_000);
    } else {
      LOG.warn(
          "the clock of this machine is more than {} s off those of too many other nodes: no"
              + " records are deleted by age until they agree; set the clocks that are wrong"
              + " ("
              + DURE
              + " doctor names them)",
          APART_MS / 1_000);
    }
  }
}
