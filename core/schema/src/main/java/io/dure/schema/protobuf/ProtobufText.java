package io.dure.schema.protobuf;

import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.DescriptorProtos.MethodDescriptorProto;
import com.google.protobuf.DescriptorProtos.ServiceDescriptorProto;
import com.google.protobuf.InvalidProtocolBufferException;
import java.util.Base64;
import java.util.Optional;

/**
 * A parsed {@code .proto} file. The names of its types and custom options are still unresolved.
 *
 * @param declaresEntries whether the text declares the entry type of a map as a message
 * @param hasMessageAfterMap whether a nested message follows a field with the map syntax
 */
public record ProtobufText(
    FileDescriptorProto file, boolean declaresEntries, boolean hasMessageAfterMap) {
  static final String NO_EDITIONS = "editions are not supported; use proto2 or proto3";
  static final String NO_GROUPS = "groups are not supported; use a nested message";

  /** Returns the descriptor of a schema that is in Base64, or nothing for a text. */
  public static Optional<FileDescriptorProto> decode(String schema) {
    try {
      return Optional.of(FileDescriptorProto.parseFrom(Base64.getDecoder().decode(schema.strip())));
    } catch (IllegalArgumentException _) {
      return Optional.empty();
    } catch (InvalidProtocolBufferException _) {
      throw new IllegalArgumentException(
          "the schema is neither .proto text nor a descriptor, or it is nested too deeply");
    }
  }

  /** Returns the descriptor of a schema in either form. */
  public static FileDescriptorProto read(String name, String schema) {
    return decode(schema).orElseGet(() -> parse(name, schema).file());
  }

  /**
   * Parses the text of a file.
   *
   * @param origin the name of the text in error messages
   */
  public static ProtobufText parse(String origin, String text) {
    var in = new Tokens(origin, text);
    var file = FileDescriptorProto.newBuilder();
    var types = new TypeParser(in, readSyntax(in));
    if (types.proto3) {
      file.setSyntax("proto3");
    }
    while (!in.isAt("")) {
      if (in.accept("message")) {
        file.addMessageType(types.message(1));
      } else if (in.accept("enum")) {
        file.addEnumType(types.enumeration());
      } else if (in.accept("extend")) {
        types.extend(file::addExtension);
      } else if (in.accept("service")) {
        readService(in, file.addServiceBuilder());
      } else if (in.isAt("option")) {
        Options.readStatement(in, file);
      } else if (in.accept("import")) {
        readImport(in, file);
      } else if (!file.hasPackage() && in.accept("package")) {
        file.setPackage(in.name());
        in.expect(";");
      } else if (!in.accept(";")) {
        throw in.unexpected("a declaration such as 'message'");
      }
    }
    return new ProtobufText(file.build(), types.declaresEntries, types.hasMessageAfterMap);
  }

  /** Returns whether the syntax is proto3. */
  private static boolean readSyntax(Tokens in) {
    if (in.isAt("edition")) {
      throw in.error(NO_EDITIONS);
    } else if (!in.accept("syntax")) {
      return false;
    }
    in.expect("=");
    String syntax = in.string().toStringUtf8();
    if (!syntax.matches("proto[23]")) {
      throw in.error("the syntax must be proto2 or proto3");
    }
    in.expect(";");
    return syntax.equals("proto3");
  }

  private static void readImport(Tokens in, FileDescriptorProto.Builder file) {
    if (in.accept("public")) {
      file.addPublicDependency(file.getDependencyCount());
    } else if (in.accept("weak")) {
      file.addWeakDependency(file.getDependencyCount());
    }
    file.addDependency(in.string().toStringUtf8());
    in.expect(";");
  }

  private static void readService(Tokens in, ServiceDescriptorProto.Builder service) {
    service.setName(in.identifier());
    in.block(() -> {
      if (in.accept("rpc")) {
        readMethod(in, service.addMethodBuilder());
      } else {
        Options.readStatement(in, service);
      }
    });
  }

  private static void readMethod(Tokens in, MethodDescriptorProto.Builder method) {
    method.setName(in.identifier());
    method.setInputType(readArgument(in, () -> method.setClientStreaming(true)));
    in.expect("returns");
    method.setOutputType(readArgument(in, () -> method.setServerStreaming(true)));
    if (!in.accept(";")) {
      in.block(() -> Options.readStatement(in, method));
    }
  }

  private static String readArgument(Tokens in, Runnable onStream) {
    in.expect("(");
    if (in.accept("stream")) {
      onStream.run();
    }
    String type = in.name();
    in.expect(")");
    return type;
  }
}
