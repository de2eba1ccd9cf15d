package io.dure.server;

import ch.qos.logback.classic.PatternLayout;
import ch.qos.logback.classic.pattern.MessageConverter;
import ch.qos.logback.classic.pattern.RootCauseFirstThrowableProxyConverter;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.IThrowableProxy;
import ch.qos.logback.classic.spi.StackTraceElementProxy;
import io.dure.text.PrintableText;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * A log layout whose {@code %msg} and {@code %rEx} escape control characters. Messages and
 * exceptions contain text from clients, which must not be able to forge log lines.
 */
final class EscapingLayout extends PatternLayout {
  EscapingLayout() {
    getInstanceConverterMap().put("msg", Message::new);
    getInstanceConverterMap().put("rEx", StackTrace::new);
  }

  private static final class Message extends MessageConverter {
    @Override
    public String convert(ILoggingEvent event) {
      return PrintableText.escape(String.valueOf(super.convert(event)));
    }
  }

  private static final class StackTrace extends RootCauseFirstThrowableProxyConverter {
    @Override
    protected String throwableProxyToString(IThrowableProxy failure) {
      return super.throwableProxyToString(new Escaped(failure));
    }
  }

  /**
   * An exception whose message is escaped, as are the messages of its causes and suppressed
   * exceptions.
   */
  private record Escaped(IThrowableProxy failure) implements IThrowableProxy {
    @Override
    public String getMessage() {
      return PrintableText.escape(String.valueOf(failure.getMessage()));
    }

    @Override
    public @Nullable IThrowableProxy getCause() {
      return failure.getCause() == null ? null : new Escaped(failure.getCause());
    }

    @Override
    public IThrowableProxy[] getSuppressed() {
      return Arrays.stream(failure.getSuppressed())
          .map(Escaped::new)
          .toArray(IThrowableProxy[]::new);
    }

    @Override
    public String getClassName() {
      return failure.getClassName();
    }

    @Override
    public StackTraceElementProxy[] getStackTraceElementProxyArray() {
      return failure.getStackTraceElementProxyArray();
    }

    @Override
    public int getCommonFrames() {
      return failure.getCommonFrames();
    }

    @Override
    public boolean isCyclic() {
      return failure.isCyclic();
    }
  }
}
