package io.dure.cli.files;

import static io.dure.text.Json.object;

import io.dure.cli.client.ClusterOptions;
import io.dure.cli.security.ClientFiles;
import io.dure.cli.terminal.CommandException;
import io.dure.cli.terminal.Plural;
import io.dure.cli.terminal.SettingWarnings;
import io.dure.cli.terminal.TerminalOutput;
import io.dure.cli.terminal.TerminalOutput.Style;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The arguments and the output that {@code plan} and {@code apply} share. */
final class PlanOptions {
  private static final String NONE = "none";

  @Mixin ClusterOptions cluster = new ClusterOptions();

  @Parameters(
      paramLabel = "PATH",
      arity = "1..*",
      description = "YAML files, or directories to search for them.")
  List<Path> paths = List.of();

  @Option(
      names = "--overrides",
      paramLabel = "NAME",
      description =
          "Entry of the files' profiles to use, or none (default: the profile that the command connects with).")
  Optional<String> overrides = Optional.empty();

  private Optional<String> used = Optional.empty();
  private boolean hasProfiles;

  Declarations read() throws IOException {
    Optional<String> name = overrides.or(() -> cluster.selection().profile());
    ResourceFiles files = ResourceFiles.read(paths, name);
    used = name.filter(files.profiles()::contains);
    hasProfiles = !files.profiles().isEmpty();
    String known =
        hasProfiles
            ? "the files have the " + Plural.list("profile", files.profiles())
            : "the files have no profiles";
    if (overrides.isPresent() && used.isEmpty() && !overrides.get().equals(NONE)) {
      throw new CommandException("no such profile: %s; %s".formatted(overrides.get(), known));
    } else if (name.isEmpty() && hasProfiles) {
      throw new CommandException(
          known + "; choose with --profile NAME, --overrides NAME or --overrides none");
    }
    return new Declarations(files);
  }

  /** Prints the changes as text. With JSON output, only the warnings are printed. */
  void show(Plan plan) {
    SettingWarnings.print(List.copyOf(plan.warnings));
    if (cluster.json()) {
      return;
    }
    TerminalOutput output = TerminalOutput.standard();
    if (hasProfiles) {
      output.line(
          used.map(it -> "with the overrides of profile " + it)
              .orElse("without the overrides of any profile"));
    }
    for (Change change : plan.changes) {
      Style style =
          switch (change.action) {
            case CREATE -> Style.GOOD;
            case UPDATE -> Style.WARN;
            case REMOVE -> Style.BAD;
          };
      output.line(output.style(style, change.line()));
      change.consequences.forEach(it -> output.line("    " + it));
      if (change.isRemoval()) {
        change.obstacles.forEach(it -> output.line("    cannot be removed: " + it.getMessage()));
      }
    }
  }

  /** Prints the last line, or the whole plan as JSON. */
  void conclude(Plan plan, String text) {
    cluster
        .format()
        .print(
            object(
                "profile",
                used,
                "changes",
                plan.changes.stream().map(Change::json).toList(),
                "warnings",
                List.copyOf(plan.warnings),
                "clientFiles",
                plan.clientFiles),
            plan.clientFiles.isEmpty()
                ? text
                : ClientFiles.describe(plan.clientFiles) + "\n" + text);
  }

  static String need(long count, String option) {
    return count + (count == 1 ? " needs " : " need ") + option;
  }
}
