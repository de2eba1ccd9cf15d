package io.dure.schema;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.BooleanNode;
import com.fasterxml.jackson.databind.node.DecimalNode;
import com.fasterxml.jackson.databind.node.TextNode;
import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.OneofDescriptor;
import com.google.protobuf.DynamicMessage;
import java.math.BigDecimal;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * Builds a message from JSON in the form that {@link ProtobufJson} writes. The field names and the
 * quoted integers of Protobuf's canonical mapping are also accepted.
 */
final class ProtobufBuilder {
  private final Descriptor type;
  private final DynamicMessage.Builder message;

  private ProtobufBuilder(Descriptor type) {
    this.type = type;
    message = DynamicMessage.newBuilder(type);
  }

  static DynamicMessage build(Descriptor type, JsonInput input) throws DecodingException {
    var builder = new ProtobufBuilder(type);
    switch (type.getFile().getName()) {
      case "google/protobuf/timestamp.proto" -> {
        Instant time = input.text("a time such as 2026-01-31T08:00:00Z", Instant::parse);
        builder.setTime(time.getEpochSecond(), time.getNano());
      }
      case "google/protobuf/duration.proto" -> {
        Duration time = input.text("a duration such as 1.5s", text -> Duration.parse("PT" + text));
        int sign = time.isNegative() ? -1 : 1;
        builder.setTime(sign * time.abs().toSeconds(), sign * time.abs().toNanosPart());
      }
      case "google/protobuf/wrappers.proto" -> builder.set(type.findFieldByNumber(1), input);
      case "google/protobuf/struct.proto" ->
          builder.set(type.findFieldByNumber(isValue(type) ? kind(input.json()) : 1), input);
      default -> builder.setFields(input);
    }
    return builder.message.build();
  }

  private static boolean isValue(Descriptor type) {
    return type.getFullName().equals("google.protobuf.Value");
  }

  /** Returns the number of the field of {@code google.protobuf.Value} that holds this JSON. */
  private static int kind(JsonNode json) {
    return switch (json.getNodeType()) {
      case NUMBER -> 2;
      case STRING -> 3;
      case BOOLEAN -> 4;
      case OBJECT -> 5;
      case ARRAY -> 6;
      default -> 1;
    };
  }

  private void setTime(long seconds, int nanos) {
    message.setField(type.findFieldByNumber(1), seconds).setField(type.findFieldByNumber(2), nanos);
  }

  private void setFields(JsonInput input) throws DecodingException {
    List<String> names = type.getFields().stream().map(FieldDescriptor::getName).toList();
    for (String name : input.entries().keySet()) {
      if (!names.contains(name)
          && type.getFields().stream()
              .noneMatch(it -> it.getJsonName().equals(name) && !input.json().has(it.getName()))) {
        throw input.unknown(name, names);
      }
    }
    for (FieldDescriptor field : type.getFields()) {
      boolean declared = input.json().has(field.getName()) || names.contains(field.getJsonName());
      JsonInput value = input.field(declared ? field.getName() : field.getJsonName());
      boolean nullable =
          field.getType() == FieldDescriptor.Type.MESSAGE && isValue(field.getMessageType());
      if (!value.json().isMissingNode() && (nullable || !value.json().isNull())) {
        set(field, value);
      } else if (field.isRequired()) {
        throw value.error("is required");
      }
    }
  }

  private void set(FieldDescriptor field, JsonInput input) throws DecodingException {
    OneofDescriptor oneof = field.getContainingOneof();
    if (oneof != null && message.hasOneof(oneof)) {
      throw input.error(
          "cannot be set together with " + message.getOneofFieldDescriptor(oneof).getName());
    }
    if (field.isMapField()) {
      FieldDescriptor key = field.getMessageType().findFieldByNumber(1);
      for (Map.Entry<String, JsonInput> each : input.entries().entrySet()) {
        String name = each.getKey();
        JsonNode json =
            key.getType() == FieldDescriptor.Type.BOOL && name.matches("true|false")
                ? BooleanNode.valueOf(name.equals("true"))
                : TextNode.valueOf(name);
        var entry = new ProtobufBuilder(field.getMessageType());
        entry.set(key, each.getValue().with(json));
        entry.set(entry.type.findFieldByNumber(2), each.getValue());
        message.addRepeatedField(field, entry.message.build());
      }
    } else if (field.isRepeated()) {
      for (JsonInput element : input.elements()) {
        message.addRepeatedField(field, value(field, element));
      }
    } else {
      message.setField(field, value(field, input));
    }
  }

  private static Object value(FieldDescriptor field, JsonInput input) throws DecodingException {
    return switch (field.getType()) {
      case MESSAGE, GROUP -> build(field.getMessageType(), input);
      case ENUM -> symbol(field.getEnumType(), input);
      case STRING -> input.string();
      case BYTES -> ByteString.copyFrom(input.bytes());
      case BOOL -> input.bool();
      case FLOAT -> (float) input.real(JsonInput.MAX_FLOAT);
      case DOUBLE -> input.real(Double.MAX_VALUE);
      case INT32, SINT32, SFIXED32 -> (int) unquoted(input).integer(Integer.SIZE, true);
      case UINT32, FIXED32 -> (int) unquoted(input).integer(Integer.SIZE, false);
      case INT64, SINT64, SFIXED64 -> unquoted(input).integer(Long.SIZE, true);
      case UINT64, FIXED64 -> unquoted(input).integer(Long.SIZE, false);
    };
  }

  private static JsonInput unquoted(JsonInput input) {
    return input.json().isTextual() && input.json().asText().matches("-?\\d{1,20}")
        ? input.with(DecimalNode.valueOf(new BigDecimal(input.json().asText())))
        : input;
  }

  private static Object symbol(EnumDescriptor type, JsonInput input) throws DecodingException {
    if (input.json().isNull() && type.getFullName().equals("google.protobuf.NullValue")) {
      return type.getValues().getFirst();
    }
    return input.json().isNumber()
        ? type.findValueByNumberCreatingIfUnknown((int) input.integer(Integer.SIZE, true))
        : input.text(
            "one of " + type.getValues(),
            name -> Objects.requireNonNull(type.findValueByName(name)));
  }
}
