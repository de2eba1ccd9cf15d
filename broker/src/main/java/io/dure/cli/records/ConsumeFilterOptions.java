package io.dure.cli.records;

import io.dure.cli.terminal.CommandException;
import io.dure.cli.terminal.TerminalOutput;
import io.dure.schema.RegistryDecoder;
import io.dure.schema.RegistrySettings;
import io.dure.schema.SchemaDecoder;
import io.dure.text.RecordFilter;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Option;

/** The options of {@code dure consume} that decode and filter records. */
final class ConsumeFilterOptions {
  @Option(names = "--key", paramLabel = "KEY", description = "Print only records with this key.")
  Optional<String> key = Optional.empty();

  @Option(
      names = {"-H", "--header"},
      paramLabel = "NAME[=VALUE]",
      description = "Print only records with this header. May be repeated.")
  List<String> headers = List.of();

  @Option(
      names = "--field",
      paramLabel = "PATH=VALUE",
      description =
          "Print only records whose JSON value has this field, such as customer.id=42. May be"
              + " repeated.")
  List<String> fields = List.of();

  @Option(
      names = "--grep",
      paramLabel = "TEXT",
      description = "Print only records that contain all words of TEXT, in any case.")
  String text = "";

  @Option(
      names = "--schema-registry",
      paramLabel = "URL",
      description =
          "Decode Avro, Protobuf and JSON Schema records with this registry (default:"
              + " schema.registry.url in the client settings).")
  Optional<String> registry = Optional.empty();

  @Option(names = "--raw", description = "Do not decode records with a schema registry.")
  boolean raw;

  RecordFilter filter() {
    try {
      return new RecordFilter(key, headers, fields, text);
    } catch (IllegalArgumentException e) {
      throw new CommandException(String.valueOf(e.getMessage()));
    }
  }

  SchemaDecoder decoder(Map<String, String> clientSettings) {
    String configured = clientSettings.getOrDefault(RegistrySettings.URL, "");
    if (raw || (registry.isEmpty() && configured.isBlank())) {
      return SchemaDecoder.NONE;
    }
    var given = new HashMap<>(clientSettings);
    if (!configured.isBlank() && !registry.orElse(configured).equals(configured)) {
      // The credentials for the configured registry must not be sent to another one.
      given
          .keySet()
          .removeIf(name -> !name.startsWith(RegistrySettings.PREFIX + "ssl.truststore."));
    }
    given.put(RegistrySettings.URL, registry.orElse(configured));
    try {
      RegistrySettings settings = RegistrySettings.of(given);
      settings.warning().ifPresent(text -> TerminalOutput.standardError().line("warning: " + text));
      return new RegistryDecoder(settings);
    } catch (IllegalArgumentException e) {
      throw new CommandException(String.valueOf(e.getMessage()));
    }
  }
}
