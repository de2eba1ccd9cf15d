package io.dure.broker.operation;

import io.dure.base.Check;
import io.dure.broker.audit.AuditTrail;
import io.dure.broker.audit.Changes;
import io.dure.broker.audit.Entries;
import io.dure.broker.operation.Operation.Effect;
import io.dure.broker.request.Cluster;
import io.dure.broker.request.Denial;
import io.dure.broker.request.Handler;
import io.dure.broker.request.RequestContext;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.team.TeamOwner;
import io.dure.rpc.AdminRequest;
import io.dure.rpc.CollectDiagnostics;
import io.dure.security.AclOperation;
import io.dure.security.Authorizer;
import io.dure.text.PrintableText;
import io.dure.wire.ErrorResponses;
import io.dure.wire.WireError;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;

/**
 * The table of all operations: the Kafka APIs and the admin requests. A handler can be added only
 * with its permission and its effect, and a change only with its audit entries. The table returns
 * handlers that check the permissions on the cluster and write the audit log, so these guarantees
 * hold for every caller.
 *
 * <p>The table is filled before the node starts, and is then only read.
 *
 * <p>A starting broker serves ApiVersions, SASL, Metadata, DescribeCluster,
 * DescribeTopicPartitions, DescribeQuorum and DescribeConfigs, and {@code DescribeNode}, {@code
 * RunCheckup} and {@code CollectDiagnostics}, from its last snapshot. An unknown topic has a
 * retriable error. Any other Kafka API waits up to 3 s, except Produce, and then the connection is
 * closed. Any other admin request receives REPLICA_NOT_AVAILABLE, after which the command line
 * tries the next broker, and the console returns 503. {@code StartingBrokerTest} verifies this for
 * every row.
 */
public final class Operations {
  /** Describes the change that an admin request makes, without secrets. */
  @FunctionalInterface
  public interface AdminChange<Q, R> {
    /**
     * Returns the audit entry, or empty if there was nothing to change.
     *
     * @param result empty if the request failed
     * @param before the metadata when the request arrived
     */
    Optional<String> describe(Q request, Optional<R> result, ClusterImage before);
  }

  /** The reason for which a starting broker does not serve an operation. */
  public static final String STARTING =
      "this broker has not loaded the current metadata, because it has not reached a majority of the metadata quorum since startup";

  /**
   * The APIs that a broker serves before it has caught up with the metadata. They let a client log
   * in, find another broker, or diagnose the missing quorum, and report nothing as nonexistent.
   */
  private static final Set<ApiKeys> SERVED_WHILE_STARTING =
      EnumSet.of(
          ApiKeys.API_VERSIONS,
          ApiKeys.SASL_HANDSHAKE,
          ApiKeys.SASL_AUTHENTICATE,
          ApiKeys.METADATA,
          ApiKeys.DESCRIBE_CLUSTER,
          ApiKeys.DESCRIBE_TOPIC_PARTITIONS,
          ApiKeys.DESCRIBE_QUORUM,
          ApiKeys.DESCRIBE_CONFIGS);

  private final List<Operation> rows = new ArrayList<>();
  private final Map<ApiKeys, Handler<?, ?>> apis = new EnumMap<>(ApiKeys.class);
  private final Map<ApiKeys, Changes<?, ?>> changes = new EnumMap<>(ApiKeys.class);
  private final Map<Class<?>, AdminHandler<?, ?>> adminRequests = new HashMap<>();
  private final Cluster cluster;
  private final AuditTrail audit;
  private final Optional<Authorizer> authorizer;
  private final boolean isSecure;

  /**
   * @param isSecure whether the cluster was created with {@code --secure}
   */
  public Operations(
      Cluster cluster, AuditTrail audit, Optional<Authorizer> authorizer, boolean isSecure) {
    this.authorizer = authorizer;
    this.cluster = cluster;
    this.audit = audit;
    this.isSecure = isSecure;
  }

  /** Adds an API with the effect {@link Effect#READ}. */
  public <Q extends ApiMessage, R extends ApiMessage> Operations read(
      ApiKeys api, Permission permission, Handler<Q, R> handler) {
    return add(api, permission, Effect.READ, handler);
  }

  /** Adds an API with the effect {@link Effect#TRAFFIC}. */
  public <Q extends ApiMessage, R extends ApiMessage> Operations traffic(
      ApiKeys api, Permission permission, Handler<Q, R> handler) {
    return add(api, permission, Effect.TRAFFIC, handler);
  }

  /** Adds an API with the effect {@link Effect#CHANGE}. */
  public <Q extends ApiMessage, R extends ApiMessage> Operations change(
      ApiKeys api, Permission permission, Changes<Q, R> entries, Handler<Q, R> handler) {
    changes.put(api, entries);
    return add(api, permission, Effect.CHANGE, audit.around(entries, handler));
  }

  /** Adds an admin request with the effect {@link Effect#READ}. */
  public <R, Q extends AdminRequest<R>> Operations read(
      Class<Q> type, Permission permission, AdminHandler<Q, R> handler) {
    return add(type, permission, Effect.READ, handler);
  }

  /** Adds an admin request with the effect {@link Effect#CHANGE}. */
  public <R, Q extends AdminRequest<R>> Operations change(
      Class<Q> type,
      Permission permission,
      AdminChange<? super Q, R> entry,
      AdminHandler<Q, R> handler) {
    AdminHandler<Q, R> audited =
        (request, context, done, rejected) -> {
          ClusterImage before = cluster.image();
          handler.handle(
              request,
              context,
              result -> {
                var entries = new Entries();
                entry.describe(request, Optional.of(result), before).ifPresent(entries::add);
                audit.writeThen(context.actor(), entries, () -> done.accept(result));
              },
              denial -> {
                var entries = new Entries();
                entry
                    .describe(request, Optional.empty(), before)
                    .ifPresent(it -> entries.add(denial, it));
                audit.writeThen(context.actor(), entries, () -> rejected.accept(denial));
              });
        };
    return add(type, permission, Effect.CHANGE, audited);
  }

  @SuppressWarnings("unchecked") // the API key determines the type of the response
  private <Q extends ApiMessage, R extends ApiMessage> Operations add(
      ApiKeys api, Permission permission, Effect effect, Handler<Q, R> handler) {
    Handler<Q, R> authorized =
        (request, context, reply) -> {
          Optional<Denial> denial = denial(permission, request, context);
          if (denial.isEmpty()) {
            handler.handle(request, context, reply);
            return;
          }
          String text = denial.get().text();
          ErrorResponses.of(request, context.version(), denial.get().error(), text)
              .ifPresentOrElse(it -> reply.send((R) it), () -> reply.closeConnection(text));
        };
    Check.that(apis.put(api, authorized) == null, "%s already has a handler", api);
    rows.add(new Operation(api.name, permission, effect));
    return this;
  }

  private <R, Q extends AdminRequest<R>> Operations add(
      Class<Q> type, Permission permission, Effect effect, AdminHandler<Q, R> handler) {
    AdminHandler<Q, R> authorized =
        (request, context, done, rejected) ->
            denial(permission, request, context)
                .ifPresentOrElse(rejected, () -> handler.handle(request, context, done, rejected));
    Check.that(adminRequests.put(type, authorized) == null, "%s already has a handler", type);
    rows.add(new Operation(type.getSimpleName(), permission, effect));
    return this;
  }

  private Optional<Denial> denial(Permission permission, Object request, RequestContext context) {
    Optional<TeamOwner> owner =
        permission
            .forOwners()
            .flatMap(_ -> ownerOf(context))
            .filter(_ ->
                permission.onCluster().stream()
                    .noneMatch(context.access()::allowsQuietlyOnCluster));
    if (owner.isEmpty()) {
      return permission.denial(context, isSecure);
    }
    return permission
        .forOwners()
        .flatMap(it -> it.obstacle(owner.get(), request))
        .map(it ->
            new Denial(
                WireError.CLUSTER_AUTHORIZATION_FAILED,
                "Authorization failed: " + PrintableText.escape("%.1000s".formatted(it))));
  }

  /** Returns the client as the owner of a team, or empty if it is none. */
  public Optional<TeamOwner> ownerOf(RequestContext context) {
    return authorizer.flatMap(it -> TeamOwner.of(context.principal(), cluster.image(), it));
  }

  /** Returns whether a client has {@link Permission#ADMINISTRATOR}, without logging a denial. */
  public boolean isAdministrator(RequestContext context) {
    return context.access().allowsQuietlyOnCluster(AclOperation.ALTER)
        && Permission.ADMINISTRATOR.denial(context, isSecure).isEmpty();
  }

  /** Returns all operations in the order in which they were added. */
  public List<Operation> rows() {
    return List.copyOf(rows);
  }

  /** Returns a view of the APIs in the table. */
  public Set<ApiKeys> served() {
    return Collections.unmodifiableSet(apis.keySet());
  }

  /** Returns false while the API's handler would decide on metadata that is not loaded yet. */
  public boolean isAvailable(ApiKeys api) {
    return cluster.hasCaughtUp() || SERVED_WHILE_STARTING.contains(api);
  }

  /**
   * Like {@link #isAvailable(ApiKeys)}. Requests that diagnose the brokers are always available.
   */
  public boolean isAvailable(AdminRequest<?> request) {
    return cluster.hasCaughtUp()
        || request instanceof AdminRequest.DescribeNode
        || request instanceof CollectDiagnostics
        || request instanceof AdminRequest.RunCheckup;
  }

  /** Returns the handler for an API, or empty if the API is not served. */
  @SuppressWarnings("unchecked") // the codec decodes the body using the same API key
  public Optional<Handler<ApiMessage, ApiMessage>> handlerOf(ApiKeys api) {
    return Optional.ofNullable((Handler<ApiMessage, ApiMessage>) apis.get(api));
  }

  /** Authorizes and executes a request. Exactly one of the callbacks is invoked, on any thread. */
  @SuppressWarnings("unchecked") // the table pairs each type with its handler
  public <R> void handle(
      AdminRequest<R> request,
      RequestContext context,
      Consumer<R> done,
      Consumer<Denial> rejected) {
    if (!context.isFromNode() && !isAvailable(request)) {
      rejected.accept(new Denial(WireError.REPLICA_NOT_AVAILABLE, STARTING));
      return;
    }
    var handler = Objects.requireNonNull(adminRequests.get(request.getClass()), "no handler");
    ((AdminHandler<AdminRequest<R>, R>) handler).handle(request, context, done, rejected);
  }

  /** Records the changes of a request that this node has sent for {@code actor}. Blocks. */
  @SuppressWarnings("unchecked") // the API key determines the types
  public void record(String actor, ApiMessage request, ApiMessage response) {
    var describer = (Changes<ApiMessage, ApiMessage>) changes.get(ApiKeys.forId(request.apiKey()));
    if (describer != null) {
      var entries = new Entries();
      describer.describe(entries, request, response);
      audit.write(actor, entries);
    }
  }
}
