package io.dure.search;

import java.nio.charset.Charset;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.Set;

/**
 * A text to search for in bytes of one encoding. It is compared with Unicode's simple case folding.
 * Non-ASCII characters also match their JSON escapes. Immutable.
 */
final class EncodedText {
  /** The letters, such as the final sigma, that are a third case of another letter. */
  private static final String THIRD_CASES = "µİıſǅǈǋǲςϐϑϕϖϰϱϴϵẛẞ\u2126\u212a\u212b";

  /** The possible encodings of each character. No encoding is a prefix of another. */
  private final byte[][][] characters;

  /** For each byte, bit N is set if a match can have it at position N. */
  private final int[] positions = new int[256];

  /** The number of positions in {@link #positions}. No match is shorter. */
  private final int window;

  /**
   * @param text a non-empty text
   */
  EncodedText(String text, Charset charset) {
    characters = text.codePoints().mapToObj(it -> encodings(it, charset)).toArray(byte[][][]::new);
    int shortest = 0;
    long starts = 1;
    for (byte[][] ways : characters) {
      long ends = 0;
      for (byte[] way : ways) {
        for (int i = 0; i < way.length; i++) {
          positions[way[i] & 0xff] |= (int) (starts << i);
        }
        ends |= starts << way.length;
      }
      starts = ends;
      shortest += Arrays.stream(ways).mapToInt(way -> way.length).min().orElseThrow();
    }
    window = Math.min(shortest, Integer.SIZE);
  }

  private static int fold(int character) {
    return Character.toLowerCase(Character.toUpperCase(character));
  }

  private static byte[][] encodings(int character, Charset charset) {
    int folded = fold(character);
    var cases = new StringBuilder().appendCodePoint(character).appendCodePoint(folded);
    cases.appendCodePoint(Character.toUpperCase(folded));
    THIRD_CASES.chars().filter(letter -> fold(letter) == folded).forEach(cases::appendCodePoint);
    Set<String> ways = new LinkedHashSet<>();
    for (int letter : cases.codePoints().toArray()) {
      String plain = Character.toString(letter);
      ways.add(plain);
      if (letter > 0x7f) {
        ways.add(escaped(plain, "\\u%04x"));
        ways.add(escaped(plain, "\\u%04X"));
      }
    }
    return ways.stream().map(way -> way.getBytes(charset)).toArray(byte[][]::new);
  }

  private static String escaped(String character, String format) {
    var escaped = new StringBuilder();
    character.chars().forEach(unit -> escaped.append(format.formatted(unit)));
    return escaped.toString();
  }

  /**
   * Returns the position of the first match, or -1. Each window is read backward until no match can
   * contain the bytes read, so most bytes are skipped (the BNDM algorithm, simplified).
   */
  int in(byte[] bytes, WorkLimit work) {
    int[] table = positions;
    int last = window - 1;
    int start = 0;
    while (start + last < bytes.length) {
      int at = start + last;
      int possible = table[bytes[at] & 0xff];
      while (possible != 0 && at > start) {
        possible = (possible >>> 1) & table[bytes[--at] & 0xff];
      }
      if (start + last - at > 2) {
        work.spend(start + last - at);
      }
      if ((possible & 1) != 0 && isAt(bytes, start, work)) {
        return start;
      }
      start = at + 1;
    }
    return -1;
  }

  private boolean isAt(byte[] bytes, int start, WorkLimit work) {
    int at = start;
    for (byte[][] ways : characters) {
      work.spend(1);
      int length = matchLength(ways, bytes, at);
      if (length == 0) {
        return false;
      }
      at += length;
    }
    return true;
  }

  private static int matchLength(byte[][] ways, byte[] bytes, int at) {
    for (byte[] way : ways) {
      int end = at + way.length;
      if (end <= bytes.length
          && bytes[at] == way[0]
          && Arrays.equals(bytes, at, end, way, 0, way.length)) {
        return way.length;
      }
    }
    return 0;
  }
}
