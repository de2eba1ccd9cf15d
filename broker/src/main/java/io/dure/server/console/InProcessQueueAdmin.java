package io.dure.server.console;

import io.dure.base.Actor;
import io.dure.broker.ApiHandlers;
import io.dure.broker.admin.QueueRequests;
import io.dure.broker.request.Denial;
import io.dure.broker.request.RequestContext;
import io.dure.console.node.ClusterClient.Rejected;
import io.dure.console.node.QueueAdmin;
import io.dure.rpc.AdminRequest.DescribeQueue;
import io.dure.rpc.AdminRequest.RedriveRecords;
import io.dure.rpc.ConsoleRequest.TopicPartition;
import io.dure.rpc.QueueReport;
import io.dure.runtime.loop.Loop;
import io.dure.share.api.QueueAdminRequests;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Passes the console's requests for share groups to the handlers of this broker. Thread-safe.
 *
 * @param handlers empty until the node accepts requests
 */
public record InProcessQueueAdmin(Supplier<Optional<ApiHandlers>> handlers, Loop loop)
    implements QueueAdmin {
  /** The handlers respond earlier unless the node is shutting down. */
  private static final long TIMEOUT_MS = QueueAdminRequests.REDRIVE_TIMEOUT_MS + 1_000;

  private interface Call<R> {
    void send(
        QueueRequests queues, RequestContext context, Consumer<R> done, Consumer<Denial> rejected);
  }

  @Override
  public QueueReport describe(String group) {
    return call((queues, context, done, rejected) ->
        queues.describe(new DescribeQueue(group), context, done, rejected));
  }

  @Override
  public boolean redrive(String group, TopicPartition partition, long offset) {
    var request =
        new RedriveRecords(group, partition.topic(), partition.partition(), List.of(offset));
    String actor = Actor.current();
    RedriveRecords.Response response =
        call((queues, context, done, rejected) ->
            queues.redrive(request, context, actor, done, rejected));
    return response.redriven() > 0;
  }

  private <R> R call(Call<R> call) {
    QueueRequests queues =
        handlers
            .get()
            .map(ApiHandlers::queues)
            .orElseThrow(() -> new Rejected("this broker is still starting; try again shortly"));
    var outcome = new CompletableFuture<Supplier<R>>();
    loop.execute(() ->
        call.send(
            queues,
            RequestContext.ofNode((short) 0, loop),
            response -> outcome.complete(() -> response),
            denial -> outcome.complete(rejection(denial.text()))));
    Supplier<R> timeout = rejection("the request timed out; its outcome is unknown");
    return outcome.completeOnTimeout(timeout, TIMEOUT_MS, TimeUnit.MILLISECONDS).join().get();
  }

  private static <R> Supplier<R> rejection(String reason) {
    return () -> {
      throw new Rejected(reason);
    };
  }
}
