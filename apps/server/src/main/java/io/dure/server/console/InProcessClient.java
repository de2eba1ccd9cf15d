package io.dure.server.console;

import io.dure.base.NodeId;
import io.dure.broker.NodeClient;
import io.dure.broker.UserRequests;
import io.dure.broker.request.ForwardedRequestCodec;
import io.dure.broker.request.RequestContext.Origin;
import io.dure.console.access.UserPermissions;
import io.dure.http.login.ConsoleUser;
import io.dure.operations.ClusterClient;
import io.dure.operations.ClusterClient.Rejected;
import io.dure.rpc.AdminRequest;
import io.dure.rpc.PeerRequest.UserKafka;
import io.dure.wire.WireError;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;

/**
 * Sends the console's requests through this broker.
 *
 * @param user empty for the broker's own requests
 * @param nodes empty until the node accepts requests, like {@code requests}
 */
public record InProcessClient(
    Optional<ConsoleUser> user,
    Supplier<Optional<NodeClient>> nodes,
    Supplier<Optional<UserRequests>> requests)
    implements ClusterClient {
  @Override
  @SuppressWarnings({"unchecked", "TypeParameterUnusedInFormals"}) // the API determines the type
  public <R extends ApiMessage> R send(
      NodeId node, ApiMessage request, int version, long timeoutMs) {
    NodeClient client = nodes.get().orElseThrow(InProcessClient::starting);
    ApiKeys api = ApiKeys.forId(request.apiKey());
    Optional<ApiMessage> response =
        user.isEmpty()
            ? client.send(node, api, version, request, timeoutMs)
            : client
                .sendAs(identity(user.get()), node, (short) version, request, timeoutMs)
                .map(it ->
                    switch (it) {
                      case UserKafka.Handled(ByteBuffer body) ->
                          ForwardedRequestCodec.response(api, (short) version, body);
                      case UserKafka.Rejection rejection -> throw rejected(rejection);
                    });
    return (R)
        response.orElseThrow(() ->
            Rejected.of(
                WireError.REQUEST_TIMED_OUT,
                "the request to broker %d timed out; its outcome is unknown"
                    .formatted(node.value())));
  }

  @Override
  public <R> R send(AdminRequest<R> request, long timeoutMs) {
    var outcome = new CompletableFuture<Supplier<R>>();
    UserRequests handler = requests.get().orElseThrow(InProcessClient::starting);
    handler.handle(
        Origin.CONSOLE,
        user.map(InProcessClient::identity),
        request,
        response -> outcome.complete(() -> response),
        rejection -> outcome.complete(failure(rejected(rejection))));
    Supplier<R> timeout =
        failure(
            Rejected.of(
                WireError.REQUEST_TIMED_OUT, "the request timed out; its outcome is unknown"));
    return outcome.completeOnTimeout(timeout, timeoutMs, TimeUnit.MILLISECONDS).join().get();
  }

  private static UserKafka.User identity(ConsoleUser user) {
    return new UserKafka.User(user.kafkaPrincipal(), user.host());
  }

  private Rejected rejected(UserKafka.Rejection rejection) {
    ConsoleUser sender = user.orElse(ConsoleUser.ANONYMOUS);
    return switch (rejection) {
      case UserKafka.Denied it ->
          UserPermissions.denied(sender, it.operation(), it.type(), it.name());
      case UserKafka.Throttled it ->
          Rejected.throttled(sender.kafkaPrincipal(), it.quota(), it.waitMs());
      case UserKafka.NotReady _ -> UserPermissions.notLoaded();
      case UserKafka.Failed it -> Rejected.of(WireError.of(it.errorCode()), it.message());
    };
  }

  private static Rejected starting() {
    return new Rejected("this broker is still starting; try again shortly");
  }

  private static <R> Supplier<R> failure(Rejected rejected) {
    return () -> {
      throw rejected;
    };
  }
}
