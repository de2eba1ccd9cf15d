package io.dure.server;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.spi.ILoggingEvent;
import java.time.LocalDate;
import java.time.ZoneId;
import java.util.ArrayDeque;

/**
 * Keeps the latest log entries for a bug report. It omits the levels that an operator can enable
 * for debugging, at which libraries print requests and their credentials. Thread-safe.
 */
final class RecentLog {
  static final int MAX_CHARS = 512 << 10;
  private static final int MAX_ENTRY_CHARS = 16 << 10;

  private final ArrayDeque<String> entries = new ArrayDeque<>();
  private int chars;

  void add(ILoggingEvent event, String line) {
    boolean isOwn = event.getLoggerName().matches("(io\\.dure|kafka)\\..*");
    if (event.getLevel().isGreaterOrEqual(isOwn ? Level.INFO : Level.WARN)) {
      String text =
          line.length() > MAX_ENTRY_CHARS ? line.substring(0, MAX_ENTRY_CHARS) + "\n" : line;
      add(LocalDate.ofInstant(event.getInstant(), ZoneId.systemDefault()) + " " + text);
    }
  }

  private synchronized void add(String entry) {
    entries.add(entry);
    for (chars += entry.length(); chars > MAX_CHARS; ) {
      chars -= entries.remove().length();
    }
  }

  synchronized String text() {
    return String.join("", entries);
  }
}
