package io.dure.share.core;

import io.dure.base.Check;
import io.dure.base.Moment;
import io.dure.rpc.SharePage;
import io.dure.rpc.ShareStatus;
import io.dure.rpc.ShareSummary;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The state machine of one partition for one share group. Its inputs are the scanned log ({@link
 * #window}), the requests of members, and time. Confined to the partition's event loop.
 *
 * <p>Decisions take effect in memory at once. The host must store the {@linkplain #takeChanges
 * changes} before it reveals a decision: before it confirms an acknowledgement, sends acquired
 * records or writes a dead letter. If another owner has taken over, the host discards the instance.
 */
public final class SharePartition {
  /** The oldest dead records are forgotten beyond this size. */
  private static final int MAX_DEAD_BYTES = 256 << 10;

  private final Window window;
  private final PendingRecords records;
  private final Locks locks;
  private final DeliveryOrder order;
  private ShareSettings settings;
  private long failed;

  /** The record that most recently failed beyond the delivery limit. */
  private Optional<Long> lastFailing = Optional.empty();

  private long incomplete;
  private boolean hasDelivered;

  /** Initially true, so that the stored due times are discarded only if it turns out false. */
  private boolean readsTimes = true;

  /** The offset from which every dead record is known. */
  private long deadFrom;

  /**
   * Restores stored state. All pages count as changed, so the first write replaces the remains of
   * an interrupted write.
   *
   * @param pages in ascending order
   * @param seed a random number
   * @throws io.dure.codec.MalformedData if a page is invalid
   */
  public SharePartition(
      ShareSettings settings, ShareSummary summary, List<SharePage> pages, long seed) {
    this.settings = settings;
    this.records = PageCodec.decode(summary, pages);
    this.window = new Window(summary, records, settings.keyOrder(), seed);
    this.locks = new Locks(records);
    this.order = new DeliveryOrder(window);
    this.failed = summary.failed();
    this.incomplete = summary.incomplete();
    this.deadFrom = summary.deadFrom().orElse(window.end());
    configure(settings);
    records.settle();
  }

  public Window window() {
    return window;
  }

  public ShareSettings settings() {
    return settings;
  }

  public void configure(ShareSettings changed) {
    if (changed.keyOrder() != settings.keyOrder()
        || changed.readCommitted() != settings.readCommitted()) {
      window.setKeyOrder(changed.keyOrder());
      window.invalidate();
    }
    settings = changed;
  }

  /** Sets whether the records of the topic can have delivery times. */
  public void configure(boolean hasTimes) {
    if (hasTimes != readsTimes) {
      readsTimes = hasTimes;
      window.invalidate();
    }
  }

  public boolean readsTimes() {
    return readsTimes;
  }

  /**
   * Scans the next record without the log, if its page has described it. Returns empty otherwise,
   * and else the result of {@link Window#onRecord}.
   */
  public Optional<Boolean> scanKnownRecord() {
    return records
        .known
        .find(window.scanOffset(), KnownRecords.mode(settings, readsTimes))
        .map(it -> window.onHashedRecord(it.offset(), it.key(), it.dueMs()));
  }

  /** Ends the {@linkplain Selection#postpone postponement} of the records around an offset. */
  public void resume(long offset) {
    records.checkAgain(offset);
  }

  /** Ends the locks that have expired, and makes the records available that are due. */
  public void onTime(Moment now) {
    window.setTime(now.wallMs());
    locks.expired(now.nowMs()).forEach(record -> fail(record, retryMs(record, now), false));
  }

  /** Returns a monotonic time before which {@link #onTime} changes nothing. */
  public long nextDeadlineMs(Moment now) {
    long waitMs = summary().nextDueMs().orElse(Long.MAX_VALUE) - now.wallMs();
    return Math.min(locks.nextExpiryMs(), now.nowMs() + Math.min(waitMs, Long.MAX_VALUE / 2));
  }

  // ---- acquisition

  /** Returns whether a fetch would acquire a record. */
  public boolean canDeliver() {
    return records.counts.available > 0 && freeLocks() > 0;
  }

  /** Returns whether a member has acquired a record since the state was loaded. */
  public boolean hasDelivered() {
    return hasDelivered;
  }

  public boolean hasLocks() {
    return records.counts.acquired > 0;
  }

  private int freeLocks() {
    return settings.maxLocks() - records.counts.acquired;
  }

  /**
   * Returns whether a fetch of {@code maxRecords} would benefit from scanning more of the log. With
   * key order, further records are mostly blocked, so the scan goes beyond the lock limit only if
   * no record is available.
   */
  public boolean needsRecords(int maxRecords) {
    if (order.awaitsNewRecords()) {
      return freeLocks() > 0;
    }
    StateCounts counts = records.counts;
    return settings.keyOrder()
        ? freeLocks() > 0 && (counts.available == 0 || counts.tracked() < settings.maxLocks())
        : counts.available < Math.min(maxRecords, freeLocks());
  }

  /**
   * Starts an acquisition. With key order a member gets at most its share of the keys, because the
   * others could not receive any record of the keys that it holds.
   *
   * @param isExact whether {@code maxRecords} applies within a batch
   * @param members the number of members that fetch from the partition
   */
  public Selection select(int maxRecords, boolean isExact, int rangeRecords, int members) {
    int limit = Math.min(maxRecords, freeLocks());
    if (settings.keyOrder()) {
      int keys = records.counts.available + records.counts.acquired;
      limit = Math.min(limit, Math.ceilDiv(keys, members));
    }
    boolean completesBatch = !isExact && !settings.keyOrder();
    long from = order.start(settings.maxLocks());
    return new Selection(
        window, from, settings.deliveryLimit(), limit, completesBatch, rangeRecords);
  }

  /** Locks the records of a selection that is not empty. */
  public Lock acquire(String memberId, Selection selection, Moment now) {
    for (PendingRecord record : selection.records) {
      Check.that(record.state() == RecordState.AVAILABLE, "an acquired record was not available");
      Check.that(!record.is(PendingRecord.Flag.HAS_PREDECESSOR), "a record overtakes its key");
      record.setLastDeliverySize(selection.records.size());
    }
    hasDelivered = true;
    PendingRecord last = selection.records.getLast();
    order.onDelivered(last.offset(), settings.isBeyondLimit(last.failures()));
    return lock(memberId, selection.records, selection.isIsolating(), now);
  }

  private Lock lock(String memberId, List<PendingRecord> held, boolean isolates, Moment now) {
    Lock lock = locks.lock(memberId, held, now.nowMs() + settings.lockMs());
    if (isolates) {
      locks.isolate(lock, now.nowMs());
    }
    return lock;
  }

  /** Returns the members that hold suspect records, with the time left of their isolation. */
  public Map<String, Long> isolatedMembers(long nowMs) {
    return locks.isolatedMembers(nowMs);
  }

  /** Unlocks records that were never sent, without counting a delivery. */
  public void abandon(Lock lock) {
    for (PendingRecord record : locks.recordsOf(lock)) {
      locks.unlock(record);
      window.requeue(record);
    }
  }

  // ---- acknowledgement

  /** Applies all acknowledgements, or none if it returns an error. */
  public Optional<ShareError> acknowledge(String memberId, List<Acknowledgement> all, Moment now) {
    Optional<ShareError> rejection = AcknowledgementRules.rejection(window, memberId, all);
    if (rejection.isPresent()) {
      return rejection;
    }
    List<PendingRecord> renewed = new ArrayList<>();
    for (Acknowledgement each : all) {
      records.forEach(
          each.first(),
          each.last() + 1,
          record -> {
            switch (each.typeOf(record.offset())) {
              case ACCEPT -> {
                locks.unlock(record);
                window.complete(record);
              }
              case GAP -> {
                locks.unlock(record);
                window.completeAsDeleted(record);
              }
              case RELEASE -> fail(record, retryMs(record, now), true);
              case REJECT -> {
                if (countFailure(record)) {
                  archive(record, RecordState.REJECTED);
                }
              }
              case RENEW -> renewed.add(record);
            }
          });
    }
    if (!renewed.isEmpty()) {
      lock(
          memberId,
          renewed,
          renewed.stream()
              .map(PendingRecord::lock)
              .anyMatch(it -> it != null && it.isolatesUntilMs.isPresent()),
          now);
    }
    return Optional.empty();
  }

  /**
   * Makes the records of a member that has gone available. They wait only beyond the delivery
   * limit, because a record that ends its worker would otherwise do so without a pause.
   */
  public void release(String memberId, Moment now) {
    for (PendingRecord record : locks.heldBy(memberId)) {
      fail(record, settings.isBeyondLimit(record.failures() + 1) ? retryMs(record, now) : 0, false);
    }
  }

  /** Rounds up by at most a thousandth of the delay, so that records share their stored times. */
  private long retryMs(PendingRecord record, Moment now) {
    long delayMs = Math.min(settings.retryDelayMs(record.failures() + 1), Long.MAX_VALUE / 4);
    long stepMs = Math.max(1, Long.highestOneBit(delayMs >> 10));
    return delayMs == 0 ? 0 : Math.ceilDiv(now.wallMs() + delayMs, stepMs) * stepMs;
  }

  private void fail(PendingRecord record, long dueMs, boolean isAnswered) {
    if (!countFailure(record)) {
      return;
    }
    record.set(PendingRecord.Flag.UNANSWERED, !isAnswered);
    if (settings.isBeyondLimit(record.failures())) {
      lastFailing = Optional.of(record.offset());
    } else if (record.failures() >= settings.deliveryLimit()) {
      archive(record, RecordState.EXHAUSTED);
      return;
    }
    record.setDueMs(dueMs);
    window.requeue(record);
  }

  /** Ends a delivery. Returns false for a transaction marker, which is complete in any case. */
  private boolean countFailure(PendingRecord record) {
    locks.unlock(record);
    if (record.is(PendingRecord.Flag.MARKER)) {
      window.complete(record);
      return false;
    }
    record.setFailures(record.failures() + 1);
    return true;
  }

  // ---- dead letters

  void archive(PendingRecord record, RecordState reason) {
    failed++;
    if (settings.deadLetterTopic().isPresent()) {
      record.setState(reason);
    } else {
      window.completeAsDead(record);
    }
  }

  public boolean hasDeadLetters() {
    return records.counts.archiving > 0;
  }

  /** Returns the first dead letters that are not committed yet. */
  public List<DeadLetter> deadLetters(int max) {
    return deadLetters(0, max);
  }

  /** Like {@link #deadLetters(int)}, for the records from an offset on. */
  public List<DeadLetter> deadLetters(long from, int max) {
    List<DeadLetter> letters = new ArrayList<>();
    PendingRecord next = records.nextArchiving(from);
    while (next != null && letters.size() < max) {
      DeadLetter.Cause cause =
          switch (next.state()) {
            case REJECTED -> DeadLetter.Cause.REJECTED;
            case DISCARDED -> DeadLetter.Cause.OPERATOR;
            default -> DeadLetter.Cause.DELIVERY_LIMIT;
          };
      letters.add(new DeadLetter(next.offset(), next.failures(), cause));
      next = records.nextArchiving(next.offset() + 1);
    }
    return letters;
  }

  /** Archives records whose dead letters are committed, or are no longer wanted. */
  public void archive(List<DeadLetter> letters) {
    for (DeadLetter letter : letters) {
      PendingRecord record = records.get(letter.offset());
      Check.that(record.state().isArchiving(), "a dead letter's record was not being archived");
      window.completeAsDead(record);
    }
  }

  /** Counts dead letters that lack part of their record, or were omitted. */
  public void countIncomplete(int letters) {
    incomplete += letters;
  }

  /** Makes completed offsets pending again, and returns how many were not pending before. */
  public int redrive(List<Long> offsets) {
    int reopened = 0;
    for (long offset : offsets.stream().sorted().toList()) {
      reopened += window.reopen(offset) ? 1 : 0;
    }
    if (reopened > 0) {
      records.known = KnownRecords.NONE; // it may have an earlier retry time of these records
      window.restartScan();
    }
    records.settle();
    return reopened;
  }

  /** Returns the operators' view of single records. */
  public RecordRemedies remedies() {
    return new RecordRemedies(this, window, locks, deadFrom);
  }

  // ---- state

  /** Returns whether a page has changed since the last call of {@link #takeChanges}. */
  public boolean hasChanges() {
    return records.isDirty();
  }

  /** Returns the changed pages, which must be stored in this order, before the summary. */
  public List<SharePage> takeChanges() {
    Check.that(hasLocks() != locks.isEmpty(), "the locks differ from the acquired records");
    Check.that(records.next(window.end()) == null, "a pending record is beyond the scanned end");
    records.settle();
    long forgotten = records.deadBeyond(MAX_DEAD_BYTES);
    if (forgotten > 0) {
      // The pages are stored first. If the summary is lost, these records count as completed.
      deadFrom = Math.max(deadFrom, forgotten);
      window.forgetDead(forgotten);
    }
    int mode = KnownRecords.mode(settings, readsTimes);
    return records.takeChanges(
        page -> PageCodec.encode(page, settings, records.known.of(page, mode)));
  }

  public ShareSummary summary() {
    StateCounts counts = records.counts;
    return new ShareSummary(
        window.start(),
        window.end(),
        counts.pending,
        window.delayedRecords(),
        counts.archiving,
        window.nextDueMs(),
        failed,
        window.deleted(),
        window.deadRecords(),
        Optional.of(deadFrom),
        incomplete);
  }

  public ShareStatus status(Moment now, Optional<String> problem) {
    return new ShareStatus(
        summary(),
        window.blockedRecords(),
        locks.holders(now.nowMs()),
        problem.or(() -> remedies().failingRecord(lastFailing)));
  }

  public int pendingRecords() {
    return records.counts.pending;
  }

  public int blockedRecords() {
    return records.counts.blocked;
  }

  /** Returns the number of pending records that are not shelved. */
  public int trackedRecords() {
    return records.counts.tracked();
  }

  /** Shelves the records that a scan step has left unscanned. */
  public void endScanStep() {
    records.settle();
  }

  /** Shelves all records that no member holds. The scan reads them again when they are needed. */
  public void giveBack() {
    records.known = KnownRecords.NONE;
    window.restartScan();
    records.settle();
  }

  /** Returns the part of {@link #sizeBytes()} that shelved records take. */
  public long shelfBytes() {
    return records.shelfBytes();
  }

  /**
   * Returns the estimated heap size, including all that the pending records may need later. It
   * grows only when the scan tracks or shelves records, or when the settings change.
   */
  public long sizeBytes() {
    return window.sizeBytes() + lockBytes(trackedRecords(), settings);
  }

  /** Returns an upper bound of the growth if the scan adds {@code count} records. */
  public long growthBytes(int count) {
    return records.growthBytes(count, settings.keyOrder())
        + (window.isRescanning() ? (long) Page.recordBytes(true) * count : 0)
        + lockBytes(count, settings)
        + (settings.keyOrder() ? (long) LastOffsets.KEY_BYTES * count : 0);
  }

  /** Returns the size of a stored page once it is loaded, without its archiving records. */
  public static long sizeBytes(SharePage page) {
    return Page.FIXED_BYTES + (long) page.entries().remaining();
  }

  /** Returns the size of {@code count} records that are not shelved. */
  public static long sizeBytes(int count, ShareSettings settings) {
    return (1L + count / Page.MAX_RECORDS) * Page.FIXED_BYTES
        + (long) count * Page.recordBytes(settings.keyOrder())
        + (settings.keyOrder() ? LastOffsets.maxBytes(count) : 0)
        + lockBytes(count, settings);
  }

  /** Returns the size of the offsets in the locks that this many records can have. */
  private static long lockBytes(int count, ShareSettings settings) {
    return (long) Long.BYTES * Math.min(count, settings.maxLocks());
  }
}
