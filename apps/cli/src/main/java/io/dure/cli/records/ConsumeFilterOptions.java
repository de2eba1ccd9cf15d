package io.dure.cli.records;

import io.dure.admin.RegistryClient;
import io.dure.cli.terminal.CommandException;
import io.dure.schema.SchemaDecoder;
import io.dure.search.RecordFilter;
import io.dure.search.SearchedRecord.Decoding;
import io.dure.text.DataType;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Mixin;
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
          "Print only records whose JSON value has this field, such as customer.id=42. Also with"
              + " !=, <, <=, >, >=, and ~ or !~ for a regular expression. May be repeated.")
  List<String> fields = List.of();

  @Option(
      names = "--grep",
      paramLabel = "TEXT",
      description = "Print only records that contain all words of TEXT, in any case.")
  String text = "";

  @Option(
      names = "--where",
      paramLabel = "EXPRESSION",
      description =
          "Print only records that meet this CEL expression on key, value, headers, partition,"
              + " offset and timestamp, such as \"value.total > 100 || key == 'vip'\".")
  Optional<String> where = Optional.empty();

  @Option(
      names = "--key-type",
      paramLabel = "TYPE",
      description = "Read keys and --key as " + DataType.NAMES + ", without a schema registry.")
  Optional<String> keyType = Optional.empty();

  @Option(
      names = "--value-type",
      paramLabel = "TYPE",
      description = "Read values as " + DataType.NAMES + ", without a schema registry.")
  Optional<String> valueType = Optional.empty();

  @Mixin RegistryOption registry = new RegistryOption();
  @Mixin ProtoOptions protos = new ProtoOptions();

  @Option(
      names = "--raw",
      description = "Do not decode records with a schema registry, or those of __consumer_offsets.")
  boolean raw;

  RecordFilter filter(Optional<Long> sinceMs, Optional<Long> untilMs) {
    try {
      return new RecordFilter(
          new RecordFilter.Criteria(
              RecordFilter.words(text),
              key,
              type(keyType),
              headers,
              fields,
              where,
              sinceMs,
              untilMs));
    } catch (IllegalArgumentException e) {
      throw new CommandException(String.valueOf(e.getMessage()));
    }
  }

  Decoding decoding(Map<String, String> clientSettings, RegistryClient builtIn) {
    Optional<DataType> stored = raw ? Optional.of(DataType.STRING) : Optional.empty();
    return new Decoding(
        decoder(clientSettings, builtIn),
        type(keyType).or(() -> stored),
        type(valueType).or(() -> stored),
        protos.format(raw || keyType.isPresent(), raw || valueType.isPresent()));
  }

  private static Optional<DataType> type(Optional<String> name) {
    try {
      return name.map(DataType::named);
    } catch (IllegalArgumentException e) {
      throw new CommandException(String.valueOf(e.getMessage()));
    }
  }

  SchemaDecoder decoder(Map<String, String> clientSettings, RegistryClient builtIn) {
    return raw ? SchemaDecoder.NONE : registry.decoder(clientSettings, builtIn);
  }
}
