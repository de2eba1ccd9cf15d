package io.dure.schema;

import com.fasterxml.jackson.core.JsonGenerator;
import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import java.io.IOException;
import java.math.BigDecimal;
import java.time.Instant;
import java.util.List;
import java.util.Map;

/**
 * Writes a Protobuf message as JSON. Unlike Protobuf's canonical mapping, it keeps the declared
 * field names, writes 64-bit integers as numbers, and includes default values, so that a filter
 * such as {@code paid=false} matches.
 */
record ProtobufJson(JsonOutput output) {
  void message(Message message) throws IOException, DecodingException {
    Descriptor type = message.getDescriptorForType();
    JsonGenerator json = output.next();
    switch (type.getFile().getName()) {
      case "google/protobuf/timestamp.proto" ->
          json.writeString(
              Instant.ofEpochSecond(number(message, 1), number(message, 2)).toString());
      case "google/protobuf/duration.proto" -> {
        BigDecimal seconds =
            BigDecimal.valueOf(number(message, 1)).add(BigDecimal.valueOf(number(message, 2), 9));
        json.writeString(seconds.stripTrailingZeros().toPlainString() + "s");
      }
      case "google/protobuf/wrappers.proto" -> field(message, type.findFieldByNumber(1));
      case "google/protobuf/struct.proto" -> struct(message);
      default -> {
        json.writeStartObject();
        for (FieldDescriptor field : type.getFields()) {
          if (!field.hasPresence() || message.hasField(field)) {
            json.writeFieldName(field.getName());
            field(message, field);
          }
        }
        json.writeEndObject();
      }
    }
  }

  /** Writes a Struct, ListValue or Value as the JSON value that it represents. */
  private void struct(Message message) throws IOException, DecodingException {
    Descriptor type = message.getDescriptorForType();
    if (!type.getName().equals("Value")) {
      field(message, type.findFieldByNumber(1));
      return;
    }
    Map<FieldDescriptor, Object> kinds = message.getAllFields();
    if (kinds.isEmpty() || kinds.containsKey(type.findFieldByName("null_value"))) {
      output.next().writeNull();
    } else {
      field(message, kinds.keySet().iterator().next());
    }
  }

  private void field(Message message, FieldDescriptor field) throws IOException, DecodingException {
    JsonGenerator json = output.next();
    Object value = message.getField(field);
    if (field.isMapField()) {
      FieldDescriptor key = field.getMessageType().findFieldByNumber(1);
      json.writeStartObject();
      for (Object element : (List<?>) value) {
        var entry = (Message) element;
        json.writeFieldName(text(key, entry.getField(key)));
        field(entry, field.getMessageType().findFieldByNumber(2));
      }
      json.writeEndObject();
    } else if (field.isRepeated()) {
      json.writeStartArray();
      for (Object element : (List<?>) value) {
        value(field, element);
      }
      json.writeEndArray();
    } else {
      value(field, value);
    }
  }

  private void value(FieldDescriptor field, Object value) throws IOException, DecodingException {
    JsonGenerator json = output.next();
    switch (value) {
      case Message message -> message(message);
      case EnumValueDescriptor unknown when unknown.getIndex() < 0 ->
          json.writeNumber(unknown.getNumber());
      case EnumValueDescriptor symbol -> json.writeString(symbol.getName());
      case ByteString bytes -> json.writeBinary(bytes.toByteArray());
      case Boolean flag -> json.writeBoolean(flag);
      case Float number -> json.writeNumber(number);
      case Double number -> json.writeNumber(number);
      case Number _ -> json.writeNumber(text(field, value));
      default -> json.writeString(value.toString());
    }
  }

  private static String text(FieldDescriptor field, Object value) {
    return switch (field.getType()) {
      case UINT32, FIXED32 -> Integer.toUnsignedString((Integer) value);
      case UINT64, FIXED64 -> Long.toUnsignedString((Long) value);
      default -> value.toString();
    };
  }

  private static long number(Message message, int fieldNumber) {
    FieldDescriptor field = message.getDescriptorForType().findFieldByNumber(fieldNumber);
    return ((Number) message.getField(field)).longValue();
  }
}
