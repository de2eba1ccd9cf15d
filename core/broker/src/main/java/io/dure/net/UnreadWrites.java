package io.dure.net;

import io.dure.base.Clock;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;

/**
 * Delays a task until the broker has started the requests that producers without idempotence have
 * already sent to it. A connection that is throttled, or has too many requests in flight, is not
 * read, so its socket can hold batches that are much older than those that its producer now sends
 * to a new leader.
 *
 * <p>A task runs on one of the event loops. Thread-safe.
 */
public final class UnreadWrites implements Executor {
  private static final long CHECK_EVERY_MS = 5;

  /** The requests in flight may themselves be waiting for the broker that the task responds to. */
  private static final long MAX_WAIT_MS = 3_000;

  private final List<SocketLoop> loops;
  private final Clock clock;

  public UnreadWrites(List<SocketLoop> loops, Clock clock) {
    this.loops = loops;
    this.clock = clock;
  }

  @Override
  public void execute(Runnable task) {
    long deadlineMs = clock.nowMs() + MAX_WAIT_MS;
    var left = new AtomicInteger(loops.size());
    Runnable countDown =
        () -> {
          if (left.decrementAndGet() == 0) {
            task.run();
          }
        };
    for (SocketLoop sockets : loops) {
      sockets
          .loop()
          .execute(() -> await(sockets, sockets.markUnreadWrites(), deadlineMs, countDown));
    }
  }

  /** Always lets the loop poll first, which reads the sockets that have no backlog. */
  private void await(
      SocketLoop sockets, List<BooleanSupplier> marks, long deadlineMs, Runnable then) {
    sockets
        .loop()
        .schedule(
            CHECK_EVERY_MS,
            () -> {
              marks.removeIf(BooleanSupplier::getAsBoolean);
              if (marks.isEmpty() || clock.nowMs() >= deadlineMs) {
                then.run();
              } else {
                await(sockets, marks, deadlineMs, then);
              }
            });
  }
}
