package io.dure.cli.terminal;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class RemainingWorkTest {
  @Test
  void unfinishedWorkIsPrintedEveryTwoSeconds() {
    var written = new ByteArrayOutputStream();
    var nowNs = new AtomicLong();
    var work = new RemainingWork("topic", TerminalOutput.to(written), nowNs::get);

    for (int left = 5; left >= 0; left--) {
      nowNs.addAndGet(TimeUnit.SECONDS.toNanos(1));
      work.report(left);
    }

    assertThat(written.toString(StandardCharsets.UTF_8).lines())
        .containsExactly("  4 topics left", "  2 topics left");
  }
}
