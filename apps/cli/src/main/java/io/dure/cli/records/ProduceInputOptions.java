package io.dure.cli.records;

import io.dure.cli.terminal.CommandException;
import io.dure.text.DataType;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The options of {@code dure produce} that define the records. */
final class ProduceInputOptions {
  enum Format {
    TEXT,
    JSON,
    VALUES,
    CSV
  }

  @Option(
      names = {"-m", "--message"},
      paramLabel = "TEXT",
      description = "Record value. May be repeated.")
  List<String> messages = List.of();

  @Option(
      names = "--file",
      paramLabel = "FILE",
      description =
          "Write this file as one record, or read records from it with --input json, values or csv."
              + " May be repeated.")
  List<Path> files = List.of();

  @Option(names = "--tombstone", description = "Write one record with a null value.")
  boolean tombstone;

  @Option(
      names = {"-k", "--key"},
      paramLabel = "KEY",
      description = "Key for all records.")
  Optional<String> key = Optional.empty();

  @Option(
      names = {"-K", "--key-separator"},
      paramLabel = "TEXT",
      description =
          "Split each line into key and value at the first occurrence of TEXT; \\t is a tab.")
  Optional<String> separator = Optional.empty();

  @Option(
      names = "--key-field",
      paramLabel = "FIELD",
      description = "Take each key from this column, or this field of a JSON value.")
  Optional<String> keyField = Optional.empty();

  @Option(
      names = {"-Z", "--empty-as-tombstone"},
      description = "Write empty values as null values.")
  boolean emptyAsTombstone;

  @Option(
      names = {"-H", "--header"},
      paramLabel = "NAME[=VALUE]",
      description = "Add this header to all records. May be repeated.")
  List<String> headers = List.of();

  @Option(
      names = "--input",
      paramLabel = "FORMAT",
      description =
          "Input format: text (default), json as printed by consume -o json or kcat -J, values"
              + " for one record per JSON value or element of a top-level array, or csv for one per"
              + " row below a header.")
  Format format = Format.TEXT;

  @Option(
      names = "--keep-partitions",
      description =
          "With --input json, write each record to its original partition, even if it is from"
              + " another topic.")
  boolean keepPartitions;

  @Option(
      names = "--keep-timestamps",
      description = "With --input json, write each record with its original timestamp.")
  boolean keepTimestamps;

  @Option(
      names = "--key-type",
      paramLabel = "TYPE",
      description = "Write keys as " + DataType.NAMES + " (default: string).")
  DataType keyType = DataType.STRING;

  @Option(
      names = "--key-schema",
      paramLabel = "ID|SUBJECT",
      description = "Encode JSON keys with this schema. Append #NAME to select a Protobuf message.")
  Optional<String> keySchema = Optional.empty();

  @Option(
      names = "--value-type",
      paramLabel = "TYPE",
      description = "Write values as " + DataType.NAMES + " (default: string).")
  DataType valueType = DataType.STRING;

  @Option(
      names = "--value-schema",
      paramLabel = "ID|SUBJECT",
      description =
          "Encode JSON values with this schema. Append #NAME to select a Protobuf message.")
  Optional<String> valueSchema = Optional.empty();

  @Option(
      names = "--raw",
      description = "Do not encode with the schemas of the subjects TOPIC-key and TOPIC-value.")
  boolean raw;

  @Mixin ProtoOptions protos = new ProtoOptions();
  @Mixin ProduceCsvOptions csv = new ProduceCsvOptions();

  /** Returns whether a file or a message can have several records. */
  boolean isStructured() {
    return format != Format.TEXT;
  }

  boolean mayHaveKeys() {
    return key.isPresent()
        || separator.isPresent()
        || keyField.isPresent()
        || format == Format.JSON
        || format == Format.CSV;
  }

  long largestValueFileBytes() {
    return isStructured()
        ? 0
        : files.stream().mapToLong(file -> file.toFile().length()).max().orElse(0);
  }

  void validate() {
    if (Stream.of(!messages.isEmpty(), !files.isEmpty(), tombstone).filter(given -> given).count()
        > 1) {
      throw new CommandException("use only one of --message, --file and --tombstone");
    }
    if (separator.isPresent() && (isStructured() || tombstone || !files.isEmpty())) {
      throw new CommandException(
          "--key-separator cannot be combined with --input, --file or --tombstone;"
              + " use --key or --key-field");
    }
    if (isStructured() && tombstone) {
      throw new CommandException("--tombstone reads no input; remove --input");
    }
    if (keyField.isPresent()
        && (key.isPresent() || separator.isPresent() || tombstone || format == Format.JSON)) {
      throw new CommandException(
          "--key-field cannot be combined with --key, --key-separator, --tombstone or --input json");
    }
    csv.validate(format == Format.CSV);
    if (format != Format.JSON && (keepPartitions || keepTimestamps)) {
      throw new CommandException("--keep-partitions and --keep-timestamps require --input json");
    }
    for (Path file : files) {
      if (!Files.isReadable(file) || Files.isDirectory(file)) {
        throw new CommandException("--file " + file + " is not a readable file");
      }
    }
  }
}
