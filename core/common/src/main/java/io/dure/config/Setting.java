package io.dure.config;

import io.dure.base.CheckFailed;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * A setting, which is also the typed key for reading its value. It is declared by a {@link
 * Section}.
 *
 * @param defaultValue the default as text; empty if there is no default or if it is determined at
 *     startup
 * @param text the description for operators
 * @param noEffect the reason why the setting has no effect, if it is accepted only for
 *     compatibility with Kafka
 * @param synonym the broker setting whose value applies if a topic or group has no override
 * @param gate the feature level that the cluster needs before it stores the setting
 */
public record Setting<T>(
    String key,
    Scope scope,
    ValueType<T> type,
    String defaultValue,
    String text,
    Optional<String> noEffect,
    Optional<Setting<T>> synonym,
    Optional<Gate<T>> gate,
    Set<Trait> traits) {
  /** The start of the key of a setting for one listener, {@code listener.name.NAME.KEY}. */
  public static final String LISTENER_PREFIX = "listener.name.";

  /** A rule that applies only to some settings. */
  public enum Trait {
    /** An out-of-range value is rejected at startup instead of being clamped. */
    EXACT,
    /** A broker setting that has no effect if it is given at startup. */
    RUNTIME_ONLY,
    /** At runtime, the broker setting can be set only cluster-wide. */
    CLUSTER_WIDE,
    /** The broker setting can also be given for one listener; see {@link #forListener}. */
    PER_LISTENER,
    /** DescribeConfigs omits the broker setting unless it is set; Kafka's tools rely on that. */
    DESCRIBED_IF_SET,
    /** An undocumented setting, which DescribeConfigs omits unless it is set. */
    INTERNAL,
    /** A broker synonym without a separate description. It is not listed in the help. */
    DERIVED,
    /**
     * A topic setting that decides which records are kept or accepted. A mirror copies it even if
     * the source uses its default, because the default of this cluster may differ.
     */
    MIRRORED,
    /** A topic setting that a mirror copies if the source's topic overrides it. */
    MIRRORED_IF_SET
  }

  /** A level of a feature, and the values of a setting that require it. */
  public record Gate<T>(Feature feature, int level, Predicate<T> values) {}

  /** A source of the values of settings, such as a node's startup configuration. */
  public interface Values {
    <V> V get(Setting<V> setting);
  }

  public boolean is(Trait trait) {
    return traits.contains(trait);
  }

  /** Returns the gate that applies to a value; empty if every release can store the value. */
  public Optional<Gate<T>> gateOf(String value) {
    return gate.filter(it -> type.stored(value).map(it.values()::test).orElse(true));
  }

  /** Returns the warning for a user who changes this setting, or empty if it has an effect. */
  public Optional<String> warning() {
    return noEffect.map(reason -> key + " has no effect, because " + reason);
  }

  /** Returns whether the value is the default, in any spelling. */
  public boolean isDefault(String value) {
    return type.stored(value).equals(type.stored(defaultValue));
  }

  /** Returns the variant of this setting for one listener. */
  public Setting<T> forListener(String listener) {
    String prefixed = LISTENER_PREFIX + listener.toLowerCase(Locale.ROOT) + "." + key;
    return new Setting<>(
        prefixed, scope, type, defaultValue, text, noEffect, synonym, gate, traits);
  }

  /** Parses and validates a startup value. */
  public T read(String value) throws ConfigException {
    return type.read(key, value);
  }

  /**
   * Parses and validates this setting's value in the startup settings, or the default if it is
   * absent.
   */
  public T read(Map<String, String> given) throws ConfigException {
    return read(given.getOrDefault(key, defaultValue));
  }

  /**
   * Returns why a client cannot set this value, in Kafka's wording, or empty if the value is valid.
   */
  public Optional<String> rejection(String value) {
    try {
      type.read(value);
      return Optional.empty();
    } catch (InvalidValue e) {
      return Optional.of(
          "Invalid value %s for configuration %s: %s".formatted(value, key, e.kafkaReason()));
    }
  }

  /**
   * Returns the stored value, or empty if it is not set. Stored values were validated when they
   * were set.
   */
  public Optional<T> in(Map<String, String> stored) {
    String value = stored.get(key);
    return value == null ? Optional.empty() : type.stored(value);
  }

  /** Returns the stored value, or the default if it is not set. */
  public T get(Map<String, String> stored) {
    return in(stored).orElseGet(this::parsedDefault);
  }

  public T parsedDefault() {
    return type.stored(defaultValue).orElseThrow(() -> new CheckFailed(key + " has no default"));
  }

  /** Returns a stored value as reported to clients: trimmed, and with booleans in lower case. */
  public String normalize(String value) {
    return type.code() == ValueType.Code.LIST
        ? String.join(",", ValueType.items(value))
        : type.stored(value).map(Object::toString).orElse(value);
  }
}
