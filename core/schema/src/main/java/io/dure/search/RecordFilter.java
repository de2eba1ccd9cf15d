package io.dure.search;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.dure.search.SearchedRecord.RecordHeader;
import io.dure.search.Verdict.Decided;
import io.dure.search.Verdict.Reason;
import io.dure.search.Verdict.Unexamined;
import io.dure.text.DataType;
import io.dure.text.LinearPattern;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Decides whether a record meets all conditions of one search. The command line and the console
 * share this class, so that they find the same records. Thread-safe.
 */
public final class RecordFilter {
  /** The maximum number of headers, fields and words in total. Each costs a pass over a record. */
  public static final int MAX_CONDITIONS = 32;

  private static final int MAX_PATTERN_CHARS = 1_000;

  /** Limits the memory of a search, whose expression can have dozens of patterns. */
  private static final int MAX_PATTERN_STEPS = 2_000;

  /**
   * The user's input.
   *
   * @param texts each must occur in the key, the value or a header, in any case
   * @param key the exact key, as text of {@code keyType}
   * @param headers each {@code NAME=VALUE}, or {@code NAME} for a header with any value
   * @param fields see {@link JsonField}
   * @param where see {@link CelCondition}
   * @param sinceMs the earliest timestamp (inclusive)
   * @param untilMs the latest timestamp (exclusive)
   */
  public record Criteria(
      List<String> texts,
      Optional<String> key,
      Optional<DataType> keyType,
      List<String> headers,
      List<String> fields,
      Optional<String> where,
      Optional<Long> sinceMs,
      Optional<Long> untilMs) {}

  /** The cheapest conditions come first. Each may throw {@link UnexaminedException}. */
  private final List<Predicate<SearchedRecord>> conditions = new ArrayList<>();

  private final List<SearchText> texts;
  private final FieldPresence presence = new FieldPresence();
  private final long sinceMs;
  private final long untilMs;

  /**
   * @throws IllegalArgumentException with a message for the user if a condition is malformed
   */
  public RecordFilter(Criteria given) {
    if (given.headers().size() + given.fields().size() + given.texts().size() > MAX_CONDITIONS) {
      throw new IllegalArgumentException(
          "a filter can have at most " + MAX_CONDITIONS + " headers, fields and words");
    }
    sinceMs = given.sinceMs().orElse(Long.MIN_VALUE);
    untilMs = given.untilMs().orElse(Long.MAX_VALUE);
    texts = given.texts().stream().map(SearchText::new).toList();
    given.key().ifPresent(key -> conditions.add(key(key, given.keyType().orElse(DataType.STRING))));
    given.headers().forEach(header -> conditions.add(header(header)));
    texts.forEach(text -> conditions.add(record -> occurs(text, record)));
    for (String condition : given.fields()) {
      var field = new JsonField(condition);
      conditions.add(record -> field.matches(record.value(), presence));
    }
    if (given.where().isPresent()) {
      // The library is loaded here, and only here.
      var expression = new CelCondition(given.where().get());
      conditions.add(record -> expression.matches(record, presence));
    }
  }

  /** Splits a text into its distinct words. */
  public static List<String> words(String text) {
    return Arrays.stream(text.split("(?U)\\s+", -1))
        .filter(it -> !it.isEmpty())
        .distinct()
        .toList();
  }

  static LinearPattern pattern(String regex) {
    LinearPattern.validationError(regex, MAX_PATTERN_CHARS)
        .ifPresent(error -> {
          throw new IllegalArgumentException("the pattern " + regex + " " + error);
        });
    LinearPattern pattern = LinearPattern.of(regex);
    if (pattern.steps() > MAX_PATTERN_STEPS) {
      throw new IllegalArgumentException(
          "the pattern " + regex + " is too large: use smaller repeat counts");
    }
    return pattern;
  }

  /** Returns whether there is no condition other than the time range. */
  public boolean isEmpty() {
    return conditions.isEmpty();
  }

  /** Applies to each record, because timestamps need not increase with the offset. */
  public boolean isInTimeRange(long timestampMs) {
    return timestampMs >= sinceMs && timestampMs < untilMs;
  }

  /**
   * Examines a record that {@link #isInTimeRange}. One condition that fails decides, even if
   * another could not be tested.
   */
  public Verdict examine(SearchedRecord record) {
    Verdict verdict = Decided.MATCH;
    for (Predicate<SearchedRecord> condition : conditions) {
      try {
        if (!condition.test(record)) {
          return Decided.NO_MATCH;
        }
      } catch (UnexaminedException e) {
        verdict = verdict == Decided.MATCH ? e.verdict : verdict;
      }
    }
    return verdict;
  }

  /** Returns for each field that was looked up so far whether any record had it. */
  public Map<String, Boolean> fieldPresence() {
    return presence.toMap();
  }

  /** Returns the position of the first word that occurs in a matching record's text, or -1. */
  public int positionIn(byte[] text) {
    try {
      var work = new WorkLimit(text.length);
      return texts.stream().map(it -> it.in(text, work)).filter(i -> i >= 0).findFirst().orElse(-1);
    } catch (UnexaminedException tooCostly) {
      return -1;
    }
  }

  private static Predicate<SearchedRecord> key(String text, DataType type) {
    String canonical = type.format(type.parse(text)).orElseThrow();
    byte[] wanted = canonical.getBytes(UTF_8);
    return record -> {
      RecordData key = record.key();
      if (Arrays.equals(wanted, key.text()) || key.payloadText().equals(Optional.of(canonical))) {
        return true;
      }
      key.requireText();
      return false;
    };
  }

  private static Predicate<SearchedRecord> header(String condition) {
    String[] parts = condition.split("=", 2);
    byte[] wanted = parts[parts.length - 1].getBytes(UTF_8);
    return record -> {
      for (RecordHeader header : record.headers()) {
        if (header.name().equals(parts[0])
            && (parts.length == 1
                || Arrays.equals(wanted, header.value())
                || Arrays.equals(wanted, header.text()))) {
          return true;
        }
      }
      return false;
    };
  }

  private static boolean occurs(SearchText text, SearchedRecord record) {
    WorkLimit work = record.value().work();
    if (text.in(record.value().text(), work) >= 0 || text.in(record.key().text(), work) >= 0) {
      return true;
    }
    for (RecordHeader header : record.headers()) {
      if (text.in(header.text(), work) >= 0 || text.in(header.name().getBytes(UTF_8), work) >= 0) {
        return true;
      }
    }
    record.value().requireText();
    // Otherwise every search of a topic with numeric keys would be reported as incomplete.
    Unexamined ofKey = record.key().obstacle();
    if (ofKey != null && ofKey.reason() != Reason.BINARY) {
      record.key().requireText();
    }
    return false;
  }
}
