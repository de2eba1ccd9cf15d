package io.dure.backup;

import io.dure.backup.read.Downloads;
import io.dure.backup.read.Series;
import io.dure.runtime.loop.Async;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/** Runs the production reader on the calling thread, one round of concurrent tasks at a time. */
public final class SteppedDownloads implements Downloads.Threads {
  public final MemoryScratch scratch;
  public final Downloads downloads;
  private final List<Runnable> tasks = new ArrayList<>();
  private int rounds;

  public SteppedDownloads(long limitBytes) {
    scratch = new MemoryScratch(limitBytes);
    downloads = new Downloads(this, Runnable::run, scratch);
  }

  public SteppedDownloads() {
    this(64 << 20);
  }

  @Override
  public <T> Async<T> run(Supplier<T> task) {
    return (done, failed) -> tasks.add(() -> Async.DONE.map(_ -> task.get()).run(done, failed));
  }

  /** Returns the number of times for which a store's latency has been waited. */
  public int rounds() {
    return rounds;
  }

  /** Runs the tasks that are in flight, and returns their number. */
  public int runRound() {
    List<Runnable> current = List.copyOf(tasks);
    tasks.clear();
    rounds++;
    current.forEach(Runnable::run);
    return current.size();
  }

  /** Runs a step to its end, and throws its failure. */
  public <T> T await(Async<T> step) {
    List<Supplier<T>> outcome = new ArrayList<>();
    step.run(
        value -> outcome.add(() -> value),
        e ->
            outcome.add(() -> {
              throw e;
            }));
    while (outcome.isEmpty()) {
      if (runRound() == 0) {
        throw new AssertionError("the step waits, but no task is running");
      }
    }
    return outcome.getFirst().get();
  }

  /** Returns the batches of each piece. */
  public List<ByteBuffer> read(Series series, long from, long end) {
    List<ByteBuffer> pieces = new ArrayList<>();
    await(
        downloads.forEach(
            series,
            from,
            end,
            it -> Async.of(pieces.add(it.slice(it.from(), Integer.MAX_VALUE).bytes()))));
    return pieces;
  }
}
