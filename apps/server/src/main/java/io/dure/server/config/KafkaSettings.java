package io.dure.server.config;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Locale;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;

/**
 * The broker settings of Apache Kafka and their defaults, from a file recorded with a real Kafka
 * broker. Loaded only if a key is configured that Dure does not have.
 */
final class KafkaSettings {
  private static final String FILE = "kafka-settings.properties";

  private final Properties defaults = new Properties();

  KafkaSettings() {
    try (InputStream file = KafkaSettings.class.getResourceAsStream(FILE)) {
      if (file == null) {
        throw new IOException(FILE + " is missing");
      }
      defaults.load(file);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  Set<String> names() {
    return defaults.stringPropertyNames();
  }

  boolean has(String key) {
    return defaults.containsKey(key);
  }

  /** Returns the default, or empty if Kafka has no such setting or it has no default. */
  Optional<String> defaultOf(String key) {
    return Optional.ofNullable(defaults.getProperty(key)).filter(value -> !value.isEmpty());
  }

  /** Returns whether the value is blank or the default, and so has no effect in Kafka. */
  boolean isDefault(String key, String value) {
    return value.isBlank()
        || defaultOf(key).filter(each -> normalize(each).equals(normalize(value))).isPresent();
  }

  private static String normalize(String value) {
    return value.replace(" ", "").toLowerCase(Locale.ROOT);
  }
}
