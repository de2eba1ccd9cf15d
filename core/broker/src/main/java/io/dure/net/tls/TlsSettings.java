package io.dure.net.tls;

import java.util.Map;

/**
 * The TLS settings of a listener.
 *
 * @param ssl Kafka's {@code ssl.…} settings as strings; missing settings use Kafka's defaults
 * @param allowPlaintext whether the listener also accepts unencrypted connections, and whether this
 *     broker falls back to plaintext for brokers that do not respond to TLS
 */
public record TlsSettings(Map<String, String> ssl, boolean allowPlaintext) {
  /** Whether clients must present a certificate ({@code ssl.client.auth}). */
  public enum ClientAuth {
    NONE,
    REQUESTED,
    REQUIRED
  }

  public TlsSettings {
    ssl = Map.copyOf(ssl);
  }

  /** Omits the settings, because they include passwords and keys. */
  @Override
  public String toString() {
    return "TlsSettings(allowPlaintext=" + allowPlaintext + ")";
  }
}
