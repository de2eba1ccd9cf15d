package io.dure.config;

import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The settings of one subject, in the order of their declaration. A class declares them in its
 * static initializer; the section does not change after that.
 */
public final class Section {
  private final String title;
  private final List<Setting<?>> settings = new ArrayList<>();

  Section(String title) {
    this.title = title;
  }

  /** The heading in the manual. */
  public String title() {
    return title;
  }

  public List<Setting<?>> settings() {
    return Collections.unmodifiableList(settings);
  }

  <T> Builder<T> node(String key, ValueType<T> type) {
    return node(key, type, "");
  }

  /** A default is a number, or the text that an operator would write. */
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
    return builder;
  }

  <T> Builder<T> clientMetrics(String key, ValueType<T> type, Object defaultValue) {
    return new Builder<>(key, Scope.CLIENT_METRICS, type, defaultValue);
  }

  /** A declaration, which {@link #text} completes. */
  final class Builder<T> {
    private final String key;
    private final Scope scope;
    private final ValueType<T> type;
    private final String defaultValue;
    private final Set<Setting.Trait> traits = EnumSet.noneOf(Setting.Trait.class);
    private Optional<String> synonymKey = Optional.empty();
    private Optional<String> synonymText = Optional.empty();
    private Optional<Setting<T>> synonym = Optional.empty();

    private Builder(String key, Scope scope, ValueType<T> type, Object defaultValue) {
      this.key = key;
      this.scope = scope;
      this.type = type;
      this.defaultValue = defaultValue.toString();
    }

    /** Adds traits. The broker synonym of a topic setting has them too. */
    Builder<T> with(Setting.Trait... more) {
      Collections.addAll(traits, more);
      return this;
    }

    /** Names the broker synonym of a topic setting. */
    Builder<T> synonym(String brokerKey) {
      synonymKey = Optional.of(brokerKey);
      return this;
    }

    /** Names a broker synonym that is important enough to be listed in the help. */
    Builder<T> synonym(String brokerKey, String text) {
      synonymText = Optional.of(text);
      return synonym(brokerKey);
    }

    Builder<T> withoutSynonym() {
      synonymKey = Optional.empty();
      return this;
    }

    /** Adds the setting, and the broker synonym of a topic setting, to the section. */
    Setting<T> text(String text) {
      if (synonymKey.isPresent()) {
        var broker = new Builder<>(synonymKey.get(), Scope.BROKER, type, defaultValue);
        broker.traits.addAll(traits);
        if (synonymText.isEmpty()) {
          broker.traits.add(Setting.Trait.DERIVED);
        }
        synonym =
            Optional.of(broker.text(synonymText.orElse("Topics' default of " + key + ". " + text)));
      }
      var setting =
          new Setting<>(key, scope, type, defaultValue, text, synonym, Set.copyOf(traits));
      settings.add(setting);
      return setting;
    }
  }
}
