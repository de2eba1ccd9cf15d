package io.dure.share.core;

/**
 * A record that is archived once its dead letter is committed.
 *
 * @param isRejected whether a member rejected it; otherwise it reached the delivery limit
 */
public record DeadLetter(long offset, int deliveryCount, boolean isRejected) {}
