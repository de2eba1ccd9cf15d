package io.dure.cli.records;

import io.dure.cli.terminal.TerminalOutput;
import io.dure.schema.SchemaDecoder;
import io.dure.text.RecordFilter;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.clients.consumer.ConsumerRecord;

/** Decodes the records that {@code dure consume} reads and selects the ones to print. */
final class ConsumeSelection {
  private static final int MAX_WARNINGS = 10;

  private final SchemaDecoder decoder;
  private final RecordFilter filter;
  private final Optional<Long> sinceMs;
  private final Set<Integer> reportedSchemas = new HashSet<>();

  ConsumeSelection(SchemaDecoder decoder, RecordFilter filter, Optional<Long> sinceMs) {
    this.decoder = decoder;
    this.filter = filter;
    this.sinceMs = sinceMs;
  }

  /** Returns the decoded record, or empty if it is not selected. */
  Optional<ConsumedRecord> select(ConsumerRecord<byte[], byte[]> raw) {
    // Producers set timestamps, so an older record can follow the first one in the range.
    if (sinceMs.isPresent() && raw.timestamp() < sinceMs.get()) {
      return Optional.empty();
    }
    var record = ConsumedRecord.decode(raw, decoder);
    if (filter.isEmpty() || matches(record)) {
      return Optional.of(record);
    }
    warnIfUndecodable(record.key());
    warnIfUndecodable(record.value());
    return Optional.empty();
  }

  private boolean matches(ConsumedRecord record) {
    List<RecordFilter.Header> headers =
        Arrays.stream(record.raw().headers().toArray())
            .map(header -> new RecordFilter.Header(header.key(), header.value()))
            .toList();
    return filter.matches(
        record.key().searchable(record.raw().key()),
        record.value().searchable(record.raw().value()),
        headers);
  }

  /** Without a warning, an unavailable registry would look like a search without matches. */
  private void warnIfUndecodable(SchemaDecoder.Result result) {
    if (result instanceof SchemaDecoder.Undecodable(int id, String reason)
        && reportedSchemas.size() < MAX_WARNINGS
        && reportedSchemas.add(id)) {
      TerminalOutput.standardError()
          .line(
              "warning: the filter may miss records that cannot be decoded with schema %d: %s"
                  .formatted(id, reason));
    }
  }
}
