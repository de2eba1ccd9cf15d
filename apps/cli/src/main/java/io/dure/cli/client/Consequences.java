package io.dure.cli.client;

import static io.dure.text.Json.object;

import io.dure.cli.terminal.CommandException;
import io.dure.cli.terminal.Confirmation;
import io.dure.cli.terminal.SettingWarnings;
import io.dure.cli.terminal.StandardStreams;
import io.dure.cli.terminal.TerminalOutput;
import io.dure.rpc.Consequence;
import io.dure.rpc.ProposedChange;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine.Option;

/**
 * Names the lasting consequences of a change before a command makes it. On a terminal, the user
 * must then confirm. A script is warned and proceeds, so that nothing keeps it from revoking access
 * or freeing a disk; it can look first with {@code --dry-run}.
 */
public final class Consequences {
  private static final int MAX_SHOWN = 50;

  @Option(names = "--dry-run", description = "Show the lasting consequences, and change nothing.")
  boolean isDryRun;

  @Option(names = "--yes", description = "Do not ask for confirmation.")
  boolean yes;

  public boolean isDryRun() {
    return isDryRun;
  }

  public boolean isConfirmed() {
    return yes;
  }

  /** Previews changes, and then acts like {@link #confirm(ClusterOptions, List)}. */
  public boolean review(ClusterOptions cluster, List<? extends ProposedChange> changes)
      throws IOException, InterruptedException {
    return confirm(cluster, warnings(Previews.of(cluster, changes)));
  }

  /** Calls {@link #warnings(List, boolean)}. A dry run fails where the change would. */
  public List<String> warnings(List<Consequence> preview) {
    return warnings(preview, isDryRun);
  }

  /**
   * Prints the notes of a preview, and returns its losses and warnings. It omits the changes that
   * the user may not make, which the brokers will reject.
   */
  public static List<String> warnings(List<Consequence> preview, boolean failsAtObstacle) {
    List<String> obstacles = texts(preview, Set.of(Consequence.Kind.OBSTACLE));
    if (failsAtObstacle && !obstacles.isEmpty()) {
      throw new CommandException(String.join("\n", obstacles) + "\nNo changes were made.");
    }
    Set<Integer> denied =
        preview.stream()
            .filter(Previews::isDenial)
            .map(Consequence::change)
            .collect(Collectors.toSet());
    List<Consequence> rest = preview.stream().filter(it -> !denied.contains(it.change())).toList();
    texts(rest, Set.of(Consequence.Kind.NOTE))
        .forEach(it -> TerminalOutput.standardError().line("note: " + it));
    return texts(rest, Set.of(Consequence.Kind.LOSS, Consequence.Kind.WARNING));
  }

  private static List<String> texts(List<Consequence> preview, Set<Consequence.Kind> kinds) {
    List<String> all =
        preview.stream()
            .filter(it -> kinds.contains(it.kind()))
            .map(Previews::text)
            .distinct()
            .toList();
    return all.size() <= MAX_SHOWN
        ? all
        : Stream.concat(
                all.stream().limit(MAX_SHOWN),
                Stream.of("and " + (all.size() - MAX_SHOWN) + " more"))
            .toList();
  }

  /**
   * Prints the consequences, and fails if the user declines.
   *
   * @return false for a dry run, whose result has then been printed
   */
  public boolean confirm(ClusterOptions cluster, List<String> consequences) throws IOException {
    return confirm(cluster, consequences, object("warnings", consequences));
  }

  /** Like {@link #confirm(ClusterOptions, List)}, with the JSON fields of a dry run. */
  public boolean confirm(
      ClusterOptions cluster, List<String> consequences, Map<String, Object> preview)
      throws IOException {
    boolean isChange = show(cluster, consequences, preview);
    if (isChange && !consequences.isEmpty() && !yes && StandardStreams.isInteractive()) {
      Confirmation.require("Apply the change?");
    }
    return isChange;
  }

  /**
   * Like {@link #confirm(ClusterOptions, List)}, but always asks, and a script needs {@code --yes}.
   */
  public boolean require(ClusterOptions cluster, List<String> consequences, String question)
      throws IOException {
    boolean isChange = show(cluster, consequences, object("warnings", consequences));
    if (isChange && !yes) {
      Confirmation.require(question);
    }
    return isChange;
  }

  private boolean show(
      ClusterOptions cluster, List<String> consequences, Map<String, Object> preview) {
    SettingWarnings.print(consequences);
    if (isDryRun) {
      Map<String, Object> json = object("dryRun", true);
      json.putAll(preview);
      cluster.format().print(json, "dry run: no changes were made");
    } else if (!consequences.isEmpty()) {
      cluster.settings().announceFallback();
    }
    return !isDryRun;
  }
}
