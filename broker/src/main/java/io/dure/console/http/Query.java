package io.dure.console.http;

import io.dure.console.login.Visitor;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * An HTTP request: method, path, and the values of the query and of a form-encoded body, by name.
 * If a name occurs several times, the first value counts.
 *
 * @param visitor who sends it
 */
public record Query(String method, String path, Map<String, String> values, Visitor visitor) {
  /** The request is invalid. The message says how to ask. */
  public static final class Wrong extends RuntimeException {
    public Wrong(String message) {
      super(message);
    }
  }

  public Query(String method, String path, Map<String, String> values) {
    this(method, path, values, Visitor.ANYBODY);
  }

  /**
   * @throws Wrong if the values cannot be decoded
   */
  public static Query of(String method, String path, String query, String body) {
    Map<String, String> values = new HashMap<>();
    decode(query, values);
    decode(body, values);
    return new Query(method, path, Map.copyOf(values));
  }

  Query by(Visitor sender) {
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
      throw new Wrong("the request's values are not encoded as a form's: " + e.getMessage());
    }
  }

  public boolean isPost() {
    return method.equals("POST");
  }

  /** Encodes a value for a query. */
  public static String encoded(String value) {
    return URLEncoder.encode(value, StandardCharsets.UTF_8);
  }

  public Optional<String> value(String name) {
    return Optional.ofNullable(values.get(name)).filter(value -> !value.isEmpty());
  }

  /** Returns the value even if it is the empty text. */
  public Optional<String> given(String name) {
    return Optional.ofNullable(values.get(name));
  }

  public String needed(String name) {
    return value(name).orElseThrow(() -> new Wrong("'" + name + "' is missing"));
  }

  /** Returns a whole number within bounds (inclusive). */
  public long number(String name, long otherwise, long least, long most) {
    Optional<String> given = value(name);
    if (given.isEmpty()) {
      return otherwise;
    }
    try {
      long number = Long.parseLong(given.get());
      if (number >= least && number <= most) {
        return number;
      }
    } catch (NumberFormatException e) {
      // Reported below.
    }
    throw new Wrong(
        "'%s' takes a whole number from %d to %d, not %s"
            .formatted(name, least, most, given.get()));
  }

  public boolean flag(String name) {
    return value(name).filter(value -> value.equals("true")).isPresent();
  }
}
