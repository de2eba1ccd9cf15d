package io.dure.server;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.LoggingEvent;
import ch.qos.logback.core.UnsynchronizedAppenderBase;
import io.dure.broker.security.AccessLog;
import java.util.Optional;
import java.util.function.Consumer;
import org.slf4j.LoggerFactory;

/**
 * Configures logging for a broker process: short lines on standard error, through a {@link
 * LogQueue}. This is done in code because parsing XML would slow down startup. Thread-safe.
 */
final class LogSetup {
  /** About 15,000 lines, which is enough for a line about each partition of a large broker. */
  private static final int QUEUE_CHARS = 2 << 20;

  private static final long FLUSH_TIMEOUT_MS = 2_000;

  private static final RecentLog RECENT = new RecentLog();

  private static volatile Optional<LogQueue> queue = Optional.empty();

  private LogSetup() {}

  /**
   * Directs the log to standard error. The system property {@code dure.log} sets the level, for
   * example {@code debug}.
   */
  static void toStandardError() {
    to(System.err::print);
  }

  /** Directs the log to an output that may block. */
  static void to(Consumer<String> output) {
    if (!(LoggerFactory.getILoggerFactory() instanceof LoggerContext context)) {
      return;
    }
    context.reset();
    var layout = new EscapingLayout();
    layout.setContext(context);
    layout.setPattern("%d{HH:mm:ss.SSS} %-5level %logger{0}: %msg%n%rEx{12}");
    layout.start();
    LogQueue entries =
        LogQueue.start(QUEUE_CHARS, output, count -> layout.doLayout(gapNotice(context, count)));
    queue = Optional.of(entries);
    var appender =
        new UnsynchronizedAppenderBase<ILoggingEvent>() {
          @Override
          protected void append(ILoggingEvent event) {
            String line = layout.doLayout(event);
            entries.add(line);
            RECENT.add(event, line);
          }
        };
    appender.setContext(context);
    appender.start();
    var root = context.getLogger(org.slf4j.Logger.ROOT_LOGGER_NAME);
    root.setLevel(Level.WARN);
    root.addAppender(appender);
    context
        .getLogger("io.dure")
        .setLevel(Level.toLevel(System.getProperty("dure.log", "info"), Level.INFO));
    // Kafka's logger for denied requests, which operators use to find a missing permission.
    context.getLogger(AccessLog.LOGGER).setLevel(Level.INFO);
    // The backup reports the failures of its store itself, at a limited rate.
    context.getLogger("software.amazon.awssdk").setLevel(Level.OFF);
  }

  private static ILoggingEvent gapNotice(LoggerContext context, long count) {
    String message = "dropped %d log lines because the log's output was blocked".formatted(count);
    return new LoggingEvent("", context.getLogger(LogQueue.class), Level.WARN, message, null, null);
  }

  /** Returns the number of lines that were dropped because the output was blocked. */
  static long droppedLines() {
    return queue.map(LogQueue::dropped).orElse(0L);
  }

  static String recentLines() {
    return RECENT.text();
  }

  /** Waits until the lines logged so far are written, but not for a blocked output. */
  static void flush() {
    Optional<LogQueue> entries = queue;
    try {
      if (entries.isPresent()) {
        entries.get().awaitWritten(FLUSH_TIMEOUT_MS);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** Ends the process after a {@link #flush}, without running its shutdown hooks. */
  static void halt(int status) {
    try {
      flush();
    } finally {
      Runtime.getRuntime().halt(status);
    }
  }

  /** Ends the process with status 1 and a message for the operator, which is not a log line. */
  static void haltWith(String message) {
    queue.ifPresent(entries -> entries.add("dure: " + message + System.lineSeparator()));
    halt(1);
  }
}
