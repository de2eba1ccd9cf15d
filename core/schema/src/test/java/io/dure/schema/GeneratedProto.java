package io.dure.schema;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/** Generates a valid {@code .proto} file with declarations of every kind in a random order. */
final class GeneratedProto {
  private static final List<String> KEYS =
      List.of(
          "int32 uint32 sint32 int64 uint64 sint64 fixed32 sfixed32 fixed64 sfixed64 bool"
              .split(" "));

  private final Random random;
  private final boolean isProto3;

  /** The names of the types that are visible at the current position. */
  private final List<String> types = new ArrayList<>(List.of("string", "bytes", "double", "float"));

  private int count;

  private GeneratedProto(int seed) {
    random = new Random(seed);
    isProto3 = seed % 2 == 0;
  }

  static String of(int seed) {
    var it = new GeneratedProto(seed);
    String name = "generated.p" + seed;
    return "syntax = \"proto%d\"; package %s; %s%s"
        .formatted(it.isProto3 ? 3 : 2, name, it.message("." + name, 0), it.message("." + name, 0));
  }

  private String message(String scope, int depth) {
    String name = "M" + ++count;
    String fullName = scope + "." + name;
    types.add(pick(List.of(fullName, fullName.substring(1), fullName.split("\\.", 4)[3])));
    var text = new StringBuilder("message " + name + " {");
    for (int i = 3 + random.nextInt(6); i > 0; i--) {
      text.append(pick(List.of(" ", "\n", "\t", " // note\n", " /* a\nb */ ")))
          .append(member(fullName, depth));
    }
    return text + "}\n";
  }

  private String member(String scope, int depth) {
    return switch (random.nextInt(depth < 2 ? 11 : 8)) {
      case 0, 1 -> field("map<%s, %s>".formatted(pick(KEYS), pick(types)), "");
      case 2 -> "oneof o" + ++count + " {" + field(pick(types), "") + field(pick(KEYS), "") + "}";
      case 3 ->
          field("repeated " + pick(KEYS), pick(List.of("", "[packed=true]", "[packed=false]")));
      case 4 -> field("optional " + pick(types), "[json_name=\"j" + ++count + "\"]");
      case 5 -> field((isProto3 ? "" : "required ") + pick(types), "[deprecated=true]");
      case 6 -> field("repeated " + pick(types), "") + " reserved " + ++count + ";";
      case 7 -> {
        types.add(scope + ".E" + ++count);
        yield "enum E%d { A%1$d = 0; B%1$d = -3; C%1$d = 0x1f; }".formatted(count);
      }
      default -> message(scope, depth + 1);
    };
  }

  private String field(String type, String options) {
    String name = pick(List.of("f", "two_words_", "camelCase", "_hidden", "a__b")) + ++count;
    return "%s %s = %d%s;".formatted(type, name, count, options);
  }

  private String pick(List<String> choices) {
    return choices.get(random.nextInt(choices.size()));
  }
}
