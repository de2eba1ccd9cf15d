package io.dure.console.records;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashSet;
import java.util.Set;

/**
 * A text to search for in stored bytes. It is compared as UTF-8, ignoring case. Non-ASCII
 * characters also match their JSON escapes.
 */
final class SearchText {
  /** The possible encodings of each character. No encoding is a prefix of another. */
  private final byte[][][] characters;

  private final boolean[] begins = new boolean[256];

  /**
   * @param text a non-empty text
   */
  SearchText(String text) {
    characters = text.codePoints().mapToObj(SearchText::encodings).toArray(byte[][][]::new);
    for (byte[] way : characters[0]) {
      begins[way[0] & 0xff] = true;
    }
  }

  private static byte[][] encodings(int character) {
    Set<String> ways = new LinkedHashSet<>();
    int[] letters = {character, Character.toLowerCase(character), Character.toUpperCase(character)};
    for (int letter : letters) {
      String plain = Character.toString(letter);
      ways.add(plain);
      if (letter > 0x7f) {
        ways.add(escaped(plain, "\\u%04x"));
        ways.add(escaped(plain, "\\u%04X"));
      }
    }
    return ways.stream().map(way -> way.getBytes(StandardCharsets.UTF_8)).toArray(byte[][]::new);
  }

  private static String escaped(String character, String format) {
    var escaped = new StringBuilder();
    character.chars().forEach(unit -> escaped.append(format.formatted(unit)));
    return escaped.toString();
  }

  /**
   * Returns the position of the first match relative to the buffer's position, or -1 if there is no
   * match.
   */
  int in(ByteBuffer bytes) {
    for (int at = bytes.position(); at < bytes.limit(); at++) {
      if (begins[bytes.get(at) & 0xff] && isAt(bytes, at)) {
        return at - bytes.position();
      }
    }
    return -1;
  }

  boolean isIn(String text) {
    return in(ByteBuffer.wrap(text.getBytes(StandardCharsets.UTF_8))) >= 0;
  }

  private boolean isAt(ByteBuffer bytes, int start) {
    int at = start;
    for (byte[][] ways : characters) {
      int length = matchLength(ways, bytes, at);
      if (length == 0) {
        return false;
      }
      at += length;
    }
    return true;
  }

  private static int matchLength(byte[][] ways, ByteBuffer bytes, int at) {
    for (byte[] way : ways) {
      if (way.length <= bytes.limit() - at && startsWith(bytes, at, way)) {
        return way.length;
      }
    }
    return 0;
  }

  private static boolean startsWith(ByteBuffer bytes, int at, byte[] way) {
    for (int i = 0; i < way.length; i++) {
      if (bytes.get(at + i) != way[i]) {
        return false;
      }
    }
    return true;
  }
}
