package io.dure.cli.records;

import io.dure.cli.terminal.CommandException;
import io.dure.cli.terminal.TerminalOutput;
import io.dure.schema.RegistryDecoder;
import io.dure.schema.RegistrySettings;
import io.dure.schema.SchemaDecoder;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Option;

/** The option that selects a schema registry. */
final class RegistryOption {
  @Option(
      names = "--schema-registry",
      paramLabel = "URL",
      description =
          "Registry of Avro, Protobuf and JSON schemas (default: schema.registry.url in the client"
              + " settings).")
  Optional<String> registry = Optional.empty();

  /** Returns {@link SchemaDecoder#NONE} if no registry is set. */
  SchemaDecoder decoder(Map<String, String> clientSettings) {
    String configured = clientSettings.getOrDefault(RegistrySettings.URL, "");
    if (registry.isEmpty() && configured.isBlank()) {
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
