package io.dure.mirror.link;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.Endpoint;
import io.dure.memory.MemoryBudget;
import io.dure.model.MirrorSource;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.ListGroupsRequestData;
import org.apache.kafka.common.protocol.ApiKeys;

/** Sends requests on a link and waits for their results. */
final class LinkCalls {
  static final int TIMEOUT_MS = 60_000;
  static final SourceLink.Call LIST = list(TIMEOUT_MS);
  static final SourceLink.Call FETCH =
      new SourceLink.Call(ApiKeys.FETCH, 12, 18, _ -> new FetchRequestData(), TIMEOUT_MS);

  private LinkCalls() {}

  static SourceLink.Call list(int timeoutMs) {
    return new SourceLink.Call(
        ApiKeys.LIST_GROUPS, 0, 5, _ -> new ListGroupsRequestData(), timeoutMs);
  }

  static SourceLink open(Endpoint broker, Map<String, String> settings) {
    return new SourceLinks(new MemoryBudget(4 << 20), 8 << 20)
        .open(new MirrorSource(broker.toString(), settings), Optional.of("source"));
  }

  static CompletableFuture<SourceResult<SourceLink.Response>> send(
      SourceLink link, Endpoint broker, SourceLink.Channel channel, SourceLink.Call call) {
    var result = new CompletableFuture<SourceResult<SourceLink.Response>>();
    link.send(broker, channel, call, Runnable::run, result::complete);
    return result.orTimeout(2L * TIMEOUT_MS, TimeUnit.MILLISECONDS);
  }

  static SourceResult<SourceLink.Response> call(
      SourceLink link, Endpoint broker, SourceLink.Call call) {
    return send(link, broker, SourceLink.Channel.METADATA, call).join();
  }

  static SourceLink.Response response(SourceResult<SourceLink.Response> result) {
    assertThat(result).isInstanceOf(SourceResult.Ok.class);
    return ((SourceResult.Ok<SourceLink.Response>) result).value();
  }

  /** Returns the reason of a failure, or "ok". */
  static String outcome(SourceResult<?> result) {
    return result instanceof SourceResult.Failed<?> failed ? failed.reason() : "ok";
  }

  /** Returns the outcome of one request on a new link. */
  static String outcome(Endpoint broker, Map<String, String> settings) {
    try (SourceLink link = open(broker, settings)) {
      return outcome(call(link, broker, LIST));
    }
  }
}
