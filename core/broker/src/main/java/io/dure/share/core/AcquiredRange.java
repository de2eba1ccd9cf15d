package io.dure.share.core;

/** The records from {@code first} to {@code last}, both inclusive, that a member has acquired. */
public record AcquiredRange(long first, long last, int deliveryCount) {
  public int records() {
    return (int) (last - first + 1);
  }
}
