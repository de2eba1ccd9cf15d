package io.dure.replication;

import io.dure.base.Check;
import io.dure.base.JoinedEpoch;
import io.dure.base.NodeId;
import io.dure.log.format.BatchSpan;
import io.dure.log.format.EpochHistory;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * State shared by the leader role and the follower role of one replica: the epochs of the log, the
 * promises, the high watermark, the time, and the effects of the current step. Mutable; owned by
 * one {@link Replica}.
 *
 * <p>{@code state} is the latest decided state, and {@code durable} the state known to be on disk.
 * Only the latter is reported to other nodes.
 */
final class ReplicaContext {
  final NodeId self;
  final ReplicaSettings settings;

  private ReplicaState state;
  private ReplicaState durable;
  private int pendingPersists;
  private int publishedEpoch;
  private int verifiedEpoch = -1;
  private EpochHistory history;
  private long generation;
  private boolean generationDurable;

  /** The end of the records that may be acknowledged, including early acknowledgments. */
  private long flushedEnd;

  /** The end of the records that are flushed in the log itself. */
  private long logFlushedEnd;

  private long highWatermark;
  private long nowMs;
  private List<ReplicaEffect> effects = List.of();

  ReplicaContext(
      NodeId self,
      ReplicaState restored,
      int publishedEpoch,
      EpochHistory history,
      long flushedEnd,
      ReplicaSettings settings) {
    this.self = self;
    this.settings = settings;
    this.publishedEpoch = publishedEpoch;
    this.state = restored;
    this.durable = restored;
    this.history = history;
    this.generationDurable = flushedEnd >= history.end();
    this.flushedEnd = Math.clamp(flushedEnd, 0, history.end());
    this.logFlushedEnd = this.flushedEnd;
    this.highWatermark = history.start();
    if (history.lastEpoch() > restored.epoch()) {
      // The write of the epoch was interrupted or lost.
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

  void verifiedThrough(int epoch) {
    verifiedEpoch = epoch;
  }

  /** See {@link Replica#electionEpoch}. */
  int electionEpoch() {
    int joined = durable.joinedEpoch();
    if (joined == ReplicaState.INCOMPLETE) {
      return joined;
    }
    int epoch = Math.max(JoinedEpoch.last(joined), Math.min(verifiedEpoch, history.lastEpoch()));
    return durable.isIncomplete() ? JoinedEpoch.ofIncomplete(epoch) : epoch;
  }

  void adopt(int epoch) {
    if (epoch > state.epoch()) {
      persist(new ReplicaState(epoch, state.joinedEpoch()));
    }
  }

  /** Records that the local metadata contains {@code epoch}, so it may be joined. */
  void onEpochPublished(int epoch) {
    publishedEpoch = Math.max(publishedEpoch, epoch);
  }

  /**
   * Returns whether the controller appoints the leaders of this log. False for the metadata log.
   */
  boolean hasAppointedLeaders() {
    return publishedEpoch >= 0 && publishedEpoch != Replica.NO_PUBLISHED_EPOCH;
  }

  /** Records that promises were lost, so no epoch may be joined until it is published again. */
  void onPromisesLost() {
    publishedEpoch = -1;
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
   * Marks this replica as incomplete: it has acknowledged records that it no longer has. This takes
   * effect immediately, before the mark is durable.
   */
  void markIncomplete() {
    durable = durable.incomplete();
    persist(state.incomplete());
  }

  /** Returns whether every decided state is on disk. */
  boolean isStateDurable() {
    return pendingPersists == 0;
  }

  boolean hasJoined() {
    return durable.joinedEpoch() == state.epoch();
  }

  /**
   * Stores the epoch as joined once everything below {@code startEnd} and every truncation is
   * flushed in the log, and the metadata contains the epoch. Until the metadata contains it, this
   * replica may be due for deletion.
   */
  void joinIfDurable(long startEnd) {
    if (state.joinedEpoch() < state.epoch()
        && publishedEpoch >= state.epoch()
        && generationDurable
        && logFlushedEnd >= startEnd) {
      persist(new ReplicaState(state.epoch(), state.epoch()));
    }
  }

  // ---- the log ----

  EpochHistory history() {
    return history;
  }

  /**
   * Reuses the host's objects where they equal its own, so that only one instance of each stays in
   * memory.
   */
  void share(EpochHistory logHistory) {
    history = history.equals(logHistory) ? logHistory : history;
    durable = durable.equals(state) ? state : durable;
  }

  long flushedEnd() {
    return flushedEnd;
  }

  /** Records that this leader has appended records of its own epoch. */
  void appended(long end) {
    history = history.append(state.epoch(), end);
  }

  /** Appends records from the leader, which start at this log's end offset. */
  void append(BatchSpan records) {
    List<EpochHistory.Entry> epochs = records.epochs();
    for (int i = 0; i < epochs.size(); i++) {
      long end = i + 1 < epochs.size() ? epochs.get(i + 1).start() : records.end();
      history = history.append(epochs.get(i).epoch(), end);
    }
    emit(new ReplicaEffect.Append(records));
  }

  void truncateTo(long end) {
    if (end < history.end()) {
      Check.that(
          end >= highWatermark,
          "cannot truncate to offset %d, which is below the high watermark %d",
          end,
          highWatermark);
      history = history.truncateTo(end);
      startGeneration(Math.min(flushedEnd, end));
      emit(new ReplicaEffect.Truncate(end));
    }
  }

  /** Replaces the log. The high watermark decreases if an unclean election has lost its records. */
  void resetTo(long start, ByteBuffer producers) {
    history = EpochHistory.emptyAt(start);
    startGeneration(0);
    emit(new ReplicaEffect.Reset(start, producers));
    if (highWatermark > start) {
      highWatermark = start;
      emit(new ReplicaEffect.Committed(start));
    }
  }

  private void startGeneration(long newFlushedEnd) {
    generation++;
    generationDurable = false;
    flushedEnd = newFlushedEnd;
    logFlushedEnd = Math.min(logFlushedEnd, newFlushedEnd);
  }

  void startAt(long start) {
    history = history.startAt(start);
  }

  /**
   * Records a flush. A flush of an earlier generation implies nothing about the current log and is
   * ignored.
   *
   * @return whether the replica may now acknowledge more records or join its epoch
   */
  boolean onFlushed(long flushedGeneration, long end) {
    if (flushedGeneration != generation) {
      return false;
    }
    boolean allowsJoin = end > logFlushedEnd && state.joinedEpoch() < state.epoch();
    boolean advanced = end > flushedEnd || !generationDurable || allowsJoin;
    generationDurable = true;
    flushedEnd = Math.max(flushedEnd, end);
    logFlushedEnd = Math.max(logFlushedEnd, end);
    return advanced;
  }

  /** Like {@link #onFlushed}, for records that are only in the journal or the page cache. */
  boolean onAcknowledgedEarly(long writtenGeneration, long end) {
    if (writtenGeneration != generation || end <= flushedEnd) {
      return false;
    }
    flushedEnd = end;
    return true;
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
        "high watermark %d exceeds the log end offset %d",
        highWatermark,
        history.end());
    Check.that(
        flushedEnd <= history.end(),
        "flushed offset %d exceeds the log end offset %d",
        flushedEnd,
        history.end());
    Check.that(
        history.lastEpoch() <= state.epoch(),
        "log epoch %d exceeds the replica's epoch %d",
        history.lastEpoch(),
        state.epoch());
    Check.that(
        state.joinedEpoch() <= state.epoch(),
        "joined epoch %d exceeds the replica's epoch %d",
        state.joinedEpoch(),
        state.epoch());
  }
}
