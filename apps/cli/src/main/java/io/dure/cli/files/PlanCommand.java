package io.dure.cli.files;

import io.dure.cli.terminal.CommandException;
import io.dure.cli.terminal.Plural;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.apache.kafka.clients.admin.Admin;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code dure plan}: compares files with the cluster, and changes nothing. */
@Command(
    name = "plan",
    mixinStandardHelpOptions = true,
    description =
        "Show how the cluster differs from YAML files, and what applying them would cause.")
public final class PlanCommand implements Callable<Integer> {
  @Mixin PlanOptions options = new PlanOptions();

  @Option(names = "--check", description = "Exit with status 1 if there is a difference.")
  boolean check;

  @Override
  public Integer call() throws Exception {
    Declarations declarations = options.read();
    try (Admin admin = options.cluster.connection().majorityAdmin()) {
      Plan plan =
          declarations.plan(
              new ClusterState(options.cluster, admin), Plan.Mode.SHOW, Optional.empty());
      // The brokers would log a denial for each difference that a scheduled check finds.
      if (!check) {
        plan.validate();
      }
      options.show(plan);
      options.conclude(plan, summary(plan.changes));
      plan.requireValid();
      if (check && !plan.changes.isEmpty()) {
        throw new CommandException("the cluster differs from the files");
      }
      return 0;
    }
  }

  private static String summary(List<Change> changes) {
    long removals = changes.stream().filter(Change::isRemoval).count();
    long losses = changes.stream().filter(Change::isLoss).count();
    return (changes.isEmpty() ? "no changes" : Plural.count(changes.size(), "change"))
        + (removals == 0 ? "" : "; " + PlanOptions.need(removals, "--prune"))
        + (losses == 0 ? "" : "; " + PlanOptions.need(losses, "--allow-loss"));
  }
}
