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
  private static final String JAAS = JaasEntry.KEY;
  private static final String TOKEN_URL = "sasl.oauthbearer.token.endpoint.url";
  private static final String CLIENT_ID = "sasl.oauthbearer.client.credentials.client.id";
  private static final String CLIENT_SECRET = "sasl.oauthbearer.client.credentials.client.secret";
  private static final String SCOPE = "sasl.oauthbearer.scope";
  private static final String URL_ENCODE = "sasl.oauthbearer.header.urlencode";
  static final Set<String> KEYS =
      Set.of(MECHANISM, JAAS, TOKEN_URL, CLIENT_ID, CLIENT_SECRET, SCOPE, URL_ENCODE);

  private static final String EXTENSION = "extension_";
  private static final Pattern URL = Pattern.compile("(?i)https?://[\\w.:\\[\\]-]++([/?][!-~]*+)?");

  private SourceLogins() {}

  /** Returns the reason for which {@link #read} must not be called, if there is one. */
  static Optional<String> rejection(Map<String, String> settings) {
    String mechanism = mechanism(settings);
    if (!mechanism.matches("PLAIN|SCRAM-SHA-(256|512)|OAUTHBEARER")) {
      return Optional.of(
          MECHANISM + " must be PLAIN, SCRAM-SHA-256, SCRAM-SHA-512 or OAUTHBEARER.");
    }
    if (settings.containsKey(JAAS) && jaas(settings).filter(it -> it.isFor(mechanism)).isEmpty()) {
      return Optional.of(JaasEntry.advice(JAAS, mechanism) + ".");
    }
    return switch (read(settings)) {
      case SourceLogin.Password login ->
          login.user().isEmpty() || login.password().isEmpty()
              ? Optional.of(JAAS + " must specify a username and a password.")
              : Optional.empty();
      case SourceLogin.OAuth login -> rejection(login);
    };
  }

  private static Optional<String> rejection(SourceLogin.OAuth login) {
    if (!login.extensions().keySet().stream().allMatch(name -> name.matches("[A-Za-z]+"))) {
      return Optional.of("The names of the extensions in " + JAAS + " must consist of letters.");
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
    Map<String, String> options = jaas(settings).map(JaasEntry::options).orElse(Map.of());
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
}
