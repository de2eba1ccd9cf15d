package io.dure.server;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.util.ContextInitializer;
import ch.qos.logback.core.joran.spi.JoranException;
import org.awaitility.Awaitility;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

class LogSetupTest {
  private final LoggerContext context = (LoggerContext) LoggerFactory.getILoggerFactory();

  @AfterEach
  void restoreLogging() throws JoranException {
    context.reset();
    new ContextInitializer(context).autoConfig();
  }

  @Test
  void authorizerLoggerIsEnabled() {
    LogSetup.toStandardError();

    assertThat(LoggerFactory.getLogger("kafka.authorizer.logger").isInfoEnabled()).isTrue();
    assertThat(LoggerFactory.getLogger("io.dure.server.Main").isInfoEnabled()).isTrue();
    assertThat(LoggerFactory.getLogger("org.apache.kafka.clients").isInfoEnabled()).isFalse();
  }

  @Test
  void controlCharactersInMessageAreEscaped() {
    String name = "a\u001b[2J\r\nforged" + Character.toString(0x202e);

    String written = encoded("client " + name, null);

    assertThat(written)
        .hasLineCount(1)
        .endsWith(" WARN  Any: client a\\u001b[2J\\r\\nforged\\u202e\n");
  }

  @Test
  void exceptionMessagesAreEscapedAndStackTracesKeepLineBreaks() {
    var cause = new IllegalStateException("cause\nforged");
    var failure = new RuntimeException("outer\nforged", cause);
    failure.addSuppressed(new IllegalArgumentException("suppressed\nforged"));
    cause.addSuppressed(failure);

    String written = encoded("failed", failure);

    assertThat(written)
        .contains("cause\\nforged", "outer\\nforged", "suppressed\\nforged", "\n\tat io.dure.")
        .doesNotContain("\nforged");
  }

  private static String encoded(String message, @Nullable Throwable failure) {
    var written = new StringBuffer();
    LogSetup.to(written::append);
    LoggerFactory.getLogger("io.dure.Any").warn(message, failure);
    Awaitility.await().until(() -> !written.isEmpty());
    return written.toString();
  }
}
