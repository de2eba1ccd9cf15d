package io.dure.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class UsageErrorsTest {
  private static String errorsOf(String... args) {
    var errors = new StringWriter();
    assertThat(DureCommand.run(args, new PrintWriter(errors, true))).isEqualTo(2);
    return errors.toString();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "topic alter",
        "topic clear",
        "topic delte",
        "topic trunc",
        "topic truncate t --ye",
        "group rest",
        "broker rem",
        "broker recover --yes"
      })
  void destructiveCommandsAndOptionsAreNotSuggested(String line) {
    assertThat(errorsOf(line.split(" ", -1)))
        .doesNotContain("Did you mean", "Possible solutions")
        .contains("For usage, run ./dure ", " --help");
  }

  @Test
  void mistypedWordsGetSuggestions() {
    assertThat(errorsOf("topic", "craete")).contains("Did you mean: topic create?");
    assertThat(errorsOf("group", "desc")).contains("Did you mean: group describe?");
    assertThat(errorsOf("topics")).contains("Did you mean: dure topic?");
    assertThat(errorsOf("consume", "t", "--gruop=a")).contains("Did you mean: --group?");
  }

  @Test
  void unknownOptionIsReportedWithoutTheFullUsage() {
    assertThat(errorsOf("topic", "list", "--nonsense").lines())
        .containsExactly("Unknown option: '--nonsense'", "For usage, run ./dure topic list --help");
  }

  @Test
  void resetRequiresEitherAPositionOrUndo() {
    assertThat(errorsOf("group", "reset", "g")).contains("'--to=POSITION' or '--undo'");
    assertThat(errorsOf("group", "reset", "g", "--undo", "--to", "latest"))
        .contains("cannot be combined");
  }

  @Test
  void argumentWithAnAtSignIsNotReadAsAFile(@TempDir Path directory) throws Exception {
    Path file = Files.writeString(directory.resolve("admin.env"), "PASSWORD=secret");

    assertThat(errorsOf("topic", "@" + file)).contains("@" + file).doesNotContain("secret");
  }

  @Test
  void argumentsAreEscapedInTheError() {
    assertThat(errorsOf("topic", "a\u001b[2J")).contains("a\\u001b[2J");
  }
}
