package io.dure.table;

import java.time.ZoneId;
import java.util.Optional;

/**
 * What the user states about a CSV file. Without it, a value that has two readings is rejected.
 *
 * @param zone that of times without an offset
 */
public record CsvOptions(
    Optional<Character> separator,
    Optional<Character> decimalMark,
    Optional<DateOrder> dateOrder,
    Optional<ZoneId> zone) {
  public static final CsvOptions NONE =
      new CsvOptions(Optional.empty(), Optional.empty(), Optional.empty(), Optional.empty());

  /** The order of a date such as 01/02/2026. */
  public enum DateOrder {
    DMY,
    MDY
  }
}
