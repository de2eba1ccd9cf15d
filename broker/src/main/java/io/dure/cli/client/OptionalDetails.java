package io.dure.cli.client;

import java.util.Optional;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.common.KafkaFuture;

/**
 * Supports requests for details that a command omits if the user is not authorized or a broker does
 * not respond.
 */
public final class OptionalDetails {
  private static final int TIMEOUT_MS = 3_000;

  private OptionalDetails() {}

  /** Returns the timeout for such a request, which is short unless {@code --timeout} is given. */
  public static int timeoutMs(ClusterOptions cluster) {
    return cluster.isGiven("--timeout") ? cluster.timeoutMs : TIMEOUT_MS;
  }

  /** Returns the response to a request of the Admin client, or empty if the request failed. */
  public static <T> Optional<T> await(KafkaFuture<T> response) throws InterruptedException {
    try {
      return Optional.ofNullable(response.get());
    } catch (ExecutionException e) {
      return Optional.empty();
    }
  }
}
