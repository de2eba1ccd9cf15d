package io.dure.console.api;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.dure.base.NodeId;
import io.dure.console.FakeNode;
import io.dure.console.records.LocalRecordReader.Entry;
import io.dure.console.records.LocalRecordReader.Header;
import io.dure.console.records.LocalRecordReader.Visible;
import io.dure.http.Query;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests searches by key, header, field, words and time on a topic with three leaders. */
class RecordConditionsTest {
  private final FakeNode node = new FakeNode();
  private RecordApi api = new RecordApi(node);

  @BeforeEach
  void storeOrders() {
    node.brokers(3);
    node.topic("orders", 3, 3);
    node.responsiveNodes = Set.of(new NodeId(2), new NodeId(3));
    store(0, 1_000, "cust-100", "{\"currency\":\"KRW\",\"total\":{\"n\":5}}", "web");
    store(0, 5_000, "cust-1000", "{\"currency\":\"USD\",\"note\":\"KRW\"}", "webshop");
    store(0, 2_500, "late", "{}", "app");
    store(1, 2_000, "cust-100", "{\"currency\":\"USD\",\"total\":{\"n\":50}}", "app");
    store(2, 3_000, "cust-100", "not JSON", "web");
    store(2, 500, "early", "{}", "app");
  }

  private void store(int partition, long timeMs, String key, String value, String source) {
    TreeMap<Long, Entry> log =
        node.stored.computeIfAbsent(FakeNode.partition("orders", partition), _ -> new TreeMap<>());
    long offset = log.size();
    List<Header> headers = List.of(new Header("source", utf8(source)));
    log.put(offset, new Entry(offset, timeMs, utf8(key), utf8(value), headers, Visible.YES));
  }

  private static Optional<ByteBuffer> utf8(String text) {
    return Optional.of(ByteBuffer.wrap(text.getBytes(UTF_8)));
  }

  private String page(Map<String, String> values) {
    Map<String, String> all = new HashMap<>(values);
    all.put("topic", "orders");
    return new String(api.page(new Query("GET", "/api/records", all)).body(), UTF_8);
  }

  private List<String> found(Map<String, String> values) {
    return Pattern.compile("\"partition\":(\\d+),\"offset\":(\\d+),")
        .matcher(page(values))
        .results()
        .map(each -> each.group(1) + "-" + each.group(2))
        .toList();
  }

  @Test
  void exactKeyIsFoundInEveryPartition() {
    assertThat(found(Map.of("key", "cust-100"))).containsExactly("2-0", "1-0", "0-0");
    assertThat(found(Map.of("key", "CUST-100"))).isEmpty();
  }

  @Test
  void headerAndFieldMatchExactlyAndCanBeCombined() {
    assertThat(found(Map.of("header", "source=web"))).containsExactly("2-0", "0-0");
    assertThat(found(Map.of("field", "currency=KRW"))).containsExactly("0-0");
    assertThat(found(Map.of("field", "total.n=5"))).containsExactly("0-0");
    assertThat(found(Map.of("field", "currency=USD", "key", "cust-100"))).containsExactly("1-0");
  }

  @Test
  void allWordsMustOccurWhileFindIsOneText() {
    assertThat(found(Map.of("words", "\"currency\": \"krw\" "))).containsExactly("0-1", "0-0");
    assertThat(found(Map.of("words", "usd webshop"))).containsExactly("0-1");
    assertThat(found(Map.of("find", "JSON not"))).isEmpty();
    assertThat(found(Map.of("find", "not JSON"))).containsExactly("2-0");
  }

  @Test
  void timeRangeIsExactEvenIfTimestampsAreOutOfOrder() {
    assertThat(found(Map.of("from", "time:2000", "until", "5000")))
        .containsExactly("1-0", "0-2", "2-0");
    assertThat(found(Map.of("until", "2000"))).containsExactly("0-0", "2-1");
  }

  @Test
  void startTimeAloneSkipsOlderRecords() {
    assertThat(found(Map.of("from", "time:3000"))).containsExactly("2-0", "0-1");
  }

  @Test
  @Tag("slow")
  void eachUnexaminedRecordIsCountedOnceAcrossPages() {
    for (int i = 0; i < 60; i++) {
      store(i % 3, 6_000 + i, "k", i % 4 == 0 ? "{\"n\":1}" : "text", "app");
    }
    for (String from : List.of("earliest", "latest")) {
      List<JsonNode> pages = pages(Map.of("where", "value.n == 1", "from", from, "limit", "2"));

      assertThat(pages.stream().mapToInt(it -> it.get("records").size()).sum()).isEqualTo(15);
      assertThat(pages.stream().mapToInt(it -> it.get("unexamined").asInt()).sum()).isEqualTo(46);
      assertThat(pages.toString()).contains("not_json").doesNotContain("missing_field");
    }
  }

  @Test
  void missingFieldIsReportedOnlyIfNoPageHadIt() {
    assertThat(pages(Map.of("field", "curency=KRW")).getLast().toString())
        .contains("field curency;");
    assertThat(pages(Map.of("field", "note=KRW", "limit", "1")).toString())
        .doesNotContain("missing_field");
    assertThat(page(Map.of("field", "note=KRW", "at", "1,y.note"))).doesNotContain("missing_field");
    assertThat(page(Map.of("field", "note=KRW", "at", "1"))).contains("missing_field");
  }

  private List<JsonNode> pages(Map<String, String> values) {
    Map<String, String> next = new HashMap<>(values);
    List<JsonNode> pages = new ArrayList<>();
    do {
      try {
        pages.add(new ObjectMapper().readTree(page(next)));
      } catch (JsonProcessingException e) {
        throw new AssertionError(e);
      }
      next.put("at", pages.getLast().get("rest").asText());
    } while (!"".equals(next.get("at")));
    return pages;
  }

  @Test
  void typesAndEnvelopesAreDecoded() {
    store(1, 9_000, "\0\0\0\2", "{\"schema\":{},\"payload\":{\"id\":7}}", "app");

    assertThat(page(Map.of("keyType", "int", "key", "2", "field", "id=7")))
        .contains("\"keyFormat\":\"int\"", "\"keyDecoded\":\"Mg==\"")
        .contains("\"valuePayload\":\"{\\\"id\\\":7}\"");
  }

  @Test
  void malformedConditionsAreRejected() {
    for (Map<String, String> wrong :
        List.of(
            Map.of("field", "currency"),
            Map.of("key", "k".repeat(1_001)),
            Map.of("until", "soon"),
            Map.of("where", "id = 1"),
            Map.of("valueType", "float"),
            Map.of("keyType", "long", "key", "a"),
            Map.of("from", "time:2000", "until", "2000"))) {
      assertThatThrownBy(() -> page(wrong), "%s", wrong)
          .isInstanceOf(Query.InvalidQueryException.class);
    }
  }
}
