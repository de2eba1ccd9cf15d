package io.dure.codec;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.backup.format.ChunkFooter;
import io.dure.backup.format.RestorePoint;
import io.dure.metadata.MetadataRecord;
import io.dure.rpc.RequestCodec;
import io.dure.rpc.TypedRequest;
import io.dure.runtime.peer.PeerMessage;
import java.io.IOException;
import java.lang.invoke.MethodType;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/**
 * Verifies that the formats in {@code released-schemas.txt} are only extended, never changed. Each
 * line contains the path to a record, made of IDs, positions and tags, and the types of its
 * untagged fields, so records and fields can be renamed. For a release, run with {@code
 * -Ddocs.rewrite=true} to add the current formats to the file.
 */
class ReleasedSchemasTest {
  private static final Path RELEASED = Path.of("src/test/resources/released-schemas.txt");

  private final Set<String> lines = new TreeSet<>();
  private final Set<String> required = new TreeSet<>();

  @Test
  void releasedFormatsAreUnchanged() throws IOException, ClassNotFoundException {
    describe("hello", Class.forName("io.dure.wire.PeerHelloCodec$Extension"));
    describe("message", PeerMessage.class);
    describe("request", TypedRequest.class);
    describe("metadata", MetadataRecord.Tagged.class);
    describe("point", RestorePoint.class);
    describe("chunk", ChunkFooter.class);
    describe("users", Class.forName("io.dure.backup.format.Secrets$Plaintext"));

    assertThat(lines)
        .as("a released format has changed; add a field with @Tag, or a record with a new @Id")
        .containsAll(Files.readAllLines(RELEASED));
    assertThat(required)
        .as("only a released field may be required")
        .isSubsetOf(Files.readAllLines(RELEASED));
    assertThat(lines)
        .as("the ID is reserved")
        .noneMatch(it -> it.matches("request/(9|101|133|204):.*"));
    if (Boolean.getBoolean("docs.rewrite")) {
      Files.write(RELEASED, lines);
    }
  }

  /** Describes a type. Fails if the type cannot be encoded. */
  private String describe(String path, Type type) {
    FieldTypes.of(type);
    if (type instanceof ParameterizedType generic) {
      var raw = (Class<?>) generic.getRawType();
      if (raw.isSealed()) {
        return describe(path, raw);
      }
      List<String> arguments = new ArrayList<>();
      for (Type argument : generic.getActualTypeArguments()) {
        arguments.add(describe(arguments.isEmpty() ? path : path + ".value", argument));
      }
      return raw.getSimpleName() + arguments;
    }
    var named = (Class<?>) type;
    if (named.isEnum()) {
      for (Object constant : named.getEnumConstants()) {
        lines.add(path + " = " + ((Enum<?>) constant).name());
      }
      return "enum";
    }
    if (named.isSealed() && named.getName().startsWith("io.dure.")) {
      describeUnion(path, named);
      return "union";
    }
    return named.isRecord() ? describeRecord(path, named) : named.getSimpleName();
  }

  private void describeUnion(String path, Class<?> union) {
    for (Class<?> each : union.getPermittedSubclasses()) {
      if (each.isSealed()) {
        describeUnion(path, each);
      } else {
        String variant = path + "/" + each.getAnnotation(Id.class).value();
        describe(variant, each);
        if (TypedRequest.class.isAssignableFrom(each)) {
          describe(variant + "/response", RequestCodec.responseType(each));
        }
      }
    }
  }

  private static Type boxed(RecordComponent field) {
    return field.getType().isPrimitive()
        ? MethodType.methodType(field.getType()).wrap().returnType()
        : field.getGenericType();
  }

  private String describeRecord(String path, Class<?> record) {
    List<String> untagged = new ArrayList<>();
    for (RecordComponent field : record.getRecordComponents()) {
      Tag tag = field.getAnnotation(Tag.class);
      if (tag == null) {
        untagged.add(describe(path + "." + untagged.size(), field.getGenericType()));
      } else {
        String tagged = path + "#" + tag.value();
        String type = describe(tagged, tag.required() ? boxed(field) : field.getGenericType());
        String line = tagged + ": " + (tag.required() ? "Optional[" + type + "]" : type);
        lines.add(line);
        if (tag.required()) {
          required.add(line);
        }
      }
    }
    lines.add(path + ": " + untagged);
    return "record";
  }
}
