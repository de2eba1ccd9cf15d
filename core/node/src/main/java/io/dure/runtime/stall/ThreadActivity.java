package io.dure.runtime.stall;

/** The progress of a node's threads. No method waits for those threads or for the disk. */
public interface ThreadActivity {
  /** Returns the number of turns that an event loop has completed. An idle loop also has turns. */
  long turns(int loop);

  /** Returns the CPU time that an event loop has used. */
  long cpuMs(int loop);

  /** Returns how long the oldest flush in progress has been running, or 0 if there is none. */
  long longestFlushMs();

  /** Returns the number of flushes that have completed. */
  long completedFlushes();
}
