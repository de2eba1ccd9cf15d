package io.dure.schema;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import java.io.IOException;
import java.io.StringWriter;

/**
 * The JSON text of one record. Its size is limited, because a few bytes can declare billions of
 * empty elements.
 */
final class JsonOutput {
  static final JsonFactory FACTORY = new JsonFactory();

  private static final int MAX_CHARS = 8 << 20;

  /** The limit also depends on the size of the record, so that small records take little time. */
  private static final int BASE_CHARS = 256 << 10;

  private static final int CHARS_PER_BYTE = 100;

  /** The growing buffer, the string and its encoded form. */
  private static final int HEAP_PER_CHAR = 8;

  /** The limit for the text, and for the objects that a format needs to produce it. */
  final long maxHeapBytes;

  private final StringWriter text = new StringWriter();
  private final JsonGenerator generator;
  private final long maxChars;

  JsonOutput(int recordBytes, long maxHeapBytes) throws IOException {
    this.maxHeapBytes = maxHeapBytes;
    generator = FACTORY.createGenerator(text);
    maxChars =
        Math.min(
            Math.min(MAX_CHARS, maxHeapBytes / HEAP_PER_CHAR),
            BASE_CHARS + (long) CHARS_PER_BYTE * recordBytes);
  }

  /** Returns the generator for the next value, after checking the depth and the size so far. */
  JsonGenerator next() throws DecodingException {
    RecordSchema.checkDepth(generator.getOutputContext().getNestingDepth());
    if (text.getBuffer().length() > maxChars) {
      throw new DecodingException("the decoded text exceeds " + maxChars + " characters");
    }
    return generator;
  }

  String finish() throws IOException, DecodingException {
    next().close();
    return text.toString();
  }
}
