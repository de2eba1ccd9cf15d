package io.dure.runtime.loop;

/**
 * The sockets of one {@link EventLoop}. Accessed only from the loop's thread, but for {@link
 * #wakeup}.
 */
public interface IoSource extends AutoCloseable {
  /** Sends what is queued. This may post tasks to the loop, as room in a queue lets work go on. */
  void flush();

  /**
   * Waits until a socket is ready, {@link #wakeup} is called or {@code timeoutMs} have passed (0:
   * does not wait), and handles all ready sockets.
   */
  void poll(long timeoutMs);

  /** Makes the waiting poll, or else the next one, return at once. Callable from any thread. */
  void wakeup();

  @Override
  void close();
}
