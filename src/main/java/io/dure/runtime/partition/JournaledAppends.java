package io.dure.runtime.partition;

import io.dure.base.PartitionId;
import io.dure.log.PartitionLog;
import io.dure.log.format.BatchFormat;
import io.dure.log.format.BatchSpan;
import io.dure.log.format.EpochHistory;
import io.dure.runtime.host.GroupCommitLog;
import io.dure.runtime.host.LoopContext;
import io.dure.runtime.settings.JournalSettings;
import io.dure.runtime.storage.Journal;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.stream.Stream;

/**
 * Passes small appends of one log to the {@link Journal} instead of flushing the log for each, if
 * there are many of them. Accessed only from the partition's event loop.
 *
 * <p>What is acknowledged because the journal has it begins where the log was flushed, and has no
 * gaps.
 */
final class JournaledAppends {
  /** Files of the journal that may be newer than the oldest one that has records of this log. */
  private static final int MOST_FILES_BEHIND = 2;

  private final PartitionId id;
  private final LoopContext context;
  private final GroupCommitLog groupCommitLog;
  private final JournalSettings settings;

  /** The newest appends, which are neither flushed nor in the journal. */
  private final List<BatchSpan> pending = new ArrayList<>(0);

  private int pendingBytes;

  /** Records before it (exclusive) that are not flushed are not in the journal either. */
  private long gapEnd;

  /** The oldest file of the journal that has records which are not flushed; 0 if there are none. */
  private int oldestFile;

  /** Appends since the log last rested or was cut. */
  private long appends;

  /**
   * @param from everything before it (exclusive) is flushed in the log
   */
  JournaledAppends(PartitionId id, LoopContext context, GroupCommitLog groupCommitLog, long from) {
    this.id = id;
    this.context = context;
    this.groupCommitLog = groupCommitLog;
    this.settings = context.settings().journal();
    this.gapEnd = from;
  }

  private PartitionLog log() {
    return groupCommitLog.log();
  }

  /**
   * Appends what the journal has from a former memory of the machine. Returns false if something
   * may be missing.
   */
  boolean replay(long mark) {
    Optional<Stream<ByteBuffer>> found = context.journal().recovered(id, mark, log().endOffset());
    if (found.isEmpty() || log().lacks().isPresent()) {
      return false;
    }
    for (ByteBuffer batches : (Iterable<ByteBuffer>) found.get()::iterator) {
      for (int at = 0; at < batches.limit(); at += (int) BatchFormat.sizeBytes(batches, at)) {
        long from = BatchFormat.baseOffset(batches, at);
        if (from > log().endOffset()) {
          return false;
        }
        if (from == log().endOffset()) {
          append(batches.slice(at, (int) BatchFormat.sizeBytes(batches, at)));
        }
      }
    }
    return true;
  }

  private void append(ByteBuffer batch) {
    long from = BatchFormat.baseOffset(batch, 0);
    var epoch = new EpochHistory.Entry(BatchFormat.leaderEpoch(batch, 0), from);
    log()
        .append(
            new BatchSpan(
                batch.asReadOnlyBuffer(), from, BatchFormat.endOffset(batch, 0), List.of(epoch)));
  }

  /** Takes note of an append. Returns whether there are so many that the journal is worth it. */
  boolean appended(BatchSpan records) {
    pending.add(records);
    pendingBytes += records.sizeBytes();
    if (pendingBytes > settings.entryBytes() || hasLargeBatch(records)) {
      flushOnly(records.end());
    }
    return ++appends >= settings.leastAppends();
  }

  /**
   * A producer of such batches has several on their way, which one flush of the log serves. A
   * follower gets many batches in one append, so the size of the append does not tell that.
   */
  private boolean hasLargeBatch(BatchSpan records) {
    ByteBuffer bytes = records.bytes();
    return BatchFormat.sizeBytes(bytes, bytes.position()) > settings.entryBytes() / 2;
  }

  /** Everything before {@code end}, and what is pending, has to be flushed in the log. */
  void flushOnly(long end) {
    gapEnd = Math.max(gapEnd, pending.isEmpty() ? end : Math.max(end, pending.getLast().end()));
    pending.clear();
    pendingBytes = 0;
  }

  /** Whether the journal may take the newest appends. */
  boolean mayGoOn() {
    Journal journal = context.journal();
    return journal.isOpen()
        && log().flushedEnd() >= gapEnd
        && (oldestFile == 0 || journal.newest() - oldestFile < MOST_FILES_BEHIND);
  }

  /** Writes the newest appends to the journal, if {@link #mayGoOn}. */
  void write(long mark, ReplicaHost host) {
    if (pending.isEmpty()) {
      return;
    }
    long end = pending.getLast().end();
    long generation = log().generation();
    List<ByteBuffer> batches = new ArrayList<>(pending.size());
    for (BatchSpan records : pending) {
      batches.add(records.bytes());
    }
    pending.clear();
    pendingBytes = 0;
    context
        .journal()
        .add(id, mark, end, batches, context.loop(), file -> written(host, generation, end, file));
  }

  private void written(ReplicaHost host, long generation, long end, OptionalInt file) {
    if (host.isClosed() || generation != log().generation()) {
      return;
    }
    if (file.isEmpty() || log().flushedEnd() < gapEnd) {
      flushOnly(end);
      groupCommitLog.flushSoon();
      return;
    }
    if (oldestFile == 0) {
      oldestFile = file.getAsInt();
    }
    host.onHeld(generation, end);
    if (end <= log().flushedEnd()) {
      flushed(log().flushedEnd()); // a flush was sooner, and no other one may follow
    } else if (file.getAsInt() > oldestFile) {
      context.journaledLogs().flushNext();
    }
  }

  /** Everything before {@code end} is flushed. */
  void flushed(long end) {
    while (!pending.isEmpty() && pending.getFirst().end() <= end) {
      pendingBytes -= pending.removeFirst().sizeBytes();
    }
    if (oldestFile != 0) {
      context.journal().flushed(id, end);
      oldestFile = log().needsFlush() ? context.journal().newest() : 0;
    }
  }
}
