package io.dure.schema;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.WireFormat;
import io.dure.schema.budget.WorkBudget;
import io.dure.text.TextInput;
import java.io.IOException;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Locale;

/**
 * Checks that bytes are a complete message of a type, without building it. Undeclared fields are
 * valid, because programs pass them on. A declared field with another wire type is not: some
 * libraries skip it, and others misread it. Used for one message.
 */
final class ProtobufCheck {
  private final WorkBudget budget = WorkBudget.current();
  private final byte[] data;
  private final int start;
  private final CodedInputStream input;
  private final List<Object> path = new ArrayList<>();

  private ProtobufCheck(byte[] data, int start) {
    this.data = data;
    this.start = start;
    this.input = CodedInputStream.newInstance(data, start, data.length - start);
  }

  /** Checks the data from a position to its end. */
  static void check(Descriptor type, byte[] data, int start) throws IOException, DecodingException {
    var check = new ProtobufCheck(data, start);
    try {
      check.message(type);
    } catch (InvalidProtocolBufferException _) {
      throw check.invalid("is truncated or malformed");
    }
  }

  private void message(Descriptor type) throws IOException, DecodingException {
    RecordSchema.checkDepth(path.size());
    var present = new BitSet();
    for (int tag = input.readTag(); tag != 0; tag = input.readTag()) {
      budget.spend(1);
      if (WireFormat.getTagWireType(tag) == WireFormat.WIRETYPE_END_GROUP) {
        throw invalid("has the end of a group that has not begun");
      }
      FieldDescriptor field = type.findFieldByNumber(WireFormat.getTagFieldNumber(tag));
      if (field == null) {
        var _ = input.skipField(tag);
      } else {
        present.set(field.getIndex());
        path.add(field.getName());
        field(field, tag);
        path.removeLast();
      }
    }
    List<FieldDescriptor> declared = type.getFields();
    budget.spend(1 + declared.size() / 16);
    for (FieldDescriptor field : declared) {
      if (field.isRequired() && !present.get(field.getIndex())) {
        path.add(field.getName());
        throw invalid("is required");
      }
    }
  }

  private void field(FieldDescriptor field, int tag) throws IOException, DecodingException {
    int wireType = WireFormat.getTagWireType(tag);
    int declared = field.getLiteType().getWireType();
    if (wireType == WireFormat.WIRETYPE_LENGTH_DELIMITED && field.isPackable()) {
      int outerLimit = input.pushLimit(input.readRawVarint32());
      while (!input.isAtEnd()) {
        budget.spend(1);
        var _ = input.skipField((tag & ~7) | declared);
      }
      input.popLimit(outerLimit);
    } else if (wireType != declared) {
      throw invalid("does not have the type " + field.getType().name().toLowerCase(Locale.ROOT));
    } else if (field.getType() == FieldDescriptor.Type.MESSAGE) {
      int outerLimit = input.pushLimit(input.readRawVarint32());
      message(field.getMessageType());
      input.popLimit(outerLimit);
    } else if (field.getType() == FieldDescriptor.Type.STRING) {
      int length = input.readRawVarint32();
      int at = start + input.getTotalBytesRead();
      input.skipRawBytes(length);
      if (!TextInput.isUtf8(data, at, length)) {
        throw invalid("is not UTF-8");
      }
    } else {
      var _ = input.skipField(tag);
    }
  }

  private DecodingException invalid(String problem) {
    return new DecodingException(JsonInput.subject(JsonInput.path(path)) + " " + problem);
  }
}
