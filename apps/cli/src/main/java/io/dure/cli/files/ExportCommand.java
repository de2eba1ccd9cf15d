package io.dure.cli.files;

import static io.dure.text.Json.object;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.dure.cli.client.ClusterOptions;
import io.dure.cli.terminal.CommandException;
import io.dure.cli.terminal.Plural;
import io.dure.cli.terminal.SettingWarnings;
import io.dure.cli.terminal.TerminalOutput;
import io.dure.rpc.TeamReport;
import io.dure.text.Json;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.ClusterAuthorizationException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code dure export}: prints resources in the format that {@code dure apply} reads. */
@Command(
    name = "export",
    mixinStandardHelpOptions = true,
    description = "Print the cluster's resources as YAML for plan and apply, without secrets.")
public final class ExportCommand implements Callable<Integer> {
  @Mixin ClusterOptions cluster = new ClusterOptions();

  @Option(
      names = "--team",
      paramLabel = "NAME",
      description = "Export only this team and its resources.")
  Optional<String> team = Optional.empty();

  @Option(
      names = "--prefix",
      paramLabel = "PREFIX",
      description = "Export only the resources whose names start with this text.")
  Optional<String> prefix = Optional.empty();

  @Override
  public Integer call() throws Exception {
    var export = new Export();
    try (Admin admin = cluster.connection().majorityAdmin()) {
      var state = new ClusterState(cluster, admin);
      List<TeamReport> teams = state.teams().list();
      if (!teams.isEmpty() && !state.mayOnCluster(AclOperation.DESCRIBE)) {
        state.teams().owned(List.of()).ifPresent(state::actAsOwnerOf);
      }
      if (state.owned().isPresent() && team.isEmpty()) {
        warn(
            "users, ACLs and quotas outside team %s are omitted, because they require DESCRIBE and DESCRIBE_CONFIGS on the cluster"
                .formatted(state.owned().get().team().name()));
      }
      addDocuments(teams, export);
      TopicSection.export(state, export);
      QueueSection.export(state, export);
      try {
        UserSection.export(state, teams, export);
      } catch (ExecutionException e) {
        if (!(e.getCause() instanceof ClusterAuthorizationException)) {
          throw e;
        }
        warn(
            "users, ACLs and quotas are omitted, because they require DESCRIBE and DESCRIBE_CONFIGS on the cluster");
        // Without the ACLs, it is unknown whether one of them hides a topic.
        export.hidden().addAll(export.prefixes());
      }
      SchemaSection.export(state, export);
    }
    if (!export.omitted().isEmpty()) {
      warn(
          "the export omits %s, because the user lacks DESCRIBE or DESCRIBE_CONFIGS"
              .formatted(Plural.shortList("resource", export.omitted())));
    }
    if (!export.hidden().isEmpty()) {
      warn(
          "an ACL may hide resources under %s from this user, so the export has the key ignore, which keeps --prune from removing them; delete that key once the file is known to be complete"
              .formatted(String.join(" and ", export.hidden())));
    }
    TerminalOutput output = TerminalOutput.standard();
    if (cluster.json()) {
      output.line(Json.write(export.documents()));
    } else {
      output.write(YamlWriter.write(export.documents()).getBytes(UTF_8));
    }
    return 0;
  }

  private void addDocuments(List<TeamReport> teams, Export export) {
    if (team.isPresent() && prefix.isPresent()) {
      throw new CommandException("use only one of --team and --prefix");
    }
    String start = prefix.map(Ownership::prefix).orElse("");
    List<TeamReport> selected =
        teams.stream()
            .filter(it ->
                it.team().prefix().startsWith(start)
                    && team.map(it.team().name()::equals).orElse(true))
            .toList();
    selected.forEach(it -> TeamSection.export(it, export));
    if (team.isPresent() && selected.isEmpty()) {
      throw new CommandException(
          "no such team: %s; %s shows the teams that the user may see"
              .formatted(team.get(), cluster.command("team list")));
    } else if (prefix.isPresent()) {
      export.addDocument(start, object("prefixes", List.of(start)));
    } else if (team.isEmpty()) {
      export.addOthers();
    }
  }

  private static void warn(String text) {
    SettingWarnings.print(List.of(text));
  }
}
