package io.dure.cli.records;

import io.dure.cli.terminal.CommandException;
import io.dure.schema.ProtoMessage;
import io.dure.schema.SchemaId.RecordPart;
import io.dure.search.RecordFormat;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Option;

/** The options that convert Protobuf records with a {@code .proto} file instead of a registry. */
final class ProtoOptions {
  @Option(
      names = "--key-proto",
      paramLabel = "FILE[#MESSAGE]",
      description = "Convert keys between JSON and a message of this .proto file.")
  Optional<String> key = Optional.empty();

  @Option(
      names = "--value-proto",
      paramLabel = "FILE[#MESSAGE]",
      description = "Convert values between JSON and a message of this .proto file.")
  Optional<String> value = Optional.empty();

  @Option(
      names = "--proto-path",
      paramLabel = "DIRECTORY",
      description = "Directory with the imports of .proto files. May be repeated.")
  List<Path> importPaths = List.of();

  /**
   * Reads the file for the keys or the values, if one is given.
   *
   * @param isTaken whether another option sets the encoding of this part
   */
  Optional<ProtoMessage> load(RecordPart part, boolean isTaken) {
    Optional<String> name = part == RecordPart.KEY ? key : value;
    if (name.isPresent() && isTaken) {
      throw new CommandException(
          "--%1$s-proto cannot be combined with --%1$s-type, --%1$s-schema or --raw"
              .formatted(part.label));
    }
    for (Path directory : importPaths) {
      if (!Files.isDirectory(directory)) {
        throw new CommandException("--proto-path " + directory + " is not a directory");
      }
    }
    try {
      return name.map(it -> ProtoMessage.load(it, importPaths));
    } catch (IllegalArgumentException e) {
      throw new CommandException("--%s-proto: %s".formatted(part.label, e.getMessage()));
    }
  }

  /** Returns the format in which {@code consume} reads the records. See {@link #load}. */
  RecordFormat format(boolean isKeyTaken, boolean isValueTaken) {
    Optional<ProtoMessage> keys = load(RecordPart.KEY, isKeyTaken);
    Optional<ProtoMessage> values = load(RecordPart.VALUE, isValueTaken);
    return keys.isEmpty() && values.isEmpty()
        ? RecordFormat.NONE
        : (part, data, _) -> (part == RecordPart.KEY ? keys : values).map(it -> it.decode(data));
  }
}
