package io.dure.cli.records;

import io.dure.cli.terminal.TerminalOutput;
import io.dure.search.RecordFilter;
import io.dure.search.SearchReport;
import io.dure.search.SearchReport.Notice;
import io.dure.search.SearchedRecord.Decoding;
import io.dure.search.Verdict;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.clients.consumer.ConsumerRecord;

/** Decodes the records that {@code dure consume} reads and selects the ones to print. */
final class ConsumeSelection {
  private final Decoding decoding;
  private final RecordFilter filter;
  private final SearchReport report = new SearchReport();
  private final Map<String, Notice> printedByCode = new HashMap<>();

  ConsumeSelection(Decoding decoding, RecordFilter filter) {
    this.decoding = decoding;
    this.filter = filter;
  }

  /** Returns the decoded record, or empty if it is not selected. */
  Optional<ConsumedRecord> select(ConsumerRecord<byte[], byte[]> raw) {
    if (!filter.isInTimeRange(raw.timestamp())) {
      return Optional.empty();
    }
    var record = ConsumedRecord.decode(raw, decoding);
    Verdict verdict = filter.examine(record.content());
    if (verdict instanceof Verdict.Unexamined unexamined) {
      report.add(unexamined, 1);
    }
    return verdict == Verdict.Decided.MATCH ? Optional.of(record) : Optional.empty();
  }

  /** Warns of what the search could not do: once while it runs, and with the totals at its end. */
  void warn(boolean isFinished) {
    for (Notice notice : report.notices(filter.fieldPresence())) {
      Notice printed = printedByCode.putIfAbsent(notice.code(), notice);
      if (printed == null || (isFinished && !printed.equals(notice))) {
        TerminalOutput.standardError()
            .line("warning: " + (isFinished ? "" : "so far, ") + notice.text() + options(notice));
      }
    }
  }

  private String options(Notice notice) {
    return switch (notice.code()) {
      case "no_registry" -> " (--schema-registry, --key-type, --value-type)";
      case "undecodable", "binary", "wrong_type" ->
          " (--key-type, --value-type, --key-proto, --value-proto)";
      case "not_json" -> " (--grep), or decode Protobuf with --value-proto";
      case "missing_field" ->
          filter.fieldPresence().entrySet().stream()
                  .anyMatch(field -> !field.getValue() && field.getKey().contains("."))
              ? "; if a name contains a dot, use the form --where 'value[\"a.b\"]==3'"
              : "";
      default -> "";
    };
  }
}
