package io.dure.share.core;

/** The number of pending records by state. */
final class StateCounts {
  int pending;
  int unscanned;
  int blocked;
  int delayed;
  int available;
  int acquired;
  int archiving;
  int dead;

  void add(RecordState state, int count) {
    pending += state.isPending() ? count : 0;
    switch (state) {
      case BLOCKED -> blocked += count;
      case DELAYED -> delayed += count;
      case AVAILABLE -> available += count;
      case ACQUIRED -> acquired += count;
      case REJECTED, EXHAUSTED, DISCARDED -> archiving += count;
      case UNSCANNED -> unscanned += count;
      case DEAD -> dead += count;
      case COMPLETE -> {}
    }
  }

  /** Returns the number of pending records that are not shelved. */
  int tracked() {
    return pending - unscanned;
  }
}
