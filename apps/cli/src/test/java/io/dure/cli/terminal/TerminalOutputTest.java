package io.dure.cli.terminal;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.dure.cli.terminal.TerminalOutput.Cell;
import io.dure.cli.terminal.TerminalOutput.Style;
import io.dure.text.Json;
import java.io.ByteArrayOutputStream;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.util.List;
import org.junit.jupiter.api.Test;

class TerminalOutputTest {
  private static final String NAME = "a\u001b[31m\r\n" + Character.toString(0x202e);
  private static final String ESCAPED = "a\\u001b[31m\\r\\n\\u202e";

  private final ByteArrayOutputStream written = new ByteArrayOutputStream();

  @Test
  void controlCharactersInTextAreEscapedButStylesAreKept() {
    var output = new TerminalOutput(written, true);

    output.line(output.style(Style.BOLD, NAME) + "1 " + NAME);

    assertThat(written.toString(UTF_8))
        .isEqualTo("\u001b[1m" + ESCAPED + "\u001b[0m1 " + ESCAPED + "\n");
  }

  @Test
  void columnsAreAlignedAfterEscaping() {
    new TerminalOutput(written, false)
        .table(List.of("ID", "LAG"), List.of(List.of(Cell.of("a\nb"), Cell.of(1))));

    assertThat(written.toString(UTF_8)).isEqualTo("ID    LAG\na\\nb  1\n");
  }

  @Test
  void linesKeepsLineBreaksAndEscapesTheRest() {
    new TerminalOutput(written, false).lines("a\rb\nc");

    assertThat(written.toString(UTF_8)).isEqualTo("a\\rb\nc\n");
  }

  @Test
  void jsonStaysValidAndKeepsItsValues() throws IOException {
    String text = NAME + "\\n\"\u007f" + Character.toString(0x9b);

    new TerminalOutput(written, true).line(Json.write(List.of(text)));

    assertThat(new ObjectMapper().readTree(written.toByteArray()).get(0).asText()).isEqualTo(text);
    assertThat(written.toString(UTF_8).strip()).matches("[ -~]+");
  }

  @Test
  void bufferedLinesAreWrittenTogetherEvenIfTheTaskFails() {
    var output = new TerminalOutput(written, false);

    assertThatThrownBy(() ->
            output.buffered(() -> {
              List.of("a", "b").forEach(output::line);
              throw new IllegalStateException("written: " + written.size());
            }))
        .hasMessage("written: 0");
    output.line("c");

    assertThat(written.toString(UTF_8)).isEqualTo("a\nb\nc\n");
  }

  @Test
  void failureToWriteBufferedLinesIsReported() throws IOException {
    OutputStream closed = OutputStream.nullOutputStream();
    closed.close();
    var output = new TerminalOutput(closed, false);

    boolean isWritten =
        output.buffered(() -> {
          output.line("a");
          return true;
        });

    assertThat(isWritten).isFalse();
    assertThat(output.failure()).isPresent();
  }

  @Test
  void nothingIsWrittenAfterAFailedWrite() {
    var rejectsX =
        new FilterOutputStream(written) {
          @Override
          public void write(int b) throws IOException {
            if (b == 'x') {
              throw new IOException("No space left on device");
            }
            super.write(b);
          }
        };
    var output = new TerminalOutput(rejectsX, false);

    List.of("a", "x", "b").forEach(output::line);

    assertThat(written.toString(UTF_8)).isEqualTo("a\n");
    assertThat(output.failure()).isPresent();
  }
}
