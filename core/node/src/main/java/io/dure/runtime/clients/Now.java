package io.dure.runtime.clients;

/** The monotonic time and the wall clock time of a report. */
record Now(long ms, long wallMs) {
  long toWallMs(long monotonicMs) {
    return wallMs - (ms - monotonicMs);
  }
}
