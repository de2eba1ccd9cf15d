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
import io.dure.rpc.AdminRequest.DescribeReplicas;
import io.dure.rpc.AdminRequest.DropAuthority;
import io.dure.rpc.AdminRequest.ListJoinTokens;
import io.dure.rpc.AdminRequest.ListUnflushedTopics;
import io.dure.rpc.AdminRequest.NodeRequest;
import io.dure.rpc.AdminRequest.RevokeJoinToken;
import io.dure.rpc.AdminRequest.UseAuthority;
import io.dure.rpc.RequestCodec;
import io.dure.security.AclOperation;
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

/** The table of all admin requests of clients, each with its permission and handler. Immutable. */
public final class AdminApi {
  private static final Logger LOG = LoggerFactory.getLogger(AdminApi.class);

  private enum Permission {
    /** DESCRIBE on the cluster. */
    DESCRIBE,
    /** ALTER on the cluster, and on a secure cluster also a login. */
    ALTER
  }

  private interface Handler<Q, R> {
    void handle(Q request, RequestContext context, Consumer<R> done, Consumer<Denial> rejected);
  }

  private interface BlockingHandler<Q, R> {
    /**
     * @param client principal and address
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
      Optional<JoinTokens> joinTokens,
      CertificateAuthorities cas,
      Executor blocking) {
    this.reports = reports;
    this.joinTokens = joinTokens;
    this.blocking = blocking;
    on(DescribeNode.class, Permission.DESCRIBE, this::forward);
    on(ListUnflushedTopics.class, Permission.DESCRIBE, this::forward);
    on(DescribeReplicas.class, Permission.DESCRIBE, this::forward);
    on(
        DescribeBalance.class,
        Permission.DESCRIBE,
        (_, context, done, rejected) ->
            reports.balance(
                context.loop(),
                orTimeout("No active controller could be reached in time.", done, rejected)));
    blocking(CreateJoinToken.class, Permission.ALTER, (it, client) -> tokens().create(it, client));
    blocking(ListJoinTokens.class, Permission.ALTER, (_, _) -> tokens().list());
    blocking(RevokeJoinToken.class, Permission.ALTER, (it, client) -> tokens().revoke(it, client));
    blocking(DescribeAuthorities.class, Permission.DESCRIBE, (_, _) -> cas.take(Step.SHOW, ""));
    blocking(AddAuthority.class, Permission.ALTER, (_, _) -> cas.take(Step.ADD, ""));
    blocking(UseAuthority.class, Permission.ALTER, (it, _) -> cas.take(Step.USE, it.name()));
    blocking(DropAuthority.class, Permission.ALTER, (it, _) -> cas.take(Step.DROP, it.name()));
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
    String silent = "Node " + request.node().value() + " does not answer.";
    reports.request(request, context, orTimeout(silent, done, rejected));
  }

  private static <R> Consumer<Optional<R>> orTimeout(
      String message, Consumer<R> done, Consumer<Denial> rejected) {
    return response ->
        response.ifPresentOrElse(
            done, () -> rejected.accept(new Denial(WireError.REQUEST_TIMED_OUT, message)));
  }

  private JoinTokens tokens() throws AdminRejection {
    return joinTokens.orElseThrow(() ->
        new AdminRejection("There are no join tokens: this cluster was not made by --secure."));
  }

  /** Authorizes and executes a request. Calls one of the callbacks once, on any thread. */
  @SuppressWarnings("unchecked") // the table pairs each type with its handler
  public <R> void handle(
      AdminRequest<R> request,
      RequestContext context,
      Consumer<R> done,
      Consumer<Denial> rejected) {
    Entry entry = Objects.requireNonNull(table.get(request.getClass()), "not in the table");
    var handler = (Handler<AdminRequest<R>, R>) entry.handler();
    denial(entry.permission(), context)
        .ifPresentOrElse(rejected, () -> handler.handle(request, context, done, rejected));
  }

  private Optional<Denial> denial(Permission permission, RequestContext context) {
    return switch (permission) {
      case DESCRIBE -> Denial.onCluster(context.access(), AclOperation.DESCRIBE);
      case ALTER ->
          Denial.onCluster(context.access(), AclOperation.ALTER)
              .or(() -> joinTokens.flatMap(_ -> Denial.ifAnonymous(context)));
    };
  }

  /** As {@link #handle}, for the body of an {@link AdminFrame}. */
  public void handleEncoded(
      ByteBuffer body, RequestContext context, Consumer<AdminFrame.Response> respond) {
    AdminRequest<?> request;
    try {
      request = Schema.of(AdminRequest.class).decode(body);
    } catch (MalformedData.UnknownType e) {
      respond.accept(
          AdminFrame.Response.error(
              WireError.UNSUPPORTED_VERSION,
              "This broker does not support the admin request. Upgrade it, or use the dure command of its release."));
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
