package io.dure.broker.config;

import io.dure.base.NodeId;
import io.dure.broker.request.Handler;
import io.dure.broker.request.RequestContext;
import io.dure.broker.request.TlsStores;
import io.dure.controller.api.CommandResult;
import io.dure.security.AclOperation;
import io.dure.security.ResourceType;
import io.dure.wire.WireError;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.apache.kafka.common.protocol.ApiMessage;

/**
 * Reloads a listener's key store and trust store when a client sets one of their settings to its
 * current value, which is how Kafka's tools signal a renewed certificate. Such entries are removed
 * from the request and are not stored. The remaining entries are passed to the regular handler.
 */
public final class StoreReloads {
  private final String self;
  private final TlsStores stores;
  private final Executor blocking;

  public StoreReloads(NodeId self, TlsStores stores, Executor blocking) {
    this.self = Integer.toString(self.value());
    this.stores = stores;
    this.blocking = blocking;
  }

  /** Wraps the handler of an API. Kafka's tools used AlterConfigs for brokers before 4.0. */
  public <Q extends ApiMessage, R extends ApiMessage, E, X> Handler<Q, R> wrap(
      ConfigChangeApi<Q, R, E, X> api, Handler<Q, R> next) {
    return (request, context, reply) -> {
      Predicate<E> isOwn = resource -> canAlterThisBroker(api.change(resource).key(), context);
      List<String> keys = new ArrayList<>();
      for (E resource : api.resources(request)) {
        if (isOwn.test(resource)) {
          api.removeIf(resource, (key, value) -> stores.isCurrent(key, value) && keys.add(key));
        }
      }
      reload(
          api.isValidateOnly(request) ? List.of() : keys.stream().distinct().toList(),
          context,
          () -> next.handle(request, context, reply),
          failure -> {
            api.resources(request).removeIf(isOwn);
            var invalid = CommandResult.Result.rejected(WireError.INVALID_CONFIG, failure);
            X error = api.result(ConfigTypes.BROKER, self, invalid);
            next.handle(
                request,
                context,
                reply.onSend(sent -> {
                  api.results(sent).add(error);
                  reply.send(sent);
                }));
          });
    };
  }

  /** Returns true if the resource is this broker and the client is authorized to alter it. */
  private boolean canAlterThisBroker(ConfigTypes.Key resource, RequestContext context) {
    return resource.equals(new ConfigTypes.Key(ConfigTypes.BROKER, self))
        && context
            .access()
            .allowsQuietly(
                AclOperation.ALTER_CONFIGS, ResourceType.CLUSTER, ResourceType.CLUSTER_NAME);
  }

  /** Reloads the stores on another thread and then continues on the request's event loop. */
  private void reload(
      List<String> keys, RequestContext context, Runnable onSuccess, Consumer<String> onFailure) {
    if (keys.isEmpty()) {
      onSuccess.run();
      return;
    }
    blocking.execute(() -> {
      try {
        for (String key : keys) {
          stores.reload(key);
        }
        context.loop().execute(onSuccess);
      } catch (GeneralSecurityException | RuntimeException e) {
        String failure =
            "Failed to reload the key store or trust store; the previous certificates remain"
                + " in use: "
                + e.getMessage();
        context.loop().execute(() -> onFailure.accept(failure));
      }
    });
  }
}
