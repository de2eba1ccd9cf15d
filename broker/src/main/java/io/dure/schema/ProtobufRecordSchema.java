package io.dure.schema;

import static io.dure.schema.SchemaId.SHORT_PREFIX;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.WireFormat;
import java.io.IOException;
import java.util.List;

/** Decodes Protobuf records, in which a path to the message type follows the schema ID. */
final class ProtobufRecordSchema implements RecordSchema {
  /** The limit of the estimated heap size of a parsed message. */
  private static final long MAX_HEAP_BYTES = 32L << 20;

  private static final int MESSAGE_HEAP_BYTES = 256;
  private static final int FIELD_HEAP_BYTES = 64;
  private static final int PACKED_VALUE_HEAP_BYTES = 24;

  private final FileDescriptor file;

  ProtobufRecordSchema(FileDescriptor file) {
    this.file = file;
  }

  @Override
  public void decode(byte[] data, JsonOutput output) throws IOException, DecodingException {
    var input = CodedInputStream.newInstance(data, SHORT_PREFIX, data.length - SHORT_PREFIX);
    try {
      Descriptor type = messageType(input);
      int start = SHORT_PREFIX + input.getTotalBytesRead();
      estimateHeapBytes(type, input, 0, Math.min(MAX_HEAP_BYTES, output.maxHeapBytes));
      new ProtobufJson(output)
          .message(
              DynamicMessage.newBuilder(type)
                  .mergeFrom(data, start, data.length - start)
                  .buildPartial());
    } catch (InvalidProtocolBufferException malformed) {
      throw new DecodingException("the data is truncated or is not a valid Protobuf message");
    }
  }

  /** Reads the length of the path and its indexes. An empty path selects the first message. */
  private Descriptor messageType(CodedInputStream input) throws IOException, DecodingException {
    int length = input.readSInt32();
    Descriptor type = select(file.getMessageTypes(), length == 0 ? 0 : input.readSInt32());
    for (int i = 1; i < length; i++) {
      type = select(type.getNestedTypes(), input.readSInt32());
    }
    return type;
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
