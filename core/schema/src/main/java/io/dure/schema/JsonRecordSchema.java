package io.dure.schema;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

/**
 * Converts records with a JSON Schema. They contain JSON text, so the schema is needed only to
 * validate what is written.
 */
final class JsonRecordSchema implements RecordSchema {
  private final SchemaSource source;

  /** A validator loads parts of its schema on demand, so it is reused only after a whole check. */
  private final Queue<JsonValidation> idle = new ConcurrentLinkedQueue<>();

  JsonRecordSchema(SchemaSource source) {
    this.source = source;
  }

  @Override
  public byte[] encode(JsonInput input, Payload template, Optional<Original> original)
      throws DecodingException {
    validate(input.json());
    return template.replaceFrom(template.start(), ExactJson.write(input.json()).getBytes(UTF_8));
  }

  private void validate(JsonNode json) throws DecodingException {
    JsonValidation validation =
        Objects.requireNonNullElseGet(idle.poll(), () -> new JsonValidation(source));
    Optional<String> problem = validation.problem(json);
    idle.add(validation);
    if (problem.isPresent()) {
      throw new DecodingException(problem.get());
    }
  }

  @Override
  public void check(Payload payload) throws DecodingException {
    validate(ExactJson.parseRecord(payload.data(), payload.start()));
  }

  @Override
  public DeclaredType type(Payload prefix) throws DecodingException {
    return types().getFirst();
  }

  @Override
  public List<DeclaredType> types() throws DecodingException {
    try {
      JsonNode root = ExactJson.MAPPER.readTree(source.text());
      return List.of(new JsonDeclaredTypes(root).of(root));
    } catch (JsonProcessingException e) {
      throw new DecodingException("the schema is invalid: " + ExactJson.problem(e));
    }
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
