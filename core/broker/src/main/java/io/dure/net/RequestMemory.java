package io.dure.net;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;

/**
 * Limits the memory used by requests that are being read or processed, across all connections.
 * Thread-safe.
 *
 * <p>A request acquires its full size at once, so a request that has started can always complete.
 * Requests wait in arrival order, in one queue per {@link Kind}. Every kind except LARGE has a
 * reserve that the others cannot use, and every kind may admit one request of any size. As a
 * result, no queue starves, and a request that exceeds the limit is processed alone.
 *
 * <p>Requests of up to 64 KiB and of up to 2 MiB each have an eighth of the budget reserved, so
 * large requests do not delay heartbeats. A connection is closed if, while others wait, its client
 * pauses for 2 s within a request or would need more than 30 s to send it; if requests of its size
 * have made no progress for 30 s; or if the bytes already read from waiting connections exceed the
 * budget, which takes hundreds of TLS connections.
 */
public final class RequestMemory {
  private static final int SMALL_BYTES = 64 << 10;

  /** Larger than the maximum request of a producer with default settings. */
  private static final int MEDIUM_BYTES = 2 << 20;

  /** Each reserve is the limit divided by this. */
  private static final int RESERVE_DIVISOR = 8;

  /** The purpose of an allocation. */
  enum Kind {
    SMALL,
    MEDIUM,
    LARGE,
    /**
     * The objects into which a request with many fields is decoded, and the objects of its
     * response.
     */
    DECODED;

    static Kind ofFrame(long bytes) {
      if (bytes <= SMALL_BYTES) {
        return SMALL;
      }
      return bytes <= MEDIUM_BYTES ? MEDIUM : LARGE;
    }
  }

  /** An entry in a wait queue. */
  static final class Waiter {
    private final Kind kind;
    private final long bytes;
    private final Runnable onGranted;

    /**
     * @param onGranted runs once, on any thread, when the bytes have been granted to the waiter
     */
    Waiter(Kind kind, long bytes, Runnable onGranted) {
      this.kind = kind;
      this.bytes = bytes;
      this.onGranted = onGranted;
    }
  }

  private static final class Queue {
    private final long reserveBytes;
    private final SequencedSet<Waiter> waiters = new LinkedHashSet<>();
    private long usedBytes;
    private long grants;

    private Queue(long reserveBytes) {
      this.reserveBytes = reserveBytes;
    }
  }

  private final long limitBytes;
  private final LongSupplier largestFrameBytes;
  private final LongConsumer onChange;

  /** In the order of {@link Kind}. */
  private final List<Queue> queues = new ArrayList<>();

  private long readAheadBytes;
  private int waiters;
  private volatile long usedBytes;

  /** Creates a pool that is not part of the broker's memory budget for requests. */
  public RequestMemory(long limitBytes) {
    this(limitBytes, () -> Long.MAX_VALUE, _ -> {});
  }

  /**
   * @param largestFrameBytes supplies the size of the largest request that the heap can currently
   *     hold
   * @param onChange receives each change in the number of bytes used
   */
  public RequestMemory(long limitBytes, LongSupplier largestFrameBytes, LongConsumer onChange) {
    this.limitBytes = limitBytes;
    this.largestFrameBytes = largestFrameBytes;
    this.onChange = onChange;
    for (Kind kind : Kind.values()) {
      queues.add(new Queue(kind == Kind.LARGE ? 0 : limitBytes / RESERVE_DIVISOR));
    }
  }

  /** Returns false if the heap cannot hold even a single frame of this size. */
  boolean canHold(int frameBytes) {
    return frameBytes <= MEDIUM_BYTES || frameBytes <= largestFrameBytes.getAsLong();
  }

  /**
   * Tries to acquire the bytes. Returns false if they do not fit or if earlier requests of the same
   * kind are waiting.
   */
  synchronized boolean tryAcquire(Kind kind, long bytes) {
    Queue queue = queue(kind);
    if (!queue.waiters.isEmpty() || !fits(queue, bytes)) {
      return false;
    }
    add(queue, bytes);
    return true;
  }

  private boolean fits(Queue queue, long bytes) {
    if (queue.usedBytes == 0 || queue.usedBytes + bytes <= queue.reserveBytes) {
      return true;
    }
    long total = readAheadBytes;
    for (Queue each : queues) {
      total += each == queue ? each.usedBytes + bytes : Math.max(each.usedBytes, each.reserveBytes);
    }
    return total <= limitBytes;
  }

  /** Charges the bytes of an existing frame that was previously charged to another pool. */
  synchronized void forceAcquire(long frameBytes) {
    add(queue(Kind.ofFrame(frameBytes)), frameBytes);
  }

  /** Queues a request for which {@link #tryAcquire} has failed. */
  void await(Waiter waiter) {
    synchronized (this) {
      queue(waiter.kind).waiters.add(waiter);
      waiters++;
    }
    grant();
  }

  /** Removes a waiter from its queue; does nothing if its bytes have been granted. */
  void cancel(Waiter waiter) {
    synchronized (this) {
      if (queue(waiter.kind).waiters.remove(waiter)) {
        waiters--;
      }
    }
    grant();
  }

  /** Releases the memory of a frame. */
  void release(long frameBytes) {
    release(Kind.ofFrame(frameBytes), frameBytes);
  }

  void release(Kind kind, long bytes) {
    synchronized (this) {
      add(queue(kind), -bytes);
      if (waiters == 0) {
        return;
      }
    }
    grant();
  }

  /**
   * Charges bytes that were read from a socket before their frame could acquire memory, or releases
   * them if {@code bytes} is negative. Returns false if these bytes alone exceed the limit.
   */
  boolean addReadAhead(long bytes) {
    boolean within;
    synchronized (this) {
      readAheadBytes += bytes;
      count(bytes);
      within = readAheadBytes <= limitBytes;
    }
    grant();
    return within;
  }

  private void grant() {
    List<Waiter> granted = new ArrayList<>(0);
    synchronized (this) {
      for (Queue queue : queues) {
        while (!queue.waiters.isEmpty() && fits(queue, queue.waiters.getFirst().bytes)) {
          Waiter next = queue.waiters.removeFirst();
          waiters--;
          queue.grants++;
          add(queue, next.bytes);
          granted.add(next);
        }
      }
    }
    granted.forEach(each -> each.onGranted.run());
  }

  private void add(Queue queue, long bytes) {
    queue.usedBytes += bytes;
    count(bytes);
  }

  @SuppressWarnings("NonAtomicVolatileUpdate") // written under the lock only
  private void count(long bytes) {
    usedBytes += bytes;
    onChange.accept(bytes);
  }

  @SuppressWarnings("EnumOrdinal") // the list is filled from the enum
  private Queue queue(Kind kind) {
    return queues.get(kind.ordinal());
  }

  /** Returns the number of waiters that have been served from this waiter's queue. */
  synchronized long grantsInQueueOf(Waiter waiter) {
    return queue(waiter.kind).grants;
  }

  synchronized boolean hasWaiters() {
    return waiters > 0;
  }

  /** Returns whether more than half of the limit is in use. */
  boolean isScarce() {
    return usedBytes > limitBytes / 2;
  }

  /** Returns the bytes acquired by requests, excluding read-ahead bytes. */
  synchronized long acquiredBytes() {
    return usedBytes - readAheadBytes;
  }

  long usedBytes() {
    return usedBytes;
  }
}
