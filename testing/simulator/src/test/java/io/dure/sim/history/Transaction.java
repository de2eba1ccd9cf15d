package io.dure.sim.history;

import static io.dure.sim.Violation.require;

import java.util.OptionalLong;

/** What the producer of a transaction has requested, and what its marker says. */
final class Transaction {
  enum Outcome {
    OPEN,
    COMMIT,
    ABORT
  }

  final long begunMs;
  final int timeoutMs;
  Outcome requested = Outcome.OPEN;
  boolean isConfirmed;
  Outcome stored = Outcome.OPEN;
  OptionalLong markerOffset = OptionalLong.empty();

  Transaction(long begunMs, int timeoutMs) {
    this.begunMs = begunMs;
    this.timeoutMs = timeoutMs;
  }

  boolean mayHaveTimedOut(long wallMs) {
    return wallMs - begunMs >= timeoutMs;
  }

  void check(long wallMs) {
    require(
        stored == Outcome.OPEN
            || stored == requested
            || (stored == Outcome.ABORT && !isConfirmed && mayHaveTimedOut(wallMs)),
        "a transaction ends as requested, or by its timeout",
        () -> "the marker at %s is %s instead of %s".formatted(markerOffset, stored, requested));
  }
}
