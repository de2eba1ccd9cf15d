package io.dure.share.core;

import org.jspecify.annotations.Nullable;

/** A view of one record of a page. Valid until a record is added to or removed from that page. */
record PendingRecord(Page page, int index) {

  /** A property that the scan of a record determines. */
  enum Flag {
    /** The record is in the chain of its key. */
    CHAINED(1),
    /** An earlier record of the chain is pending. */
    HAS_PREDECESSOR(2),
    HAS_SUCCESSOR(4),
    /** The scan found no record at the offset while a member held it. */
    MISSING(8),
    /** The offset holds a transaction marker. Unlike the other flags, a new scan keeps it. */
    MARKER(16);

    private final int mask;

    Flag(int mask) {
      this.mask = mask;
    }
  }

  /** A range of bits in the record's packed fields. */
  private enum Field {
    STATE(0, 3),
    FLAGS(3, 5),
    FAILURES(8, 8),
    LAST_DELIVERY_SIZE(16, 15);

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
    page.isDirty |= state == RecordState.COMPLETE || state.isArchiving();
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
    put(Field.FAILURES, failures);
    page.isDirty = true;
  }

  /** Returns the number of records that were acquired together the last time; 0 if unknown. */
  int lastDeliverySize() {
    return get(Field.LAST_DELIVERY_SIZE);
  }

  void setLastDeliverySize(int records) {
    put(Field.LAST_DELIVERY_SIZE, records);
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

  void clearFlags() {
    put(Field.FLAGS, get(Field.FLAGS) & Flag.MARKER.mask);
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
