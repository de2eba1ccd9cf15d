package io.dure.cli.terminal;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.dure.text.TextInput;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.nio.charset.Charset;
import java.util.Optional;

/**
 * Reads lines as bytes. Input with a byte order mark is converted to UTF-8; other input may be
 * binary, and is left unchanged.
 *
 * <p>A line ends with LF or CRLF. A carriage return alone also ends lines if the first line is text
 * and ends with one. Otherwise it is data, so that binary lines stay intact.
 */
public final class InputLines {
  /** The limit for the input of one record. The heap must hold several copies of it. */
  public static final int MAX_BYTES =
      (int) Math.min(256 << 20, Runtime.getRuntime().maxMemory() / 8);

  public static final String TOO_LARGE =
      "too large for one record; the limit grows with the heap, up to DURE_JVM_OPTS=-Xmx2g";

  private final InputStreamReader reader;
  private final boolean isRaw;
  private final char[] buffer = new char[8192];
  private int at;
  private int end;
  private long number;
  private boolean returnEndsLines = true;
  private boolean endedWithReturn;
  private boolean hasInnerReturn;

  public InputLines(InputStream input) throws IOException {
    reader = TextInput.open(input, ISO_8859_1); // one character for each byte
    isRaw = Charset.forName(reader.getEncoding()).equals(ISO_8859_1);
  }

  /**
   * Returns the next line without its line ending, or empty at the end of the input. Blocks until
   * the line is complete.
   */
  public Optional<byte[]> next() throws IOException {
    if (endedWithReturn && fill() && buffer[at] == '\n') {
      at++;
      returnEndsLines &= number > 1;
    }
    if (!fill()) {
      return Optional.empty();
    }
    number++;
    var line = new StringBuilder();
    while (fill()) {
      int start = at;
      while (at < end && buffer[at] != '\n' && !(returnEndsLines && buffer[at] == '\r')) {
        at++;
      }
      if (line.length() + at - start > (isRaw ? MAX_BYTES : MAX_BYTES / Character.BYTES)) {
        throw new IOException("line " + number + " is " + TOO_LARGE);
      }
      line.append(buffer, start, at - start);
      if (at < end) {
        endedWithReturn = buffer[at] == '\r';
        if (number == 1 && returnEndsLines && !(endedWithReturn && isText(bytes(line)))) {
          returnEndsLines = false;
          continue;
        }
        at++;
        break;
      }
    }
    if (!line.isEmpty() && line.charAt(line.length() - 1) == '\r') {
      line.setLength(line.length() - 1);
    }
    hasInnerReturn = line.indexOf("\r") >= 0;
    return Optional.of(bytes(line));
  }

  /** Returns whether the last line contains a carriage return as data. */
  public boolean hasInnerReturn() {
    return hasInnerReturn;
  }

  /** Waits for a character, and returns false at the end of the input. */
  private boolean fill() throws IOException {
    if (at == end) {
      at = 0;
      end = reader.read(buffer);
    }
    return end > 0;
  }

  private byte[] bytes(StringBuilder line) throws IOException {
    String text = line.toString();
    if (!isRaw && text.indexOf(TextInput.UNDECODABLE) >= 0) {
      throw new IOException("line " + number + " is not in the encoding of the byte order mark");
    }
    return text.getBytes(isRaw ? ISO_8859_1 : UTF_8);
  }

  private static boolean isText(byte[] line) {
    return new String(line, UTF_8)
        .chars()
        .noneMatch(it -> (it < ' ' && it != '\t') || it == 0xfffd);
  }
}
