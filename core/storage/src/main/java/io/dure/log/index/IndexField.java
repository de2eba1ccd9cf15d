package io.dure.log.index;

/** A field that increases with every entry of an index, so that the index can be searched by it. */
public enum IndexField {
  /** The last offset of a batch, relative to the segment's base offset. */
  OFFSET(0, false),
  /** The position of that batch. */
  POSITION(4, false),
  /** The largest timestamp so far. */
  TIMESTAMP(0, true),
  /** The relative last offset of the first batch with that timestamp. */
  TIMESTAMP_OFFSET(8, false),
  /** The offset of an abort marker. */
  MARKER(18, true);

  final int at;
  final boolean isLong;

  IndexField(int at, boolean isLong) {
    this.at = at;
    this.isLong = isLong;
  }
}
