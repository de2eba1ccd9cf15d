package io.dure.sim.broker;

import io.dure.base.Endpoint;
import io.dure.mirror.link.SourceLink;
import io.dure.mirror.link.SourceResult;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import org.apache.kafka.common.protocol.ApiMessage;

/**
 * The link from a broker of a standby to the request handlers of its source.
 *
 * @param route returns the broker that a request reaches, if any
 */
public record BrokerLink(
    Connections connections, BiFunction<Endpoint, Channel, Optional<CompleteBrokers.Broker>> route)
    implements SourceLink {

  @Override
  public void send(
      Endpoint broker,
      Channel channel,
      Call call,
      Executor caller,
      Consumer<SourceResult<Response>> done) {
    short version = (short) Math.min(call.maxVersion(), call.api().latestVersion(false));
    Consumer<SourceResult<Response>> complete = it -> caller.execute(() -> done.accept(it));
    connections
        .<ApiMessage>call(
            route.apply(broker, channel), call.timeoutMs(), version, call.body().apply(version))
        .run(
            it -> complete.accept(new SourceResult.Ok<>(new Response(version, it))),
            e -> complete.accept(new SourceResult.Failed<>(broker + ": " + e.text())));
  }

  /** Pending requests complete or time out. */
  @Override
  public void close() {}
}
