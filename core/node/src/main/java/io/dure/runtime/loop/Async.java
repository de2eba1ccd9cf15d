package io.dure.runtime.loop;

import io.dure.base.StepException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Iterator;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Gatherers;

/**
 * A step that begins when it is run, and completes with a value or a {@link StepException}. The
 * functions that are chained to it may throw that exception; any other is a bug and is not caught.
 * Confined to one event loop.
 *
 * <p>Background work and admin requests are chains of steps. They cannot use virtual threads, which
 * the simulator cannot schedule. The request path counts its parts directly, which allocates less.
 */
@FunctionalInterface
public interface Async<T> {
  /** The value of a step that has none. */
  enum Unit {
    UNIT
  }

  Async<Unit> DONE = of(Unit.UNIT);

  /** Calls exactly one of the callbacks. */
  void run(Consumer<T> done, Consumer<StepException> failed);

  static <T> Async<T> of(T value) {
    return (done, _) -> done.accept(value);
  }

  static <T> Async<T> failure(StepException e) {
    return (_, failed) -> failed.accept(e);
  }

  /** Returns a step that is determined only when it is run. */
  static <T> Async<T> defer(Supplier<Async<T>> step) {
    return DONE.then(_ -> step.get());
  }

  default <U> Async<U> then(Function<T, Async<U>> next) {
    return (done, failed) ->
        run(
            value -> {
              Async<U> step;
              try {
                step = next.apply(value);
              } catch (StepException e) {
                failed.accept(e);
                return;
              }
              step.run(done, failed);
            },
            failed);
  }

  default <U> Async<U> map(Function<T, U> mapper) {
    return then(value -> of(mapper.apply(value)));
  }

  default Async<Unit> accept(Consumer<T> consumer) {
    return then(value -> {
      consumer.accept(value);
      return DONE;
    });
  }

  default Async<T> recover(Function<StepException, Async<T>> next) {
    return (done, failed) -> run(done, e -> next.apply(e).run(done, failed));
  }

  default Async<T> onFailure(Consumer<StepException> listener) {
    return (done, failed) -> run(done, listener.andThen(failed));
  }

  /** Replaces a failure with a value. */
  default Async<T> orElse(T value, Consumer<StepException> listener) {
    return (done, _) -> run(done, listener.andThen(_ -> done.accept(value)));
  }

  default Async<T> always(Runnable task) {
    return onFailure(_ -> task.run())
        .map(value -> {
          task.run();
          return value;
        });
  }

  /** Runs the next step once this one has completed, also if it has failed. */
  default void andAlways(Runnable next) {
    run(_ -> next.run(), _ -> next.run());
  }

  /** Runs a step whose outcome does not matter. */
  default void start() {
    run(_ -> {}, _ -> {});
  }

  /** Runs a step that reports its problems in its value. A failure is a bug. */
  default void whenDone(Consumer<T> done) {
    run(
        done,
        e -> {
          throw new IllegalStateException("a step failed unexpectedly: " + e.text(), e);
        });
  }

  /** Like {@link #each}, for all items at once. */
  static <T> Async<Unit> all(Collection<T> items, Function<T, Async<?>> step) {
    return each(items, Integer.MAX_VALUE, step);
  }

  /** Like {@link #each}, for groups of this many items. */
  static <T> Async<Unit> inGroups(
      List<T> items, int size, int limit, Function<List<T>, Async<?>> step) {
    return each(items.stream().gather(Gatherers.windowFixed(size)).toList(), limit, step);
  }

  /**
   * Runs a step for each item, at most {@code limit} at a time. After a failure, starts no more,
   * and fails once the others have completed.
   */
  static <T> Async<Unit> each(Collection<T> items, int limit, Function<T, Async<?>> step) {
    return (done, failed) ->
        new Object() {
          final Iterator<T> rest = List.copyOf(items).iterator();
          final List<StepException> failures = new ArrayList<>();
          int running;
          boolean isStarting;

          void advance(int completed) {
            running -= completed;
            if (isStarting) {
              return; // steps that complete at once must not deepen the stack
            }
            isStarting = true;
            while (running < limit && failures.isEmpty() && rest.hasNext()) {
              running++;
              T item = rest.next();
              DONE.then(_ -> step.apply(item)).onFailure(failures::add).andAlways(() -> advance(1));
            }
            isStarting = false;
            if (running == 0 && failures.isEmpty()) {
              done.accept(Unit.UNIT);
            } else if (running == 0) {
              failed.accept(failures.getFirst());
            }
          }
        }.advance(0);
  }
}
