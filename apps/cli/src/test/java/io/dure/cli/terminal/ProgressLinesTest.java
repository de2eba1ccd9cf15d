package io.dure.cli.terminal;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;

class ProgressLinesTest {
  @Test
  void problemsThatTakeTurnsArePrintedOnce() {
    var written = new ByteArrayOutputStream();

    try (var progress = new ProgressLines(new TerminalOutput(written, false), "")) {
      for (String line : List.of("old-1 waits", "new-0 waits", "old-1 waits", "new-2 waits")) {
        progress.print(List.of(line));
      }
    }

    assertThat(written.toString(StandardCharsets.UTF_8).lines())
        .containsExactly("  old-1 waits", "  new-0 waits");
  }
}
