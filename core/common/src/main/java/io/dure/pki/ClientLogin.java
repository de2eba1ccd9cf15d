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
 * @param registry the comma-separated URLs of the built-in schema registry, if a broker serves it
 */
public record ClientLogin(
    String bootstrap,
    String protocol,
    String mechanism,
    String user,
    String password,
    Optional<String> trusted,
    boolean checksHost,
    boolean supportsPlain,
    Optional<String> registry) {
  /** The prefix of the settings of Confluent's serializers. */
  static final String REGISTRY = "schema.registry.";

  public ClientLogin {
    // HTTP's Basic scheme cannot represent such a name.
    registry = registry.filter(_ -> !user.contains(":"));
  }

  /** Creates a login without a registry. */
  public ClientLogin(
      String bootstrap,
      String protocol,
      String mechanism,
      String user,
      String password,
      Optional<String> trusted,
      boolean checksHost,
      boolean supportsPlain) {
    this(
        bootstrap,
        protocol,
        mechanism,
        user,
        password,
        trusted,
        checksHost,
        supportsPlain,
        Optional.empty());
  }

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
    putTls(settings, "");
    registry.ifPresent(urls -> {
      settings.put(REGISTRY + "url", urls);
      // While the two are equal, Dure's commands read schemas through the brokers' port.
      settings.put(REGISTRY + "builtin.url", urls);
      settings.put("basic.auth.credentials.source", "USER_INFO");
      settings.put("basic.auth.user.info", user + ":" + password);
    });
    if (hasHttpsRegistry()) {
      putTls(settings, REGISTRY);
    }
    return "# Anyone who can read this file can authenticate as %s.%n".formatted(escaped(user))
        + settings.entrySet().stream()
            .map(each -> each.getKey() + "=" + escaped(each.getValue()) + "\n")
            .collect(Collectors.joining());
  }

  private boolean hasHttpsRegistry() {
    return registry.filter(urls -> urls.contains("https:")).isPresent();
  }

  private void putTls(Map<String, String> settings, String prefix) {
    trusted.ifPresent(pem -> {
      settings.put(prefix + "ssl.truststore.type", "PEM");
      settings.put(prefix + ClientTrust.KEY, pem.strip());
    });
    if (isTls() && !checksHost) {
      settings.put(prefix + "ssl.endpoint.identification.algorithm", "");
    }
  }

  /**
   * Returns the variables for programs that read their settings from the environment.
   *
   * @param certificates the file with the trusted certificates
   */
  public String environment(Path certificates) {
    Map<String, String> settings = new LinkedHashMap<>();
    settings.put("KAFKA_BOOTSTRAP_SERVERS", bootstrap);
    settings.put("KAFKA_SECURITY_PROTOCOL", protocol);
    settings.put("KAFKA_SASL_MECHANISM", mechanism);
    settings.put("KAFKA_SASL_USERNAME", user);
    settings.put("KAFKA_SASL_PASSWORD", password);
    if (trusted.isPresent()) {
      settings.put("KAFKA_SSL_CA_LOCATION", certificates.toAbsolutePath().normalize().toString());
    }
    if (isTls() && !checksHost) {
      settings.put("KAFKA_SSL_ENDPOINT_IDENTIFICATION_ALGORITHM", "none");
    }
    registry.ifPresent(urls -> {
      settings.put("SCHEMA_REGISTRY_URL", urls);
      settings.put("SCHEMA_REGISTRY_BASIC_AUTH_USER_INFO", user + ":" + password);
    });
    if (hasHttpsRegistry() && trusted.isPresent()) {
      settings.put(
          "SCHEMA_REGISTRY_SSL_CA_LOCATION", certificates.toAbsolutePath().normalize().toString());
    }
    return settings.entrySet().stream()
        .map(each -> each.getKey() + "=" + forShell(each.getValue()) + "\n")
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
