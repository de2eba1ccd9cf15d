package io.dure.net;

import io.dure.base.MemoryShare;

/**
 * The reasons for closing a client connection for lack of memory, each with advice for the
 * operator.
 */
enum Overload {
  REQUEST_TOO_LARGE(
      MemoryShare.REQUESTS, "Send smaller requests, or increase the broker's heap size"),
  NO_REQUEST_MEMORY(
      MemoryShare.REQUESTS, "Increase queued.max.request.bytes or the broker's heap size"),
  REQUEST_TOO_SLOW(MemoryShare.REQUESTS, "Check the client and its network"),
  RESPONSE_TOO_LARGE(
      MemoryShare.RESPONSES, "Request less data at a time, or increase the broker's heap size"),
  RESPONSES_NOT_READ(MemoryShare.RESPONSES, "Check the client, or increase the broker's heap size");

  private final MemoryShare share;
  private final String advice;

  Overload(MemoryShare share, String advice) {
    this.share = share;
    this.advice = advice;
  }

  MemoryShare share() {
    return share;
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
