package io.dure.cli.clients;

import io.dure.cli.terminal.CommandException;
import io.dure.cli.terminal.Plural;
import io.dure.cli.terminal.TerminalOutput;
import io.dure.cli.terminal.TerminalOutput.Cell;
import io.dure.cli.terminal.TerminalOutput.Style;
import io.dure.rpc.ClientAdminRequest.ListClients;
import io.dure.rpc.ClientStatus;
import io.dure.rpc.ClientStatus.Count;
import io.dure.rpc.ClientStatus.Failure;
import io.dure.rpc.ClientStatus.Use;
import io.dure.text.Bytes;
import io.dure.text.Units;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Prints rows of the table of clients. {@link TerminalOutput} escapes their names. */
public final class ClientView {
  private ClientView() {}

  static void list(TerminalOutput out, List<ClientStatus> clients) {
    out.table(
        List.of(
            "USER",
            "CLIENT ID",
            "SOFTWARE",
            "ADDRESS",
            "CONNS",
            "IN/S",
            "OUT/S",
            "REQUESTS/S",
            "ERRORS/S"),
        clients.stream()
            .map(it ->
                row(
                    it.key(),
                    it.connections(),
                    byteRate(it.receivedBytes()),
                    byteRate(it.sentBytes()),
                    rate(it.requests()),
                    errors(it)))
            .toList());
  }

  /** Also names a failure that has just ended, so that a client that gave up is found. */
  private static String errors(ClientStatus client) {
    return client.failures().stream()
        .filter(it ->
            it.count().perSecond() > 0
                || (!it.isRoutine() && client.lastSeenMs() - it.lastMs() < Failure.QUIET_MS))
        .findFirst()
        .map(it -> rate(client.errors()) + " " + it.error())
        .or(() ->
            client.uses().stream()
                .filter(it -> it.invalid().isPresent())
                .findFirst()
                .map(it -> "invalid records in " + it.name()))
        .orElse(client.errors().perSecond() > 0 ? rate(client.errors()) : "-");
  }

  static void describe(TerminalOutput out, ClientStatus client) {
    out.line(
        out.style(
            Style.BOLD,
            "user %s, client ID %s, software %s, address %s"
                .formatted(names(client.key()).toArray())));
    out.line(
        "connections   %d open, %d in total; last seen %s"
            .formatted(
                client.connections(), client.newConnections().total(), time(client.lastSeenMs())));
    out.line("received      " + traffic(client.receivedBytes()));
    out.line("sent          " + traffic(client.sentBytes()));
    out.line(
        "requests      %d, %s/s%s"
            .formatted(
                client.requests().total(),
                rate(client.requests()),
                client.requestsByKind().entrySet().stream()
                    .map(it -> "; " + it.getKey() + " " + it.getValue())
                    .collect(Collectors.joining())));
    out.line("throttled     " + Units.formatDuration(client.throttledMs().total()));
    out.line("producer IDs  " + client.producerIds().total());
    out.line(
        "errors        %d, including %s"
            .formatted(
                client.errors().total(),
                Plural.count(client.failedLogins().total(), "failed login")));
    table(
        out,
        List.of(
            "USE", "NAME", "BYTES", "BYTES/S", "RECORDS", "MEAN BATCH", "REJECTED", "LAST SUCCESS"),
        client.uses().stream().map(ClientView::use));
    table(
        out,
        List.of("TOPIC", "INVALID RECORDS", "LAST", "LAST REASON"),
        client.uses().stream()
            .flatMap(use ->
                use.invalid().stream()
                    .map(it ->
                        cells(
                            Stream.of(use.name(), it.records(), time(it.lastMs()), it.reason())))));
    table(
        out,
        List.of("ERROR", "COUNT", "LAST REQUEST", "TOPIC", "LAST"),
        client.failures().stream()
            .map(it ->
                cells(
                    Stream.of(
                        it.error(),
                        it.count().total(),
                        it.api(),
                        orDash(it.topic()),
                        time(it.lastMs())))));
    out.blank();
  }

  private static void table(TerminalOutput out, List<String> headings, Stream<List<Cell>> rows) {
    List<List<Cell>> all = rows.toList();
    if (!all.isEmpty()) {
      out.blank();
      out.table(headings, all);
    }
  }

  private static List<Cell> use(Use use) {
    boolean isGroup = use.kind() == Use.Kind.GROUP;
    return cells(
        Stream.of(
            use.kind().name().toLowerCase(Locale.ROOT),
            use.name(),
            isGroup ? "-" : Bytes.text(use.bytes().total()),
            isGroup ? "-" : byteRate(use.bytes()),
            use.kind() == Use.Kind.WRITE ? use.records().total() : "-",
            use.batches() == 0 ? "-" : Bytes.text(use.bytes().total() / use.batches()),
            use.rejected() == 0 ? "-" : use.rejected() + " " + use.lastError(),
            time(use.lastMs())));
  }

  /** Returns the user, client ID, software and address, followed by the values. */
  public static List<Cell> row(ClientStatus.Key key, Object... values) {
    return cells(Stream.concat(names(key), Stream.of(values)));
  }

  private static Stream<String> names(ClientStatus.Key key) {
    return Stream.of(
            key.user(), key.isOther() ? "(other)" : key.clientId(), key.software(), key.host())
        .map(ClientView::orDash);
  }

  private static List<Cell> cells(Stream<?> values) {
    return values.map(Cell::of).toList();
  }

  private static String orDash(String text) {
    return text.isEmpty() ? "-" : text;
  }

  private static String traffic(Count bytes) {
    return Bytes.text(bytes.total()) + ", " + byteRate(bytes) + "/s";
  }

  public static String byteRate(Count bytes) {
    return Bytes.text(Math.round(bytes.perSecond()));
  }

  private static String rate(Count count) {
    return String.format(
        Locale.ROOT, count.perSecond() < 9.95 ? "%.1f" : "%.0f", count.perSecond());
  }

  public static String time(long ms) {
    return ms == 0 ? "-" : Instant.ofEpochMilli(ms).truncatedTo(ChronoUnit.SECONDS).toString();
  }

  /** Says what a response omits, and fails if a broker is missing. */
  public static void reportGaps(ListClients.Response found, String remedy) {
    if (found.restricted()) {
      TerminalOutput.standardError()
          .line("other users' clients are not shown without Describe on the cluster");
    }
    if (found.truncated()) {
      TerminalOutput.standardError().line("some clients are omitted or incomplete; " + remedy);
    }
    requireAll(found.missingBrokers(), "the clients of %s are missing");
  }

  static void requireAll(List<Integer> missingBrokers, String consequence) {
    if (!missingBrokers.isEmpty()) {
      throw new CommandException(
          consequence.replace("%s", Plural.list("broker", missingBrokers)) + ": no response");
    }
  }
}
