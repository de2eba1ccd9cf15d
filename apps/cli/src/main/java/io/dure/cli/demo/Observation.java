package io.dure.cli.demo;

/**
 * What the demo observed when it checked a guarantee.
 *
 * @param result the main measurement, in at most 41 columns
 * @param details all measurements
 */
record Observation(boolean held, String result, String details) {
  /** Adds a time limit, which the details mention only if it was exceeded. */
  Observation within(double tookMs, long limitMs) {
    if (tookMs <= limitMs) {
      return this;
    }
    String excess =
        "%s exceeds the limit of %s"
            .formatted(DemoOutput.duration(tookMs), DemoOutput.duration(limitMs));
    return new Observation(false, result, details + "; " + excess);
  }
}
