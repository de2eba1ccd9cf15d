package io.dure.config;

import io.dure.base.CheckFailed;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * One setting, and the typed key to read it with. A {@link Section} declares it.
 *
 * @param defaultValue as text; empty if there is none, or if it is determined at startup
 * @param text the description for operators
 * @param synonym the broker setting whose value applies if a topic or group has none of its own
 */
public record Setting<T>(
    String key,
    Scope scope,
    ValueType<T> type,
    String defaultValue,
    String text,
    Optional<Setting<T>> synonym,
    Set<Trait> traits) {
  /** A rule that applies to some settings only. */
  public enum Trait {
    /** A value out of range is rejected at startup, instead of replaced by the nearest one. */
    EXACT,
    /** A broker setting that has no effect if it is given at startup. */
    RUNTIME_ONLY,
    /** At runtime, the broker setting can be set only for all brokers together. */
    CLUSTER_WIDE,
    /** DescribeConfigs omits the broker setting unless it is set; Kafka's tools rely on that. */
    DESCRIBED_IF_SET,
    /** An undocumented topic setting, which DescribeConfigs omits unless the topic has it. */
    INTERNAL,
    /** A broker synonym that has no text of its own, and so is not listed in the help. */
    DERIVED
  }

  public boolean is(Trait trait) {
    return traits.contains(trait);
  }

  /** Parses and checks a value that is given at startup. */
  public T read(String value) throws ConfigException {
    return type.read(key, value);
  }

  /** Parses and checks the value among those given at startup, or else the default. */
  public T read(Map<String, String> given) throws ConfigException {
    return read(given.getOrDefault(key, defaultValue));
  }

  /** Why a client cannot set this value, in the words of Kafka's brokers; empty if it can. */
  public Optional<String> rejection(String value) {
    try {
      type.read(value);
      return Optional.empty();
    } catch (InvalidValue e) {
      return Optional.of(
          "Invalid value %s for configuration %s: %s".formatted(value, key, e.kafkaReason()));
    }
  }

  /** The value among stored ones, which were checked when they were set; empty if there is none. */
  public Optional<T> in(Map<String, String> stored) {
    String value = stored.get(key);
    return value == null ? Optional.empty() : type.stored(value);
  }

  /** The stored value, or else the default. */
  public T get(Map<String, String> stored) {
    return in(stored).orElseGet(this::parsedDefault);
  }

  public T parsedDefault() {
    return type.stored(defaultValue).orElseThrow(() -> new CheckFailed(key + " has no default"));
  }

  /** A stored value as clients get it: without blanks, and booleans in lower case. */
  public String normalize(String value) {
    return type.code() == ValueType.Code.LIST
        ? String.join(",", ValueType.items(value))
        : type.stored(value).map(Object::toString).orElse(value);
  }
}
