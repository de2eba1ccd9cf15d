package io.dure.text;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.apache.commons.io.ByteOrderMark.UTF_16BE;
import static org.apache.commons.io.ByteOrderMark.UTF_16LE;

import java.io.BufferedInputStream;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.nio.charset.Charset;
import java.nio.charset.CodingErrorAction;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import org.apache.commons.io.ByteOrderMark;
import org.apache.commons.io.input.BOMInputStream;

/** Decodes the text that users provide: in the encoding of its byte order mark, or else UTF-8. */
public final class TextInput {
  /**
   * Replaces bytes that cannot be decoded. Unlike U+FFFD, it occurs in no text, but it does occur
   * in UTF-16 that lacks its mark.
   */
  public static final char UNDECODABLE = '\0';

  public static final String NOT_UTF_8 =
      "the text is not UTF-8; save it as UTF-8, or convert it with iconv -f ENCODING -t UTF-8";

  private static final int MAX_MARK_BYTES = 3;
  private static final int MAX_FILE_BYTES = 16 << 20;

  private TextInput() {}

  /**
   * Returns a reader that starts after the byte order mark, and never waits beyond a line's end.
   *
   * @param unmarked the encoding of input without a mark
   */
  public static InputStreamReader open(InputStream input, Charset unmarked) throws IOException {
    var bytes = new BufferedInputStream(input);
    bytes.mark(MAX_MARK_BYTES);
    // The library waits for three bytes, which a typed line of ASCII may not have.
    boolean isAscii = bytes.read() < 0x80;
    bytes.reset();
    ByteOrderMark mark =
        isAscii
            ? null
            : BOMInputStream.builder()
                .setInputStream(bytes)
                .setByteOrderMarks(ByteOrderMark.UTF_8, UTF_16LE, UTF_16BE)
                .get()
                .getBOM();
    bytes.reset();
    bytes.skipNBytes(mark == null ? 0 : mark.length());
    Charset charset = mark == null ? unmarked : Charset.forName(mark.getCharsetName());
    return new InputStreamReader(
        bytes,
        charset
            .newDecoder()
            .onMalformedInput(CodingErrorAction.REPLACE)
            .replaceWith(String.valueOf(UNDECODABLE)));
  }

  /** Returns the text with line feeds as line endings. It may contain {@link #UNDECODABLE}. */
  public static String decode(byte[] bytes) throws IOException {
    return open(new ByteArrayInputStream(bytes), UTF_8).readAllAsString().replaceAll("\r\n?", "\n");
  }

  /** Like {@link #decode}, for a file of up to 16 MiB. */
  public static String read(Path file) throws IOException {
    try (InputStream input = Files.newInputStream(file)) {
      byte[] bytes = input.readNBytes(MAX_FILE_BYTES + 1);
      if (bytes.length > MAX_FILE_BYTES) {
        throw new IOException("the file is larger than 16 MiB");
      }
      return decode(bytes);
    }
  }

  /** Returns whether a range of bytes is well-formed UTF-8. */
  public static boolean isUtf8(byte[] bytes, int from, int length) {
    var text = new String(bytes, from, length, UTF_8);
    if (text.indexOf('\ufffd') < 0) {
      return true;
    }
    byte[] again = text.getBytes(UTF_8);
    return Arrays.equals(again, 0, again.length, bytes, from, from + length);
  }

  /** Returns the text, or fails with the number of the first line that could not be decoded. */
  public static String requireDecoded(String text) throws IOException {
    int at = text.indexOf(UNDECODABLE);
    if (at >= 0) {
      throw new IOException(
          "line %d is not valid UTF-8; save the file as UTF-8"
              .formatted(text.substring(0, at + 1).lines().count()));
    }
    return text;
  }
}
