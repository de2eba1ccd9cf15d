package io.dure.cli.client;

import io.dure.cli.terminal.Milliseconds;
import io.dure.cli.terminal.OutputFormat;
import io.dure.text.ProgramName;
import io.dure.text.ShellWord;
import java.nio.file.Path;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The options shared by all commands that connect to a cluster. */
public final class ClusterOptions {

  @Option(
      names = {"-b", "--bootstrap"},
      paramLabel = "HOST:PORT",
      defaultValue = "127.0.0.1:9092",
      description =
          "Comma-separated list of brokers to connect to (default: from --command-config, the"
              + " profile, or DURE_BOOTSTRAP, otherwise ${DEFAULT-VALUE}).")
  String bootstrap = "127.0.0.1:9092";

  @Option(
      names = {"-o", "--output"},
      paramLabel = "FORMAT",
      defaultValue = "text",
      preprocessor = CsvOutput.Format.class,
      description = "Output format: text or json (default: ${DEFAULT-VALUE}).")
  OutputFormat format = OutputFormat.TEXT;

  @Option(
      names = "--timeout",
      paramLabel = "MS",
      defaultValue = "10000",
      converter = Milliseconds.class,
      description =
          "Time to wait for the cluster, in milliseconds or with a unit such as 30s (default: ${DEFAULT-VALUE}).")
  public int timeoutMs = 10_000;

  @Spec(Spec.Target.MIXEE)
  @Nullable
  public CommandSpec command;

  @Option(
      names = "--command-config",
      paramLabel = "FILE",
      description =
          "Properties file with client settings, such as a user's client file. Same format as"
              + " for Kafka's tools.")
  public Optional<Path> commandConfig = Optional.empty();

  @Option(
      names = "--profile",
      paramLabel = "NAME",
      description = "Profile to connect with (default: DURE_PROFILE, or the default profile).")
  Optional<String> profile = Optional.empty();

  private Optional<ClusterSelection> selection = Optional.empty();
  private Optional<ConnectionSettings> settings = Optional.empty();
  private final ClusterConnection connection = new ClusterConnection(this);

  public ClusterConnection connection() {
    return connection;
  }

  /**
   * Returns the settings that the options select. The first call adopts their timeout unless {@code
   * --timeout} is given.
   */
  public ConnectionSettings settings() {
    if (settings.isEmpty()) {
      settings = Optional.of(new ConnectionSettings(selection(), bootstrap));
      if (!isGiven("--timeout")) {
        timeoutMs = settings.get().timeoutMs(timeoutMs);
      }
    }
    return settings.get();
  }

  /** Returns the cluster that the options, the environment, or the default profile select. */
  public ClusterSelection selection() {
    if (selection.isEmpty()) {
      Optional<String> address = isGiven("--bootstrap") ? Optional.of(bootstrap) : Optional.empty();
      selection =
          Optional.of(ClusterSelection.of(address, commandConfig, profile, System.getenv()));
    }
    return selection.get();
  }

  /** Returns the given options that select the cluster, each followed by a space, for a hint. */
  public String selectionOptions() {
    return (isGiven("--bootstrap") ? "-b " + ShellWord.quote(settings().bootstrap()) + " " : "")
        + commandConfig
            .map(it -> "--command-config " + ShellWord.quote(it.toString()) + " ")
            .orElse("")
        + profile.map(it -> "--profile " + it + " ").orElse("");
  }

  /** Returns a command for the same cluster, such as {@code backup status}, for a hint. */
  public String command(String words) {
    return "%s %s %s".formatted(ProgramName.DURE, words, selectionOptions()).strip();
  }

  public boolean isGiven(String option) {
    return command != null && command.commandLine().getParseResult().hasMatchedOption(option);
  }

  public OutputFormat format() {
    return format;
  }

  public boolean json() {
    return format == OutputFormat.JSON;
  }
}
