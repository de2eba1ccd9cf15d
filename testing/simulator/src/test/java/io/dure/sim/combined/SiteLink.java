package io.dure.sim.combined;

import io.dure.base.Endpoint;
import io.dure.mirror.link.SourceLink;
import io.dure.mirror.link.SourceResult;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.apache.kafka.common.protocol.ApiMessage;

/**
 * The link from a broker of a standby to the request handlers of its source.
 *
 * @param blocked the channels whose requests currently fail
 */
record SiteLink(Site source, Set<Channel> blocked) implements SourceLink {

  @Override
  public void send(
      Endpoint broker,
      Channel channel,
      Call call,
      Executor caller,
      Consumer<SourceResult<Response>> done) {
    short version = (short) Math.min(call.maxVersion(), call.api().latestVersion(false));
    Consumer<SourceResult<Response>> complete = it -> caller.execute(() -> done.accept(it));
    source
        .brokers
        .as(Users.MIRROR)
        .<ApiMessage>call(
            source.brokerAt(broker).filter(_ -> !blocked.contains(channel)),
            call.timeoutMs(),
            version,
            call.body().apply(version))
        .run(
            it -> complete.accept(new SourceResult.Ok<>(new Response(version, it))),
            e -> complete.accept(new SourceResult.Failed<>(broker + ": " + e.text())));
  }

  /** Pending requests complete or time out. */
  @Override
  public void close() {}
}
