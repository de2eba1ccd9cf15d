package io.dure.search;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.dure.search.Verdict.Reason;
import io.dure.text.LinearPattern;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A condition such as {@code items[0].price>=5} on a JSON value. Without an index, any element of
 * an array may match. A document that lacks the field never matches. Immutable.
 *
 * <p>Numbers are compared by value, and booleans in any case. A quoted value is text, and a regular
 * expression may match any part.
 */
final class JsonField {
  private static final int MAX_NUMBER_CHARS = 100;

  private static final Pattern CONDITION =
      Pattern.compile("(?s)([^=!<>~]*+)(==|=~|!=|!~|<=|>=|[=<>~])(.*)");

  /** The operands that result from a mistyped operator, or from two conditions in one. */
  private static final Pattern MISTAKE =
      Pattern.compile(
          "(?si)[=~].*|[<>]=?\\s*-?[\\d.]+|.*(&&|\\|\\|| and | or )\\s*[\\w.]+\\s*[=!<>~].*");

  final String name;
  private final List<String> path;
  private final List<Boolean> isIndex;
  private final String operator;
  private final String operand;
  private final boolean isBoolean;
  private final Optional<BigDecimal> number;
  private final Optional<LinearPattern> pattern;

  /**
   * @throws IllegalArgumentException with a message for the user if the condition is malformed
   */
  JsonField(String condition) {
    Matcher parts = CONDITION.matcher(condition);
    name = parts.matches() ? parts.group(1).strip() : "";
    String dotted = name.replaceAll("\\[(\\d+)]", ".$1").replaceFirst("^\\$?\\.", "");
    path = List.of(dotted.split("\\.", -1));
    if (path.contains("") || dotted.matches("(?s).*[\\[\\]\"'].*")) {
      throw malformed(condition);
    }
    isIndex = path.stream().map(step -> step.matches("\\d+")).toList();
    operator = parts.group(2);
    String given = parts.group(3).strip();
    boolean isRegex = operator.endsWith("~");
    boolean quoted = given.startsWith("\"") || given.startsWith("'");
    if (quoted
        ? !isOneQuotedText(given)
        : !isRegex
            && (MISTAKE.matcher(given).matches()
                || (!operator.equals("=") && given.matches("(?s)[<>].*|")))) {
      throw malformed(condition);
    }
    if (given.startsWith("\"") && !isRegex) {
      operand = JsonView.of(given.getBytes(UTF_8), new WorkLimit(0)).text();
    } else {
      operand = quoted ? given.substring(1, given.length() - 1) : given;
    }
    isBoolean = given.matches("(?i)true|false");
    number = quoted ? Optional.empty() : number(operand);
    pattern = isRegex ? Optional.of(RecordFilter.pattern(operand)) : Optional.empty();
  }

  private static boolean isOneQuotedText(String text) {
    return text.matches("(?s)'[^']*+'|\"(?:[^\"\\\\]++|\\\\.)*+\"");
  }

  private static IllegalArgumentException malformed(String condition) {
    return new IllegalArgumentException(
        "a field filter is one condition PATH=VALUE, such as customer.id=42, but got "
            + condition
            + "; the operators are =, !=, <, <=, >, >=, ~ and !~, and a value may be in quotes."
            + " For OR, use an expression");
  }

  boolean matches(RecordData value, FieldPresence presence) {
    if (value.text() == null) {
      return false;
    }
    JsonView document = value.json();
    List<JsonView> found = new ArrayList<>();
    boolean complete = collect(document, 0, found) && (document.isObject() || document.isArray());
    JsonView payload = document.payload();
    if (payload != null) {
      complete &= collect(payload, 0, found);
    }
    if (complete || !found.isEmpty()) {
      presence.note(name, !found.isEmpty());
    }
    if (!complete) {
      throw new UnexaminedException(Reason.NOT_JSON, "");
    }
    for (JsonView field : found) {
      if (holds(field, value.work())) {
        return !operator.startsWith("!");
      }
    }
    return operator.startsWith("!") && !found.isEmpty();
  }

  /** Adds the values at the rest of the path. Returns false if a syntax error may hide some. */
  private boolean collect(JsonView at, int step, List<JsonView> found) {
    if (at.isArray()) {
      boolean indexed = step < path.size() && isIndex.get(step);
      boolean complete = at.isComplete();
      if (step == path.size() && at.size() == 0) {
        found.add(at);
      }
      for (int i = 0; i < at.size(); i++) {
        if (!indexed || path.get(step).equals(Integer.toString(i))) {
          complete &= collect(at.child(i), indexed ? step + 1 : step, found);
        }
      }
      return complete;
    }
    if (step == path.size()) {
      found.add(at);
      return true;
    }
    JsonView member = at.member(path.get(step));
    return (member == null || collect(member, step + 1, found))
        && (!at.isObject() || at.isComplete());
  }

  /** Applies the operator, without its negation. */
  private boolean holds(JsonView field, WorkLimit work) {
    String text = field.text();
    if (pattern.isPresent()) {
      work.spend(pattern.get().steps() * text.length());
      return !field.isNull() && pattern.get().occursIn(text);
    }
    if (!operator.startsWith("<") && !operator.startsWith(">")) {
      return text.equals(operand)
          || (isBoolean && !field.isString() && text.equalsIgnoreCase(operand))
          || (number.isPresent()
              && !field.isString()
              && number(text).filter(it -> it.compareTo(number.get()) == 0).isPresent());
    }
    if (field.isNull() || field.isArray()) {
      return false;
    }
    // Protobuf's JSON has 64-bit integers in strings, so a string may be compared with a number.
    Optional<Integer> order =
        number.isPresent()
            ? number(text).map(it -> it.compareTo(number.get()))
            : Optional.of(text.compareTo(operand)).filter(_ -> field.isString());
    if (order.isEmpty()) {
      throw new UnexaminedException(
          Reason.NOT_COMPARABLE, name + (number.isPresent() ? " is not a number" : " is not text"));
    }
    return order.get() == 0
        ? operator.endsWith("=")
        : operator.startsWith("<") == (order.get() < 0);
  }

  private static Optional<BigDecimal> number(String text) {
    // Most other texts are recognized without the cost of an exception.
    if (text.isEmpty() || text.length() > MAX_NUMBER_CHARS || text.charAt(0) > '9') {
      return Optional.empty();
    }
    try {
      return Optional.of(new BigDecimal(text));
    } catch (NumberFormatException notANumber) {
      return Optional.empty();
    }
  }
}
