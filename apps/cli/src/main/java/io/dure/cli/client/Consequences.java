package io.dure.cli.client;

import static io.dure.text.Json.object;

import io.dure.cli.terminal.Confirmation;
import io.dure.cli.terminal.SettingWarnings;
import io.dure.cli.terminal.StandardStreams;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Option;

/**
 * Names the lasting consequences of a change before a command makes it. On a terminal, the user
 * must then confirm. A script is warned and proceeds, so that nothing keeps it from revoking access
 * or freeing a disk; it can look first with {@code --dry-run}.
 */
public final class Consequences {
  @Option(names = "--dry-run", description = "Show the lasting consequences, and change nothing.")
  boolean isDryRun;

  @Option(names = "--yes", description = "Do not ask for confirmation.")
  boolean yes;

  public boolean isDryRun() {
    return isDryRun;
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
