package io.dure.it.release;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.dure.cli.DureCommand;
import io.dure.it.fixture.BackupClient;
import io.dure.it.fixture.BrokerFork;
import io.dure.it.fixture.CommandRunner;
import io.dure.it.fixture.DureProcess;
import io.dure.it.fixture.Launcher;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import picocli.CommandLine;

/**
 * Runs commands and requests, and records the names in their output as lines of {@link
 * ReleasedInterfacesIT}.
 *
 * @param lines a thread-safe set
 * @param directory the scenario's own directory
 * @param options the options that select the cluster
 */
record InterfaceRecorder(
    Set<String> lines, CommandRunner runner, Path directory, List<String> options) {
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final CommandLine COMMANDS = DureCommand.line();
  private static final long TIMEOUT_S = 90;
  private static final Pattern LABEL = Pattern.compile("[{,](\\w+)=\"");

  /** Any other key is data, such as a broker's ID or a setting. */
  private static final Pattern FIELD = Pattern.compile("[a-z]\\w*");

  /** The ends of the paths to objects in which all keys are data. */
  private static final List<String> MAPS =
      List.of(
          ".facts",
          ".recordLoss",
          ".restorableUntil",
          "log-level ",
          "export [].topics",
          "export [].schemas");

  InterfaceRecorder with(String... clusterOptions) {
    return new InterfaceRecorder(lines, runner, directory, List.of(clusterOptions));
  }

  /** Records commands that succeed. Returns the output of the last. */
  JsonNode sample(String... commands) throws Exception {
    String out = "";
    for (String command : commands) {
      DureProcess.Result result = run(command);
      assertThat(result.status()).as(command + ": " + result).isZero();
      out = result.out();
      addFields(command, out);
    }
    return JSON.readTree(out);
  }

  /** Repeats a command until its output has the text, and records that output. */
  void sampleWhen(String text, String command) throws IOException {
    addFields(
        command,
        BackupClient.eventually()
            .alias(command)
            .pollDelay(Duration.ZERO)
            .pollInterval(Duration.ofMillis(500))
            .until(() -> run(command), it -> it.out().contains(text))
            .out());
  }

  private DureProcess.Result run(String line) throws Exception {
    List<String> words = new ArrayList<>(List.of(line.split(" ", -1)));
    words.addAll(options);
    words.addAll(List.of("-o", "json"));
    if (!words.getFirst().equals("recover-metadata")) {
      return runner.run(words);
    }
    words.removeFirst();
    words.addAll(0, Launcher.fromClasses("io.dure.server.RecoverMain"));
    return DureProcess.awaitResult(new ProcessBuilder(words).start(), line, TIMEOUT_S);
  }

  private void addFields(String line, String output) throws IOException {
    CommandLine command = COMMANDS;
    for (String word : line.split(" ", -1)) {
      command = command.getSubcommands().getOrDefault(word, command);
    }
    String name = "json " + command.getCommandSpec().qualifiedName();
    assertThat(output).as(line).isNotBlank();
    lines.add(name);
    try (var parser = JSON.createParser(output)) {
      JSON.readValues(parser, JsonNode.class).forEachRemaining(it -> addPaths(name + " ", it));
    }
  }

  private void addPaths(String path, JsonNode node) {
    if (node.isArray()) {
      node.forEach(it -> addPaths(path + "[]", it));
    }
    for (var field : node.properties()) {
      boolean isData =
          MAPS.stream().anyMatch(path::endsWith) || !FIELD.matcher(field.getKey()).matches();
      String child = path + "." + (isData ? "*" : field.getKey());
      lines.add(child);
      // A backup has an attempt only while it takes a point.
      if (!child.endsWith("status .attempt")) {
        addPaths(child, field.getValue());
      }
    }
  }

  /** Records a broker's metrics and their labels, once the page has all the given series. */
  void metrics(BrokerFork broker, String... awaited) {
    String page =
        BackupClient.eventually()
            .pollInterval(Duration.ofMillis(200))
            .until(
                broker::metrics,
                it -> List.of(awaited).stream().allMatch(name -> it.contains("\n" + name)));
    addMetrics(page);
  }

  void addMetrics(String page) {
    for (String series : page.lines().filter(it -> !it.startsWith("#")).toList()) {
      String metric = "metric " + series.split("[ {]", 2)[0];
      lines.add(metric);
      LABEL.matcher(series).results().forEach(it -> lines.add(metric + " " + it.group(1)));
    }
  }

  /** Records a route outside the console's table of routes, and returns the response's body. */
  String route(HttpClient client, String console, String method, String path, String form)
      throws Exception {
    var request =
        HttpRequest.newBuilder(URI.create(console + path))
            .header("X-Dure-Console", "1")
            .header("Content-Type", "application/x-www-form-urlencoded")
            .method(method, HttpRequest.BodyPublishers.ofString(form));
    var response = client.send(request.build(), HttpResponse.BodyHandlers.ofString());
    assertThat(response.statusCode()).as(path + ": " + response.body()).isEqualTo(200);
    lines.add("route " + method + " " + path);
    return response.body();
  }
}
