package io.dure.broker.admin;

import io.dure.broker.request.AdminRejection;
import io.dure.broker.request.CertificateAuthorities;
import io.dure.broker.request.CertificateAuthorities.Step;
import io.dure.broker.request.Denial;
import io.dure.broker.request.JoinTokens;
import io.dure.broker.request.RequestContext;
import io.dure.codec.MalformedData;
import io.dure.codec.Schema;
import io.dure.rpc.AdminRequest;
import io.dure.rpc.AdminRequest.AddAuthority;
import io.dure.rpc.AdminRequest.CreateJoinToken;
import io.dure.rpc.AdminRequest.DescribeAuthorities;
import io.dure.rpc.AdminRequest.DescribeBalance;
import io.dure.rpc.AdminRequest.DescribeNode;
import io.dure.rpc.AdminRequest.DescribeQueue;
import io.dure.rpc.AdminRequest.DescribeReplicas;
import io.dure.rpc.AdminRequest.DropAuthority;
import io.dure.rpc.AdminRequest.ListDeletedTopics;
import io.dure.rpc.AdminRequest.ListJoinTokens;
import io.dure.rpc.AdminRequest.ListTopicProducers;
import io.dure.rpc.AdminRequest.ListUnflushedTopics;
import io.dure.rpc.AdminRequest.NodeRequest;
import io.dure.rpc.AdminRequest.PurgeTopic;
import io.dure.rpc.AdminRequest.RedriveRecords;
import io.dure.rpc.AdminRequest.RestoreTopic;
import io.dure.rpc.AdminRequest.RevokeJoinToken;
import io.dure.rpc.AdminRequest.UseAuthority;
import io.dure.rpc.MirrorAdminRequest;
import io.dure.rpc.RequestCodec;
import io.dure.security.AclOperation;
import io.dure.security.ResourceType;
import io.dure.wire.AdminFrame;
import io.dure.wire.WireError;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The table of all client admin requests, each with its required permission and handler. Immutable.
 */
public final class AdminApi {
  private static final Logger LOG = LoggerFactory.getLogger(AdminApi.class);

  private enum Permission {
    /** Requires DESCRIBE on the cluster. */
    DESCRIBE,
    /** Requires ALTER on the cluster and, on a secure cluster, an authenticated user. */
    ALTER,
    /** The handler checks the permissions on the topics and groups concerned. */
    PER_RESOURCE
  }

  private interface Handler<Q, R> {
    void handle(Q request, RequestContext context, Consumer<R> done, Consumer<Denial> rejected);
  }

  private interface BlockingHandler<Q, R> {
    /**
     * @param client the principal and address of the client
     */
    R handle(Q request, String client) throws AdminRejection;
  }

  private record Entry(Permission permission, Handler<?, ?> handler) {}

  private final Map<Class<?>, Entry> table = new HashMap<>();
  private final ClusterReports reports;
  private final Optional<JoinTokens> joinTokens;
  private final Executor blocking;

  /**
   * @param joinTokens empty unless the cluster is secure
   * @param blocking runs the handlers that wait for other nodes
   */
  public AdminApi(
      ClusterReports reports,
      DeletedTopicRequests deletedTopics,
      QueueRequests queues,
      MirrorRequests mirrors,
      Optional<JoinTokens> joinTokens,
      CertificateAuthorities cas,
      Executor blocking) {
    this.reports = reports;
    this.joinTokens = joinTokens;
    this.blocking = blocking;
    on(DescribeNode.class, Permission.DESCRIBE, this::forward);
    on(ListUnflushedTopics.class, Permission.DESCRIBE, this::forward);
    on(DescribeReplicas.class, Permission.DESCRIBE, this::forward);
    on(ListTopicProducers.class, Permission.DESCRIBE, this::producers);
    on(
        DescribeBalance.class,
        Permission.DESCRIBE,
        (_, context, done, rejected) ->
            reports.balance(
                context.loop(),
                orTimeout("Timed out waiting for the active controller.", done, rejected)));
    on(
        ListDeletedTopics.class,
        Permission.PER_RESOURCE,
        (it, context, done, _) -> done.accept(deletedTopics.list(it, context.access())));
    on(
        RestoreTopic.class,
        Permission.PER_RESOURCE,
        (it, context, done, rejected) ->
            deletedTopics.restore(it, context, context.actor(), done, rejected));
    on(
        PurgeTopic.class,
        Permission.PER_RESOURCE,
        (it, context, done, rejected) ->
            deletedTopics.purge(it, context, context.actor(), done, rejected));
    on(DescribeQueue.class, Permission.PER_RESOURCE, queues::describe);
    on(
        RedriveRecords.class,
        Permission.PER_RESOURCE,
        (it, context, done, rejected) ->
            queues.redrive(it, context, context.actor(), done, rejected));
    on(MirrorAdminRequest.DescribeMirrors.class, Permission.DESCRIBE, mirrors::describe);
    // A check changes nothing, but makes the broker connect to an address of the client's choice.
    on(MirrorAdminRequest.CheckSource.class, Permission.ALTER, mirrors::check);
    on(MirrorAdminRequest.VerifyMirror.class, Permission.ALTER, mirrors::verify);
    on(MirrorAdminRequest.CreateMirror.class, Permission.ALTER, mirrors::change);
    on(MirrorAdminRequest.AlterMirror.class, Permission.ALTER, mirrors::change);
    on(MirrorAdminRequest.RecoverMirror.class, Permission.ALTER, mirrors::change);
    on(MirrorAdminRequest.DeleteMirror.class, Permission.ALTER, mirrors::change);
    on(MirrorAdminRequest.SwitchMirror.class, Permission.ALTER, mirrors::change);
    on(MirrorAdminRequest.CancelPromotion.class, Permission.ALTER, mirrors::change);
    blocking(CreateJoinToken.class, Permission.ALTER, (it, client) -> tokens().create(it, client));
    blocking(ListJoinTokens.class, Permission.ALTER, (_, _) -> tokens().list());
    blocking(RevokeJoinToken.class, Permission.ALTER, (it, client) -> tokens().revoke(it, client));
    blocking(DescribeAuthorities.class, Permission.DESCRIBE, (_, _) -> cas.execute(Step.SHOW, ""));
    blocking(AddAuthority.class, Permission.ALTER, (_, _) -> cas.execute(Step.ADD, ""));
    blocking(UseAuthority.class, Permission.ALTER, (it, _) -> cas.execute(Step.USE, it.name()));
    blocking(DropAuthority.class, Permission.ALTER, (it, _) -> cas.execute(Step.DROP, it.name()));
  }

  private <R, Q extends AdminRequest<R>> void on(
      Class<Q> type, Permission permission, Handler<Q, R> handler) {
    table.put(type, new Entry(permission, handler));
  }

  private <R, Q extends AdminRequest<R>> void blocking(
      Class<Q> type, Permission permission, BlockingHandler<Q, R> handler) {
    on(
        type,
        permission,
        (request, context, done, rejected) ->
            blocking.execute(() -> {
              try {
                done.accept(
                    handler.handle(request, context.principal() + " at " + context.clientHost()));
              } catch (AdminRejection e) {
                rejected.accept(e.denial());
              } catch (RuntimeException e) {
                LOG.error("{} failed", type.getSimpleName(), e);
                rejected.accept(
                    new Denial(
                        WireError.UNKNOWN_SERVER_ERROR,
                        "The request failed; see the broker's log."));
              }
            }));
  }

  private <R> void forward(
      NodeRequest<R> request, RequestContext context, Consumer<R> done, Consumer<Denial> rejected) {
    String timeoutMessage = "Broker " + request.node().value() + " did not respond.";
    reports.request(request, context, orTimeout(timeoutMessage, done, rejected));
  }

  private void producers(
      ListTopicProducers request,
      RequestContext context,
      Consumer<ListTopicProducers.Response> done,
      Consumer<Denial> rejected) {
    Denial.of(context.access(), AclOperation.DESCRIBE, ResourceType.TOPIC, request.topic())
        .ifPresentOrElse(rejected, () -> forward(request, context, done, rejected));
  }

  private static <R> Consumer<Optional<R>> orTimeout(
      String message, Consumer<R> done, Consumer<Denial> rejected) {
    return response ->
        response.ifPresentOrElse(
            done, () -> rejected.accept(new Denial(WireError.REQUEST_TIMED_OUT, message)));
  }

  private JoinTokens tokens() throws AdminRejection {
    return joinTokens.orElseThrow(() ->
        new AdminRejection(
            "Join tokens are not available because this cluster was not created with --secure."));
  }

  /** Authorizes and executes a request. Exactly one of the callbacks is invoked, on any thread. */
  @SuppressWarnings("unchecked") // the table pairs each type with its handler
  public <R> void handle(
      AdminRequest<R> request,
      RequestContext context,
      Consumer<R> done,
      Consumer<Denial> rejected) {
    Entry entry =
        Objects.requireNonNull(table.get(request.getClass()), "no handler for the admin request");
    var handler = (Handler<AdminRequest<R>, R>) entry.handler();
    denial(entry.permission(), context)
        .ifPresentOrElse(rejected, () -> handler.handle(request, context, done, rejected));
  }

  private Optional<Denial> denial(Permission permission, RequestContext context) {
    return switch (permission) {
      case DESCRIBE -> Denial.onCluster(context.access(), AclOperation.DESCRIBE);
      case PER_RESOURCE -> Optional.empty();
      case ALTER ->
          Denial.onCluster(context.access(), AclOperation.ALTER)
              .or(() -> joinTokens.flatMap(_ -> Denial.ifAnonymous(context)));
    };
  }

  /** Decodes the body of an {@link AdminFrame} and passes the request to {@link #handle}. */
  public void handleEncoded(
      ByteBuffer body, RequestContext context, Consumer<AdminFrame.Response> respond) {
    AdminRequest<?> request;
    try {
      request = Schema.of(AdminRequest.class).decode(body);
    } catch (MalformedData.UnknownType e) {
      respond.accept(
          AdminFrame.Response.error(
              WireError.UNSUPPORTED_VERSION,
              "This broker does not support the admin request. Upgrade the broker, or use a"
                  + " dure command of the same release."));
      return;
    } catch (MalformedData e) {
      respond.accept(
          AdminFrame.Response.error(
              WireError.INVALID_REQUEST, "The admin request is malformed: " + e.getMessage()));
      return;
    }
    respondEncoded(request, context, respond);
  }

  private <R> void respondEncoded(
      AdminRequest<R> request, RequestContext context, Consumer<AdminFrame.Response> respond) {
    handle(
        request,
        context,
        result ->
            respond.accept(AdminFrame.Response.of(RequestCodec.encodeResponse(request, result))),
        denial -> respond.accept(AdminFrame.Response.error(denial.error(), denial.text())));
  }
}
