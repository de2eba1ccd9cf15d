package io.dure.console.records;

import io.dure.console.records.LocalRecordReader.Entry;
import io.dure.rpc.ConsoleRequest.From;
import io.dure.rpc.ConsoleRequest.Records;
import io.dure.rpc.ConsoleRequest.Search.Conditions;
import io.dure.text.RecordFilter;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Decides whether a record meets all conditions of a search. Immutable. */
final class RecordMatcher {
  /** Words are matched here because a page also needs the position of a match. */
  private final List<SearchText> texts;

  private final RecordFilter filter;
  private final boolean readsKey;
  private final boolean readsValue;
  private final Optional<Long> untilMs;
  private final long sinceMs;

  /**
   * @throws IllegalArgumentException with a message for the user if a condition is malformed
   */
  RecordMatcher(Records query, Conditions conditions) {
    texts =
        Stream.concat(Stream.of(query.find()), conditions.words().stream())
            .filter(text -> !text.isEmpty())
            .map(SearchText::new)
            .toList();
    filter = new RecordFilter(conditions.key(), conditions.headers(), conditions.fields(), "");
    readsKey = conditions.key().isPresent();
    readsValue = !conditions.fields().isEmpty();
    untilMs = conditions.untilMs();
    sinceMs = query.from() instanceof From.Time(long timestampMs) ? timestampMs : Long.MIN_VALUE;
  }

  boolean matchesAll() {
    return texts.isEmpty() && filter.isEmpty() && untilMs.isEmpty();
  }

  /** Returns whether the result depends on the content of the value. */
  boolean searchesValue() {
    return readsValue || !texts.isEmpty();
  }

  /** Checks each record, because timestamps need not increase with the offset. */
  boolean isInTimeRange(Entry entry) {
    return untilMs.isEmpty()
        || (entry.timestampMs() >= sinceMs && entry.timestampMs() < untilMs.get());
  }

  boolean matchesContent(DecodedRecord record) {
    for (SearchText text : texts) {
      if (!occurs(text, record)) {
        return false;
      }
    }
    return filter.isEmpty()
        || filter.matches(
            readsKey ? bytes(record.searchableKey()) : null,
            readsValue ? bytes(record.searchableValue()) : null,
            record.entry().headers().stream()
                .map(header -> new RecordFilter.Header(header.key(), bytes(header.value())))
                .toList());
  }

  /** Returns the position of the first word that occurs in the value, or -1 if there is none. */
  int positionInValue(DecodedRecord record) {
    return record
        .searchableValue()
        .flatMap(value -> texts.stream().map(it -> it.in(value)).filter(at -> at >= 0).findFirst())
        .orElse(-1);
  }

  private static boolean occurs(SearchText text, DecodedRecord record) {
    return occurs(text, record.searchableValue())
        || occurs(text, record.searchableKey())
        || record.entry().headers().stream()
            .anyMatch(header -> text.isIn(header.key()) || occurs(text, header.value()));
  }

  private static boolean occurs(SearchText text, Optional<ByteBuffer> field) {
    return field.isPresent() && text.in(field.get()) >= 0;
  }

  /** Returns a copy of a field's bytes, or null for a null field. */
  static byte @Nullable [] bytes(Optional<ByteBuffer> field) {
    if (field.isEmpty()) {
      return null;
    }
    var bytes = new byte[field.get().remaining()];
    field.get().get(field.get().position(), bytes);
    return bytes;
  }
}
