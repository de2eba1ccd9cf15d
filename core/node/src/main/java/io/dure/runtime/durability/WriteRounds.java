package io.dure.runtime.durability;

import io.dure.runtime.loop.FlushQueue;
import io.dure.runtime.loop.Loop;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/**
 * Starts the writes of an event loop's busy logs together, in a round. A round normally starts at
 * the end of the turn. On a slow device, a large round is followed by a pause, in which the
 * producers replace the requests that it has completed. The next round then covers all their
 * requests in flight, so its writes are as large as they can be. Accessed only from that loop.
 *
 * <p>The pause applies if rounds of at least 64 KiB take 2 ms on average, and lasts at most a
 * quarter of that time.
 *
 * <p>The appends of one log in a round are a <em>piece</em>. Large pieces skip the journal, and
 * their logs are flushed together, so that they share one commit of the file system.
 */
final class WriteRounds {
  /** A log with appends that wait for a round. */
  interface Log {
    int waitingBytes();

    /** Starts to make the waiting appends durable. */
    void beginWrite(boolean skipsJournal);
  }

  private record Flush(Runnable write, Runnable sync, Runnable done) {}

  /**
   * The smallest piece that skips the journal. On ext4, a piece costs up to four operations, so a
   * smaller one uses up a cloud volume's operations sooner than the journal uses up its bytes.
   */
  static final int PIECE_BYTES = 64 << 10;

  /** Pieces skip the journal if together they have this size, which pays for their commit. */
  static final int PIECES_BYTES = 256 << 10;

  /** A smaller round shows a load that the device does not limit. */
  static final int LARGE_BYTES = 64 << 10;

  /** The device is slow if large rounds take this long on average. */
  static final double SLOW_MS = 2;

  /** The average covers this many rounds, because a volume grants its limits in bursts. */
  private static final int AVERAGED_ROUNDS = 64;

  /** A pause is at most this fraction (1/n) of a round, because the device is idle in it. */
  private static final int PAUSES_PER_ROUND = 4;

  /** A stall counts only up to this time, so that it does not cause long pauses afterward. */
  private static final int MAX_ROUND_MS = 200;

  private final Loop loop;
  private final FlushQueue queue;
  private final LongSupplier nowMs;
  private final BooleanSupplier isHeld;

  private List<Log> next = new ArrayList<>();

  /** The flushes of the round that is starting. */
  private Optional<List<Flush>> collected = Optional.empty();

  private long nextBytes;
  private boolean isScheduled;

  // The large round that is being measured.
  private boolean isStarting;
  private int writes;
  private long startedMs;
  private long startedBytes;

  private double meanMs;

  /** The size of the next round that ends the pause; 0 without a pause. */
  private long awaitedBytes;

  private long pauses;

  /**
   * @param isHeld whether no round may start. {@link #resume} must follow when that changes
   */
  WriteRounds(Loop loop, FlushQueue queue, LongSupplier nowMs, BooleanSupplier isHeld) {
    this.queue = queue;
    this.loop = loop;
    this.nowMs = nowMs;
    this.isHeld = isHeld;
  }

  void onAppended(int bytes) {
    nextBytes += bytes;
    if (awaitedBytes > 0 && nextBytes >= awaitedBytes) {
      endPause(pauses);
    }
  }

  /** Adds a log to the next round, in which it must not be yet. */
  void add(Log log) {
    next.add(log);
    resume();
  }

  /**
   * Flushes a log on the flush threads, and then runs {@code done} on the loop.
   *
   * @param write performs the writes of {@code sync} ahead of it, and may be omitted
   */
  void flush(Runnable write, Runnable sync, Runnable done) {
    var flush = new Flush(write, sync, done);
    collected.ifPresentOrElse(round -> round.add(flush), () -> submitSync(flush));
  }

  /** Registers a write that begins now. Returns the action that must run when it has ended. */
  Runnable onWrite() {
    if (!isStarting) {
      return () -> {};
    }
    writes++;
    return this::onWritten;
  }

  void resume() {
    if (!next.isEmpty() && !isScheduled) {
      isScheduled = true;
      loop.atTurnEnd(this::start);
    }
  }

  private void start() {
    isScheduled = false;
    if (isHeld.getAsBoolean() || awaitedBytes > 0 || (writes > 0 && meanMs >= SLOW_MS)) {
      return;
    }
    isStarting = writes == 0 && nextBytes >= LARGE_BYTES;
    if (isStarting) {
      startedMs = nowMs.getAsLong();
      startedBytes = nextBytes;
    }
    List<Log> started = next;
    next = new ArrayList<>();
    nextBytes = 0;
    submit(beginWrites(started));
    isStarting = false;
  }

  private List<Flush> beginWrites(List<Log> logs) {
    long inPieces = 0;
    for (Log log : logs) {
      inPieces += log.waitingBytes() >= PIECE_BYTES ? log.waitingBytes() : 0;
    }
    List<Flush> flushes = new ArrayList<>();
    collected = Optional.of(flushes);
    for (Log log : logs) {
      log.beginWrite(inPieces >= PIECES_BYTES && log.waitingBytes() >= PIECE_BYTES);
    }
    collected = Optional.empty();
    return flushes;
  }

  /** Completes all writes before the first sync, whose commit then includes all files. */
  private void submit(List<Flush> flushes) {
    if (flushes.size() <= 1) {
      flushes.forEach(this::submitSync);
      return;
    }
    var writing = new AtomicInteger(flushes.size());
    Runnable written =
        () -> {
          if (writing.decrementAndGet() == 0) {
            flushes.forEach(this::submitSync);
          }
        };
    flushes.forEach(flush -> queue.submit(flush.write(), Runnable::run, written));
  }

  private void submitSync(Flush flush) {
    queue.submit(flush.sync(), loop, flush.done());
  }

  private void onWritten() {
    if (--writes > 0) {
      return;
    }
    meanMs += (Math.min(nowMs.getAsLong() - startedMs, MAX_ROUND_MS) - meanMs) / AVERAGED_ROUNDS;
    if (meanMs >= SLOW_MS) {
      awaitedBytes = nextBytes + startedBytes - startedBytes / 8; // requests differ in size
      long pause = ++pauses;
      loop.schedule(1 + (long) meanMs / PAUSES_PER_ROUND, () -> endPause(pause));
    }
    resume();
  }

  private void endPause(long pause) {
    if (pause == pauses) {
      awaitedBytes = 0;
      resume();
    }
  }
}
