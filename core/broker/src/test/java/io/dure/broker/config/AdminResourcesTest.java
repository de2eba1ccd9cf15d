package io.dure.broker.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.broker.admin.AdminFixture;
import io.dure.broker.request.FakeAccess;
import io.dure.broker.request.FakeReply;
import io.dure.wire.WireError;
import java.util.List;
import java.util.stream.Stream;
import org.apache.kafka.common.message.DescribeConfigsRequestData;
import org.apache.kafka.common.message.DescribeConfigsRequestData.DescribeConfigsResource;
import org.apache.kafka.common.message.DescribeConfigsResponseData;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsResult;
import org.apache.kafka.common.protocol.ApiKeys;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class AdminResourcesTest {
  private static final short VERSION = 3;

  private final AdminFixture fixture = new AdminFixture();

  private DescribeConfigsResponseData serve(DescribeConfigsRequestData request) {
    var reply = new FakeReply<DescribeConfigsResponseData>(ApiKeys.DESCRIBE_CONFIGS, VERSION);
    new AdminResourceHandler(
            (_, _, next) -> next.send(new DescribeConfigsResponseData()),
            fixture.secureApi(),
            fixture.cluster)
        .handle(request, fixture.cluster.request(VERSION), reply);
    fixture.cluster.loop.turn();
    return reply.get();
  }

  private List<DescribeConfigsResult> describe(String... names) {
    return serve(
            new DescribeConfigsRequestData()
                .setResources(
                    Stream.of(names)
                        .map(it -> new DescribeConfigsResource().setResourceName(it))
                        .toList()))
        .results();
  }

  private List<String> settings(String... names) {
    return describe(names).stream()
        .flatMap(it -> it.configs().stream())
        .map(it -> it.name() + "=" + it.value())
        .toList();
  }

  @Test
  void nodeResourcesKeepTheirSettings() {
    assertThat(settings("links.1", "waits.1", "open.1", "copy.1.my-topic-0", "copy.1.my-topic-1"))
        .containsExactly(
            "3=7000",
            "0=client=user+a+b&quota=producer_byte_rate&limit=100.0&waitedMs=5000&overForMs=20&user=a+b",
            "10.0.0.1:9092=",
            "joined.epoch=5",
            "last.epoch=4",
            "start=1",
            "end=70",
            "bytes=700");
    assertThat(describe("copy.1.my-topic-1", "copy.1.my-topic-2", "links.3"))
        .extracting(it -> WireError.of(it.errorCode()))
        .containsExactly(
            WireError.NONE, WireError.UNKNOWN_TOPIC_OR_PARTITION, WireError.REQUEST_TIMED_OUT);
  }

  @Test
  void balanceResourcesKeepTheirSettings() {
    assertThat(settings("balance.state", "balance.plan", "balance.moving"))
        .containsExactly(
            "balance=on",
            "broker.1=open",
            "broker.2=drained",
            "disk.1=700",
            "traffic.1=9",
            "00000 my-topic-0=1,2 -> 1,3",
            "00000 my-topic-1=1,3 -> 1,2");
    var move = describe("balance.plan").getFirst().configs().getFirst();
    assertThat(move.documentation())
        .isEqualTo("uneven replica counts for my-topic: broker 2 has 60 and broker 3 has 0");
    assertThat(move.synonyms().getFirst().value())
        .isEqualTo("my-topic의 복제본 수 불균형: 브로커 2에 60개, 브로커 3에 0개");
  }

  @Test
  void tokenAndCaResourcesKeepTheirSettings() {
    assertThat(settings("join.token.45")).containsExactly("token=secret");
    assertThat(settings("authorities.drop.a.b"))
        .containsExactly("node.1=new old", "certificates=PEM");
    assertThat(fixture.executed).containsExactly("45 0 User:ann at 127.0.0.1", "DROPa.b");
  }

  @Test
  void otherResourcesReachTheNextHandler() {
    assertThat(describe("links.1", "balance.plan")).isEmpty();
    assertThat(describe("authorities.use")).isEmpty();
    assertThat(describe("authorities", "authorities.add")).isEmpty();
    assertThat(describe()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "links.1",
        "waits.1",
        "unflushed.1",
        "open.1",
        "copy.1.my-topic-0",
        "balance.state",
        "balance.plan",
        "balance.moving",
        "join.token.45",
        "authorities",
        "authorities.add",
        "authorities.use.a",
        "authorities.drop.a"
      })
  void resourceIsDeniedWithoutPermission(String name) {
    fixture.cluster.access = FakeAccess.of();

    DescribeConfigsResult result = describe(name).getFirst();

    assertThat(WireError.of(result.errorCode())).isEqualTo(WireError.CLUSTER_AUTHORIZATION_FAILED);
    assertThat(result.configs()).isEmpty();
    assertThat(fixture.executed).isEmpty();
  }
}
