package io.dure.cli.schema;

import static io.dure.text.Json.object;

import io.dure.admin.RegistryClient;
import io.dure.cli.client.ClusterOptions;
import io.dure.cli.client.Consequences;
import io.dure.cli.client.Previews;
import io.dure.cli.terminal.CommandException;
import io.dure.cli.terminal.Confirmation;
import io.dure.cli.terminal.Plural;
import io.dure.cli.terminal.SettingWarnings;
import io.dure.rpc.ProposedChange;
import io.dure.rpc.RegistryQuery;
import io.dure.rpc.RegistryResponse.Numbers;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code dure schema delete}: deletes a subject or one of its versions. */
@Command(name = "delete", description = "Delete a subject, or one of its versions.")
final class SchemaDeleteCommand implements Callable<Integer> {
  @Mixin ClusterOptions cluster = new ClusterOptions();

  /** A topic's name is not resolved, because a subject may have that name too. */
  @Parameters(paramLabel = "SUBJECT", description = "Full name of the subject, as it is listed.")
  String subject = "";

  /** The standard help options would take {@code --version}. */
  @Option(
      names = {"-h", "--help"},
      usageHelp = true,
      description = "Show this help message and exit.")
  boolean help;

  @Option(
      names = "--version",
      paramLabel = "VERSION",
      description = "Version to delete (default: all).")
  Optional<Integer> version = Optional.empty();

  @Option(
      names = "--permanent",
      description =
          "Also erase the schemas, which frees their memory. Their records can no longer be decoded.")
  boolean permanent;

  @Option(names = "--yes", description = "Do not ask for confirmation.")
  boolean yes;

  @Override
  public Integer call() throws Exception {
    RegistryClient registry = cluster.connection().registry();
    String what = Plural.list("version", selected(registry)) + " of " + subject;
    var change = new ProposedChange.DeleteSchema(subject, permanent);
    SettingWarnings.print(Consequences.warnings(Previews.of(cluster, List.of(change)), false));
    if (!yes) {
      Confirmation.require("Delete " + what + (permanent ? " permanently?" : "?"));
    }
    List<Integer> deleted = registry.delete(subject, version, permanent);
    cluster
        .format()
        .print(
            object("subject", subject, "versions", deleted, "permanent", permanent),
            "deleted %s of %s%s"
                .formatted(
                    Plural.list("version", deleted), subject, permanent ? " permanently" : ""));
    return 0;
  }

  private List<Integer> selected(RegistryClient registry) {
    return registry
        .find(new RegistryQuery.ListVersions(subject, permanent), Numbers.class)
        .map(all -> all.values().stream().filter(it -> it.equals(version.orElse(it))).toList())
        .filter(found -> !found.isEmpty())
        .orElseThrow(() ->
            new CommandException(
                "subject %s %s; %s lists the full names, such as TOPIC-value"
                    .formatted(
                        subject,
                        version.map(it -> "has no version " + it).orElse("does not exist"),
                        cluster.command("schema list"))));
  }
}
