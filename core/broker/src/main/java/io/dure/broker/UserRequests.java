package io.dure.broker;

import static io.dure.broker.request.RequestContext.CONSOLE_CLIENT_ID;

import io.dure.broker.operation.Operations;
import io.dure.broker.quota.ClientQuotas;
import io.dure.broker.quota.QuotaKind;
import io.dure.broker.request.Allowance;
import io.dure.broker.request.ForwardedRequestCodec;
import io.dure.broker.request.RequestContext;
import io.dure.broker.request.RequestContext.Origin;
import io.dure.broker.security.Authorization;
import io.dure.metadata.Access;
import io.dure.metadata.ClusterImage;
import io.dure.rpc.AdminRequest;
import io.dure.rpc.PeerRequest.UserKafka;
import io.dure.rpc.PeerRequest.UserKafka.Denied;
import io.dure.rpc.PeerRequest.UserKafka.Failed;
import io.dure.rpc.PeerRequest.UserKafka.Handled;
import io.dure.rpc.PeerRequest.UserKafka.NotReady;
import io.dure.rpc.PeerRequest.UserKafka.Rejection;
import io.dure.rpc.PeerRequest.UserKafka.Throttled;
import io.dure.rpc.PeerRequest.UserKafka.User;
import io.dure.runtime.loop.Loop;
import io.dure.runtime.peer.RequestHandlers;
import io.dure.security.AclOperation;
import io.dure.security.ResourceType;
import io.dure.wire.ConnectionSignals;
import io.dure.wire.WireError;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.apache.kafka.common.protocol.ApiKeys;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Passes the requests of console and registry users to the handlers that serve clients, with the
 * user's permissions and quotas. Thread-safe.
 *
 * @param home the event loop that calls the handlers
 */
public record UserRequests(
    Operations table, Authorization authorization, ClientQuotas quotas, Loop home) {
  private static final Logger LOG = LoggerFactory.getLogger(UserRequests.class);

  /**
   * The quota that each API counts against. A user has no connection that could be paused, so the
   * request after the one that exceeds a quota is rejected instead.
   */
  private static final Map<ApiKeys, QuotaKind> QUOTAS =
      Map.of(
          ApiKeys.PRODUCE,
          QuotaKind.PRODUCE,
          ApiKeys.CREATE_TOPICS,
          QuotaKind.PARTITIONS,
          ApiKeys.DELETE_TOPICS,
          QuotaKind.PARTITIONS,
          ApiKeys.CREATE_PARTITIONS,
          QuotaKind.PARTITIONS);

  private static final Failed FAILED =
      new Failed(WireError.UNKNOWN_SERVER_ERROR.code(), "the request failed; see the broker's log");

  void registerWith(RequestHandlers handlers) {
    handlers.register(
        UserKafka.class,
        (request, respond) -> {
          Consumer<UserKafka.Response> done = response -> respond.accept(Optional.of(response));
          onHome(() -> handle(request, done), done::accept);
        });
  }

  private void handle(UserKafka request, Consumer<UserKafka.Response> done) {
    User user = request.user();
    var decoded = ForwardedRequestCodec.decodeRequest(request.request().duplicate());
    Optional<Access> known = authorization.of(decoded.api(), user.principal(), user.host());
    if (known.isEmpty() || !table.isAvailable(decoded.api())) {
      done.accept(new NotReady());
      return;
    }
    QuotaKind quota = QUOTAS.get(decoded.api());
    long waitMs = quota == null ? 0 : quotas.waitMs(quota, user.principal(), CONSOLE_CLIENT_ID);
    if (quota != null && waitMs > 0) {
      done.accept(new Throttled(quota.key(), waitMs));
      return;
    }
    var access = new RecordingAccess(known.get());
    RequestContext context =
        context(Origin.CONSOLE, decoded.version(), user, access, request.request().remaining());
    var reply =
        new Dispatcher.NodeReply(
            decoded,
            body ->
                done.accept(
                    access
                        .denied()
                        .<UserKafka.Response>map(it -> it)
                        .or(() -> body.map(Handled::new))
                        .orElse(FAILED)));
    table.handlerOf(decoded.api()).orElseThrow().handle(decoded.body(), context, reply);
    if (quota == QuotaKind.PARTITIONS) {
      context.allowance().throttlePartitions(); // reports the time for which requests are rejected
    }
  }

  /**
   * Executes an admin request. Exactly one of the callbacks is invoked, on any thread.
   *
   * @param user empty for a request of this broker, which has all permissions
   */
  public <R> void handle(
      Origin origin,
      Optional<User> user,
      AdminRequest<R> request,
      Consumer<R> done,
      Consumer<Rejection> rejected) {
    onHome(
        () -> {
          Optional<Access> known =
              user.isEmpty()
                  ? Optional.of(Access.ALL)
                  : authorization.ofAdmin(user.get().principal(), user.get().host());
          if (known.isEmpty() || (user.isPresent() && !table.isAvailable(request))) {
            rejected.accept(new NotReady());
            return;
          }
          var access = new RecordingAccess(known.get());
          table.handle(
              request,
              user.map(it -> context(origin, (short) 0, it, access, 0))
                  .orElseGet(() -> RequestContext.ofNode((short) 0, home)),
              done,
              denial ->
                  rejected.accept(
                      access
                          .denied()
                          .orElseGet(() -> new Failed(denial.error().code(), denial.text()))));
        },
        rejected);
  }

  private void onHome(Runnable handler, Consumer<Rejection> rejected) {
    home.run(() -> {
      try {
        handler.run();
      } catch (RuntimeException e) {
        LOG.error("failed to handle a request from an HTTP port", e);
        rejected.accept(FAILED);
      }
    });
  }

  private RequestContext context(
      Origin origin, short version, User user, Access access, int bytes) {
    Allowance allowance =
        quotas.of(user.principal(), CONSOLE_CLIENT_ID, bytes, ConnectionSignals.NONE);
    return RequestContext.ofUser(
        origin, version, user.principal(), user.host(), access, allowance, home);
  }

  /** Remembers the first denial, because an error code does not name the missing permission. */
  private record RecordingAccess(Access access, List<Rejection> first) implements Access {
    RecordingAccess(Access access) {
      this(access, new ArrayList<>());
    }

    Optional<Rejection> denied() {
      return first.stream().findFirst();
    }

    @Override
    public boolean allows(AclOperation operation, ResourceType type, String name) {
      boolean allowed = access.allows(operation, type, name);
      if (!allowed && first.isEmpty()) {
        first.add(new Denied(operation, type, name));
      }
      return allowed;
    }

    @Override
    public boolean allowsQuietly(AclOperation operation, ResourceType type, String name) {
      return access.allowsQuietly(operation, type, name);
    }

    @Override
    public boolean allowsOnAny(AclOperation operation, ResourceType type) {
      return access.allowsOnAny(operation, type);
    }

    @Override
    public Access asOf(ClusterImage image) {
      return new RecordingAccess(access.asOf(image), first);
    }
  }
}
