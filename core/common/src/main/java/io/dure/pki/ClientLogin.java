package io.dure.pki;

import io.dure.client.JaasEntry;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * The settings that a client needs to authenticate as a user, formatted for its configuration
 * files.
 *
 * @param bootstrap the bootstrap servers, as a comma-separated list of HOST:PORT
 * @param protocol SASL_SSL or SASL_PLAINTEXT
 * @param mechanism a SCRAM mechanism or PLAIN
 * @param trusted the trusted certificates, as PEM text; empty to use the JVM's default trust store
 * @param checksHost whether the broker's certificate must match the host name
 * @param supportsPlain whether the listener also supports the PLAIN mechanism
 */
public record ClientLogin(
    String bootstrap,
    String protocol,
    String mechanism,
    String user,
    String password,
    Optional<String> trusted,
    boolean checksHost,
    boolean supportsPlain) {
  public boolean isTls() {
    return protocol.endsWith("SSL");
  }

  /** Returns the properties for Kafka's clients and tools, including the certificates. */
  public String properties() {
    Map<String, String> settings = new LinkedHashMap<>();
    settings.put("bootstrap.servers", bootstrap);
    settings.put("security.protocol", protocol);
    settings.put("sasl.mechanism", mechanism);
    Map<String, String> login = new LinkedHashMap<>(Map.of("username", user));
    login.put("password", password);
    settings.put(JaasEntry.KEY, new JaasEntry(JaasEntry.moduleOf(mechanism), login).text());
    trusted.ifPresent(pem -> {
      settings.put("ssl.truststore.type", "PEM");
      settings.put(ClientTrust.KEY, pem.strip());
    });
    if (isTls() && !checksHost) {
      settings.put("ssl.endpoint.identification.algorithm", "");
    }
    return "# Anyone who can read this file can authenticate as %s.%n".formatted(escaped(user))
        + settings.entrySet().stream()
            .map(each -> each.getKey() + "=" + escaped(each.getValue()) + "\n")
            .collect(Collectors.joining());
  }

  /**
   * Returns the variables for programs that read their settings from the environment.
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

  /** Escapes the text as a value in a properties file, which some programs read as Latin-1. */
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

  /** Quotes the text if a shell would otherwise interpret it. */
  private static String forShell(String text) {
    return text.matches("[\\w.,:/@%+=-]+") ? text : "'" + text.replace("'", "'\\''") + "'";
  }

  /** Omits the password. */
  @Override
  public String toString() {
    return "ClientLogin(%s at %s)".formatted(user, bootstrap);
  }
}
