package io.dure.schema;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.DescriptorProtos.FileDescriptorSet;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.Descriptors.OneofDescriptor;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfEnvironmentVariable;
import org.junit.jupiter.api.io.TempDir;

/**
 * Compares the descriptors of generated schemas with those of protoc. The recording is from protoc
 * 35.1. If {@code PROTOC} names the program, the test compares many more schemas, and writes a new
 * recording to {@code target}.
 */
class ProtobufTextTest {
  private static final String RECORDING = "generated.desc";
  private static final int RECORDED = 8;

  @Test
  void descriptorsEqualTheRecordedOnes() throws Exception {
    try (InputStream recorded =
        ProtobufTextTest.class.getResourceAsStream("/schema/" + RECORDING)) {
      compare(FileDescriptorSet.parseFrom(recorded), RECORDED);
    }
  }

  @Test
  @Tag("soak")
  @EnabledIfEnvironmentVariable(named = "PROTOC", matches = ".+")
  void descriptorsEqualThoseOfProtoc(@TempDir Path directory) throws Exception {
    Files.write(Path.of("target", RECORDING), compile(directory, RECORDED));
    compare(FileDescriptorSet.parseFrom(compile(directory, 1_000)), 1_000);
  }

  @Test
  void commentMarksInStringsAreKept() {
    String name = "a//b/*" + "c".repeat(100_000);
    String text = "/* it's */ message M { optional int32 f = 1 [json_name=\"" + name + "\"]; }";

    assertThat(ProtobufText.parse("schema", text).getMessageType(0).getField(0).getJsonName())
        .isEqualTo(name);
  }

  private static byte[] compile(Path directory, int seeds) throws Exception {
    var command = new ArrayList<>(List.of(System.getenv("PROTOC"), "-o" + RECORDING));
    for (int seed = 0; seed < seeds; seed++) {
      command.add(seed + ".proto");
      Files.writeString(directory.resolve(command.getLast()), GeneratedProto.of(seed));
    }
    Process protoc = new ProcessBuilder(command).directory(directory.toFile()).start();
    String errors = new String(protoc.getErrorStream().readAllBytes(), StandardCharsets.UTF_8);
    assertThat(protoc.waitFor()).as(errors).isZero();
    return Files.readAllBytes(directory.resolve(RECORDING));
  }

  private static void compare(FileDescriptorSet expected, int seeds) throws Exception {
    for (int seed = 0; seed < seeds; seed++) {
      String text = GeneratedProto.of(seed);
      assertThat(outline(ProtobufText.parse("schema", text).build()))
          .as(text)
          .isEqualTo(outline(expected.getFile(seed)));
    }
  }

  /** Returns all that decoding and encoding use, including the indexes that a record gets. */
  private static List<String> outline(FileDescriptorProto proto) throws Exception {
    FileDescriptor file = new ProtobufFiles().add(proto);
    var lines = new ArrayList<String>();
    var types = new ArrayDeque<>(file.getMessageTypes());
    for (Descriptor type = types.poll(); type != null; type = types.poll()) {
      byte[] indexes = new ProtobufRecordSchema(file).selector(type.getFullName());
      lines.add(type.getFullName() + " " + HexFormat.of().formatHex(indexes));
      type.getFields().forEach(it -> lines.add(outline(it)));
      type.getEnumTypes().forEach(it -> lines.add(it.toProto().toString()));
      types.addAll(type.getNestedTypes());
    }
    return lines;
  }

  private static String outline(FieldDescriptor field) {
    String type =
        switch (field.getType()) {
          case MESSAGE -> field.getMessageType().getFullName();
          case ENUM -> field.getEnumType().getFullName();
          default -> field.getType().name();
        };
    return List.of(
            field.getName(),
            field.getJsonName(),
            field.getNumber(),
            type,
            field.toProto().getLabel(),
            field.isPacked(),
            field.isMapField(),
            field.hasPresence(),
            Optional.ofNullable(field.getContainingOneof()).map(OneofDescriptor::getName))
        .toString();
  }
}
