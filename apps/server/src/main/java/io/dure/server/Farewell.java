package io.dure.server;

import io.dure.base.Clock;
import io.dure.net.SocketLoop;
import java.util.List;

/**
 * Waits, before a broker exits, until the producers without idempotence have left it. A broker
 * without such clients does not wait.
 *
 * <p>The broker exits when their connections have ended, or after 6.5 s, because kafka-go never
 * reads from them and refreshes its metadata every 6 s. If the broker was the controller, its
 * successor can appoint it once more before learning of the shutdown. The 6.5 s may then be too
 * short for kafka-go.
 */
final class Farewell {
  private static final long CHECK_EVERY_MS = 20;

  /** A client whose metadata is stale may connect again within this time. */
  private static final long QUIET_MS = 300;

  /**
   * A client that cannot refresh its metadata, because a quota delays that request, keeps coming
   * back. It is kept out for this long before the exit, which would lose its last request.
   */
  private static final long CLOSING_MS = 2_000;

  private final Clock clock;
  private final long deadlineMs;
  private final Runnable then;
  private final List<SocketLoop> loops;

  private Farewell(List<SocketLoop> loops, Clock clock, long withinMs, Runnable then) {
    this.loops = loops;
    this.clock = clock;
    this.deadlineMs = clock.nowMs() + withinMs;
    this.then = then;
  }

  /** Runs {@code then} on an event loop when the clients have left, or after {@code withinMs}. */
  static void start(List<SocketLoop> loops, Clock clock, long withinMs, Runnable then) {
    new Farewell(loops, clock, withinMs, then).check(0, Long.MIN_VALUE);
  }

  /** Visits the loops in turn, until {@code untilMs} has passed without a client to wait for. */
  private void check(int index, long untilMs) {
    SocketLoop sockets = loops.get(index);
    sockets
        .loop()
        .execute(() -> {
          long nowMs = clock.nowMs();
          if (nowMs >= deadlineMs - CLOSING_MS) {
            sockets.rejectNewClients();
          }
          long laterMs = sockets.dismissClients() ? nowMs + QUIET_MS : untilMs;
          if (index + 1 < loops.size()) {
            check(index + 1, laterMs);
          } else if (nowMs < Math.min(laterMs, deadlineMs)) {
            sockets.loop().schedule(CHECK_EVERY_MS, () -> check(0, laterMs));
          } else {
            then.run();
          }
        });
  }
}
