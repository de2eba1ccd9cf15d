package io.dure.cli.schema;

import static io.dure.text.Json.object;
import static io.dure.text.ProgramName.DURE;

import io.dure.cli.client.ClusterOptions;
import io.dure.cli.records.SchemaScanCommand;
import io.dure.cli.terminal.TerminalOutput;
import io.dure.cli.terminal.TerminalOutput.Cell;
import io.dure.cli.terminal.TerminalOutput.Style;
import io.dure.rpc.RegistryResponse.Entry;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code dure schema}: manages the schemas of the built-in registry. */
@Command(
    name = "schema",
    mixinStandardHelpOptions = true,
    description =
        "List, show, register, check and delete the schemas of the built-in registry, and check stored records.",
    subcommands = {
      SchemaCommand.ListAll.class,
      SchemaShowCommand.class,
      SchemaRegisterCommand.class,
      SchemaCheckCommand.class,
      SchemaScanCommand.class,
      SchemaDeleteCommand.class
    })
public final class SchemaCommand {
  private SchemaCommand() {}

  /** Returns the fields that identify a version in JSON output, in a map that can be extended. */
  static Map<String, Object> json(Entry entry) {
    return object(
        "subject", entry.subject(),
        "version", entry.version(),
        "id", entry.id(),
        "format", entry.schema().type());
  }

  @Command(
      name = "list",
      mixinStandardHelpOptions = true,
      description = "List the subjects with their latest versions.")
  static final class ListAll implements Callable<Integer> {
    @Mixin ClusterOptions cluster = new ClusterOptions();

    @Parameters(
        paramLabel = "PREFIX",
        arity = "0..1",
        description = "List only the subjects that start with this text, such as a topic's name.")
    String prefix = "";

    @Override
    public Integer call() {
      List<Entry> latest = cluster.connection().registry().subjects(prefix, false).toList();
      if (cluster.json() || latest.isEmpty()) {
        cluster
            .format()
            .print(
                object("subjects", latest.stream().map(SchemaCommand::json).toList()),
                "No subjects were found. Add one with " + DURE + " schema register TOPIC FILE");
      } else {
        TerminalOutput.standard()
            .table(
                List.of("SUBJECT", "VERSION", "ID", "FORMAT"),
                latest.stream().map(ListAll::cells).toList());
      }
      return 0;
    }

    private static List<Cell> cells(Entry entry) {
      return List.of(
          new Cell(entry.subject(), Style.NAME),
          Cell.of(entry.version()),
          Cell.of(entry.id()),
          Cell.of(entry.schema().type()));
    }
  }
}
