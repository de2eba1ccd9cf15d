package io.dure.schema.protobuf;

import static java.nio.charset.StandardCharsets.UTF_8;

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
import com.google.protobuf.SourceContextProto;
import com.google.protobuf.StructProto;
import com.google.protobuf.TimestampProto;
import com.google.protobuf.TypeProto;
import com.google.protobuf.WrappersProto;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Links files with those that were added before them, and with the built-in files that clients
 * never send. Not thread-safe.
 */
public final class ProtobufFiles {
  /** The declarations of a registered schema and its references, inclusive. */
  private static final int MAX_DECLARATIONS = 30_000;

  private static final Map<String, FileDescriptor> WELL_KNOWN =
      Stream.of(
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
              WrappersProto.getDescriptor())
          .collect(Collectors.toUnmodifiableMap(FileDescriptor::getName, it -> it));

  /** The resources of this package that have been linked. They import only well-known files. */
  private static final Map<String, FileDescriptor> RESOURCES = new ConcurrentHashMap<>();

  private final Map<String, FileDescriptor> linked = new HashMap<>(WELL_KNOWN);
  private int declarations;

  /** Returns whether a file has been added, or is part of the Protobuf library. */
  public boolean has(String name) {
    return linked.containsKey(name);
  }

  public static boolean isBuiltIn(String name) {
    return resource(name).isPresent();
  }

  /** Links a whole file. An unknown import is an error. */
  public FileDescriptor add(String name, FileDescriptorProto file) {
    for (String imported : file.getDependencyList()) {
      if (find(imported).isEmpty()) {
        throw new IllegalArgumentException(
            "the import \"%.200s\" is unknown; add a reference with that name".formatted(imported));
      }
    }
    return link(name, Declarations.edit(file, (_, _) -> count()));
  }

  private void count() {
    if (++declarations > MAX_DECLARATIONS) {
      throw new IllegalArgumentException(
          "the schema and its references have more than " + MAX_DECLARATIONS + " declarations");
    }
  }

  /**
   * Links the parts of a file that affect its records. An unknown import is replaced by an empty
   * file, which suffices if only options, extensions or services use it.
   */
  public FileDescriptor addForRecords(String name, FileDescriptorProto file) {
    return link(
        name,
        Declarations.edit(
            file,
            (node, _) -> {
              switch (node) {
                case FileDescriptorProto.Builder it -> it.clearExtension().clearService();
                case DescriptorProto.Builder it -> it.clearExtension();
                case FieldDescriptorProto.Builder it -> it.clearDefaultValue();
                default -> {}
              }
            }));
  }

  private FileDescriptor link(String name, FileDescriptorProto file) {
    FileDescriptor[] imports =
        file.getDependencyList().stream()
            .map(it -> find(it).orElseGet(() -> link(it, FileDescriptorProto.getDefaultInstance())))
            .toArray(FileDescriptor[]::new);
    try {
      FileDescriptor result =
          FileDescriptor.buildFrom(file.toBuilder().setName(name).build(), imports);
      linked.put(name, result);
      return result;
    } catch (DescriptorValidationException invalid) {
      throw new IllegalArgumentException(invalid.getMessage(), invalid);
    }
  }

  private Optional<FileDescriptor> find(String name) {
    return Optional.ofNullable(linked.get(name)).or(() -> resource(name));
  }

  static Optional<FileDescriptor> resource(String name) {
    // Some of Confluent's clients have the directory "types".
    return name.matches("(google/type|confluent(/types?)?)/[a-z_]{1,40}\\.proto")
        ? Optional.ofNullable(RESOURCES.computeIfAbsent(name, it -> load(it).orElse(null)))
        : Optional.empty();
  }

  private static Optional<FileDescriptor> load(String name) {
    try (InputStream in =
        ProtobufFiles.class.getResourceAsStream(name.replace("types/", "type/"))) {
      if (in == null) {
        return Optional.empty();
      }
      String text = new String(in.readAllBytes(), UTF_8);
      return Optional.of(new ProtobufFiles().add(name, ProtobufText.parse(name, text).file()));
    } catch (IOException unreadable) {
      throw new UncheckedIOException(unreadable);
    }
  }
}
