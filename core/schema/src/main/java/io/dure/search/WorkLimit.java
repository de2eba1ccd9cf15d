package io.dure.search;

import io.dure.search.Verdict.Reason;

/**
 * The work that a search may still do for one key or value, in steps of about one byte. Users
 * choose both the conditions and the data, and the console searches inside the broker. Not
 * thread-safe.
 */
final class WorkLimit {
  private static final long BASE_STEPS = 10_000_000;
  private static final long STEPS_PER_BYTE = 16;

  private final long maxSteps;
  private long spent;

  WorkLimit(int dataBytes) {
    maxSteps = BASE_STEPS + STEPS_PER_BYTE * dataBytes;
  }

  long spent() {
    return spent;
  }

  void spend(long steps) {
    spent += steps;
    if (spent > maxSteps) {
      throw new UnexaminedException(Reason.TOO_COSTLY, "");
    }
  }
}
