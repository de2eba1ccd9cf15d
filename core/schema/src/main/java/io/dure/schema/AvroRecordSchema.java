package io.dure.schema;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.databind.JsonNode;
import java.io.ByteArrayInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.apache.avro.LogicalType;
import org.apache.avro.LogicalTypes;
import org.apache.avro.NameValidator;
import org.apache.avro.Schema;
import org.apache.avro.io.Decoder;
import org.apache.avro.io.DecoderFactory;

/**
 * Converts Avro records. It drives Avro's binary decoder directly, because the generic reader
 * allocates whatever length the data declares and recurses without a limit.
 */
final class AvroRecordSchema implements RecordSchema {
  /** Longer decimals are shown as bytes, because converting them to digits is slow. */
  private static final int MAX_DECIMAL_BYTES = 64;

  private final Schema root;

  AvroRecordSchema(SchemaSource source) {
    var parser = new Schema.Parser(NameValidator.NO_VALIDATION).setValidateDefaults(false);
    source.references().values().forEach(parser::parse);
    root = parser.parse(source.text());
  }

  @Override
  public void decode(Payload payload, JsonOutput output) throws IOException, DecodingException {
    if (hasJsonEncoding(payload)) {
      JsonRecordSchema.copy(payload, output);
    } else {
      read(payload, output, _ -> {});
    }
  }

  private static boolean hasJsonEncoding(Payload payload) {
    return payload.header(payload.part().header("encoding")).equals("JSON");
  }

  @Override
  public byte[] encode(JsonNode json, Payload template, boolean replaces)
      throws IOException, DecodingException {
    if (hasJsonEncoding(template)) {
      throw new DecodingException("Avro's JSON encoding cannot be written");
    }
    var input = new JsonInput(json);
    var alternatives = new OriginalBranches();
    if (replaces) {
      var output = new JsonOutput(template.length(), Long.MAX_VALUE);
      JsonGenerator position = output.next();
      var uses = new ArrayList<OriginalBranches.Use>();
      read(
          template,
          output,
          it ->
              uses.add(new OriginalBranches.Use(position.getOutputContext().pathAsPointer(), it)));
      JsonNode original = ExactJson.MAPPER.readTree(output.finish());
      uses.forEach(it -> alternatives.add(it, original, input));
    }
    return template.replaceFrom(
        template.start(),
        root.getType() == Schema.Type.BYTES
            ? AvroWriter.bytes(root, input)
            : new AvroWriter(alternatives, json).encode(root, input));
  }

  private void read(Payload payload, JsonOutput output, Consumer<Schema> alternatives)
      throws IOException, DecodingException {
    var input = new ByteArrayInputStream(payload.data(), payload.start(), payload.length());
    if (root.getType() == Schema.Type.BYTES) {
      // Serializers write a top-level byte array without a length.
      writeBytes(root, input.readAllBytes(), output.next());
      return;
    }
    try {
      new Reader(input, DecoderFactory.get().directBinaryDecoder(input, null), output, alternatives)
          .value(root);
    } catch (EOFException truncated) {
      throw new DecodingException("the data ends before the last field of the schema");
    }
    if (input.available() > 0) {
      throw new DecodingException("the data continues after the last field of the schema");
    }
  }

  private record Reader(
      ByteArrayInputStream input,
      Decoder decoder,
      JsonOutput output,
      Consumer<Schema> alternatives) {
    void value(Schema schema) throws IOException, DecodingException {
      JsonGenerator json = output.next();
      switch (schema.getType()) {
        case RECORD -> {
          json.writeStartObject();
          for (Schema.Field field : schema.getFields()) {
            json.writeFieldName(field.name());
            value(field.schema());
          }
          json.writeEndObject();
        }
        case ARRAY -> {
          json.writeStartArray();
          for (long left = blockSize(); left > 0; left = left > 1 ? left - 1 : blockSize()) {
            value(schema.getElementType());
          }
          json.writeEndArray();
        }
        case MAP -> {
          json.writeStartObject();
          for (long left = blockSize(); left > 0; left = left > 1 ? left - 1 : blockSize()) {
            json.writeFieldName(string());
            value(schema.getValueType());
          }
          json.writeEndObject();
        }
        case UNION -> {
          Schema alternative = select(schema.getTypes(), decoder.readIndex());
          value(alternative);
          alternatives.accept(alternative); // while the output's position is that of the value
        }
        case ENUM -> json.writeString(select(schema.getEnumSymbols(), decoder.readEnum()));
        case STRING -> json.writeString(string());
        case BYTES -> writeBytes(schema, bytes(decoder.readLong()), json);
        case FIXED -> writeBytes(schema, bytes(schema.getFixedSize()), json);
        case INT -> writeInteger(schema, decoder.readInt(), json);
        case LONG -> writeInteger(schema, decoder.readLong(), json);
        case FLOAT -> json.writeNumber(decoder.readFloat());
        case DOUBLE -> json.writeNumber(decoder.readDouble());
        case BOOLEAN -> json.writeBoolean(decoder.readBoolean());
        case NULL -> json.writeNull();
      }
    }

    /** Reads the number of elements in the next block. A negative one precedes a size in bytes. */
    private long blockSize() throws IOException {
      long count = decoder.readLong();
      if (count < 0) {
        decoder.readLong();
      }
      return Math.absExact(count);
    }

    private String string() throws IOException, DecodingException {
      return new String(bytes(decoder.readLong()), UTF_8);
    }

    private byte[] bytes(long length) throws IOException, DecodingException {
      if (length < 0 || length > input.available()) {
        throw new DecodingException(
            "a field declares %d bytes, but %d remain".formatted(length, input.available()));
      }
      return input.readNBytes((int) length);
    }

    private static <T> T select(List<T> choices, int index) throws DecodingException {
      if (index < 0 || index >= choices.size()) {
        throw new DecodingException("a union or enum has no alternative " + index);
      }
      return choices.get(index);
    }
  }

  private static void writeBytes(Schema schema, byte[] bytes, JsonGenerator json)
      throws IOException {
    if (schema.getLogicalType() instanceof LogicalTypes.Decimal decimal
        && bytes.length > 0
        && bytes.length <= MAX_DECIMAL_BYTES
        && decimal.getScale() <= JsonInput.MAX_DIGITS) {
      json.writeNumber(new BigDecimal(new BigInteger(bytes), decimal.getScale()).toPlainString());
    } else {
      json.writeBinary(bytes);
    }
  }

  private static void writeInteger(Schema schema, long value, JsonGenerator json)
      throws IOException {
    LogicalType type = schema.getLogicalType();
    Optional<Object> time = type == null ? Optional.empty() : time(type.getName(), value);
    if (time.isPresent()) {
      json.writeString(time.get().toString());
    } else {
      json.writeNumber(value);
    }
  }

  static ChronoUnit unit(String type) {
    return type.endsWith("-millis")
        ? ChronoUnit.MILLIS
        : type.endsWith("-micros") ? ChronoUnit.MICROS : ChronoUnit.NANOS;
  }

  /** Returns the value of a logical date or time type, or empty if it is not one or is invalid. */
  private static Optional<Object> time(String type, long value) {
    ChronoUnit unit = unit(type);
    try {
      if (type.equals("date")) {
        return Optional.of(LocalDate.ofEpochDay(value));
      }
      if (type.startsWith("time-")) {
        return Optional.of(
            LocalTime.ofNanoOfDay(Math.multiplyExact(value, unit.getDuration().toNanos())));
      }
      Instant instant = Instant.EPOCH.plus(value, unit);
      if (type.startsWith("local-timestamp-")) {
        return Optional.of(LocalDateTime.ofInstant(instant, ZoneOffset.UTC));
      }
      return type.startsWith("timestamp-") ? Optional.of(instant) : Optional.empty();
    } catch (DateTimeException | ArithmeticException outOfRange) {
      return Optional.empty();
    }
  }
}
