package io.dure.schema;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;

/** A parsed schema in one of the formats. Thread-safe. */
interface RecordSchema {
  /** The maximum nesting depth of a record. */
  int MAX_DEPTH = 100;

  /** Converts a key or value to one JSON value. */
  void decode(Payload payload, JsonOutput output) throws IOException, DecodingException;

  /**
   * Converts JSON to a key or value with the prefix and the message type of the template.
   *
   * @param replaces whether the template is a complete key or value that the result replaces
   */
  byte[] encode(JsonNode json, Payload template, boolean replaces)
      throws IOException, DecodingException;

  /**
   * Returns the bytes between the schema ID and the data that select a message type.
   *
   * @param message its name, or an empty string for the first type
   */
  default byte[] selector(String message) throws IOException, DecodingException {
    if (!message.isEmpty()) {
      throw new DecodingException("only a Protobuf schema has messages");
    }
    return new byte[0];
  }

  static void checkDepth(int depth) throws DecodingException {
    if (depth > MAX_DEPTH) {
      throw new DecodingException("the data is nested more than " + MAX_DEPTH + " levels deep");
    }
  }
}
