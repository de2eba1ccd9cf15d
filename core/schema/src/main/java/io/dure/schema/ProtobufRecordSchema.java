package io.dure.schema;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.ExtensionRegistry;
import com.google.protobuf.InvalidProtocolBufferException;
import io.dure.schema.SchemaId.RecordPart;
import io.dure.schema.budget.WorkBudget;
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
  private final FileDescriptor file;
  private final ExtensionRegistry extensions;

  ProtobufRecordSchema(FileDescriptor file, ExtensionRegistry extensions) {
    this.file = file;
    this.extensions = extensions;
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
    FileDescriptor file = files.addForRecords("schema", ProtobufText.read("schema", source.text()));
    return new ProtobufRecordSchema(file, files.extensions());
  }

  List<Descriptor> topLevelTypes() {
    return file.getMessageTypes();
  }

  ProtobufType typeOf(Descriptor descriptor) {
    return new ProtobufType(descriptor, extensions);
  }

  /** A message type, and the position at which the message starts. */
  private record Body(Descriptor type, int start) {}

  @Override
  public void decode(Payload payload, JsonOutput output) throws IOException, DecodingException {
    try {
      Body body = body(payload);
      var _ = typeOf(body.type()).decode(payload.data(), body.start(), output);
      if (file.getMessageTypes().size() > 1 || body.type().getContainingType() != null) {
        output.noteType(body.type().getFullName());
      }
    } catch (InvalidProtocolBufferException malformed) {
      throw new DecodingException(ProtobufType.MALFORMED);
    }
  }

  @Override
  public byte[] encode(JsonInput input, Payload template, Optional<Original> original)
      throws IOException, DecodingException {
    Optional<String> stated = input.statedType();
    Payload prefix = stated.isPresent() ? withMessage(template, stated.get()) : template;
    Body body = body(prefix);
    return typeOf(body.type()).encode(input, prefix, body.start());
  }

  @Override
  public void check(Payload payload) throws IOException, DecodingException {
    try {
      Body body = bodyWithoutName(payload);
      ProtobufCheck.check(body.type(), payload.data(), body.start());
    } catch (InvalidProtocolBufferException _) {
      throw new DecodingException(ProtobufType.MALFORMED);
    }
  }

  @Override
  public DeclaredType type(Payload prefix) throws IOException, DecodingException {
    return ProtobufType.declaredType(body(prefix).type());
  }

  @Override
  public List<DeclaredType> types() {
    var all = new ArrayList<>(file.getMessageTypes());
    for (int i = 0; i < all.size(); i++) {
      all.addAll(all.get(i).getNestedTypes());
    }
    return all.stream().map(ProtobufType::declaredType).toList();
  }

  private Payload withMessage(Payload prefix, String message)
      throws IOException, DecodingException {
    byte[] data = prefix.replaceFrom(prefix.start(), selector(message));
    return new Payload(prefix.part(), data, prefix.start(), prefix.headers());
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
    return bodyWithoutName(payload);
  }

  private Body bodyWithoutName(Payload payload) throws IOException, DecodingException {
    byte[] data = payload.data();
    int at = payload.start();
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
      WorkBudget.current().spend(1 + type.getFullName().length() / 64);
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
    if (length < 0) {
      throw new DecodingException("the data does not begin with the indexes of a message type");
    }
    Descriptor type = select(file.getMessageTypes(), length == 0 ? 0 : input.readSInt32());
    for (int i = 1; i < length; i++) {
      type = nested(type, input.readSInt32());
    }
    return type;
  }

  /** No record is the entry of a map, so such an index is from a serializer that skips those. */
  private static Descriptor nested(Descriptor parent, int index) throws DecodingException {
    List<Descriptor> types = parent.getNestedTypes();
    WorkBudget.current().spend(types.size() / 8);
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
}
