package io.dure.console.api;

import io.dure.console.records.RecordEditor;
import io.dure.console.records.RecordEditor.Position;
import io.dure.http.Query;
import io.dure.http.Response;
import io.dure.metadata.TopicImage;
import io.dure.operations.NodeView;
import io.dure.rpc.RecordContent;
import io.dure.schema.SchemaDecoder;
import io.dure.search.SearchedRecord.Decoding;
import io.dure.table.CsvExport;
import io.dure.table.ExportedRecord;
import io.dure.table.JsonLine;
import io.dure.text.DataType;
import java.math.BigInteger;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Semaphore;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Converts records as {@code dure consume} does with {@code -o json} or {@code -o csv}. The page
 * joins the responses to a file, because the header depends on all of them.
 */
record RecordExportApi(NodeView nodeView, RecordEditor editor) {
  private static final int MAX_POSITIONS = 100;

  /** A response ends with the record that reaches this size, or this time. */
  private static final long RESPONSE_BYTES = 1 << 20;

  private static final long RESPONSE_NS = Duration.ofSeconds(2).toNanos();

  /** The conversion of a record takes several times its size, so large ones take turns. */
  private static final Semaphore CONVERSIONS = new Semaphore(2, true);

  private static final Pattern POSITION = Pattern.compile("(\\d{1,9}):(\\d{1,18}):(-?\\d{1,19})");

  /**
   * Responds with {@code lines} for the first of the records in {@code at}, which lists {@code
   * PARTITION:OFFSET:TIMESTAMP}. A line of CSV is a list of cells, each with its column's title.
   */
  Response export(Query query) {
    TopicImage topic = TopicApi.topic(nodeView, query);
    boolean isCsv = query.required("format").equals("csv");
    var csv = new CsvExport(List.of(), true);
    Decoding types = types(query);
    List<Object> lines = new ArrayList<>();
    long bytes = 0;
    long startNs = System.nanoTime();
    CONVERSIONS.acquireUninterruptibly();
    try {
      for (Position at : positions(query, topic)) {
        if (!lines.isEmpty()
            && (bytes >= RESPONSE_BYTES || System.nanoTime() - startNs > RESPONSE_NS)) {
          break;
        }
        RecordContent stored = new RecordApi(nodeView).content(topic, at.partition(), at.offset());
        ExportedRecord record = editor.decode(query.user(), topic.name(), at, types, stored);
        byte[] text = record.content().value().text();
        bytes += stored.sizeBytes() + (text == null ? 0 : text.length);
        lines.add(isCsv ? cells(csv, record) : JsonLine.of(record, false));
      }
      return Response.of(Map.of("lines", lines));
    } finally {
      CONVERSIONS.release();
    }
  }

  private static List<List<String>> cells(CsvExport csv, ExportedRecord record) {
    return csv.cells(record).entrySet().stream()
        .map(it -> List.of(csv.title(it.getKey()), it.getValue()))
        .toList();
  }

  private static Decoding types(Query query) {
    try {
      return new Decoding(
          SchemaDecoder.NONE,
          query.value("keyType").map(DataType::named),
          query.value("valueType").map(DataType::named));
    } catch (IllegalArgumentException e) {
      throw new Query.InvalidQueryException(String.valueOf(e.getMessage()));
    }
  }

  private static List<Position> positions(Query query, TopicImage topic) {
    return Stream.of(query.required("at").split(",", -1))
        .limit(MAX_POSITIONS)
        .map(text -> {
          Matcher parts = POSITION.matcher(text);
          if (!parts.matches() || Integer.parseInt(parts.group(1)) >= topic.partitions().size()) {
            throw new Query.InvalidQueryException(
                "the parameter at must list PARTITION:OFFSET:TIMESTAMP, but has " + text);
          }
          // A browser rounds the largest timestamps up.
          long timestampMs =
              new BigInteger(parts.group(3)).min(BigInteger.valueOf(Long.MAX_VALUE)).longValue();
          return new Position(
              Integer.parseInt(parts.group(1)), Long.parseLong(parts.group(2)), timestampMs);
        })
        .toList();
  }
}
