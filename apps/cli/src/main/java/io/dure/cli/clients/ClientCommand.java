package io.dure.cli.clients;

import static io.dure.text.Json.object;

import io.dure.admin.TeamClient;
import io.dure.cli.client.AclSyntax;
import io.dure.cli.client.ClusterOptions;
import io.dure.cli.client.FullTeam;
import io.dure.cli.client.GroupExplanation;
import io.dure.cli.client.RequiredAccess;
import io.dure.cli.terminal.CommandException;
import io.dure.cli.terminal.Plural;
import io.dure.cli.terminal.TerminalOutput;
import io.dure.rpc.ClientAdminRequest.DisconnectClients;
import io.dure.rpc.ClientAdminRequest.ListClients;
import io.dure.rpc.ClientAdminRequest.Order;
import io.dure.rpc.ClientAdminRequest.Scope;
import io.dure.rpc.ClientAdminRequest.Selection;
import io.dure.rpc.ClientStatus;
import java.net.InetAddress;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code dure client}: shows the clients of all brokers, and closes their connections. */
@Command(
    name = "client",
    mixinStandardHelpOptions = true,
    description = "List, describe, and disconnect clients.",
    subcommands = {
      ClientCommand.ListCommand.class,
      ClientCommand.Describe.class,
      ClientCommand.Disconnect.class
    },
    synopsisSubcommandLabel = "COMMAND")
public final class ClientCommand {
  private ClientCommand() {}

  static final class SelectionOptions {
    @Option(names = "--user", paramLabel = "USER", description = "Only the clients of this user.")
    Optional<String> user = Optional.empty();

    @Option(
        names = "--client-id",
        paramLabel = "ID",
        description = "Only the clients with this ID.")
    Optional<String> clientId = Optional.empty();

    @Option(
        names = "--address",
        paramLabel = "IP",
        description = "Only the clients at this IP address.")
    Optional<String> address = Optional.empty();

    Selection optional() {
      return new Selection(
          user.map(AclSyntax::principal), clientId, address.map(SelectionOptions::host));
    }

    Selection required() {
      if (optional().equals(Selection.ALL)) {
        throw new CommandException("select the clients with --user, --client-id or --address");
      }
      return optional();
    }

    private static String host(String text) {
      try {
        return InetAddress.ofLiteral(text).getHostAddress();
      } catch (IllegalArgumentException _) {
        throw new CommandException("--address requires an IP address without a port, not " + text);
      }
    }
  }

  /** What {@code list} and {@code describe} share. */
  abstract static class Listing implements Callable<Integer> {
    @Mixin ClusterOptions cluster = new ClusterOptions();
    @Mixin SelectionOptions selection = new SelectionOptions();

    @Option(
        names = "--all",
        description = "Include the clients that disconnected over ten minutes ago.")
    boolean all;

    @Option(
        names = "--sort",
        paramLabel = "KEY",
        description =
            "Sort by traffic (default), in, out, requests, errors, connections or recent.")
    Order order = Order.TRAFFIC;

    @Option(
        names = "--limit",
        paramLabel = "N",
        description = "Number of clients, up to 1000 (default: 100).")
    int limit = 100;

    ListClients.Response ask(Selection selected, boolean withUses) throws Exception {
      if (limit < 1 || limit > ListClients.MAX_CLIENTS) {
        throw new CommandException("--limit must be between 1 and " + ListClients.MAX_CLIENTS);
      }
      var query =
          new ListClients(
              selected, all ? Scope.ALL : Scope.ACTIVE, Optional.empty(), withUses, order);
      ListClients.Response found = cluster.connection().dureAdmin().call(query);
      return new ListClients.Response(
          found.clients().stream().limit(limit).toList(),
          found.truncated() || found.clients().size() > limit,
          found.missingBrokers(),
          found.restricted(),
          found.completeSinceMs());
    }

    String none() {
      return all
          ? "no matching clients"
          : "no matching clients in the last ten minutes; --all includes earlier ones";
    }
  }

  @Command(
      name = "list",
      mixinStandardHelpOptions = true,
      description = "List the clients with their traffic and errors.")
  static final class ListCommand extends Listing {
    @Override
    public Integer call() throws Exception {
      ListClients.Response found = ask(selection.optional(), false);
      if (cluster.json() || found.clients().isEmpty()) {
        cluster.format().print(found, none());
      } else {
        ClientView.list(TerminalOutput.standard(), found.clients());
      }
      ClientView.reportGaps(found, "raise --limit, or add --user, --client-id or --address");
      return 0;
    }
  }

  @Command(
      name = "describe",
      mixinStandardHelpOptions = true,
      description = "Show the topics, groups, requests, throttling and errors of clients.")
  static final class Describe extends Listing {
    @Override
    public Integer call() throws Exception {
      ListClients.Response found = ask(selection.required(), true);
      if (cluster.json()) {
        cluster.format().print(found, "");
      } else {
        for (ClientStatus client : found.clients()) {
          ClientView.describe(TerminalOutput.standard(), client);
        }
        limits(found.clients()).forEach(TerminalOutput.standard()::line);
      }
      ClientView.reportGaps(found, "raise --limit, or narrow the selection");
      if (found.clients().isEmpty()) {
        throw new CommandException(none());
      }
      return 0;
    }

    /**
     * Names the quotas that delay these clients, and the storage limits that reject their writes.
     */
    private Set<String> limits(List<ClientStatus> clients)
        throws ExecutionException, InterruptedException {
      Set<String> lines = new LinkedHashSet<>();
      List<ClientStatus.Key> delayed =
          clients.stream()
              .filter(it -> it.throttledMs().total() > 0)
              .map(ClientStatus::key)
              .toList();
      if (!delayed.isEmpty()) {
        Map<String, String> teams = new HashMap<>();
        new TeamClient(cluster.connection().dureAdmin()::call)
            .list()
            .forEach(team -> team.members().forEach(it -> teams.put(it.principal(), it.team())));
        GroupExplanation.quotas(cluster).stream()
            .filter(quota ->
                delayed.stream()
                    .anyMatch(it ->
                        quota.delays(it.user(), Optional.ofNullable(teams.get(it.principal())))))
            .forEach(it -> lines.add(GroupExplanation.line(it)));
      }
      for (String topic :
          clients.stream()
              .flatMap(it -> it.failures().stream())
              .filter(it -> it.error().equals("KAFKA_STORAGE_ERROR"))
              .map(ClientStatus.Failure::topic)
              .distinct()
              .toList()) {
        FullTeam.explain(cluster, topic).ifPresent(it -> it.lines().forEach(lines::add));
      }
      return lines;
    }
  }

  @Command(
      name = "disconnect",
      mixinStandardHelpOptions = true,
      description = "Close the connections of clients, which must then log in again.")
  static final class Disconnect implements Callable<Integer>, RequiredAccess.Known {
    @Mixin ClusterOptions cluster = new ClusterOptions();
    @Mixin SelectionOptions selection = new SelectionOptions();

    @Override
    public RequiredAccess requiredAccess() {
      return new RequiredAccess(cluster, List.of("alter cluster"));
    }

    @Override
    public Integer call() throws Exception {
      var request = new DisconnectClients(selection.required());
      DisconnectClients.Response result = cluster.connection().dureAdmin().call(request);
      cluster
          .format()
          .print(
              object(
                  "connections", result.connections(), "missingBrokers", result.missingBrokers()),
              "closed " + Plural.count(result.connections(), "connection"));
      ClientView.requireAll(result.missingBrokers(), "connections to %s may still be open");
      return 0;
    }
  }
}
