package io.dure.durability;

import io.dure.durability.DurabilityEvent.Conditions;
import io.dure.log.format.BatchSpan;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Decides for one log when its records may be acknowledged, as a protocol core: events in, effects
 * out. Owned by the event loop that owns the log. {@link Mode} shows the states.
 *
 * <p>The rules and their reasons:
 *
 * <ul>
 *   <li>A record is acknowledged before the log is flushed only while a durable mark indicates
 *       this. The mark is removed only when all such records are flushed.
 *   <li>Nothing is acknowledged early until the replica has joined its epoch and every truncation
 *       is flushed. Losing the page cache therefore loses only the newest records of the joined
 *       epoch.
 *   <li>The journal continues the flushed part of the log without a gap, because a replay cannot
 *       cross a gap.
 *   <li>Before a truncation, the log is flushed and any journal mark is durably removed. Otherwise
 *       a replay could restore truncated records. Until the first flush this includes a mark that
 *       an earlier process has removed, because that removal may not be durable.
 *   <li>No record is acknowledged until the fact that the log has records is stored outside its
 *       directory ({@link StoredEnd}).
 * </ul>
 *
 * <p>Every "end" is exclusive.
 */
public final class Durability {
  /**
   * A journaled log is flushed at this size. Larger writes gain nothing, and delay the journal's.
   */
  private static final int PIECE_BYTES = 2 << 20;

  /**
   * A log that is acknowledged from memory is flushed at this size. The admission of writes counts
   * such bytes only from then on, and other logs wait behind their flush, so it must be short even
   * on a slow disk.
   */
  private static final int MAX_MEMORY_BYTES = 256 << 10;

  /** A mark that could not be written or removed is removed after this time. */
  private static final long MARK_RETRY_MS = 10_000;

  private final JournalLimits limits;
  private final FlushSchedule schedule = new FlushSchedule();
  private final StoredEnd stored;
  private Policy policy;
  private Mode mode;
  private Optional<JournalBacklog> backlog = Optional.empty();

  private long generation;
  private long logEnd;

  /** The generation of the last flush; -1 before the first one. */
  private long flushedGeneration = -1;

  private long flushedEnd;

  /** All records before this offset are flushed or in the journal. */
  private long durableEnd;

  /**
   * No record at or after this offset was acknowledged early, or passed to the journal for that
   * purpose.
   */
  private long earlyEnd;

  /** The time of the last tick at which the mark had not failed. */
  private long markIntactMs;

  private boolean awaitsTurnEnd;
  private List<DurabilityEffect> effects = List.of();

  /**
   * @param evidence the findings from opening the log
   * @param flushedEnd the offset up to which the log is known to be flushed
   */
  public Durability(Policy policy, JournalLimits limits, Evidence evidence, long flushedEnd) {
    this.policy = policy;
    this.limits = limits;
    this.logEnd = evidence.logEnd();
    this.flushedEnd = flushedEnd;
    this.durableEnd = flushedEnd;
    this.stored = new StoredEnd(Math.min(evidence.storedEnd(), logEnd));
    this.earlyEnd = logEnd;
    this.mode =
        switch (evidence.unflushed()) {
          case NONE -> Mode.FLUSH;
          case REPLAYED -> new Mode.Draining();
          case JOURNAL_DAMAGED, MEMORY -> new Mode.Incomplete();
        };
  }

  /** Processes one event. */
  public List<DurabilityEffect> step(DurabilityEvent event) {
    switch (event) {
      case DurabilityEvent.Appended e -> onAppended(e.records());
      case DurabilityEvent.Changed _ -> requireFlush();
      case DurabilityEvent.Truncating e -> onTruncating(e.end());
      case DurabilityEvent.PolicyChanged e -> onPolicyChanged(e.policy());
      case DurabilityEvent.Idle _ -> onIdle();
      case DurabilityEvent.Closed e -> onClosed(e.highWatermark());
      case DurabilityEvent.Joining e -> stored.onJoining(endToStore(e.highWatermark()));
      case DurabilityEvent.EmptyingRequested _ -> stored.empty().ifPresent(this::emit);
      case DurabilityEvent.StoreEndRequested e -> storeEnd(e.highWatermark());
      case DurabilityEvent.Completed _ -> onCompleted();
      case DurabilityEvent.TurnEnded e -> onTurnEnded(e.conditions());
      case DurabilityEvent.Tick e -> onTick(e);
      case DurabilityEvent.FlushDue _ -> expediteFlush();
      case DurabilityEvent.Flushed e -> onFlushed(e);
      case DurabilityEvent.ReadyToFlush _ -> flushIfDue();
      case DurabilityEvent.JournalWritten e -> onJournalWritten(e);
      case DurabilityEvent.MarkWritten e -> onMarkWritten(e.mode());
      case DurabilityEvent.MarkRemoved _ -> leaveMark();
      case DurabilityEvent.MarkFailed _ -> mode = new Mode.MarkFailed();
      case DurabilityEvent.EndStored e -> onEndStored(e.sequence());
    }
    DurabilityInvariants.check(mode, flushedEnd, durableEnd, earlyEnd, logEnd, effects);
    List<DurabilityEffect> taken = effects;
    effects = List.of();
    return taken;
  }

  public Mode mode() {
    return mode;
  }

  /** Returns whether everything is flushed. */
  public boolean isIdle() {
    return schedule.isIdle();
  }

  public boolean isFlushing() {
    return schedule.isInProgress();
  }

  /** Returns whether the latest appends wait for nothing but the time of their flush. */
  public boolean isFlushDeferred() {
    return schedule.isDeferred();
  }

  /** Returns the size of the appends that the end of this turn may pass to the journal. */
  public int waitingBytes() {
    return backlog.isPresent() ? backlog.get().pendingBytes() : 0;
  }

  /** Returns the end offset that is stored outside the log's directory; see {@link StoredEnd}. */
  public long storedEnd() {
    return stored.end();
  }

  /** Returns whether the next startup would accept a log that was truncated to empty. */
  public boolean mayBeEmptied() {
    return stored.allowsEmptyLog();
  }

  // ---- appends ----

  private void onAppended(BatchSpan records) {
    logEnd = records.end();
    schedule.onAppended(records.sizeBytes(), maxDeferredBytes());
    if (policy == Policy.JOURNAL) {
      if (backlog.isEmpty()) {
        backlog = Optional.of(new JournalBacklog(limits, records.from()));
      }
      backlog.get().onAppended(records);
    }
    awaitTurnEnd();
  }

  /** Any other mode flushes at the end of the turn, where a log may also be marked. */
  private int maxDeferredBytes() {
    return switch (mode) {
      case Mode.Journal _ -> PIECE_BYTES;
      case Mode.Memory _ -> MAX_MEMORY_BYTES;
      default -> Integer.MAX_VALUE;
    };
  }

  /**
   * Decides once for all appends of an event loop iteration, so that they share a flush or a
   * journal entry.
   */
  private void onTurnEnded(Conditions conditions) {
    awaitsTurnEnd = false;
    if (mode instanceof Mode.Flush && isWorthMarking(conditions)) {
      mode = new Mode.Marking();
      emit(new DurabilityEffect.WriteMark(policy));
    }
    boolean early = mayAcknowledgeEarly(conditions);
    if (!early) {
      schedule.expedite();
    }
    if (!conditions.journalOpen()) {
      backlog.ifPresent(JournalBacklog::dropPending);
    }
    flushIfDue();
    if (early && earlyEnd < logEnd) {
      earlyEnd = logEnd;
      if (schedule.isDeferred()) {
        emit(new DurabilityEffect.QueueFlush());
      }
      if (mode instanceof Mode.Journal(long mark)) {
        writeJournal(mark);
      } else {
        emit(new DurabilityEffect.AcknowledgeEarly(generation, logEnd));
      }
    }
  }

  private boolean isWorthMarking(Conditions conditions) {
    return flushedGeneration >= 0
        && schedule.isDeferred()
        && switch (policy) {
          case FLUSH -> false;
          case JOURNAL -> conditions.journalOpen() && backlog.isPresent() && backlog.get().isBusy();
          case MEMORY -> true;
        };
  }

  private boolean mayAcknowledgeEarly(Conditions conditions) {
    boolean covered =
        switch (mode) {
          case Mode.Journal _ ->
              conditions.journalOpen()
                  && backlog.isPresent()
                  && !backlog.get().hasGap(flushedEnd)
                  && !backlog.get().holdsOldFile(conditions.newestFile());
          case Mode.Memory _ -> true;
          case Mode.Flush _,
              Mode.Marking _,
              Mode.Draining _,
              Mode.Unmarking _,
              Mode.MarkFailed _,
              Mode.Incomplete _ ->
              false;
        };
    return covered && conditions.joined() && flushedGeneration == generation && stored.isFilled();
  }

  private void writeJournal(long mark) {
    List<ByteBuffer> batches = backlog.orElseThrow().takePending();
    if (!batches.isEmpty()) {
      emit(new DurabilityEffect.WriteJournal(mark, generation, logEnd, batches));
    }
  }

  private void onJournalWritten(DurabilityEvent.JournalWritten entry) {
    if (entry.generation() != generation || backlog.isEmpty()) {
      if (mode instanceof Mode.Flush
          || mode instanceof Mode.Marking
          || mode instanceof Mode.Memory) {
        emit(
            new DurabilityEffect
                .LeaveJournal()); // the entry was in flight when the log left the journal
      }
      return;
    }
    JournalBacklog appends = backlog.get();
    entry.file().ifPresent(appends::onWritten);
    if (entry.file().isEmpty() || appends.hasGap(flushedEnd)) {
      appends.bypass(entry.end());
      expediteFlush();
      return;
    }
    if (entry.end() <= flushedEnd) {
      releaseJournal(
          entry.file().getAsInt()); // a flush completed first, and there may be no further flush
    }
    durableEnd = Math.max(durableEnd, entry.end());
    emit(new DurabilityEffect.AcknowledgeEarly(generation, entry.end()));
  }

  private void releaseJournal(int newestFile) {
    if (backlog.isPresent()) {
      if (backlog.get().holdsFile()) {
        emit(new DurabilityEffect.ReleaseJournal(flushedEnd));
      }
      backlog.get().onFlushed(flushedEnd, logEnd, newestFile);
    }
  }

  // ---- flushes ----

  private void requireFlush() {
    schedule.require();
    awaitTurnEnd();
  }

  private void expediteFlush() {
    schedule.expedite();
    flushIfDue();
  }

  private void flushIfDue() {
    if (schedule.isDue()) {
      schedule.onStarted();
      emit(new DurabilityEffect.Flush());
    }
  }

  private void awaitTurnEnd() {
    if (!awaitsTurnEnd) {
      awaitsTurnEnd = true;
      emit(new DurabilityEffect.AwaitTurnEnd());
    }
  }

  private void onTick(DurabilityEvent.Tick tick) {
    if (!(mode instanceof Mode.MarkFailed)) {
      markIntactMs = tick.nowMs();
    } else if (tick.nowMs() - markIntactMs >= MARK_RETRY_MS) {
      markIntactMs = tick.nowMs();
      drain();
    }
    if (schedule.isDeferred() && !awaitsTurnEnd && !mayAcknowledgeEarly(tick.conditions())) {
      requireFlush();
    }
    stored.onTick(tick.nowMs(), endToStore(tick.highWatermark())).ifPresent(this::emit);
  }

  private void onFlushed(DurabilityEvent.Flushed flush) {
    schedule.onFinished();
    if (flush.generation() != generation) {
      return; // its records may be truncated, and a flush of the new generation follows
    }
    flushedGeneration = generation;
    flushedEnd = flush.end();
    durableEnd = Math.max(durableEnd, flushedEnd);
    releaseJournal(flush.newestFile());
    unmarkIfDrained();
    acknowledgeFlushed();
  }

  private void acknowledgeFlushed() {
    if (flushedEnd == 0 || stored.isFilled()) {
      emit(new DurabilityEffect.AcknowledgeFlushed(generation, flushedEnd));
    } else {
      stored.fill().ifPresent(this::emit);
    }
  }

  // ---- the stored end ----

  private long endToStore(long highWatermark) {
    return Math.min(durableEnd, Math.max(1, highWatermark));
  }

  private void storeEnd(long highWatermark) {
    stored.advance(endToStore(highWatermark)).ifPresent(this::emit);
  }

  private void onEndStored(int sequence) {
    if (!stored.onStored(sequence)) {
      return;
    }
    if (stored.allowsEmptyLog()) {
      requireFlush(); // acknowledges the records again if the truncation does not take place
      emit(new DurabilityEffect.AllowEmptying());
    } else if (flushedGeneration == generation) {
      acknowledgeFlushed();
    }
  }

  // ---- the mark ----

  private void onMarkWritten(Mode.Early allowed) {
    mode = allowed;
    drainIfPolicyDiffers();
  }

  private void onPolicyChanged(Policy next) {
    if (next != policy) {
      policy = next;
      backlog = Optional.empty();
      drainIfPolicyDiffers();
    }
  }

  private void drainIfPolicyDiffers() {
    if ((mode instanceof Mode.Journal && policy != Policy.JOURNAL)
        || (mode instanceof Mode.Memory && policy != Policy.MEMORY)) {
      drain();
    }
  }

  private void onCompleted() {
    if (mode instanceof Mode.Incomplete) {
      drain();
    }
  }

  private void onIdle() {
    if (!schedule.isIdle()) {
      return;
    }
    backlog = Optional.empty();
    switch (mode) {
      case Mode.Early _, Mode.Draining _, Mode.MarkFailed _ -> drain();
      case Mode.Flush _, Mode.Marking _, Mode.Unmarking _, Mode.Incomplete _ -> {}
    }
  }

  private void drain() {
    mode = new Mode.Draining();
    expediteFlush();
    unmarkIfDrained();
  }

  private void unmarkIfDrained() {
    if (mode instanceof Mode.Draining && flushedEnd >= earlyEnd) {
      mode = new Mode.Unmarking();
      emit(new DurabilityEffect.RemoveMark());
    }
  }

  private void leaveMark() {
    mode = Mode.FLUSH;
    emit(new DurabilityEffect.LeaveJournal());
  }

  private void onTruncating(long end) {
    switch (mode) {
      case Mode.Flush _ -> {
        if (flushedGeneration < 0 && policy != Policy.FLUSH) {
          emit(new DurabilityEffect.FlushNow());
        }
      }
      case Mode.Journal _, Mode.Draining _, Mode.MarkFailed _ -> {
        emit(new DurabilityEffect.FlushNow());
        emit(new DurabilityEffect.RemoveMarkNow());
        leaveMark();
      }
      case Mode.Unmarking _ -> emit(new DurabilityEffect.RemoveMarkNow());
      case Mode.Marking _, Mode.Memory _, Mode.Incomplete _ -> {} // no entry can be replayed
    }
    generation++;
    backlog = Optional.empty();
    logEnd = end;
    flushedEnd = Math.min(flushedEnd, end);
    durableEnd = Math.min(durableEnd, end);
    earlyEnd = Math.min(earlyEnd, end);
    stored.onTruncated(end);
    requireFlush();
  }

  private void onClosed(long highWatermark) {
    flushedEnd = logEnd;
    durableEnd = logEnd;
    storeEnd(highWatermark);
    if (!(mode instanceof Mode.Flush || mode instanceof Mode.Incomplete)) {
      mode = new Mode.Unmarking();
      emit(new DurabilityEffect.RemoveMark());
    }
  }

  private void emit(DurabilityEffect effect) {
    if (effects.isEmpty()) {
      effects = new ArrayList<>(4);
    }
    effects.add(effect);
  }
}
