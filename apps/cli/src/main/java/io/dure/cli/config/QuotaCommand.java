package io.dure.cli.config;

import static io.dure.text.Json.object;
import static io.dure.text.ProgramName.DURE;

import io.dure.cli.client.ClusterOptions;
import io.dure.cli.terminal.CommandException;
import io.dure.cli.terminal.TerminalOutput;
import io.dure.cli.terminal.TerminalOutput.Cell;
import io.dure.cli.terminal.TerminalOutput.Style;
import io.dure.text.Json;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.quota.ClientQuotaFilter;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code dure quota}: shows and changes client quotas. */
@Command(
    name = "quota",
    mixinStandardHelpOptions = true,
    description = "Manage quotas for users, client IDs, and IP addresses.",
    subcommands = {QuotaCommand.ListAll.class, QuotaCommand.Set.class, QuotaCommand.Remove.class},
    synopsisSubcommandLabel = "(list | set | remove)")
public final class QuotaCommand {
  private QuotaCommand() {}

  private static Map<ClientQuotaEntity, Map<String, Double>> read(Admin admin)
      throws ExecutionException, InterruptedException {
    Map<ClientQuotaEntity, Map<String, Double>> sorted =
        new TreeMap<>(Comparator.comparing(QuotaTarget::describe));
    sorted.putAll(admin.describeClientQuotas(ClientQuotaFilter.all()).entities().get());
    return sorted;
  }

  @Command(
      name = "list",
      mixinStandardHelpOptions = true,
      description = "List all quotas. Quotas apply per broker.")
  static final class ListAll implements Callable<Integer> {
    @Mixin ClusterOptions cluster = new ClusterOptions();

    @Override
    public Integer call() throws Exception {
      TerminalOutput output = TerminalOutput.standard();
      try (Admin admin = cluster.connection().admin()) {
        Map<ClientQuotaEntity, Map<String, Double>> quotas = read(admin);
        if (cluster.json()) {
          List<Object> all = new ArrayList<>();
          quotas.forEach(
              (entity, values) -> all.add(object("for", named(entity), "limits", values)));
          output.line(Json.write(all));
        } else if (quotas.isEmpty()) {
          output.line("no quotas; set one with " + DURE + " quota set --user USER --produce 10MB");
        } else {
          List<List<Cell>> rows = new ArrayList<>();
          quotas.forEach((entity, values) -> {
            String words = QuotaTarget.describe(entity);
            for (Map.Entry<String, Double> each : new TreeMap<>(values).entrySet()) {
              rows.add(
                  List.of(
                      new Cell(words, Style.NAME),
                      Cell.of(QuotaKind.describe(each.getKey(), each.getValue()))));
            }
          });
          output.table(List.of("ENTITY", "LIMIT PER BROKER"), rows);
        }
        return 0;
      }
    }
  }

  /** Returns the entity's names by type. A null name denotes the default entity. */
  private static Map<String, Object> named(ClientQuotaEntity entity) {
    Map<String, Object> names = new TreeMap<>();
    entity.entries().forEach((type, name) -> names.put(type, Optional.ofNullable(name)));
    return names;
  }

  @Command(
      name = "set",
      mixinStandardHelpOptions = true,
      description = "Set a per-broker quota for a user, client ID, or IP address.")
  static final class Set implements Callable<Integer> {
    private static final String BYTE_RATE_HELP = "Bytes per second, such as 500KB or 10MB.";

    @Mixin ClusterOptions cluster = new ClusterOptions();
    @Mixin QuotaTarget target = new QuotaTarget();

    @Option(names = "--produce", paramLabel = "SIZE", description = BYTE_RATE_HELP)
    Optional<String> produce = Optional.empty();

    @Option(names = "--consume", paramLabel = "SIZE", description = BYTE_RATE_HELP)
    Optional<String> consume = Optional.empty();

    @Option(
        names = "--partitions",
        paramLabel = "N",
        description = "Partitions created or deleted per second.")
    Optional<String> partitions = Optional.empty();

    @Option(
        names = "--request-time",
        paramLabel = "PERCENT",
        description = "Request processing time, as a percentage of one event loop.")
    Optional<String> requestTime = Optional.empty();

    @Option(
        names = "--connections",
        paramLabel = "N",
        description = "New connections per second from an IP address.")
    Optional<String> connections = Optional.empty();

    @Override
    public Integer call() throws Exception {
      ClientQuotaEntity entity = target.entity();
      Map<QuotaKind, Double> limits = limits();
      if (limits.isEmpty()) {
        throw new CommandException(
            "specify at least one limit, such as --produce 10MB or --consume 10MB");
      }
      if (target.ip.isPresent() != limits.containsKey(QuotaKind.CONNECTIONS)
          || (target.ip.isPresent() && limits.size() > 1)) {
        throw new CommandException(
            "--connections and --ip must be used together, and cannot be combined with other"
                + " limits");
      }
      List<ClientQuotaAlteration.Op> changes = new ArrayList<>();
      Map<String, Object> values = new TreeMap<>();
      List<String> lines = new ArrayList<>();
      limits.forEach((kind, value) -> {
        changes.add(new ClientQuotaAlteration.Op(kind.key(), value));
        values.put(kind.key(), value);
        lines.add(
            "%s may %s on each broker"
                .formatted(QuotaTarget.describe(entity), kind.describe(value)));
      });
      try (Admin admin = cluster.connection().majorityAdmin()) {
        alter(admin, entity, changes);
      }
      cluster
          .format()
          .print(
              object("for", named(entity), "set", values),
              String.join(System.lineSeparator(), lines));
      return 0;
    }

    private Map<QuotaKind, Double> limits() {
      Map<QuotaKind, Double> limits = new EnumMap<>(QuotaKind.class);
      Map.of(
              QuotaKind.PRODUCE, produce,
              QuotaKind.CONSUME, consume,
              QuotaKind.PARTITIONS, partitions,
              QuotaKind.REQUEST_TIME, requestTime,
              QuotaKind.CONNECTIONS, connections)
          .forEach((kind, text) -> text.ifPresent(given -> limits.put(kind, kind.parse(given))));
      return limits;
    }
  }

  @Command(
      name = "remove",
      mixinStandardHelpOptions = true,
      description =
          "Remove all quotas that are set for exactly this user, client ID, or IP address.")
  static final class Remove implements Callable<Integer> {
    @Mixin ClusterOptions cluster = new ClusterOptions();
    @Mixin QuotaTarget target = new QuotaTarget();

    @Override
    public Integer call() throws Exception {
      ClientQuotaEntity entity = target.entity();
      try (Admin admin = cluster.connection().majorityAdmin()) {
        Map<String, Double> values = read(admin).getOrDefault(entity, Map.of());
        if (values.isEmpty()) {
          throw new CommandException(
              ("no quota is set for %s; " + DURE + " quota list shows all quotas")
                  .formatted(QuotaTarget.describe(entity)));
        }
        alter(
            admin,
            entity,
            values.keySet().stream().map(key -> new ClientQuotaAlteration.Op(key, null)).toList());
        cluster
            .format()
            .print(
                object("for", named(entity), "removed", values),
                "removed the quotas for " + QuotaTarget.describe(entity));
      }
      return 0;
    }
  }

  private static void alter(
      Admin admin, ClientQuotaEntity entity, List<ClientQuotaAlteration.Op> changes)
      throws ExecutionException, InterruptedException {
    try {
      admin.alterClientQuotas(List.of(new ClientQuotaAlteration(entity, changes))).all().get();
    } catch (ExecutionException failure) {
      if (failure.getCause() instanceof InvalidRequestException) {
        throw new CommandException(
            failure.getCause().getMessage() + System.lineSeparator() + "No changes were made.");
      }
      throw failure;
    }
  }
}
