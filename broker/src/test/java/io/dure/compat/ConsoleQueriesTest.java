package io.dure.compat;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dure.codec.MalformedData;
import io.dure.compat.Protocol10Requests.Translation;
import io.dure.rpc.ConsoleRequest;
import io.dure.rpc.ConsoleRequest.Backlog;
import io.dure.rpc.ConsoleRequest.Backlogs;
import io.dure.rpc.ConsoleRequest.Clients;
import io.dure.rpc.ConsoleRequest.Denials;
import io.dure.rpc.ConsoleRequest.From;
import io.dure.rpc.ConsoleRequest.Link;
import io.dure.rpc.ConsoleRequest.Messages;
import io.dure.rpc.ConsoleRequest.MetricsHistory;
import io.dure.rpc.ConsoleRequest.OneRecord;
import io.dure.rpc.ConsoleRequest.Records;
import io.dure.rpc.ConsoleRequest.Records.Part;
import io.dure.rpc.ConsoleRequest.Rendered;
import io.dure.rpc.ConsoleRequest.Replicas;
import io.dure.rpc.ConsoleRequest.Sizes;
import io.dure.rpc.ConsoleRequest.TopicPartition;
import io.dure.rpc.Denial;
import io.dure.rpc.PartitionPage;
import io.dure.rpc.PartitionPage.Ends;
import io.dure.rpc.PartitionPage.Found;
import io.dure.rpc.PartitionPage.Range;
import io.dure.rpc.RequestCodec;
import io.dure.security.Acl;
import io.dure.security.AclOperation;
import io.dure.security.PermissionType;
import io.dure.security.ResourcePattern;
import io.dure.security.ResourceType;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests console queries and responses in the formats of release e4e672d3. */
class ConsoleQueriesTest {
  private static final TopicPartition ORDERS = new TopicPartition("orders", 4);

  @Test
  void renderedResponsesArePassedOnUnchanged() {
    String json = "[{\"client\":\"두레\"}]";
    var rendered = new Rendered(json);

    assertExchange(new MetricsHistory(7), "numbers?since=7", rendered, json);
    assertExchange(
        new Replicas("orders", 100, 50), "replicas?topic=orders&from=100&count=50", rendered, json);
    assertExchange(new Clients("a&b 한"), "clients?filter=a%26b+%ED%95%9C", rendered, json);
    assertExchange(new Clients(""), "clients?filter=", rendered, json);
    Map.of(
            new From.Earliest(), "earliest",
            new From.Latest(), "latest",
            new From.Offset(9), "offset%3A9",
            new From.Time(8), "time%3A8")
        .forEach((from, text) ->
            assertExchange(
                new Messages(ORDERS, from, 3),
                "messages?topic=orders&partition=4&limit=3&from=" + text,
                rendered,
                json));
  }

  @Test
  void missingRecordIsEncodedAsGone() {
    var request = new OneRecord(ORDERS, 5, 6);
    String query = "record?topic=orders&partition=4&offset=5&skip=6";

    assertExchange(request, query, new OneRecord.Response(Optional.of(new Rendered("{}"))), "{}");
    assertExchange(request, query, new OneRecord.Response(Optional.empty()), "gone");
  }

  @Test
  void recordPageIsEncodedAsPartAndRecordLines() {
    List<Part> parts =
        List.of(
            Part.all(0),
            new Part(1, Optional.of(new Range(2, 9)), 77),
            new Part(2, Optional.of(new Range(5, Part.OPEN)), -1));
    List<Found> found = List.of(new Found(8, 88, "{\"key\":\"a b\"}"), new Found(7, 87, "{}"));

    assertExchange(
        new Records("orders", new From.Latest(), 50, "a&b", parts),
        "records?topic=orders&from=latest&limit=50&find=a%26b&at=0,1:2:9:77,2:5::-1",
        new Records.Response(
            List.of(
                new PartitionPage(0, new Ends(1, 9), 8, new Range(1, 7), 87, true, found),
                new PartitionPage(1, new Ends(0, 3), 0, new Range(3, 3), -1, false, List.of()))),
        """
        part 0 1 9 8 1 7 87 true
        found 8 88 {"key":"a b"}
        found 7 87 {}
        part 1 0 3 0 3 3 -1 false
        """);
  }

  @Test
  void backlogsAndSizesAreOneLinePerPartition() {
    assertExchange(
        new Backlogs(Map.of(ORDERS, 90L)),
        "unread?at=orders:4:90",
        new Backlogs.Response(Map.of(ORDERS, new Backlog(100, -1))),
        "orders 4 100 -1\n");
    assertExchange(
        new Sizes(List.of(ORDERS, new TopicPartition("a.b", 0))),
        "sizes?at=orders:4,a.b:0",
        new Sizes.Response(Map.of(ORDERS, 512L)),
        "orders 4 512\n");
  }

  @Test
  void denialsAreJsonWithRuleAndCommand() {
    var rule =
        new Acl(
            ResourcePattern.prefixed(ResourceType.TOPIC, "ord"),
            "User:CN=app, O=x",
            "10.0.0.7",
            AclOperation.READ,
            PermissionType.DENY);

    assertExchange(
        new Denials(),
        "denials?",
        new Denials.Response(
            List.of(
                denial("orders", Optional.of(rule)),
                denial("orders", Optional.empty()),
                denial("\"},{\\ \n\u001b두레", Optional.empty()))),
        """
        [{"principal":"User:app","host":"10.0.0.7","operation":"READ","type":"TOPIC",\
        "name":"orders","rule":"DENY READ TOPIC ord*, User:CN=app, O=x, host 10.0.0.7",\
        "command":"./dure acl remove 'User:CN=app, O=x' read topic 'ord*' --deny --from 10.0.0.7",\
        "times":3,"first":1,"last":2},\
        {"principal":"User:app","host":"10.0.0.7","operation":"READ","type":"TOPIC",\
        "name":"orders","rule":"","command":"./dure acl add app read topic orders",\
        "times":3,"first":1,"last":2},\
        {"principal":"User:app","host":"10.0.0.7","operation":"READ","type":"TOPIC",\
        "name":"\\"},{\\\\ \\n\\u001b두레","rule":"","command":"","times":3,"first":1,"last":2}]\
        """);
  }

  @Test
  void emptyOrMalformedTextYieldsNoResponse() {
    assertThat(response(new MetricsHistory(0), "")).isEmpty();
    assertThat(response(new Sizes(List.of(ORDERS)), "orders 4 1,5\n")).isEmpty();
    assertThat(response(new Backlogs(Map.of(ORDERS, 1L)), "orders 4\n")).isEmpty();
    assertThat(response(new Denials(), "[{\"name\":")).isEmpty();
    assertThat(response(new Records("orders", new From.Latest(), 1, "", List.of()), "part ٤x"))
        .isEmpty();
  }

  @Test
  void requestUnknownToPreviousReleaseBecomesEmptyQuery() {
    assertThat(Protocol10Requests.outgoing(RequestCodec.encode(new Link())).request())
        .isEqualTo(oldRequest(""));
    assertThat(response(new Link(), "")).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "numbers", "other?", "numbers?since=x", "unread?at=t:1", "record?%"})
  void unknownOrMalformedQueryBecomesAnUnknownRequest(String query) {
    ByteBuffer typed = Protocol10Requests.incoming(oldRequest(query)).request();

    assertThatThrownBy(() -> RequestCodec.decode(typed))
        .isInstanceOf(MalformedData.UnknownType.class);
  }

  private static Denial denial(String name, Optional<Acl> rule) {
    return new Denial(
        "User:app", "10.0.0.7", AclOperation.READ, ResourceType.TOPIC, name, rule, 3, 1, 2);
  }

  private static <R> void assertExchange(
      ConsoleRequest<R> request, String query, R response, String text) {
    assertThat(Protocol10Requests.outgoing(RequestCodec.encode(request)).request())
        .as(query)
        .isEqualTo(oldRequest(query));
    assertThat(response(request, text)).contains(response);

    Translation incoming = Protocol10Requests.incoming(oldRequest(query));
    assertThat(RequestCodec.decode(incoming.request())).isEqualTo(request);
    Optional<ByteBuffer> written =
        incoming.response().apply(RequestCodec.encodeResponse(request, response));
    assertThat(written.map(Protocol10Requests::utf8)).contains(text);
  }

  private static <R> Optional<R> response(ConsoleRequest<R> request, String text) {
    return Protocol10Requests.outgoing(RequestCodec.encode(request))
        .response()
        .apply(StandardCharsets.UTF_8.encode(text))
        .map(bytes -> RequestCodec.decodeResponse(request, bytes));
  }

  private static ByteBuffer oldRequest(String query) {
    return Protocol10Requests.textRequest((short) -2, query);
  }
}
