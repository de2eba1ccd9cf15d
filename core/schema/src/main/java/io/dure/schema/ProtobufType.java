package io.dure.schema;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.ExtensionRegistry;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.WireFormat;
import io.dure.schema.DeclaredType.Kind;
import io.dure.schema.budget.WorkBudget;
import java.io.IOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Converts messages of one type, with the extensions that its schema declares. Thread-safe. */
record ProtobufType(Descriptor descriptor, ExtensionRegistry extensions) {
  static final String MALFORMED = "the data is truncated or is not a valid Protobuf message";
  static final int PACKED_VALUE_HEAP_BYTES = 24;

  /** The limit of the estimated heap size of a parsed message. */
  private static final long MAX_HEAP_BYTES = 32L << 20;

  private static final int MESSAGE_HEAP_BYTES = 256;
  private static final int FIELD_HEAP_BYTES = 64;

  /** Converts the data from a position to its end, and returns it as a message too. */
  Message decode(byte[] data, int start, JsonOutput output) throws IOException, DecodingException {
    var scan = new Scan(output.takesNotes());
    Message message = parse(data, start, scan);
    new ProtobufJson(output, scan.invalidTexts).message(message);
    return message;
  }

  /** Returns the template with another message from a position to its end. */
  byte[] encode(JsonInput input, Payload template, int start)
      throws IOException, DecodingException {
    if (start < template.data().length) {
      WorkBudget budget = WorkBudget.current();
      long heldBytes = budget.heldBytes();
      requireDeclared(parse(template.data(), start, new Scan(false)));
      budget.releaseTo(heldBytes);
    }
    return template.replaceFrom(start, ProtobufBuilder.build(this, input).toByteArray());
  }

  private Message parse(byte[] data, int start, Scan scan) throws IOException, DecodingException {
    try {
      int length = data.length - start;
      scan.message(descriptor, CodedInputStream.newInstance(data, start, length), 0);
      return DynamicMessage.newBuilder(descriptor)
          .mergeFrom(data, start, length, extensions)
          .buildPartial();
    } catch (InvalidProtocolBufferException malformed) {
      throw new DecodingException(MALFORMED);
    }
  }

  private static void requireDeclared(Object value) throws DecodingException {
    if (value instanceof Message message && !message.getUnknownFields().isEmpty()) {
      throw new DecodingException(
          "the original has the fields %s, which %s does not declare and which would be lost"
              .formatted(
                  message.getUnknownFields().asMap().keySet().stream().limit(20).toList(),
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

  /** Returns the type of a message as {@link ProtobufJson} shows it. */
  static DeclaredType declaredType(Descriptor message) {
    return switch (message.getFile().getName()) {
      case "google/protobuf/timestamp.proto" -> DeclaredType.of(Kind.INSTANT);
      case "google/protobuf/duration.proto" -> DeclaredType.of(Kind.TEXT);
      case "google/protobuf/wrappers.proto" -> declaredType(message.findFieldByNumber(1));
      case "google/protobuf/struct.proto" -> DeclaredType.of(Kind.OTHER);
      default ->
          DeclaredType.object(() -> {
            var members = new LinkedHashMap<String, DeclaredType>();
            message
                .getFields()
                .forEach(it -> members.put(it.getName(), declaredType(it).optional()));
            return members;
          });
    };
  }

  private static DeclaredType declaredType(FieldDescriptor field) {
    if (field.isRepeated()) {
      return DeclaredType.of(Kind.OTHER);
    }
    return switch (field.getJavaType()) {
      case MESSAGE -> declaredType(field.getMessageType());
      case ENUM ->
          DeclaredType.oneOf(
              field.getEnumType().getValues().stream().map(it -> it.getName()).toList());
      case STRING, BYTE_STRING -> DeclaredType.of(Kind.TEXT);
      case INT, LONG -> DeclaredType.of(Kind.INTEGER);
      case FLOAT, DOUBLE -> DeclaredType.of(Kind.NUMBER);
      case BOOLEAN -> DeclaredType.of(Kind.BOOLEAN);
    };
  }

  static long messageHeapBytes(Descriptor type) {
    return MESSAGE_HEAP_BYTES + (long) Long.BYTES * type.toProto().getOneofDeclCount();
  }

  /**
   * Charges the parsing of a message before the library does it. Two bytes of data can become a
   * message object of hundreds of bytes.
   */
  private final class Scan {
    /** The library replaces the invalid sequences in the strings of proto2. */
    final Set<String> invalidTexts = new HashSet<>();

    private final WorkBudget budget = WorkBudget.current();
    private final boolean checksTexts;
    private long heapBytes;

    Scan(boolean checksTexts) {
      this.checksTexts = checksTexts;
    }

    /** Skips the fields up to the input's limit, or to the end of a group. */
    void message(Descriptor type, CodedInputStream input, int depth)
        throws IOException, DecodingException {
      RecordSchema.checkDepth(depth);
      charge(messageHeapBytes(type));
      Map<FieldDescriptor, Long> singular = new HashMap<>(0);
      for (int tag = input.readTag(); tag != 0; tag = input.readTag()) {
        int wireType = WireFormat.getTagWireType(tag);
        if (wireType == WireFormat.WIRETYPE_END_GROUP) {
          return;
        }
        FieldDescriptor field = field(type, WireFormat.getTagFieldNumber(tag));
        long before = heapBytes;
        if (field == null || field.getLiteType().getWireType() != wireType) {
          skip(field, tag, input);
        } else if (field.getType() == FieldDescriptor.Type.MESSAGE) {
          int outerLimit = input.pushLimit(input.readRawVarint32());
          message(field.getMessageType(), input, depth + 1);
          input.checkLastTagWas(0);
          input.popLimit(outerLimit);
        } else if (field.getType() == FieldDescriptor.Type.GROUP) {
          message(field.getMessageType(), input, depth + 1);
        } else if (field.getType() == FieldDescriptor.Type.STRING && checksTexts) {
          ByteString text = input.readBytes();
          charge((long) FIELD_HEAP_BYTES + text.size());
          if (!text.isValidUtf8()) {
            invalidTexts.add(text.toStringUtf8());
          }
        } else {
          skip(field, tag, input);
        }
        if (field != null
            && field.getJavaType() == FieldDescriptor.JavaType.MESSAGE
            && !field.isRepeated()) {
          // The library copies what it has read whenever it merges another part of a message.
          budget.spend(singular.merge(field, heapBytes - before, Long::sum) / 64);
        }
      }
    }

    private @Nullable FieldDescriptor field(Descriptor type, int number) {
      FieldDescriptor field = type.findFieldByNumber(number);
      if (field != null || !type.isExtendable()) {
        return field;
      }
      var extension = extensions.findImmutableExtensionByNumber(type, number);
      return extension == null ? null : extension.descriptor;
    }

    private void skip(@Nullable FieldDescriptor field, int tag, CodedInputStream input)
        throws IOException, DecodingException {
      int start = input.getTotalBytesRead();
      var _ = input.skipField(tag);
      long length = (long) input.getTotalBytesRead() - start;
      if (WireFormat.getTagWireType(tag) == WireFormat.WIRETYPE_START_GROUP) {
        charge(length * MESSAGE_HEAP_BYTES);
      } else if (field != null && field.isPackable()) {
        charge(length * PACKED_VALUE_HEAP_BYTES);
      } else {
        charge(length + (field == null ? MESSAGE_HEAP_BYTES : FIELD_HEAP_BYTES));
      }
    }

    private void charge(long bytes) throws DecodingException {
      heapBytes += bytes;
      if (heapBytes > MAX_HEAP_BYTES) {
        throw new DecodingException("the message has too many fields to decode");
      }
      budget.spend(1 + bytes / 32);
      budget.allocate(bytes);
    }
  }
}
