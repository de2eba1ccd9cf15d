package io.dure.net;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;

/**
 * Limits the memory for requests that are being read or processed, over all connections. Safe for
 * all threads.
 *
 * <p>A request takes its whole size at once, so requests that have begun can always end. Requests
 * wait in order of arrival, in one queue per {@link Kind}. Each kind but the large one has a
 * reserve that the others cannot take, and each kind may have one request whatever its size. So no
 * queue starves, and a request above the limit is served alone.
 */
final class RequestMemory {
  private static final int SMALL_BYTES = 64 << 10;

  /** Above the largest request of a producer with default settings. */
  private static final int MEDIUM_BYTES = 2 << 20;

  /** Each reserve is the limit divided by this. */
  private static final int RESERVE_DIVISOR = 8;

  /** What the memory is for. */
  enum Kind {
    SMALL,
    MEDIUM,
    LARGE,
    /** The objects that a request with many fields is decoded into, and those of its response. */
    DECODED;

    static Kind ofFrame(long bytes) {
      if (bytes <= SMALL_BYTES) {
        return SMALL;
      }
      return bytes <= MEDIUM_BYTES ? MEDIUM : LARGE;
    }
  }

  /** A place in a queue. */
  static final class Waiter {
    private final Kind kind;
    private final long bytes;
    private final Runnable onGranted;

    /**
     * @param onGranted runs once, on any thread, when the bytes have been taken for the waiter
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

  /** A memory that is not part of the broker's share for requests. */
  RequestMemory(long limitBytes) {
    this(limitBytes, () -> Long.MAX_VALUE, _ -> {});
  }

  /**
   * @param largestFrameBytes the size of the largest request that the heap can hold now
   * @param onChange receives each change of the bytes in use
   */
  RequestMemory(long limitBytes, LongSupplier largestFrameBytes, LongConsumer onChange) {
    this.limitBytes = limitBytes;
    this.largestFrameBytes = largestFrameBytes;
    this.onChange = onChange;
    for (Kind kind : Kind.values()) {
      queues.add(new Queue(kind == Kind.LARGE ? 0 : limitBytes / RESERVE_DIVISOR));
    }
  }

  /** False if the heap cannot hold a frame of this size, even alone. */
  boolean canHold(int frameBytes) {
    return frameBytes <= MEDIUM_BYTES || frameBytes <= largestFrameBytes.getAsLong();
  }

  /** Takes the bytes; false if they do not fit, or if earlier requests of the kind wait. */
  synchronized boolean take(Kind kind, long bytes) {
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

  /** Takes the bytes of a frame that exists already, and was counted in another memory. */
  synchronized void takeOver(long frameBytes) {
    add(queue(Kind.ofFrame(frameBytes)), frameBytes);
  }

  /** Queues a request for which {@link #take} has failed. */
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
  void give(long frameBytes) {
    give(Kind.ofFrame(frameBytes), frameBytes);
  }

  void give(Kind kind, long bytes) {
    synchronized (this) {
      add(queue(kind), -bytes);
      if (waiters == 0) {
        return;
      }
    }
    grant();
  }

  /**
   * Counts bytes that were read from a socket before their frame could take memory, or releases
   * them if {@code bytes} is negative. Returns false if such bytes alone exceed the limit.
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

  /** The number of waiters that have been served from this waiter's queue. */
  synchronized long grantsBeside(Waiter waiter) {
    return queue(waiter.kind).grants;
  }

  synchronized boolean hasWaiters() {
    return waiters > 0;
  }

  /** True if more than half of the limit is in use. */
  boolean isScarce() {
    return usedBytes > limitBytes / 2;
  }

  /** The bytes that requests have taken, without those that were read ahead. */
  synchronized long takenBytes() {
    return usedBytes - readAheadBytes;
  }

  long usedBytes() {
    return usedBytes;
  }
}
