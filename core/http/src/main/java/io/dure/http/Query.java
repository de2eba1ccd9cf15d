package io.dure.http;

import io.dure.http.login.ConsoleUser;
import io.dure.text.PrintableText;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * An HTTP request: its method, path, and the parameters of the query string and form-encoded body.
 * If a parameter occurs several times, the first value is used.
 *
 * @param user the user who sent the request
 */
public record Query(String method, String path, Map<String, String> values, ConsoleUser user) {
  /** Thrown for an invalid request. The message explains how to correct it. */
  public static final class InvalidQueryException extends RuntimeException {
    public InvalidQueryException(String message) {
      super(message);
    }
  }

  public Query(String method, String path, Map<String, String> values) {
    this(method, path, values, ConsoleUser.ANONYMOUS);
  }

  /**
   * @throws InvalidQueryException if the values cannot be decoded
   */
  public static Query of(String method, String path, String query, String body) {
    Map<String, String> values = new HashMap<>();
    decode(query, values);
    decode(body, values);
    return new Query(method, path, Map.copyOf(values));
  }

  public Query withUser(ConsoleUser sender) {
    return new Query(method, path, values, sender);
  }

  private static void decode(String pairs, Map<String, String> into) {
    for (String pair : pairs.split("&", -1)) {
      if (!pair.isEmpty()) {
        int equals = pair.indexOf('=');
        String name = equals < 0 ? pair : pair.substring(0, equals);
        into.putIfAbsent(decoded(name), equals < 0 ? "" : decoded(pair.substring(equals + 1)));
      }
    }
  }

  private static String decoded(String text) {
    try {
      return URLDecoder.decode(text, StandardCharsets.UTF_8);
    } catch (IllegalArgumentException e) {
      throw new InvalidQueryException("the request parameters are not correctly URL-encoded");
    }
  }

  public boolean isPost() {
    return method.equals("POST");
  }

  public Optional<String> value(String name) {
    return Optional.ofNullable(values.get(name)).filter(value -> !value.isEmpty());
  }

  /** Returns the value even if it is the empty string. */
  public Optional<String> given(String name) {
    return Optional.ofNullable(values.get(name));
  }

  public String required(String name) {
    return value(name)
        .orElseThrow(() -> new InvalidQueryException("the parameter " + name + " is required"));
  }

  /** Returns an integer parameter within the given bounds (inclusive). */
  public long number(String name, long defaultValue, long min, long most) {
    Optional<String> given = value(name);
    if (given.isEmpty()) {
      return defaultValue;
    }
    try {
      long number = Long.parseLong(given.get());
      if (number >= min && number <= most) {
        return number;
      }
    } catch (NumberFormatException e) {
      // Reported below.
    }
    throw new InvalidQueryException(
        "the parameter %s must be an integer from %d to %d, but is %s"
            .formatted(name, min, most, given.get()));
  }

  /**
   * Rejects any other parameter. A change needs this if a misspelled one would make it delete more.
   *
   * @param names a name that ends with a dot is a prefix
   */
  public void requireOnly(String... names) {
    for (String given : new TreeSet<>(values.keySet())) {
      if (Stream.of(names)
          .noneMatch(it -> it.endsWith(".") ? given.startsWith(it) : given.equals(it))) {
        throw new InvalidQueryException(
            "unknown parameter %s; the parameters are %s"
                .formatted(PrintableText.escape(given), String.join(", ", names)));
      }
    }
  }

  public boolean flag(String name) {
    return value(name).filter(value -> value.equals("true")).isPresent();
  }

  /** Returns a required integer parameter from 0 to {@code max} (inclusive). */
  public long requiredNumber(String name, long max) {
    var _ = required(name);
    return number(name, 0, 0, max);
  }

  /**
   * Returns whether the parameter {@code confirm} is the name, either exactly or as pages show it.
   */
  public boolean isConfirmed(String name) {
    return value("confirm")
        .map(PrintableText::escape)
        .filter(PrintableText.escape(name)::equals)
        .isPresent();
  }

  /** Requires that the parameter {@code confirm} is the name of what the request deletes. */
  public void confirm(String name, String kind) {
    var _ = required("confirm");
    if (!isConfirmed(name)) {
      throw new InvalidQueryException("the confirmation does not match the " + kind);
    }
  }
}
