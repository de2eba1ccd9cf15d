package io.dure.cli.mirror;

import io.dure.cli.client.PemStores;
import io.dure.cli.terminal.Bytes;
import io.dure.cli.terminal.CommandException;
import io.dure.cli.terminal.Plural;
import io.dure.config.ConfigException;
import io.dure.config.file.SettingValues;
import io.dure.config.file.SettingsFile;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The settings of a Kafka client file that a mirror uses to connect to its source. Key stores and
 * trust stores are inlined, because the brokers do not have the files. Messages never contain a
 * value from the file.
 *
 * @param settings the settings for the brokers, which are secrets
 * @param ignored the keys of the file that have no effect on a mirror
 */
record SourceConfig(
    Optional<String> bootstrap, Map<String, String> settings, List<String> ignored) {
  static final SourceConfig NONE = new SourceConfig(Optional.empty(), Map.of(), List.of());
  static final String PROTOCOL = "security.protocol";

  private static final String BOOTSTRAP = "bootstrap.servers";
  private static final String MECHANISM = "sasl.mechanism";
  private static final String JAAS = "sasl.jaas.config";
  private static final List<String> PROTOCOLS =
      List.of("PLAINTEXT", "SSL", "SASL_PLAINTEXT", "SASL_SSL");
  private static final String OAUTH_SECRET = "sasl.oauthbearer.client.credentials.client.secret";

  private static final Set<String> OAUTH_OPTIONS =
      Set.of(
          OAUTH_SECRET,
          "sasl.oauthbearer.client.credentials.client.id",
          "sasl.oauthbearer.token.endpoint.url",
          "sasl.oauthbearer.scope",
          "sasl.oauthbearer.header.urlencode");

  /** Kafka's classes for the client credentials grant, which brokers implement themselves. */
  private static final Pattern OAUTH_CLASS =
      Pattern.compile(
          "org\\.apache\\.kafka\\.common\\.security\\.oauthbearer\\.(secured\\.)?"
              + "(OAuthBearerLoginCallbackHandler|DefaultJwtRetriever|ClientCredentialsJwtRetriever)");

  private static final Set<String> TLS_OPTIONS =
      Set.of(
          "ssl.endpoint.identification.algorithm",
          "ssl.protocol",
          "ssl.enabled.protocols",
          "ssl.cipher.suites");

  private static final Set<String> STORES =
      Set.of(
          "ssl.truststore.type",
          "ssl.truststore.location",
          "ssl.truststore.password",
          "ssl.truststore.certificates",
          "ssl.keystore.type",
          "ssl.keystore.location",
          "ssl.keystore.password",
          "ssl.keystore.key",
          "ssl.keystore.certificate.chain",
          "ssl.key.password");

  private static final List<String> SASL_CLASSES =
      List.of(
          "sasl.login.class",
          "sasl.login.callback.handler.class",
          "sasl.client.callback.handler.class",
          "sasl.oauthbearer.jwt.retriever.class");
  private static final List<String> TLS_CLASSES =
      List.of("ssl.engine.factory.class", "security.providers");

  /** Leaves room for the other fields of a request, whose limit is 64 KiB. */
  private static final int MAX_BYTES = 48 << 10;

  /**
   * Other keys are not shown, because a line that lacks its backslash turns a secret into a key.
   */
  private static final Pattern SETTING_NAME = Pattern.compile("acks|retries|[a-z]+(\\.[a-z0-9]+)+");

  static SourceConfig read(Path file, Map<String, String> variables) {
    try {
      return of(SettingValues.resolve(SettingsFile.read(file.toString()), variables));
    } catch (ConfigException e) {
      throw new CommandException(
          "cannot use --source-config %s: %s".formatted(file, e.getMessage()));
    }
  }

  private static SourceConfig of(Map<String, String> file) throws ConfigException {
    Map<String, String> rest = new TreeMap<>(file);
    Map<String, String> settings = new TreeMap<>();
    Optional<String> bootstrap =
        Optional.ofNullable(rest.remove(BOOTSTRAP)).filter(it -> !it.isEmpty());
    String protocol = Objects.requireNonNullElse(rest.remove(PROTOCOL), "PLAINTEXT");
    if (!PROTOCOLS.contains(protocol)) {
      throw new ConfigException(PROTOCOL + " must be one of " + String.join(", ", PROTOCOLS));
    }
    settings.put(PROTOCOL, protocol);
    if (protocol.startsWith("SASL_")) {
      rest.values().removeIf(OAUTH_CLASS.asMatchPredicate());
      checkLogin(rest);
      if (rest.getOrDefault(MECHANISM, "").equals("OAUTHBEARER")) {
        settings.putAll(take(rest, OAUTH_OPTIONS));
      }
      settings.putAll(take(rest, Set.of(MECHANISM, JAAS)));
    }
    if (protocol.endsWith("SSL")) {
      rejectClasses(file, TLS_CLASSES);
      settings.putAll(take(rest, TLS_OPTIONS));
      Map<String, String> stores = take(rest, STORES);
      stores.values().removeIf(String::isEmpty);
      stores.replaceAll(
          (key, value) -> key.endsWith(".type") ? value.toUpperCase(Locale.ROOT) : value);
      settings.putAll(PemStores.inline(stores, "--source-config"));
    }
    if (settings.values().stream().mapToInt(String::length).sum() > MAX_BYTES) {
      throw new ConfigException(
          "the certificates exceed %s; use a trust store with only the source's CA, or none if that is a public CA"
              .formatted(Bytes.text(MAX_BYTES)));
    }
    rest.entrySet().removeIf(it -> it.getValue().isEmpty());
    return new SourceConfig(bootstrap, settings, List.copyOf(rest.keySet()));
  }

  private static Map<String, String> take(Map<String, String> from, Set<String> keys) {
    Map<String, String> taken = new TreeMap<>(from);
    taken.keySet().retainAll(keys);
    from.keySet().removeAll(keys);
    return taken;
  }

  /** Rejects what the brokers would not see or could not explain. They validate the rest. */
  private static void checkLogin(Map<String, String> file) throws ConfigException {
    String jaas = file.getOrDefault(JAAS, "");
    if (file.getOrDefault(MECHANISM, "").equals("GSSAPI")
        || jaas.startsWith("com.sun.security.auth.module.Krb5")) {
      throw new ConfigException(
          "mirrors do not support Kerberos; use a listener of the source with PLAIN, SCRAM, OAUTHBEARER or client certificates");
    }
    rejectClasses(file, SASL_CLASSES);
    if (!jaas.isEmpty() && !jaas.endsWith(";")) {
      throw new ConfigException(
          JAAS
              + " must end with a semicolon, and a line that is continued must end with a backslash");
    }
  }

  private static void rejectClasses(Map<String, String> file, List<String> keys)
      throws ConfigException {
    for (String key : keys) {
      if (!file.getOrDefault(key, "").isEmpty()) {
        throw new ConfigException(
            key
                + " is not supported, because brokers load no classes for a mirror; use a password, OAuth client credentials or a client certificate");
      }
    }
  }

  boolean hasCredentials() {
    return Stream.of(JAAS, OAUTH_SECRET, "ssl.keystore.key").anyMatch(settings::containsKey);
  }

  /** Describes the ignored settings, if there are any. */
  Optional<String> note() {
    if (ignored.isEmpty()) {
      return Optional.empty();
    }
    List<String> names =
        new ArrayList<>(ignored.stream().filter(SETTING_NAME.asMatchPredicate()).toList());
    if (names.size() < ignored.size()) {
      names.add(Plural.count(ignored.size() - names.size(), "unrecognized line"));
    }
    return Optional.of(
        "ignored in --source-config, because a mirror with %s=%s does not use them: %s"
            .formatted(PROTOCOL, settings.get(PROTOCOL), String.join(", ", names)));
  }

  @Override
  public String toString() {
    return "SourceConfig" + settings.keySet();
  }
}
