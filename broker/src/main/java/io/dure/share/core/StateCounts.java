package io.dure.share.core;

/** The number of pending records by state. */
final class StateCounts {
  int pending;
  int blocked;
  int delayed;
  int available;
  int acquired;
  int archiving;

  void add(RecordState state, int count) {
    pending += state == RecordState.COMPLETE ? 0 : count;
    switch (state) {
      case BLOCKED -> blocked += count;
      case DELAYED -> delayed += count;
      case AVAILABLE -> available += count;
      case ACQUIRED -> acquired += count;
      case REJECTED, EXHAUSTED -> archiving += count;
      case UNSCANNED, COMPLETE -> {}
    }
  }
}
