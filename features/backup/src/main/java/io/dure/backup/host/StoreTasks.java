package io.dure.backup.host;

import io.dure.backup.store.BackupException;
import io.dure.backup.store.Progress;
import io.dure.backup.store.Workers;
import io.dure.base.Clock;
import io.dure.runtime.loop.Async;
import io.dure.runtime.loop.Loop;
import java.util.EnumMap;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Runs blocking tasks on other threads, and limits their time without {@link Progress}. A task that
 * waits for a thread shares the progress of its lane, so it outlasts slow transfers, but not
 * hanging ones. Confined to the home event loop.
 *
 * <p>A request to S3 fails after {@code backup.request.timeout.ms} without progress, and a task
 * after three times that, so a slow transfer or a long listing finishes.
 */
public final class StoreTasks {

  private final Workers workers;
  private final Clock clock;
  private final Loop home;

  private final Map<Workers.Lane, Progress.Time> laneProgressMs = new EnumMap<>(Workers.Lane.class);

  public StoreTasks(Workers workers, Clock clock, Loop home) {
    this.workers = workers;
    this.clock = clock;
    this.home = home;
  }

  /** Runs a task that has neither a result nor a timeout. */
  public void submit(Workers.Lane lane, Runnable task) {
    workers.submit(lane, task);
  }

  /** Runs a task that returns its outcome as a completed step. */
  <T> Async<T> run(Workers.Lane lane, long timeoutMs, Supplier<Async<T>> task) {
    return (done, failed) -> new Task<T>(lane, timeoutMs, it -> it.run(done, failed)).start(task);
  }

  private final class Task<T> {
    private final Workers.Lane lane;
    private final long timeoutMs;
    private final Progress.Time laneMs;
    private final Consumer<Async<T>> onOutcome;
    private final long submittedMs = clock.nowMs();

    /** Set once the task has a thread. */
    private final Progress.Time progressMs = new Progress.Time();

    private Runnable cancelTimer = () -> {};
    private Runnable cancelTask = () -> {};
    private boolean isComplete;

    Task(Workers.Lane lane, long timeoutMs, Consumer<Async<T>> onOutcome) {
      this.lane = lane;
      this.timeoutMs = timeoutMs;
      this.laneMs = laneProgressMs.computeIfAbsent(lane, _ -> new Progress.Time());
      this.onOutcome = onOutcome;
    }

    void start(Supplier<Async<T>> task) {
      cancelTimer = home.scheduleTimeout(timeoutMs, this::onTimer);
      cancelTask =
          workers.submit(
              lane,
              () -> {
                progressMs.set(lastProgressMs());
                Async<T> outcome = Progress.observe(this::onProgress, task);
                home.execute(() -> complete(outcome));
              });
    }

    private void onProgress() {
      long nowMs = clock.nowMs();
      progressMs.set(nowMs);
      laneMs.set(nowMs);
    }

    private long lastProgressMs() {
      return progressMs.orElse(Math.max(submittedMs, laneMs.orElse(submittedMs)));
    }

    private void onTimer() {
      long remainingMs = lastProgressMs() + timeoutMs - clock.nowMs();
      if (remainingMs > 0) {
        cancelTimer = home.scheduleTimeout(remainingMs, this::onTimer);
      } else {
        complete(
            Async.failure(
                BackupException.retriable(
                    "The backup's store has not responded within %d ms.".formatted(timeoutMs))));
      }
    }

    private void complete(Async<T> outcome) {
      if (!isComplete) {
        isComplete = true;
        cancelTimer.run();
        cancelTask.run();
        onOutcome.accept(outcome);
      }
    }
  }
}
