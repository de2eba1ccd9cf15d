package io.dure.search;

import java.util.Locale;

/** The result of examining one record. */
public sealed interface Verdict {
  /** The record matches, or does not match. */
  enum Decided implements Verdict {
    MATCH,
    NO_MATCH
  }

  /**
   * The record may match, but a condition could not be tested.
   *
   * @param detail an example for the user, or empty; it may contain untrusted text
   */
  record Unexamined(Reason reason, String detail) implements Verdict {}

  /** Why a record could not be examined. The codes are part of the console's JSON API. */
  enum Reason {
    NO_REGISTRY(
        "a schema ID was not decoded",
        "set schema.registry.url, or give the key type or value type if the data is a number"),
    UNDECODABLE(
        "decoding failed",
        "check the registry, or give the key type or value type if the data has no schema"),
    BINARY("the key or value is binary", "give its type, such as long"),
    WRONG_TYPE("the key or value is not of the given type", "give another type, such as hex"),
    NOT_JSON("the data is not a JSON object or array", "search for words instead"),
    NOT_COMPARABLE("a condition does not apply to the data", "check the types that it compares"),
    TOO_COSTLY("the search needs too much work for one record", "use a simpler condition");

    public final String cause;
    final String remedy;

    Reason(String cause, String remedy) {
      this.cause = cause;
      this.remedy = remedy;
    }

    public String code() {
      return name().toLowerCase(Locale.ROOT);
    }
  }
}
