package io.dure.broker;

import io.dure.base.Endpoint;
import io.dure.mirror.link.SourceLink;
import io.dure.mirror.link.SourceResult;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseBroker;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;

/** A mirror's source with one broker and nothing else. */
final class EmptySource implements SourceLink {
  @Override
  public void send(
      Endpoint broker,
      Channel channel,
      Call call,
      Executor caller,
      Consumer<SourceResult<Response>> done) {
    ApiMessage body = call.api().messageType.newResponse();
    if (body instanceof MetadataResponseData metadata) {
      metadata.setClusterId("source");
      metadata.brokers().add(new MetadataResponseBroker().setHost("127.0.0.1").setPort(1));
    } else if (body instanceof ApiVersionsResponseData versions) {
      for (ApiKeys api : ApiKeys.values()) {
        versions
            .apiKeys()
            .add(
                new ApiVersionsResponseData.ApiVersion()
                    .setApiKey(api.id)
                    .setMaxVersion(api.latestVersion()));
      }
    }
    var response = new Response((short) call.maxVersion(), body);
    caller.execute(() -> done.accept(new SourceResult.Ok<>(response)));
  }

  @Override
  public void close() {}
}
