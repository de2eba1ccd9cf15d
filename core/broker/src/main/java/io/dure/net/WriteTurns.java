package io.dure.net;

import io.dure.runtime.loop.Loop;
import java.util.Comparator;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.function.IntPredicate;

/**
 * The connections of one event loop whose produce requests wait because the disk is saturated. They
 * are not read meanwhile. Each gets the same share of the bytes, so one that asks for less hardly
 * waits. Confined to that loop.
 */
final class WriteTurns {
  /** A connection may have this much in flight without waiting for the disk. */
  static final int FREE_BYTES = 32 << 10;

  /** The limit of all these bytes. Thousands of connections would be seconds of the disk's work. */
  static final int ALL_FREE_BYTES = 8 * FREE_BYTES;

  static final long POLL_MS = 2;

  private final Loop loop;
  private final Queue<Client> waiting =
      new PriorityQueue<>(Comparator.comparingLong(client -> client.turn));

  /** The bytes that a connection has been allowed if it has always been waiting. */
  private long fairBytes;

  private long allFreeBytes;
  private boolean isScheduled;

  WriteTurns(Loop loop) {
    this.loop = loop;
  }

  /**
   * Returns the state of a new connection.
   *
   * @param retry runs when the next call of {@link Client#tryStart} will succeed
   */
  Client newClient(Runnable retry) {
    return new Client(retry);
  }

  /** The state of one connection. */
  final class Client {
    private final Runnable retry;
    private IntPredicate admits = _ -> true;
    private int sizeBytes;

    /** The value of {@link #fairBytes} at which this connection has earned its request. */
    private long turn;

    /** This connection's part of {@link #allFreeBytes}. */
    private long freeBytes;

    private boolean isWaiting;
    private boolean isAdmitted;

    private Client(Runnable retry) {
      this.retry = retry;
    }

    /**
     * Returns whether a request may start. Otherwise it waits, and must be offered again.
     *
     * @param disk see {@link io.dure.wire.RequestSink#tryAdmitWrite}
     */
    boolean tryStart(int bytes, long inFlightBytes, IntPredicate disk) {
      if (isWaiting) {
        return false;
      }
      if (isAdmitted
          || tryStartFree(bytes, inFlightBytes)
          || (waiting.isEmpty() && disk.test(bytes))) {
        isAdmitted = false;
        return true;
      }
      admits = disk;
      sizeBytes = bytes;
      turn = Math.max(turn, fairBytes) + bytes;
      isWaiting = true;
      waiting.add(this);
      schedule();
      return false;
    }

    private boolean tryStartFree(int bytes, long inFlightBytes) {
      if (inFlightBytes + bytes > FREE_BYTES || allFreeBytes + bytes > ALL_FREE_BYTES) {
        return false;
      }
      freeBytes += bytes;
      allFreeBytes += bytes;
      return true;
    }

    /** Must be called when requests have completed, with the size of those that remain. */
    void onCompleted(long inFlightBytes) {
      long released = Math.max(0, freeBytes - inFlightBytes);
      freeBytes -= released;
      allFreeBytes -= released;
    }

    boolean isWaiting() {
      return isWaiting;
    }

    void close() {
      onCompleted(0);
      if (isWaiting) {
        waiting.remove(this);
      }
    }
  }

  private void schedule() {
    if (!isScheduled && !waiting.isEmpty()) {
      isScheduled = true;
      loop.schedule(POLL_MS, this::admit);
    }
  }

  private void admit() {
    while (!waiting.isEmpty() && waiting.element().admits.test(waiting.element().sizeBytes)) {
      fairBytes += waiting.element().sizeBytes / waiting.size();
      Client next = waiting.remove();
      next.isWaiting = false;
      next.isAdmitted = true;
      next.retry.run();
    }
    isScheduled = false;
    schedule();
  }
}
