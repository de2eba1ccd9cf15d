package io.dure.table;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import de.siegmar.fastcsv.reader.CsvParseException;
import io.dure.schema.DeclaredType;
import io.dure.text.SimilarName;
import io.dure.text.TextInput;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.apache.commons.io.IOUtils;

/**
 * Reads a CSV file, and converts each row to a JSON object with the types of a schema. Only one row
 * is in memory. All methods throw {@link IllegalArgumentException} with a message for the user,
 * which concerns {@link #line}. Not thread-safe.
 */
public final class CsvImport {
  private static final int SAMPLE_CHARS = 256 << 10;
  private static final int MAX_SHOWN_CHARS = 60;

  /**
   * @param parts the cells of the {@link RecordColumn}s that have a value
   */
  public record Row(ObjectNode fields, Map<RecordColumn, String> parts) {}

  private final Optional<DeclaredType> schema;
  private final CsvOptions options;
  private final List<CsvColumn> columns = new ArrayList<>();
  private Iterator<CsvLine> lines = Collections.emptyIterator();
  private List<String> titles = List.of();
  private CellValues values;
  private int namedColumns;
  private boolean isPadded;
  private boolean hasNestedFields;

  /** In a file that quotes its header, quotes do not distinguish an empty text from null. */
  private boolean marksEmptyText;

  private long line = 1;

  /**
   * @param schema the type of the values; empty if all fields are text
   */
  public CsvImport(Optional<DeclaredType> schema, CsvOptions options) {
    this.schema = schema.filter(it -> it.kind() != DeclaredType.Kind.OTHER);
    this.options = options;
    this.values = new CellValues(options, ',');
  }

  /** Returns the line on which the last row starts, or that has the error. */
  public long line() {
    return line;
  }

  /** Reads the header. */
  public void open(InputStream input, Consumer<String> warnings) throws IOException {
    var text = new BufferedReader(TextInput.open(input, UTF_8));
    text.mark(SAMPLE_CHARS + 1);
    var start = new char[SAMPLE_CHARS];
    var sample = new String(start, 0, IOUtils.read(text, start));
    text.reset();
    if (sample.startsWith("PK\3\4")) {
      throw new IllegalArgumentException("this is a workbook or an archive; save it as CSV UTF-8");
    }
    Optional<CsvLayout> found =
        CsvLayout.of(sample, options.separator(), schema.map(_ -> this::isKnown));
    char separator = found.map(CsvLayout::separator).orElse(',');
    isPadded = found.filter(CsvLayout::isPadded).isPresent();
    lines = CsvLine.read(text, separator, isPadded);
    values = new CellValues(options, separator);
    long headerLine = found.map(it -> it.header().number()).orElse(1L);
    for (Optional<CsvLine> row = nextLine(); row.isPresent(); row = nextLine()) {
      if (line >= headerLine) {
        readHeader(row.get());
        return;
      }
      if (!row.get().cells().getFirst().toLowerCase(Locale.ROOT).startsWith("sep=")) {
        warnings.accept(
            "line %d is skipped, because the header is on line %d".formatted(line, headerLine));
      }
    }
    throw new IllegalArgumentException("the file is empty; it needs at least a header");
  }

  private boolean isKnown(String title) {
    return !title.isBlank() && CsvColumn.named(title, schema).isPresent();
  }

  private void readHeader(CsvLine header) {
    titles = header.cells();
    namedColumns = header.width();
    marksEmptyText = !header.quoted().get(0);
    Set<Object> seen = new HashSet<>();
    for (String title : titles) {
      CsvColumn column = CsvColumn.named(title, schema).orElseThrow(() -> unknown(title.strip()));
      Object target = column instanceof CsvColumn.Field field ? field.path() : column;
      if (!title.isBlank() && !seen.add(target)) {
        throw new IllegalArgumentException("the header has the column " + shown(title) + " twice");
      }
      columns.add(column);
      hasNestedFields |= column instanceof CsvColumn.Field field && field.path().size() > 1;
    }
    for (CsvColumn column : columns) {
      if (column instanceof CsvColumn.Field(List<String> path, _)
          && IntStream.range(1, path.size()).anyMatch(it -> seen.contains(path.subList(0, it)))) {
        throw new IllegalArgumentException(
            "the header has both " + String.join(".", path) + " and the object that contains it");
      }
    }
  }

  private IllegalArgumentException unknown(String title) {
    Set<String> fields = schema.orElseThrow().members().get().keySet();
    String hint =
        titles.stream().anyMatch(this::isKnown)
            ? SimilarName.of(title, fields)
                .map(it -> "did you mean " + it + "?")
                .orElse("remove or rename it")
            : "the file needs a header with the names of the fields, such as "
                + fields.stream().findFirst().orElse(RecordColumn.VALUE.title);
    return new IllegalArgumentException(
        "the schema has no field for the column " + shown(title) + "; " + hint);
  }

  /** Returns the path of the field that a column with about this name fills. */
  public List<String> pathOf(String name) {
    Map<String, List<String>> paths = new HashMap<>();
    for (CsvColumn column : columns) {
      if (column instanceof CsvColumn.Field(List<String> path, _)) {
        paths.put(String.join(".", path), path);
      }
    }
    return CsvColumn.match(name, paths.keySet())
        .map(paths::get)
        .orElseThrow(() -> new IllegalArgumentException("the header has no column " + name));
  }

  /** Returns the next row, or empty at the end. Blank rows and repeated headers are skipped. */
  public Optional<Row> next() {
    Optional<CsvLine> row = nextLine();
    while (row.isPresent() && titles.size() > 1 && isHeader(row.get().cells())) {
      row = nextLine();
    }
    return row.map(this::convert);
  }

  /** Concatenated files have byte order marks before their headers. */
  private boolean isHeader(List<String> cells) {
    return cells.size() == titles.size()
        && cells.getFirst().endsWith(titles.getFirst())
        && cells.subList(1, cells.size()).equals(titles.subList(1, titles.size()));
  }

  private Optional<CsvLine> nextLine() {
    try {
      while (lines.hasNext()) {
        CsvLine row = lines.next();
        line = row.number();
        for (String cell : row.cells()) {
          if (cell.indexOf(TextInput.UNDECODABLE) >= 0) {
            throw new IllegalArgumentException(
                "the row has a zero byte, or " + TextInput.NOT_UTF_8);
          }
        }
        if (row.width() > 0) {
          return Optional.of(row);
        }
      }
      return Optional.empty();
    } catch (CsvParseException e) {
      Matcher at = Pattern.compile("line (\\d+)").matcher(String.valueOf(e.getMessage()));
      line = at.find() ? Long.parseLong(at.group(1)) : line + 1;
      throw new IllegalArgumentException(
          "the row has a quote that is not closed or is followed by text, or it is too large", e);
    }
  }

  private Row convert(CsvLine row) {
    if (row.cells().size() < namedColumns) {
      throw new IllegalArgumentException(
          "the row has only %d of the header's %d cells; if the file is complete, add the separators of the empty cells"
              .formatted(row.cells().size(), namedColumns));
    }
    if (row.width() > columns.size()) {
      throw new IllegalArgumentException(
          "the row has %d cells, but the header has %d; put a text that contains the separator in quotes"
              .formatted(row.width(), columns.size()));
    }
    var converted = new Row(JsonNodeFactory.instance.objectNode(), new HashMap<>(0));
    for (int i = 0; i < columns.size(); i++) {
      String cell = i < row.cells().size() ? row.cells().get(i) : "";
      if (isPadded && i > 0 && !row.quoted().get(i) && cell.startsWith(" ")) {
        cell = cell.substring(1);
      }
      try {
        add(columns.get(i), cell, marksEmptyText && row.quoted().get(i), converted);
      } catch (IllegalArgumentException e) {
        String column = titles.get(i).isBlank() ? String.valueOf(i + 1) : titles.get(i).strip();
        throw new IllegalArgumentException(
            "%s in column %s %s".formatted(shown(cell), column, e.getMessage()), e);
      }
    }
    if (hasNestedFields) {
      clearEmptyObjects(converted.fields(), schema.orElseThrow());
    }
    return converted;
  }

  /** A nested object whose cells are all empty is null or missing, if it may be. */
  private static void clearEmptyObjects(ObjectNode object, DeclaredType type) {
    type.members()
        .get()
        .forEach((name, member) -> {
          if (member.kind() == DeclaredType.Kind.OBJECT
              && object.get(name) instanceof ObjectNode nested) {
            clearEmptyObjects(nested, member);
            if (nested.valueStream().allMatch(it -> it.isNull() || "".equals(it.textValue()))) {
              if (member.isNullable()) {
                object.putNull(name);
              } else if (member.isOptional()) {
                object.remove(name);
              }
            }
          }
        });
  }

  private void add(CsvColumn column, String cell, boolean isText, Row row) {
    switch (column) {
      case CsvColumn.Unnamed _ -> {
        if (!cell.isBlank()) {
          throw new IllegalArgumentException("has no name in the header");
        }
      }
      case CsvColumn.Part(RecordColumn part) -> {
        if (!cell.isEmpty() || isText) {
          row.parts().put(part, Formulas.unguard(cell));
        }
      }
      case CsvColumn.Field(List<String> path, DeclaredType type) -> {
        JsonNode value = values.convert(cell, type, isText);
        if (value != null) {
          parent(row.fields(), path).set(path.getLast(), value);
        }
      }
    }
  }

  private static ObjectNode parent(ObjectNode root, List<String> path) {
    ObjectNode parent = root;
    for (int i = 0; i < path.size() - 1; i++) {
      parent = parent.withObjectProperty(path.get(i));
    }
    return parent;
  }

  private static String shown(String cell) {
    return '"'
        + (cell.length() > MAX_SHOWN_CHARS ? cell.substring(0, MAX_SHOWN_CHARS) + "…" : cell)
        + '"';
  }
}
