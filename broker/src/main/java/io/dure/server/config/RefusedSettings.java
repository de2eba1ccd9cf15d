package io.dure.server.config;

import io.dure.config.SecurityKeys;
import io.dure.config.Settings;
import io.dure.config.TlsKeys;
import io.dure.server.config.KafkaListeners.Listener;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Settings that would protect the cluster and have no effect beside the others that are given. A
 * node does not start with them, as its operator would rely on them.
 */
final class RefusedSettings {
  /** Prefixes of settings for authentication, authorization and encryption. */
  private static final List<String> SECURITY =
      List.of(
          "ssl.",
          "sasl.",
          "security.",
          "authorizer.",
          "super.users",
          "principal.builder.",
          "delegation.token.",
          "connections.max.reauth.ms",
          "create.topic.policy.",
          "alter.config.policy.");

  /** Prefixes of security settings that select no protection, or concern other connections. */
  private static final List<String> HARMLESS =
      List.of(
          "ssl.secure.random.implementation",
          "ssl.keymanager.algorithm",
          "ssl.trustmanager.algorithm",
          "ssl.allow.dn.changes",
          "ssl.allow.san.changes",
          "sasl.kerberos.",
          "zookeeper.",
          "confluent.metrics.reporter.");

  /** Prefixes of settings for the client's side of a login. */
  private static final List<String> OF_CLIENTS =
      List.of(
          "sasl.login.",
          "sasl.client.",
          "sasl.oauthbearer.token.endpoint.url",
          "sasl.oauthbearer.client.credentials.");

  private static final String PROTOCOL = "security.protocol";
  private static final String MECHANISM = "sasl.mechanism";

  /** The prefixes {@code listener.name.NAME.} and {@code MECHANISM.}, and the setting itself. */
  private static final Pattern PARTS =
      Pattern.compile(
          "(?:listener\\.name\\.([^.]+)\\.)?((?:plain|scram-sha-\\d+|oauthbearer|gssapi)\\.)?(.*)",
          Pattern.DOTALL);

  private static final String COMMAND_LINE =
      "listeners=%1$s://HOST:PORT or, where the command line names the address, --listen"
          + " %1$s://HOST:PORT";

  /**
   * @param listener empty if the key is for all listeners
   */
  private record Key(String listener, boolean hasMechanism, String setting) {
    static Key of(String key) {
      Matcher parts = PARTS.matcher(key);
      return parts.matches()
          ? new Key(
              parts.group(1) == null ? "" : parts.group(1), parts.group(2) != null, parts.group(3))
          : new Key("", false, key);
    }
  }

  private final List<Listener> listeners;

  RefusedSettings(List<Listener> listeners) {
    this.listeners = listeners;
  }

  /** Whether the node must not start with this setting, which no listener has read. */
  boolean has(String name, String value) {
    Key key = Key.of(name);
    String setting = key.setting();
    if (HARMLESS.stream().anyMatch(setting::startsWith)) {
      return false;
    }
    // A client's setting misleads only if it suggests protection that no listener has.
    if (setting.equals(PROTOCOL)) {
      return !value.equalsIgnoreCase("PLAINTEXT")
          && concerned(key).stream().noneMatch(each -> each.protocol().name().equals(value));
    }
    if (isForClients(name)) {
      return !hasLogins(key);
    }
    return SECURITY.stream().anyMatch(setting::startsWith)
        || setting.contains(".sasl.")
        || (!key.listener().isEmpty() && setting.contains(".ssl."));
  }

  static boolean isForClients(String name) {
    String setting = Key.of(name).setting();
    return Set.of(PROTOCOL, MECHANISM).contains(setting)
        || OF_CLIENTS.stream().anyMatch(setting::startsWith);
  }

  private List<Listener> concerned(Key key) {
    return listeners.stream()
        .filter(each -> key.listener().isEmpty() || each.name().equalsIgnoreCase(key.listener()))
        .toList();
  }

  private boolean hasLogins(Key key) {
    return concerned(key).stream().anyMatch(each -> each.protocol().hasLogins());
  }

  /** Returns why a node does not start with these settings, and what each needs. */
  String refusal(List<String> keys) {
    return "refused, as it would have no effect: %s. %s. To start without what they are for, leave these settings out"
        .formatted(
            String.join(", ", keys),
            keys.stream()
                .map(Key::of)
                .map(this::need)
                .distinct()
                .collect(Collectors.joining(". ")));
  }

  private String need(Key key) {
    String setting = key.setting();
    if (concerned(key).isEmpty()) {
      return "There is no listener %s; the listeners are %s"
          .formatted(
              key.listener().toUpperCase(Locale.ROOT),
              listeners.stream().map(Listener::name).collect(Collectors.joining(", ")));
    }
    if (!key.listener().equals(key.listener().toLowerCase(Locale.ROOT))) {
      return "A listener's name is written in lower case in the name of a setting";
    }
    if (setting.equals(PROTOCOL)) {
      return "This is a client's setting; a broker takes its protocols from listeners and"
          + " listener.security.protocol.map, and no listener has this one";
    }
    if (setting.equals("sasl.jaas.config") && !key.hasMechanism()) {
      return "Users are given for each mechanism, as listener.name.NAME.MECHANISM.sasl.jaas.config";
    }
    if (setting.endsWith(".class") || setting.endsWith(".class.name")) {
      return setting.startsWith("authorizer.")
          ? "The only authorizer is " + SecurityKeys.STANDARD_AUTHORIZER
          : "Classes of one's own are not loaded";
    }
    if (setting.startsWith("ssl.")) {
      return tlsNeed(key);
    }
    if (setting.contains("sasl.") || setting.startsWith("connections.max.reauth")) {
      return loginNeed(key);
    }
    if (setting.startsWith("super.users")) {
      return "Access lists need authorizer.class.name=" + SecurityKeys.STANDARD_AUTHORIZER;
    }
    return unsupported(key);
  }

  private String tlsNeed(Key key) {
    if (concerned(key).stream().noneMatch(each -> each.protocol().hasTls())) {
      return "TLS needs " + COMMAND_LINE.formatted("SSL");
    }
    return key.setting().equals(TlsKeys.CLIENT_AUTH.key())
        ? "A SASL_SSL listener requests certificates only with listener.name.NAME.ssl.client.auth"
        : unsupported(key);
  }

  private String loginNeed(Key key) {
    if (!hasLogins(key)) {
      return "Logins need "
          + COMMAND_LINE.formatted("SASL_SSL")
          + ", and their mechanism in sasl.enabled.mechanisms";
    }
    boolean supported =
        Settings.STARTUP.stream().anyMatch(each -> each.key().equals(key.setting()));
    return supported
        ? "The mechanism that the setting is for must be in sasl.enabled.mechanisms"
        : unsupported(key);
  }

  private static String unsupported(Key key) {
    return key.setting()
        + " is not supported"
        + UnusedSettings.similar(key.setting())
            .map(name -> " (did you mean " + name + "?)")
            .orElse("");
  }
}
