package io.dure.schema.protobuf;

import com.google.protobuf.DescriptorProtos.DescriptorProto;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;

/**
 * The nested messages that stand for the entries of maps.
 *
 * <p>A record selects a nested message by its index. Clients that use descriptors count the entry
 * types before it, whereas Confluent's Java client counts only the messages that the text declares.
 * They agree if an entry type is either declared in the text, or behind all other messages.
 */
public final class MapEntries {
  private static final Pattern WORD_START = Pattern.compile("_+([a-z]?)");

  private MapEntries() {}

  /** Returns the file with all entry types behind the other nested messages. */
  public static FileDescriptorProto moveBehindMessages(FileDescriptorProto file) {
    return Declarations.edit(
        file,
        (node, _) -> {
          if (node instanceof DescriptorProto.Builder message) {
            List<DescriptorProto> sorted =
                message.getNestedTypeList().stream()
                    .sorted(Comparator.comparing(it -> it.getOptions().getMapEntry()))
                    .toList();
            message.clearNestedType().addAllNestedType(sorted);
          }
        });
  }

  /** Returns the entry types that no other nested message follows. */
  static List<DescriptorProto> trailing(DescriptorProto message) {
    return message.getNestedTypeList().reversed().stream()
        .takeWhile(it -> it.getOptions().getMapEntry())
        .toList();
  }

  /** Returns the name of a map field's entry type. */
  static String name(String field) {
    return jsonName("_" + field) + "Entry";
  }

  /** Returns the default JSON name of a field. */
  static String jsonName(String field) {
    return WORD_START.matcher(field).replaceAll(it -> it.group(1).toUpperCase(Locale.ROOT));
  }
}
