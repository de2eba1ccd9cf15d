package io.dure.schema;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonGenerator;
import io.dure.text.TextInput;
import java.io.IOException;
import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.List;
import java.util.Optional;
import org.apache.avro.Schema;

/**
 * Converts Avro's binary encoding to JSON. Avro's own readers allocate whatever length the data
 * declares, recurse without a limit, and drop the bits of a number that do not fit. Used for one
 * value.
 */
final class AvroReader {
  private final ByteBuffer input;
  private final JsonOutput output;

  private AvroReader(ByteBuffer input, JsonOutput output) {
    this.input = input.order(ByteOrder.LITTLE_ENDIAN);
    this.output = output;
  }

  /** Converts the remaining bytes of a heap buffer, which must be exactly one value. */
  static void read(Schema schema, ByteBuffer input, JsonOutput output)
      throws IOException, DecodingException {
    new AvroReader(input, output).value(schema);
    if (input.hasRemaining()) {
      throw new DecodingException("the data continues after the last field of the schema");
    }
  }

  /** Like {@link #read}, without a result. Text must be UTF-8, and an error names its field. */
  static void check(Schema schema, ByteBuffer input) throws IOException, DecodingException {
    JsonOutput output = JsonOutput.discarding();
    try {
      read(schema, input, output);
    } catch (DecodingException e) {
      String field = output.nextPath();
      throw field.isEmpty()
          ? e
          : new DecodingException(JsonInput.subject(field) + " is invalid: " + e.reason());
    } finally {
      var _ = output.finish();
    }
  }

  private void value(Schema schema) throws IOException, DecodingException {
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
          string(json, true);
          value(schema.getValueType());
        }
        json.writeEndObject();
      }
      case UNION -> {
        Schema alternative = select(schema.getTypes());
        value(alternative);
        output.noteBranch(alternative);
        if (hasChoice(schema) && alternative.getType() != Schema.Type.NULL) {
          output.noteType(alternative.getFullName());
        }
      }
      case ENUM -> json.writeString(select(schema.getEnumSymbols()));
      case STRING -> string(json, false);
      case BYTES -> writeBytes(schema, bytes(number()), output);
      case FIXED -> writeBytes(schema, bytes(schema.getFixedSize()), output);
      case INT, LONG -> integer(schema, json);
      case FLOAT -> output.real(require(Float.BYTES).getFloat());
      case DOUBLE -> output.real(require(Double.BYTES).getDouble());
      case BOOLEAN -> json.writeBoolean(bool());
      case NULL -> json.writeNull();
    }
  }

  private static boolean hasChoice(Schema union) {
    int types = union.getTypes().size();
    return types > 2 || (types == 2 && !union.isNullable());
  }

  private ByteBuffer require(int bytes) throws DecodingException {
    if (input.remaining() < bytes) {
      throw new DecodingException("the data ends before the last field of the schema");
    }
    return input;
  }

  /** Reads a number of variable length, whose lowest bit is the sign. */
  private long number() throws DecodingException {
    long bits = 0;
    for (int shift = 0; ; shift += 7) {
      int next = require(1).get() & 0xff;
      if (shift == Long.SIZE - 1 && next > 1) {
        throw new DecodingException("a number has more than 64 bits");
      }
      bits |= (long) (next & 0x7f) << shift;
      if (next < 0x80) {
        return (bits >>> 1) ^ -(bits & 1);
      }
    }
  }

  private boolean bool() throws DecodingException {
    byte value = require(1).get();
    if (value != 0 && value != 1) {
      throw new DecodingException("a boolean is neither 0 nor 1");
    }
    return value == 1;
  }

  private void integer(Schema schema, JsonGenerator json) throws IOException, DecodingException {
    long value = number();
    if (schema.getType() == Schema.Type.INT && value != (int) value) {
      throw new DecodingException("an int has more than 32 bits");
    }
    Optional<Object> time = output.discards() ? Optional.empty() : AvroScalars.time(schema, value);
    if (time.isPresent()) {
      json.writeString(time.get().toString());
    } else {
      json.writeNumber(value);
    }
  }

  /** Reads the number of elements in the next block. A negative one precedes a size in bytes. */
  private long blockSize() throws DecodingException {
    long count = number();
    if (count < 0 && number() < 0) {
      throw new DecodingException("a block has a negative size");
    }
    return Math.absExact(count);
  }

  private void string(JsonGenerator json, boolean isName) throws IOException, DecodingException {
    int length = available(number());
    int at = input.arrayOffset() + input.position();
    input.position(input.position() + length);
    boolean isExact =
        !(output.discards() || output.takesNotes()) || TextInput.isUtf8(input.array(), at, length);
    if (output.discards() && !isExact) {
      throw new DecodingException("the text is not UTF-8");
    }
    String text = output.discards() && !isName ? "" : new String(input.array(), at, length, UTF_8);
    if (isName) {
      json.writeFieldName(text);
    } else {
      json.writeString(text);
    }
    if (!isExact) {
      output.noteInexact(text);
    }
  }

  private int available(long length) throws DecodingException {
    if (length < 0 || length > input.remaining()) {
      throw new DecodingException(
          "a field declares %d bytes, but %d remain".formatted(length, input.remaining()));
    }
    return (int) length;
  }

  private byte[] bytes(long length) throws DecodingException {
    var bytes = new byte[available(length)];
    input.get(bytes);
    return bytes;
  }

  private <T> T select(List<T> choices) throws DecodingException {
    long index = number();
    if (index < 0 || index >= choices.size()) {
      throw new DecodingException("a union or enum has no alternative " + index);
    }
    return choices.get((int) index);
  }

  static void writeBytes(Schema schema, byte[] bytes, JsonOutput output)
      throws IOException, DecodingException {
    if (output.discards()) {
      output.next().writeNull();
      return;
    }
    Optional<BigDecimal> decimal = AvroScalars.decimal(schema, bytes);
    if (decimal.isEmpty()) {
      output.next().writeBinary(bytes);
      return;
    }
    String digits = decimal.get().toPlainString();
    output.next().writeNumber(digits);
    if (output.takesNotes() && !AvroScalars.fitsPrecision(schema, decimal.get())) {
      output.noteInexact(digits);
    }
  }
}
