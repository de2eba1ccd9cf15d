package io.dure.cli.terminal;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SelectionHintTest {
  private static final String MESSAGE = "group 'dure doctor' lags; run: ./dure mirror resume dr";

  private static List<String> printed(String text, String options) {
    SelectionHint.enable(options);
    var bytes = new ByteArrayOutputStream();
    TerminalOutput.to(bytes).line(text);
    return bytes.toString(StandardCharsets.UTF_8).lines().toList();
  }

  @AfterEach
  void disable() {
    SelectionHint.enable("");
  }

  @Test
  void suggestedCommandIsUnchangedAndFollowedByTheOptions() {
    assertThat(printed(MESSAGE, "--profile s "))
        .containsExactly(MESSAGE, "hint: to run that command on this cluster, add --profile s");
  }

  @Test
  void defaultClusterNeedsNoHint() {
    assertThat(printed(MESSAGE, "")).containsExactly(MESSAGE);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "./dure mirror promote --cancel --profile s dr",
        "{\"problem\":\"run: ./dure doctor\"}",
        "the procedure has ended"
      })
  void otherLinesHaveNoHint(String line) {
    assertThat(printed(line, "--profile s ")).containsExactly(line);
  }
}
