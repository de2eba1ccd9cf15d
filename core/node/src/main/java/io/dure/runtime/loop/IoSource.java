package io.dure.runtime.loop;

/**
 * The sockets of one {@link EventLoop}. Accessed only from the loop's thread, except for {@link
 * #wakeup}.
 */
public interface IoSource extends AutoCloseable {
  /**
   * Sends queued data. This may post tasks to the loop, because free queue space allows work to
   * resume.
   */
  void flush();

  /**
   * Waits until a socket is ready, {@link #wakeup} is called or {@code timeoutMs} has elapsed (0
   * does not wait), and handles all ready sockets.
   */
  void poll(long timeoutMs);

  /**
   * Makes the current poll, or otherwise the next one, return immediately. Callable from any
   * thread.
   */
  void wakeup();

  @Override
  void close();
}
