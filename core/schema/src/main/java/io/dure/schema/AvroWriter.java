package io.dure.schema;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.math.BigInteger;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.apache.avro.LogicalTypes;
import org.apache.avro.Schema;
import org.apache.avro.generic.GenericData;
import org.apache.avro.generic.GenericDatumWriter;
import org.apache.avro.io.Encoder;
import org.apache.avro.io.EncoderFactory;

/** Encodes JSON in the form that {@link AvroRecordSchema} decodes to. Used for one record. */
final class AvroWriter {
  private static final int BASE_STEPS = 20_000;
  private static final int STEPS_PER_CHAR = 10;

  private final OriginalBranches original;

  /** Limits the work for nested unions, whose alternatives are all tried. */
  private long stepsLeft;

  AvroWriter(OriginalBranches original, JsonNode json) {
    stepsLeft = BASE_STEPS + (long) STEPS_PER_CHAR * json.toString().length();
    this.original = original;
  }

  byte[] encode(Schema schema, JsonInput input) throws IOException, DecodingException {
    var bytes = new ByteArrayOutputStream();
    write(schema, input, EncoderFactory.get().directBinaryEncoder(bytes, null));
    return bytes.toByteArray();
  }

  private void write(Schema schema, JsonInput input, Encoder out)
      throws IOException, DecodingException {
    if (--stepsLeft < 0) {
      throw new IOException("it has too many ambiguous unions");
    }
    switch (schema.getType()) {
      case RECORD -> record(schema, input, out);
      case ARRAY -> {
        List<JsonInput> elements = input.elements();
        out.setItemCount(elements.size());
        for (JsonInput element : elements) {
          write(schema.getElementType(), element, out);
        }
        out.writeArrayEnd();
      }
      case MAP -> {
        Map<String, JsonInput> entries = input.entries();
        out.setItemCount(entries.size());
        for (Map.Entry<String, JsonInput> entry : entries.entrySet()) {
          out.writeString(entry.getKey());
          write(schema.getValueType(), entry.getValue(), out);
        }
        out.writeMapEnd();
      }
      case UNION -> union(schema.getTypes(), input, out);
      case ENUM ->
          out.writeEnum(input.text("one of " + schema.getEnumSymbols(), schema::getEnumOrdinal));
      case STRING -> out.writeString(input.string());
      case BYTES -> out.writeBytes(bytes(schema, input));
      case FIXED -> out.writeFixed(bytes(schema, input));
      case INT -> out.writeLong(integer(schema, input, Integer.SIZE));
      case LONG -> out.writeLong(integer(schema, input, Long.SIZE));
      case FLOAT -> out.writeFloat((float) input.real(JsonInput.MAX_FLOAT));
      case DOUBLE -> out.writeDouble(input.real(Double.MAX_VALUE));
      case BOOLEAN -> out.writeBoolean(input.bool());
      case NULL -> input.require(input.json().isNull(), "null");
    }
  }

  private void record(Schema schema, JsonInput input, Encoder out)
      throws IOException, DecodingException {
    for (String name : input.entries().keySet()) {
      if (schema.getField(name) == null) {
        throw input.unknown(name, schema.getFields().stream().map(Schema.Field::name).toList());
      }
    }
    for (Schema.Field field : schema.getFields()) {
      JsonInput value = input.field(field.name());
      if (!value.json().isMissingNode()) {
        write(field.schema(), value, out);
      } else if (field.hasDefaultValue()) {
        new GenericDatumWriter<>(field.schema())
            .write(GenericData.get().getDefaultValue(field), out);
      } else {
        throw value.error("is missing and has no default");
      }
    }
  }

  /**
   * Writes the alternative that fits, preferring those of the original record. As in Avro's JSON
   * encoding, an object such as <code>{"long": 1}</code> names the alternative.
   */
  private void union(List<Schema> types, JsonInput input, Encoder out)
      throws IOException, DecodingException {
    JsonNode json = input.json();
    var fits = new TreeMap<Integer, byte[]>();
    var errors = new ArrayList<DecodingException>();
    for (boolean named : new boolean[] {false, true}) {
      for (int i = 0; i < types.size(); i++) {
        Schema type = types.get(i);
        try {
          if (!named && json.isNull() == (type.getType() == Schema.Type.NULL)) {
            fits.put(i, encode(type, input));
          } else if (named && fits.isEmpty() && json.size() == 1 && json.has(type.getFullName())) {
            fits.put(i, encode(type, input.field(type.getFullName())));
          }
        } catch (DecodingException misfit) {
          errors.add(named ? 0 : errors.size(), misfit);
        }
      }
    }
    if (fits.isEmpty()) {
      throw errors.size() == 1
          ? errors.getFirst()
          : input.error(
              "fits no type of its union"
                  + errors.stream()
                      .limit(3)
                      .map(it -> "; " + it.reason())
                      .collect(Collectors.joining()));
    }
    Set<Schema> used =
        original.preferredFor(input).stream()
            .filter(it -> fits.keySet().stream().map(types::get).anyMatch(it::contains))
            .findFirst()
            .orElse(Set.of());
    boolean asBefore = !used.isEmpty();
    fits.keySet().removeIf(i -> asBefore && !used.contains(types.get(i)));
    if (fits.size() > 1 && (asBefore || json.isObject())) {
      throw input.error(
          "fits several types of its union; name one, as in {\"%s\": …}"
              .formatted(types.get(fits.firstKey()).getFullName()));
    }
    out.writeIndex(fits.firstKey());
    out.writeFixed(fits.firstEntry().getValue());
  }

  static byte[] bytes(Schema schema, JsonInput input) throws DecodingException {
    boolean fixed = schema.getType() == Schema.Type.FIXED;
    if (!(schema.getLogicalType() instanceof LogicalTypes.Decimal decimal)) {
      byte[] bytes = input.bytes();
      if (fixed && bytes.length != schema.getFixedSize()) {
        throw input.expected(schema.getFixedSize() + " bytes in Base64");
      }
      return bytes;
    }
    String what =
        "a number with at most %d digits before and %d after the decimal point"
            .formatted(decimal.getPrecision() - decimal.getScale(), decimal.getScale());
    BigInteger unscaled = input.unscaled(decimal.getScale(), what);
    input.require(unscaled.abs().toString().length() <= decimal.getPrecision(), what);
    byte[] digits = unscaled.toByteArray();
    var bytes = new byte[fixed ? schema.getFixedSize() : digits.length];
    Arrays.fill(bytes, (byte) (unscaled.signum() >> 1));
    System.arraycopy(digits, 0, bytes, bytes.length - digits.length, digits.length);
    return bytes;
  }

  private static long integer(Schema schema, JsonInput input, int bits) throws DecodingException {
    String type = schema.getLogicalType() == null ? "" : schema.getLogicalType().getName();
    if (!input.json().isTextual() || !type.matches("date|.*time.*")) {
      return input.integer(bits, true);
    }
    if (type.equals("date")) {
      return input.text(
          "a date such as 2026-01-31", text -> Math.toIntExact(LocalDate.parse(text).toEpochDay()));
    }
    ChronoUnit unit = AvroRecordSchema.unit(type);
    if (type.startsWith("time-")) {
      return input.text(
          "a " + type + " such as 08:00:00",
          text ->
              count(unit, LocalTime.parse(text).atDate(LocalDate.EPOCH).atOffset(ZoneOffset.UTC)));
    }
    return type.startsWith("local-")
        ? input.text(
            "a " + type + " such as 2026-01-31T08:00:00",
            text -> count(unit, LocalDateTime.parse(text).atOffset(ZoneOffset.UTC)))
        : input.text(
            "a " + type + " such as 2026-01-31T08:00:00Z",
            text -> count(unit, OffsetDateTime.parse(text)));
  }

  /** Returns the number of units since the epoch, and fails if it is not a whole number. */
  private static long count(ChronoUnit unit, OffsetDateTime time) {
    if (time.getNano() % unit.getDuration().toNanos() != 0) {
      throw new ArithmeticException();
    }
    return Duration.between(Instant.EPOCH, time.toInstant()).dividedBy(unit.getDuration());
  }
}
