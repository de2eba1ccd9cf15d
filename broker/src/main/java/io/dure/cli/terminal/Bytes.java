package io.dure.cli.terminal;

import java.util.Locale;

/** Formats numbers of bytes for people. */
public final class Bytes {
  private static final String[] UNITS = {"B", "KB", "MB", "GB", "TB", "PB"};

  private Bytes() {}

  /**
   * Formats with at least two digits, in the smallest unit with which the number is below 1,000. 1
   * KB is 1,024 B.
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
