package io.dure.it.console;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.Repository;
import io.dure.it.fixture.DureProcess;
import io.dure.it.fixture.Launcher;
import io.dure.test.FreePorts;
import io.dure.text.ShellWord;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.awaitility.Awaitility;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs the commands of docs/start/tour.md in order, and checks the output that the page shows.
 *
 * <p>Each {@code sh} block contains one command, and a {@code text} block directly after it is the
 * command's output. Every line of that block except "..." must appear in the real output, apart
 * from the values that differ between runs and the rest of a line that ends with "...". The command
 * must fail if the output shown has an error or an offline partition. The page's ports are replaced
 * with free ones. A block with only a comment that starts with "Enter" stands for that key in the
 * terminal of {@code up}.
 */
class TourIT {
  private static final Duration TIMEOUT = Duration.ofSeconds(90);
  private static final int FIRST_PORT_ON_PAGE = 9092;
  private static final int BROKERS = 4;

  private static final Pattern STEP =
      Pattern.compile("(?ms)^```sh\\n(.*?)\\n```\\n(?:\\n```text\\n(.*?)\\n```\\n)?");
  private static final Pattern FAILURE = Pattern.compile("^error:|no leader");
  private static final Pattern BROKER_PORT = Pattern.compile("\\b909[2-5]\\b");
  private static final Pattern PID_PLACEHOLDER = Pattern.compile("PID_OF_BROKER_(\\d)");
  private static final Pattern SERVER =
      Pattern.compile("\\./dure (?:up|start|consume .* --group)\\b.*");

  /** Commands that change nothing. They are retried until the cluster reaches the state shown. */
  private static final Pattern READ_ONLY =
      Pattern.compile("\\./dure (?:status|\\w+ describe|consume)\\b.*");

  /**
   * Process IDs, console ports, the controller, sizes and rates, and a broker's share of the 9
   * leaders and 21 replicas when there are four brokers.
   */
  private static final Pattern VARIABLE =
      Pattern.compile(
          String.join(
              "|",
              "(?<=pid )\\d+",
              "(?<=console[ =])\\S+",
              ", controller$",
              "(?<=\\d) \\d+ B [\\d.]+$",
              "(?<= - )[23] [56](?= )"));

  private record Step(String command, String output) {}

  /** A command that keeps running, and the file that receives its output. */
  private record Server(Process process, Path output) {}

  @TempDir Path directory;

  private final List<Server> servers = new ArrayList<>();
  private int firstPort;

  @Test
  void koreanPageHasSameCommandsAndOutput() throws IOException {
    assertThat(steps("tour.ko.md")).isEqualTo(steps("tour.md"));
  }

  @Test
  void commandsPrintOutputShownOnPage() throws Exception {
    List<Step> steps = steps("tour.md");
    assertThat(steps).first().extracting(Step::command).isEqualTo("./dure up");
    firstPort = firstOfConsecutiveFreePorts();
    writeLauncher();

    for (Step step : steps) {
      String command = withPids(withPorts(step.command()));
      if (command.startsWith("# Enter")) {
        pressEnter(servers.getFirst());
        eventually(() -> assertOutput(step, Files.readString(servers.getFirst().output())));
      } else if (SERVER.matcher(command).matches()) {
        Server server = start(command);
        eventually(() -> assertOutput(step, Files.readString(server.output())));
      } else if (READ_ONLY.matcher(command).matches()) {
        eventually(() -> assertOutput(step, run(step, command)));
      } else {
        assertOutput(step, run(step, command));
      }
    }
  }

  @AfterEach
  void stopProcesses() throws Exception {
    List<ProcessHandle> processes = new ArrayList<>();
    for (Server server : servers) {
      processes.addAll(server.process().descendants().toList());
    }
    servers.forEach(server -> processes.add(server.process().toHandle()));
    processes.forEach(ProcessHandle::destroy);
    try {
      for (Server server : servers) {
        // On SIGTERM, `up` waits for its brokers, so that none writes to the directory afterwards.
        server.process().waitFor(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
      }
    } finally {
      processes.forEach(ProcessHandle::destroyForcibly);
    }
  }

  private static List<Step> steps(String page) throws IOException {
    return STEP.matcher(Files.readString(Repository.file("docs/start/" + page)))
        .results()
        .map(found -> new Step(found.group(1), found.group(2) == null ? "" : found.group(2)))
        .toList();
  }

  private static int firstOfConsecutiveFreePorts() {
    while (true) {
      List<Integer> ports = FreePorts.next(BROKERS);
      if (ports.getLast() - ports.getFirst() == BROKERS - 1) {
        return ports.getFirst();
      }
    }
  }

  /**
   * Writes a {@code ./dure} that starts the code under test, with this test's ports in place of the
   * default ones. Consoles use any free port, because other tests run at the same time.
   */
  private void writeLauncher() throws IOException {
    String script =
        """
        #!/usr/bin/env bash
        export DURE_LAUNCHER="$PWD/dure"
        case "$1" in
          start) exec %1$s "${@:2}" --console 127.0.0.1:0 ;;
          up) exec %2$s "$@" --port %3$d --console 0 ;;
        esac
        [[ "$*" == *--timeout* ]] || set -- "$@" --timeout 60000
        exec %2$s "$@" -b 127.0.0.1:%3$d
        """
            .formatted(
                ShellWord.join(Launcher.broker()), ShellWord.join(Launcher.command()), firstPort);
    Path launcher = Files.writeString(directory.resolve("dure"), script);
    assertThat(launcher.toFile().setExecutable(true)).isTrue();
  }

  private String withPorts(String text) {
    return BROKER_PORT
        .matcher(text)
        .replaceAll(port ->
            Integer.toString(firstPort + Integer.parseInt(port.group()) - FIRST_PORT_ON_PAGE));
  }

  /** Replaces the page's placeholder with the process ID that {@code up} has printed. */
  private String withPids(String command) throws IOException {
    Matcher placeholder = PID_PLACEHOLDER.matcher(command);
    if (!placeholder.find()) {
      return command;
    }
    Matcher printed =
        Pattern.compile("(?m)^broker " + placeholder.group(1) + " .* pid (\\d+)$")
            .matcher(Files.readString(servers.getFirst().output()));
    assertThat(printed.find()).as("up prints the process ID for: %s", command).isTrue();
    return placeholder.replaceFirst(printed.group(1));
  }

  private static void pressEnter(Server up) throws IOException {
    eventually(() ->
        assertThat(Files.readString(up.output())).containsPattern("(?s)(to restart it.*){2}"));
    up.process().getOutputStream().write('\n');
    up.process().getOutputStream().flush();
  }

  private Server start(String command) throws IOException {
    Path output = directory.resolve("server-" + servers.size() + ".out");
    Process process =
        shell("exec " + command).redirectErrorStream(true).redirectOutput(output.toFile()).start();
    var server = new Server(process, output);
    servers.add(server);
    return server;
  }

  /** Runs a command, checks its exit status, and returns its output. */
  private String run(Step step, String command) throws Exception {
    Process process = shell(command).start();
    try {
      process.getOutputStream().close();
      var result = DureProcess.awaitResult(process, command, TIMEOUT.toSeconds());
      String output = result.out() + result.errors();
      assertThat(result.status())
          .as("exit status of %s:%n%s", command, output)
          .isEqualTo(FAILURE.matcher(step.output()).find() ? 1 : 0);
      return output;
    } finally {
      process.destroyForcibly();
    }
  }

  private ProcessBuilder shell(String command) {
    return new ProcessBuilder("bash", "-o", "pipefail", "-c", command)
        .directory(directory.toFile());
  }

  private void assertOutput(Step step, String output) {
    List<String> actual = normalize(output);
    for (String shown : normalize(withPorts(step.output()))) {
      String start = shown.replaceFirst("\\.{3}$", "");
      assertThat(actual)
          .as("the line \"%s\" of %s, which printed:%n%s", shown, step.command(), output)
          .anyMatch(line -> start.equals(shown) ? line.equals(shown) : line.startsWith(start));
    }
  }

  private static List<String> normalize(String output) {
    return output
        .lines()
        .map(line -> line.strip().replaceAll("\\s+", " "))
        .filter(line -> !line.isEmpty() && !line.equals("..."))
        .map(line -> VARIABLE.matcher(line).replaceAll(""))
        .toList();
  }

  private static void eventually(ThrowingRunnable assertion) {
    Awaitility.await()
        .pollInSameThread()
        .pollDelay(Duration.ZERO)
        .pollInterval(Duration.ofMillis(100))
        .atMost(TIMEOUT)
        .untilAsserted(assertion);
  }
}
