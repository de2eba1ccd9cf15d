package io.dure.it.manual;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.dure.base.Repository;
import io.dure.it.fixture.DureProcess;
import io.dure.it.fixture.Launcher;
import io.dure.text.ShellWord;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;

/**
 * Runs the commands of a page of the manual. In a {@code console} block, a command starts with
 * {@code $}, and its output must have the lines that follow it, in any order. Numbers may differ,
 * and {@code ...} stands for any text. A command must fail if it is shown with an error.
 */
final class Guide {
  static final Duration TIMEOUT = Duration.ofSeconds(90);

  private static final Pattern FAILURE =
      Pattern.compile("(?m)^(error:|dure:|critical |\\S+ is incompatible )");

  /** These commands are repeated until the cluster has reached the state that the page shows. */
  private static final Pattern READ_ONLY =
      Pattern.compile("^\\./dure (doctor|status|\\w+ (describe|list|verify))");

  private final String text;
  private final Path directory;
  private final Map<String, String> environment;

  /**
   * @param localize replaces the page's addresses and paths with those of the test
   */
  Guide(
      String page, Path directory, Map<String, String> environment, UnaryOperator<String> localize)
      throws IOException {
    this.text = localize.apply(Files.readString(Repository.file("docs/" + page)));
    this.directory = directory;
    this.environment = environment;
    Path launcher =
        Files.writeString(
            directory.resolve("dure"),
            """
            #!/usr/bin/env bash
            [[ "$1" != start ]] || exec %s "${@:2}"
            [[ "$1" != recover-metadata ]] || exec %s "${@:2}"
            [[ "$*" =~ ^doctor|^profile|--timeout ]] || set -- "$@" --timeout 60s
            exec %s "$@"
            """
                .formatted(
                    ShellWord.join(Launcher.broker()),
                    ShellWord.join(Launcher.fromClasses("io.dure.server.RecoverMain")),
                    ShellWord.join(Launcher.command())));
    assertThat(launcher.toFile().setExecutable(true)).isTrue();
  }

  /** Returns the code blocks in a language below a heading, which includes its {@code #} signs. */
  List<String> blocks(String heading, String language) {
    assertThat(text).contains(heading + "\n");
    String rest = text.substring(text.indexOf(heading + "\n"));
    String section = heading.startsWith("## ") ? rest.split("\n## ", 2)[0] : rest;
    List<String> blocks =
        Pattern.compile("(?ms)^ *```" + language + "\\n(.*?)^ *```")
            .matcher(section)
            .results()
            .map(it -> it.group(1).stripTrailing().stripIndent() + "\n")
            .toList();
    assertThat(blocks).as("the %s blocks of %s", language, heading).isNotEmpty();
    return blocks;
  }

  /** Runs the {@code console} blocks below a heading. */
  void follow(String heading) throws Exception {
    for (String step : String.join("", blocks(heading, "console")).split("(?m)^(?=\\$ )", -1)) {
      String[] parts = step.substring("$ ".length()).split("\n", 2);
      step(parts[0], parts[1]);
    }
  }

  /** Runs each line of the {@code sh} blocks below a heading. */
  void runBlocks(String heading) throws Exception {
    runLines(String.join("", blocks(heading, "sh")));
  }

  /** Runs each line as a command that must succeed. */
  void runLines(String commands) throws Exception {
    for (String command : commands.lines().toList()) {
      step(command, "");
    }
  }

  /** Repeats a command until its output has the lines shown. */
  void awaitOutput(String command, String shown) {
    await().pollInSameThread().atMost(TIMEOUT).untilAsserted(() -> run(command, shown));
  }

  private void step(String command, String shown) throws Exception {
    if (READ_ONLY.matcher(command).find()) {
      awaitOutput(command, shown);
    } else {
      run(command, shown);
    }
  }

  /** Runs a command, checks it against the lines shown, and returns its standard output. */
  String run(String command, String shown) throws Exception {
    Process process = shell(command).start();
    process.getOutputStream().close();
    var result = DureProcess.awaitResult(process, command, TIMEOUT.toSeconds());
    String output = result.out() + result.errors();
    System.out.printf("$ %s%n%.2000s", command, output); // for updating the page
    assertThat(result.status())
        .as("the exit status of %s:%n%s", command, output)
        .isEqualTo(FAILURE.matcher(shown).find() ? 1 : 0);
    for (String line : shown.lines().filter(it -> !it.isBlank()).toList()) {
      String expected = Pattern.quote(normalize(line)).replace("...", "\\E.*\\Q");
      assertThat(output.lines())
          .as("the line \"%s\" of %s", line, command)
          .anyMatch(it -> normalize(it).matches(expected));
    }
    return result.out();
  }

  /** Starts a command that keeps running. The caller ends it. */
  Process start(String command, Path output) throws IOException {
    return shell("exec " + command)
        .redirectErrorStream(true)
        .redirectOutput(output.toFile())
        .start();
  }

  private ProcessBuilder shell(String command) {
    var builder = new ProcessBuilder("bash", "-o", "pipefail", "-c", command);
    builder.environment().putAll(environment);
    builder.environment().put("XDG_STATE_HOME", directory.resolve("state").toString());
    builder.environment().put("XDG_CONFIG_HOME", directory.resolve("config").toString());
    return builder.directory(directory.toFile());
  }

  private static String normalize(String line) {
    return line.strip().replaceAll("\\s+", " ").replaceAll("\\d+([.,]\\d+)*", "N");
  }
}
