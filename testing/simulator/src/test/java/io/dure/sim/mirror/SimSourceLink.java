package io.dure.sim.mirror;

import io.dure.base.Endpoint;
import io.dure.mirror.link.SourceLink;
import io.dure.mirror.link.SourceResult;
import io.dure.sim.SimNode;
import io.dure.sim.SimRng;
import io.dure.sim.Violation;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.apache.kafka.common.message.ApiMessageType;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.MessageUtil;

/**
 * The connections from one process to the simulated source. Each serves one request at a time.
 * Messages are encoded in the negotiated version, and may be delayed or lost.
 */
final class SimSourceLink implements SourceLink {
  private record Connection(Endpoint broker, Channel channel) {}

  private final class Exchange {
    private final Connection connection;
    private final Call call;
    private final Consumer<SourceResult<Response>> done;
    private int restarts;

    Exchange(Connection connection, Call call, Consumer<SourceResult<Response>> done) {
      this.connection = connection;
      this.call = call;
      this.done = done;
    }

    void start() {
      SourceBroker broker =
          source.brokers.stream()
              .filter(it -> it.endpoint().equals(connection.broker()))
              .findFirst()
              .orElseThrow(
                  () -> new Violation("the source has no broker at " + connection.broker()));
      restarts = connected.computeIfAbsent(connection, _ -> broker.restarts);
      short version =
          (short) Math.min(call.maxVersion(), source.profile.release().maxVersion(call.api()));
      if (version < call.minVersion() && call.api() == ApiKeys.LIST_TRANSACTIONS) {
        source.scheduler.afterUs(1, () -> finish(new SourceResult.Failed<>("not supported")));
        return;
      } else if (version < call.minVersion()) {
        throw new Violation("%s does not support %s".formatted(source.profile.release(), call));
      }
      ApiMessage request = ApiMessageType.fromApiKey(call.api().id).newRequest();
      request.read(MessageUtil.toByteBufferAccessor(call.body().apply(version), version), version);
      transmit(
          broker,
          () -> {
            source.beforeRequest.accept(call.api());
            broker.handle(
                request,
                version,
                body -> {
                  ApiMessage response = ApiMessageType.fromApiKey(call.api().id).newResponse();
                  response.read(MessageUtil.toByteBufferAccessor(body, version), version);
                  transmit(
                      broker, () -> finish(new SourceResult.Ok<>(new Response(version, response))));
                });
          });
    }

    private void transmit(SourceBroker broker, Runnable arrival) {
      int faults = source.faulty ? source.profile.messageFaults() : 0;
      if (broker.state == SourceBroker.Health.UNREACHABLE || rng.chance(faults / 4)) {
        return;
      }
      boolean breaks = broker.state == SourceBroker.Health.DOWN || rng.chance(faults);
      long delayUs = rng.between(200, rng.chance(faults) ? 400_000 : 4_000);
      source.scheduler.afterUs(
          delayUs,
          () -> {
            if (breaks || broker.restarts != restarts) {
              fail("the connection was closed");
            } else {
              arrival.run();
            }
          });
    }

    void fail(String reason) {
      if (equals(queues.get(connection).peek())) {
        connected.remove(connection);
      }
      finish(new SourceResult.Failed<>(connection.broker() + ": " + reason));
    }

    private void finish(SourceResult<Response> result) {
      Deque<Exchange> queue = queues.get(connection);
      boolean wasStarted = equals(queue.peek());
      if (queue.remove(this)) {
        done.accept(result);
        if (wasStarted && !queue.isEmpty() && !closed && !process.isDead()) {
          queue.peek().start();
        }
      }
    }
  }

  private final SourceCluster source;
  private final SimNode process;
  private final SimRng rng;
  private final Contacts contacts;
  private final Map<Connection, Deque<Exchange>> queues = new LinkedHashMap<>();

  /** The broker's restarts when each connection was opened. After another, the next use fails. */
  private final Map<Connection, Integer> connected = new HashMap<>();

  private boolean closed;

  SimSourceLink(SourceCluster source, SimNode process, SimRng rng, Contacts contacts) {
    this.source = source;
    this.process = process;
    this.rng = rng;
    this.contacts = contacts;
  }

  @Override
  public void send(
      Endpoint broker,
      Channel channel,
      Call call,
      Executor caller,
      Consumer<SourceResult<Response>> done) {
    var connection = new Connection(broker, channel);
    long sentUs = source.scheduler.nowUs();
    var exchange =
        new Exchange(
            connection,
            call,
            result ->
                caller.execute(() -> {
                  if (result instanceof SourceResult.Ok<Response>) {
                    contacts.onResponse(broker, channel, call.api(), sentUs);
                  }
                  done.accept(result);
                }));
    Deque<Exchange> queue = queues.computeIfAbsent(connection, _ -> new ArrayDeque<>());
    queue.add(exchange);
    source.scheduler.afterMs(closed ? 0 : call.timeoutMs(), () -> exchange.fail("no response"));
    if (queue.size() == 1 && !closed) {
      exchange.start();
    }
  }

  boolean isClosed() {
    return closed;
  }

  @Override
  public void close() {
    closed = true;
    queues.values().stream()
        .flatMap(Deque::stream)
        .toList()
        .forEach(it -> it.fail("the link was closed"));
  }
}
