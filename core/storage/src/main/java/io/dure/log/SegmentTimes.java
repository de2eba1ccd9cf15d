package io.dure.log;

import io.dure.log.segment.Segment;

/**
 * The times from which retention and compaction count the ages of segments. Confined to the log's
 * event loop.
 *
 * @param wallMs the current time in milliseconds since 1970
 */
record SegmentTimes(LogState logState, long wallMs) {
  /**
   * Returns the largest timestamp of a segment or, as in Kafka, the time of its last write if its
   * records have none. A segment that only fills a gap has the time of the next segment.
   */
  long newestMs(int index) {
    for (int i = index; ; i++) {
      Segment segment = logState.segments.get(i);
      long largestMs = segment.summary().largest(logState.settings()).timestampMs();
      if (largestMs >= 0) {
        return largestMs;
      }
      if (logState.endOf(i) == logState.history().end()
          || !segment.summary().head(logState.settings()).isGap()) {
        return writtenMs(i);
      }
    }
  }

  /** Returns the time of the last write to a segment that is not empty. */
  long writtenMs(int index) {
    Segment segment = logState.segments.get(index);
    if (index < logState.segments.size() - 1) {
      return segment.summary().head(logState.settings()).modifiedMs();
    }
    boolean awaitsWrite = segment.isBuffering() && logState.flushedEnd() < logState.endOf(index);
    return awaitsWrite ? wallMs : logState.disk.modifiedMs(segment.path());
  }
}
