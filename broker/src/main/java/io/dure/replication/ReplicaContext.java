package io.dure.replication;

import io.dure.base.Check;
import io.dure.base.NodeId;
import io.dure.log.format.BatchSpan;
import io.dure.log.format.EpochHistory;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * State that the leader role and the follower role of one replica share: the epochs of the log, the
 * promises, the high watermark, the time, and the effects of the current step. Mutable; owned by
 * one {@link Replica}.
 *
 * <p>{@code state} is what was decided, {@code durable} what is known to be on disk. Only the
 * latter is told to other nodes.
 */
final class ReplicaContext {
  final NodeId self;
  final ReplicaSettings settings;

  private ReplicaState state;
  private ReplicaState durable;
  private int pendingPersists;
  private int namedEpoch;
  private EpochHistory history;
  private long generation;
  private boolean shapeDurable;
  private long flushedEnd;
  private long highWatermark;
  private long nowMs;
  private List<ReplicaEffect> effects = List.of();

  ReplicaContext(
      NodeId self,
      ReplicaState restored,
      int namedEpoch,
      EpochHistory history,
      long flushedEnd,
      ReplicaSettings settings) {
    this.self = self;
    this.settings = settings;
    this.namedEpoch = namedEpoch;
    this.state = restored;
    this.durable = restored;
    this.history = history;
    this.shapeDurable = flushedEnd >= history.end();
    this.flushedEnd = Math.clamp(flushedEnd, 0, history.end());
    this.highWatermark = history.start();
    if (history.lastEpoch() > restored.epoch()) {
      // A power cut left the records on disk, but not yet the epoch that they came with.
      persist(new ReplicaState(history.lastEpoch(), restored.joinedEpoch()));
    }
  }

  // ---- epochs ----

  int epoch() {
    return state.epoch();
  }

  ReplicaState state() {
    return state;
  }

  ReplicaState durable() {
    return durable;
  }

  void adopt(int epoch) {
    if (epoch > state.epoch()) {
      persist(new ReplicaState(epoch, state.joinedEpoch()));
    }
  }

  /** The metadata known here name {@code epoch}, so it may be joined. */
  void named(int epoch) {
    namedEpoch = Math.max(namedEpoch, epoch);
  }

  /** Whether the controller appoints the leaders of this log. It does not for the metadata log. */
  boolean isNamed() {
    return namedEpoch >= 0 && namedEpoch != Replica.UNNAMED;
  }

  /** Promises were lost, so no epoch may be joined until it is named again. */
  void lostPromises() {
    namedEpoch = -1;
  }

  private void persist(ReplicaState next) {
    state = next;
    pendingPersists++;
    emit(new ReplicaEffect.Persist(next));
  }

  /**
   * Records that {@code written} is durable, and returns whether the current epoch has thereby
   * become joined. States must be reported in the order in which they were persisted.
   */
  boolean onPersisted(ReplicaState written) {
    boolean before = hasJoined();
    pendingPersists = Math.max(0, pendingPersists - 1);
    durable =
        new ReplicaState(
            Math.max(durable.epoch(), written.epoch()),
            written.isIncomplete()
                ? written.joinedEpoch()
                : Math.max(durable.joinedEpoch(), written.joinedEpoch()));
    return hasJoined() && !before;
  }

  /**
   * Marks this replica as incomplete: it has acknowledged records that it does not hold. That holds
   * at once, before the mark is durable.
   */
  void lostRecords() {
    durable = durable.incomplete();
    persist(state.incomplete());
  }

  /** Whether every state that was decided is on disk. */
  boolean isStateDurable() {
    return pendingPersists == 0;
  }

  boolean hasJoined() {
    return durable.joinedEpoch() == state.epoch();
  }

  /**
   * Stores the epoch as joined once everything below {@code startEnd} and every cut is durable
   * here, and the metadata name the epoch. Until they do, this replica may be one that is to be
   * deleted.
   */
  void joinIfDurable(long startEnd) {
    if (state.joinedEpoch() < state.epoch()
        && namedEpoch >= state.epoch()
        && shapeDurable
        && flushedEnd >= startEnd) {
      persist(new ReplicaState(state.epoch(), state.epoch()));
    }
  }

  // ---- the log ----

  EpochHistory history() {
    return history;
  }

  /**
   * Takes the host's objects where they equal its own, so that only one of each stays in memory.
   */
  void share(EpochHistory ofLog) {
    history = history.equals(ofLog) ? ofLog : history;
    durable = durable.equals(state) ? state : durable;
  }

  long flushedEnd() {
    return flushedEnd;
  }

  /** This leader has appended records of its own epoch. */
  void appended(long end) {
    history = history.append(state.epoch(), end);
  }

  /** Appends records that the leader sent, which begin where this log ends. */
  void append(BatchSpan records) {
    List<EpochHistory.Entry> epochs = records.epochs();
    for (int i = 0; i < epochs.size(); i++) {
      long end = i + 1 < epochs.size() ? epochs.get(i + 1).start() : records.end();
      history = history.append(epochs.get(i).epoch(), end);
    }
    emit(new ReplicaEffect.Append(records));
  }

  void cutTo(long end) {
    if (end < history.end()) {
      Check.that(end >= highWatermark, "cut to %d below the high watermark %d", end, highWatermark);
      history = history.truncateTo(end);
      reshaped(Math.min(flushedEnd, end));
      emit(new ReplicaEffect.Truncate(end));
    }
  }

  /** Replaces the log. The high watermark falls if an unclean election has lost its records. */
  void resetTo(long start, ByteBuffer producers) {
    history = EpochHistory.emptyAt(start);
    reshaped(0);
    emit(new ReplicaEffect.Reset(start, producers));
    if (highWatermark > start) {
      highWatermark = start;
      emit(new ReplicaEffect.Committed(start));
    }
  }

  private void reshaped(long newFlushedEnd) {
    generation++;
    shapeDurable = false;
    flushedEnd = newFlushedEnd;
  }

  void startAt(long start) {
    history = history.startAt(start);
  }

  /**
   * Records a flush. One of an earlier generation says nothing about the current log and is
   * ignored.
   *
   * @return whether more is durable than was known
   */
  boolean onFlushed(long flushedGeneration, long end) {
    if (flushedGeneration != generation) {
      return false;
    }
    boolean news = end > flushedEnd || !shapeDurable;
    shapeDurable = true;
    flushedEnd = Math.max(flushedEnd, end);
    return news;
  }

  long highWatermark() {
    return highWatermark;
  }

  void commitTo(long committed) {
    if (committed > highWatermark) {
      highWatermark = committed;
      emit(new ReplicaEffect.Committed(committed));
    }
  }

  // ---- time, effects ----

  long nowMs() {
    return nowMs;
  }

  void advanceTime(long now) {
    nowMs = now;
  }

  void emit(ReplicaEffect effect) {
    if (effects.isEmpty()) {
      effects = new ArrayList<>(4);
    }
    effects.add(effect);
  }

  void send(NodeId to, ReplicaMessage message) {
    emit(new ReplicaEffect.Send(to, message));
  }

  List<ReplicaEffect> takeEffects() {
    List<ReplicaEffect> taken = effects;
    effects = List.of();
    return taken;
  }

  void checkInvariants() {
    Check.that(
        highWatermark <= history.end(),
        "high watermark %d past log end %d",
        highWatermark,
        history.end());
    Check.that(
        flushedEnd <= history.end(), "flushed %d past log end %d", flushedEnd, history.end());
    Check.that(
        history.lastEpoch() <= state.epoch(),
        "log epoch %d past own %d",
        history.lastEpoch(),
        state.epoch());
    Check.that(
        state.joinedEpoch() <= state.epoch(),
        "joined %d past own %d",
        state.joinedEpoch(),
        state.epoch());
  }
}
