package io.dure.server.config;

import static io.dure.base.ProgramName.DURE;

import io.dure.config.ConfigException;
import io.dure.config.NodeKeys;
import io.dure.config.SaslKeys;
import io.dure.config.SecurityKeys;
import io.dure.config.TlsKeys;
import io.dure.pki.AdminFiles;
import io.dure.pki.ClusterAuthority;
import io.dure.pki.JoinToken;
import io.dure.pki.SecurityFolder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The settings {@code secure} and {@code join.token}, and the settings of Kafka that follow from
 * them: a secure node uses the certificates in its data folder.
 */
public final class SecureSettings {
  static final String TOKEN_VARIABLE = "DURE_JOIN_TOKEN";
  private static final String PROTOCOL = "SASL_SSL://";
  private static final List<String> NOT_ENCRYPTED = List.of("PLAINTEXT://", "SASL_PLAINTEXT://");

  /** Whom access lists never restrict: the admin, and the nodes by their certificates. */
  private static final String SUPER_USERS =
      "User:%s;User:%s".formatted(AdminFiles.ADMIN, ClusterAuthority.NODE_NAME);

  private static final List<String> OWN_CERTIFICATES = List.of("ssl.keystore.", "ssl.truststore.");

  private SecureSettings() {}

  /**
   * Returns the settings as given, and those that follow from them if the node is to be secure, or
   * is so by its data folder.
   *
   * @param variables of the environment
   */
  public static Map<String, String> complete(
      Map<String, String> given, Map<String, String> variables) throws ConfigException {
    var all = new HashMap<>(given);
    if (variables.containsKey(TOKEN_VARIABLE)) {
      all.putIfAbsent(SecurityKeys.JOIN_TOKEN.key(), variables.get(TOKEN_VARIABLE));
    }
    boolean hasToken = !all.getOrDefault(SecurityKeys.JOIN_TOKEN.key(), "").isBlank();
    boolean wanted = SecurityKeys.SECURE.read(all);
    SecurityFolder folder = SecurityFolder.in(Path.of(DataLocation.read(all)));
    if (!wanted && !hasToken && !folder.exists()) {
      return all;
    }
    refuseContradictions(all, folder, wanted, hasToken);
    all.put(SecurityKeys.SECURE.key(), "true");
    all.put(
        NodeKeys.LISTENERS.key(),
        secured(all.getOrDefault(NodeKeys.LISTENERS.key(), NodeKeys.LISTENERS.defaultValue())));
    all.putIfAbsent(SaslKeys.ENABLED_MECHANISMS.key(), "SCRAM-SHA-512,SCRAM-SHA-256,PLAIN");
    all.putIfAbsent(SecurityKeys.AUTHORIZER.key(), SecurityKeys.STANDARD_AUTHORIZER);
    all.merge(
        SecurityKeys.SUPER_USERS.key(),
        SUPER_USERS + (isOpenToo(all) ? ";User:ANONYMOUS" : ""),
        (own, more) -> own + ";" + more);
    all.put("ssl.keystore.type", "PEM");
    all.put("ssl.keystore.location", folder.nodeCertificate().toString());
    all.put("ssl.truststore.type", "PEM");
    all.put("ssl.truststore.location", folder.authorityCertificate().toString());
    // The authority signs certificates of this cluster's nodes only, whatever their addresses.
    all.put("ssl.endpoint.identification.algorithm", "");
    return all;
  }

  /**
   * Whether a cluster is on its way from open to secure: until that ends, who neither encrypts nor
   * logs in goes on as before.
   */
  private static boolean isOpenToo(Map<String, String> given) throws ConfigException {
    return TlsKeys.ALLOW_PLAINTEXT.read(given);
  }

  private static void refuseContradictions(
      Map<String, String> given, SecurityFolder folder, boolean wanted, boolean hasToken)
      throws ConfigException {
    if (given.containsKey(SecurityKeys.SECURE.key()) && !wanted) {
      throw new ConfigException(
          "secure=%s is refused: this node %s; leave it out"
              .formatted(
                  given.get(SecurityKeys.SECURE.key()),
                  folder.exists() ? "is secure by its data folder" : "has a join token"));
    }
    if (given.containsKey(NodeKeys.JOIN.key()) && !hasToken && !folder.exists()) {
      throw new ConfigException(
          "--secure makes a new cluster; to join a secure one give its token instead: --token,"
              + " printed by "
              + DURE
              + " token on a node of that cluster");
    }
    for (String key : given.keySet()) {
      if (OWN_CERTIFICATES.stream().anyMatch(key::startsWith)) {
        throw new ConfigException(
            "%s is refused: a secure node makes its certificates itself (%s); for certificates of your own leave out --secure and --token, and see docs/security.md"
                .formatted(key, folder.nodeCertificate()));
      }
    }
  }

  /** The same listeners; those without a protocol get one with TLS and logins. */
  private static String secured(String listeners) throws ConfigException {
    var secured = new ArrayList<String>();
    for (String each : listeners.split(",")) {
      String listener = each.strip();
      if (NOT_ENCRYPTED.stream().anyMatch(listener::startsWith)) {
        throw new ConfigException(
            "listeners=%s is refused: a secure node takes encrypted connections only; write HOST:PORT"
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
            "listener %s uses %s, but a secure node takes encrypted connections only; map it to SASL_SSL in listener.security.protocol.map"
                .formatted(listener.name(), listener.protocol()));
      }
    }
  }

  /** The token that was given, itself or in a file; empty if there is none. */
  public static Optional<JoinToken> token(Config config) throws ConfigException {
    String given =
        config.isGiven(SecurityKeys.JOIN_TOKEN) ? config.get(SecurityKeys.JOIN_TOKEN) : "";
    if (given.isEmpty()) {
      return Optional.empty();
    }
    Optional<JoinToken> token = JoinToken.read(given);
    if (token.isEmpty() && Files.isRegularFile(Path.of(given))) {
      try {
        token = JoinToken.read(Files.readString(Path.of(given)));
      } catch (IOException e) {
        throw new ConfigException("cannot read the join token: " + e);
      }
    }
    if (token.isEmpty()) {
      throw new ConfigException(
          "what --token gives is neither a whole join token nor a file with one; "
              + DURE
              + " token"
              + " prints one on a node of the cluster");
    }
    return token;
  }
}
