package io.dure.runtime.partition.api;

import io.dure.base.DiskException;
import io.dure.base.PartitionId;
import io.dure.base.StepException;
import io.dure.runtime.loop.Async;
import io.dure.runtime.partition.api.Partitions.ReadOutcome;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Runs a reader of a leader's log to its end, and waits whenever its records have to be loaded from
 * the device or the store. Confined to the partition's event loop.
 */
public final class LogReading {
  /** Reads on from where it has stopped. */
  public interface Reader {
    /**
     * Returns the records for which the reader must wait, or empty when it has finished.
     *
     * @throws DiskException if the log cannot be read
     */
    Optional<ReadOutcome.Loading> proceed(LeaderLog log);
  }

  private final Partitions partitions;
  private final PartitionId id;
  private final Reader reader;
  private final Consumer<Optional<String>> done;
  private Runnable cancelTimeout = () -> {};
  private Optional<ReadOutcome.Loading> awaited = Optional.empty();
  private boolean hasEnded;

  private LogReading(
      Partitions partitions, PartitionId id, Reader reader, Consumer<Optional<String>> done) {
    this.partitions = partitions;
    this.id = id;
    this.reader = reader;
    this.done = done;
  }

  /**
   * Returns a step that must be started on the partition's event loop, and completes there. It
   * fails if the log cannot be read in time, or this node no longer leads the partition.
   */
  public static Async<Async.Unit> run(
      Partitions partitions, PartitionId id, long timeoutMs, Reader reader) {
    return (done, failed) -> {
      Consumer<Optional<String>> ended =
          problem ->
              problem.ifPresentOrElse(
                  it -> failed.accept(new StepException(it)), () -> done.accept(Async.Unit.UNIT));
      new LogReading(partitions, id, reader, ended).proceed(timeoutMs);
    };
  }

  /** Returns the message for a failed read. */
  public static String unreadable(DiskException e) {
    return "The partition's log cannot be read: " + e.getMessage();
  }

  /** Returns the message for records that have not arrived in time. */
  public static String late(ReadOutcome.Loading loading) {
    return "Offset %d is still being loaded from %s."
        .formatted(loading.offset(), loading.isRemote() ? "tiered storage" : "the disk");
  }

  private void proceed(long timeoutMs) {
    if (hasEnded) {
      return;
    }
    Optional<LeaderLog> log = partitions.leaderLog(id);
    if (log.isEmpty()) {
      end(Optional.of("The partition's leader has changed or is offline."));
      return;
    }
    boolean hasWaited = awaited.isPresent();
    try {
      awaited = reader.proceed(log.get());
    } catch (DiskException e) {
      end(Optional.of(unreadable(e)));
      return;
    }
    if (awaited.isEmpty()) {
      end(Optional.empty());
      return;
    }
    if (!hasWaited) {
      cancelTimeout =
          partitions
              .loopOf(id)
              .scheduleTimeout(timeoutMs, () -> end(awaited.map(LogReading::late)));
    }
    log.get().whenLoaded(awaited.get(), () -> proceed(timeoutMs));
  }

  private void end(Optional<String> problem) {
    if (!hasEnded) {
      hasEnded = true;
      cancelTimeout.run();
      done.accept(problem);
    }
  }
}
