package io.dure.cli.files;

import io.dure.cli.terminal.CommandException;
import io.dure.cli.terminal.Plural;
import io.dure.cli.terminal.ProgressLines;
import io.dure.cli.terminal.RemainingWork;
import io.dure.cli.terminal.TerminalOutput;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.apache.kafka.clients.admin.Admin;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * {@code dure apply}: makes the changes of a plan, unless any of them is invalid or not allowed.
 */
@Command(
    name = "apply",
    mixinStandardHelpOptions = true,
    description = "Change the cluster to match YAML files.")
public final class ApplyCommand implements Callable<Integer> {
  @Mixin PlanOptions options = new PlanOptions();

  @Option(
      names = "--prune",
      description = "Remove the resources under the files' prefixes that the files do not declare.")
  boolean prune;

  @Option(
      names = "--allow-loss",
      description =
          "Allow changes that delete records, move keys or revoke a permission in use, or that may do so.")
  boolean allowLoss;

  @Option(
      names = "--files",
      paramLabel = "DIR",
      description =
          "Write the client files of new users here. A user without a password-file gets a generated password.")
  Optional<Path> clientFiles = Optional.empty();

  @Override
  public Integer call() throws Exception {
    Declarations declarations = options.read();
    try (Admin admin = options.cluster.connection().majorityAdmin()) {
      Plan.Mode mode = prune ? Plan.Mode.APPLY_AND_PRUNE : Plan.Mode.APPLY;
      Plan plan = declarations.plan(new ClusterState(options.cluster, admin), mode, clientFiles);
      plan.validate();
      options.show(plan);
      try {
        requireAllowed(plan);
      } catch (CommandException e) {
        if (options.cluster.json()) {
          options.conclude(plan, "");
        }
        throw e;
      }
      if (!plan.changes.isEmpty()) {
        options.cluster.settings().announceFallback();
      }
      String repeat = "run the command again to make the remaining changes";
      try (var _ = new ProgressLines(TerminalOutput.standardError(), repeat)) {
        plan.apply(new RemainingWork("change")::report);
      }
      options.conclude(plan, summary(plan));
      plan.problems.requireNone("After removing the cause, " + repeat + ".");
      return 0;
    }
  }

  private void requireAllowed(Plan plan) {
    plan.requireValid();
    List<Change> losses =
        plan.changes.stream().filter(it -> it.isLoss() && plan.includes(it)).toList();
    if (!allowLoss) {
      losses.forEach(it ->
          plan.problems.add(
              it.at.error(it + " needs --allow-loss: " + it.consequences.getFirst())));
      plan.problems.requireNone();
    }
  }

  private static String summary(Plan plan) {
    long applied = plan.changes.stream().filter(it -> it.isApplied).count();
    long kept = plan.changes.stream().filter(it -> !plan.includes(it)).count();
    long wanted = plan.changes.size() - kept;
    return (wanted == 0
            ? "no changes"
            : "applied "
                + (applied < wanted ? applied + " of " : "")
                + Plural.count(wanted, "change"))
        + (kept == 0
            ? ""
            : "; skipped %s without --prune".formatted(Plural.count(kept, "removal")));
  }
}
