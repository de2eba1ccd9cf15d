package io.dure.durability;

import java.nio.ByteBuffer;
import java.util.List;

/**
 * An action for the host of a {@link Durability}. The host runs the effects of a step in order. A
 * {@link Report} may lead to further events, so it is always the last effect of its step.
 */
public sealed interface DurabilityEffect {
  /**
   * Report {@code TurnEnded} when the event loop has handled all work that is currently ready, or
   * later if the device is behind.
   */
  record AwaitTurnEnd() implements DurabilityEffect {}

  /** Flush the log in the background, then report {@code Flushed}. */
  record Flush() implements DurabilityEffect {}

  /** Flush the log's records and directory before the next effect. */
  record FlushNow() implements DurabilityEffect {}

  /**
   * Queue the log behind the others that acknowledge early, and report {@code FlushDue} when it
   * reaches the head of the queue.
   */
  record QueueFlush() implements DurabilityEffect {}

  /** Write the mark for {@code policy} in the background, then report {@code MarkWritten}. */
  record WriteMark(Policy policy) implements DurabilityEffect {}

  /** Remove the mark durably in the background, then report {@code MarkRemoved}. */
  record RemoveMark() implements DurabilityEffect {}

  /** Remove the mark durably before the next effect. */
  record RemoveMarkNow() implements DurabilityEffect {}

  /** Write batches that end at {@code end} to the journal, then report {@code JournalWritten}. */
  record WriteJournal(long mark, long generation, long end, List<ByteBuffer> batches)
      implements DurabilityEffect {}

  /** The log no longer needs the journal entries that end at or before {@code end}. */
  record ReleaseJournal(long end) implements DurabilityEffect {}

  /** The log no longer needs any journal entry. */
  record LeaveJournal() implements DurabilityEffect {}

  /** Store {@code end} outside the log's directory, then report {@code EndStored}. */
  record StoreEnd(long end, int sequence) implements DurabilityEffect {}

  /** An effect that is passed on to the replica. */
  sealed interface Report extends DurabilityEffect {}

  /** Records before {@code end} may be acknowledged, although the log is not flushed. */
  record AcknowledgeEarly(long generation, long end) implements Report {}

  /** Records before {@code end} are flushed and may be acknowledged. */
  record AcknowledgeFlushed(long generation, long end) implements Report {}

  /** The truncation that {@code EmptyingRequested} announced may now proceed. */
  record AllowEmptying() implements Report {}
}
