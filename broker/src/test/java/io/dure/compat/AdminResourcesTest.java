package io.dure.compat;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dure.balance.Reason;
import io.dure.base.NodeId;
import io.dure.broker.admin.AdminFixture;
import io.dure.broker.admin.EarlierAdminRequests;
import io.dure.broker.request.FakeAccess;
import io.dure.broker.request.FakeReply;
import io.dure.broker.request.ForwardedRequestCodec;
import io.dure.doctor.MoveTexts;
import io.dure.rpc.AdminRequest;
import io.dure.rpc.AdminRequest.DescribeReplicas;
import io.dure.rpc.BalanceReport;
import io.dure.rpc.EarlierAdminApi;
import io.dure.rpc.NodeStatus;
import io.dure.rpc.RequestCodec;
import io.dure.wire.WireError;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.kafka.common.errors.ClusterAuthorizationException;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.apache.kafka.common.message.DescribeConfigsRequestData;
import org.apache.kafka.common.message.DescribeConfigsRequestData.DescribeConfigsResource;
import org.apache.kafka.common.message.DescribeConfigsResponseData;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsResult;
import org.apache.kafka.common.protocol.ApiKeys;
import org.junit.jupiter.api.Test;

/** Tests the admin requests of release e4e672d3, both as a client and as a server. */
class AdminResourcesTest {
  private static final NodeId SELF = NodeId.of(1);
  private static final short VERSION = 3;

  private final AdminFixture fixture = new AdminFixture();

  private DescribeConfigsResponseData serve(DescribeConfigsRequestData request) {
    var reply = new FakeReply<DescribeConfigsResponseData>(ApiKeys.DESCRIBE_CONFIGS, VERSION);
    EarlierAdminRequests.load()
        .intercept(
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

  private <R> R sendInLegacyFormat(AdminRequest<R> request) {
    EarlierAdminApi.Translation<R> old = new AdminResourceClient().translate(request, "");
    var body =
        (DescribeConfigsRequestData) ForwardedRequestCodec.decodeRequest(old.request()).body();
    return old.response().apply(ForwardedRequestCodec.response(serve(body), VERSION));
  }

  private <R> R typed(AdminRequest<R> request) {
    List<R> responses = new ArrayList<>();
    fixture.secureApi().handle(request, fixture.cluster.request(0), responses::add, _ -> {});
    fixture.cluster.loop.turn();
    return responses.getFirst();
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

  @Test
  void legacyFormatReturnsSameResponseAsTypedRequest() {
    for (AdminRequest<?> request :
        List.of(
            new AdminRequest.DescribeNode(SELF),
            new AdminRequest.ListUnflushedTopics(SELF),
            new DescribeReplicas(
                SELF,
                List.of(
                    new DescribeReplicas.Partition("my-topic", 0),
                    new DescribeReplicas.Partition("gone", 0))),
            new AdminRequest.DescribeBalance(),
            new AdminRequest.CreateJoinToken(45, Optional.empty()),
            new AdminRequest.DescribeAuthorities(),
            new AdminRequest.AddAuthority(),
            new AdminRequest.UseAuthority("1a2b"),
            new AdminRequest.DropAuthority("3c4d"))) {
      fixture.executed.clear();
      Object expected = typed(request);
      if (expected instanceof BalanceReport report) {
        expected = withReasonsAsText(report);
      }
      List<String> executed = List.copyOf(fixture.executed);
      fixture.executed.clear();

      assertThat((Object) sendInLegacyFormat(request)).isEqualTo(expected);
      assertThat(fixture.executed).isEqualTo(executed);
    }
  }

  @Test
  void legacyFormatRequiresSamePermission() {
    fixture.cluster.access = FakeAccess.of();

    assertThatThrownBy(() -> sendInLegacyFormat(new AdminRequest.AddAuthority()))
        .isInstanceOf(ClusterAuthorizationException.class);
    assertThat(fixture.executed).isEmpty();
  }

  @Test
  void tokenWithMaxUsesIsRejectedInLegacyFormat() {
    assertThatThrownBy(
            () -> sendInLegacyFormat(new AdminRequest.CreateJoinToken(45, Optional.of(1))))
        .isInstanceOf(UnsupportedVersionException.class);
  }

  @Test
  void oldBrokersBalanceRequestIsTranslatedForTheController() {
    var request = new AdminRequest.DescribeBalance();
    Protocol10Requests.Translation out = Protocol10Requests.outgoing(RequestCodec.encode(request));
    Protocol10Requests.Translation in = Protocol10Requests.incoming(out.request());
    ByteBuffer response = RequestCodec.encodeResponse(request, typed(request));

    assertThat(RequestCodec.decode(in.request())).isEqualTo(request);
    assertThat(in.response().apply(response.duplicate()).flatMap(out.response()))
        .contains(RequestCodec.encodeResponse(request, withReasonsAsText(typed(request))));
  }

  /**
   * Returns the report as it is read from the legacy format. Only release e4e672d3's reason texts
   * are mapped back to codes; the current texts are passed through unchanged.
   */
  private static BalanceReport withReasonsAsText(BalanceReport report) {
    return new BalanceReport(
        report.enabled(),
        report.brokers(),
        report.loads(),
        report.plan().stream().map(AdminResourcesTest::withReasonsAsText).toList(),
        report.moving().stream().map(AdminResourcesTest::withReasonsAsText).toList());
  }

  private static BalanceReport.Move withReasonsAsText(BalanceReport.Move move) {
    List<BalanceReport.Reason> reasons =
        move.reasons().stream()
            .map(it -> MoveTexts.ENGLISH.of(it.code(), it.values()))
            .map(text -> new BalanceReport.Reason(text, List.of()))
            .toList();
    return new BalanceReport.Move(move.topic(), move.partition(), move.from(), move.to(), reasons);
  }

  @Test
  void everyPreviousReleaseReasonIsParsedAndHasTexts() {
    List<String> values = List.of("1", "2", "3", "4", "5");
    for (Reason.Code code : EnumSet.complementOf(EnumSet.of(Reason.Code.LEADER_RACK))) {
      BalanceReport.Reason read = ReasonText.read(previousReleaseText(code));

      assertThat(read.code()).isEqualTo(code.name());
      assertThat(MoveTexts.ENGLISH.of(read.code(), read.values()))
          .isEqualTo(MoveTexts.ENGLISH.of(code.name(), values))
          .doesNotStartWith(code.name());
      assertThat(MoveTexts.KOREAN.of(read.code(), read.values()))
          .isEqualTo(MoveTexts.KOREAN.of(code.name(), values))
          .containsPattern("[가-힣]");
    }
  }

  /** Returns the text that release e4e672d3 sends for a reason with the values 1, 2, 3, 4, 5. */
  private static String previousReleaseText(Reason.Code code) {
    return switch (code) {
      case LOST -> "broker 1 is dead: its copies are made on others";
      case DECOMMISSIONED -> "broker 1 is to be emptied: its copies are made on others";
      case DECOMMISSIONED_WITHOUT_TARGET ->
          "broker 1 is to be emptied: no other broker is left for its copy";
      case COPIES_MISSING -> "1 of the 2 copies that are wanted are there";
      case RACK -> "two copies are in rack 1 while another rack has none";
      case LEADER_RACK -> throw new AssertionError("unknown to release e4e672d3");
      case TOPIC_UNEVEN -> "of 1 broker 2 has 3 copies and broker 4 has 5";
      case TOPIC_EXCHANGE ->
          "in exchange for a copy of another topic, of which broker 1 has too many";
      case COPIES_UNEVEN -> "broker 1 has 2 copies and broker 3 has 4";
      case DISK_UNEVEN -> "broker 1 holds 2 MB and broker 3 holds 4 MB";
      case LEADERS_UNEVEN -> "broker 1 leads 2 partitions and broker 3 leads 4";
      case TOPIC_LEADERS_UNEVEN -> "of 1 broker 2 leads 3 partitions and broker 4 leads 5";
      case TRAFFIC_UNEVEN ->
          "the leaders on broker 1 take in 2 kB/s and those on broker 3 take in 4 kB/s";
    };
  }

  @Test
  void vitalsRoundTrip() {
    var status =
        new NodeStatus(
            AdminFixture.STATUS.unheard(),
            AdminFixture.STATUS.waits(),
            List.of(),
            List.of(),
            Optional.of(1_800_000_000_123L),
            Optional.of(new NodeStatus.Disk("/data/a=b", 900, 80, true)),
            List.of("t-0", "t-1"),
            Optional.of(2.5),
            Optional.of(-4L));

    assertThat(StatusText.readVitals(StatusText.writeVitals(status))).isEqualTo(status);
    assertThat(StatusText.readWait("client=a&quota=b")).isEmpty();
  }
}
