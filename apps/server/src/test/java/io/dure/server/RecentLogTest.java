package io.dure.server;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.LoggingEvent;
import org.junit.jupiter.api.Test;

class RecentLogTest {
  private final LoggerContext context = new LoggerContext();
  private final RecentLog log = new RecentLog();

  @Test
  void debuggingOutputIsOmitted() {
    add("io.dure.Node", Level.INFO, "own info");
    add("io.dure.Node", Level.DEBUG, "secret");
    add("software.amazon.awssdk", Level.INFO, "secret");
    add("software.amazon.awssdk", Level.WARN, "library warning");

    assertThat(log.text()).contains("own info", "library warning").doesNotContain("secret");
  }

  @Test
  void oldestEntriesAreDroppedAndAHugeOneDisplacesFew() {
    for (int i = 0; i < 1_000; i++) {
      add("io.dure.Node", Level.INFO, "<" + i + ">" + "x".repeat(1_000));
    }
    add("io.dure.Node", Level.INFO, "x".repeat(RecentLog.MAX_CHARS));

    assertThat(log.text())
        .hasSizeLessThanOrEqualTo(RecentLog.MAX_CHARS)
        .contains("<999>")
        .doesNotContain("<0>");
  }

  private void add(String logger, Level level, String line) {
    log.add(new LoggingEvent("", context.getLogger(logger), level, line, null, null), line + "\n");
  }
}
