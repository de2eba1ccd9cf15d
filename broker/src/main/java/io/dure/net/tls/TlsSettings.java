package io.dure.net.tls;

import java.util.Map;

/**
 * How the broker's port is encrypted.
 *
 * @param ssl Kafka's settings {@code ssl.…}, as text; those that are absent have Kafka's defaults
 * @param allowPlaintext whether the port also takes connections that are not encrypted, and this
 *     broker connects so to brokers that do not answer TLS
 */
public record TlsSettings(Map<String, String> ssl, boolean allowPlaintext) {
  /** Whether clients have to show a certificate ({@code ssl.client.auth}). */
  public enum ClientAuth {
    NONE,
    REQUESTED,
    REQUIRED
  }

  public TlsSettings {
    ssl = Map.copyOf(ssl);
  }

  /** Does not show the settings, as there are passwords and keys among them. */
  @Override
  public String toString() {
    return "TlsSettings(allowPlaintext=" + allowPlaintext + ")";
  }
}
