package io.dure.runtime.stall;

import io.dure.runtime.peer.PeerMessage;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Decides when a node with a stalled loop or disk withdraws from the cluster, and when it returns.
 * A withdrawn node exchanges no messages with its peers. To them it looks like a failed node, so
 * the ordinary elections replace it, and safety does not depend on this class. The node returns as
 * soon as the stall ends, because a partition may have no majority without it.
 *
 * <p>{@link #check} is called only from the watchdog, and the other methods from any thread.
 *
 * <p>A node withdraws only in favor of peers that are not slow themselves. It notifies them,
 * because adaptive timeouts can be long. A node that leads nothing also withdraws: its image may be
 * outdated, its clients wait for its loops, and it misses no flush that it could have performed.
 */
public final class Withdrawal {
  /** The interval at which {@link #check} must be called. */
  public static final long CHECK_MS = 100;

  /** The node and its peers. Called from the watchdog, so no method may wait for a loop. */
  public interface Host {
    /**
     * Returns whether the cluster can elect leaders without this node.
     *
     * @param lateMs the time for which the messages of peers may not have been read
     */
    boolean isDispensable(long lateMs);

    /** Sends the message to all peers, even while the node is withdrawn. */
    void announce(PeerMessage.Stall message);

    /** Stops the exchange of messages. */
    void onWithdrawn();

    /** Resumes the exchange of messages, some of which have been lost in both directions. */
    void onReturned();
  }

  private final StallDetector detector;
  private final Host host;
  private volatile Optional<String> reason = Optional.empty();
  private final AtomicLong count = new AtomicLong();
  private long lastLateMs;

  public Withdrawal(ThreadActivity activity, int loops, Host host) {
    this.detector = new StallDetector(activity, loops);
    this.host = host;
  }

  /** Describes the cause and the condition for a return, if the node is withdrawn. */
  public Optional<String> reason() {
    return reason;
  }

  /** Returns the number of withdrawals of this process. */
  public long count() {
    return count.get();
  }

  public void check(long nowMs) {
    StallDetector.Sample sample = detector.sample(nowMs);
    // A loop that has just resumed has not read its connections yet.
    long lateMs = Math.max(sample.lateMs(), lastLateMs);
    lastLateMs = sample.lateMs();
    Optional<String> stall =
        sample.worst().filter(StallDetector.Delay::isStall).map(StallDetector.Delay::toString);
    if (reason.isEmpty()) {
      if (stall.isPresent() && host.isDispensable(lateMs)) {
        withdraw(stall.get());
      }
    } else if (sample.worst().isEmpty() || !host.isDispensable(lateMs)) {
      reason = Optional.empty();
      host.onReturned();
    }
    // Announcements would only accumulate while the loop that sends them is blocked.
    if ((reason.isPresent() || sample.worst().isPresent()) && sample.firstLoopRuns()) {
      host.announce(new PeerMessage.Stall(reason.isPresent()));
    }
  }

  private void withdraw(String cause) {
    reason =
        Optional.of(
            "this broker has withdrawn because %s; it returns as soon as that ends"
                .formatted(cause));
    count.incrementAndGet();
    host.onWithdrawn();
  }
}
