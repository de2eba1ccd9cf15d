package io.dure.schema;

import java.util.OptionalInt;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Recognizes the drafts of JSON Schema, which are numbered 4, 6, 7, 2019 and 2020. */
public final class JsonDrafts {
  public static final int DEFAULT = 7;

  private static final Pattern URI =
      Pattern.compile(
          "(?i)(?:https?://)?(?:www\\.)?json-schema\\.org/"
              + "(?:draft[-/]0?(4|6|7|2019|2020)(?:-\\d\\d)?/)?schema/?#?");

  private JsonDrafts() {}

  /** Returns the draft that a value of {@code $schema} names, in any usual spelling. */
  public static OptionalInt of(String uri) {
    Matcher matcher = URI.matcher(uri.strip());
    if (!matcher.matches()) {
      return OptionalInt.empty();
    }
    return OptionalInt.of(matcher.group(1) == null ? DEFAULT : Integer.parseInt(matcher.group(1)));
  }
}
