package io.dure.cli.records;

import io.dure.cli.terminal.CommandException;
import io.dure.table.CsvExport;
import java.util.List;
import picocli.CommandLine.Option;

/** The options of {@code dure consume -o csv}. */
final class ConsumeCsvOptions {
  @Option(
      names = "--columns",
      paramLabel = "FIELD",
      split = ",",
      description =
          "With -o csv, print only these columns, such as _key,total,customer.name (default: all).")
  List<String> columns = List.of();

  @Option(
      names = "--bom",
      description = "With -o csv, begin with the byte order mark by which Excel recognizes UTF-8.")
  boolean hasByteOrderMark;

  @Option(
      names = "--no-formula-guard",
      description =
          "With -o csv, add no apostrophe to text that a spreadsheet would run as a formula.")
  boolean isUnguarded;

  void validate(boolean isCsv) {
    if (!isCsv && (!columns.isEmpty() || hasByteOrderMark || isUnguarded)) {
      throw new CommandException("--columns, --bom and --no-formula-guard require -o csv");
    }
  }

  CsvExport export() {
    return new CsvExport(columns.stream().map(String::strip).distinct().toList(), !isUnguarded);
  }
}
