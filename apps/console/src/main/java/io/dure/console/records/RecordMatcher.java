package io.dure.console.records;

import io.dure.rpc.ConsoleRequest.From;
import io.dure.rpc.ConsoleRequest.Records;
import io.dure.rpc.ConsoleRequest.Search.Conditions;
import io.dure.search.RecordFilter;
import io.dure.text.DataType;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The filter of a request for records.
 *
 * @param isSearch whether the request may have to read many records for each one that it returns
 */
record RecordMatcher(RecordFilter filter, boolean isSearch) {
  /**
   * @throws IllegalArgumentException with a message for the user if a condition is malformed
   */
  static RecordMatcher of(Records query, Conditions conditions) {
    var filter =
        new RecordFilter(
            new RecordFilter.Criteria(
                Stream.concat(Stream.of(query.find()), conditions.words().stream())
                    .filter(text -> !text.isEmpty())
                    .toList(),
                conditions.key(),
                conditions.types().flatMap(types -> types.key().map(DataType::named)),
                conditions.headers(),
                conditions.fields(),
                conditions.where(),
                query.from() instanceof From.Time(long ms) ? Optional.of(ms) : Optional.empty(),
                conditions.untilMs()));
    return new RecordMatcher(filter, !filter.isEmpty() || conditions.untilMs().isPresent());
  }
}
