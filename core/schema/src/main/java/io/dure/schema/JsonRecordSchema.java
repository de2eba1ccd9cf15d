package io.dure.schema;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * Converts records with a JSON Schema. They contain JSON text, so the schema is needed only to
 * validate what is written.
 */
final class JsonRecordSchema implements RecordSchema {
  private final SchemaSource source;
  private @Nullable JsonValidation validation;

  JsonRecordSchema(SchemaSource source) {
    this.source = source;
  }

  @Override
  public synchronized byte[] encode(JsonNode json, Payload template, boolean replaces)
      throws IOException, DecodingException {
    if (validation == null) {
      validation = new JsonValidation(source);
    }
    validation.check(json);
    return template.replaceFrom(
        template.start(), ExactJson.MAPPER.writeValueAsString(json).getBytes(UTF_8));
  }

  @Override
  public void decode(Payload payload, JsonOutput output) throws IOException, DecodingException {
    copy(payload, output);
  }

  static void copy(Payload payload, JsonOutput output) throws IOException, DecodingException {
    try (JsonParser parser =
        JsonOutput.FACTORY.createParser(payload.data(), payload.start(), payload.length())) {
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
