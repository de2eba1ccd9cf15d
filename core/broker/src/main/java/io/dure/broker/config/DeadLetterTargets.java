package io.dure.broker.config;

import io.dure.broker.coordinator.DeadLetterCycles;
import io.dure.broker.request.Cluster;
import io.dure.broker.request.CompletionCounter;
import io.dure.broker.request.Handler;
import io.dure.config.ShareGroupKeys;
import io.dure.controller.api.Command;
import io.dure.controller.api.CommandResult;
import io.dure.security.AclOperation;
import io.dure.security.ResourceType;
import io.dure.wire.WireError;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.protocol.ApiMessage;

/**
 * Rejects the settings of a group whose new dead-letter topic would close a cycle. The controller
 * cannot check this, because only the coordinators know which topics a group reads.
 */
public record DeadLetterTargets(Cluster cluster) {
  /** Wraps the handler of an API, which receives the remaining resources. */
  public <Q extends ApiMessage, R extends ApiMessage, E, X> Handler<Q, R> wrap(
      ConfigChangeApi<Q, R, E, X> api, Handler<Q, R> next) {
    return (request, context, reply) -> {
      Map<ConfigTypes.Key, X> errors = new LinkedHashMap<>();
      var pending =
          new CompletionCounter(() -> {
            api.resources(request).removeIf(it -> errors.containsKey(api.change(it).key()));
            next.handle(
                request,
                context,
                reply.onSend(sent -> {
                  api.results(sent).addAll(errors.values());
                  reply.send(sent);
                }));
          });
      for (E resource : api.resources(request)) {
        ConfigTypes.RequestedChange change = api.change(resource);
        String group = change.name();
        Optional<String> target = target(change);
        if (target.isPresent()
            && context
                .access()
                .allowsQuietly(AclOperation.ALTER_CONFIGS, ResourceType.GROUP, group)) {
          pending.open();
          DeadLetterCycles.ofTarget(
              cluster,
              context.loop(),
              group,
              target.get(),
              cycle -> {
                cycle
                    .map(text -> CommandResult.Result.rejected(WireError.INVALID_CONFIG, text))
                    .ifPresent(
                        it -> errors.put(change.key(), api.result(change.type(), group, it)));
                pending.close();
              });
        }
      }
      pending.close();
    };
  }

  private static Optional<String> target(ConfigTypes.RequestedChange change) {
    return change.alteration().stream()
        .filter(_ -> change.type() == ConfigTypes.GROUP)
        .flatMap(it -> it.changes().stream())
        .filter(it -> it.key().equals(ShareGroupKeys.DEAD_LETTER_TOPIC.key()))
        .map(Command.ConfigChange::value)
        .filter(name -> !name.isEmpty())
        .findFirst();
  }
}
