package io.dure.schema;

import com.google.protobuf.DescriptorProtos.DescriptorProto;
import com.google.protobuf.DescriptorProtos.EnumDescriptorProto;
import com.google.protobuf.DescriptorProtos.FieldDescriptorProto;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.squareup.wire.Syntax;
import com.squareup.wire.schema.Field;
import com.squareup.wire.schema.Location;
import com.squareup.wire.schema.internal.parser.EnumElement;
import com.squareup.wire.schema.internal.parser.FieldElement;
import com.squareup.wire.schema.internal.parser.MessageElement;
import com.squareup.wire.schema.internal.parser.OneOfElement;
import com.squareup.wire.schema.internal.parser.ProtoFileElement;
import com.squareup.wire.schema.internal.parser.ProtoParser;
import com.squareup.wire.schema.internal.parser.TypeElement;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * Converts the text of a {@code .proto} file to a descriptor, without the parts that do not affect
 * the encoding. Wire parses the text, and the Protobuf library resolves the names of types.
 */
record ProtobufText(boolean proto3) {
  private static final String SCALARS =
      "[su]?int(32|64)|s?fixed(32|64)|double|float|bool|string|bytes";

  /**
   * @param origin the name of the text in error messages
   */
  static FileDescriptorProto.Builder parse(String origin, String text) {
    ProtoFileElement parsed =
        new ProtoParser(Location.get(origin), text.toCharArray()).readProtoFile();
    var converter = new ProtobufText(parsed.getSyntax() == Syntax.PROTO_3);
    var file = FileDescriptorProto.newBuilder().setSyntax(converter.proto3 ? "proto3" : "proto2");
    Optional.ofNullable(parsed.getPackageName()).ifPresent(file::setPackage);
    file.addAllDependency(parsed.getImports()).addAllDependency(parsed.getWeakImports());
    for (String name : parsed.getPublicImports()) {
      file.addPublicDependency(file.getDependencyCount()).addDependency(name);
    }
    var types = DescriptorProto.newBuilder();
    converter.addTypes(types, parsed.getTypes());
    return file.addAllMessageType(types.getNestedTypeList())
        .addAllEnumType(types.getEnumTypeList());
  }

  private void addTypes(DescriptorProto.Builder parent, List<TypeElement> types) {
    for (TypeElement type : types) {
      if (type instanceof MessageElement message) {
        addMessage(parent.addNestedTypeBuilder().setName(type.getName()), message);
      } else if (type instanceof EnumElement symbols) {
        EnumDescriptorProto.Builder result = parent.addEnumTypeBuilder().setName(type.getName());
        symbols
            .getConstants()
            .forEach(it -> result.addValueBuilder().setName(it.getName()).setNumber(it.getTag()));
      }
    }
  }

  private void addMessage(DescriptorProto.Builder result, MessageElement message) {
    if (!message.getGroups().isEmpty()) {
      throw new IllegalArgumentException("groups are not supported");
    }
    // The entry types of maps come last, because a record's message indexes do not count them.
    addTypes(result, message.getNestedTypes());
    var fields = new ArrayList<>(message.getFields());
    var oneofIndexes = new HashMap<String, Integer>();
    for (OneOfElement oneof : message.getOneOfs()) {
      fields.addAll(oneof.getFields());
      oneof.getFields().forEach(it -> oneofIndexes.put(it.getName(), result.getOneofDeclCount()));
      result.addOneofDeclBuilder().setName(oneof.getName());
    }
    fields.sort(
        Comparator.comparingInt((FieldElement it) -> it.getLocation().getLine())
            .thenComparingInt(it -> it.getLocation().getColumn()));
    for (FieldElement field : fields) {
      FieldDescriptorProto.Builder added = addField(result, field);
      Optional.ofNullable(oneofIndexes.get(field.getName())).ifPresent(added::setOneofIndex);
      if (proto3 && field.getLabel() == Field.Label.OPTIONAL) {
        added.setProto3Optional(true).setOneofIndex(result.getOneofDeclCount());
        result.addOneofDeclBuilder().setName("_" + field.getName());
      }
    }
  }

  private static FieldDescriptorProto.Builder addField(
      DescriptorProto.Builder message, FieldElement field) {
    String type = field.getType();
    Field.Label label = field.getLabel();
    if (type.startsWith("map<")) {
      String[] types = type.substring("map<".length(), type.length() - 1).split(",", 2);
      type = field.getName() + "__Entry";
      DescriptorProto.Builder entry = message.addNestedTypeBuilder().setName(type);
      entry.getOptionsBuilder().setMapEntry(true);
      addField(entry, "key", 1, types[0].strip());
      addField(entry, "value", 2, types[1].strip());
      label = Field.Label.REPEATED;
    }
    FieldDescriptorProto.Builder result = addField(message, field.getName(), field.getTag(), type);
    if (label == Field.Label.REPEATED || label == Field.Label.REQUIRED) {
      result.setLabel(FieldDescriptorProto.Label.valueOf("LABEL_" + label.name()));
    }
    Optional.ofNullable(field.getJsonName()).ifPresent(result::setJsonName);
    field.getOptions().stream()
        .filter(option -> option.getName().equals("packed"))
        .forEach(option -> result.getOptionsBuilder().setPacked("true".equals(option.getValue())));
    return result;
  }

  private static FieldDescriptorProto.Builder addField(
      DescriptorProto.Builder message, String name, int number, String type) {
    FieldDescriptorProto.Builder field = message.addFieldBuilder().setName(name).setNumber(number);
    return type.matches(SCALARS)
        ? field.setType(FieldDescriptorProto.Type.valueOf("TYPE_" + type.toUpperCase(Locale.ROOT)))
        : field.setTypeName(type);
  }
}
