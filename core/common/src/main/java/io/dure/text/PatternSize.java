package io.dure.text;

import java.util.ArrayDeque;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Estimates the size of a regular expression in RE2 syntax without compiling it. A counted
 * repetition multiplies its operand, so nested counts multiply and adjacent ones add up.
 *
 * @param steps the length of the compiled program
 * @param branches the steps that consume no character; the matcher may recurse through all of them
 * @param depth the height of the syntax tree, through which the compiler recurses
 */
record PatternSize(long steps, long branches, long depth) {
  private static final PatternSize NOTHING = new PatternSize(0, 0, 0);
  private static final PatternSize CHARACTER = new PatternSize(1, 0, 0);
  private static final PatternSize BRANCH = new PatternSize(1, 1, 0);

  /** The tree levels per group: a repetition, a capture, an alternation and a concatenation. */
  private static final int GROUP_LEVELS = 4;

  private static final long SATURATED = Integer.MAX_VALUE;

  private static final Pattern COUNT = Pattern.compile("\\{(\\d{1,9})(,(\\d{1,9})?)?}");
  private static final Pattern FLAGS = Pattern.compile("\\(\\?[a-zA-Z-]*+([:)])");
  private static final Pattern BRACED_ESCAPE = Pattern.compile("\\\\[pPx]\\{[\\w^]*+}");
  private static final Pattern NAMED_CLASS = Pattern.compile("\\[:\\^?[a-z]++:]");

  /** Scans a pattern and tracks its open groups. */
  private static final class Reader {
    private final String regex;
    private final ArrayDeque<PatternSize> enclosing = new ArrayDeque<>();
    private PatternSize before = NOTHING;

    /** The operand of any repetition that follows. */
    private PatternSize last = NOTHING;

    private int at;

    Reader(String regex) {
      this.regex = regex;
    }

    PatternSize read() {
      while (at < regex.length()) {
        switch (regex.charAt(at)) {
          case '\\' -> escape();
          case '[' -> characterClass();
          case '(' -> open();
          case ')' -> close();
          case '{' -> count();
          case '*', '+', '?' -> {
            last = last.plus(BRANCH);
            at++;
          }
          case '|', '^', '$' -> operand(BRANCH, at + 1);
          default -> operand(CHARACTER, at + 1);
        }
      }
      while (!enclosing.isEmpty()) {
        close();
      }
      return before.plus(last);
    }

    private void operand(PatternSize size, int end) {
      before = before.plus(last);
      last = size;
      at = end;
    }

    private Matcher here(Pattern pattern) {
      return pattern.matcher(regex).region(at, regex.length());
    }

    private void escape() {
      Matcher braced = here(BRACED_ESCAPE);
      if (regex.startsWith("\\Q", at)) {
        int found = regex.indexOf("\\E", at + 2);
        int end = found < 0 ? regex.length() : found;
        for (at += 2; at < end; ) {
          operand(CHARACTER, at + 1);
        }
        at = end + 2;
      } else if (braced.lookingAt()) {
        operand(CHARACTER, braced.end());
      } else {
        boolean assertion = at + 1 < regex.length() && "AbBz".indexOf(regex.charAt(at + 1)) >= 0;
        operand(assertion ? BRANCH : CHARACTER, at + 2);
      }
    }

    private void characterClass() {
      at += regex.startsWith("[^", at) ? 2 : 1;
      // A closing bracket in the first position is a literal.
      for (boolean first = true; at < regex.length() && (first || regex.charAt(at) != ']'); ) {
        Matcher named = here(NAMED_CLASS);
        at = named.lookingAt() ? named.end() : at + (regex.charAt(at) == '\\' ? 2 : 1);
        first = false;
      }
      operand(CHARACTER, at + 1);
    }

    private void open() {
      Matcher flags = here(FLAGS);
      boolean hasFlags = flags.lookingAt();
      at = hasFlags ? flags.end() : at + 1;
      // A flag group is not an operand: a repetition after it applies to the preceding operand.
      if (!hasFlags || ":".equals(flags.group(1))) {
        enclosing.push(before.plus(last));
        before = hasFlags ? NOTHING : BRANCH.plus(BRANCH);
        last = NOTHING;
      }
    }

    private void close() {
      PatternSize group = before.plus(last);
      before = enclosing.isEmpty() ? NOTHING : enclosing.pop();
      last = new PatternSize(Math.max(group.steps, 1), group.branches, group.depth + GROUP_LEVELS);
      at++;
    }

    private void count() {
      Matcher count = here(COUNT);
      if (!count.lookingAt()) {
        operand(CHARACTER, at + 1);
        return;
      }
      long min = Long.parseLong(count.group(1));
      long max = count.group(3) == null ? min : Long.parseLong(count.group(3));
      long optional = count.group(2) == null ? 0 : Math.max(max - min, 1);
      last = last.times(Math.max(Math.max(min, max), 1)).plus(BRANCH.times(optional));
      // Each optional repetition is nested in the one before it.
      last = new PatternSize(last.steps, last.branches, last.depth + 2 * optional);
      at = count.end();
    }
  }

  /** Returns the size of a pattern. The result is undefined for an invalid pattern. */
  static PatternSize of(String regex) {
    return new Reader(regex).read();
  }

  private PatternSize plus(PatternSize other) {
    return new PatternSize(
        Math.min(steps + other.steps, SATURATED),
        Math.min(branches + other.branches, SATURATED),
        Math.max(depth, other.depth));
  }

  private PatternSize times(long count) {
    return new PatternSize(
        Math.min(steps * count, SATURATED), Math.min(branches * count, SATURATED), depth);
  }
}
