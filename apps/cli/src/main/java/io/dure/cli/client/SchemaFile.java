package io.dure.cli.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.dure.cli.terminal.CommandException;
import io.dure.rpc.RegistrySchema;
import io.dure.rpc.RegistrySchema.Reference;
import io.dure.schema.ExactJson;
import io.dure.text.TextInput;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** Reads a schema from a user's file. */
public final class SchemaFile {
  private SchemaFile() {}

  /**
   * @param format one of {@link RegistrySchema#TYPES}; if empty, the file's extension decides
   */
  public static RegistrySchema read(
      Path file, Optional<String> format, List<Reference> references) {
    String text;
    try {
      text = TextInput.requireDecoded(TextInput.read(file));
    } catch (IOException e) {
      String name = e instanceof FileSystemException ? "" : file + ": ";
      throw new CommandException("cannot read " + name + FailureText.message(e));
    }
    if (text.isBlank()) {
      throw new CommandException(file + " is empty");
    }
    if (text.getBytes(UTF_8).length > RegistrySchema.MAX_BYTES) {
      throw new CommandException(file + " exceeds 1 MiB; move types into referenced schemas");
    }
    return new RegistrySchema(format.orElseGet(() -> formatOf(file, text)), text, references);
  }

  private static String formatOf(Path file, String text) {
    return switch (file.toString().toLowerCase(Locale.ROOT).replaceFirst("(?s).*\\.", "")) {
      case "avsc", "avro" -> "AVRO";
      case "proto" -> "PROTOBUF";
      case "json" -> isAvroRecord(text) ? "AVRO" : "JSON";
      default ->
          throw new CommandException(
              "the format of %s is unknown; its name must end with .avsc, .proto or .json"
                  .formatted(file));
    };
  }

  /** Avro files are often named .json. No valid JSON Schema has this type. */
  private static boolean isAvroRecord(String text) {
    try {
      return ExactJson.MAPPER.readTree(text).path("type").asText().equals("record");
    } catch (IOException malformed) {
      return false; // the registry reports it
    }
  }
}
