package io.dure.model;

/**
 * A direction of a link between two running brokers that does not carry messages.
 *
 * @param from the ID of the broker whose messages do not arrive
 * @param durationMs how long it has been failing
 */
public record LinkFailure(int from, int to, long durationMs) {}
