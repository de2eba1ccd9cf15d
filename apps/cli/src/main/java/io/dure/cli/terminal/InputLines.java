package io.dure.cli.terminal;

import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.Reader;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/**
 * Reads lines as bytes, in any encoding. Strips Windows line endings and a byte order mark. If the
 * mark indicates UTF-16, the lines are converted to UTF-8.
 */
public final class InputLines {
  public static final int MAX_LINE_BYTES = 256 << 20;

  private static final int MARK_BYTES = 3;

  private interface Source {
    /** Returns the next byte, or -1 at the end of the input. */
    int read() throws IOException;
  }

  private final Source source;

  public InputLines(InputStream input) throws IOException {
    var buffered = new BufferedInputStream(input, 1 << 16);
    buffered.mark(MARK_BYTES);
    // Read the mark byte by byte to avoid blocking on input that has not been typed yet.
    int first = buffered.read();
    int second = first == 0xef || first == 0xff || first == 0xfe ? buffered.read() : -1;
    if (first == 0xff && second == 0xfe) {
      source = converted(buffered, StandardCharsets.UTF_16LE);
    } else if (first == 0xfe && second == 0xff) {
      source = converted(buffered, StandardCharsets.UTF_16BE);
    } else {
      if (first != 0xef || second != 0xbb || buffered.read() != 0xbf) {
        buffered.reset();
      }
      source = buffered::read;
    }
  }

  /**
   * Returns the next line without its line ending, or empty at the end of the input. Blocks until
   * the line is complete.
   */
  public Optional<byte[]> next() throws IOException {
    int next = source.read();
    if (next < 0) {
      return Optional.empty();
    }
    var line = new Line();
    while (next >= 0 && next != '\n') {
      if (line.size() == MAX_LINE_BYTES) {
        throw new IOException("a line is longer than 256 MiB");
      }
      line.write(next);
      next = source.read();
    }
    return Optional.of(line.content());
  }

  private static Source converted(InputStream input, Charset charset) {
    Reader reader = new InputStreamReader(input, charset);
    return new Source() {
      private byte[] encoded = new byte[0];
      private int at;

      @Override
      public int read() throws IOException {
        if (at == encoded.length) {
          int unit = reader.read();
          if (unit < 0) {
            return -1;
          }
          String text = String.valueOf((char) unit);
          if (Character.isHighSurrogate((char) unit)) {
            text += (char) reader.read();
          }
          encoded = text.getBytes(StandardCharsets.UTF_8);
          at = 0;
        }
        return encoded[at++] & 0xff;
      }
    };
  }

  private static final class Line extends ByteArrayOutputStream {
    byte[] content() {
      if (count > 0 && buf[count - 1] == '\r') {
        count--;
      }
      return toByteArray();
    }
  }
}
