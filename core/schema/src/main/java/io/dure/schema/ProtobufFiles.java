package io.dure.schema;

import com.google.protobuf.AnyProto;
import com.google.protobuf.ApiProto;
import com.google.protobuf.DescriptorProtos;
import com.google.protobuf.DescriptorProtos.DescriptorProto;
import com.google.protobuf.DescriptorProtos.FieldDescriptorProto;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.Descriptors.DescriptorValidationException;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.DurationProto;
import com.google.protobuf.EmptyProto;
import com.google.protobuf.FieldMaskProto;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.SourceContextProto;
import com.google.protobuf.StructProto;
import com.google.protobuf.TimestampProto;
import com.google.protobuf.TypeProto;
import com.google.protobuf.WrappersProto;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** Links a Protobuf schema with its references and with the files that registries never send. */
final class ProtobufFiles {
  private static final List<FileDescriptor> WELL_KNOWN =
      List.of(
          AnyProto.getDescriptor(),
          ApiProto.getDescriptor(),
          DescriptorProtos.getDescriptor(),
          DurationProto.getDescriptor(),
          EmptyProto.getDescriptor(),
          FieldMaskProto.getDescriptor(),
          SourceContextProto.getDescriptor(),
          StructProto.getDescriptor(),
          TimestampProto.getDescriptor(),
          TypeProto.getDescriptor(),
          WrappersProto.getDescriptor());

  /** Common built-in files that are not part of the Protobuf library. */
  private static final Map<String, DescriptorProto> COMMON =
      Map.of(
          "google/type/date.proto",
          message("Date", "int32 year", "int32 month", "int32 day"),
          "google/type/timeofday.proto",
          message("TimeOfDay", "int32 hours", "int32 minutes", "int32 seconds", "int32 nanos"),
          "google/type/money.proto",
          message("Money", "string currency_code", "int64 units", "int32 nanos"),
          "google/type/latlng.proto",
          message("LatLng", "double latitude", "double longitude"),
          "confluent/type/decimal.proto",
          message("Decimal", "bytes value", "uint32 precision", "int32 scale"));

  private final Map<String, FileDescriptor> linked = new HashMap<>();

  ProtobufFiles() {
    WELL_KNOWN.forEach(file -> linked.put(file.getName(), file));
  }

  static FileDescriptor link(SchemaSource source) throws DecodingException {
    var files = new ProtobufFiles();
    try {
      for (Map.Entry<String, String> reference : source.references().entrySet()) {
        if (!files.linked.containsKey(reference.getKey())) {
          files.add(parse(reference.getValue()).setName(reference.getKey()).build());
        }
      }
      return files.add(parse(source.text()).setName("schema").build());
    } catch (DescriptorValidationException invalid) {
      throw DecodingException.of("the schema is invalid or imports an unknown type", invalid);
    }
  }

  /** Parses a descriptor in Base64, or the text of a registry that does not convert it. */
  private static FileDescriptorProto.Builder parse(String schema) {
    try {
      return FileDescriptorProto.parseFrom(Base64.getDecoder().decode(schema)).toBuilder();
    } catch (IllegalArgumentException | InvalidProtocolBufferException notADescriptor) {
      return ProtobufText.parse("schema", schema);
    }
  }

  /** Returns whether a file has been added, or is part of the Protobuf library. */
  boolean has(String name) {
    return linked.containsKey(name);
  }

  static boolean isBuiltIn(String name) {
    return COMMON.containsKey(name);
  }

  /** Links a file. An import that has not been added is replaced by a built-in or empty file. */
  FileDescriptor add(FileDescriptorProto file) throws DescriptorValidationException {
    var imports = new ArrayList<FileDescriptor>();
    for (String name : file.getDependencyList()) {
      FileDescriptor known = linked.get(name);
      imports.add(known == null ? add(builtIn(name)) : known);
    }
    FileDescriptor result = FileDescriptor.buildFrom(file, imports.toArray(FileDescriptor[]::new));
    linked.put(file.getName(), result);
    return result;
  }

  /** Returns an empty file for an unknown name, which suffices if it only declares options. */
  private static FileDescriptorProto builtIn(String name) {
    var file = FileDescriptorProto.newBuilder().setName(name).setSyntax("proto3");
    DescriptorProto message = COMMON.get(name);
    if (message != null) {
      file.setPackage(name.substring(0, name.lastIndexOf('/')).replace('/', '.'))
          .addMessageType(message);
    }
    return file.build();
  }

  /** Declares a message whose fields, each {@code TYPE NAME}, are numbered from 1. */
  private static DescriptorProto message(String name, String... fields) {
    var message = DescriptorProto.newBuilder().setName(name);
    for (String field : fields) {
      String[] words = field.split(" ");
      message.addField(
          FieldDescriptorProto.newBuilder()
              .setLabel(FieldDescriptorProto.Label.LABEL_OPTIONAL)
              .setType(
                  FieldDescriptorProto.Type.valueOf("TYPE_" + words[0].toUpperCase(Locale.ROOT)))
              .setName(words[1])
              .setNumber(message.getFieldCount() + 1));
    }
    return message.build();
  }
}
