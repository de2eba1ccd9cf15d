package io.dure.schema.protobuf;

import com.google.protobuf.DescriptorProtos.DescriptorProto;
import com.google.protobuf.DescriptorProtos.EnumDescriptorProto;
import com.google.protobuf.DescriptorProtos.FieldDescriptorProto;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;

/**
 * Finds mistakes that Java's library overlooks, but for which protoc and the clients of other
 * languages reject a schema.
 */
public final class ProtobufChecks {
  private ProtobufChecks() {}

  /** The numbers that one declaration takes, inclusive. */
  private record Numbers(String owner, int first, int last) {}

  public static void check(FileDescriptorProto resolved) {
    boolean proto3 = resolved.getSyntax().equals("proto3");
    Declarations.edit(
        resolved,
        (node, name) -> {
          switch (node) {
            case FieldDescriptorProto.Builder it -> checkField(it.build(), name, proto3);
            case DescriptorProto.Builder it -> checkMessage(it.build(), name, proto3);
            case EnumDescriptorProto.Builder it -> checkEnum(it.build(), name, proto3);
            default -> {}
          }
        });
  }

  private static void checkField(FieldDescriptorProto field, String name, boolean proto3) {
    reject(
        field.getNumber() > Declarations.MAX_NUMBER || field.getNumber() / 1_000 == 19,
        name,
        "a field number must be at most 536870911, and not between 19000 and 19999");
    boolean isRequired = field.getLabel() == FieldDescriptorProto.Label.LABEL_REQUIRED;
    reject(
        proto3 && (isRequired || field.hasDefaultValue()),
        name,
        "proto3 has neither required fields nor defaults");
  }

  private static void checkMessage(DescriptorProto message, String name, boolean proto3) {
    reject(proto3 && message.getExtensionRangeCount() > 0, name, "proto3 has no extension ranges");
    reject(
        message.getOptions().getMapEntry()
            && (message.getFieldCount() != 2
                || message
                    .getField(0)
                    .getType()
                    .name()
                    .matches(".*(FLOAT|DOUBLE|BYTES|MESSAGE|ENUM)")),
        name,
        "a map needs a value, and a key that is an integer, a bool or a string");
    var taken = new ArrayList<Numbers>();
    var reserved = Set.copyOf(message.getReservedNameList());
    for (FieldDescriptorProto field : message.getFieldList()) {
      reject(reserved.contains(field.getName()), name, field.getName() + " is a reserved name");
      taken.add(new Numbers(field.getName(), field.getNumber(), field.getNumber()));
    }
    for (var range : message.getReservedRangeList()) {
      taken.add(new Numbers("a reserved range", range.getStart(), range.getEnd() - 1));
    }
    for (var range : message.getExtensionRangeList()) {
      taken.add(new Numbers("an extension range", range.getStart(), range.getEnd() - 1));
    }
    checkNumbers(taken, name);
  }

  private static void checkEnum(EnumDescriptorProto type, String name, boolean proto3) {
    reject(proto3 && type.getValue(0).getNumber() != 0, name, "the first value must be 0");
    var taken = new ArrayList<Numbers>();
    var reserved = Set.copyOf(type.getReservedNameList());
    for (var value : type.getValueList()) {
      reject(reserved.contains(value.getName()), name, value.getName() + " is a reserved name");
      String owner = type.getOptions().getAllowAlias() ? "a value" : value.getName();
      taken.add(new Numbers(owner, value.getNumber(), value.getNumber()));
    }
    for (var range : type.getReservedRangeList()) {
      taken.add(new Numbers("a reserved range", range.getStart(), range.getEnd()));
    }
    checkNumbers(taken, name);
  }

  private static void checkNumbers(List<Numbers> taken, String name) {
    List<Numbers> sorted =
        taken.stream().distinct().sorted(Comparator.comparingInt(Numbers::first)).toList();
    for (int i = 0; i < sorted.size(); i++) {
      Numbers it = sorted.get(i);
      reject(it.last() < it.first(), name, "a range ends before its start");
      if (i > 0 && sorted.get(i - 1).last() >= it.first()) {
        String owners = sorted.get(i - 1).owner() + " and " + it.owner();
        reject(true, name, owners + " both have the number " + it.first());
      }
    }
  }

  private static void reject(boolean condition, String name, String problem) {
    if (condition) {
      throw new IllegalArgumentException(name + ": " + problem);
    }
  }
}
