package io.dure.pki;

import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * What a client needs to know to log in as a user, as text for its files.
 *
 * @param bootstrap where it connects first: HOST:PORT, with commas
 * @param protocol SASL_SSL or SASL_PLAINTEXT
 * @param mechanism one of SCRAM
 * @param trusted the certificates that it trusts, as PEM text; empty if Java's own do
 * @param checksHost whether the broker's certificate has to name the host
 */
public record ClientLogin(
    String bootstrap,
    String protocol,
    String mechanism,
    String user,
    String password,
    Optional<String> trusted,
    boolean checksHost) {
  public boolean isTls() {
    return protocol.endsWith("SSL");
  }

  /** Settings for Kafka's clients and tools. The certificates are among them. */
  public String properties() {
    Map<String, String> settings = new LinkedHashMap<>();
    settings.put("bootstrap.servers", bootstrap);
    settings.put("security.protocol", protocol);
    settings.put("sasl.mechanism", mechanism);
    settings.put(
        "sasl.jaas.config",
        "org.apache.kafka.common.security.scram.ScramLoginModule required username=%s password=%s;"
            .formatted(quoted(user), quoted(password)));
    trusted.ifPresent(pem -> {
      settings.put("ssl.truststore.type", "PEM");
      settings.put(ClientTrust.KEY, pem.strip());
    });
    if (isTls() && !checksHost) {
      settings.put("ssl.endpoint.identification.algorithm", "");
    }
    return "# Whoever can read this file can log in as %s.%n".formatted(escaped(user))
        + settings.entrySet().stream()
            .map(each -> each.getKey() + "=" + escaped(each.getValue()) + "\n")
            .collect(Collectors.joining());
  }

  /**
   * Variables for programs that take their settings from the environment.
   *
   * @param certificates the file with the trusted certificates
   */
  public String environment(Path certificates) {
    Map<String, String> settings = new LinkedHashMap<>();
    settings.put("BOOTSTRAP_SERVERS", bootstrap);
    settings.put("SECURITY_PROTOCOL", protocol);
    settings.put("SASL_MECHANISM", mechanism);
    settings.put("SASL_USERNAME", user);
    settings.put("SASL_PASSWORD", password);
    if (trusted.isPresent()) {
      settings.put("SSL_CA_LOCATION", certificates.toAbsolutePath().normalize().toString());
    }
    if (isTls() && !checksHost) {
      settings.put("SSL_ENDPOINT_IDENTIFICATION_ALGORITHM", "none");
    }
    return settings.entrySet().stream()
        .map(each -> "KAFKA_" + each.getKey() + "=" + forShell(each.getValue()) + "\n")
        .collect(Collectors.joining());
  }

  /** Returns the text as a string of a JAAS configuration. */
  private static String quoted(String text) {
    return '"' + text.replace("\\", "\\\\").replace("\"", "\\\"") + '"';
  }

  /** Returns the text as a value of a properties file. Some programs read these as Latin-1. */
  static String escaped(String text) {
    var out = new StringBuilder();
    for (int i = 0; i < text.length(); i++) {
      char letter = text.charAt(i);
      switch (letter) {
        case '\\' -> out.append("\\\\");
        case '\n' -> out.append("\\n\\\n  ");
        default -> {
          if (letter < ' ' || letter > '~') {
            out.append("\\u%04x".formatted((int) letter));
          } else {
            out.append(letter);
          }
        }
      }
    }
    return out.toString();
  }

  /** Returns the text in quotes if a shell would read it otherwise without them. */
  private static String forShell(String text) {
    return text.matches("[\\w.,:/@%+=-]+") ? text : "'" + text.replace("'", "'\\''") + "'";
  }

  /** Does not show the password. */
  @Override
  public String toString() {
    return "ClientLogin(%s at %s)".formatted(user, bootstrap);
  }
}
