package io.dure.broker;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.Endpoint;
import io.dure.broker.request.Denial;
import io.dure.broker.request.ForwardedRequestCodec;
import io.dure.conformance.Fields;
import io.dure.metadata.Access;
import io.dure.rpc.AdminRequest;
import io.dure.rpc.CollectDiagnostics;
import io.dure.wire.ClientSoftware;
import io.dure.wire.ConnectionSignals;
import io.dure.wire.Request;
import io.dure.wire.Responder;
import io.dure.wire.WireError;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.protocol.MessageUtil;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Sends the examples of every operation to a broker that has not loaded its metadata. */
class StartingBrokerTest {
  private static final class Outcome implements Responder, ConnectionSignals {
    Optional<ApiMessage> response = Optional.empty();
    boolean isClosed;
    boolean isBacklogged;

    @Override
    public void setBacklogged(boolean backlogged) {
      isBacklogged = backlogged;
    }

    @Override
    public void whenClosed(String name, Runnable then) {}

    @Override
    public void whenAwaited(Runnable then) {}

    @Override
    public long pause(long ms) {
      return ms;
    }

    @Override
    public void closeAfterResponses() {}

    @Override
    public boolean tryPromptRefresh(long failureMs) {
      return false;
    }

    @Override
    public void respond(ApiMessage sent) {
      response = Optional.of(sent);
    }

    @Override
    public void completeWithoutResponse() {
      throw new AssertionError("the client would not retry");
    }

    @Override
    public void closeConnection(String reason) {
      isClosed = true;
    }
  }

  private static Outcome send(AuthorizationFixture broker, PermissionsRule rule, ApiMessage body) {
    var outcome = new Outcome();
    broker
        .handlers
        .dispatcher()
        .dispatch(
            new Request(
                rule.api(),
                (short) rule.version(),
                body,
                "client",
                new InetSocketAddress(InetAddress.getLoopbackAddress(), 50_000),
                new Endpoint("host1", 9091),
                AuthorizationFixture.SUPER_USER,
                ClientSoftware.UNKNOWN,
                outcome,
                broker.cluster.loop,
                100),
            outcome);
    return outcome;
  }

  private static List<Errors> finalErrors(PermissionsRule rule, ApiMessage response) {
    ByteBuffer bytes = MessageUtil.toByteBufferAccessor(response, (short) rule.version()).buffer();
    return Fields.of(rule.api().messageType.responseSchemas()[rule.version()], bytes)
        .errors()
        .stream()
        .map(Errors::forCode)
        .filter(it -> it != Errors.NONE)
        .filter(it ->
            !(it.exception() instanceof RetriableException)
                || it.name().startsWith("UNKNOWN_TOPIC"))
        .toList();
  }

  @Test
  @Tag("slow")
  void everyKafkaApiFailsOnlyInWaysThatClientsRetry() {
    var softly = new SoftAssertions();
    for (PermissionsRule rule : PermissionsTable.rules()) {
      var broker = new AuthorizationFixture(true);
      ApiMessage request = rule.request().apply(broker);
      broker.resign();
      broker.cluster.unloadMetadata();

      Outcome outcome = send(broker, rule, request);
      broker.advance(4_000);

      softly.assertThat(outcome.isClosed).as("%s", rule).isEqualTo(outcome.response.isEmpty());
      // The examples of the handshake are invalid on any broker.
      if (!rule.needs().isEmpty()) {
        outcome.response.ifPresent(
            it -> softly.assertThat(finalErrors(rule, it)).as("%s", rule).isEmpty());
      }
    }
    softly.assertAll();
  }

  @Test
  void everyAdminRequestExceptTheDiagnosticsIsRejectedAsRetriable() {
    for (AdminExamples.Example example : AdminExamples.all()) {
      var broker = new AuthorizationFixture(true);
      RealController.attach(broker.cluster);
      AdminRequest<?> request = example.request().apply(broker);
      broker.cluster.unloadMetadata();

      Object response = broker.call(request, Access.ALL);

      if (request instanceof AdminRequest.DescribeNode
          || request instanceof CollectDiagnostics
          || request instanceof AdminRequest.RunCheckup) {
        assertThat(response).isNotInstanceOf(Denial.class);
      } else {
        assertThat(response)
            .as("%s", request)
            .isInstanceOfSatisfying(
                Denial.class,
                it -> assertThat(it.error()).isEqualTo(WireError.REPLICA_NOT_AVAILABLE));
      }
    }
  }

  private static PermissionsRule ruleOf(ApiKeys api) {
    return PermissionsTable.rules().stream()
        .filter(it -> it.api() == api)
        .findFirst()
        .orElseThrow();
  }

  @Test
  void waitingRequestIsServedOnceTheBrokerHasCaughtUp() {
    var broker = new AuthorizationFixture();
    PermissionsRule rule = ruleOf(ApiKeys.SHARE_GROUP_HEARTBEAT);
    ApiMessage request = rule.request().apply(broker);
    broker.cluster.caughtUp = false;
    Outcome outcome = send(broker, rule, request);
    broker.advance(1_000);
    assertThat(outcome.response).isEmpty();

    broker.cluster.caughtUp = true;
    broker.advance(100);
    assertThat(finalErrors(rule, outcome.response.orElseThrow())).isEmpty();
  }

  @Test
  void waitingCommitKeepsLaterRequestsFromStarting() {
    var broker = new AuthorizationFixture();
    PermissionsRule rule = ruleOf(ApiKeys.OFFSET_COMMIT);
    ApiMessage request = rule.request().apply(broker);
    broker.cluster.caughtUp = false;
    Outcome outcome = send(broker, rule, request);
    assertThat(outcome.isBacklogged).isTrue();

    broker.cluster.caughtUp = true;
    broker.advance(100);

    assertThat(outcome.response).isPresent();
    assertThat(outcome.isBacklogged).isFalse();
  }

  @Test
  void anotherBrokerReceivesNoResponse() {
    var broker = new AuthorizationFixture();
    PermissionsRule rule = ruleOf(ApiKeys.WRITE_TXN_MARKERS);
    ByteBuffer request =
        ForwardedRequestCodec.request(
            rule.api(), (short) rule.version(), "", rule.request().apply(broker));
    broker.cluster.unloadMetadata();
    List<Optional<ByteBuffer>> responses = new ArrayList<>();

    broker.handlers.dispatcher().forNodes(broker.cluster.loop).handle(request, responses::add);
    broker.advance(100);

    assertThat(responses).containsExactly(Optional.empty());
  }
}
