package io.dure.net;

import io.dure.base.MemoryShare;

/** Why a client's connection is closed for lack of memory, and what the operator can do. */
enum Overload {
  REQUEST_TOO_LARGE(MemoryShare.REQUESTS, "Send smaller requests, or give the broker more heap"),
  NO_REQUEST_MEMORY(
      MemoryShare.REQUESTS, "Raise queued.max.request.bytes, or give the broker more heap"),
  REQUEST_TOO_SLOW(MemoryShare.REQUESTS, "Check the client and its network"),
  RESPONSE_TOO_LARGE(MemoryShare.RESPONSES, "Request less at once, or give the broker more heap"),
  RESPONSES_NOT_READ(MemoryShare.RESPONSES, "Check the client, or give the broker more heap");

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

  /** True if the connection held memory that others need; false if it was denied memory. */
  boolean isEviction() {
    return this == REQUEST_TOO_SLOW || this == RESPONSES_NOT_READ;
  }
}
