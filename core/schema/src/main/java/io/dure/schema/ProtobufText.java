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
import com.squareup.wire.schema.internal.parser.OptionElement;
import com.squareup.wire.schema.internal.parser.ProtoFileElement;
import com.squareup.wire.schema.internal.parser.ProtoParser;
import com.squareup.wire.schema.internal.parser.TypeElement;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Converts the text of a {@code .proto} file to a descriptor, without the parts that do not affect
 * the encoding. Wire parses the text, and the Protobuf library resolves the names of types.
 */
record ProtobufText(boolean proto3) {
  private static final String SCALARS =
      "[su]?int(32|64)|s?fixed(32|64)|double|float|bool|string|bytes";
  private static final Pattern STRING_OR_COMMENT =
      Pattern.compile(
          "(?s)\"(?:[^\"\\\\]|\\\\.)*+\"?|'(?:[^'\\\\]|\\\\.)*+'?|//[^\n]*|/\\*.*?(?:\\*/|\\z)");
  private static final Pattern WORD_START = Pattern.compile("_+(.?)");
  private static final Comparator<Location> TEXT_ORDER =
      Comparator.comparingInt(Location::getLine).thenComparingInt(Location::getColumn);

  /**
   * @param origin the name of the text in error messages
   */
  static FileDescriptorProto.Builder parse(String origin, String text) {
    ProtoFileElement parsed =
        new ProtoParser(Location.get(origin), withoutComments(text)).readProtoFile();
    var converter = new ProtobufText(parsed.getSyntax() == Syntax.PROTO_3);
    var file = FileDescriptorProto.newBuilder().setSyntax(converter.proto3 ? "proto3" : "proto2");
    Optional.ofNullable(parsed.getPackageName()).ifPresent(file::setPackage);
    file.addAllDependency(parsed.getImports()).addAllDependency(parsed.getWeakImports());
    for (String name : parsed.getPublicImports()) {
      file.addPublicDependency(file.getDependencyCount()).addDependency(name);
    }
    var types = DescriptorProto.newBuilder();
    parsed.getTypes().forEach(it -> converter.addType(types, it));
    return file.addAllMessageType(types.getNestedTypeList())
        .addAllEnumType(types.getEnumTypeList());
  }

  /**
   * Wire rejects some comments that protoc accepts. Spaces keep the positions in error messages.
   */
  private static char[] withoutComments(String text) {
    char[] chars = text.toCharArray();
    Matcher found = STRING_OR_COMMENT.matcher(text);
    while (found.find()) {
      if (chars[found.start()] == '/') {
        for (int i = found.start(); i < found.end(); i++) {
          chars[i] = chars[i] == '\n' ? '\n' : ' ';
        }
      }
    }
    return chars;
  }

  private void addType(DescriptorProto.Builder parent, TypeElement type) {
    if (type instanceof MessageElement message) {
      addMessage(parent.addNestedTypeBuilder().setName(type.getName()), message);
    } else if (type instanceof EnumElement symbols) {
      EnumDescriptorProto.Builder result = parent.addEnumTypeBuilder().setName(type.getName());
      symbols
          .getConstants()
          .forEach(it -> result.addValueBuilder().setName(it.getName()).setNumber(it.getTag()));
    }
  }

  private void addMessage(DescriptorProto.Builder result, MessageElement message) {
    if (!message.getGroups().isEmpty()
        || message.getOneOfs().stream().anyMatch(it -> !it.getGroups().isEmpty())) {
      throw new IllegalArgumentException("groups are not supported");
    }
    // A registry prints a map in this form if its schema was registered as a descriptor.
    flag(message.getOptions(), "map_entry")
        .ifPresent(it -> result.getOptionsBuilder().setMapEntry(it));
    var types = new ArrayDeque<>(message.getNestedTypes());
    var fields = new ArrayList<>(message.getFields());
    var oneofIndexes = new HashMap<String, Integer>();
    for (OneOfElement oneof : message.getOneOfs()) {
      fields.addAll(oneof.getFields());
      oneof.getFields().forEach(it -> oneofIndexes.put(it.getName(), result.getOneofDeclCount()));
      result.addOneofDeclBuilder().setName(oneof.getName());
    }
    fields.sort(Comparator.comparing(FieldElement::getLocation, TEXT_ORDER));
    for (FieldElement field : fields) {
      // As in protoc, the entry type of a map has the place of its field. Message indexes count it.
      while (!types.isEmpty()
          && TEXT_ORDER.compare(types.element().getLocation(), field.getLocation()) < 0) {
        addType(result, types.remove());
      }
      FieldDescriptorProto.Builder added = addField(result, field);
      Optional.ofNullable(oneofIndexes.get(field.getName())).ifPresent(added::setOneofIndex);
      if (proto3 && field.getLabel() == Field.Label.OPTIONAL) {
        added.setProto3Optional(true).setOneofIndex(result.getOneofDeclCount());
        result.addOneofDeclBuilder().setName(syntheticOneofName(result, field, fields));
      }
    }
    types.forEach(it -> addType(result, it));
  }

  /** Returns protoc's name for the oneof of an optional field, which no other member has. */
  private static String syntheticOneofName(
      DescriptorProto.Builder message, FieldElement field, List<FieldElement> fields) {
    var taken = new HashSet<String>();
    fields.forEach(it -> taken.add(it.getName()));
    message.getOneofDeclBuilderList().forEach(it -> taken.add(it.getName()));
    String name = field.getName().startsWith("_") ? field.getName() : "_" + field.getName();
    while (taken.contains(name)) {
      name = "X" + name;
    }
    return name;
  }

  private static String entryName(String field) {
    return WORD_START.matcher("_" + field).replaceAll(it -> it.group(1).toUpperCase(Locale.ROOT))
        + "Entry";
  }

  private static Optional<Boolean> flag(List<OptionElement> options, String name) {
    return options.stream()
        .filter(it -> it.getName().equals(name) && !it.isParenthesized())
        .map(it -> "true".equals(it.getValue()))
        .findFirst();
  }

  private static FieldDescriptorProto.Builder addField(
      DescriptorProto.Builder message, FieldElement field) {
    String type = field.getType();
    Field.Label label = field.getLabel();
    if (type.startsWith("map<")) {
      String[] types = type.substring("map<".length(), type.length() - 1).split(",", 2);
      type = entryName(field.getName());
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
    flag(field.getOptions(), "packed").ifPresent(it -> result.getOptionsBuilder().setPacked(it));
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
