package io.dure.durability;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.durability.DurabilityEffect.AcknowledgeEarly;
import io.dure.durability.DurabilityEffect.AcknowledgeFlushed;
import io.dure.durability.DurabilityEffect.AllowEmptying;
import io.dure.durability.DurabilityEffect.Flush;
import io.dure.durability.DurabilityEffect.FlushNow;
import io.dure.durability.DurabilityEffect.LeaveJournal;
import io.dure.durability.DurabilityEffect.RemoveMark;
import io.dure.durability.DurabilityEffect.RemoveMarkNow;
import io.dure.durability.DurabilityEffect.StoreEnd;
import io.dure.durability.DurabilityEffect.WriteJournal;
import io.dure.durability.DurabilityEffect.WriteMark;
import io.dure.durability.DurabilityEvent.Conditions;
import io.dure.durability.Evidence.Unflushed;
import io.dure.log.format.BatchBuilder;
import io.dure.log.format.BatchSpan;
import io.dure.log.format.EpochHistory;
import io.dure.replication.ReplicaState;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests the durability state machine in isolation. Each test completes disk work manually, in the
 * order that it needs.
 */
class DurabilityTest {
  private static final long MARK = 7;

  private JournalLimits limits = new JournalLimits(1, 1_000);
  private Durability core;
  private Conditions conditions = new Conditions(true, true, 1);
  private long end;
  private long generation;

  private void open(Policy policy, Unflushed unflushed, long storedEnd, long logEnd) {
    end = logEnd;
    var evidence =
        new Evidence(new ReplicaState(1, 1), storedEnd, false, Optional.empty(), unflushed, logEnd);
    core = new Durability(policy, limits, evidence, logEnd);
  }

  /**
   * Opens a log with 10 records and brings it to an early-acknowledgment mode, with 12 records that
   * are all flushed.
   */
  private void openEarly(Policy policy) {
    open(policy, Unflushed.NONE, 10, 10);
    append();
    flushed();
    assertThat(append()).containsExactly(new WriteMark(policy), new Flush());
    flushed();
    step(
        new DurabilityEvent.MarkWritten(
            policy == Policy.JOURNAL ? new Mode.Journal(MARK) : new Mode.Memory()));
  }

  /** Runs a step, followed by the end of the turn if the step requests it. */
  private List<DurabilityEffect> step(DurabilityEvent event) {
    var effects = new ArrayList<>(core.step(event));
    if (effects.remove(new DurabilityEffect.AwaitTurnEnd())) {
      effects.addAll(core.step(new DurabilityEvent.TurnEnded(conditions)));
    }
    return effects;
  }

  private List<DurabilityEffect> append() {
    return append(10);
  }

  private List<DurabilityEffect> append(int bytes) {
    var batch = new BatchBuilder().add(Optional.empty(), Optional.of(new byte[bytes]), 1).build();
    var records = new BatchSpan(batch, end, end + 1, List.of(new EpochHistory.Entry(1, end)));
    end++;
    return step(new DurabilityEvent.Appended(records));
  }

  private List<DurabilityEffect> flushed() {
    return flushedTo(end);
  }

  private List<DurabilityEffect> flushedTo(long flushedEnd) {
    return flushedTo(generation, flushedEnd);
  }

  private List<DurabilityEffect> flushedTo(long flushedGeneration, long flushedEnd) {
    List<DurabilityEffect> effects =
        step(new DurabilityEvent.Flushed(flushedGeneration, flushedEnd, conditions.newestFile()));
    effects.addAll(step(new DurabilityEvent.ReadyToFlush()));
    return effects;
  }

  private List<DurabilityEffect> journaled(long entryEnd) {
    return step(new DurabilityEvent.JournalWritten(generation, entryEnd, OptionalInt.of(1)));
  }

  private List<DurabilityEffect> truncate(long newEnd) {
    end = newEnd;
    generation++;
    return step(new DurabilityEvent.Truncating(newEnd));
  }

  private List<DurabilityEffect> tick(long nowMs, long highWatermark) {
    return step(new DurabilityEvent.Tick(nowMs, highWatermark, conditions));
  }

  private List<DurabilityEffect> stored(List<DurabilityEffect> requested) {
    return step(new DurabilityEvent.EndStored(((StoreEnd) requested.getFirst()).sequence()));
  }

  private static List<Long> storedEnds(List<DurabilityEffect> effects) {
    return effects.stream()
        .filter(StoreEnd.class::isInstance)
        .map(e -> ((StoreEnd) e).end())
        .toList();
  }

  // ---- flushes ----

  @Test
  void onlyALargeFirstAppendOfANewLogIsMarkedAtOnce() {
    limits = new JournalLimits(4, 1 << 20);
    var mark = new WriteMark(Policy.JOURNAL);

    assertThat(appendAfterOpening(0, 16_000)).contains(mark);
    assertThat(appendAfterOpening(0, 1_000)).doesNotContain(mark);
    assertThat(appendAfterOpening(10, 16_000)).doesNotContain(mark);
  }

  @ParameterizedTest
  @ValueSource(ints = {500_000, 30_000_000})
  void logWithOnlyLargeAppendsIsMarkedToo(int bytes) {
    assertThat(appendAfterOpening(10, bytes)).contains(new WriteMark(Policy.JOURNAL), new Flush());

    open(Policy.MEMORY, Unflushed.NONE, 10, 10);
    step(new DurabilityEvent.Changed());
    flushed();
    assertThat(append(bytes)).contains(new WriteMark(Policy.MEMORY), new Flush());
  }

  private List<DurabilityEffect> appendAfterOpening(long logEnd, int bytes) {
    open(Policy.JOURNAL, Unflushed.NONE, logEnd, logEnd);
    step(new DurabilityEvent.Changed());
    flushed();
    return append(bytes);
  }

  @Test
  void appendsDuringFlushShareNextFlush() {
    open(Policy.FLUSH, Unflushed.NONE, 10, 10);

    assertThat(append()).containsExactly(new Flush());
    assertThat(append()).isEmpty();
    assertThat(append()).isEmpty();
    assertThat(flushedTo(11)).containsExactly(new AcknowledgeFlushed(0, 11), new Flush());
    assertThat(flushed()).containsExactly(new AcknowledgeFlushed(0, 13));
    assertThat(core.isIdle()).isTrue();
  }

  @Test
  void flushOfTruncatedRecordsAcknowledgesNothing() {
    open(Policy.FLUSH, Unflushed.NONE, 0, 0);
    append();
    truncate(0);

    assertThat(flushedTo(0, 1)).containsExactly(new Flush());
  }

  // ---- the journal ----

  @Test
  void journaledAppendIsAcknowledgedWhenItsEntryIsDurable() {
    openEarly(Policy.JOURNAL);

    assertThat(append())
        .hasExactlyElementsOfTypes(DurabilityEffect.QueueFlush.class, WriteJournal.class);
    assertThat(journaled(13)).containsExactly(new AcknowledgeEarly(0, 13));
  }

  @Test
  void journalIsNotUsedAfterGap() {
    openEarly(Policy.JOURNAL);

    assertThat(append(limits.maxEntryBytes())).containsExactly(new Flush());
    assertThat(append()).isEmpty();
  }

  @Test
  void appendWhileTheJournalHasNoRoomIsFlushedAndTheEntryBeforeItIsReleased() {
    openEarly(Policy.JOURNAL);
    append();
    conditions = new Conditions(true, false, 1);

    assertThat(append()).containsExactly(new Flush());
    assertThat(journaled(end - 1)).isEmpty();
    assertThat(flushed()).contains(new DurabilityEffect.ReleaseJournal(end));
  }

  @Test
  void entryAfterRejectedEntryIsNotAcknowledged() {
    openEarly(Policy.JOURNAL);
    append();
    append();

    assertThat(step(new DurabilityEvent.JournalWritten(0, 13, OptionalInt.empty())))
        .containsExactly(new Flush());
    assertThat(journaled(14)).isEmpty();
  }

  @Test
  void truncationRemovesJournalMarkFirst() {
    openEarly(Policy.JOURNAL);
    append();

    assertThat(truncate(11)).startsWith(new FlushNow(), new RemoveMarkNow(), new LeaveJournal());
    assertThat(step(new DurabilityEvent.JournalWritten(0, 13, OptionalInt.of(1))))
        .containsExactly(new LeaveJournal());
  }

  @Test
  void truncationDoesNotRelyOnRemovalInProgress() {
    openEarly(Policy.JOURNAL);
    assertThat(step(new DurabilityEvent.Idle())).containsExactly(new RemoveMark());

    assertThat(truncate(11)).startsWith(new RemoveMarkNow());
  }

  @Test
  void markStaysUntilEarlyRecordsAreFlushed() {
    openEarly(Policy.JOURNAL);
    append();
    step(new DurabilityEvent.FlushDue());
    append();

    assertThat(step(new DurabilityEvent.PolicyChanged(Policy.MEMORY))).isEmpty();
    assertThat(flushedTo(13)).doesNotContain(new RemoveMark());
    assertThat(flushed()).contains(new RemoveMark());
    assertThat(step(new DurabilityEvent.MarkRemoved())).containsExactly(new LeaveJournal());
    assertThat(append()).containsExactly(new WriteMark(Policy.MEMORY), new Flush());
  }

  @Test
  void appendsAreFlushedWhenMarkCannotBeWritten() {
    open(Policy.JOURNAL, Unflushed.NONE, 10, 10);
    append();
    flushed();
    append();
    flushed();
    step(new DurabilityEvent.MarkFailed());

    assertThat(append()).containsExactly(new Flush());
  }

  // ---- memory ----

  @Test
  void memoryAppendIsAcknowledgedImmediatelyAndFlushedInItsTurn() {
    openEarly(Policy.MEMORY);

    assertThat(append())
        .containsExactly(new DurabilityEffect.QueueFlush(), new AcknowledgeEarly(0, 13));
    assertThat(tick(1_100, 0)).isEmpty();
    assertThat(step(new DurabilityEvent.FlushDue())).containsExactly(new Flush());
  }

  @Test
  void nothingIsAcknowledgedEarlyBeforeEpochIsJoined() {
    openEarly(Policy.MEMORY);
    conditions = new Conditions(false, true, 1);

    assertThat(append()).containsExactly(new Flush());
  }

  @Test
  void nothingIsAcknowledgedEarlyBeforeTruncationIsFlushed() {
    openEarly(Policy.MEMORY);
    truncate(11);

    assertThat(append()).isEmpty();
  }

  @Test
  void markOfLostRecordsStaysUntilReplicaIsComplete() {
    open(Policy.MEMORY, Unflushed.MEMORY, 10, 10);

    assertThat(truncate(5)).containsExactly(new Flush());
    assertThat(flushed()).containsExactly(new AcknowledgeFlushed(1, 5));
    assertThat(step(new DurabilityEvent.Idle())).isEmpty();
    assertThat(step(new DurabilityEvent.Completed())).containsExactly(new RemoveMark());
  }

  @Test
  void closingKeepsOnlyMarkOfLostRecords() {
    open(Policy.MEMORY, Unflushed.MEMORY, 10, 10);
    assertThat(step(new DurabilityEvent.Closed(10))).isEmpty();

    openEarly(Policy.MEMORY);
    assertThat(step(new DurabilityEvent.Closed(10))).containsExactly(new RemoveMark());
  }

  // ---- the stored end ----

  @Test
  void firstRecordsAreAcknowledgedAfterNonZeroEndIsStored() {
    open(Policy.FLUSH, Unflushed.NONE, 0, 0);
    append();
    List<DurabilityEffect> first = flushed();
    append();

    assertThat(storedEnds(first)).containsExactly(1L);
    assertThat(first).hasSize(1);
    assertThat(flushed()).isEmpty();
    step(new DurabilityEvent.Joining(0));
    assertThat(core.storedEnd()).isEqualTo(1);
    assertThat(stored(first)).containsExactly(new AcknowledgeFlushed(0, 2));
  }

  @Test
  void emptiedLogMustStoreNonZeroEndAgain() {
    open(Policy.FLUSH, Unflushed.NONE, 0, 0);
    append();
    List<DurabilityEffect> outdated = flushed();
    truncate(0);
    flushed();
    step(new DurabilityEvent.Joining(0));
    assertThat(core.storedEnd()).isZero();

    append();
    List<DurabilityEffect> current = flushed();

    assertThat(stored(outdated)).isEmpty();
    assertThat(stored(current)).containsExactly(new AcknowledgeFlushed(1, 1));
  }

  @Test
  void logMayBeEmptiedAfterZeroEndIsStored() {
    open(Policy.FLUSH, Unflushed.NONE, 1, 3);

    List<DurabilityEffect> requested = step(new DurabilityEvent.EmptyingRequested());

    assertThat(storedEnds(requested)).containsExactly(0L);
    assertThat(step(new DurabilityEvent.EmptyingRequested())).isEmpty();
    assertThat(core.mayBeEmptied()).isFalse();
    assertThat(stored(requested)).contains(new AllowEmptying());
    assertThat(core.mayBeEmptied()).isTrue();
  }

  @Test
  void committedEndIsStoredOncePerPeriod() {
    open(Policy.FLUSH, Unflushed.NONE, 1, 10);

    assertThat(storedEnds(tick(2_000, 3))).containsExactly(3L);
    assertThat(storedEnds(tick(2_025, 4))).isEmpty();
    assertThat(storedEnds(tick(4_000, 4))).containsExactly(4L);
    assertThat(storedEnds(step(new DurabilityEvent.Closed(9)))).containsExactly(9L);
  }

  @Test
  void storedEndIncludesJournalButNotMemory() {
    openEarly(Policy.JOURNAL);
    append();
    journaled(13);
    assertThat(storedEnds(tick(2_000, 13))).containsExactly(13L);

    openEarly(Policy.MEMORY);
    append();
    assertThat(storedEnds(tick(2_000, 13))).containsExactly(12L);
  }

  @Test
  void storedEndDecreasesOnlyOnTruncation() {
    open(Policy.FLUSH, Unflushed.NONE, 500, 500);

    step(new DurabilityEvent.Joining(0));
    assertThat(core.storedEnd()).isEqualTo(500);

    truncate(100);
    step(new DurabilityEvent.Joining(0));
    assertThat(core.storedEnd()).isEqualTo(100);
  }
}
