package io.dure.cli.records;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.JsonNode;
import io.dure.cli.terminal.InputLines;
import io.dure.schema.ExactJson;
import java.io.IOException;
import java.io.Reader;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharacterCodingException;
import java.util.Optional;

/**
 * Reads a sequence of JSON values in any layout, and replaces each top-level array with its
 * elements. A value is returned as soon as its last line is complete.
 */
final class ProduceJsonReader {
  private final JsonParser parser;
  private long linesRead;
  private long line;

  ProduceJsonReader(InputLines lines) throws IOException {
    parser =
        ExactJson.MAPPER.createParser(
            new Reader() {
              private CharBuffer rest = CharBuffer.allocate(0);

              @Override
              public int read(char[] into, int at, int length) throws IOException {
                if (!rest.hasRemaining()) {
                  Optional<byte[]> next = lines.next();
                  if (next.isEmpty()) {
                    return -1;
                  }
                  linesRead++;
                  // Concatenated files have byte order marks between their lines.
                  String text = utf8(next.get());
                  rest = CharBuffer.wrap(text + "\n").position(text.startsWith("\uFEFF") ? 1 : 0);
                }
                return rest.read(CharBuffer.wrap(into, at, length));
              }

              @Override
              public void close() {}
            });
  }

  static String utf8(byte[] bytes) {
    try {
      return UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes)).toString();
    } catch (CharacterCodingException e) {
      throw new IllegalArgumentException(
          "the text is not UTF-8; save it as UTF-8, or convert it with iconv -f ENCODING -t UTF-8",
          e);
    }
  }

  /** Returns the line of the last error, or on which the last value starts. */
  long line() {
    return line;
  }

  /**
   * Returns the next value, or empty at the end of the input.
   *
   * @throws IllegalArgumentException with a message for the user if the input is malformed
   */
  Optional<JsonNode> next() throws IOException {
    try {
      JsonToken token = parser.nextToken();
      while (token == JsonToken.END_ARRAY
          || (token == JsonToken.START_ARRAY && parser.getParsingContext().getParent().inRoot())) {
        token = parser.nextToken();
      }
      line = linesRead;
      return token == null ? Optional.empty() : Optional.of(parser.<JsonNode>readValueAsTree());
    } catch (JsonProcessingException e) {
      line = linesRead;
      throw new IllegalArgumentException(ExactJson.problem(e), e);
    } catch (IllegalArgumentException e) {
      line = linesRead;
      throw e;
    }
  }
}
