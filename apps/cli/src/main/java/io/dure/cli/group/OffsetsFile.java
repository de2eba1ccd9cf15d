package io.dure.cli.group;

import io.dure.cli.terminal.CommandException;
import io.dure.text.TextInput;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.internals.Topic;

/**
 * The CSV format of {@code kafka-consumer-groups}: {@code topic,partition,offset} for one group,
 * and {@code group,topic,partition,offset} for several. Also reads it as spreadsheets save it.
 *
 * <p>Such a file may be UTF-8 or UTF-16, and have semicolons or tabs, a header, empty rows and
 * thousands separators. An ambiguous value such as {@code 1.23E+11} is rejected.
 */
final class OffsetsFile {
  private static final int MAX_BYTES = 16 << 20;
  private static final List<String> COLUMNS = List.of("group", "topic", "partition", "offset");

  /** The name of a column that must be empty. The names from a header are in lowercase. */
  private static final String UNUSED = "UNUSED";

  private static final String FORMAT =
      "expected topic,partition,offset or group,topic,partition,offset, or a header with these names";

  /** An integer with optional thousands separators, and optional decimal places that are zero. */
  private static final Pattern NUMBER =
      Pattern.compile(
          "([1-9]\\d{0,2}([.,'’\\h])(?:\\d{2,3}\\2){0,4}\\d{3}|\\d{1,18})(?:(?!\\2)[.,]0+)?");

  /** A spreadsheet would evaluate such a cell, unless it starts with an apostrophe. */
  private static final Pattern FORMULA = Pattern.compile("'*\\s*[=+@-].*", Pattern.DOTALL);

  /**
   * @param group empty in the format for one group
   */
  record Row(Optional<String> group, TopicPartition partition, long offset) {
    String csv() {
      return group.map(it -> cell(it) + ",").orElse("")
          + "%s,%s,%s".formatted(partition.topic(), partition.partition(), offset);
    }
  }

  private final String name;
  private final List<Row> rows = new ArrayList<>();
  private final Map<String, Long> offsets = new TreeMap<>();

  /** The names of the columns, from the header or the first row. */
  private List<String> columns = List.of();

  /** The error for a line above the table, which is a title only if a header follows. */
  private Optional<CommandException> title = Optional.empty();

  private char separator;
  private int lineNumber;

  private OffsetsFile(String name) {
    this.name = name;
  }

  private static String cell(String group) {
    String text = FORMULA.matcher(group).matches() ? "'" + group : group;
    return text.matches("[\\w.-]+") ? text : '"' + text.replace("\"", "\"\"") + '"';
  }

  /** Returns all rows, or fails with the number of the first line that is invalid or ambiguous. */
  static List<Row> read(String name, InputStream input) throws IOException {
    byte[] bytes = input.readNBytes(MAX_BYTES + 1);
    if (bytes.length > MAX_BYTES) {
      throw new CommandException(name + " is larger than 16 MiB; split it");
    }
    var file = new OffsetsFile(name);
    TextInput.decode(bytes).lines().forEach(file::add);
    if (file.rows.isEmpty()) {
      throw file.title.orElseGet(() -> new CommandException(name + " has no offsets; " + FORMAT));
    }
    return file.rows;
  }

  private void add(String line) {
    lineNumber++;
    if (line.indexOf(TextInput.UNDECODABLE) >= 0) {
      throw invalid("the text is not UTF-8; save the file as CSV UTF-8");
    }
    if (line.matches("sep=.")) {
      return; // a hint for Excel
    }
    if (columns.isEmpty()) {
      separator =
          Stream.of('\t', ';', '|', ',')
              .max(Comparator.comparing(it -> Math.min(3, filled(split(line, it)))))
              .orElseThrow();
    }
    List<String> cells = split(line, separator);
    List<String> names = cells.stream().map(it -> it.toLowerCase(Locale.ROOT)).toList();
    if (names.containsAll(COLUMNS.subList(1, 4))) {
      if (COLUMNS.stream().anyMatch(it -> names.indexOf(it) != names.lastIndexOf(it))) {
        throw invalid("the header names a column twice");
      }
      columns = names;
    } else if (columns.isEmpty() && filled(cells) > 0 && filled(cells) < 3) {
      title = title.or(() -> Optional.of(invalid(FORMAT)));
    } else if (!line.matches("[\\h\",;|]*")) {
      if (columns.isEmpty()) {
        columns = columnsOf(cells);
      }
      addRow(cells);
    }
  }

  /** Names the columns of a file without a header, which may have empty ones. */
  private List<String> columnsOf(List<String> cells) {
    int count = filled(cells);
    if (title.isPresent() || count > COLUMNS.size()) {
      throw title.orElseGet(() -> invalid(FORMAT));
    }
    Iterator<String> names = COLUMNS.listIterator(COLUMNS.size() - count);
    return cells.stream().map(it -> it.isEmpty() ? UNUSED : names.next()).toList();
  }

  private void addRow(List<String> cells) {
    if (IntStream.range(0, cells.size())
        .anyMatch(i ->
            !cells.get(i).isEmpty() && (i >= columns.size() || columns.get(i).equals(UNUSED)))) {
      throw invalid("too many columns; a number with thousands separators needs quotes");
    }
    Optional<String> group =
        Optional.of("group")
            .filter(columns::contains)
            .map(it -> value(cells, it))
            .map(it -> it.startsWith("'") && FORMULA.matcher(it).matches() ? it.substring(1) : it);
    long index = number(cells, "partition");
    if (index > Integer.MAX_VALUE) {
      throw invalid("the partition " + index + " is too large");
    }
    String topic = value(cells, "topic");
    if (!Topic.isValid(topic)) {
      throw invalid(notATopic(topic));
    }
    var partition = new TopicPartition(topic, (int) index);
    long offset = number(cells, "offset");
    Long earlier = offsets.put(partition + " " + group, offset);
    if (earlier != null && earlier != offset) {
      throw invalid("%s has two offsets, %d and %d".formatted(partition, earlier, offset));
    }
    rows.add(new Row(group, partition, offset));
  }

  static String notATopic(String text) {
    return "\"%.300s\" is not a topic name, which has up to 249 ASCII letters, digits, '.', '_' and '-'"
        .formatted(text);
  }

  private String value(List<String> cells, String column) {
    int index = columns.indexOf(column);
    if (index >= cells.size() || cells.get(index).isEmpty()) {
      throw invalid("the " + column + " is missing");
    }
    return cells.get(index);
  }

  private long number(List<String> cells, String column) {
    String text = value(cells, column);
    String subject = "the %s %.40s ".formatted(column, text);
    if (text.matches("(?i)[\\d.,]+E[+-]?\\d+")) {
      throw invalid(
          subject
              + "is in scientific notation, which loses digits; format the column as a number"
              + " without decimal places, and save the original again");
    }
    // The separator of the cells indicates the decimal mark, except in a file with tabs.
    String ambiguous =
        switch (separator) {
          case ',' -> "\\d{1,3}\\.\\d{3}";
          case ';' -> "\\d{1,3}(,\\d{3}|\\.000)";
          default -> "\\d{1,3}[.,]000";
        };
    if (text.matches(ambiguous)) {
      throw invalid(subject + "may have decimal places or a thousands separator; use digits only");
    }
    Matcher number = NUMBER.matcher(text);
    if (!number.matches()) {
      throw invalid(
          subject + "is not a non-negative integer" + (rows.isEmpty() ? "; " + FORMAT : ""));
    }
    return Long.parseLong(number.group(1).replaceAll("\\D", ""));
  }

  /** Returns the cells of a line, without their quotes and the spaces around them. */
  private static List<String> split(String line, char separator) {
    var cells = new ArrayList<String>();
    int start = 0;
    boolean isQuoted = false;
    for (int i = 0; i <= line.length(); i++) {
      if (i == line.length() || (line.charAt(i) == separator && !isQuoted)) {
        String cell = line.substring(start, i).replace('\u00a0', ' ').strip();
        boolean hasQuotes = cell.length() > 1 && cell.startsWith("\"") && cell.endsWith("\"");
        cells.add(
            hasQuotes ? cell.substring(1, cell.length() - 1).replace("\"\"", "\"").strip() : cell);
        start = i + 1;
      } else if (line.charAt(i) == '"') {
        isQuoted = !isQuoted;
      }
    }
    return cells;
  }

  private static int filled(List<String> cells) {
    return (int) cells.stream().filter(it -> !it.isEmpty()).count();
  }

  private CommandException invalid(String cause) {
    return new CommandException("%s, line %d: %s".formatted(name, lineNumber, cause));
  }
}
