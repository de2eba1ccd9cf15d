package io.dure.runtime.durability;

import io.dure.base.DiskException;
import io.dure.base.PartitionId;
import io.dure.durability.Durability;
import io.dure.durability.DurabilityEffect;
import io.dure.durability.DurabilityEvent;
import io.dure.durability.Mode;
import io.dure.durability.Policy;
import io.dure.log.FlushTicket;
import io.dure.log.PartitionLog;
import io.dure.log.format.BatchSpan;
import io.dure.log.format.EpochHistory;
import io.dure.replication.ReplicaMessage;
import io.dure.runtime.health.Degradation;
import io.dure.runtime.storage.LogFileTask;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Runs the {@link Durability} state machine of one log: passes events to it and applies its effects
 * to the log, the mark, the journal and the stored end offset. Accessed only from the log's event
 * loop; disk I/O runs on the flush threads.
 */
public final class DurabilityHost
    implements DeferredFlushes.Log, RecoveryBacklog.Log, WriteRounds.Log {

  /** The replica that owns the log. */
  public interface Owner {
    /** Returns true if the replica has durably joined its epoch. */
    boolean hasJoined();

    /** Returns the end offset (exclusive) of the records that the replica knows to be committed. */
    long highWatermark();

    /**
     * Called when records below {@code end} (exclusive) may be acknowledged.
     *
     * @param flushed true if the records are durable because the log was flushed
     */
    void onDurable(long generation, long end, boolean flushed);

    /**
     * Called when a flush fails. The log must not be used again. A full disk stops the node
     * instead.
     */
    void onFlushFailed(DiskException why);
  }

  private final DurabilityContext context;
  private final PartitionId id;
  private final String directory;
  private final PartitionLog log;
  private final Owner owner;
  private final Durability core;
  private final BacklogShare backlog = new BacklogShare();

  /** The number of disk tasks in progress. */
  private int tasks;

  private boolean flushFailed;
  private boolean appendsAsLeader;
  private boolean isCached;

  private List<Runnable> afterFlush = List.of();

  /** Allows the next journaled log to be flushed once the current flush completes. */
  private Optional<Runnable> queueTurnEnded = Optional.empty();

  /** Redelivers the message that is deferred until the log may be emptied. */
  private Optional<Runnable> afterEmptying = Optional.empty();

  /** Present once event handling has stopped; runs whenever a disk task completes after that. */
  private Optional<Runnable> stopped = Optional.empty();

  public DurabilityHost(DurabilityContext context, OpenedLog opened, Owner owner) {
    this.context = context;
    this.id = opened.id();
    this.directory = opened.directory();
    this.log = opened.log();
    this.owner = owner;
    this.core =
        new Durability(policy(), context.journalLimits(), opened.evidence(), log.flushedEnd());
  }

  private Policy policy() {
    if (id.equals(PartitionId.METADATA)) {
      return Policy.FLUSH;
    }
    return log.settings().acknowledgesUnflushed() ? Policy.MEMORY : Policy.JOURNAL;
  }

  /** Returns true if everything is flushed. */
  public boolean isIdle() {
    return core.isIdle();
  }

  /** See {@link Durability#storedEnd}. */
  public long storedEnd() {
    return core.storedEnd();
  }

  // ---- events ----

  /** Passes an event to the state machine, and runs its effects. */
  public void on(DurabilityEvent event) {
    if (stopped.isEmpty()) {
      step(event);
    }
  }

  private void step(DurabilityEvent event) {
    List<DurabilityEffect> effects = core.step(event);
    cacheWhileJournaled();
    for (DurabilityEffect effect : effects) {
      run(effect);
    }
  }

  /** Only the journal lets acknowledged records wait in the memory of this process. */
  private void cacheWhileJournaled() {
    boolean isJournaled = core.mode() instanceof Mode.Journal;
    if (isJournaled != isCached) {
      isCached = isJournaled;
      if (isCached) {
        log.beginBuffering(context.tails().source(this::isRead));
      } else {
        endBuffering();
      }
    }
  }

  /** Must be called after every append. */
  public void onAppended(BatchSpan records, boolean asLeader) {
    appendsAsLeader = asLeader;
    if (stopped.isEmpty()) {
      backlog.onAppended(asLeader ? context.produced() : context.replicated(), records.sizeBytes());
    }
    if (isCached) {
      context.journaledLogs().onAppended(records.sizeBytes());
    }
    on(new DurabilityEvent.Appended(records));
    if (stopped.isEmpty()) {
      if (!(core.mode() instanceof Mode.Memory && core.isFlushDeferred())) {
        backlog.countAppended();
      }
      context.recoveryBacklog().onAppended(this, records.sizeBytes());
    }
  }

  /** Must be called after the log has released its idle resources. */
  public void onIdle() {
    on(new DurabilityEvent.Idle());
    if (stopped.isEmpty()) {
      context.recoveryBacklog().update(this);
    }
  }

  /** Handles a change of the log's settings. */
  public void onSettings() {
    on(new DurabilityEvent.PolicyChanged(policy()));
  }

  public void onTick(long nowMs) {
    on(new DurabilityEvent.Tick(nowMs, owner.highWatermark(), conditions(true)));
  }

  /**
   * Called when the replica joins an epoch. Returns the end offset that must be stored with the
   * epoch.
   */
  public long onJoining() {
    on(new DurabilityEvent.Joining(owner.highWatermark()));
    return core.storedEnd();
  }

  /** Stores the end offset immediately instead of in the next period. */
  public void storeEnd() {
    on(new DurabilityEvent.StoreEndRequested(owner.highWatermark()));
  }

  private DurabilityEvent.Conditions conditions(boolean mayUseJournal) {
    Journal journal = context.journal();
    return new DurabilityEvent.Conditions(
        owner.hasJoined(), journal.isOpen() && mayUseJournal, journal.newest());
  }

  /**
   * Defers a message that would truncate the entire log until it is durably recorded that the log
   * may be empty. Otherwise a restart right after the truncation would treat the log as lost.
   *
   * @param epoch the replica's epoch
   * @param redeliver redelivers the message. If it is not called, the leader resends the message
   * @return true if the message is deferred
   */
  public boolean deferIfEmptying(ReplicaMessage message, int epoch, Runnable redeliver) {
    if (core.mayBeEmptied()
        || !(message instanceof ReplicaMessage.Begin begin)
        || !empties(begin, epoch)) {
      return false;
    }
    afterEmptying = Optional.of(redeliver);
    on(new DurabilityEvent.EmptyingRequested());
    return true;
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

  @Override
  public void flush(Runnable done) {
    boolean wasFlushing = core.isFlushing();
    on(new DurabilityEvent.FlushDue());
    if (core.isFlushing() && !wasFlushing) {
      queueTurnEnded = Optional.of(done);
    } else {
      context.loop().execute(done);
    }
  }

  @Override
  public long bytesToRecover() {
    return log.bytesSinceCheckpoint();
  }

  @Override
  public void advanceRecoveryPoint() {
    log.requestRecoveryPoint();
    on(new DurabilityEvent.Changed());
  }

  /** Runs {@code task} while no flush is in progress: now, or right after the current flush. */
  public void whenNotFlushing(Runnable task) {
    if (core.isFlushing()) {
      afterFlush = Stream.concat(afterFlush.stream(), Stream.of(task)).toList();
    } else {
      task.run();
    }
  }

  // ---- effects ----

  private void run(DurabilityEffect effect) {
    switch (effect) {
      case DurabilityEffect.AwaitTurnEnd _ -> awaitTurnEnd();
      case DurabilityEffect.Flush _ -> beginFlush();
      case DurabilityEffect.FlushNow _ -> log.flushRecords();
      case DurabilityEffect.QueueFlush _ ->
          (isCached ? context.journaledLogs().queue() : context.memoryLogs()).add(this);
      case DurabilityEffect.WriteMark e -> writeMark(e.policy());
      case DurabilityEffect.RemoveMark _ ->
          changeMark(this::removeMark, new DurabilityEvent.MarkRemoved());
      case DurabilityEffect.RemoveMarkNow _ -> removeMark();
      case DurabilityEffect.WriteJournal e -> writeJournal(e);
      case DurabilityEffect.ReleaseJournal e -> context.journal().flushed(id, e.end());
      case DurabilityEffect.LeaveJournal _ -> context.journal().forget(id);
      case DurabilityEffect.StoreEnd e ->
          context
              .states()
              .storeDurableEnd(
                  id,
                  e.end(),
                  context.loop(),
                  () -> on(new DurabilityEvent.EndStored(e.sequence())));
      case DurabilityEffect.AcknowledgeEarly e -> owner.onDurable(e.generation(), e.end(), false);
      case DurabilityEffect.AcknowledgeFlushed e -> owner.onDurable(e.generation(), e.end(), true);
      case DurabilityEffect.AllowEmptying _ -> {
        Optional<Runnable> redeliver = afterEmptying;
        afterEmptying = Optional.empty();
        redeliver.ifPresent(Runnable::run);
      }
    }
  }

  /** Quiet logs, elections and the metadata do not wait for a round. */
  private void awaitTurnEnd() {
    if (isCached && owner.hasJoined()) {
      context.journaledLogs().rounds().add(this);
    } else {
      context.loop().atTurnEnd(() -> beginWrite(false));
    }
  }

  @Override
  public int waitingBytes() {
    return core.waitingBytes();
  }

  @Override
  public void beginWrite(boolean skipsJournal) {
    on(new DurabilityEvent.TurnEnded(conditions(!skipsJournal && context.journal().hasRoom())));
  }

  private boolean isRead() {
    return appendsAsLeader || context.followersAreRead();
  }

  private void endBuffering() {
    try {
      log.endBuffering();
    } catch (DiskException e) {
      if (e.isFull()) {
        throw e;
      }
      onFlushFailed(e);
    }
  }

  private void beginFlush() {
    leaveQueues();
    FlushTicket ticket = log.beginFlush();
    var task = new LogFileTask(ticket::run, DiskException::isFull);
    Runnable written = context.journaledLogs().rounds().onWrite();
    long position = backlog.countAppended();
    Runnable end =
        register(
            task,
            failure -> {
              backlog.onDurable(position);
              onFlushEnded(ticket, failure);
              written.run();
            });
    // Retention can make the recovery points of all logs due at once, and each writes several
    // files.
    boolean isPaced = log.isRecoveryPointDue() && !id.equals(PartitionId.METADATA);
    Runnable finish = isPaced ? () -> context.loop().runPaced(end) : end;
    if (isCached) {
      context.journaledLogs().rounds().flush(() -> task.prepare(ticket::write), task, finish);
    } else {
      submit(task, finish);
    }
  }

  private void leaveQueues() {
    context.journaledLogs().queue().remove(this);
    context.memoryLogs().remove(this);
  }

  private void onFlushEnded(FlushTicket ticket, Optional<DiskException> failure) {
    Optional<Runnable> next = queueTurnEnded;
    queueTurnEnded = Optional.empty();
    failure.ifPresentOrElse(this::onFlushFailed, () -> onFlushed(ticket));
    next.ifPresent(Runnable::run);
  }

  private void onFlushed(FlushTicket ticket) {
    if (stopped.isPresent()) {
      return;
    }
    log.flushed(ticket);
    context.recoveryBacklog().onFlushed(this);
    if (log.isRecoveryPointDue()) {
      on(new DurabilityEvent.Changed());
    }
    on(new DurabilityEvent.Flushed(ticket.generation(), ticket.end(), context.journal().newest()));
    List<Runnable> waiting = afterFlush;
    afterFlush = List.of();
    waiting.forEach(this::whenNotFlushing);
    on(new DurabilityEvent.ReadyToFlush());
  }

  private void onFlushFailed(DiskException why) {
    flushFailed = true;
    context.states().onLogFailed();
    if (stopped.isEmpty()) {
      owner.onFlushFailed(why);
    }
  }

  private void writeMark(Policy policy) {
    OptionalLong number =
        policy == Policy.JOURNAL
            ? OptionalLong.of(context.journal().newMark())
            : OptionalLong.empty();
    var mark = new UnflushedMark(context.disk().bootId(), number);
    Mode.Early mode = number.isPresent() ? new Mode.Journal(number.getAsLong()) : new Mode.Memory();
    changeMark(() -> mark.write(context.disk(), directory), new DurabilityEvent.MarkWritten(mode));
  }

  private void removeMark() {
    UnflushedMark.delete(context.disk(), directory);
    context.journal().degradation().end(directory);
  }

  private void changeMark(Runnable work, DurabilityEvent success) {
    inBackground(
        new LogFileTask(work),
        failure -> {
          Degradation journal = context.journal().degradation();
          failure.ifPresent(why -> journal.begin(directory, String.valueOf(why.getMessage())));
          if (stopped.isPresent()) {
            journal.end(directory);
          }
          on(failure.isEmpty() ? success : new DurabilityEvent.MarkFailed());
        });
  }

  private void writeJournal(DurabilityEffect.WriteJournal entry) {
    long generation = entry.generation();
    long end = entry.end();
    long position = backlog.countAppended();
    Runnable written = context.journaledLogs().rounds().onWrite();
    context
        .journal()
        .add(
            id,
            entry.mark(),
            end,
            entry.batches(),
            context.loop(),
            file -> {
              file.ifPresent(_ -> backlog.onDurable(position));
              on(new DurabilityEvent.JournalWritten(generation, end, file));
              written.run();
            });
  }

  private void inBackground(LogFileTask task, Consumer<Optional<DiskException>> done) {
    submit(task, register(task, done));
  }

  /** Counts a task as in progress, and returns the action that ends it on the event loop. */
  private Runnable register(LogFileTask task, Consumer<Optional<DiskException>> done) {
    tasks++;
    return () -> {
      done.accept(task.failure());
      tasks--;
      stopped.ifPresent(Runnable::run);
    };
  }

  private void submit(LogFileTask task, Runnable finish) {
    if (id.equals(PartitionId.METADATA)) {
      context.flushes().submitFirst(task, context.loop(), finish);
    } else {
      context.flushes().submit(task, context.loop(), finish);
    }
  }

  // ---- closing ----

  /** Stops handling events. {@code onTaskEnded} runs whenever a pending disk task completes. */
  public void stop(Runnable onTaskEnded) {
    stopped = Optional.of(onTaskEnded);
    context.journal().degradation().end(directory);
    backlog.onDurable(backlog.countAppended());
    leaveQueues();
    context.recoveryBacklog().remove(this);
    afterFlush = List.of();
  }

  /** Returns true if disk I/O is in progress, in which case the log's files must stay open. */
  public boolean isWorking() {
    return tasks > 0;
  }

  /** Returns true if a flush has failed. A retry could succeed without writing the lost data. */
  public boolean hasFlushFailed() {
    return flushFailed;
  }

  /** Starts the last flush after {@link #stop}, while no disk I/O is in progress. */
  public void flushForClose() {
    log.beginLastFlush()
        .ifPresent(ticket ->
            inBackground(
                new LogFileTask(ticket::run, DiskException::isFull),
                failure ->
                    failure.ifPresentOrElse(this::onFlushFailed, () -> log.flushed(ticket))));
  }

  /** Starts to remove the mark of a log that has been flushed and closed after {@link #stop}. */
  public void onClosed() {
    step(new DurabilityEvent.Closed(owner.highWatermark()));
  }
}
