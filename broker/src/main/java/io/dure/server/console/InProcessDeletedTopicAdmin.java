package io.dure.server.console;

import io.dure.base.Actor;
import io.dure.base.TopicId;
import io.dure.broker.ApiHandlers;
import io.dure.broker.admin.DeletedTopicRequests;
import io.dure.broker.request.Access;
import io.dure.broker.request.Denial;
import io.dure.broker.request.RequestContext;
import io.dure.console.node.ClusterClient.Rejected;
import io.dure.console.node.DeletedTopicAdmin;
import io.dure.rpc.AdminRequest.ListDeletedTopics;
import io.dure.rpc.AdminRequest.PurgeTopic;
import io.dure.rpc.AdminRequest.RestoreTopic;
import io.dure.runtime.loop.Loop;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Passes the console's requests for deleted topics to the handlers of this broker. Thread-safe.
 *
 * @param handlers empty until the node accepts requests
 */
public record InProcessDeletedTopicAdmin(Supplier<Optional<ApiHandlers>> handlers, Loop loop)
    implements DeletedTopicAdmin {
  private static final long TIMEOUT_MS = 10_000;

  @Override
  public ListDeletedTopics.Response list() {
    return requests().list(new ListDeletedTopics(Optional.empty()), Access.ALL);
  }

  @Override
  public void restore(TopicId topic, String name) {
    call(new RestoreTopic(topic, name), requests()::restore);
  }

  @Override
  public void purge(TopicId topic) {
    call(new PurgeTopic(topic), requests()::purge);
  }

  private DeletedTopicRequests requests() {
    return handlers
        .get()
        .map(ApiHandlers::deletedTopics)
        .orElseThrow(() -> new Rejected("this broker is still starting; try again shortly"));
  }

  private interface Handler<Q, R> {
    void handle(
        Q request,
        RequestContext context,
        String actor,
        Consumer<R> done,
        Consumer<Denial> rejected);
  }

  private <Q, R> void call(Q request, Handler<Q, R> handler) {
    var error = new CompletableFuture<Optional<String>>();
    String actor = Actor.current();
    loop.execute(() ->
        handler.handle(
            request,
            RequestContext.ofNode((short) 0, loop),
            actor,
            _ -> error.complete(Optional.empty()),
            denial -> error.complete(Optional.of(denial.text()))));
    Optional<String> timeout = Optional.of("the request timed out; its outcome is unknown");
    Optional<String> reason =
        error.completeOnTimeout(timeout, TIMEOUT_MS, TimeUnit.MILLISECONDS).join();
    if (reason.isPresent()) {
      throw new Rejected(reason.get());
    }
  }
}
