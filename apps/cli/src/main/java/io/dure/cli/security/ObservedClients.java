package io.dure.cli.security;

import io.dure.admin.Grant;
import io.dure.cli.client.ClusterOptions;
import io.dure.cli.client.FailureText;
import io.dure.cli.terminal.Plural;
import io.dure.rpc.ClientAdminRequest.ListClients;
import io.dure.rpc.ClientAdminRequest.Order;
import io.dure.rpc.ClientAdminRequest.Scope;
import io.dure.rpc.ClientAdminRequest.Selection;
import io.dure.rpc.ClientStatus;
import io.dure.security.Acl;
import io.dure.security.AclOperation;
import io.dure.security.ResourceType;
import io.dure.text.Units;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.KafkaException;

/**
 * What the brokers know about the clients of a user.
 *
 * @param connections a sentence for each client that has connected recently
 * @param gap the reason why uses may be missing
 * @param durationMs the time that the observation covers
 */
public record ObservedClients(
    List<Use> uses, List<String> connections, Optional<String> gap, long durationMs) {
  /** Includes a daily job. */
  private static final long IN_USE_MS = TimeUnit.HOURS.toMillis(25);

  /** Brokers forget their clients at a restart, and a shorter observation proves nothing. */
  private static final long MIN_OBSERVED_MS = ListClients.ACTIVE_MS;

  /** An operation that a client or a queue performs. */
  public record Use(
      String principal,
      String host,
      AclOperation operation,
      ResourceType type,
      String name,
      String text) {}

  public static ObservedClients read(
      ClusterOptions cluster, String principal, DeadLetterAuthors queues, int timeoutMs) {
    boolean isEveryone = principal.equals(Acl.EVERYONE);
    var request =
        new ListClients(
            isEveryone ? Selection.ALL : Selection.ofUser(principal),
            Scope.ALL,
            Optional.empty(),
            true,
            Order.RECENT);
    List<Use> own =
        queues.uses().stream()
            .filter(it -> isEveryone || it.principal().equals(principal))
            .toList();
    try {
      ObservedClients it =
          of(
              cluster.connection().dureAdmin().call(request, timeoutMs),
              own,
              System.currentTimeMillis());
      return new ObservedClients(it.uses, it.connections, queues.gap().or(it::gap), it.durationMs);
    } catch (ExecutionException | InterruptedException | KafkaException e) {
      return new ObservedClients(
          own,
          List.of(),
          Optional.of("the clients cannot be listed: " + FailureText.message(e)),
          0);
    }
  }

  public static ObservedClients of(ListClients.Response response, List<Use> ofQueues, long nowMs) {
    var uses = new ArrayList<>(ofQueues);
    var connections = new ArrayList<>(ofQueues.stream().map(Use::text).toList());
    for (ClientStatus client : response.clients()) {
      String id = client.key().clientId();
      String who = (id.isEmpty() ? "a client" : "client " + id) + " at " + client.key().host();
      if (client.connections() > 0) {
        connections.add(who + " is connected");
      } else if (nowMs - client.lastSeenMs() < IN_USE_MS
          && client.newConnections().total() + client.requests().total() > 0) {
        connections.add(
            "%s was connected %s ago"
                .formatted(who, Units.formatDuration(nowMs - client.lastSeenMs())));
      }
      for (ClientStatus.Use it : client.uses()) {
        Grant.Use use = Grant.Use.valueOf(it.kind().name());
        String verb =
            use == Grant.Use.READ ? "read" : use == Grant.Use.WRITE ? "wrote to" : "used group";
        String text =
            "%s %s %s %s ago"
                .formatted(who, verb, it.name(), Units.formatDuration(nowMs - it.lastMs()));
        if (nowMs - it.lastMs() < IN_USE_MS) {
          uses.add(
              new Use(
                  client.key().principal(),
                  client.key().host(),
                  use.operation,
                  use.type,
                  it.name(),
                  text));
        }
      }
    }
    long durationMs = Math.min(IN_USE_MS, nowMs - response.completeSinceMs());
    String gap = null;
    if (!response.missingBrokers().isEmpty()) {
      gap = "no list of clients from " + Plural.list("broker", response.missingBrokers());
    } else if (response.truncated() || response.restricted()) {
      gap = "the list of clients is incomplete";
    } else if (durationMs < MIN_OBSERVED_MS) {
      gap = "the brokers know only the clients of the last " + Units.formatDuration(durationMs);
    }
    return new ObservedClients(uses, connections, Optional.ofNullable(gap), durationMs);
  }
}
