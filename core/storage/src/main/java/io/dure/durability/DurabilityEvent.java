package io.dure.durability;

import io.dure.log.format.BatchSpan;
import java.util.OptionalInt;

/**
 * An event that the host of a log passes to its {@link Durability}. Every end is exclusive. A
 * generation counts the truncations and resets since the log was opened.
 */
public sealed interface DurabilityEvent {
  /**
   * The state of other components that decides whether records may be acknowledged early.
   *
   * @param joined whether the replica has durably joined its epoch
   * @param journalOpen whether the journal accepts the waiting appends
   * @param newestFile the number of the journal's newest file
   */
  record Conditions(boolean joined, boolean journalOpen, int newestFile) {}

  // ---- the log ----

  record Appended(BatchSpan records) implements DurabilityEvent {}

  /** The log has changed in a way that only a flush makes durable, such as a new start offset. */
  record Changed() implements DurabilityEvent {}

  /** The log is about to be truncated or reset to {@code end}. The host runs the effects first. */
  record Truncating(long end) implements DurabilityEvent {}

  record PolicyChanged(Policy policy) implements DurabilityEvent {}

  /** The log has had no append for a long time. */
  record Idle() implements DurabilityEvent {}

  /** The log was flushed and closed. No event follows. */
  record Closed(long highWatermark) implements DurabilityEvent {}

  // ---- the replica ----

  /** The replica joins an epoch. The host stores {@link Durability#storedEnd} with that epoch. */
  record Joining(long highWatermark) implements DurabilityEvent {}

  /** A leader requests a truncation of the whole log; see {@link Durability#mayBeEmptied}. */
  record EmptyingRequested() implements DurabilityEvent {}

  /** The end offset should be stored now instead of in the next period. */
  record StoreEndRequested(long highWatermark) implements DurabilityEvent {}

  /** The replica was incomplete, and is durably complete again. */
  record Completed() implements DurabilityEvent {}

  // ---- time ----

  /** Responds to {@link DurabilityEffect.AwaitTurnEnd}. */
  record TurnEnded(Conditions conditions) implements DurabilityEvent {}

  record Tick(long nowMs, long highWatermark, Conditions conditions) implements DurabilityEvent {}

  /**
   * Records that were acknowledged early should be flushed now: the log has reached the head of the
   * queue ({@link DurabilityEffect.QueueFlush}), or the replica has adopted an epoch.
   */
  record FlushDue() implements DurabilityEvent {}

  // ---- completed disk work ----

  /**
   * Responds to {@link DurabilityEffect.Flush}. A failed flush is not reported, because it takes
   * the log offline.
   */
  record Flushed(long generation, long end, int newestFile) implements DurabilityEvent {}

  /**
   * Follows {@code Flushed}, after the host has run the work that needs a pause between flushes.
   */
  record ReadyToFlush() implements DurabilityEvent {}

  /**
   * Responds to {@link DurabilityEffect.WriteJournal}.
   *
   * @param file the number of the file that contains the entry; empty if the journal rejected it
   */
  record JournalWritten(long generation, long end, OptionalInt file) implements DurabilityEvent {}

  /** Responds to {@link DurabilityEffect.WriteMark} with the mode that the mark allows. */
  record MarkWritten(Mode.Early mode) implements DurabilityEvent {}

  /** Responds to {@link DurabilityEffect.RemoveMark}. */
  record MarkRemoved() implements DurabilityEvent {}

  /** The disk failed to write or remove the mark. */
  record MarkFailed() implements DurabilityEvent {}

  /** Responds to {@link DurabilityEffect.StoreEnd}. */
  record EndStored(int sequence) implements DurabilityEvent {}
}
