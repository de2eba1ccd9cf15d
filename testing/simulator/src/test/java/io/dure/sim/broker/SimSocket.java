package io.dure.sim.broker;

import io.dure.sim.SimLoop;
import io.dure.wire.RequestSink;
import java.util.ArrayDeque;
import java.util.Queue;

/**
 * The produce requests that a client has sent on one connection, and that the broker has not read
 * yet. Like the network layer, it stops reading while the client is throttled or the disk is
 * saturated, and ignores the throttle while a task waits for the requests.
 */
final class SimSocket {
  /** A longer pause would exceed the timeouts of the requests behind it. */
  private static final long MAX_PAUSE_MS = 1_000;

  private static final long POLL_MS = 2;

  private record Unread(int sizeBytes, Runnable start) {}

  private final SimLoop loop;
  private final RequestSink broker;
  private final Queue<Unread> unread = new ArrayDeque<>();
  private int waitingTasks;
  private int pauses;
  private boolean isPolling;

  SimSocket(SimLoop loop, RequestSink broker) {
    this.loop = loop;
    this.broker = broker;
  }

  /** Returns whether the request has to wait behind others. */
  boolean receive(int sizeBytes, Runnable start) {
    unread.add(new Unread(sizeBytes, start));
    read();
    return unread.size() > 1;
  }

  void pause(long ms) {
    pauses++;
    loop.schedule(
        Math.min(ms, MAX_PAUSE_MS),
        () -> {
          pauses--;
          read();
        });
  }

  /** Runs {@code task} when the requests that have been sent by now have started. */
  void afterUnread(Runnable task) {
    loop.execute(() -> {
      waitingTasks++;
      receive(
          0,
          () -> {
            waitingTasks--;
            task.run();
          });
    });
  }

  private void read() {
    while (!unread.isEmpty() && !isPolling && (pauses == 0 || waitingTasks > 0)) {
      int sizeBytes = unread.element().sizeBytes();
      if (sizeBytes == 0 || broker.tryAdmitWrite(sizeBytes)) {
        unread.remove().start().run();
      } else {
        isPolling = true;
        loop.schedule(POLL_MS, this::poll);
      }
    }
  }

  private void poll() {
    isPolling = false;
    read();
  }
}
