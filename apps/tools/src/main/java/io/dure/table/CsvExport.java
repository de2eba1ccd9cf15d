package io.dure.table;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.dure.schema.ExactJson;
import io.dure.schema.SchemaDecoder;
import io.dure.search.RecordData;
import io.dure.search.SearchedRecord;
import io.dure.text.TextInput;
import java.time.Instant;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Converts a record to the cells of a CSV row: one for each field of a value that is a JSON object,
 * and the {@link RecordColumn}s. Text is in quotes, whereas numbers, booleans and null, which is
 * empty, are not. A nested object or an array is JSON.
 *
 * @param fields the only columns, in which a dot selects a nested field; empty for all
 * @param guardsFormulas see {@link Formulas}
 */
public record CsvExport(List<String> fields, boolean guardsFormulas) {
  /** Excel recognizes UTF-8 only by this character at the start of the file. */
  public static final String BYTE_ORDER_MARK = "\ufeff";

  public static final String LINE_END = "\r\n";

  /** The most columns that common spreadsheets have. */
  public static final int MAX_COLUMNS = 16_384;

  /** The columns that begin every table of all fields. */
  public static final List<String> FIRST_COLUMNS =
      Stream.of(
              RecordColumn.TOPIC,
              RecordColumn.PARTITION,
              RecordColumn.OFFSET,
              RecordColumn.TIMESTAMP,
              RecordColumn.KEY)
          .map(it -> it.title)
          .toList();

  private static final Pattern PLAIN_TITLE = Pattern.compile("[\\p{L}\\p{N}_.]+");

  /** Returns the cell of the header for a column. */
  public String title(String column) {
    return PLAIN_TITLE.matcher(column).matches() ? column : text(column);
  }

  /** Returns the cells by column, as they are written. */
  public SequencedMap<String, String> cells(ExportedRecord record) {
    SearchedRecord content = record.content();
    var cells = new LinkedHashMap<String, String>();
    cells.put(RecordColumn.TOPIC.title, Formulas.guard(record.topic()));
    cells.put(RecordColumn.PARTITION.title, String.valueOf(content.partition()));
    cells.put(RecordColumn.OFFSET.title, String.valueOf(content.offset()));
    cells.put(
        RecordColumn.TIMESTAMP.title,
        content.timestampMs() < 0 ? "" : Instant.ofEpochMilli(content.timestampMs()).toString());
    cells.put(RecordColumn.KEY.title, "");
    if (record.key() != null) {
      putWhole(cells, RecordColumn.KEY, RecordColumn.KEY_BASE64, record.key(), content.key());
    }
    if (record.value() == null) {
      cells.put(RecordColumn.TOMBSTONE.title, "true");
    } else if (!putFields(cells, content.value())) {
      putWhole(
          cells, RecordColumn.VALUE, RecordColumn.VALUE_BASE64, record.value(), content.value());
    }
    if (!content.headers().isEmpty()) {
      cells.put(RecordColumn.HEADERS.title, text(JsonLine.headers(content.headers())));
    }
    if (!fields.isEmpty()) {
      cells.keySet().retainAll(fields);
    }
    return cells;
  }

  private void putWhole(
      Map<String, String> cells,
      RecordColumn asText,
      RecordColumn asBase64,
      byte[] stored,
      RecordData data) {
    Optional<String> text =
        data.schema() instanceof SchemaDecoder.Decoded decoded && decoded.json().startsWith("\"")
            ? Optional.of(ExactJson.parse(decoded.json()).asText())
            : textOf(data);
    cells.put(
        (text.isPresent() ? asText : asBase64).title,
        text(text.orElseGet(() -> Base64.getEncoder().encodeToString(stored))));
  }

  /** Returns empty for binary data. */
  private static Optional<String> textOf(RecordData data) {
    byte[] bytes = Objects.requireNonNull(data.text());
    return Optional.of(new String(bytes, UTF_8))
        .filter(it -> it.indexOf(0) < 0)
        .filter(it -> it.indexOf('\ufffd') < 0 || TextInput.isUtf8(bytes, 0, bytes.length));
  }

  /** Returns false if the value is not a JSON object with fields. */
  private boolean putFields(Map<String, String> cells, RecordData value) {
    Optional<String> json = value.payload().or(() -> textOf(value));
    if (json.isEmpty() || !json.get().stripLeading().startsWith("{")) {
      return false;
    }
    JsonNode object;
    try {
      object = ExactJson.parse(json.get());
    } catch (IllegalArgumentException _) {
      return false;
    }
    object
        .properties()
        .forEach(it -> cells.put(RecordColumn.titleOf(it.getKey()), cell(it.getValue())));
    for (String field : fields) {
      JsonNode nested =
          cells.containsKey(field) ? MissingNode.getInstance() : ExactJson.member(object, field);
      if (!nested.isMissingNode()) {
        cells.put(field, cell(nested));
      }
    }
    return !object.isEmpty();
  }

  private String cell(JsonNode value) {
    if (value.isNull()) {
      return "";
    }
    return value.isNumber() || value.isBoolean() ? value.asText() : text(ExactJson.text(value));
  }

  private String text(String text) {
    return '"' + (guardsFormulas ? Formulas.guard(text) : text).replace("\"", "\"\"") + '"';
  }
}
