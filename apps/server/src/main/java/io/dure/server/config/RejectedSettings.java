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
 * Security settings that would have no effect in the given configuration. The broker does not start
 * with them, because the operator would rely on protection that is not there.
 */
final class RejectedSettings {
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

  /**
   * Prefixes of security settings that do not enable any protection, or that apply to other
   * connections.
   */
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

  /** Prefixes of client-side SASL settings. */
  private static final List<String> CLIENT_PREFIXES =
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
      "listeners=%1$s://HOST:PORT or, if the address is on the command line, --listen"
          + " %1$s://HOST:PORT";

  /**
   * @param listener empty if the key applies to all listeners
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

  RejectedSettings(List<Listener> listeners) {
    this.listeners = listeners;
  }

  /** Returns whether this setting, which no listener has read, must prevent startup. */
  boolean isRejected(String name, String value) {
    Key key = Key.of(name);
    String setting = key.setting();
    if (HARMLESS.stream().anyMatch(setting::startsWith)) {
      return false;
    }
    // A client setting is misleading only if it implies protection that no listener provides.
    if (setting.equals(PROTOCOL)) {
      return !value.equalsIgnoreCase("PLAINTEXT")
          && affectedListeners(key).stream()
              .noneMatch(each -> each.protocol().name().equals(value));
    }
    if (isForClients(name)) {
      return !hasSasl(key);
    }
    return SECURITY.stream().anyMatch(setting::startsWith)
        || setting.contains(".sasl.")
        || (!key.listener().isEmpty() && setting.contains(".ssl."));
  }

  static boolean isForClients(String name) {
    String setting = Key.of(name).setting();
    return Set.of(PROTOCOL, MECHANISM).contains(setting)
        || CLIENT_PREFIXES.stream().anyMatch(setting::startsWith);
  }

  private List<Listener> affectedListeners(Key key) {
    return listeners.stream()
        .filter(each -> key.listener().isEmpty() || each.name().equalsIgnoreCase(key.listener()))
        .toList();
  }

  private boolean hasSasl(Key key) {
    return affectedListeners(key).stream().anyMatch(each -> each.protocol().hasSasl());
  }

  /** Returns the startup error for these settings, including what each of them requires. */
  String rejection(List<String> keys) {
    return ("these security settings would have no effect: %s. %s. To start without this"
            + " protection, remove the settings")
        .formatted(
            String.join(", ", keys),
            keys.stream()
                .map(Key::of)
                .map(this::requirement)
                .distinct()
                .collect(Collectors.joining(". ")));
  }

  private String requirement(Key key) {
    String setting = key.setting();
    if (affectedListeners(key).isEmpty()) {
      return "No listener is named %s; the listeners are %s"
          .formatted(
              key.listener().toUpperCase(Locale.ROOT),
              listeners.stream().map(Listener::name).collect(Collectors.joining(", ")));
    }
    if (!key.listener().equals(key.listener().toLowerCase(Locale.ROOT))) {
      return "Listener names must be lowercase in setting names";
    }
    if (setting.equals(PROTOCOL)) {
      return "This is a client setting; a broker uses listeners and"
          + " listener.security.protocol.map, and no listener uses this protocol";
    }
    if (setting.equals("sasl.jaas.config") && !key.hasMechanism()) {
      return "Configure users per mechanism, with listener.name.NAME.MECHANISM.sasl.jaas.config";
    }
    if (setting.endsWith(".class") || setting.endsWith(".class.name")) {
      return setting.startsWith("authorizer.")
          ? "The only supported authorizer is " + SecurityKeys.STANDARD_AUTHORIZER
          : "Custom classes cannot be loaded";
    }
    if (setting.startsWith("ssl.")) {
      return tlsRequirement(key);
    }
    if (setting.contains("sasl.") || setting.startsWith("connections.max.reauth")) {
      return saslRequirement(key);
    }
    if (setting.startsWith("super.users")) {
      return "ACLs require authorizer.class.name=" + SecurityKeys.STANDARD_AUTHORIZER;
    }
    return unsupported(key);
  }

  private String tlsRequirement(Key key) {
    if (affectedListeners(key).stream().noneMatch(each -> each.protocol().hasTls())) {
      return "TLS requires " + COMMAND_LINE.formatted("SSL");
    }
    return key.setting().equals(TlsKeys.CLIENT_AUTH.key())
        ? "A SASL_SSL listener requests client certificates only with"
            + " listener.name.NAME.ssl.client.auth"
        : unsupported(key);
  }

  private String saslRequirement(Key key) {
    if (!hasSasl(key)) {
      return "SASL authentication requires "
          + COMMAND_LINE.formatted("SASL_SSL")
          + ", and the mechanism in sasl.enabled.mechanisms";
    }
    boolean supported =
        Settings.STARTUP.stream().anyMatch(each -> each.key().equals(key.setting()));
    return supported
        ? "The mechanism that this setting applies to must be listed in sasl.enabled.mechanisms"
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
