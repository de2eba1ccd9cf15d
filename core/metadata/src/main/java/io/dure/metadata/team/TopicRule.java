package io.dure.metadata.team;

import io.dure.config.Scope;
import io.dure.config.Setting;
import io.dure.config.Settings;
import io.dure.config.TopicKeys;
import io.dure.metadata.TopicSettings;
import io.dure.text.PrintableText;
import io.dure.text.Units;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A condition on the topics of a team, such as {@code replicas>=3} or {@code retention.ms<=30d}. It
 * applies to the value that is in effect, so a topic without its own value is judged by the
 * default. An unlimited retention is larger than every number.
 *
 * @param key {@code replicas}, {@code partitions} or a topic setting
 * @param value as a broker expects it, without a unit
 */
public record TopicRule(String key, Operator operator, String value) {
  private static final String REPLICAS = "replicas";
  private static final String PARTITIONS = "partitions";
  private static final int MAX_VALUE_CHARS = 100;
  private static final Pattern SYNTAX = Pattern.compile("\\s*([\\w.]+)\\s*(<=|>=|=)\\s*([^=<>]*)");
  private static final BigDecimal UNLIMITED = BigDecimal.valueOf(Long.MAX_VALUE);

  /** The value of a local retention that stands for the topic's total retention. */
  private static final long SAME_AS_TOTAL = -2;

  public enum Operator {
    AT_MOST("<="),
    AT_LEAST(">="),
    EQUAL("=");

    private final String symbol;

    Operator(String symbol) {
      this.symbol = symbol;
    }
  }

  /** Parses a rule. Throws {@link IllegalArgumentException} with a message for the user. */
  public static TopicRule parse(String text) {
    Matcher parts = SYNTAX.matcher(text);
    if (!parts.matches()) {
      throw new IllegalArgumentException(
          "'%s' is not a rule; use KEY=VALUE, KEY<=VALUE or KEY>=VALUE, in quotes, such as 'replicas>=3'"
              .formatted(text));
    }
    String key = parts.group(1).toLowerCase(Locale.ROOT);
    Operator operator =
        Stream.of(Operator.values())
            .filter(it -> it.symbol.equals(parts.group(2)))
            .findFirst()
            .orElseThrow();
    String value = Units.parse(key, parts.group(3).strip());
    var rule =
        new TopicRule(key, operator, setting(key).map(it -> it.normalize(value)).orElse(value));
    rule.validationError()
        .ifPresent(why -> {
          throw new IllegalArgumentException(why);
        });
    return rule;
  }

  private static Optional<Setting<?>> setting(String key) {
    return Settings.find(Scope.TOPIC, key);
  }

  boolean isOnSetting() {
    return setting(key).isPresent();
  }

  /** Returns the rule as {@link #parse} accepts it. */
  public String text() {
    return key + operator.symbol + Units.format(key, value);
  }

  Optional<String> validationError() {
    Optional<Setting<?>> setting = setting(key);
    Optional<String> reason;
    if (key.equals(REPLICAS) || key.equals(PARTITIONS)) {
      reason =
          Optional.of("expected a positive number").filter(_ -> !value.matches("[1-9]\\d{0,8}"));
    } else if (setting.isEmpty()) {
      reason = Optional.of("the key must be replicas, partitions or a topic setting");
    } else if (value.length() > MAX_VALUE_CHARS) {
      reason = Optional.of("the value is too long");
    } else if (operator != Operator.EQUAL && !(setting.get().parsedDefault() instanceof Number)) {
      reason = Optional.of("the setting is not a number, so only = applies");
    } else {
      reason = setting.get().rejection(value).or(setting.get()::warning);
    }
    return reason.map(
        it -> PrintableText.escape("The rule '%.200s' is invalid: %.300s.".formatted(text(), it)));
  }

  public boolean allows(TopicShape topic) {
    return excess(topic).signum() <= 0;
  }

  /** Returns whether a change takes a topic further from this rule. */
  boolean worsens(TopicShape before, TopicShape after) {
    return !(valueOf(after) instanceof Number)
        ? !comparable(valueOf(before)).equals(comparable(valueOf(after)))
        : excess(after).compareTo(excess(before)) > 0;
  }

  /** Returns what a topic has, such as {@code retention.ms=7d (the default)}. */
  public String actual(TopicShape topic) {
    Object actual = valueOf(topic);
    String text =
        actual instanceof List<?> items
            ? items.stream().map(String::valueOf).collect(Collectors.joining(","))
            : Units.format(key, actual.toString());
    List<String> notes = new ArrayList<>();
    if (isUnlimited(actual)) {
      notes.add("unlimited");
    }
    if (setting(key).filter(it -> !topic.settings().isOverridden(it)).isPresent()) {
      notes.add("the default");
    }
    return key + "=" + text + (notes.isEmpty() ? "" : " (" + String.join(", ", notes) + ")");
  }

  /** Returns by how much the topic misses the rule, which is not positive if it satisfies it. */
  private BigDecimal excess(TopicShape topic) {
    Object actual = valueOf(topic);
    Object wanted =
        setting(key)
            .<Object>map(it -> it.get(Map.of(key, value)))
            .orElseGet(() -> Long.valueOf(value));
    if (!(actual instanceof Number)) {
      return comparable(actual).equals(comparable(wanted)) ? BigDecimal.ZERO : BigDecimal.ONE;
    }
    BigDecimal difference = number(actual).subtract(number(wanted));
    return switch (operator) {
      case AT_MOST -> difference;
      case AT_LEAST -> difference.negate();
      case EQUAL -> difference.abs();
    };
  }

  private static Object comparable(Object value) {
    return value instanceof List<?> items ? Set.copyOf(items) : value;
  }

  private BigDecimal number(Object number) {
    return isUnlimited(number) ? UNLIMITED : new BigDecimal(number.toString());
  }

  private boolean isUnlimited(Object actual) {
    return key.contains("retention.") && actual instanceof Long it && it < 0;
  }

  private Object valueOf(TopicShape topic) {
    TopicSettings settings = topic.settings();
    if (key.equals(REPLICAS)) {
      return topic.replicas();
    } else if (key.equals(PARTITIONS)) {
      return topic.partitions();
    } else if (key.equals(TopicKeys.SEGMENT_BYTES.key())) {
      return settings.segmentBytes();
    }
    Setting<?> setting = setting(key).orElseThrow();
    if (setting.equals(TopicKeys.MIN_INSYNC_REPLICAS)) {
      return Integer.valueOf(
          settings.describedLayers(setting, topic.replicas()).getFirst().value().strip());
    }
    Object actual = settings.get(setting);
    return key.startsWith("local.retention.") && actual.equals(SAME_AS_TOTAL)
        ? settings.get(setting(key.substring("local.".length())).orElseThrow())
        : actual;
  }
}
