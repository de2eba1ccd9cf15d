package io.dure.text;

import java.util.Locale;

/** Formats byte counts in human-readable units. */
public final class Bytes {
  private static final String[] UNITS = {"B", "KB", "MB", "GB", "TB", "PB"};

  private Bytes() {}

  /**
   * Formats a size with at least two digits, in the smallest unit that keeps the number below
   * 1,000. 1 KB is 1,024 B.
   */
  public static String text(long bytes) {
    double value = bytes;
    int unit = 0;
    while (value >= 999.5 && unit < UNITS.length - 1) {
      value /= 1024;
      unit++;
    }
    String format = unit > 0 && value < 9.95 ? "%.1f %s" : "%.0f %s";
    return String.format(Locale.ROOT, format, value, UNITS[unit]);
  }
}
