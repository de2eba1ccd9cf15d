package io.dure.schema;

import io.dure.schema.DeclaredType.Kind;
import io.dure.schema.avro.AvroTypes;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;
import org.apache.avro.Schema;

/** Converts Avro records. Serializers write a top-level byte array without a length. */
final class AvroRecordSchema implements RecordSchema {
  private final Schema root;

  AvroRecordSchema(SchemaSource source) throws IOException {
    var types = new AvroTypes();
    for (String reference : new LinkedHashSet<>(source.references().values())) {
      var _ = types.parse(reference);
    }
    root = types.parse(source.text());
  }

  @Override
  public void decode(Payload payload, JsonOutput output) throws IOException, DecodingException {
    byte[] data = payload.data();
    if (hasJsonEncoding(payload)) {
      JsonRecordSchema.copy(payload, output);
    } else if (root.getType() == Schema.Type.BYTES) {
      AvroReader.writeBytes(root, Arrays.copyOfRange(data, payload.start(), data.length), output);
    } else {
      AvroReader.read(root, ByteBuffer.wrap(data, payload.start(), payload.length()), output);
    }
  }

  private static boolean hasJsonEncoding(Payload payload) {
    return payload.header(payload.part().header("encoding")).equals("JSON");
  }

  @Override
  public byte[] encode(JsonInput input, Payload template, Optional<Original> original)
      throws IOException, DecodingException {
    if (hasJsonEncoding(template)) {
      throw new DecodingException("Avro's JSON encoding cannot be written");
    }
    var alternatives = new OriginalBranches();
    original.ifPresent(it -> alternatives.add(it, input));
    return template.replaceFrom(
        template.start(),
        root.getType() == Schema.Type.BYTES
            ? AvroScalars.bytes(root, input)
            : new AvroWriter(alternatives).encode(root, input));
  }

  @Override
  public void check(Payload payload) throws IOException, DecodingException {
    if (root.getType() != Schema.Type.BYTES) {
      AvroReader.check(root, ByteBuffer.wrap(payload.data(), payload.start(), payload.length()));
    }
  }

  @Override
  public DeclaredType type(Payload prefix) {
    return typeOf(root);
  }

  @Override
  public List<DeclaredType> types() {
    return List.of(typeOf(root));
  }

  private static DeclaredType typeOf(Schema schema) {
    String logical = schema.getLogicalType() == null ? "" : schema.getLogicalType().getName();
    return switch (schema.getType()) {
      case RECORD -> DeclaredType.object(() -> members(schema));
      case UNION ->
          DeclaredType.union(
              schema.getTypes().stream()
                  .filter(it -> it.getType() != Schema.Type.NULL)
                  .map(AvroRecordSchema::typeOf)
                  .toList(),
              schema.isNullable());
      case ENUM -> DeclaredType.oneOf(schema.getEnumSymbols());
      case STRING -> DeclaredType.of(Kind.TEXT);
      case BYTES, FIXED -> DeclaredType.of(logical.equals("decimal") ? Kind.NUMBER : Kind.TEXT);
      case INT, LONG ->
          DeclaredType.of(
              switch (logical.split("-", 2)[0]) {
                case "date" -> Kind.DATE;
                case "time" -> Kind.TEXT;
                case "timestamp" -> Kind.INSTANT;
                case "local" -> Kind.LOCAL_TIME;
                default -> Kind.INTEGER;
              });
      case FLOAT, DOUBLE -> DeclaredType.of(Kind.NUMBER);
      case BOOLEAN -> DeclaredType.of(Kind.BOOLEAN);
      case NULL -> DeclaredType.union(List.of(), true);
      case ARRAY, MAP -> DeclaredType.of(Kind.OTHER);
    };
  }

  private static SequencedMap<String, DeclaredType> members(Schema record) {
    var members = new LinkedHashMap<String, DeclaredType>();
    record.getFields().forEach(it -> members.put(it.name(), typeOf(it.schema())));
    return members;
  }
}
