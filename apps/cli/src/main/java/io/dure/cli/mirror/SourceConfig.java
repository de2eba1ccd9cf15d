package io.dure.cli.mirror;

import io.dure.cli.client.ClientSettings;
import io.dure.cli.client.PemStores;
import io.dure.cli.terminal.CommandException;
import io.dure.cli.terminal.Plural;
import io.dure.client.ClientTls;
import io.dure.client.JaasEntry;
import io.dure.config.ConfigException;
import io.dure.text.Bytes;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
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
  private static final String JAAS = JaasEntry.KEY;
  private static final String JAAS_OPTIONS =
      "username|password|tokenauth|clientId|clientSecret|scope|extension_.*";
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
  private static final Pattern SETTING_NAME =
      Pattern.compile("acks|retries|[a-z]+(\\.[a-z0-9]+)+( in " + JAAS + ")?");

  static SourceConfig read(Path file, Map<String, String> variables) {
    try {
      return of(ClientSettings.read(file.toString(), variables));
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
    settings.put(PROTOCOL, protocol);
    if (protocol.startsWith("SASL_")) {
      rest.values().removeIf(OAUTH_CLASS.asMatchPredicate());
      takeLogin(rest, settings);
    }
    if (protocol.endsWith("SSL")) {
      rejectClasses(file, TLS_CLASSES);
      settings.putAll(take(rest, TLS_OPTIONS::contains));
      settings.putAll(
          PemStores.inline(
              take(rest, key -> key.matches(ClientTls.STORE_KEYS)), "--source-config"));
    }
    if (settings.values().stream().mapToInt(String::length).sum() > MAX_BYTES) {
      throw new ConfigException(
          "the certificates exceed %s; use a trust store with only the source's CA, or none if that is a public CA"
              .formatted(Bytes.text(MAX_BYTES)));
    }
    rest.entrySet().removeIf(it -> it.getValue().isEmpty());
    return new SourceConfig(bootstrap, settings, List.copyOf(rest.keySet()));
  }

  private static Map<String, String> take(Map<String, String> from, Predicate<String> keys) {
    Map<String, String> taken = new TreeMap<>(from);
    taken.keySet().removeIf(keys.negate());
    from.keySet().removeIf(keys);
    return taken;
  }

  /** Rejects what the brokers would not see or could not explain. They validate the rest. */
  private static void takeLogin(Map<String, String> file, Map<String, String> settings)
      throws ConfigException {
    String mechanism = file.getOrDefault(MECHANISM, "GSSAPI");
    if (mechanism.equals("GSSAPI")) {
      throw new ConfigException(
          "mirrors do not support Kerberos; use a listener of the source with PLAIN, SCRAM, OAUTHBEARER or client certificates");
    }
    rejectClasses(file, SASL_CLASSES);
    settings.putAll(take(file, MECHANISM::equals));
    if (mechanism.equals("OAUTHBEARER")) {
      settings.putAll(take(file, OAUTH_OPTIONS::contains));
    }
    Optional<JaasEntry> entry = Optional.ofNullable(file.remove(JAAS)).flatMap(JaasEntry::parse);
    if (entry.isPresent()) {
      // The metadata stores only the mechanism's module and the options that it uses.
      var options = new TreeMap<>(entry.get().options());
      String module =
          entry.get().isFor(mechanism) ? JaasEntry.moduleOf(mechanism) : entry.get().module();
      settings.put(
          JAAS, new JaasEntry(module, take(options, key -> key.matches(JAAS_OPTIONS))).text());
      // Kafka's client would use these for the OAuth token endpoint.
      take(options, key -> key.startsWith("ssl."))
          .forEach((key, value) -> file.put(key + " in " + JAAS, value));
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
