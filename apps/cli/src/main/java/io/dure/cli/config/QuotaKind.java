package io.dure.cli.config;

import io.dure.cli.terminal.CommandException;
import io.dure.text.Bytes;
import io.dure.text.Units;
import java.util.Arrays;
import java.util.Optional;

/** A quota type, with its Kafka key and the command line format of its values. */
public enum QuotaKind {
  PRODUCE("producer_byte_rate", "produce %s per second"),
  CONSUME("consumer_byte_rate", "consume %s per second"),
  PARTITIONS("controller_mutation_rate", "create or delete %s partitions per second"),
  REQUEST_TIME("request_percentage", "use %s%% of an event loop"),
  CONNECTIONS("connection_creation_rate", "open %s connections per second");

  private final String key;
  private final String sentence;

  QuotaKind(String key, String sentence) {
    this.key = key;
    this.sentence = sentence;
  }

  public String key() {
    return key;
  }

  private boolean isSize() {
    return this == PRODUCE || this == CONSUME;
  }

  /** Parses a value such as {@code 10MB} or {@code 2.5}. */
  public double parse(String text) {
    if (isSize()) {
      try {
        return (double) Units.parseBytes(text.replaceFirst("/s$", ""));
      } catch (IllegalArgumentException e) {
        throw new CommandException(String.valueOf(e.getMessage()));
      }
    }
    if (!text.matches("[0-9]+(\\.[0-9]+)?")) {
      throw new CommandException("'%s' is not a valid number".formatted(text));
    }
    return Double.parseDouble(text);
  }

  /** Describes the limit, such as {@code produce 10 MB per second}. */
  String describe(double value) {
    String number = value % 1 == 0 ? String.valueOf((long) value) : String.valueOf(value);
    String text = sentence.formatted(isSize() ? Bytes.text((long) value) : number);
    return value == 1 ? text.replace("s per second", " per second") : text;
  }

  static Optional<QuotaKind> find(String key) {
    return Arrays.stream(values()).filter(kind -> kind.key.equals(key)).findFirst();
  }

  /** Describes a quota, including one with an unknown key. */
  static String describe(String key, double value) {
    return find(key).map(kind -> kind.describe(value)).orElse(key + "=" + value);
  }
}
