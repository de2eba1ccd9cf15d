package io.dure.server;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.ConsoleAppender;
import ch.qos.logback.core.encoder.LayoutWrappingEncoder;
import io.dure.broker.security.AccessLog;
import org.slf4j.LoggerFactory;

/**
 * Configures logging for a broker process: short lines on standard error. This is done in code
 * because parsing XML would slow down startup.
 */
final class LogSetup {
  private LogSetup() {}

  /**
   * Directs the log to standard error. The system property {@code dure.log} sets the level, for
   * example {@code debug}.
   */
  static void toStandardError() {
    if (!(LoggerFactory.getILoggerFactory() instanceof LoggerContext context)) {
      return;
    }
    context.reset();
    var layout = new EscapingLayout();
    layout.setContext(context);
    layout.setPattern("%d{HH:mm:ss.SSS} %-5level %logger{0}: %msg%n%rEx{12}");
    layout.start();
    var encoder = new LayoutWrappingEncoder<ILoggingEvent>();
    encoder.setContext(context);
    encoder.setLayout(layout);
    encoder.start();
    var appender = new ConsoleAppender<ILoggingEvent>();
    appender.setContext(context);
    appender.setTarget("System.err");
    appender.setEncoder(encoder);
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
}
