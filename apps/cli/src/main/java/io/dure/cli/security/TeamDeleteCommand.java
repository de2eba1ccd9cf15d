package io.dure.cli.security;

import static io.dure.text.Json.object;

import io.dure.admin.TeamClient;
import io.dure.cli.client.ClusterOptions;
import io.dure.cli.client.Consequences;
import io.dure.cli.client.Previews;
import io.dure.cli.terminal.CommandException;
import io.dure.cli.terminal.Confirmation;
import io.dure.cli.terminal.Plural;
import io.dure.cli.terminal.SettingWarnings;
import io.dure.cli.terminal.TerminalOutput;
import io.dure.doctor.ConsequenceCode;
import io.dure.metadata.team.TeamChange;
import io.dure.rpc.Consequence;
import io.dure.rpc.ProposedChange;
import io.dure.rpc.TeamReport;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.apache.kafka.clients.admin.Admin;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code dure team delete}: deletes a team, and on request everything that it has. */
@Command(
    name = "delete",
    mixinStandardHelpOptions = true,
    description =
        "Delete a team and the ACLs of its roles. Without --purge, its topics and users remain.")
final class TeamDeleteCommand implements Callable<Integer> {
  @Mixin ClusterOptions cluster = new ClusterOptions();

  @Parameters(paramLabel = "TEAM", description = "Team name.")
  String name = "";

  @Option(
      names = "--purge",
      description =
          "Also erase its topics, groups, queues, schemas, users and shares. This cannot be undone.")
  boolean purges;

  @Option(names = "--dry-run", description = "Show what would be deleted, and change nothing.")
  boolean isDryRun;

  @Option(
      names = {"-y", "--yes"},
      description = "Do not ask for confirmation.")
  boolean isConfirmed;

  @Override
  public Integer call() throws Exception {
    TeamClient client = TeamCommand.client(cluster);
    TeamReport report = TeamCommand.find(client, name);
    try (Admin admin = cluster.connection().majorityAdmin()) {
      Optional<Offboarding> offboarding =
          purges ? Optional.of(new Offboarding(cluster, admin, report)) : Optional.empty();
      Map<String, List<String>> contents = new LinkedHashMap<>();
      for (Offboarding.Kind kind : offboarding.map(Offboarding::contents).orElse(List.of())) {
        contents.put(kind.field(), kind.names());
        if (!kind.names().isEmpty()) {
          TerminalOutput.standardError()
              .line(kind.label() + ": " + String.join(", ", kind.names()));
        }
      }
      List<String> warnings = SettingWarnings.print(warnings(offboarding));
      if (isDryRun) {
        cluster
            .format()
            .print(
                object("dryRun", true, "contents", contents, "warnings", warnings),
                "dry run: no changes were made");
        return 0;
      }
      String members = Plural.count(report.members().size(), "member");
      if (!isConfirmed && (purges || !report.members().isEmpty())) {
        Confirmation.require(
            purges
                ? "Erase team %s and all of this permanently?".formatted(name)
                : "Delete team %s, and revoke the permissions of its %s?".formatted(name, members));
      }
      if (offboarding.isPresent()) {
        offboarding.get().erase();
      }
      client.change(new TeamChange.Delete(name));
      cluster
          .format()
          .print(
              object("deleted", name, "contents", contents, "warnings", warnings),
              purges
                  ? "erased team " + name
                  : "deleted team %s and the roles of %s\nIts topics remain without limits, and so does the access of users they are shared with."
                      .formatted(name, members));
      return 0;
    }
  }

  private List<String> warnings(Optional<Offboarding> offboarding) throws InterruptedException {
    List<ProposedChange> changes =
        new ArrayList<>(offboarding.map(Offboarding::changes).orElse(List.of()));
    changes.add(new ProposedChange.AlterTeam(new TeamChange.Delete(name)));
    List<Consequence> preview = new ArrayList<>(Previews.of(cluster, changes));
    if (purges) {
      if (preview.stream()
          .filter(ConsequenceCode.TOPICS_STAY::matches)
          .anyMatch(it -> !"0".equals(it.facts().get("topics")))) {
        throw new CommandException(
            "no changes were made, because the team has topics that you may not describe, or that were just created");
      }
      preview.removeIf(ConsequenceCode.TOPICS_STAY::matches);
    }
    return Consequences.warnings(preview, isDryRun || purges);
  }
}
