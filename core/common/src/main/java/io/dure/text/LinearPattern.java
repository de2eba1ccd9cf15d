package io.dure.text;

import com.google.re2j.Pattern;
import com.google.re2j.PatternSyntaxException;
import java.util.Locale;
import java.util.Optional;

/**
 * A client-supplied regular expression in RE2 syntax. Matching time is linear in the length of the
 * text for any pattern, and the limits keep the pattern itself small.
 */
public final class LinearPattern {
  /** The maximum length of a compiled pattern, in steps. Nested repetitions multiply the length. */
  private static final long MAX_STEPS = 20_000;

  /** Compiling and matching are recursive; these limits keep them within a stack of 512 KiB. */
  private static final long MAX_BRANCHES = 2_000;

  private static final int MAX_DEPTH = 1_040;

  private static final int PATTERN_BYTES = 1_000;
  private static final int STEP_BYTES = 120;
  private static final int UNICODE_CLASS_BYTES = 6_000;

  private static final java.util.regex.Pattern IGNORES_CASE =
      java.util.regex.Pattern.compile("\\(\\?[msU]*+i");
  private static final java.util.regex.Pattern HEX_ESCAPE =
      java.util.regex.Pattern.compile("\\\\x\\{0*(\\p{XDigit}{1,6})}");

  private final Pattern pattern;
  private final long steps;
  private final long sizeBytes;

  private LinearPattern(Pattern pattern) {
    this.pattern = pattern;
    String regex = pattern.pattern();
    this.steps = Math.max(PatternSize.of(regex).steps(), 1);
    long unicodeClasses = regex.toLowerCase(Locale.ROOT).split("\\\\p", -1).length - 1L;
    this.sizeBytes = PATTERN_BYTES + steps * STEP_BYTES + unicodeClasses * UNICODE_CLASS_BYTES;
  }

  /**
   * Returns the reason for rejecting a pattern, phrased to follow the pattern in a message, or
   * empty if it is accepted.
   */
  public static Optional<String> validationError(String regex, int maxChars) {
    if (regex.length() > maxChars) {
      return Optional.of(
          "has %d characters, more than %d: use a shorter pattern"
              .formatted(regex.length(), maxChars));
    }
    PatternSize size = PatternSize.of(regex);
    if (size.steps() > MAX_STEPS) {
      return Optional.of(
          "expands to more than %d steps: use smaller repeat counts".formatted(MAX_STEPS));
    }
    if (size.branches() > MAX_BRANCHES) {
      return Optional.of(
          "has more than %d alternatives and optional parts: simplify it".formatted(MAX_BRANCHES));
    }
    if (size.depth() > MAX_DEPTH) {
      return Optional.of(
          "is nested too deeply: use at most 250 nested groups, and * or + instead of a range"
              + " of more than 500 repetitions");
    }
    if (foldsForever(regex)) {
      return Optional.of("ignores the case of U+1C80 to U+1C88: remove (?i), or narrow the range");
    }
    try {
      Pattern.compile(regex);
      return Optional.empty();
    } catch (PatternSyntaxException e) {
      return Optional.of("is not a valid regular expression: " + e.getDescription());
    }
  }

  /**
   * Returns whether the pattern may ignore the case of old Cyrillic letters, also within a range.
   * RE2/J 1.8 never finishes compiling such a pattern.
   */
  private static boolean foldsForever(String regex) {
    if (!IGNORES_CASE.matcher(regex).find()) {
      return false;
    }
    int[] letters =
        HEX_ESCAPE
            .matcher(regex)
            .replaceAll(escape -> {
              int letter = Integer.parseInt(escape.group(1), 16);
              return Character.toString(Math.clamp(letter, 0x100, 0x2000));
            })
            .replace("-\\", "-")
            .codePoints()
            .toArray();
    boolean mayBeInClass = false;
    for (int i = 0; i < letters.length; i++) {
      boolean endsRange = mayBeInClass && i > 1 && letters[i - 1] == '-';
      if (letters[i] >= 0x1c80 && letters[endsRange ? i - 2 : i] <= 0x1c88) {
        return true;
      }
      mayBeInClass |= letters[i] == '[';
    }
    return false;
  }

  /** Compiles a pattern that has no {@link #validationError}. */
  public static LinearPattern of(String regex) {
    return new LinearPattern(Pattern.compile(regex));
  }

  /**
   * Returns the length of the compiled pattern, which is the maximum number of steps per matched
   * character.
   */
  public long steps() {
    return steps;
  }

  /** Returns the estimated heap size of the compiled pattern. */
  public long sizeBytes() {
    return sizeBytes;
  }

  /** Returns whether the whole text matches. */
  public boolean matches(String text) {
    return pattern.matches(text);
  }

  /** Returns whether a part of the text matches. */
  public boolean occursIn(String text) {
    return pattern.matcher(text).find();
  }

  @Override
  public String toString() {
    return pattern.pattern();
  }
}
