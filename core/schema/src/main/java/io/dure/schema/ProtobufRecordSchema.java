package io.dure.schema;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.WireFormat;
import io.dure.schema.SchemaId.RecordPart;
import io.dure.schema.protobuf.ProtobufFiles;
import io.dure.schema.protobuf.ProtobufText;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Converts Protobuf records, which also identify one of the message types of their schema. */
final class ProtobufRecordSchema implements RecordSchema {
  /** The limit of the estimated heap size of a parsed message. */
  private static final long MAX_HEAP_BYTES = 32L << 20;

  private static final String MALFORMED =
      "the data is truncated or is not a valid Protobuf message";

  private static final int MESSAGE_HEAP_BYTES = 256;
  private static final int FIELD_HEAP_BYTES = 64;
  private static final int PACKED_VALUE_HEAP_BYTES = 24;

  private final FileDescriptor file;

  ProtobufRecordSchema(FileDescriptor file) {
    this.file = file;
  }

  static ProtobufRecordSchema of(SchemaSource source) {
    var files = new ProtobufFiles();
    source
        .references()
        .forEach((name, text) -> {
          if (!files.has(name)) {
            files.addForRecords(name, ProtobufText.read(name, text));
          }
        });
    return new ProtobufRecordSchema(
        files.addForRecords("schema", ProtobufText.read("schema", source.text())));
  }

  /** A message type, and the position at which the message starts. */
  private record Body(Descriptor type, int start) {}

  @Override
  public void decode(Payload payload, JsonOutput output) throws IOException, DecodingException {
    new ProtobufJson(output).message(parse(payload, output.maxHeapBytes));
  }

  private Message parse(Payload payload, long maxHeapBytes) throws IOException, DecodingException {
    try {
      Body body = body(payload);
      return parse(body.type(), payload.data(), body.start(), maxHeapBytes);
    } catch (InvalidProtocolBufferException malformed) {
      throw new DecodingException(MALFORMED);
    }
  }

  /** Parses the data from a position to its end. */
  static Message parse(Descriptor type, byte[] data, int start, long maxHeapBytes)
      throws IOException, DecodingException {
    try {
      int length = data.length - start;
      var input = CodedInputStream.newInstance(data, start, length);
      estimateHeapBytes(type, input, 0, Math.min(MAX_HEAP_BYTES, maxHeapBytes));
      return DynamicMessage.newBuilder(type).mergeFrom(data, start, length).buildPartial();
    } catch (InvalidProtocolBufferException malformed) {
      throw new DecodingException(MALFORMED);
    }
  }

  @Override
  public byte[] encode(JsonNode json, Payload template, boolean replaces)
      throws IOException, DecodingException {
    if (replaces) {
      requireDeclared(parse(template, MAX_HEAP_BYTES));
    }
    Body body = body(template);
    return template.replaceFrom(
        body.start(), ProtobufBuilder.build(body.type(), new JsonInput(json)).toByteArray());
  }

  static void requireDeclared(Object value) throws DecodingException {
    if (value instanceof Message message && !message.getUnknownFields().isEmpty()) {
      throw new DecodingException(
          "the original has the fields %s, which %s does not declare and which would be lost"
              .formatted(
                  message.getUnknownFields().asMap().keySet(),
                  message.getDescriptorForType().getName()));
    }
    for (Object child :
        switch (value) {
          case Message message -> message.getAllFields().values();
          case List<?> list -> list;
          default -> List.of();
        }) {
      requireDeclared(child);
    }
  }

  @Override
  public byte[] selector(String message) throws IOException, DecodingException {
    Descriptor type =
        message.isEmpty()
            ? select(file.getMessageTypes(), 0)
            : named(message)
                .orElseThrow(() -> new DecodingException("it has no message " + message));
    var path = new ArrayList<Integer>();
    for (; type != null; type = type.getContainingType()) {
      path.addFirst(type.getIndex());
    }
    if (!path.equals(List.of(0))) {
      path.addFirst(path.size());
    }
    var bytes = new ByteArrayOutputStream();
    var output = CodedOutputStream.newInstance(bytes);
    for (int number : path) {
      output.writeSInt32NoTag(number);
    }
    output.flush();
    return bytes.toByteArray();
  }

  /**
   * Finds the message type. Confluent's serializers write its path after the schema ID or the GUID.
   * Apicurio's write its name there, as a message with one string, or into headers.
   */
  private Body body(Payload payload) throws IOException, DecodingException {
    byte[] data = payload.data();
    int at = payload.start();
    int length = at > 0 && payload.length() > 3 && data[at + 1] == 0x0a ? data[at + 2] : 0;
    if (length > 0 && data[at] == length + 2 && length + 3 <= payload.length()) {
      Optional<Descriptor> type = named(new String(data, at + 3, length, UTF_8));
      if (type.isPresent()) {
        return new Body(type.get(), at + 3 + length);
      }
    }
    if (at == SchemaId.SHORT_PREFIX) {
      var input = CodedInputStream.newInstance(data, at, payload.length());
      return new Body(messageType(input), at + input.getTotalBytesRead());
    }
    byte[] guid = payload.headers().last(payload.part().guidHeader);
    if (guid != null && guid.length > SchemaId.GUID_PREFIX) {
      int pathBytes = guid.length - SchemaId.GUID_PREFIX;
      return new Body(
          messageType(CodedInputStream.newInstance(guid, SchemaId.GUID_PREFIX, pathBytes)), at);
    }
    String javaClass = payload.header(payload.part().header("msgType"));
    // The key and the value use one header for the name, and the value's comes last.
    boolean shadowed =
        payload.part() == RecordPart.KEY
            && javaClass.equals(payload.header(RecordPart.VALUE.header("msgType")));
    Optional<Descriptor> type =
        named(javaClass.replaceFirst(".*[.$]", ""))
            .or(() -> named(shadowed ? "" : payload.header("apicurio.protobuf.type")));
    if (type.isEmpty() && file.getMessageTypes().size() != 1) {
      throw new DecodingException("the record does not name a message type of the schema");
    }
    return new Body(type.orElse(file.getMessageTypes().getFirst()), at);
  }

  /** Returns the outermost type with this simple or qualified name. */
  Optional<Descriptor> named(String name) {
    var types = new ArrayDeque<>(file.getMessageTypes());
    for (Descriptor type = types.poll(); type != null; type = types.poll()) {
      if (("." + type.getFullName()).endsWith("." + name)) {
        return Optional.of(type);
      }
      types.addAll(type.getNestedTypes());
    }
    return Optional.empty();
  }

  /** Reads the length of the path and its indexes. An empty path selects the first message. */
  private Descriptor messageType(CodedInputStream input) throws IOException, DecodingException {
    int length = input.readSInt32();
    Descriptor type = select(file.getMessageTypes(), length == 0 ? 0 : input.readSInt32());
    for (int i = 1; i < length; i++) {
      type = nested(type, input.readSInt32());
    }
    return type;
  }

  /** No record is the entry of a map, so such an index is from a serializer that skips those. */
  private static Descriptor nested(Descriptor parent, int index) throws DecodingException {
    List<Descriptor> types = parent.getNestedTypes();
    Descriptor type = select(types, index);
    return type.getOptions().getMapEntry()
        ? select(types.stream().filter(it -> !it.getOptions().getMapEntry()).toList(), index)
        : type;
  }

  private static Descriptor select(List<Descriptor> types, int index) throws DecodingException {
    if (index < 0 || index >= types.size()) {
      throw new DecodingException("the schema has no message type with index " + index);
    }
    return types.get(index);
  }

  /**
   * Skips a message and fails if parsing it would take too much memory. Two bytes of data can
   * become a message object of hundreds of bytes.
   */
  private static long estimateHeapBytes(
      Descriptor type, CodedInputStream input, int depth, long maxBytes)
      throws IOException, DecodingException {
    RecordSchema.checkDepth(depth);
    long total = MESSAGE_HEAP_BYTES + (long) Long.BYTES * type.getOneofs().size();
    for (int tag = input.readTag(); tag != 0; tag = input.readTag()) {
      FieldDescriptor field = type.findFieldByNumber(WireFormat.getTagFieldNumber(tag));
      int wireType = WireFormat.getTagWireType(tag);
      if (field != null
          && field.getType() == FieldDescriptor.Type.MESSAGE
          && wireType == WireFormat.WIRETYPE_LENGTH_DELIMITED) {
        int outerLimit = input.pushLimit(input.readRawVarint32());
        total += estimateHeapBytes(field.getMessageType(), input, depth + 1, maxBytes);
        input.popLimit(outerLimit);
      } else {
        int start = input.getTotalBytesRead();
        if (!input.skipField(tag)) {
          throw new InvalidProtocolBufferException("unexpected end of a group");
        }
        long length = (long) input.getTotalBytesRead() - start;
        if (wireType == WireFormat.WIRETYPE_START_GROUP) {
          total += length * MESSAGE_HEAP_BYTES;
        } else if (field != null && field.isPackable()) {
          total += length * PACKED_VALUE_HEAP_BYTES;
        } else {
          total += length + (field == null ? MESSAGE_HEAP_BYTES : FIELD_HEAP_BYTES);
        }
      }
      if (total > maxBytes) {
        throw new DecodingException("the message has too many fields to decode");
      }
    }
    return total;
  }
}
