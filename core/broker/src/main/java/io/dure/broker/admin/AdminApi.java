package io.dure.broker.admin;

import static io.dure.broker.operation.Permission.ADMINISTRATOR;
import static io.dure.broker.operation.Permission.cluster;
import static io.dure.security.AclOperation.DESCRIBE;

import io.dure.broker.operation.AdminHandler;
import io.dure.broker.operation.Operations;
import io.dure.broker.operation.Permission;
import io.dure.broker.request.AdminRejection;
import io.dure.broker.request.CertificateAuthorities;
import io.dure.broker.request.CertificateAuthorities.Step;
import io.dure.broker.request.Denial;
import io.dure.broker.request.JoinTokens;
import io.dure.broker.request.RequestContext;
import io.dure.pki.JoinToken;
import io.dure.rpc.AdminRequest;
import io.dure.rpc.AdminRequest.AddAuthority;
import io.dure.rpc.AdminRequest.CreateJoinToken;
import io.dure.rpc.AdminRequest.DescribeAuthorities;
import io.dure.rpc.AdminRequest.DescribeBalance;
import io.dure.rpc.AdminRequest.DescribeNode;
import io.dure.rpc.AdminRequest.DescribeReplicas;
import io.dure.rpc.AdminRequest.DropAuthority;
import io.dure.rpc.AdminRequest.GiveUpRecords;
import io.dure.rpc.AdminRequest.ListJoinTokens;
import io.dure.rpc.AdminRequest.NodeRequest;
import io.dure.rpc.AdminRequest.RevokeJoinToken;
import io.dure.rpc.AdminRequest.UseAuthority;
import io.dure.rpc.CheckPermissions;
import io.dure.rpc.NodeStatus;
import io.dure.security.ResourceType;
import io.dure.wire.WireError;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The admin requests for brokers, the balancer, join tokens, CAs and the sender's permissions.
 *
 * @param joinTokens empty unless the cluster is secure
 * @param executor runs the handlers that wait for other nodes
 */
public record AdminApi(
    ClusterReports reports,
    Optional<JoinTokens> joinTokens,
    CertificateAuthorities cas,
    Executor executor) {
  private static final Logger LOG = LoggerFactory.getLogger(AdminApi.class);

  private interface BlockingHandler<Q, R> {
    /**
     * @param client the principal and address of the client
     */
    R handle(Q request, String client) throws AdminRejection;
  }

  public void addTo(Operations table) {
    table
        .read(DescribeNode.class, cluster(DESCRIBE), this::status)
        .read(DescribeReplicas.class, cluster(DESCRIBE), this::forward)
        .read(
            DescribeBalance.class,
            cluster(DESCRIBE),
            (_, context, done, rejected) ->
                reports.balance(
                    context.loop(),
                    orTimeout("Timed out waiting for the active controller.", done, rejected)))
        .change(
            GiveUpRecords.class,
            ADMINISTRATOR,
            (it, _, _) ->
                Optional.of(
                    "gave up the corrupt records at offsets %d to %d of %s-%d"
                        .formatted(it.from(), it.end() - 1, it.topic(), it.partition())),
            this::giveUp)
        .read(CheckPermissions.class, Permission.NONE, AdminApi::checkPermissions)
        .read(ListJoinTokens.class, ADMINISTRATOR, blocking((_, _) -> tokens().list()))
        .change(
            CreateJoinToken.class,
            ADMINISTRATOR,
            (it, result, _) -> Optional.of(created(it, result)),
            blocking((it, client) -> tokens().create(it, client)))
        .change(
            RevokeJoinToken.class,
            ADMINISTRATOR,
            (it, _, _) -> Optional.of("revoked join token " + it.id()),
            blocking((it, client) -> tokens().revoke(it, client)))
        .read(
            DescribeAuthorities.class,
            cluster(DESCRIBE),
            blocking((_, _) -> cas.execute(Step.SHOW, "")))
        .change(
            AddAuthority.class,
            ADMINISTRATOR,
            (_, result, _) -> Optional.of("added a CA" + result.map(AdminApi::trusted).orElse("")),
            blocking((_, _) -> cas.execute(Step.ADD, "")))
        .change(
            UseAuthority.class,
            ADMINISTRATOR,
            (it, _, _) -> Optional.of("switched the brokers to CA " + it.name()),
            blocking((it, _) -> cas.execute(Step.USE, it.name())))
        .change(
            DropAuthority.class,
            ADMINISTRATOR,
            (it, _, _) -> Optional.of("dropped CA " + it.name()),
            blocking((it, _) -> cas.execute(Step.DROP, it.name())));
  }

  private static void checkPermissions(
      CheckPermissions request,
      RequestContext context,
      Consumer<CheckPermissions.Response> done,
      Consumer<Denial> rejected) {
    if (request.wanted().size() > CheckPermissions.MAX_ITEMS) {
      rejected.accept(
          new Denial(
              WireError.INVALID_REQUEST,
              "A request may check at most %d permissions.".formatted(CheckPermissions.MAX_ITEMS)));
      return;
    }
    done.accept(
        new CheckPermissions.Response(
            request.wanted().stream()
                .filter(it -> !context.access().allowsQuietly(it.operation(), it.type(), it.name()))
                .toList()));
  }

  /** Names the token by its ID, because the token itself is a secret. */
  private static String created(
      CreateJoinToken request, Optional<CreateJoinToken.Response> result) {
    return "created join token %s for %d minutes and %s uses"
        .formatted(
            result.flatMap(it -> JoinToken.read(it.token())).map(JoinToken::id).orElse("(no ID)"),
            request.minutes(),
            request.maxUses().map(String::valueOf).orElse("unlimited"));
  }

  private static String trusted(AdminRequest.Authorities cas) {
    return "; the trusted CAs are "
        + cas.nodes().values().stream().flatMap(List::stream).distinct().toList();
  }

  private <Q, R> AdminHandler<Q, R> blocking(BlockingHandler<Q, R> handler) {
    return (request, context, done, rejected) ->
        executor.execute(() -> {
          try {
            done.accept(
                handler.handle(request, context.principal() + " at " + context.clientHost()));
          } catch (AdminRejection e) {
            rejected.accept(e.denial());
          } catch (RuntimeException e) {
            LOG.error("{} failed", request.getClass().getSimpleName(), e);
            String text = "The request failed; see the broker's log.";
            rejected.accept(new Denial(WireError.UNKNOWN_SERVER_ERROR, text, true));
          }
        });
  }

  private <R> void forward(
      NodeRequest<R> request, RequestContext context, Consumer<R> done, Consumer<Denial> rejected) {
    String timeoutMessage = "Broker " + request.node().value() + " did not respond.";
    reports.request(request, context, orTimeout(timeoutMessage, done, rejected));
  }

  private void status(
      DescribeNode request,
      RequestContext context,
      Consumer<NodeStatus> done,
      Consumer<Denial> rejected) {
    Predicate<String> groups =
        id -> context.access().allowsQuietly(DESCRIBE, ResourceType.GROUP, id);
    Predicate<String> ids =
        id -> context.access().allowsQuietly(DESCRIBE, ResourceType.TRANSACTIONAL_ID, id);
    forward(request, context, it -> done.accept(it.visibleFor(groups, ids)), rejected);
  }

  private void giveUp(
      GiveUpRecords request,
      RequestContext context,
      Consumer<GiveUpRecords.Response> done,
      Consumer<Denial> rejected) {
    Consumer<GiveUpRecords.Response> onResponse =
        response ->
            response
                .rejection()
                .map(reason -> new Denial(WireError.INVALID_REQUEST, reason))
                .ifPresentOrElse(rejected, () -> done.accept(response));
    forward(request, context, onResponse, rejected);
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
}
