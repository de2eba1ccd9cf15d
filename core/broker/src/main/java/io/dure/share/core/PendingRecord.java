package io.dure.share.core;

import org.jspecify.annotations.Nullable;

/** A view of one record of a page. Valid until a record is added to or removed from that page. */
record PendingRecord(Page page, int index) {

  /** A property of a record. A new scan determines those before {@link #MARKER} again. */
  enum Flag {
    /** The record is in the chain of its key. */
    CHAINED(1),
    /** An earlier record of the chain is pending. */
    HAS_PREDECESSOR(2),
    HAS_SUCCESSOR(4),
    /** The scan found no record at the offset while a member held it. */
    MISSING(8),
    /** The scan has determined the record's key and time. */
    SCANNED(16),
    /** An earlier record of the key has become pending again, and waits for this one's lock. */
    OVERTAKEN(32),
    /** The offset holds a transaction marker. */
    MARKER(64),
    /** The last delivery ended with a closed connection or an expired lock. */
    UNANSWERED(128),
    /** An operator has overridden the delivery time. */
    EXPEDITED(256);

    private final int mask;

    Flag(int mask) {
      this.mask = mask;
    }
  }

  /** A range of bits in the record's packed fields. */
  private enum Field {
    STATE(0, 4),
    FLAGS(4, 9),
    FAILURES(13, 10),
    HALF_DELIVERY_SIZE(23, 9);

    private final int shift;
    private final int max;

    Field(int shift, int bits) {
      this.shift = shift;
      this.max = (1 << bits) - 1;
    }
  }

  private static final RecordState[] STATES = RecordState.values();

  private int get(Field field) {
    return (page.packed[index] >>> field.shift) & field.max;
  }

  /** Stores a value, or the field's maximum if the value is larger. */
  private void put(Field field, int value) {
    int others = page.packed[index] & ~(field.max << field.shift);
    page.packed[index] = others | (Math.min(value, field.max) << field.shift);
  }

  /** Makes the slot an unscanned record that has never been delivered. */
  void initialize() {
    page.packed[index] = 0;
    setLock(null);
    enter(RecordState.UNSCANNED);
  }

  /** Fills the slot with a shelved record, which its page has already counted. */
  @SuppressWarnings("EnumOrdinal") // the ordinal is never stored
  void restore(long offset, int code, long dueMs) {
    page.offsets[index] = offset;
    page.dueMs[index] = dueMs;
    page.packed[index] = 0;
    setLock(null);
    put(Field.STATE, RecordCode.state(code).ordinal());
    RecordCode.apply(code, this);
  }

  long offset() {
    return page.offsets[index];
  }

  @SuppressWarnings("EnumOrdinal") // the ordinal is never stored
  RecordState state() {
    return STATES[get(Field.STATE)];
  }

  void setState(RecordState state) {
    RecordState before = state();
    page.counts.add(before, -1);
    page.totals.add(before, -1);
    enter(state);
  }

  @SuppressWarnings("EnumOrdinal") // the ordinal is never stored
  private void enter(RecordState state) {
    page.counts.add(state, 1);
    page.totals.add(state, 1);
    put(Field.STATE, state.ordinal());
    page.isDirty |= !state.isPending() || state.isArchiving();
  }

  /** Returns the wall-clock time before which the record is not delivered; 0 for any time. */
  long dueMs() {
    return page.dueMs[index];
  }

  void setDueMs(long wallMs) {
    page.dueMs[index] = wallMs;
  }

  /** Returns the number of deliveries that have ended without an acceptance. */
  int failures() {
    return get(Field.FAILURES);
  }

  void setFailures(int failures) {
    restoreFailures(failures);
    page.isDirty = true;
  }

  void restoreFailures(int failures) {
    put(Field.FAILURES, failures);
  }

  /** Returns about how many records were acquired together the last time; 0 if unknown. */
  int lastDeliverySize() {
    return 2 * get(Field.HALF_DELIVERY_SIZE);
  }

  void setLastDeliverySize(int records) {
    put(Field.HALF_DELIVERY_SIZE, records / 2);
  }

  @Nullable Lock lock() {
    return page.locks.length == 0 ? null : page.locks[index];
  }

  void setLock(@Nullable Lock lock) {
    if (lock != null || page.locks.length > 0) {
      page.allocateLocks();
      page.locks[index] = lock;
    }
  }

  boolean is(Flag flag) {
    return (get(Field.FLAGS) & flag.mask) != 0;
  }

  void set(Flag flag, boolean value) {
    int others = get(Field.FLAGS) & ~flag.mask;
    put(Field.FLAGS, value ? others | flag.mask : others);
  }

  void clearScanFlags() {
    put(Field.FLAGS, get(Field.FLAGS) & -Flag.MARKER.mask);
  }

  /** Returns the hash of the key of a {@link Flag#CHAINED} record. */
  long key() {
    return page.keys[index];
  }

  void setKey(long hash) {
    page.allocateKeys();
    page.keys[index] = hash;
    set(Flag.CHAINED, true);
  }

  /** Returns the offset of the next record of the key, if {@link Flag#HAS_SUCCESSOR}. */
  long successor() {
    return page.successors[index];
  }

  void setSuccessor(long offset) {
    page.successors[index] = offset;
    set(Flag.HAS_SUCCESSOR, true);
  }
}
