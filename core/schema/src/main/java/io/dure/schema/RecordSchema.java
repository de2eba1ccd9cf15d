package io.dure.schema;

import io.dure.schema.budget.WorkBudget;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A parsed schema in one of the formats. Its conversions are charged to the current {@link
 * WorkBudget}. Thread-safe.
 */
interface RecordSchema {
  /** The maximum nesting depth of a record. */
  int MAX_DEPTH = 100;

  /** The steps for decoding any record, and those for each of its bytes. */
  long DECODING_STEPS = 1_000_000;

  long DECODING_STEPS_PER_BYTE = 200;

  /** See {@link SchemaDecoder.Decoded}. */
  record Text(String json, Map<String, String> types) {}

  /** Converts a key or value to one JSON value. */
  void decode(Payload payload, JsonOutput output) throws IOException, DecodingException;

  /** Fails unless any reader of Confluent's wire format can decode all of the data. */
  void check(Payload payload) throws IOException, DecodingException;

  /** Returns the type of the data that begins like this. */
  DeclaredType type(Payload prefix) throws IOException, DecodingException;

  /** Returns all types that a record can have. */
  List<DeclaredType> types() throws DecodingException;

  /** Converts a key or value to JSON text, with a budget that depends on its size. */
  default Text decode(Payload payload, long maxHeapBytes) throws DecodingException {
    long steps =
        Math.min(
            WorkBudget.SCHEMA_STEPS, DECODING_STEPS + DECODING_STEPS_PER_BYTE * payload.length());
    try {
      return WorkBudget.of(steps, maxHeapBytes)
          .run(() -> {
            var output = new JsonOutput(payload.data().length, false);
            decode(payload, output);
            return new Text(output.finish(), output.types());
          });
    } catch (DecodingException e) {
      throw e;
    } catch (JsonOutput.TooLong e) {
      throw new DecodingException(String.valueOf(e.getMessage()));
    } catch (WorkBudget.Exhausted e) {
      throw DecodingException.of("the data is too large to decode", e);
    } catch (Exception malformed) {
      // The libraries report some malformed data with unchecked exceptions.
      throw DecodingException.of("the data does not match the schema", malformed);
    }
  }

  /**
   * Converts JSON to a key or value with the prefix and the message type of the template.
   *
   * @param original the decoded template, if it is a complete key or value that the result replaces
   */
  byte[] encode(JsonInput input, Payload template, Optional<Original> original)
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
