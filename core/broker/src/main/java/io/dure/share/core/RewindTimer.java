package io.dure.share.core;

/**
 * Decides when the scan of a {@link Window} may rewind, so that reading shelved records again takes
 * a limited part of the CPU time. Times are wall-clock times.
 */
final class RewindTimer {
  /** A rescan is followed by a pause of 1 ms for this many records. */
  private static final int RECORDS_PER_PAUSE_MS = 1_000;

  /** A rescan that waits for members is abandoned after this time, plus ten times its pause. */
  private static final int SLOW_RESCAN_MS = 10_000;

  private long rescannedRecords;
  private long rescanStartMs;
  private long nextRewindMs;

  /** Dates the first rescan, which begins before the time is known. */
  void onTime(long wallMs) {
    rescanStartMs = rescanStartMs == 0 ? wallMs : rescanStartMs;
  }

  void onRewind(long wallMs) {
    rescannedRecords = 0;
    rescanStartMs = wallMs;
  }

  void onRecordRescanned() {
    rescannedRecords++;
  }

  void onRescanEnd(long wallMs) {
    nextRewindMs = wallMs + pauseMs();
  }

  /** Returns whether the current rescan has taken long enough to be abandoned. */
  boolean isRescanSlow(long wallMs) {
    return wallMs - rescanStartMs > SLOW_RESCAN_MS + 10 * pauseMs();
  }

  /** Returns the end of the pause after the last complete rescan. */
  long nextRewindMs() {
    return nextRewindMs;
  }

  private long pauseMs() {
    return rescannedRecords / RECORDS_PER_PAUSE_MS;
  }
}
