package io.dure.cli.cluster;

import static io.dure.text.ProgramName.DURE;

import io.dure.cli.client.ClusterOptions;
import io.dure.cli.client.RequiredAccess;
import io.dure.cli.terminal.CommandException;
import io.dure.cli.terminal.TerminalOutput;
import io.dure.cli.terminal.TerminalOutput.Cell;
import io.dure.cli.terminal.TerminalOutput.Style;
import io.dure.text.Json;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.common.config.ConfigResource;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code dure broker log-level}: shows and changes what a broker logs, until it restarts. */
@Command(
    name = "log-level",
    mixinStandardHelpOptions = true,
    description = "Show or change the log levels of a broker, until it restarts.")
final class LogLevelCommand implements Callable<Integer>, RequiredAccess.Known {
  @Mixin ClusterOptions cluster = new ClusterOptions();

  @Parameters(index = "0", paramLabel = "N", description = "Broker ID.")
  int broker;

  @Parameters(
      index = "1..*",
      paramLabel = "LOGGER=LEVEL",
      description = "Loggers with their new levels, such as io.dure=debug.")
  Map<String, String> changes = new LinkedHashMap<>();

  @Override
  public RequiredAccess requiredAccess() {
    return new RequiredAccess(
        cluster, List.of(changes.isEmpty() ? "describe-configs cluster" : "alter-configs cluster"));
  }

  @Override
  public Integer call() throws Exception {
    var resource = new ConfigResource(ConfigResource.Type.BROKER_LOGGER, String.valueOf(broker));
    try (Admin admin = cluster.connection().admin()) {
      if (admin.describeCluster().nodes().get().stream().noneMatch(it -> it.id() == broker)) {
        throw new CommandException(
            "broker %d is not running; see: %s broker list".formatted(broker, DURE));
      }
      Map<String, String> levels = new TreeMap<>();
      if (changes.isEmpty()) {
        admin
            .describeConfigs(List.of(resource))
            .all()
            .get()
            .values()
            .forEach(all -> all.entries().forEach(it -> levels.put(it.name(), it.value())));
      } else {
        changes.forEach((logger, level) -> levels.put(logger, level.toUpperCase(Locale.ROOT)));
        List<AlterConfigOp> operations =
            levels.entrySet().stream()
                .map(it -> new ConfigEntry(it.getKey(), it.getValue()))
                .map(it -> new AlterConfigOp(it, AlterConfigOp.OpType.SET))
                .toList();
        admin.incrementalAlterConfigs(Map.of(resource, operations)).all().get();
      }
      print(levels);
      return 0;
    }
  }

  private void print(Map<String, String> levels) {
    TerminalOutput output = TerminalOutput.standard();
    if (cluster.json()) {
      output.line(Json.write(levels));
    } else {
      output.table(
          List.of("LOGGER", "LEVEL"),
          levels.entrySet().stream()
              .map(it -> List.of(new Cell(it.getKey(), Style.NAME), Cell.of(it.getValue())))
              .toList());
    }
  }
}
