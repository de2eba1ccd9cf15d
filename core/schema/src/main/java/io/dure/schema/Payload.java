package io.dure.schema;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.dure.schema.SchemaId.HeaderLookup;
import io.dure.schema.SchemaId.RecordPart;
import java.util.Arrays;

/**
 * A key or a value with a schema ID.
 *
 * @param start the position after the schema ID
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
record Payload(RecordPart part, byte[] data, int start, HeaderLookup headers) {
  int length() {
    return data.length - start;
  }

  /** Returns the text of a header, which is empty if the header is missing. */
  String header(String name) {
    byte[] value = headers.last(name);
    return value == null ? "" : new String(value, UTF_8);
  }

  /** Returns the data up to a position, followed by other bytes. */
  byte[] replaceFrom(int position, byte[] rest) {
    byte[] result = Arrays.copyOf(data, position + rest.length);
    System.arraycopy(rest, 0, result, position, rest.length);
    return result;
  }
}
