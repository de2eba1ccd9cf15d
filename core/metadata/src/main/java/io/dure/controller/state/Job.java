package io.dure.controller.state;

import java.util.Iterator;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Work that the {@link Backlog} runs one item at a time. The controller may process other events
 * between two items, so each item must read the current state.
 */
@FunctionalInterface
public interface Job {
  /** Not a constant, because the startup cache omits the lambdas of an interface that has one. */
  static Job none() {
    return () -> false;
  }

  /** Processes the next item. Returns false once the job is complete. */
  boolean advance();

  /** Returns a job that processes the items, which must not change until it is complete. */
  static <T> Job forEach(Iterable<T> items, Consumer<T> action) {
    Iterator<T> rest = items.iterator();
    return () -> {
      if (rest.hasNext()) {
        action.accept(rest.next());
      }
      return rest.hasNext();
    };
  }

  /** Like {@link #forEach}, but creates and completes a job for each item in turn. */
  static <T> Job nested(Iterable<T> items, Function<T, Job> jobs) {
    Iterator<T> rest = items.iterator();
    return new Job() {
      private Job current = none();

      @Override
      public boolean advance() {
        if (current.advance()) {
          return true;
        }
        if (!rest.hasNext()) {
          return false;
        }
        current = jobs.apply(rest.next());
        return true;
      }
    };
  }

  /** Returns a job that completes this job, and then creates and completes the next. */
  default Job then(Supplier<Job> next) {
    return nested(List.<Supplier<Job>>of(() -> this, next), Supplier::get);
  }

  /** Returns a job that runs {@code action} in the same step as the end of this job. */
  default Job whenDone(Runnable action) {
    return () -> {
      if (advance()) {
        return true;
      }
      action.run();
      return false;
    };
  }
}
