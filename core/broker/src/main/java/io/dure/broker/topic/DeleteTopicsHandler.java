package io.dure.broker.topic;

import io.dure.broker.forward.ForwardingHandler;
import io.dure.broker.request.BrokerSettings;
import io.dure.broker.request.Cluster;
import io.dure.broker.request.Handler;
import io.dure.broker.request.MetadataLag;
import io.dure.broker.request.Reply;
import io.dure.broker.request.RequestContext;
import org.apache.kafka.common.message.DeleteTopicsRequestData;
import org.apache.kafka.common.message.DeleteTopicsResponseData;

/**
 * DeleteTopics (API key 20): forwards the request to the controller, unless topic deletion is
 * disabled on this node. A topic specified by ID may have just been created, so the handler waits
 * briefly for it to appear in the image, because authorization requires its name.
 */
public final class DeleteTopicsHandler
    implements Handler<DeleteTopicsRequestData, DeleteTopicsResponseData> {
  private final Cluster cluster;
  private final BrokerSettings settings;
  private final Handler<DeleteTopicsRequestData, DeleteTopicsResponseData> controller;

  public DeleteTopicsHandler(Cluster cluster, BrokerSettings settings) {
    this.cluster = cluster;
    this.settings = settings;
    this.controller = ForwardingHandler.of(new DeleteTopicsApi(), cluster);
  }

  @Override
  public void handle(
      DeleteTopicsRequestData request,
      RequestContext context,
      Reply<DeleteTopicsResponseData> reply) {
    if (!settings.deleteTopics()) {
      reply.send(DeleteTopicsApi.disabled(request, context.version()));
      return;
    }
    MetadataLag.await(
        cluster,
        context.loop(),
        image -> DeleteTopicsRule.isDecidable(request, context.access(), image),
        () -> controller.handle(request, context, reply));
  }
}
