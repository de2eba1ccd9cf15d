package io.dure.cli.records;

import io.dure.cli.terminal.CommandException;
import io.dure.table.CsvOptions;
import java.time.DateTimeException;
import java.time.ZoneId;
import java.util.Optional;
import picocli.CommandLine.Option;

/** The options of {@code dure produce --input csv}. */
final class ProduceCsvOptions {
  @Option(
      names = "--delimiter",
      paramLabel = "CHARACTER",
      description =
          "With --input csv, the separator of cells; \\t is a tab (default: as the header shows).")
  Optional<String> delimiter = Optional.empty();

  @Option(
      names = "--decimal-mark",
      paramLabel = "CHARACTER",
      description =
          "With --input csv, the point or comma that makes a number such as 1,234 a fraction.")
  Optional<String> decimalMark = Optional.empty();

  @Option(
      names = "--date-order",
      paramLabel = "ORDER",
      description = "With --input csv, the order of a date such as 01/02/2026: dmy or mdy.")
  Optional<CsvOptions.DateOrder> dateOrder = Optional.empty();

  @Option(
      names = "--time-zone",
      paramLabel = "ZONE",
      description =
          "With --input csv, the zone of times without an offset, such as UTC or Asia/Seoul.")
  Optional<String> zone = Optional.empty();

  void validate(boolean isCsv) {
    if (!isCsv && !options().equals(CsvOptions.NONE)) {
      throw new CommandException(
          "--delimiter, --decimal-mark, --date-order and --time-zone require --input csv");
    }
  }

  CsvOptions options() {
    Optional<String> separator = delimiter.map(it -> it.replace("\\t", "\t"));
    if (separator.filter(it -> !it.matches("[^\"\\r\\n]")).isPresent()) {
      throw new CommandException("--delimiter must be one character, and not a quote");
    }
    if (decimalMark.filter(it -> !it.matches("[.,]")).isPresent()) {
      throw new CommandException("--decimal-mark must be a point or a comma");
    }
    try {
      return new CsvOptions(
          separator.map(it -> it.charAt(0)),
          decimalMark.map(it -> it.charAt(0)),
          dateOrder,
          zone.map(ZoneId::of));
    } catch (DateTimeException _) {
      throw new CommandException(
          "--time-zone %s is unknown; use a name such as UTC or Asia/Seoul, or an offset such as +09:00"
              .formatted(zone.orElseThrow()));
    }
  }
}
