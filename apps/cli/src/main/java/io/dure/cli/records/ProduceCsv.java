package io.dure.cli.records;

import com.fasterxml.jackson.databind.JsonNode;
import io.dure.schema.ExactJson;
import io.dure.table.CsvImport;
import io.dure.table.RecordColumn;
import java.io.IOException;
import java.io.InputStream;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.apache.kafka.common.header.Header;
import org.jspecify.annotations.Nullable;

/**
 * Converts the rows of one CSV file to records. A row's fields become a JSON object, unless one of
 * the {@link RecordColumn}s of an export has the whole value.
 */
record ProduceCsv(
    ProduceInputOptions options,
    ProduceCodec keys,
    ProduceCodec values,
    Consumer<String> warnings) {
  /**
   * Passes the records to the sink, and returns false if it stops.
   *
   * @param label precedes the number of a line in a message
   */
  boolean read(InputStream input, String label, ProduceInput.Sink sink)
      throws IOException, InterruptedException {
    var csv = new CsvImport(values.declaredType(), options.csv.options());
    try {
      csv.open(input, warnings);
      Optional<CsvImport.Row> row = csv.next();
      if (row.isPresent() && values.declaredType().isEmpty() && !row.get().fields().isEmpty()) {
        warnings.accept("without a schema, every field is written as text");
      }
      Optional<List<String>> keyPath = row.flatMap(_ -> options.keyField).map(csv::pathOf);
      for (; row.isPresent(); row = csv.next()) {
        if (!sink.accept(record(row.get(), keyPath).at(label, csv.line()))) {
          return false;
        }
      }
      return true;
    } catch (IllegalArgumentException e) {
      throw new IOException(label + csv.line() + ": " + e.getMessage(), e);
    }
  }

  private ProduceRecord record(CsvImport.Row row, Optional<List<String>> keyPath) {
    Map<RecordColumn, String> parts = row.parts();
    String headerCell = parts.get(RecordColumn.HEADERS);
    List<Header> headers =
        headerCell == null
            ? List.of()
            : new ProduceJson(options, keys, values, warnings)
                .headers(ExactJson.parse(headerCell)).stream()
                    .filter(it ->
                        !keys.part.isDescribedBy(it.key()) && !values.part.isDescribedBy(it.key()))
                    .toList();
    byte[] key = whole(parts, RecordColumn.KEY, RecordColumn.KEY_BASE64, keys);
    boolean isTombstone = "true".equalsIgnoreCase(parts.get(RecordColumn.TOMBSTONE));
    if (keyPath.isPresent() && !(isTombstone && key != null)) {
      JsonNode field = row.fields();
      for (String name : keyPath.get()) {
        field = field.path(name);
      }
      key = keys.fromField(field, options.keyField.orElseThrow());
    }
    if (isTombstone) {
      return new ProduceRecord(key, null, headers);
    }
    byte[] value = whole(parts, RecordColumn.VALUE, RecordColumn.VALUE_BASE64, values);
    return new ProduceRecord(key, value == null ? values.fromValue(row.fields()) : value, headers);
  }

  private static byte @Nullable [] whole(
      Map<RecordColumn, String> parts,
      RecordColumn asText,
      RecordColumn asBase64,
      ProduceCodec codec) {
    String base64 = parts.get(asBase64);
    String text = parts.get(asText);
    if (base64 != null) {
      return codec.fromText(Base64.getDecoder().decode(base64));
    }
    return text == null ? null : codec.fromString(text);
  }
}
