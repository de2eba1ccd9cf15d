package io.dure.runtime.partition;

import io.dure.log.PartitionLog;
import io.dure.log.format.BatchSpan;
import io.dure.runtime.host.DurableEndMarker;
import io.dure.runtime.host.FlushDelay;
import io.dure.runtime.host.GroupCommitLog;
import io.dure.runtime.host.LoopContext;
import io.dure.runtime.storage.UnflushedMark;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Has one replica count records as held before its log is flushed. With {@code
 * durability=replicated} they are only in memory then: they survive the end of the process, but not
 * that of the machine. Otherwise the node's journal has them.
 *
 * <ul>
 *   <li>Before the first such record, the log's folder is marked ({@link UnflushedMark}). After its
 *       machine has lost its memory, a replica that finds the mark is incomplete, unless the
 *       journal has all that was not flushed.
 *   <li>A replica that copies its leader's log, or has cut its own, flushes that as usual until it
 *       has joined the epoch. So what may be lost is only the newest part of the log.
 * </ul>
 *
 * <p>Accessed only from the partition's event loop.
 */
final class EarlyAcknowledgements implements FlushDelay {
  private final ReplicaHost host;
  private final LoopContext context;
  private final GroupCommitLog groupCommitLog;
  private final DurableEndMarker durableEnd;
  private final FolderMark mark;

  /** Present from the first append that has to be durable until the replica rests. */
  private Optional<JournaledAppends> journaled = Optional.empty();

  /** Everything that was acknowledged early lies before it. */
  private long acknowledgedEnd;

  /** Whether the machine has lost its memory, and the replica was not complete since. */
  private boolean memoryLost;

  /** Until the first flush, a mark that an earlier process has removed may return. */
  private boolean folderFlushed;

  private boolean due;

  EarlyAcknowledgements(
      ReplicaHost host,
      LoopContext context,
      GroupCommitLog groupCommitLog,
      DurableEndMarker durableEnd) {
    this.host = host;
    this.context = context;
    this.groupCommitLog = groupCommitLog;
    this.durableEnd = durableEnd;
    this.mark = new FolderMark(context, groupCommitLog);
    this.memoryLost = mark.get().isPresent() && isLost(mark.get().get());
    this.acknowledgedEnd = log().endOffset();
    if (mark.get().isEmpty()) {
      context.journal().forget(host.id());
    }
  }

  /**
   * Whether acknowledged records may be missing. The page cache may have been lost without a
   * reboot, so the journal is replayed after every unclean stop.
   */
  private boolean isLost(UnflushedMark found) {
    return found.journal().isEmpty() || !journaled(0).replay(found.journal().getAsLong());
  }

  private JournaledAppends journaled(long from) {
    return new JournaledAppends(host.id(), context, groupCommitLog, from);
  }

  /** Why the log may lack acknowledged records; empty if none can be missing. */
  Optional<String> loss() {
    return memoryLost
        ? Optional.of(
            isJournal()
                ? "the machine has lost its memory, and the journal, which had the newest records,"
                    + " is damaged"
                : "the machine has lost its memory, and with it perhaps the newest records, which"
                    + " durability=replicated acknowledges before they are flushed")
        : Optional.empty();
  }

  private PartitionLog log() {
    return groupCommitLog.log();
  }

  private boolean staysInMemory() {
    return log().settings().acknowledgesUnflushed();
  }

  @Override
  public boolean appended(BatchSpan records) {
    boolean wanted = staysInMemory() || isForJournal(records);
    if (wanted && !memoryLost) {
      writeMark();
    }
    if (!wanted || !mayGoOn()) {
      return false;
    }
    if (!due) {
      due = true;
      context.loop().atTurnEnd(this::acknowledge);
    }
    return true;
  }

  private boolean isForJournal(BatchSpan records) {
    if (journaled.isEmpty()) {
      journaled = Optional.of(journaled(records.from()));
    }
    return journaled.get().appended(records);
  }

  /**
   * Writes the mark that is missing. One that the journal is to be read by is not replaced before
   * all that it counts for is flushed: see {@link #flushed}.
   */
  private void writeMark() {
    String memory = context.disk().bootId();
    if (staysInMemory()) {
      if (isJournal()) {
        mark.distrust();
      }
      if (mark.isWritable()) {
        mark.write(new UnflushedMark(memory, OptionalLong.empty()));
      }
    } else if (mark.isWritable() && mark.get().isEmpty() && context.journal().isOpen()) {
      mark.write(new UnflushedMark(memory, OptionalLong.of(context.journal().newMark())));
    }
  }

  /** Whether records may count as held that are only in memory. */
  boolean isMemory() {
    return mark.get().isPresent() && !isJournal();
  }

  private boolean isJournal() {
    return mark.get().filter(it -> it.journal().isPresent()).isPresent();
  }

  @Override
  public boolean mayGoOn() {
    return mark.isDurable()
        && isJournal() != staysInMemory()
        && (staysInMemory() || journaled.filter(JournaledAppends::mayGoOn).isPresent())
        && groupCommitLog.isShapeFlushed()
        && durableEnd.isKnown()
        && host.replica().hasJoined();
  }

  private void acknowledge() {
    due = false;
    if (host.isClosed()) {
      return;
    }
    if (!mayGoOn()) {
      groupCommitLog.flushSoon();
      return;
    }
    acknowledgedEnd = Math.max(acknowledgedEnd, log().endOffset());
    OptionalLong journal = mark.get().orElseThrow().journal();
    if (journal.isPresent()) {
      journaled.ifPresent(it -> it.write(journal.getAsLong(), host));
    } else {
      host.onHeld(log().generation(), log().endOffset());
    }
  }

  /** Everything before {@code end} is flushed. */
  void flushed(long end) {
    folderFlushed = true;
    journaled.ifPresent(it -> it.flushed(end));
    boolean outdated = !mark.isDurable() || isJournal() == staysInMemory();
    if (outdated
        && (isJournal() || !staysInMemory())
        && end >= Math.min(acknowledgedEnd, log().endOffset())) {
      clear();
    }
  }

  /** Everything is flushed, and nothing was appended for a while. */
  void resting() {
    journaled = Optional.empty();
    if (mark.get().isEmpty()) {
      // An entry may have been under way when the log was cut.
      context.journal().forget(host.id());
    }
    clear();
  }

  /** The replica is durably complete: nothing that it has acknowledged is missing any more. */
  void complete() {
    memoryLost = false;
    clear();
  }

  /** Removes the mark, as nothing that was acknowledged could be lost with the memory. */
  private void clear() {
    if (!memoryLost) {
      mark.clear(() -> {
        if (mark.get().isEmpty()) {
          context.journal().forget(host.id());
        }
      });
    }
  }

  /**
   * The journal has records that the cut is to remove, and others that are not flushed. So it is
   * not to be read any more for this log.
   */
  @Override
  public void beforeCut() {
    if (!memoryLost && (isJournal() || mark.mayReturn() || !folderFlushed)) {
      log().flushRecords();
      mark.clearThrough();
      context.journal().forget(host.id());
    }
    journaled = Optional.empty();
  }

  @Override
  public void closed() {
    if (!memoryLost) {
      mark.clearThrough();
    }
  }
}
