package io.dure.net;

import io.dure.wire.Request;
import io.dure.wire.RequestSink;
import io.dure.wire.Responder;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.ApiKeys;

/**
 * A request sink that responds to produce requests immediately and pauses the connection after
 * each.
 *
 * @param receivedNs the arrival time of each request, in nanoseconds
 */
record PausingHandlers(long pauseMs, Queue<Long> receivedNs) implements RequestSink {
  PausingHandlers(long pauseMs) {
    this(pauseMs, new ConcurrentLinkedQueue<>());
  }

  @Override
  public Set<ApiKeys> served() {
    return Set.of(ApiKeys.PRODUCE);
  }

  @Override
  public void dispatch(Request request, Responder responder) {
    receivedNs.add(System.nanoTime());
    request.signals().pause(pauseMs);
    responder.respond(new ProduceResponseData());
  }
}
