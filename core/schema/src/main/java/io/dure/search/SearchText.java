package io.dure.search;

import static java.nio.charset.StandardCharsets.UTF_16BE;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import org.jspecify.annotations.Nullable;

/**
 * A text to search for in stored bytes, as UTF-8 or UTF-16. Immutable.
 *
 * <p>Case is ignored character by character, so {@code ZOË} finds {@code Zoë}, but {@code SS} does
 * not find {@code ß}.
 */
final class SearchText {
  /** The length of the start of the data that decides whether it is UTF-8. */
  private static final int SAMPLE_BYTES = 64;

  private final EncodedText utf8;
  private final EncodedText littleEndian;
  private final EncodedText bigEndian;

  /**
   * @param text a non-empty text
   */
  SearchText(String text) {
    utf8 = new EncodedText(text, UTF_8);
    littleEndian = new EncodedText(text, UTF_16LE);
    bigEndian = new EncodedText(text, UTF_16BE);
  }

  /** Returns the position of a match, or -1. */
  int in(byte @Nullable [] bytes, WorkLimit work) {
    if (bytes == null) {
      return -1;
    }
    int at = utf8.in(bytes, work);
    // Two ASCII letters are also a Chinese character in UTF-16.
    if (at >= 0 || startsAsUtf8(bytes)) {
      return at;
    }
    at = littleEndian.in(bytes, work);
    return at >= 0 ? at : bigEndian.in(bytes, work);
  }

  /** Text in UTF-16 has control characters or invalid sequences if it is read as UTF-8. */
  private static boolean startsAsUtf8(byte[] bytes) {
    int length = Math.min(bytes.length, SAMPLE_BYTES);
    boolean isAscii = true;
    for (int i = 0; i < length; i++) {
      byte next = bytes[i];
      if (next >= 0 && next < ' ' && next != '\t' && next != '\n' && next != '\r') {
        return false;
      }
      isAscii &= next >= 0;
    }
    return isAscii
        || !UTF_8
            .newDecoder()
            .decode(
                ByteBuffer.wrap(bytes, 0, length),
                CharBuffer.allocate(length),
                length == bytes.length)
            .isError();
  }
}
