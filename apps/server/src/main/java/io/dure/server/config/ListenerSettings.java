package io.dure.server.config;

import io.dure.config.ConfigException;
import io.dure.config.Setting;
import io.dure.config.TlsKeys;
import io.dure.net.login.Mechanism;
import io.dure.net.tls.TlsSettings;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Reads the settings of one listener. Listener-specific settings, {@code listener.name.NAME.KEY},
 * take precedence over general ones.
 */
final class ListenerSettings {
  private final Map<String, String> given;
  private final KafkaListeners.Listener listener;
  private final Set<String> used = new HashSet<>();

  private ListenerSettings(Map<String, String> given, KafkaListeners.Listener listener) {
    this.given = given;
    this.listener = listener;
  }

  /**
   * @param used receives the keys that have an effect
   */
  static ListenerConfig read(
      Map<String, String> given, KafkaListeners.Listener listener, Set<String> used)
      throws ConfigException {
    var settings = new ListenerSettings(given, listener);
    var config =
        new ListenerConfig(
            listener.name(),
            listener.protocol().name(),
            listener.address(),
            listener.advertised(),
            listener.protocol().hasTls() ? Optional.of(settings.tls()) : Optional.empty(),
            listener.protocol().hasSasl()
                ? Optional.of(LoginServerSettings.read(settings))
                : Optional.empty());
    used.addAll(settings.used);
    return config;
  }

  /** Returns the listener-specific value, without falling back to the general setting. */
  private Optional<String> own(String key) {
    String name = listener.prefix() + key;
    used.add(name);
    return Optional.ofNullable(given.get(name));
  }

  Optional<String> text(String key) {
    used.add(key);
    return own(key).or(() -> Optional.ofNullable(given.get(key)));
  }

  /**
   * Like {@link #text(String)}, but a value for the mechanism takes precedence over one for the
   * listener.
   */
  Optional<String> text(Mechanism mechanism, String key) {
    Optional<String> general = text(key);
    return own(mechanism.saslName().toLowerCase(Locale.ROOT) + "." + key).or(() -> general);
  }

  String name() {
    return listener.name();
  }

  /** Returns the configured value or the default. */
  <T> T get(Setting<T> setting) throws ConfigException {
    return setting.read(text(setting.key()).orElse(setting.defaultValue()));
  }

  private TlsSettings tls() throws ConfigException {
    var ssl = new HashMap<String, String>();
    for (Setting<?> setting : TlsKeys.KEYS.settings()) {
      // As in Kafka, a SASL listener requires client certificates only through its
      // listener-specific setting.
      boolean listenerSpecificOnly =
          setting.equals(TlsKeys.CLIENT_AUTH) && listener.protocol().hasSasl();
      Optional<String> value = listenerSpecificOnly ? own(setting.key()) : text(setting.key());
      if (value.isPresent() && !setting.equals(TlsKeys.ALLOW_PLAINTEXT)) {
        setting.read(value.get());
        ssl.put(setting.key(), value.get());
      }
    }
    return new TlsSettings(ssl, get(TlsKeys.ALLOW_PLAINTEXT));
  }
}
