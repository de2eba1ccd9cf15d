package io.dure.config;

import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * A group of related settings, in declaration order. A class declares them in its static
 * initializer, and the section does not change afterwards.
 */
public final class Section {
  private final String title;
  private final List<Setting<?>> settings = new ArrayList<>();

  Section(String title) {
    this.title = title;
  }

  /** Returns the heading used in the manual. */
  public String title() {
    return title;
  }

  public List<Setting<?>> settings() {
    return Collections.unmodifiableList(settings);
  }

  /** Returns the values of these settings by key, in the form that {@link Setting#get} reads. */
  public Map<String, String> valuesOf(Setting.Values values) {
    Map<String, String> texts = new HashMap<>();
    for (Setting<?> setting : settings) {
      Object value = values.get(setting);
      texts.put(
          setting.key(),
          value instanceof List<?> items
              ? items.stream().map(String::valueOf).collect(Collectors.joining(","))
              : String.valueOf(value));
    }
    return Map.copyOf(texts);
  }

  <T> Builder<T> node(String key, ValueType<T> type) {
    return node(key, type, "");
  }

  /**
   * Declares a node setting. The default is a number, or a string as an operator would write it.
   */
  <T> Builder<T> node(String key, ValueType<T> type, Object defaultValue) {
    return new Builder<>(key, Scope.NODE, type, defaultValue);
  }

  <T> Builder<T> broker(String key, ValueType<T> type) {
    return broker(key, type, "");
  }

  <T> Builder<T> broker(String key, ValueType<T> type, Object defaultValue) {
    return new Builder<>(key, Scope.BROKER, type, defaultValue);
  }

  <T> Builder<T> topic(String key, ValueType<T> type) {
    return topic(key, type, "");
  }

  <T> Builder<T> topic(String key, ValueType<T> type, Object defaultValue) {
    return new Builder<>(key, Scope.TOPIC, type, defaultValue).synonym("log." + key);
  }

  <T> Builder<T> group(String key, ValueType<T> type, Setting<T> synonym) {
    var builder = new Builder<>(key, Scope.GROUP, type, synonym.defaultValue());
    builder.synonym = Optional.of(synonym);
    builder.noEffect = synonym.noEffect();
    return builder;
  }

  <T> Builder<T> group(String key, ValueType<T> type, String defaultValue) {
    return new Builder<>(key, Scope.GROUP, type, defaultValue);
  }

  <T> Builder<T> clientMetrics(String key, ValueType<T> type, Object defaultValue) {
    return new Builder<>(key, Scope.CLIENT_METRICS, type, defaultValue);
  }

  /** A setting declaration, which is completed by {@link #text}. */
  final class Builder<T> {
    private final String key;
    private final Scope scope;
    private final ValueType<T> type;
    private final String defaultValue;
    private final Set<Setting.Trait> traits = EnumSet.noneOf(Setting.Trait.class);
    private Optional<String> noEffect = Optional.empty();
    private Optional<Setting.Gate<T>> gate = Optional.empty();
    private Optional<String> synonymKey = Optional.empty();
    private Optional<String> synonymText = Optional.empty();
    private Optional<Setting<T>> synonym = Optional.empty();

    private Builder(String key, Scope scope, ValueType<T> type, Object defaultValue) {
      this.key = key;
      this.scope = scope;
      this.type = type;
      this.defaultValue = defaultValue.toString();
    }

    /** Adds traits. They also apply to the broker synonym of a topic setting. */
    Builder<T> with(Setting.Trait... more) {
      Collections.addAll(traits, more);
      return this;
    }

    /** Declares the feature level that is needed to set the setting or its synonym at runtime. */
    Builder<T> requires(Feature feature, int level) {
      return requires(feature, level, _ -> true);
    }

    Builder<T> requires(Feature feature, int level, Predicate<T> values) {
      gate = Optional.of(new Setting.Gate<>(feature, level, values));
      return this;
    }

    /** Sets the key of the broker synonym of a topic setting. */
    Builder<T> synonym(String brokerKey) {
      synonymKey = Optional.of(brokerKey);
      return this;
    }

    /** Sets the key and description of a broker synonym that is listed in the help. */
    Builder<T> synonym(String brokerKey, String text) {
      synonymText = Optional.of(text);
      return synonym(brokerKey);
    }

    Builder<T> withoutSynonym() {
      synonymKey = Optional.empty();
      return this;
    }

    /** Like {@link #text}, for a setting that is accepted only for compatibility with Kafka. */
    Setting<T> withoutEffect(String reason) {
      noEffect = Optional.of(reason);
      return text("Has no effect, because " + reason + ".");
    }

    /** Adds the setting, and the broker synonym of a topic setting, to the section. */
    Setting<T> text(String text) {
      if (synonymKey.isPresent()) {
        var broker = new Builder<>(synonymKey.get(), Scope.BROKER, type, defaultValue);
        broker.traits.addAll(traits);
        broker.noEffect = noEffect;
        broker.gate = gate;
        if (synonymText.isEmpty()) {
          broker.traits.add(Setting.Trait.DERIVED);
        }
        synonym =
            Optional.of(
                broker.text(
                    synonymText.orElse(
                        "The default value of the topic setting " + key + ". " + text)));
      }
      var setting =
          new Setting<>(
              key, scope, type, defaultValue, text, noEffect, synonym, gate, Set.copyOf(traits));
      settings.add(setting);
      return setting;
    }
  }
}
