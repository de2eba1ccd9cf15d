package io.dure.acceptance.tools;

import io.dure.acceptance.Brokers;
import io.dure.acceptance.Checks;
import io.dure.acceptance.Child;
import io.dure.acceptance.ScenarioContext;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Runs tools against the brokers and checks their output. */
final class ToolRunner {
  private static final int FORK_TIMEOUT_S = 60;

  private final ScenarioContext context;
  private final Brokers brokers;

  ToolRunner(ScenarioContext context, Brokers brokers) {
    this.context = context;
    this.brokers = brokers;
  }

  Brokers brokers() {
    return brokers;
  }

  Checks checks() {
    return context.checks();
  }

  ScenarioContext context() {
    return context;
  }

  /** Writes an input file for a tool. */
  Path file(String name, String text) throws IOException {
    return Files.writeString(context.directory().resolve(name), text);
  }

  /**
   * Runs the tool with the brokers' {@code --bootstrap-server}.
   *
   * @param args separated by spaces; single quotes enclose one argument
   */
  ToolRun run(Tool tool, String args) throws InterruptedException {
    return run(tool, args, "");
  }

  ToolRun run(Tool tool, String args, String input) throws InterruptedException {
    var all = new ArrayList<String>(List.of("--bootstrap-server", brokers.bootstrap()));
    // Unlike other options, --bootstrap-server precedes a tool's subcommand.
    all.addAll(split(args));
    return new ToolRun(tool.run(all, input), tool.script() + " " + args);
  }

  /** Runs the tool without adding {@code --bootstrap-server}. */
  ToolRun runWithoutBootstrap(Tool tool, String args) throws InterruptedException {
    return new ToolRun(tool.run(split(args), ""), tool.script() + " " + args);
  }

  /** Runs a tool in a separate process, because it prints its results on exit. */
  ToolRun runForked(Class<?> main, String args) throws InterruptedException, IOException {
    var all = new ArrayList<String>(List.of("--bootstrap-server", brokers.bootstrap()));
    all.addAll(split(args));
    var lines = new CopyOnWriteArrayList<String>();
    Child child =
        context.register(
            Child.start(context.directory(), main.getSimpleName(), lines::add, main, all));
    int status = child.awaitExit(FORK_TIMEOUT_S);
    String command = main.getSimpleName() + " " + args;
    return new ToolRun(new Tool.Result(command, status, String.join("\n", lines)), command);
  }

  private static List<String> split(String args) {
    var all = new ArrayList<String>();
    Matcher part = Pattern.compile("'([^']*)'|(\\S+)").matcher(args);
    while (part.find()) {
      all.add(part.group(1) != null ? part.group(1) : part.group(2));
    }
    return all;
  }

  /** The result of a tool run, with assertions. */
  final class ToolRun {
    private final Tool.Result result;
    private final String command;

    private ToolRun(Tool.Result result, String command) {
      this.result = result;
      this.command = command;
    }

    /** Checks that the tool succeeded and that its output matches each regular expression. */
    ToolRun succeedsWith(String... expected) {
      return check(result.status() == 0, "", expected);
    }

    /** Checks that the tool failed and that its output matches each regular expression. */
    ToolRun failsWith(String... expected) {
      return check(result.status() > 0, " (expected to fail)", expected);
    }

    ToolRun doesNotPrint(String unexpected) {
      boolean found = Pattern.compile(unexpected).matcher(result.output()).find();
      context.checks().check(!found, command + " does not print " + unexpected, result.output());
      return this;
    }

    private ToolRun check(boolean status, String how, String... expected) {
      List<String> missing =
          Arrays.stream(expected)
              .filter(e -> !Pattern.compile(e, Pattern.MULTILINE).matcher(result.output()).find())
              .toList();
      context
          .checks()
          .check(
              status && missing.isEmpty(),
              command + how,
              "status %d; not found: %s; output:\n%s"
                  .formatted(result.status(), missing, result.output().strip()));
      return this;
    }

    String output() {
      return result.output();
    }

    /**
     * Returns the first group of the regular expression, or an empty string if there is no match.
     */
    String find(String pattern) {
      Matcher found = Pattern.compile(pattern, Pattern.MULTILINE).matcher(result.output());
      return found.find() ? found.group(1) : "";
    }
  }
}
