package io.dure.server.config;

import static io.dure.text.ProgramName.DURE;

import io.dure.config.ConfigException;
import io.dure.config.NodeKeys;
import io.dure.config.SaslKeys;
import io.dure.config.SecurityKeys;
import io.dure.config.TlsKeys;
import io.dure.pki.AdminFiles;
import io.dure.pki.ClusterCa;
import io.dure.pki.JoinToken;
import io.dure.pki.SecurityDirectory;
import io.dure.text.ErrorText;
import io.dure.text.TextInput;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Handles the settings {@code secure} and {@code join.token}, and derives the Kafka settings that
 * they imply. A secure node uses the certificates in its data directory.
 */
public final class SecureSettings {
  static final String TOKEN_VARIABLE = "DURE_JOIN_TOKEN";
  private static final String PROTOCOL = "SASL_SSL://";
  private static final List<String> NOT_ENCRYPTED = List.of("PLAINTEXT://", "SASL_PLAINTEXT://");

  /**
   * The principals that ACLs never restrict: the admin user, and the nodes, identified by their
   * certificates.
   */
  private static final String SUPER_USERS =
      "User:%s;User:%s".formatted(AdminFiles.ADMIN, ClusterCa.NODE_NAME);

  private static final List<String> CUSTOM_CERTIFICATE_PREFIXES =
      List.of("ssl.keystore.", "ssl.truststore.");

  private SecureSettings() {}

  /**
   * Returns the given settings, plus the implied ones if secure mode is requested or the data
   * directory is already secure.
   *
   * @param variables the environment variables
   */
  public static Map<String, String> complete(
      Map<String, String> given, Map<String, String> variables) throws ConfigException {
    var all = new HashMap<>(given);
    if (variables.containsKey(TOKEN_VARIABLE)) {
      all.putIfAbsent(SecurityKeys.JOIN_TOKEN.key(), variables.get(TOKEN_VARIABLE));
    }
    boolean hasToken = !all.getOrDefault(SecurityKeys.JOIN_TOKEN.key(), "").isBlank();
    boolean wanted = SecurityKeys.SECURE.read(all);
    SecurityDirectory directory = SecurityDirectory.in(Path.of(DataLocation.read(all)));
    if (!wanted && !hasToken && !directory.exists()) {
      return all;
    }
    rejectContradictions(all, directory, wanted, hasToken);
    all.put(SecurityKeys.SECURE.key(), "true");
    all.put(
        NodeKeys.LISTENERS.key(),
        secured(all.getOrDefault(NodeKeys.LISTENERS.key(), NodeKeys.LISTENERS.defaultValue())));
    all.putIfAbsent(SaslKeys.ENABLED_MECHANISMS.key(), "SCRAM-SHA-512,SCRAM-SHA-256,PLAIN");
    all.putIfAbsent(SecurityKeys.AUTHORIZER.key(), SecurityKeys.STANDARD_AUTHORIZER);
    all.merge(
        SecurityKeys.SUPER_USERS.key(),
        SUPER_USERS + (allowsPlaintext(all) ? ";User:ANONYMOUS" : ""),
        (own, more) -> own + ";" + more);
    all.put("ssl.keystore.type", "PEM");
    all.put("ssl.keystore.location", directory.nodeCertificate().toString());
    all.put("ssl.truststore.type", "PEM");
    all.put("ssl.truststore.location", directory.caCertificate().toString());
    // The CA signs certificates only for this cluster's nodes, whatever their addresses.
    all.put("ssl.endpoint.identification.algorithm", "");
    return all;
  }

  /**
   * Returns whether the cluster is migrating to secure mode. Until the migration ends,
   * unauthenticated plaintext clients keep their access.
   */
  private static boolean allowsPlaintext(Map<String, String> given) throws ConfigException {
    return TlsKeys.ALLOW_PLAINTEXT.read(given);
  }

  private static void rejectContradictions(
      Map<String, String> given, SecurityDirectory directory, boolean wanted, boolean hasToken)
      throws ConfigException {
    if (given.containsKey(SecurityKeys.SECURE.key()) && !wanted) {
      throw new ConfigException(
          "secure=%s is invalid: this broker %s; remove the setting"
              .formatted(
                  given.get(SecurityKeys.SECURE.key()),
                  directory.exists()
                      ? "has a data directory that was created in secure mode"
                      : "has a join token"));
    }
    if (given.containsKey(NodeKeys.JOIN.key()) && !hasToken && !directory.exists()) {
      throw new ConfigException(
          "--secure creates a new cluster; to join a secure cluster, use --token with the"
              + " token printed by "
              + DURE
              + " token on one of its brokers; to create one, remove --join or the setting join");
    }
    for (String key : given.keySet()) {
      if (CUSTOM_CERTIFICATE_PREFIXES.stream().anyMatch(key::startsWith)) {
        throw new ConfigException(
            ("%s cannot be used in secure mode: the broker generates its own certificates"
                    + " (%s); to use your own certificates, omit --secure and --token and see"
                    + " docs/secure/tls.md")
                .formatted(key, directory.nodeCertificate()));
      }
    }
  }

  /** Returns the listeners, with SASL_SSL added to those that specify no protocol. */
  private static String secured(String listeners) throws ConfigException {
    var secured = new ArrayList<String>();
    for (String each : listeners.split(",")) {
      String listener = each.strip();
      if (NOT_ENCRYPTED.stream().anyMatch(listener::startsWith)) {
        throw new ConfigException(
            ("listeners=%s is invalid: a secure broker accepts only encrypted connections; use"
                    + " HOST:PORT without a protocol")
                .formatted(listeners));
      }
      secured.add(listener.contains("://") ? listener : PROTOCOL + listener);
    }
    return String.join(",", secured);
  }

  /** Rejects a listener that {@code listener.security.protocol.map} leaves without TLS. */
  public static void requireTls(Config config) throws ConfigException {
    for (ListenerConfig listener : config.listeners()) {
      if (listener.tls().isEmpty()) {
        throw new ConfigException(
            ("listener %s uses %s, but a secure broker accepts only encrypted connections; map"
                    + " it to SASL_SSL in listener.security.protocol.map")
                .formatted(listener.name(), listener.protocol()));
      }
    }
  }

  /** Returns the join token, specified directly or as a file, or empty if none is configured. */
  public static Optional<JoinToken> token(Config config) throws ConfigException {
    String given =
        config.isGiven(SecurityKeys.JOIN_TOKEN) ? config.get(SecurityKeys.JOIN_TOKEN) : "";
    if (given.isEmpty()) {
      return Optional.empty();
    }
    Optional<JoinToken> token = JoinToken.read(given);
    if (token.isEmpty() && Files.isRegularFile(Path.of(given))) {
      try {
        token = JoinToken.read(TextInput.requireDecoded(TextInput.read(Path.of(given))));
      } catch (IOException e) {
        throw new ConfigException("cannot read the join token: " + ErrorText.of(e));
      }
    }
    if (token.isEmpty()) {
      throw new ConfigException(
          "the value of --token is neither a complete join token nor a file that contains"
              + " one; to get a token, run "
              + DURE
              + " token on a broker of the cluster");
    }
    return token;
  }
}
