package io.dure.cli.files;

import io.dure.admin.Grant;
import io.dure.cli.client.FailureText;
import io.dure.cli.terminal.Plural;
import io.dure.config.ShareGroupKeys;
import io.dure.rpc.ClientAdminRequest.ListClients;
import io.dure.rpc.ClientAdminRequest.Order;
import io.dure.rpc.ClientAdminRequest.Scope;
import io.dure.rpc.ClientAdminRequest.Selection;
import io.dure.rpc.ClientStatus;
import io.dure.security.Acl;
import io.dure.security.AclOperation;
import io.dure.security.Author;
import io.dure.security.ResourceType;
import io.dure.text.Units;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import org.apache.kafka.common.KafkaException;

/**
 * What the brokers know about the clients of a user.
 *
 * @param connections a sentence for each client that has connected recently
 * @param gap the reason why uses may be missing
 * @param durationMs the time that the observation covers
 */
record ObservedClients(
    List<Use> uses, List<String> connections, Optional<String> gap, long durationMs) {
  /** Includes a daily job. */
  private static final long IN_USE_MS = TimeUnit.HOURS.toMillis(25);

  /** Brokers forget their clients at a restart, and a shorter observation proves nothing. */
  private static final long MIN_OBSERVED_MS = ListClients.ACTIVE_MS;

  /** An operation that a client or a queue performs. */
  record Use(
      String principal,
      String host,
      AclOperation operation,
      ResourceType type,
      String name,
      String text) {}

  static ObservedClients read(ClusterState state, String principal, List<Use> ofQueues) {
    boolean isEveryone = principal.equals(Acl.EVERYONE);
    var request =
        new ListClients(
            isEveryone ? Selection.ALL : Selection.ofUser(principal),
            Scope.ALL,
            Optional.empty(),
            true,
            Order.RECENT);
    List<Use> own =
        ofQueues.stream().filter(it -> isEveryone || it.principal().equals(principal)).toList();
    try {
      return of(
          state.cluster.connection().dureAdmin().call(request), own, System.currentTimeMillis());
    } catch (ExecutionException | InterruptedException | KafkaException e) {
      return new ObservedClients(
          own,
          List.of(),
          Optional.of("the clients cannot be listed: " + FailureText.message(e)),
          0);
    }
  }

  static ObservedClients of(ListClients.Response response, List<Use> ofQueues, long nowMs) {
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

  /** A broker writes dead letters with the permissions of their author, which needs no client. */
  static List<Use> deadLetterWrites(ClusterState state)
      throws ExecutionException, InterruptedException {
    var uses = new ArrayList<Use>();
    state
        .queues(state.queueNames())
        .found()
        .forEach((name, queue) ->
            ShareGroupKeys.DEAD_LETTER_AUTHOR
                .in(queue.settings())
                .flatMap(Author::parse)
                .ifPresent(author -> {
                  String text = "queue %s writes its dead letters as this user".formatted(name);
                  BiConsumer<AclOperation, String> add =
                      (operation, topic) ->
                          uses.add(
                              new Use(
                                  author.principal(),
                                  author.host(),
                                  operation,
                                  ResourceType.TOPIC,
                                  topic,
                                  text));
                  add.accept(
                      AclOperation.WRITE, ShareGroupKeys.DEAD_LETTER_TOPIC.get(queue.settings()));
                  queue.lags().keySet().forEach(it -> add.accept(AclOperation.READ, it));
                }));
    return uses;
  }
}
