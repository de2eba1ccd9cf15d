package io.dure.runtime.host;

import io.dure.base.PartitionId;
import io.dure.log.FlushTicket;
import io.dure.log.PartitionLog;
import io.dure.log.format.EpochHistory;
import io.dure.replication.ReplicaMessage;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Remembers, outside of a log's folder, how far the log was durable. At the next start this tells a
 * lost folder from that of a log which was always empty, and an older copy of a folder from the
 * newest one. Accessed only from the log's event loop.
 */
public final class DurableEndMarker {
  /** All partitions write their ends in the same moments, so that one flush serves them all. */
  private static final long EVERY_MS = 2_000;

  /** Stores ends outside of the log's folder, in the order of the calls. */
  @FunctionalInterface
  interface EndWriter {
    /** Writes an end, and runs {@code done} when that is durable. */
    void write(long end, Runnable done);
  }

  private final PartitionLog log;
  private final EndWriter writer;
  private final Consumer<FlushTicket> flushed;

  /** The last end that was given to the writer. It may not be durable yet. */
  private long written;

  /** The stored end as far as the log still reaches it. Joining an epoch never stores less. */
  private long kept;

  private long period;

  /** The newest flush, while it is not durable that there was one. */
  private Optional<FlushTicket> waiting = Optional.empty();

  /** Number of writes that flushes have waited for. Only the last one lets a flush pass. */
  private int firstWrites;

  /** Whether a message waits until it is durable that the log may be empty. */
  private boolean emptying;

  public DurableEndMarker(
      PartitionId partition, PartitionLog log, LoopContext context, Consumer<FlushTicket> flushed) {
    this(
        log,
        context.states().leastEnd(partition),
        (end, done) -> context.states().held(partition, end, context.loop(), done),
        flushed);
  }

  /**
   * @param end the end that is stored now; 0 if the log was empty
   */
  DurableEndMarker(PartitionLog log, long end, EndWriter writer, Consumer<FlushTicket> flushed) {
    this.log = log;
    this.written = end;
    this.kept = end;
    this.writer = writer;
    this.flushed = flushed;
  }

  /**
   * Returns the end to be stored together with an epoch that is being joined, which replaces the
   * one stored before.
   *
   * @param end everything below it is durable and committed. It is 0 if the log was truncated to
   *     nothing, but also while the first flush still waits: its records count from when that is
   *     passed on, and must not be taken for records that never were.
   */
  public long joining(long end) {
    if (log.endOffset() == 0) {
      waiting = Optional.empty(); // its records were cut
    }
    written = Math.max(kept, waiting.isPresent() ? Math.max(1, end) : end);
    kept = written;
    return written;
  }

  /** The stored end, as far as the log still reaches it. */
  public long stored() {
    return kept;
  }

  /** The log ends at {@code end} now, after recovery, a truncation or a reset. */
  public void endsAt(long end) {
    kept = Math.min(kept, end);
  }

  /** Marks a log as incomplete if it ends before the end that was stored for it. */
  public static void compare(PartitionLog log, long storedEnd) {
    if (log.endOffset() < storedEnd) {
      log.markIncomplete(
          "it ends at offset %d, but had reached %d".formatted(log.endOffset(), storedEnd));
    }
  }

  /**
   * Whether a message has to wait, because it has the log cut to nothing. It is first stored that
   * the log may be empty: a start right after the cut would otherwise take it for lost. Such
   * records were never committed, as a leader lacks them. Should they stay all the same, the
   * replica joins an epoch before they count, which stores the end again.
   *
   * @param epoch the replica's epoch
   * @param again delivers the message again. Not called for one that arrives while another one
   *     waits; the replica asks for it again
   */
  public boolean delays(ReplicaMessage message, int epoch, Runnable again) {
    if (!(message instanceof ReplicaMessage.Begin begin) || !empties(begin, epoch)) {
      return false;
    }
    if (!emptying && written == 1) {
      emptying = true;
      written = 0;
      writer.write(
          0,
          () -> {
            emptying = false;
            again.run();
          });
    }
    return emptying;
  }

  private boolean empties(ReplicaMessage.Begin begin, int epoch) {
    EpochHistory own = log.history();
    return begin.epoch() >= epoch
        && begin.epoch() > own.lastEpoch()
        && own.end() > 0
        && own.start() == 0
        && begin.startLog().start() == 0
        && own.commonEndWith(begin.startLog()) == 0;
  }

  /**
   * Passes the first flush on only when it is remembered durably that there was one, and later ones
   * at once. A flush from before a cut is no first one: its records may be gone.
   */
  public void flushed(FlushTicket ticket) {
    if (ticket.end() == 0) {
      waiting = Optional.empty();
      flushed.accept(ticket);
    } else if (ticket.generation() != log.generation()) {
      flushed.accept(ticket);
    } else if (waiting.isPresent()) {
      waiting = Optional.of(ticket);
    } else if (written > 0) {
      flushed.accept(ticket);
    } else {
      waiting = Optional.of(ticket);
      written = 1;
      int number = ++firstWrites;
      writer.write(1, () -> onFirstDurable(number));
    }
  }

  /** Whether it is remembered durably that there was a flush. */
  public boolean isKnown() {
    return written > 0 && waiting.isEmpty();
  }

  private void onFirstDurable(int number) {
    if (number == firstWrites) {
      Optional<FlushTicket> newest = waiting;
      waiting = Optional.empty();
      newest.ifPresent(flushed);
    }
  }

  /**
   * Writes the end if it has grown and the period is over.
   *
   * @param end everything below it is durable and committed. Other records may be truncated, and a
   *     process that ends before the new epoch is durable would then take its log for damaged.
   */
  public void onTick(long nowMs, long end) {
    if (nowMs / EVERY_MS != period) {
      period = nowMs / EVERY_MS;
      write(end);
    }
  }

  /** Writes the end now if it has grown; see {@link #onTick}. */
  public void write(long end) {
    if (written > 0 && end > written) {
      written = end;
      kept = end;
      writer.write(end, () -> {});
    }
  }
}
