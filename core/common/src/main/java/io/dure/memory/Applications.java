package io.dure.memory;

import java.util.Comparator;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Map;
import java.util.Optional;

/**
 * Attributes memory to applications. The owner of a group or transactional ID is not stored, but
 * the IDs that an application generates have a common prefix, followed by counters or a UUID.
 */
public final class Applications {
  private static final int MAX_PREFIX_CHARS = 100;
  private static final int UUID_FIRST_CHARS = 8;

  /** An application, as the prefix of its IDs, and the memory that these use. */
  public record Usage(String prefix, long ids, long bytes) {
    Usage plus(Usage other) {
      return new Usage(prefix, ids + other.ids, bytes + other.bytes);
    }
  }

  private final Map<String, Usage> byPrefix = new HashMap<>();

  /** Returns the text before the first word that is a number, or else before the last digits. */
  public static String prefixOf(String id) {
    int end = Math.min(id.length(), MAX_PREFIX_CHARS);
    int wordStart = 0;
    int hexChars = 0;
    int digits = 0;
    for (int i = 0; i <= end; i++) {
      char next = i < end ? id.charAt(i) : '-';
      if (Character.isLetterOrDigit(next)) {
        hexChars = HexFormat.isHexDigit(next) ? hexChars + 1 : 0;
        digits = Character.isDigit(next) ? digits + 1 : 0;
      } else if (digits > 0 && digits == i - wordStart) {
        return id.substring(0, wordStart);
      } else if (hexChars >= UUID_FIRST_CHARS) {
        return id.substring(0, i - hexChars);
      } else if (i < end) {
        wordStart = i + 1;
        hexChars = 0;
        digits = 0;
      }
    }
    return id.substring(0, end - digits);
  }

  /** Counts an ID, and returns its prefix. */
  public String add(String id, long bytes) {
    return add(new Usage(prefixOf(id), 1, bytes));
  }

  String add(Usage usage) {
    return byPrefix.merge(usage.prefix(), usage, Usage::plus).prefix();
  }

  public long bytesOf(String prefix) {
    Usage usage = byPrefix.get(prefix);
    return usage == null ? 0 : usage.bytes();
  }

  public Optional<Usage> largest() {
    return byPrefix.values().stream()
        .max(Comparator.comparingLong(Usage::bytes).thenComparing(Usage::prefix));
  }
}
