package io.dure.cli.topic;

import io.dure.cli.client.ClusterOptions;
import io.dure.cli.clients.ClientView;
import io.dure.cli.terminal.TerminalOutput;
import io.dure.cli.terminal.TerminalOutput.Cell;
import io.dure.rpc.ClientAdminRequest.ListClients;
import io.dure.rpc.ClientAdminRequest.Order;
import io.dure.rpc.ClientAdminRequest.Scope;
import io.dure.rpc.ClientAdminRequest.Selection;
import io.dure.rpc.ClientStatus;
import io.dure.rpc.ClientStatus.Use;
import io.dure.text.Bytes;
import io.dure.text.Json;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.apache.kafka.clients.admin.Admin;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code dure topic consumers}: lists the clients that read a topic, with or without a group. */
@Command(
    name = "consumers",
    mixinStandardHelpOptions = true,
    description = "List the clients that read a topic, with their groups and rates.")
final class TopicConsumersCommand implements Callable<Integer> {
  private static final int MAX_SHOWN_GROUPS = 3;

  @Mixin ClusterOptions cluster = new ClusterOptions();

  @Parameters(paramLabel = "NAME", description = "The topic.")
  String topic = "";

  /**
   * @param groups all groups of the client, most recently used first
   */
  private record Reader(
      ClientStatus.Key key, List<String> groups, ClientStatus.Count bytes, long lastReadMs) {
    static Reader of(ClientStatus client) {
      Use read =
          client.uses().stream().filter(it -> it.kind() == Use.Kind.READ).findAny().orElseThrow();
      List<String> groups =
          client.uses().stream()
              .filter(it -> it.kind() == Use.Kind.GROUP)
              .sorted(Comparator.comparingLong(Use::lastMs).reversed())
              .map(Use::name)
              .toList();
      return new Reader(client.key(), groups, read.bytes(), read.lastMs());
    }

    List<Cell> cells() {
      int shown = Math.min(groups.size(), MAX_SHOWN_GROUPS);
      return ClientView.row(
          key,
          groups.isEmpty()
              ? "-"
              : String.join(", ", groups.subList(0, shown)) + (shown < groups.size() ? ", …" : ""),
          Bytes.text(bytes.total()),
          ClientView.byteRate(bytes),
          ClientView.time(lastReadMs));
    }
  }

  @Override
  public Integer call() throws Exception {
    try (Admin admin = cluster.connection().admin()) {
      TopicProducersCommand.requireTopic(admin, topic);
    }
    var query = new ListClients(Selection.ALL, Scope.ALL, Optional.of(topic), true, Order.OUT);
    ListClients.Response found = cluster.connection().dureAdmin().call(query);
    List<Reader> readers =
        found.clients().stream()
            .map(Reader::of)
            .sorted(
                Comparator.<Reader>comparingDouble(it -> it.bytes().perSecond())
                    .thenComparingLong(Reader::lastReadMs)
                    .reversed())
            .toList();
    if (cluster.json() || readers.isEmpty()) {
      cluster
          .format()
          .print(
              Json.object(
                  "topic", topic,
                  "consumers", readers,
                  "truncated", found.truncated(),
                  "missingBrokers", found.missingBrokers(),
                  "restricted", found.restricted(),
                  "completeSinceMs", found.completeSinceMs()),
              "no reads of %s are known since %s"
                  .formatted(topic, ClientView.time(found.completeSinceMs())));
    } else {
      TerminalOutput.standard()
          .table(
              List.of(
                  "USER",
                  "CLIENT ID",
                  "SOFTWARE",
                  "ADDRESS",
                  "GROUPS",
                  "BYTES",
                  "BYTES/S",
                  "LAST READ"),
              readers.stream().map(Reader::cells).toList());
    }
    ClientView.reportGaps(found, "the busiest are shown");
    return 0;
  }
}
