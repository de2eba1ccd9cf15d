package io.dure.sim.cost;

/** The size of a log. */
record Size(int segments, int segmentBytes) {
  /** More segments than a turn may delete, or a broker may keep open. */
  static final Size MANY_SEGMENTS = new Size(40, 8 << 10);

  /** At ten times this size, a segment is much more than a turn may read. */
  static final Size LARGE_SEGMENTS = new Size(4, 400 << 10);

  Size withMoreSegments() {
    return new Size(10 * segments, segmentBytes);
  }

  Size withLargerSegments() {
    return new Size(segments, 10 * segmentBytes);
  }

  long bytes() {
    return (long) segments * segmentBytes;
  }
}
