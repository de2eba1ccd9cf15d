package io.dure.acceptance.mirror;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.dure.acceptance.Await;
import io.dure.acceptance.ScenarioContext;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Operates one mirror with {@code dure mirror}, as a user would. Thread-safe. */
public final class Mirror {
  private static final ObjectMapper JSON = new ObjectMapper();

  /** Each poll starts a process, which must leave processor time for the brokers. */
  private static final Duration POLL_PAUSE = Duration.ofSeconds(2);

  /** The exit status of a command, its standard output and its standard error. */
  public record Output(int status, String text, String errors) {
    public JsonNode json() throws IOException {
      return JSON.readTree(text);
    }

    /** Returns whether either stream contains all the words. */
    boolean mentions(String... words) {
      return Stream.of(words).allMatch((text + errors)::contains);
    }

    @Override
    public String toString() {
      return "exit status %d: %s %s".formatted(status, text, errors);
    }
  }

  private final ScenarioContext context;
  private final List<String> connection;
  private final String name;

  /**
   * Names a mirror without creating it.
   *
   * @param connection the options with which a command connects to Dure
   */
  Mirror(ScenarioContext context, List<String> connection, String name) {
    this.context = context;
    this.connection = connection;
    this.name = name;
  }

  /** Runs {@code dure mirror check}. */
  Output check(String... options) throws Exception {
    return execute(List.of("check"), options);
  }

  /** Runs a subcommand on this mirror, which may fail. */
  public Output attempt(String subcommand, String... options) throws Exception {
    return execute(List.of(subcommand, name), options);
  }

  /** Runs a subcommand on this mirror, which must succeed. */
  public JsonNode run(String subcommand, String... options) throws Exception {
    Output output = attempt(subcommand, options);
    if (output.status() != 0) {
      throw new IOException("dure mirror %s %s failed with %s".formatted(subcommand, name, output));
    }
    return output.json();
  }

  /** Promotes the whole mirror and waits until it is writable. */
  public void promote() throws Exception {
    run("promote", "--yes", "--timeout", Side.TIMEOUT.toSeconds() + "s");
  }

  /** Requests a promotion that may be blocked, and waits longer than an unblocked one takes. */
  Output attemptPromotion() throws Exception {
    return attempt("promote", "--yes", "--timeout", "15s");
  }

  /** Deletes the mirror and its read-only topics. */
  void erase() throws Exception {
    run("delete", "--erase-topics", "--yes");
  }

  public JsonNode status() throws Exception {
    return run("status").path(0);
  }

  /** Returns the first status that meets the condition. */
  public JsonNode await(String what, Predicate<JsonNode> condition) throws Exception {
    var last = new AtomicReference<JsonNode>(MissingNode.getInstance());
    Await.until(
        what,
        Side.TIMEOUT,
        () -> {
          if (!last.get().isMissingNode()) {
            Thread.sleep(POLL_PAUSE);
          }
          last.set(status());
          return condition.test(last.get());
        },
        () -> "the status is " + last);
    return last.get();
  }

  /** Waits until the topic's first partition has stopped, and returns the reason. */
  JsonNode awaitStop(String topic) throws Exception {
    Function<JsonNode, JsonNode> stop = status -> topic(status, topic).at("/partitions/0/stop");
    return stop.apply(await(topic + " stops", status -> stop.apply(status).isObject()));
  }

  /** Returns the topic's entry in a status, or a missing node. */
  static JsonNode topic(JsonNode status, String topic) {
    return status
        .path("topics")
        .valueStream()
        .filter(entry -> entry.path("name").asText().equals(topic))
        .findFirst()
        .orElse(MissingNode.getInstance());
  }

  private Output execute(List<String> subcommand, String... options) throws Exception {
    var arguments = new ArrayList<>(List.of("mirror"));
    arguments.addAll(subcommand);
    arguments.addAll(List.of(options));
    arguments.addAll(List.of("-o", "json"));
    return dure(arguments.toArray(String[]::new));
  }

  /** Runs any command of {@code dure} on the mirror's cluster, in the scenario's directory. */
  Output dure(String... arguments) throws Exception {
    var command = new ArrayList<String>();
    command.add(Path.of(System.getenv("DURE_HOME"), "dure").toString());
    command.addAll(List.of(arguments));
    command.addAll(connection);
    Path errors = Files.createTempFile(context.directory(), "command-", ".err");
    Process process =
        new ProcessBuilder(command)
            .directory(context.directory().toFile())
            .redirectInput(new File("/dev/null"))
            .redirectError(errors.toFile())
            .start();
    context.register(process::destroyForcibly);
    String text = process.inputReader().readAllAsString();
    var output = new Output(process.waitFor(), text, Files.readString(errors));
    Files.delete(errors);
    Files.writeString(
        transcript(context),
        "%.1f s %s%n%s%n".formatted(context.checks().seconds(), String.join(" ", command), output),
        StandardOpenOption.CREATE,
        StandardOpenOption.APPEND);
    return output;
  }

  /** Returns the file that records the scenario's commands and their output. */
  static Path transcript(ScenarioContext context) {
    return context.directory().resolve("commands.log");
  }
}
