package io.dure.share.core;

/** A record that is archived once its dead letter is committed. */
public record DeadLetter(long offset, int deliveryCount, Cause cause) {
  /** Why a record has failed. */
  public enum Cause {
    REJECTED,
    DELIVERY_LIMIT,
    OPERATOR
  }
}
