package io.dure.runtime.partition;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import java.util.List;
import org.slf4j.LoggerFactory;

/** Collects the errors that one logger receives. */
final class CapturedErrors {
  private CapturedErrors() {}

  static List<String> during(String loggerName, Runnable action) {
    return during(loggerName, Level.ERROR, action);
  }

  /** Also collects the less severe messages, down to {@code level}. */
  static List<String> during(String loggerName, Level level, Runnable action) {
    var logger = (Logger) LoggerFactory.getLogger(loggerName);
    var lines = new ListAppender<ILoggingEvent>();
    lines.start();
    logger.addAppender(lines);
    logger.setLevel(level);
    try {
      action.run();
    } finally {
      logger.detachAppender(lines);
      logger.setLevel(null);
    }
    return lines.list.stream().map(ILoggingEvent::getFormattedMessage).toList();
  }
}
