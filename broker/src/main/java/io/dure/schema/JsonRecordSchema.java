package io.dure.schema;

import static io.dure.schema.SchemaId.SHORT_PREFIX;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import java.io.IOException;

/**
 * Decodes records with a JSON Schema. They contain JSON text, so the schema and its {@code $ref}
 * targets are not needed. Records are not validated against the schema.
 */
final class JsonRecordSchema implements RecordSchema {
  @Override
  public void decode(byte[] data, JsonOutput output) throws IOException, DecodingException {
    try (JsonParser parser =
        JsonOutput.FACTORY.createParser(data, SHORT_PREFIX, data.length - SHORT_PREFIX)) {
      do {
        JsonToken token = parser.nextToken();
        if (token == null) {
          throw new DecodingException("the data is empty");
        }
        if (token.isNumeric()) {
          // Copying the text preserves all digits.
          output.next().writeNumber(parser.getText());
        } else {
          output.next().copyCurrentEvent(parser);
        }
      } while (!parser.getParsingContext().inRoot());
      if (parser.nextToken() != null) {
        throw new DecodingException("the data contains more than one JSON value");
      }
    } catch (JsonProcessingException malformed) {
      throw new DecodingException("the data is not valid JSON");
    }
  }
}
