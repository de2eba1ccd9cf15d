package io.dure.schema;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Message;
import io.dure.schema.SchemaId.HeaderLookup;
import io.dure.schema.SchemaId.RecordPart;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * A message type of a {@code .proto} file, with which keys or values are converted without a schema
 * registry. The JSON has the same form as with a registry. Thread-safe.
 */
public final class ProtoMessage {
  private final ProtobufType type;
  private final String failure;
  private final RecordSchema schema = new MessageSchema();

  private ProtoMessage(ProtobufType type) {
    this.type = type;
    failure = "cannot encode the message " + type.descriptor().getName();
  }

  /** Converts messages of this type, after any schema ID. */
  private final class MessageSchema implements RecordSchema {
    @Override
    public void decode(Payload payload, JsonOutput output) throws IOException, DecodingException {
      Message message = type.decode(payload.data(), start(payload.data()), output);
      // Almost any message parses as any type, and would be shown with only default values.
      if (message.getAllFields().isEmpty() && !message.getUnknownFields().isEmpty()) {
        throw new DecodingException("the data has none of its fields");
      }
    }

    @Override
    public byte[] encode(JsonInput input, Payload template, Optional<Original> original)
        throws IOException, DecodingException {
      return type.encode(input, template, start(template.data()));
    }

    @Override
    public void check(Payload payload) throws IOException, DecodingException {
      ProtobufCheck.check(type.descriptor(), payload.data(), start(payload.data()));
    }

    @Override
    public DeclaredType type(Payload prefix) {
      return ProtobufType.declaredType(type.descriptor());
    }

    @Override
    public List<DeclaredType> types() {
      return List.of(ProtobufType.declaredType(type.descriptor()));
    }
  }

  /**
   * Reads a file and its imports.
   *
   * @param name the file, followed by {@code #} and the message's name if the file has several
   * @throws IllegalArgumentException with a message for the user if the file is unusable
   */
  public static ProtoMessage load(String name, List<Path> importPaths) {
    int mark = name.lastIndexOf('#');
    boolean hasMessage = mark >= 0 && !name.endsWith(".proto");
    String path = hasMessage ? name.substring(0, mark) : name;
    ProtobufRecordSchema file;
    try {
      file = ProtoSources.link(Path.of(path), importPaths);
    } catch (DecodingException e) {
      throw new IllegalArgumentException(e.reason(), e);
    }
    List<Descriptor> types = file.topLevelTypes();
    if (types.isEmpty()) {
      throw new IllegalArgumentException(path + " declares no message");
    }
    Optional<Descriptor> type =
        hasMessage
            ? file.named(name.substring(mark + 1))
            : Optional.of(types.getFirst()).filter(_ -> types.size() == 1);
    return new ProtoMessage(
        type.map(file::typeOf)
            .orElseThrow(() ->
                new IllegalArgumentException(
                    "name a message of the file, as in %s#%s; it has %s"
                        .formatted(
                            path,
                            types.getFirst().getName(),
                            types.stream()
                                .map(Descriptor::getName)
                                .collect(Collectors.joining(", "))))));
  }

  /** Decodes a key or a value. Never throws for malformed data. */
  public SchemaDecoder.Result decode(byte[] data) {
    try {
      return new SchemaDecoder.Interpreted(
          SchemaSource.PROTOBUF, schema.decode(payload(data), Long.MAX_VALUE).json());
    } catch (DecodingException e) {
      return new SchemaDecoder.Mismatched(
          "cannot decode as " + type.descriptor().getName() + ": " + e.reason());
    }
  }

  /**
   * Encodes JSON text.
   *
   * @throws IllegalArgumentException with a message for the user if it does not fit the message
   */
  public byte[] encode(String json) {
    return replace(new byte[0], ExactJson.parse(json));
  }

  /**
   * Encodes a changed form of existing data, and keeps any schema ID.
   *
   * @throws IllegalArgumentException with a message for the user if the JSON does not fit the
   *     message, or if fields of the original would be lost
   */
  public byte[] replace(byte[] original, JsonNode json) {
    Payload data = payload(original);
    SchemaEncoder encoder =
        original.length == 0
            ? SchemaEncoder.of(failure, schema, data)
            : SchemaEncoder.replacing(failure, schema, data, SchemaEncoder.ALL_HEAP_BYTES);
    return encoder.encode(json);
  }

  /** Returns the encoder of new messages. */
  public SchemaEncoder encoder() {
    return SchemaEncoder.of(failure, schema, payload(new byte[0]));
  }

  private static Payload payload(byte[] data) {
    return new Payload(RecordPart.VALUE, data, 0, HeaderLookup.NONE);
  }

  /**
   * Returns the position after Confluent's schema ID and message indexes, or 0 without them. No
   * message starts with a zero byte.
   */
  private static int start(byte[] data) throws IOException {
    int at = SchemaId.SHORT_PREFIX;
    if (data.length <= at || data[0] != 0) {
      return 0;
    }
    var input = CodedInputStream.newInstance(data, at, data.length - at);
    for (int indexes = input.readSInt32(); indexes > 0; indexes--) {
      var _ = input.readSInt32();
    }
    return at + input.getTotalBytesRead();
  }
}
