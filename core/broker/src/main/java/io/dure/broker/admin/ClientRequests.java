package io.dure.broker.admin;

import static io.dure.broker.operation.Permission.group;
import static io.dure.broker.operation.Permission.topic;
import static io.dure.security.AclOperation.ALTER;
import static io.dure.security.AclOperation.DESCRIBE;

import io.dure.broker.operation.Operations;
import io.dure.broker.operation.Permission;
import io.dure.broker.request.Cluster;
import io.dure.broker.request.CompletionCounter;
import io.dure.broker.request.Denial;
import io.dure.broker.request.RequestContext;
import io.dure.metadata.Access;
import io.dure.metadata.BrokerImage;
import io.dure.metadata.team.TeamOwner;
import io.dure.rpc.AdminRequest.ListTopicProducers;
import io.dure.rpc.ClientAdminRequest.DisconnectClients;
import io.dure.rpc.ClientAdminRequest.ListClients;
import io.dure.rpc.ClientAdminRequest.Selection;
import io.dure.rpc.ClientStatus;
import io.dure.rpc.ClientStatus.Use;
import io.dure.rpc.PeerRequest.DisconnectLocalClients;
import io.dure.rpc.PeerRequest.ListLocalClients;
import io.dure.rpc.TopicProducer;
import io.dure.rpc.TypedRequest;
import io.dure.runtime.clients.ClientQueries;
import io.dure.runtime.peer.RequestHandlers;
import io.dure.security.ResourceType;
import io.dure.wire.WireError;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The admin requests for the table of clients.
 *
 * @param home an event loop
 * @param blocking reads the table and merges the responses
 */
public record ClientRequests(
    Cluster cluster, ClientQueries clients, Executor home, Executor blocking) {
  /** Below the time for which the doctor waits. */
  private static final long TIMEOUT_MS = 1_500;

  public void addTo(Operations table) {
    table
        .read(
            ListClients.class,
            Permission.cluster(DESCRIBE)
                .when("for clients outside the user's team, unless they read a topic that it owns")
                .and(topic(DESCRIBE))
                .and(group(DESCRIBE)),
            (query, context, done, rejected) ->
                query
                    .readersOf()
                    .flatMap(it -> Denial.of(context.access(), DESCRIBE, ResourceType.TOPIC, it))
                    .ifPresentOrElse(
                        rejected, () -> list(query, context, table.ownerOf(context), done)))
        .read(
            ListTopicProducers.class,
            Permission.cluster(DESCRIBE)
                .and(topic(DESCRIBE))
                .orOwner(
                    ListTopicProducers.class, (owner, it) -> owner.obstacleToObserve(it.topic())),
            this::forward)
        .change(
            DisconnectClients.class,
            Permission.cluster(ALTER).orOwner(DisconnectClients.class, ClientRequests::obstacle),
            (request, result, _) -> Optional.of(describe(request.selection(), result)),
            (request, context, done, _) -> disconnect(request, context, done));
  }

  private static Optional<String> obstacle(TeamOwner owner, DisconnectClients request) {
    return request
        .selection()
        .principal()
        .map(owner::obstacleToDisconnect)
        .orElse(Optional.of("An owner must select the clients of one member."));
  }

  /** Registers the handlers for requests from other nodes and from the console. */
  public void registerWith(RequestHandlers handlers) {
    register(
        handlers,
        ListLocalClients.class,
        it ->
            clients.list(
                it.query(),
                user -> it.principals().map(only -> only.contains(user)).orElse(true),
                cluster.image()));
    register(
        handlers,
        DisconnectLocalClients.class,
        it ->
            new DisconnectClients.Response(
                clients.disconnect(it.selection(), it.spared()), List.of()));
    register(handlers, ListTopicProducers.class, it -> producersOf(it.topic()));
    handlers.register(
        ListClients.class,
        (query, respond) ->
            home.execute(() ->
                list(
                    query,
                    Optional.empty(),
                    Access.ALL,
                    home,
                    it -> respond.accept(Optional.of(it)))));
  }

  private <R, Q extends TypedRequest<R>> void register(
      RequestHandlers handlers, Class<Q> type, Function<Q, R> handler) {
    handlers.register(
        type,
        (request, respond) ->
            blocking.execute(() -> respond.accept(Optional.of(handler.apply(request)))));
  }

  /** Returns the principals whose clients the sender may see, or empty for all. */
  private Optional<Set<String>> visibleUsers(RequestContext context) {
    return context.access().allowsQuietlyOnCluster(DESCRIBE)
        ? Optional.empty()
        : Optional.of(cluster.image().teams().teammatesOf(context.principal()));
  }

  /** An owner sees every reader of its topics, but nothing else about those of other teams. */
  private void list(
      ListClients query,
      RequestContext context,
      Optional<TeamOwner> owner,
      Consumer<ListClients.Response> done) {
    Optional<Set<String>> users = visibleUsers(context);
    boolean isOwnTopic =
        query
            .readersOf()
            .flatMap(topic -> owner.filter(it -> it.obstacleToObserve(topic).isEmpty()))
            .isPresent();
    if (users.isEmpty() || !isOwnTopic) {
      list(query, users, context.access(), context.loop(), done);
      return;
    }
    list(
        query,
        Optional.empty(),
        context.access(),
        context.loop(),
        all ->
            done.accept(
                new ListClients.Response(
                    all.clients().stream()
                        .map(it -> users.get().contains(it.key().principal()) ? it : it.onlyUses())
                        .toList(),
                    all.truncated(),
                    all.missingBrokers(),
                    false,
                    all.completeSinceMs())));
  }

  private void list(
      ListClients query,
      Optional<Set<String>> users,
      Access access,
      Executor loop,
      Consumer<ListClients.Response> done) {
    askAll(
        new ListLocalClients(query, users),
        loop,
        (parts, missing) -> {
          List<ClientStatus> all =
              ClientStatus.merge(parts.stream().flatMap(it -> it.clients().stream())).stream()
                  .filter(it -> query.readersOf().map(topic -> hasRead(it, topic)).orElse(true))
                  .toList();
          done.accept(
              new ListClients.Response(
                  all.stream()
                      .sorted(query.order().comparator())
                      .limit(ListClients.MAX_CLIENTS)
                      .map(it -> describable(it, access, query.readersOf().isPresent()))
                      .toList(),
                  all.size() > ListClients.MAX_CLIENTS
                      || parts.stream().anyMatch(it -> it.truncated()),
                  missing,
                  users
                      .filter(it -> query.selection().principal().filter(it::contains).isEmpty())
                      .isPresent(),
                  parts.stream()
                      .mapToLong(it -> it.completeSinceMs())
                      .max()
                      .orElse(cluster.wallMs())));
        });
  }

  private static boolean hasRead(ClientStatus client, String topic) {
    return client.uses().stream()
        .anyMatch(it -> it.kind() == Use.Kind.READ && it.name().equals(topic));
  }

  /**
   * @param marksGroups whether a hidden group stays as such, so that a reader does not seem to have
   *     none
   */
  private static ClientStatus describable(ClientStatus client, Access access, boolean marksGroups) {
    return client.with(
        client.failures().stream()
            .map(it ->
                access.allowsQuietly(DESCRIBE, ResourceType.TOPIC, it.topic())
                    ? it
                    : it.withoutTopic())
            .toList(),
        client.uses().stream()
            .flatMap(it ->
                isVisible(it, access)
                    ? Stream.of(it)
                    : Stream.of(it.hidden())
                        .filter(_ -> marksGroups && it.kind() == Use.Kind.GROUP))
            .toList());
  }

  private static boolean isVisible(Use use, Access access) {
    ResourceType type = use.kind() == Use.Kind.GROUP ? ResourceType.GROUP : ResourceType.TOPIC;
    return access.allowsQuietly(DESCRIBE, type, use.name());
  }

  private void disconnect(
      DisconnectClients request,
      RequestContext context,
      Consumer<DisconnectClients.Response> done) {
    askAll(
        new DisconnectLocalClients(
            request.selection(), context.clientHost() + ":" + context.clientPort()),
        context.loop(),
        (parts, missing) ->
            done.accept(
                new DisconnectClients.Response(
                    parts.stream().mapToInt(it -> it.connections()).sum(), missing)));
  }

  private static String describe(Selection selection, Optional<DisconnectClients.Response> result) {
    return "disconnected the clients"
        + selection.principal().map(it -> " of " + it).orElse("")
        + selection.clientId().map(it -> " with the ID " + it).orElse("")
        + selection.host().map(it -> " at " + it).orElse("")
        + result.map(it -> " (connections: " + it.connections() + ")").orElse("");
  }

  /** Passes the responses, and the nodes that sent none, to {@code done} on a blocking thread. */
  private <R> void askAll(
      TypedRequest<R> request, Executor loop, BiConsumer<List<R>, List<Integer>> done) {
    List<R> parts = new ArrayList<>();
    List<Integer> missing = new ArrayList<>();
    var pending =
        new CompletionCounter(
            () -> blocking.execute(() -> done.accept(parts, missing.stream().sorted().toList())));
    for (BrokerImage broker : cluster.image().brokers()) {
      Consumer<Optional<R>> onResponse =
          part -> {
            part.ifPresentOrElse(parts::add, () -> missing.add(broker.node().value()));
            pending.close();
          };
      pending.open();
      if (broker.live() || broker.node().equals(cluster.self())) {
        cluster
            .requests()
            .request(broker.node(), request, cluster.nowMs() + TIMEOUT_MS, loop, onResponse);
      } else {
        onResponse.accept(Optional.empty());
      }
    }
    pending.close();
  }

  private void forward(
      ListTopicProducers request,
      RequestContext context,
      Consumer<ListTopicProducers.Response> done,
      Consumer<Denial> rejected) {
    var timeout =
        new Denial(
            WireError.REQUEST_TIMED_OUT, "Broker " + request.node().value() + " did not respond.");
    Denial.of(context.access(), DESCRIBE, ResourceType.TOPIC, request.topic())
        .ifPresentOrElse(
            rejected,
            () ->
                cluster
                    .requests()
                    .request(
                        request.node(),
                        request,
                        cluster.nowMs() + TIMEOUT_MS,
                        context.loop(),
                        it -> it.ifPresentOrElse(done, () -> rejected.accept(timeout))));
  }

  private ListTopicProducers.Response producersOf(String name) {
    List<TopicProducer> all =
        cluster.image().topic(name).map(it -> clients.producersOf(it.id())).orElse(List.of());
    int max = ListTopicProducers.MAX_PRODUCERS;
    return new ListTopicProducers.Response(all.stream().limit(max).toList(), all.size() > max);
  }
}
