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
import io.dure.log.format.EpochHistory;
import io.dure.replication.ReplicaMessage;
import io.dure.runtime.storage.LogFileTask;
import io.dure.runtime.storage.PartitionFolders;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the {@link Durability} of one log: passes events to it, and carries out its effects on the
 * log, the mark, the journal and the stored end. Accessed only from the log's event loop; disk work
 * runs on the flush threads.
 */
public final class DurabilityHost implements JournaledLogs.Log {
  private static final Logger LOG = LoggerFactory.getLogger(DurabilityHost.class);

  /** The replica that owns the log. */
  public interface Owner {
    /** Whether the replica has durably joined its epoch. */
    boolean hasJoined();

    /** The end (exclusive) of what the replica knows to be committed. */
    long highWatermark();

    /**
     * Records before {@code end} (exclusive) may be acknowledged.
     *
     * @param flushed whether that is because the log is flushed
     */
    void onDurable(long generation, long end, boolean flushed);

    /**
     * A flush has failed, so the log must not be used again. A full disk stops the node instead.
     */
    void onFlushFailed(DiskException why);
  }

  private final DurabilityContext context;
  private final PartitionId id;
  private final String folder;
  private final PartitionLog log;
  private final Owner owner;
  private final Durability core;

  /** Disk work in progress. */
  private int tasks;

  private boolean flushFailed;
  private boolean topicIdFlushed;
  private List<Runnable> afterFlush = List.of();

  /** Lets the next journaled log be flushed when the flush in progress has ended. */
  private Optional<Runnable> queueTurnEnded = Optional.empty();

  /** Delivers the message again that waits until the log may be emptied. */
  private Optional<Runnable> afterEmptying = Optional.empty();

  /** Present once no more events are handled; runs whenever disk work ends after that. */
  private Optional<Runnable> stopped = Optional.empty();

  public DurabilityHost(DurabilityContext context, OpenedLog opened, Owner owner) {
    this.context = context;
    this.id = opened.id();
    this.folder = opened.folder();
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

  /** Whether everything is flushed. */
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
    for (DurabilityEffect effect : core.step(event)) {
      run(effect);
    }
  }

  /** The settings of the log have changed. */
  public void onSettings() {
    on(new DurabilityEvent.PolicyChanged(policy()));
  }

  public void onTick(long nowMs) {
    on(new DurabilityEvent.Tick(nowMs, owner.highWatermark(), conditions()));
  }

  /** The replica joins an epoch. Returns the end that has to be stored together with it. */
  public long onJoining() {
    on(new DurabilityEvent.Joining(owner.highWatermark()));
    return core.storedEnd();
  }

  /** Stores the end now instead of with the next period. */
  public void storeEnd() {
    on(new DurabilityEvent.StoreEndRequested(owner.highWatermark()));
  }

  private DurabilityEvent.Conditions conditions() {
    Journal journal = context.journal();
    return new DurabilityEvent.Conditions(owner.hasJoined(), journal.isOpen(), journal.newest());
  }

  /**
   * Holds a message back if it truncates the log to nothing, until it is stored that the log may be
   * empty. Otherwise a start right after the truncation would take the log for lost.
   *
   * @param epoch the replica's epoch
   * @param redeliver delivers the message again. If it is not called, the leader repeats the
   *     message
   * @return whether the message is held back
   */
  public boolean holdsBack(ReplicaMessage message, int epoch, Runnable redeliver) {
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
      case DurabilityEffect.AwaitTurnEnd _ ->
          context.loop().atTurnEnd(() -> on(new DurabilityEvent.TurnEnded(conditions())));
      case DurabilityEffect.Flush _ -> beginFlush();
      case DurabilityEffect.FlushNow _ -> log.flushRecords();
      case DurabilityEffect.QueueFlush _ -> context.journaledLogs().add(this);
      case DurabilityEffect.AdvanceQueue _ -> context.journaledLogs().flushNext();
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
              .held(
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

  private void beginFlush() {
    context.journaledLogs().remove(this);
    FlushTicket ticket = log.beginFlush();
    Runnable work = topicIdFlushed ? ticket::run : () -> flushWithTopicId(ticket);
    topicIdFlushed = true;
    inBackground(
        new LogFileTask(work, DiskException::isFull),
        failure -> {
          Optional<Runnable> next = queueTurnEnded;
          queueTurnEnded = Optional.empty();
          failure.ifPresentOrElse(this::onFlushFailed, () -> onFlushed(ticket));
          next.ifPresent(Runnable::run);
        });
  }

  /** Without the topic id, the next start would take the records for those of a deleted topic. */
  private void flushWithTopicId(FlushTicket ticket) {
    PartitionFolders.makeMarkDurable(context.disk(), folder);
    ticket.run();
  }

  private void onFlushed(FlushTicket ticket) {
    if (stopped.isPresent()) {
      return;
    }
    log.flushed(ticket);
    if (log.startIsPending()) {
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
    changeMark(() -> mark.write(context.disk(), folder), new DurabilityEvent.MarkWritten(mode));
  }

  private void removeMark() {
    UnflushedMark.delete(context.disk(), folder);
  }

  private void changeMark(Runnable work, DurabilityEvent success) {
    inBackground(
        new LogFileTask(work),
        failure -> {
          failure.ifPresent(why ->
              LOG.warn(
                  "every append to {} is flushed before it is acknowledged, because the file"
                      + " 'unflushed' cannot be changed: {}",
                  folder,
                  why.getMessage()));
          on(failure.isEmpty() ? success : new DurabilityEvent.MarkFailed());
        });
  }

  private void writeJournal(DurabilityEffect.WriteJournal entry) {
    long generation = entry.generation();
    long end = entry.end();
    context
        .journal()
        .add(
            id,
            entry.mark(),
            end,
            entry.batches(),
            context.loop(),
            file -> on(new DurabilityEvent.JournalWritten(generation, end, file)));
  }

  private void inBackground(LogFileTask task, Consumer<Optional<DiskException>> done) {
    tasks++;
    Runnable finish =
        () -> {
          done.accept(task.failure());
          tasks--;
          stopped.ifPresent(Runnable::run);
        };
    if (id.equals(PartitionId.METADATA)) {
      context.flushes().submitFirst(task, context.loop(), finish);
    } else {
      context.flushes().submit(task, context.loop(), finish);
    }
  }

  // ---- closing ----

  /** Handles no more events. {@code onTaskEnded} runs whenever disk work in progress ends. */
  public void stop(Runnable onTaskEnded) {
    stopped = Optional.of(onTaskEnded);
    context.journaledLogs().remove(this);
    afterFlush = List.of();
  }

  /** Whether disk work is in progress, so that the log's files must stay open. */
  public boolean isWorking() {
    return tasks > 0;
  }

  /** Whether a flush has failed. Another one could succeed without writing the same data. */
  public boolean hasFlushFailed() {
    return flushFailed;
  }

  /** The log was flushed and closed after {@link #stop}. */
  public void onClosed() {
    step(new DurabilityEvent.Closed(owner.highWatermark()));
  }
}
