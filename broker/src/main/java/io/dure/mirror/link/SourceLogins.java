package io.dure.mirror.link;

import io.dure.client.JaasEntry;
import io.dure.text.PrintableText;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;

/** Reads the SASL settings of a mirror's source. No message contains a value. */
final class SourceLogins {
  private static final String MECHANISM = "sasl.mechanism";
  private static final String JAAS = "sasl.jaas.config";
  private static final String TOKEN_URL = "sasl.oauthbearer.token.endpoint.url";
  private static final String CLIENT_ID = "sasl.oauthbearer.client.credentials.client.id";
  private static final String CLIENT_SECRET = "sasl.oauthbearer.client.credentials.client.secret";
  private static final String SCOPE = "sasl.oauthbearer.scope";
  private static final String URL_ENCODE = "sasl.oauthbearer.header.urlencode";
  static final Set<String> KEYS =
      Set.of(MECHANISM, JAAS, TOKEN_URL, CLIENT_ID, CLIENT_SECRET, SCOPE, URL_ENCODE);

  private static final String PACKAGE = "org.apache.kafka.common.security.";
  private static final Map<String, String> MODULES =
      Map.of(
          "PLAIN", PACKAGE + "plain.PlainLoginModule",
          "SCRAM-SHA-256", PACKAGE + "scram.ScramLoginModule",
          "SCRAM-SHA-512", PACKAGE + "scram.ScramLoginModule",
          "OAUTHBEARER", PACKAGE + "oauthbearer.OAuthBearerLoginModule");
  private static final String EXTENSION = "extension_";
  private static final Pattern URL = Pattern.compile("(?i)https?://[\\w.:\\[\\]-]++([/?][!-~]*+)?");

  private SourceLogins() {}

  /** Returns the reason for which {@link #read} must not be called, if there is one. */
  static Optional<String> rejection(Map<String, String> settings) {
    String module = MODULES.get(mechanism(settings));
    if (module == null) {
      return Optional.of(
          MECHANISM + " must be PLAIN, SCRAM-SHA-256, SCRAM-SHA-512 or OAUTHBEARER.");
    }
    if (settings.containsKey(JAAS)
        && jaas(settings).filter(it -> it.module().equals(module)).isEmpty()) {
      return Optional.of(
          ("%s must have the format %s required NAME=\"VALUE\" ...; with this login module,"
                  + " double quotes around each value, and a trailing semicolon.")
              .formatted(JAAS, module));
    }
    Set<String> options = options(settings).keySet();
    return switch (read(settings)) {
      case SourceLogin.Password login -> rejection(login, options);
      case SourceLogin.OAuth login -> rejection(login, options);
    };
  }

  private static Optional<String> rejection(SourceLogin.Password login, Set<String> options) {
    if (!Set.of("username", "password", "tokenauth").containsAll(options)) {
      return Optional.of(JAAS + " supports only the options username, password and tokenauth.");
    }
    return login.user().isEmpty() || login.password().isEmpty()
        ? Optional.of(JAAS + " must specify a username and a password.")
        : Optional.empty();
  }

  private static Optional<String> rejection(SourceLogin.OAuth login, Set<String> options) {
    if (!options.stream()
        .allMatch(it -> it.matches("clientId|clientSecret|scope|extension_[A-Za-z]+"))) {
      return Optional.of(
          JAAS + " supports only the options clientId, clientSecret, scope and extension_NAME.");
    }
    if (!login.extensions().values().stream().allMatch(PrintableText::isPrintable)) {
      return Optional.of("The extensions in " + JAAS + " must not contain control characters.");
    }
    if (!URL.matcher(login.tokenUrl()).matches()) {
      return Optional.of(TOKEN_URL + " must be an https or http URL without a user name.");
    }
    return login.clientId().isEmpty() || login.clientSecret().isEmpty()
        ? Optional.of("OAUTHBEARER requires %s and %s.".formatted(CLIENT_ID, CLIENT_SECRET))
        : Optional.empty();
  }

  static SourceLogin read(Map<String, String> settings) {
    Map<String, String> options = options(settings);
    if (!mechanism(settings).equals("OAUTHBEARER")) {
      return new SourceLogin.Password(
          mechanism(settings),
          options.getOrDefault("username", ""),
          options.getOrDefault("password", ""),
          Boolean.parseBoolean(options.get("tokenauth")));
    }
    var extensions = new TreeMap<String, String>();
    options.forEach((name, value) -> {
      if (name.startsWith(EXTENSION)) {
        extensions.put(name.substring(EXTENSION.length()), value);
      }
    });
    return new SourceLogin.OAuth(
        settings.getOrDefault(TOKEN_URL, "").strip(),
        settings.getOrDefault(CLIENT_ID, options.getOrDefault("clientId", "")).strip(),
        settings.getOrDefault(CLIENT_SECRET, options.getOrDefault("clientSecret", "")).strip(),
        settings.getOrDefault(SCOPE, options.getOrDefault("scope", "")).strip(),
        Boolean.parseBoolean(settings.getOrDefault(URL_ENCODE, "").strip()),
        extensions);
  }

  private static String mechanism(Map<String, String> settings) {
    return settings.getOrDefault(MECHANISM, "").strip().toUpperCase(Locale.ROOT);
  }

  private static Optional<JaasEntry> jaas(Map<String, String> settings) {
    return JaasEntry.parse(settings.getOrDefault(JAAS, ""));
  }

  private static Map<String, String> options(Map<String, String> settings) {
    return jaas(settings).map(JaasEntry::options).orElse(Map.of());
  }
}
