package io.dure.backup.store;

import java.util.Locale;
import java.util.concurrent.TimeUnit;

/**
 * One operation on an S3 bucket. All its requests and their retries share a deadline.
 *
 * @param url the object or prefix
 * @param startNs the {@link System#nanoTime} at which the timeout began
 */
record S3Call(Operation operation, String url, long startNs, int timeoutMs) {
  enum Operation {
    LIST,
    READ,
    WRITE,
    DELETE
  }

  long remainingNs() {
    return TimeUnit.MILLISECONDS.toNanos(timeoutMs) - (System.nanoTime() - startNs);
  }

  BackupException timedOut() {
    return retriable(
        "the request did not complete within "
            + timeoutMs
            + " ms. Check the store and the network, or raise backup.request.timeout.ms.");
  }

  BackupException retriable(String reason) {
    return BackupException.retriable(message(reason));
  }

  BackupException permanent(String reason) {
    return BackupException.permanent(message(reason));
  }

  private String message(String reason) {
    return "Cannot " + operation.name().toLowerCase(Locale.ROOT) + " " + url + ": " + reason;
  }
}
