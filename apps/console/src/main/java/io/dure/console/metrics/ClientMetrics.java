package io.dure.console.metrics;

import io.dure.console.node.LocalNode;
import io.dure.model.ClientTotals;
import io.dure.text.PrintableText;
import java.util.Map;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;

/** The metrics of the table of clients, which bounds the number of their labels. */
record ClientMetrics(Series page, Map<String, ClientTotals> users) {
  static void add(Series page, LocalNode node) {
    var metrics = new ClientMetrics(page, node.totalsByUser());
    metrics.add(
        "dure_user_received_bytes", "Bytes of a user's requests", ClientTotals::receivedBytes);
    metrics.add(
        "dure_user_sent_bytes", "Bytes of the responses to a user", ClientTotals::sentBytes);
    metrics.add("dure_user_requests", "Requests of a user", ClientTotals::requests);
    metrics.add(
        "dure_user_errors",
        "Errors of a user's requests, partitions and logins, including retriable ones",
        ClientTotals::errors);
    metrics.add(
        "dure_user_failed_logins", "Failed SASL logins of a user", ClientTotals::failedLogins);
    var connections =
        page.labelled(
            "dure_software_connections",
            "Open connections by the clients' software and version",
            "software");
    byLabel(node.connectionsBySoftware(), it -> it)
        .forEach((label, n) -> connections.set(label, (double) n));
  }

  private void add(String name, String help, ToLongFunction<ClientTotals> value) {
    page.counters(name, help, "user", byLabel(users, value));
  }

  private static <T> Map<String, Long> byLabel(Map<String, T> byName, ToLongFunction<T> value) {
    return byName.entrySet().stream()
        .collect(
            Collectors.toMap(
                it -> it.getKey().isEmpty() ? "(other)" : PrintableText.escape(it.getKey()),
                it -> value.applyAsLong(it.getValue()),
                Long::sum));
  }
}
