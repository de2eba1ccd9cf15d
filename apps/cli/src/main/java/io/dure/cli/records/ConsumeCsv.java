package io.dure.cli.records;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.dure.cli.client.FailureText;
import io.dure.cli.terminal.CommandException;
import io.dure.cli.terminal.Plural;
import io.dure.cli.terminal.TerminalOutput;
import io.dure.schema.SchemaDecoder;
import io.dure.search.RecordData;
import io.dure.table.CsvExport;
import io.dure.text.PrintableText;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.StandardOpenOption;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedSet;
import java.util.Set;
import java.util.StringJoiner;
import java.util.stream.Collectors;

/**
 * Prints records as a table. The header comes first, but the last record can add a column. The rows
 * of a reading that ends therefore wait in a temporary file. Otherwise the user or the first record
 * determines the columns.
 */
final class ConsumeCsv implements ConsumeLoop.Printer {
  private final CsvExport export;
  private final boolean hasByteOrderMark;
  private final TerminalOutput output;
  private final boolean isTerminal;
  private final SequencedSet<String> columns = new LinkedHashSet<>();
  private final Set<String> unseen = new LinkedHashSet<>();
  private final Optional<Spool> spool;
  private long rows;
  private long undecoded;

  /**
   * @param mayWait whether the reading ends, and commits no record that it has passed on
   */
  ConsumeCsv(
      ConsumeCsvOptions options, boolean mayWait, TerminalOutput output, boolean isTerminal) {
    this.export = options.export();
    this.hasByteOrderMark = options.hasByteOrderMark;
    this.output = output;
    this.isTerminal = isTerminal;
    columns.addAll(export.fields().isEmpty() ? CsvExport.FIRST_COLUMNS : export.fields());
    unseen.addAll(export.fields());
    spool = mayWait && export.fields().isEmpty() ? Optional.of(new Spool()) : Optional.empty();
  }

  @Override
  public boolean print(ConsumedRecord record) {
    Map<String, String> cells = export.cells(record.exported());
    unseen.removeIf(cells::containsKey);
    if (isUndecoded(record.content().key()) || isUndecoded(record.content().value())) {
      undecoded++;
    }
    if (!columns.containsAll(cells.keySet())) {
      addColumns(cells.keySet(), record);
    }
    var row = new StringJoiner(",");
    columns.forEach(it -> row.add(cells.getOrDefault(it, "")));
    if (spool.isPresent()) {
      spool.get().add(row.toString(), columns.size());
    } else {
      if (rows == 0) {
        printHeader();
      }
      // A blank line would be no row.
      printLine(row.length() == 0 ? "\"\"" : row.toString());
    }
    rows++;
    return output.failure().isEmpty();
  }

  private static boolean isUndecoded(RecordData data) {
    return data.schema() instanceof SchemaDecoder.Undecodable || data.typeError().isPresent();
  }

  private void addColumns(Set<String> names, ConsumedRecord record) {
    if (spool.isEmpty() && rows > 0) {
      throw new CommandException(
          "the record at offset %d of %s-%d has the column %s, which the header lacks; name the columns with --columns, or use --to-end without a group"
              .formatted(
                  record.raw().offset(),
                  record.raw().topic(),
                  record.raw().partition(),
                  names.stream().filter(it -> !columns.contains(it)).findFirst().orElseThrow()));
    }
    columns.addAll(names);
    if (columns.size() > CsvExport.MAX_COLUMNS) {
      throw new CommandException(
          "the records have more than %d different fields; select some with --columns"
              .formatted(CsvExport.MAX_COLUMNS));
    }
  }

  private void printHeader() {
    printLine(
        (hasByteOrderMark ? CsvExport.BYTE_ORDER_MARK : "")
            + columns.stream().map(export::title).collect(Collectors.joining(",")));
  }

  private void printLine(String line) {
    output.write(
        ((isTerminal ? PrintableText.escape(line) : line) + CsvExport.LINE_END).getBytes(UTF_8));
  }

  @Override
  public boolean finish() {
    if (undecoded > 0) {
      TerminalOutput.standardError()
          .line(
              "warning: %s could not be decoded, so the table has the stored bytes; -o json shows the reasons"
                  .formatted(Plural.count(undecoded, "record")));
    }
    if (rows > 0 && !unseen.isEmpty()) {
      TerminalOutput.standardError()
          .line("warning: no record has the " + Plural.shortList("column", List.copyOf(unseen)));
    }
    return output.buffered(() -> {
      if (spool.isPresent() || rows == 0) {
        printHeader();
      }
      spool.ifPresent(it -> it.print(rows));
      return true;
    });
  }

  /** The rows so far, each with the number of columns that were known when it was written. */
  private final class Spool {
    private static final int BUFFER_BYTES = 64 << 10;

    private final FileChannel file;
    private final DataOutputStream out;

    Spool() {
      try {
        file =
            FileChannel.open(
                Files.createTempFile("dure-", ".csv"),
                StandardOpenOption.READ,
                StandardOpenOption.WRITE,
                StandardOpenOption.DELETE_ON_CLOSE);
      } catch (IOException e) {
        throw failed(e);
      }
      out =
          new DataOutputStream(
              new BufferedOutputStream(Channels.newOutputStream(file), BUFFER_BYTES));
    }

    void add(String row, int width) {
      byte[] bytes = row.getBytes(UTF_8);
      try {
        out.writeInt(width);
        out.writeInt(bytes.length);
        out.write(bytes);
      } catch (IOException e) {
        throw failed(e);
      }
    }

    void print(long count) {
      try (file) {
        out.flush();
        var in =
            new DataInputStream(
                new BufferedInputStream(Channels.newInputStream(file.position(0)), BUFFER_BYTES));
        for (long i = 0; i < count && output.failure().isEmpty(); i++) {
          String padding = ",".repeat(columns.size() - in.readInt());
          printLine(new String(in.readNBytes(in.readInt()), UTF_8) + padding);
        }
      } catch (IOException e) {
        throw failed(e);
      }
    }

    private static CommandException failed(IOException e) {
      return new CommandException(
          "cannot keep the rows in a temporary file: %s; with --columns, none is needed"
              .formatted(FailureText.message(e)));
    }
  }
}
