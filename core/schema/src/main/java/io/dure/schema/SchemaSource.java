package io.dure.schema;

import java.util.SequencedMap;

/**
 * A schema as the registry returns it. Protobuf schemas are text, or descriptors in Base64.
 *
 * @param format the registry's schema type
 * @param references the direct and indirect references by name, each after its own references
 */
record SchemaSource(String format, String text, SequencedMap<String, String> references) {
  static final String AVRO = "AVRO";
  static final String PROTOBUF = "PROTOBUF";
  static final String JSON = "JSON";

  long chars() {
    return text.length() + references.values().stream().mapToLong(String::length).sum();
  }

  RecordSchema parse() throws DecodingException {
    try {
      return switch (format) {
        case AVRO -> new AvroRecordSchema(this);
        case PROTOBUF -> ProtobufRecordSchema.of(this);
        case JSON -> new JsonRecordSchema(this);
        default -> throw new DecodingException("the schema is not Avro, Protobuf or JSON Schema");
      };
    } catch (RuntimeException invalid) {
      throw DecodingException.of("the schema is invalid", invalid);
    } catch (StackOverflowError tooDeep) {
      // The parsers are recursive and have no limit.
      throw new DecodingException("the schema is nested too deeply");
    }
  }
}
