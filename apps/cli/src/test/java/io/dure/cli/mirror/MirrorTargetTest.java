package io.dure.cli.mirror;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.cli.terminal.TerminalOutput;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

class MirrorTargetTest {
  private static String printed(String text, String... args) {
    var command = new MirrorPromoteCommand();
    new CommandLine(command).setCaseInsensitiveEnumValuesAllowed(true).parseArgs(args);
    var bytes = new ByteArrayOutputStream();
    TerminalOutput.to(bytes).editWith(command.target.cluster::addressCommands).line(text);
    return bytes.toString(StandardCharsets.UTF_8).strip();
  }

  @Test
  void suggestedCommandsSelectTheSameClusterOnce() {
    String text = "Run: ./dure mirror failover dr, 'dure queue reset' or ./dure doctor";
    String expected =
        "Run: ./dure mirror failover --profile s dr, 'dure queue reset --profile s' or ./dure doctor --profile s";

    assertThat(printed(text, "dr", "--profile", "s")).isEqualTo(expected);
    assertThat(printed(expected, "dr", "--profile", "s")).isEqualTo(expected);
    assertThat(printed(text, "dr")).isEqualTo(text);
    String cancel = "./dure mirror promote --cancel --profile s dr";
    assertThat(printed(cancel, "dr", "--profile", "s")).isEqualTo(cancel);
  }
}
