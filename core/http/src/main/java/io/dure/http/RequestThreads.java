package io.dure.http;

import java.io.InterruptedIOException;
import java.util.LinkedHashSet;
import java.util.SequencedSet;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/**
 * Runs each HTTP request on a virtual thread, and limits the number of threads that wait for a
 * client's TLS handshake, request headers, or the remainder of a rejected body.
 *
 * <p>When the limit is exceeded, the thread that has waited longest is interrupted, which closes
 * its connection. This prevents clients that stall in the middle of a request from locking out new
 * clients. Thread-safe.
 */
final class RequestThreads implements Executor, AutoCloseable {
  static final int MAX_WAITING = 128;

  private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();

  /** The waiting threads, oldest first. Guarded by this. */
  private final SequencedSet<Thread> waiting = new LinkedHashSet<>();

  @Override
  public void execute(Runnable request) {
    threads.execute(() -> {
      beginWaiting();
      try {
        request.run();
      } finally {
        leave();
      }
    });
  }

  /** Marks the current thread as waiting for its client, so that it may be evicted. */
  synchronized void beginWaiting() {
    waiting.add(Thread.currentThread());
    if (waiting.size() > MAX_WAITING) {
      waiting.removeFirst().interrupt();
    }
  }

  /**
   * Protects the current thread from eviction. A thread must call this before it uses the broker:
   * an interrupt would close any file that it reads.
   *
   * @throws InterruptedIOException if it has been evicted already
   */
  void endWaiting() throws InterruptedIOException {
    if (!leave()) {
      throw new InterruptedIOException("evicted by newer connections");
    }
  }

  private synchronized boolean leave() {
    return waiting.remove(Thread.currentThread());
  }

  @Override
  public void close() {
    threads.shutdownNow();
  }
}
