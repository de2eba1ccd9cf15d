package io.dure.net;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.dure.net.ToyHandlers.PendingRequest;
import io.dure.net.tls.CertificateAuthority;
import io.dure.net.tls.ClientContext;
import io.dure.net.tls.Tls;
import io.dure.net.tls.TlsSettings;
import io.dure.wire.ConnectionSignals;
import io.dure.wire.Request;
import io.dure.wire.RequestSink;
import io.dure.wire.Responder;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import javax.net.SocketFactory;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests how a broker lets producers without idempotence leave it. */
@Timeout(60)
@Tag("slow")
@ParameterizedClass(name = "TLS: {0}")
@ValueSource(booleans = {false, true})
class DepartureTest {
  private static final NetSettings SETTINGS =
      new NetSettings(1 << 20, 4 << 20, 600_000, 100, 1 << 20);

  private final BlockingQueue<PendingRequest> received = new LinkedBlockingQueue<>();
  private final ToyServer server;
  private final RawClient client;
  private volatile long throttleMs;

  DepartureTest(boolean isSecure, @TempDir Path directory) throws Exception {
    var authority = CertificateAuthority.create(directory, "ca");
    authority.issue("broker", 30);
    Tls tls = Tls.of(new TlsSettings(authority.settings("broker"), false), true);
    server =
        new ToyServer(1, 0, 1, SETTINGS, Optional.empty(), Optional.of(tls).filter(_ -> isSecure));
    server.open(new Handlers());
    SocketFactory sockets =
        isSecure
            ? ClientContext.of(authority.trusting()).getSocketFactory()
            : SocketFactory.getDefault();
    client = new RawClient(sockets.createSocket("127.0.0.1", server.port()));
  }

  @AfterEach
  void close() throws IOException {
    client.close();
    server.close();
  }

  /** Treats the batches of requests with acks=all as idempotent. */
  private final class Handlers implements RequestSink {
    @Override
    public Set<ApiKeys> served() {
      return Set.of(ApiKeys.PRODUCE);
    }

    @Override
    public void dispatch(Request request, Responder responder) {
      short acks = ((ProduceRequestData) request.body()).acks();
      if (acks >= 0) {
        request.signals().onUnsequencedWrite(acks > 0);
      }
      request.signals().pause(throttleMs);
      received.add(new PendingRequest(request, responder));
    }
  }

  private void send(int acks, int correlationId) throws IOException {
    client.send(ApiKeys.PRODUCE, 9, correlationId, new ProduceRequestData().setAcks((short) acks));
  }

  private Responder produce(int acks, int correlationId) throws Exception {
    send(acks, correlationId);
    PendingRequest next = received.take();
    assertThat(((ProduceRequestData) next.request().body()).acks()).isEqualTo((short) acks);
    return next.responder();
  }

  private static ConditionFactory soon() {
    return await().atMost(Duration.ofSeconds(20)).pollInterval(Duration.ofMillis(10));
  }

  /** Checks that the broker waits for the client for longer than any step of a departure lasts. */
  private void assertStaysPending() {
    soon().during(Duration.ofMillis(1_300)).until(server::dismissClients);
  }

  @Test
  void idempotentProducerIsNeitherAwaitedNorDisconnected() throws Exception {
    produce(-1, 1).respond(new ProduceResponseData());
    assertThat(client.receive().getInt()).isEqualTo(1);

    assertThat(server.dismissClients()).isFalse();

    produce(-1, 2).respond(new ProduceResponseData());
    assertThat(client.receive().getInt()).isEqualTo(2);
  }

  @Test
  void requestInFlightGetsItsResponseAndLaterOnesAreDiscarded() throws Exception {
    Responder inFlight = produce(1, 1);
    assertStaysPending();

    send(1, 2);
    produce(0, 3).completeWithoutResponse();
    inFlight.respond(new ProduceResponseData());

    assertThat(client.receive().getInt()).isEqualTo(1);
    server.dismissClients();
    assertThat(client.isDisconnected()).isTrue();
  }

  @Test
  void producerThatExpectsResponsesIsNotAwaitedForever() throws Exception {
    produce(1, 1).respond(new ProduceResponseData());

    soon().until(() -> !server.dismissClients());

    assertThat(client.receive().getInt()).isEqualTo(1);
    assertThat(client.isDisconnected()).isTrue();
  }

  @Test
  void writesWithoutAcknowledgementAreProcessedUntilTheClientCloses() throws Exception {
    produce(0, 1).completeWithoutResponse();
    assertStaysPending();

    produce(0, 2).completeWithoutResponse();
    send(0, 3);
    client.close();

    soon().until(() -> !server.dismissClients());
    assertThat(received).hasSize(1);
  }

  @Test
  void taskWaitsForRequestsThatTheBrokerHasNotRead() throws Exception {
    int requests = 3 * NetSettings.IN_FLIGHT;
    for (int i = 0; i < requests; i++) {
      send(0, i);
    }
    soon().until(() -> received.size() == NetSettings.IN_FLIGHT);

    var seen = CompletableFuture.supplyAsync(received::size, server.unreadWrites());
    soon().during(Duration.ofMillis(100)).until(() -> !seen.isDone());
    Set<Responder> completed = new HashSet<>();
    soon()
        .until(() -> {
          received.stream()
              .map(PendingRequest::responder)
              .filter(completed::add)
              .forEach(Responder::completeWithoutResponse);
          return seen.isDone();
        });

    assertThat(seen).isCompletedWithValue(requests);
  }

  @Test
  void taskLetsTheBrokerReadTheRequestsOfAThrottledClientOnlyOnce() throws Exception {
    throttleMs = 600_000;
    produce(0, 1).completeWithoutResponse();
    send(0, 2);
    send(0, 3);
    soon().during(Duration.ofMillis(100)).until(received::isEmpty);

    assertThat(CompletableFuture.supplyAsync(received::size, server.unreadWrites()).get())
        .isEqualTo(2);

    send(0, 4);
    soon().during(Duration.ofMillis(100)).until(() -> received.size() == 2);
  }

  @Test
  void stoppingBrokerReadsTheRequestsOfAThrottledClient() throws Exception {
    throttleMs = 600_000;
    produce(0, 1).completeWithoutResponse();
    send(0, 2);
    send(0, 3);
    client.close();

    soon().until(() -> !server.dismissClients());

    assertThat(received).hasSize(2);
  }

  @Test
  void departureAsksForAPause() throws Exception {
    send(1, 1);
    ConnectionSignals signals = received.take().request().signals();
    Executor loop = server.loop(0);
    assertThat(CompletableFuture.supplyAsync(signals::requestedPauseMs, loop).get()).isZero();

    server.dismissClients();

    assertThat(CompletableFuture.supplyAsync(signals::requestedPauseMs, loop).get()).isPositive();
  }

  @Test
  void firstWriteWithoutAcknowledgementAfterTheEndFails() throws Exception {
    produce(0, 1).completeWithoutResponse();
    assertStaysPending();

    server.close();

    assertThatThrownBy(() -> send(0, 2)).isInstanceOf(IOException.class);
  }
}
