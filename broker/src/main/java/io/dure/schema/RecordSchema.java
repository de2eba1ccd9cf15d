package io.dure.schema;

import java.io.IOException;

/** A parsed schema in one of the formats. Thread-safe. */
interface RecordSchema {
  /** The maximum nesting depth of a record. */
  int MAX_DEPTH = 100;

  /** Converts a key or value, which includes the schema ID prefix, to one JSON value. */
  void decode(byte[] data, JsonOutput output) throws IOException, DecodingException;

  static void checkDepth(int depth) throws DecodingException {
    if (depth > MAX_DEPTH) {
      throw new DecodingException("the data is nested more than " + MAX_DEPTH + " levels deep");
    }
  }
}
