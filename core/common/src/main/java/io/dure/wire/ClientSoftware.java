package io.dure.wire;

import java.util.Optional;
import java.util.regex.Pattern;
import org.apache.kafka.common.message.ApiVersionsRequestData;

/**
 * The client software of a connection, as reported in its ApiVersions request (KIP-511).
 *
 * @param name for example {@code apache-kafka-java}
 */
public record ClientSoftware(String name, String version) {
  /**
   * The placeholder for clients that do not report their software, such as those that predate
   * ApiVersions v3.
   */
  public static final ClientSoftware UNKNOWN = new ClientSoftware("unknown", "unknown");

  private static final Pattern ALLOWED =
      Pattern.compile("[a-zA-Z0-9](?:[a-zA-Z0-9\\-.]*[a-zA-Z0-9])?");

  public boolean isJava() {
    return name.equals("apache-kafka-java");
  }

  /**
   * Returns whether the library is known to notice a closed connection at once, and to repeat the
   * unanswered requests in order. The names that begin with {@code confluent-kafka} use librdkafka.
   */
  public boolean survivesDisconnect() {
    return isJava() || name.equals("librdkafka") || name.startsWith("confluent-kafka-");
  }

  /** Returns the software reported in the request, or empty if its name or version is invalid. */
  public static Optional<ClientSoftware> of(ApiVersionsRequestData request) {
    boolean named =
        ALLOWED.matcher(request.clientSoftwareName()).matches()
            && ALLOWED.matcher(request.clientSoftwareVersion()).matches();
    return named
        ? Optional.of(
            new ClientSoftware(request.clientSoftwareName(), request.clientSoftwareVersion()))
        : Optional.empty();
  }
}
