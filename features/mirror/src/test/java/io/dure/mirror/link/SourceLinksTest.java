package io.dure.mirror.link;

import static io.dure.mirror.link.LinkCalls.FETCH;
import static io.dure.mirror.link.LinkCalls.LIST;
import static io.dure.mirror.link.LinkCalls.outcome;
import static io.dure.mirror.link.LinkCalls.response;
import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.Endpoint;
import io.dure.memory.MemoryBudget;
import io.dure.mirror.link.SourceLink.Channel;
import io.dure.model.MirrorSource;
import io.dure.wire.WireRecords;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.ListGroupsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class SourceLinksTest {
  private final ScriptedBroker broker = new ScriptedBroker();
  private final SourceLink link = LinkCalls.open(broker.address(), Map.of());

  SourceLinksTest() throws IOException {}

  @AfterEach
  void close() throws IOException {
    link.close();
    broker.close();
  }

  private SourceResult<SourceLink.Response> call(SourceLink.Call call) {
    return LinkCalls.call(link, broker.address(), call);
  }

  private CompletableFuture<SourceResult<SourceLink.Response>> send(
      Channel channel, SourceLink.Call call) {
    return LinkCalls.send(link, broker.address(), channel, call);
  }

  static FetchResponseData fetchResponse(byte[] records) {
    var partition =
        new FetchResponseData.PartitionData()
            .setRecords(MemoryRecords.readableRecords(ByteBuffer.wrap(records)));
    return new FetchResponseData()
        .setResponses(
            List.of(
                new FetchResponseData.FetchableTopicResponse()
                    .setTopic("t")
                    .setPartitions(List.of(partition))));
  }

  static ByteBuffer records(SourceResult<SourceLink.Response> result) {
    return WireRecords.bytes(
        ((FetchResponseData) response(result).body())
            .responses()
            .getFirst()
            .partitions()
            .getFirst());
  }

  @Test
  void requestUsesHighestCommonVersion() {
    assertThat(response(call(LIST)).version()).isEqualTo((short) 4);
    assertThat(
            outcome(
                call(
                    new SourceLink.Call(
                        ApiKeys.LIST_GROUPS, 5, 5, LIST.body(), LinkCalls.TIMEOUT_MS))))
        .contains("does not support ListGroups version 5");
    assertThat(outcome(call(LIST))).isEqualTo("ok");
    assertThat(broker.connections).hasSize(1);
  }

  @Test
  void largeResponsesOnAllChannelsArriveIntactAndWritable() {
    byte[] records = new byte[7 << 20];
    new Random(1).nextBytes(records);
    broker.on(ApiKeys.FETCH, _ -> fetchResponse(records));
    // Together they exceed the memory of the link, so one of them may have to wait.
    for (var result : Stream.of(Channel.values()).map(it -> send(it, FETCH)).toList()) {
      ByteBuffer received = records(result.join());
      assertThat(received.equals(ByteBuffer.wrap(records))).isTrue();
      assertThat(received.isReadOnly()).isFalse();
    }
  }

  @Test
  void pipelinedRequestsReceiveTheirOwnResponses() {
    broker.on(
        ApiKeys.FETCH,
        it -> new FetchResponseData().setSessionId(((FetchRequestData) it).sessionId()));
    var results =
        IntStream.range(0, 100)
            .mapToObj(id ->
                send(
                    Channel.COPY,
                    new SourceLink.Call(
                        ApiKeys.FETCH,
                        12,
                        12,
                        _ -> new FetchRequestData().setSessionId(id),
                        LinkCalls.TIMEOUT_MS)))
            .toList();
    assertThat(
            results.stream()
                .map(it -> ((FetchResponseData) response(it.join()).body()).sessionId()))
        .containsExactlyElementsOf(IntStream.range(0, 100).boxed().toList());
  }

  @Test
  void waitingFetchDelaysNoOtherChannelAndFailsWhenLinkCloses() {
    broker.scripts.put(ApiKeys.FETCH, (_, _) -> {});
    var fetch = send(Channel.COPY, FETCH);
    assertThat(outcome(call(LIST))).isEqualTo("ok");
    link.close();
    assertThat(outcome(fetch.join())).contains("closed by this broker");
    assertThat(outcome(call(LIST))).contains("closed by this broker");
  }

  @Test
  void threadExistsOnlyWhileLinkIsUsed() throws InterruptedException {
    var thread = new CompletableFuture<Thread>();
    link.send(
        broker.address(),
        Channel.METADATA,
        LIST,
        Runnable::run,
        _ -> thread.complete(Thread.currentThread()));
    assertThat(thread.join().isDaemon()).isTrue();
    link.close();
    assertThat(thread.join().join(Duration.ofMinutes(1))).isTrue();
  }

  @Test
  void unansweredRequestTimesOutAndNextUsesNewConnection() {
    assertThat(outcome(call(LIST))).isEqualTo("ok");
    broker.scripts.put(ApiKeys.LIST_GROUPS, (_, _) -> {});
    assertThat(outcome(call(LinkCalls.list(100))))
        .isEqualTo(broker.address() + ": the request timed out");
    broker.on(ApiKeys.FETCH, _ -> new FetchResponseData());
    assertThat(outcome(call(FETCH))).isEqualTo("ok");
  }

  @Test
  void clusterIdIsVerifiedOnEveryConnection() {
    assertThat(outcome(call(LIST))).isEqualTo("ok");
    broker.clusterId = "other";
    assertThat(outcome(call(FETCH))).endsWith("the connection was closed");
    assertThat(outcome(call(LIST)))
        .contains("belongs to cluster other, but the mirror's source is cluster source");
    assertThat(broker.count(ApiKeys.LIST_GROUPS)).isEqualTo(1);
  }

  @Test
  void throttleTimeHoldsBackOnlyItsConnection() {
    broker.on(ApiKeys.LIST_GROUPS, _ -> new ListGroupsResponseData().setThrottleTimeMs(300_000));
    assertThat(outcome(call(LIST))).isEqualTo("ok");
    assertThat(outcome(call(LinkCalls.list(50)))).contains("throttles");
    assertThat(broker.count(ApiKeys.LIST_GROUPS)).isEqualTo(1);
    assertThat(outcome(send(Channel.COPY, LIST).join())).isEqualTo("ok");
  }

  @Test
  void requestIsSentWhenThrottleTimeEnds() {
    broker.on(ApiKeys.LIST_GROUPS, _ -> new ListGroupsResponseData().setThrottleTimeMs(100));
    assertThat(outcome(call(LIST))).isEqualTo("ok");
    assertThat(outcome(call(LIST))).isEqualTo("ok");
  }

  @Test
  void requestsAreSentBeforeEarlierOnesHaveResponses() {
    // The first request receives its response only after the second one has arrived.
    ScriptedBroker.Script respond = Objects.requireNonNull(broker.scripts.get(ApiKeys.LIST_GROUPS));
    broker.scripts.put(
        ApiKeys.LIST_GROUPS,
        (request, out) -> {
          if (broker.count(ApiKeys.LIST_GROUPS) == 2) {
            respond.respond(broker.requests.get(broker.requests.size() - 2), out);
            respond.respond(request, out);
          }
        });
    var first = send(Channel.METADATA, LIST);

    assertThat(outcome(call(LIST))).isEqualTo("ok");
    assertThat(outcome(first.join())).isEqualTo("ok");
  }

  @Test
  void requestThatCannotBeEncodedFailsAlone() {
    var invalid =
        new SourceLink.Call(
            ApiKeys.LIST_GROUPS,
            0,
            5,
            _ -> {
              throw new IllegalArgumentException("no such field");
            },
            LinkCalls.TIMEOUT_MS);

    assertThat(outcome(call(invalid))).contains("no such field");
    assertThat(outcome(call(LIST))).isEqualTo("ok");
    assertThat(broker.connections).hasSize(1);
  }

  @Test
  @Tag("slow")
  void requestTimesOutWhileTheSourceDoesNotRead() {
    var resume = new CountDownLatch(1);
    broker.scripts.put(ApiKeys.FETCH, (_, _) -> resume.await());
    assertThat(outcome(call(LIST))).isEqualTo("ok");
    var large = new FetchRequestData();
    for (int i = 0; i < 500; i++) {
      large.topics().add(new FetchRequestData.FetchTopic().setTopic("t".repeat(30_000)));
    }
    var unanswered = send(Channel.METADATA, FETCH);

    var blocked = call(new SourceLink.Call(ApiKeys.FETCH, 12, 12, _ -> large, 1_000));
    resume.countDown();

    assertThat(outcome(blocked)).endsWith("the request timed out");
    assertThat(outcome(unanswered.join())).endsWith("the request timed out");
    assertThat(outcome(call(LIST))).isEqualTo("ok");
  }

  @Test
  void closeEndsAHandshakeWithoutResponse() throws InterruptedException {
    var received = new CountDownLatch(1);
    broker.scripts.put(ApiKeys.API_VERSIONS, (_, _) -> received.countDown());
    var waiting = send(Channel.METADATA, LIST);
    received.await();
    assertThat(outcome(call(LinkCalls.list(1)))).contains("waiting for the first response");

    link.close();

    assertThat(outcome(waiting.join())).contains("closed by this broker");
  }

  @Test
  void incompleteResponseReleasesItsMemory() {
    broker.scripts.put(
        ApiKeys.FETCH,
        (_, out) -> {
          out.write(ByteBuffer.allocate(100).putInt(1 << 20).array());
          out.close();
        });
    var budget = new MemoryBudget(4 << 20);
    var source = new MirrorSource(broker.address().toString(), Map.of());
    try (SourceLink counted = new SourceLinks(budget, 8 << 20).open(source, Optional.empty())) {
      assertThat(outcome(LinkCalls.call(counted, broker.address(), FETCH)))
          .endsWith("the connection was closed");
      assertThat(budget.usedBytes()).isZero();
    }
  }

  @Test
  void queueIsBounded() {
    broker.scripts.put(ApiKeys.API_VERSIONS, (_, _) -> {});
    var results = IntStream.range(0, 1_025).mapToObj(_ -> send(Channel.METADATA, LIST)).toList();
    assertThat(outcome(results.getLast().join())).contains("too many requests");
  }

  @Test
  void oversizedResponseIsRejectedByItsLength() {
    broker.scripts.put(
        ApiKeys.FETCH,
        (_, out) -> out.write(ByteBuffer.allocate(4).putInt(Integer.MAX_VALUE).array()));
    assertThat(outcome(call(FETCH)))
        .contains("2147483647 bytes exceeds this broker's limit of 8388608 bytes");
  }

  @Test
  void oversizedResponseNamesTheHeapThatItNeeds() {
    broker.scripts.put(
        ApiKeys.FETCH, (_, out) -> out.write(ByteBuffer.allocate(4).putInt(40_000_208).array()));
    assertThat(call(FETCH))
        .isInstanceOfSatisfying(
            SourceResult.Failed.class,
            it -> {
              assertThat(it.tooLarge()).isTrue();
              assertThat(it.reason()).endsWith("a heap of at least 351 MB");
            });
  }

  @Test
  void responseThatExpandsInMemoryIsRejected() {
    // 2^21 groups of four bytes would be about 200 MB of objects, and 2^19 about 50 MB.
    for (int highBits : new int[] {0x7f, 0x20}) {
      ByteBuffer body = ByteBuffer.allocate(7 << 20).putInt(0).putShort((short) 0);
      body.put(new byte[] {(byte) 0x81, (byte) 0x80, (byte) highBits});
      while (body.remaining() >= 4) {
        body.putInt(0x01010100);
      }
      broker.scripts.put(
          ApiKeys.LIST_GROUPS,
          (request, out) -> out.write(ScriptedBroker.frame(request, body.flip())));
      assertThat(outcome(call(LIST))).contains("needs more than 32 MiB");
    }
  }

  @Test
  void truncatedResponseIsMalformed() {
    broker.scripts.put(
        ApiKeys.LIST_GROUPS,
        (request, out) -> out.write(ScriptedBroker.frame(request, ByteBuffer.allocate(3))));
    assertThat(outcome(call(LIST))).contains("the ListGroups response is malformed");
  }

  @Test
  void otherProtocolIsRecognized() {
    broker.scripts.put(
        ApiKeys.API_VERSIONS,
        (_, out) -> out.write("HTTP/1.1 400".getBytes(StandardCharsets.UTF_8)));
    assertThat(outcome(call(LIST))).contains("not in Kafka's protocol");
  }

  @Test
  void closedPortIsReported() throws IOException {
    try (var bound = new Socket()) {
      bound.bind(new InetSocketAddress("127.0.0.1", 0));
      assertThat(outcome(new Endpoint("127.0.0.1", bound.getLocalPort()), Map.of()))
          .contains("cannot connect: connection refused");
    }
  }

  @Test
  void invalidSettingsFailWithoutConnecting() {
    assertThat(outcome(broker.address(), Map.of("ssl.truststore.location", "x")))
        .contains("is not supported");
    assertThat(broker.connections).isEmpty();
  }
}
