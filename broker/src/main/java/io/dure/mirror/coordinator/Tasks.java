package io.dure.mirror.coordinator;

import java.util.Collection;
import java.util.Iterator;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.stream.Gatherers;

/** Runs an asynchronous task for each item, a limited number at a time. Confined to one thread. */
final class Tasks<T> {
  private final Iterator<T> items;
  private final int limit;
  private final BiConsumer<T, Runnable> task;
  private final Runnable done;
  private int running;
  private boolean starting;

  private Tasks(Iterator<T> items, int limit, BiConsumer<T, Runnable> task, Runnable done) {
    this.items = items;
    this.limit = limit;
    this.task = task;
    this.done = done;
  }

  /**
   * Runs the tasks, and then {@code done}.
   *
   * @param task must run its second argument once, immediately or later
   */
  static <T> void run(Collection<T> items, int limit, BiConsumer<T, Runnable> task, Runnable done) {
    new Tasks<>(items.iterator(), limit, task, done).startMore();
  }

  /** Splits a list into lists of at most {@code size} items. */
  static <T> List<List<T>> chunks(List<T> items, int size) {
    return items.stream().gather(Gatherers.windowFixed(size)).toList();
  }

  private void startMore() {
    starting = true;
    while (running < limit && items.hasNext()) {
      running++;
      task.accept(items.next(), this::onCompleted);
    }
    starting = false;
    if (running == 0) {
      done.run();
    }
  }

  private void onCompleted() {
    running--;
    if (!starting) {
      startMore();
    }
  }
}
