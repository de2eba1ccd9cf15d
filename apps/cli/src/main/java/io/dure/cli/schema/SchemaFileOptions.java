package io.dure.cli.schema;

import io.dure.cli.client.SchemaFile;
import io.dure.cli.terminal.CommandException;
import io.dure.rpc.RegistryRequest;
import io.dure.rpc.RegistrySchema;
import io.dure.rpc.RegistrySchema.Reference;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The file of a schema, with its format and its references. */
final class SchemaFileOptions {
  private static final Pattern REFERENCE = Pattern.compile("([^=]+)=(.+?)(?:@(\\d{1,9}))?");

  enum Format {
    AVRO,
    PROTOBUF,
    JSON
  }

  @Parameters(
      paramLabel = "FILE",
      description = "Schema in Avro (.avsc), Protobuf (.proto) or JSON Schema (.json).")
  Path file = Path.of("");

  @Option(
      names = "--format",
      paramLabel = "FORMAT",
      description = "Format of the file: avro, protobuf or json (default: from its extension).")
  Optional<Format> format = Optional.empty();

  @Option(
      names = "--reference",
      paramLabel = "NAME=SUBJECT[@VERSION]",
      description =
          "Registered schema that provides an Avro type, a Protobuf import or a $ref (default"
              + " version: the latest). May be repeated.")
  List<String> references = List.of();

  RegistrySchema read() {
    return SchemaFile.read(
        file,
        format.map(Format::name),
        references.stream().map(SchemaFileOptions::reference).toList());
  }

  private static Reference reference(String text) {
    Matcher parts = REFERENCE.matcher(text);
    if (!parts.matches()) {
      throw new CommandException(
          "--reference expects NAME=SUBJECT or NAME=SUBJECT@VERSION, but is " + text);
    }
    int version =
        parts.group(3) == null ? RegistryRequest.LATEST : Integer.parseInt(parts.group(3));
    return new Reference(parts.group(1), parts.group(2), version);
  }
}
