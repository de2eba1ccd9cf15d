package io.dure.broker.quota;

import io.dure.base.Check;

/**
 * How much of its quota a client may use at once after it was idle: what the quota allows in this
 * time.
 *
 * @param samples Kafka's number of samples
 * @param sampleSeconds length of each
 */
public record QuotaWindow(int samples, int sampleSeconds) {
  /** Kafka's default. */
  public static final QuotaWindow DEFAULT = new QuotaWindow(11, 1);

  public QuotaWindow {
    Check.that(samples >= 1 && sampleSeconds >= 1, "an empty quota window");
  }

  long totalSeconds() {
    return (long) samples * sampleSeconds;
  }
}
