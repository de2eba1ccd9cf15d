package io.dure.broker.quota;

import io.dure.base.Check;

/**
 * The window that determines the burst size. A client that has been idle may use the quota of the
 * whole window in a single burst.
 *
 * @param samples the number of samples, as in Kafka
 * @param sampleSeconds the length of each sample
 */
public record QuotaWindow(int samples, int sampleSeconds) {
  public QuotaWindow {
    Check.that(samples >= 1 && sampleSeconds >= 1, "the quota window must not be empty");
  }

  long totalSeconds() {
    return (long) samples * sampleSeconds;
  }
}
