package io.dure.model;

/** What a set of clients has done on one broker since it started. */
public record ClientTotals(
    long receivedBytes, long sentBytes, long requests, long errors, long failedLogins) {
  public static final ClientTotals NONE = new ClientTotals(0, 0, 0, 0, 0);

  public ClientTotals plus(ClientTotals other) {
    return new ClientTotals(
        receivedBytes + other.receivedBytes,
        sentBytes + other.sentBytes,
        requests + other.requests,
        errors + other.errors,
        failedLogins + other.failedLogins);
  }
}
