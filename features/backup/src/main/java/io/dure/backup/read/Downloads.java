package io.dure.backup.read;

import io.dure.backup.host.BackupServices;
import io.dure.backup.store.BackupException;
import io.dure.backup.store.Workers;
import io.dure.base.DiskFile;
import io.dure.log.format.BatchFormat;
import io.dure.log.format.EmptyBatch;
import io.dure.runtime.loop.Async;
import java.nio.ByteBuffer;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Divides one broker's scratch space among the readers of its stores. Confined to the home event
 * loop, except where stated.
 *
 * <p>A download that a reader is waiting for may use all of the space, and waits for its turn.
 * Reading ahead uses at most half, in equal parts, so that it never blocks another reader.
 *
 * <p>A lock hands each file over from the thread that fills it, which may have timed out.
 */
public final class Downloads {
  private static final int MAX_FILES = 512;

  /** Runs blocking tasks. */
  public interface Threads {
    /** Runs a task on another thread, and completes on the home event loop, never inline. */
    <T> Async<T> run(Supplier<T> task);
  }

  /** Space for one file. */
  public final class Download {
    private final long bytes;
    private final Runnable granted;
    private boolean isGranted;
    private boolean isReleased;
    private ScratchFiles.@Nullable File file;

    private Download(long bytes, Consumer<Download> granted) {
      this.bytes = bytes;
      this.granted = () -> granted.accept(this);
    }

    /**
     * Creates the file. Called by a blocking task, which may have timed out and been released
     * since.
     */
    public ScratchFiles.File open() {
      ScratchFiles.File created = files.create();
      synchronized (this) {
        if (!isReleased) {
          file = created;
          return created;
        }
      }
      created.close();
      throw BackupException.retriable("The download has been canceled.");
    }

    /** Deletes the file, or gives up waiting for space. Can be repeated. */
    public void release() {
      ScratchFiles.File opened;
      synchronized (this) {
        if (isReleased) {
          return;
        }
        isReleased = true;
        opened = file;
      }
      if (opened != null) {
        closer.execute(opened::close); // freeing its pages takes too long for an event loop
      }
      if (isGranted) {
        usedBytes -= bytes;
        usedFiles--;
      } else {
        waiting.remove(this);
      }
      grant();
    }
  }

  private final Threads threads;
  private final Executor closer;
  private final ScratchFiles files;
  private final Set<Download> waiting = new LinkedHashSet<>();
  private long usedBytes;
  private int usedFiles;

  /** The files that stay until other downloads have completed. */
  private int outerFiles;

  private int readers;

  /**
   * @param closer runs blocking tasks that have no deadline
   */
  public Downloads(Threads threads, Executor closer, ScratchFiles files) {
    this.threads = threads;
    this.closer = closer;
    this.files = files;
  }

  public static Downloads of(BackupServices services, ScratchFiles files) {
    var threads =
        new Threads() {
          @Override
          public <T> Async<T> run(Supplier<T> task) {
            return services.work(Workers.Lane.READ, task);
          }
        };
    return new Downloads(threads, it -> services.tasks().submit(Workers.Lane.READ, it), files);
  }

  /** Opens a reader for the offsets from {@code from} (inclusive) to {@code end} (exclusive). */
  public SeriesReader open(Series series, long from, long end) {
    readers++;
    return new SeriesReader(this, series, from, end);
  }

  void onReaderClosed() {
    readers--;
  }

  /** Runs a step for each piece of these offsets, in order. A piece is closed after its step. */
  public Async<Async.Unit> forEach(
      Series series, long from, long end, Function<Piece, Async<?>> step) {
    return forEachWhile(series, from, end, piece -> step.apply(piece).map(_ -> true));
  }

  /** Like {@link #forEach}, but ends early when a step returns false. */
  public Async<Async.Unit> forEachWhile(
      Series series, long from, long end, Function<Piece, Async<Boolean>> step) {
    return (done, failed) -> {
      SeriesReader reader = open(series, from, end);
      new Runnable() {
        @Override
        public void run() {
          reader
              .next()
              .then(next ->
                  next.map(it -> Async.defer(() -> step.apply(it)).always(it::close))
                      .orElse(Async.of(false)))
              .onFailure(_ -> reader.close())
              .run(this::after, failed);
        }

        private void after(boolean continues) {
          if (continues) {
            run();
          } else {
            reader.close();
            done.accept(Async.Unit.UNIT);
          }
        }
      }.run();
    };
  }

  /**
   * Runs a step once there is space for a file of this size, which is deleted afterward. The step
   * may open readers: if only such files exist, one download is granted even beyond the limit.
   */
  public <T> Async<T> withFile(long bytes, Function<ScratchFiles.File, Async<T>> step) {
    return (done, failed) ->
        reserve(
            bytes,
            it -> {
              outerFiles++;
              run(it::open)
                  .then(step)
                  .always(() -> {
                    outerFiles--;
                    it.release();
                  })
                  .run(done, failed);
            });
  }

  /** Returns a piece without records, which stands for offsets that have been given up. */
  public Async<Piece> emptyPiece(long from, long end) {
    long limit = Math.min(end, from + EmptyBatch.MAX_OFFSETS);
    Function<Download, Piece> write =
        download -> {
          ByteBuffer batch = EmptyBatch.of(from, limit, -1);
          DiskFile file = download.open();
          file.write(0, batch.duplicate());
          var outcomes = new Outcomes(List.of(), limit, Optional.empty());
          return new Piece(download, file, VerifiedBatches.of(batch), outcomes, false);
        };
    return (done, failed) ->
        reserve(
            BatchFormat.HEADER_BYTES,
            it -> run(() -> write.apply(it)).onFailure(_ -> it.release()).run(done, failed));
  }

  /** Runs a blocking task on one of the threads for reading. */
  public <T> Async<T> run(Supplier<T> task) {
    return threads.run(task);
  }

  /** Requests space. The callback runs when it is granted, which may be at once. */
  Download reserve(long bytes, Consumer<Download> granted) {
    var download = new Download(bytes, granted);
    waiting.add(download);
    grant();
    return download;
  }

  private void grant() {
    while (!waiting.isEmpty()) {
      Download next = waiting.iterator().next();
      boolean fits = usedFiles < MAX_FILES && usedBytes + next.bytes <= limitBytes();
      if (!fits && usedFiles > outerFiles) {
        return;
      }
      waiting.remove(next);
      next.isGranted = true;
      usedBytes += next.bytes;
      usedFiles++;
      next.granted.run();
    }
  }

  /** Returns whether a download of this size, for which no reader waits yet, may begin. */
  public boolean hasRoomAhead(long bytes) {
    return waiting.isEmpty() && usedFiles < MAX_FILES / 2 && usedBytes + bytes <= limitBytes() / 2;
  }

  /** Returns the bytes that one reader may download ahead. */
  long shareBytes() {
    return limitBytes() / 2 / Math.max(1, readers);
  }

  int readers() {
    return readers;
  }

  /** Returns whether a reader is waiting for space. */
  public boolean isExhausted() {
    return !waiting.isEmpty();
  }

  public long usedBytes() {
    return usedBytes;
  }

  public long limitBytes() {
    return files.limitBytes();
  }
}
