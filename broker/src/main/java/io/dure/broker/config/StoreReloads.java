package io.dure.broker.config;

import io.dure.base.NodeId;
import io.dure.broker.request.Handler;
import io.dure.broker.request.Reply;
import io.dure.broker.request.RequestContext;
import io.dure.broker.request.TlsStores;
import io.dure.controller.api.Command;
import io.dure.security.AclOperation;
import io.dure.security.ResourceType;
import io.dure.wire.WireError;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import org.apache.kafka.common.message.AlterConfigsRequestData;
import org.apache.kafka.common.message.AlterConfigsResponseData;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData;
import org.apache.kafka.common.message.IncrementalAlterConfigsResponseData;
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

  /** Wraps the IncrementalAlterConfigs handler to support store reloads. */
  public Handler<IncrementalAlterConfigsRequestData, IncrementalAlterConfigsResponseData>
      incremental(
          Handler<IncrementalAlterConfigsRequestData, IncrementalAlterConfigsResponseData> next) {
    return (request, context, reply) -> {
      List<String> keys = new ArrayList<>();
      for (var resource : request.resources()) {
        if (canAlterThisBroker(resource.resourceType(), resource.resourceName(), context)) {
          keys.addAll(
              removeMatching(
                  resource.configs(),
                  config -> config.name(),
                  config ->
                      config.configOperation() == Command.Change.SET.ordinal()
                          && config.value() != null
                          && stores.isCurrent(config.name(), config.value())));
        }
      }
      reload(
          request.validateOnly() ? List.of() : keys,
          context,
          () -> next.handle(request, context, reply),
          failure -> {
            request
                .resources()
                .removeIf(
                    each -> canAlterThisBroker(each.resourceType(), each.resourceName(), context));
            var error =
                new IncrementalAlterConfigsResponseData.AlterConfigsResourceResponse()
                    .setResourceType(ConfigTypes.BROKER)
                    .setResourceName(self)
                    .setErrorCode(WireError.INVALID_CONFIG.code())
                    .setErrorMessage(failure);
            next.handle(
                request, context, new Amended<>(reply, sent -> sent.responses().add(error)));
          });
    };
  }

  /**
   * Wraps the AlterConfigs handler to support store reloads. Kafka's tools used this API for
   * brokers before 4.0.
   */
  public Handler<AlterConfigsRequestData, AlterConfigsResponseData> replacing(
      Handler<AlterConfigsRequestData, AlterConfigsResponseData> next) {
    return (request, context, reply) -> {
      List<String> keys = new ArrayList<>();
      for (var resource : request.resources()) {
        if (canAlterThisBroker(resource.resourceType(), resource.resourceName(), context)) {
          keys.addAll(
              removeMatching(
                  resource.configs(),
                  config -> config.name(),
                  config ->
                      config.value() != null && stores.isCurrent(config.name(), config.value())));
        }
      }
      reload(
          request.validateOnly() ? List.of() : keys,
          context,
          () -> next.handle(request, context, reply),
          failure -> {
            request
                .resources()
                .removeIf(
                    each -> canAlterThisBroker(each.resourceType(), each.resourceName(), context));
            var error =
                new AlterConfigsResponseData.AlterConfigsResourceResponse()
                    .setResourceType(ConfigTypes.BROKER)
                    .setResourceName(self)
                    .setErrorCode(WireError.INVALID_CONFIG.code())
                    .setErrorMessage(failure);
            next.handle(
                request, context, new Amended<>(reply, sent -> sent.responses().add(error)));
          });
    };
  }

  /** Returns true if the resource is this broker and the client is authorized to alter it. */
  private boolean canAlterThisBroker(byte type, String name, RequestContext context) {
    return type == ConfigTypes.BROKER
        && name.equals(self)
        && context
            .access()
            .allowsQuietly(
                AclOperation.ALTER_CONFIGS, ResourceType.CLUSTER, ResourceType.CLUSTER_NAME);
  }

  /** Removes the matching entries and returns their keys. */
  private static <C> List<String> removeMatching(
      Collection<C> configs, Function<C, String> key, Predicate<C> matches) {
    List<String> keys = configs.stream().filter(matches).map(key).distinct().toList();
    configs.removeIf(matches);
    return keys;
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

  private record Amended<R extends ApiMessage>(Reply<R> reply, Consumer<R> amendment)
      implements Reply<R> {
    @Override
    public void send(R response) {
      amendment.accept(response);
      reply.send(response);
    }

    @Override
    public void completeWithoutResponse() {
      reply.completeWithoutResponse();
    }

    @Override
    public void closeConnection(String reason) {
      reply.closeConnection(reason);
    }
  }
}
