package io.dure.runtime.loop;

import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.Executor;

/**
 * The reads from the device that one request causes. Only a few of them are in the reader threads'
 * queue at a time, so requests take turns however many partitions they name. Thread-safe.
 */
public final class ReadLane {
  /** The second read keeps the device busy while the event loop handles the first. */
  static final int MAX_SUBMITTED = 2;

  private final Queue<Runnable> waiting = new ArrayDeque<>(0);
  private int submitted;

  /** Like {@link FlushQueue#submit}, after the earlier reads of this lane. */
  public synchronized void submit(
      FlushQueue threads, Runnable read, Executor owner, Runnable done) {
    Runnable ended =
        () -> {
          onEnded();
          done.run();
        };
    waiting.add(() -> threads.submit(read, owner, ended));
    submitNext();
  }

  private synchronized void onEnded() {
    submitted--;
    submitNext();
  }

  private void submitNext() {
    if (submitted < MAX_SUBMITTED && !waiting.isEmpty()) {
      submitted++;
      waiting.remove().run();
    }
  }
}
