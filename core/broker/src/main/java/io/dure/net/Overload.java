package io.dure.net;

import io.dure.memory.Budget;

/**
 * The reasons for closing a client connection for lack of memory, each with advice for the
 * operator.
 */
enum Overload {
  REQUEST_TOO_LARGE(Budget.REQUESTS, "Send smaller requests, or increase the broker's heap size"),
  NO_REQUEST_MEMORY(Budget.REQUESTS, "Increase queued.max.request.bytes or the broker's heap size"),
  REQUEST_TOO_SLOW(Budget.REQUESTS, "Check the client and its network"),
  RESPONSE_TOO_LARGE(
      Budget.RESPONSES, "Request less data at a time, or increase the broker's heap size"),
  RESPONSES_NOT_READ(Budget.RESPONSES, "Check the client, or increase the broker's heap size");

  private final Budget budget;
  private final String advice;

  Overload(Budget budget, String advice) {
    this.budget = budget;
    this.advice = advice;
  }

  Budget budget() {
    return budget;
  }

  String advice() {
    return advice;
  }

  /**
   * Returns true if the connection held memory that other connections need, or false if it was
   * denied memory.
   */
  boolean isEviction() {
    return this == REQUEST_TOO_SLOW || this == RESPONSES_NOT_READ;
  }
}
