package io.dure.console.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.console.FakeNode;
import io.dure.console.records.LocalRecordReader.Entry;
import io.dure.console.records.LocalRecordReader.Header;
import io.dure.console.records.LocalRecordReader.Visible;
import io.dure.http.Query;
import io.dure.http.Response;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.MetadataRecord.PartitionCreated;
import io.dure.metadata.MetadataRecord.TopicCreated;
import io.dure.metadata.MetadataRecord.TopicDeleted;
import io.dure.metadata.TopicImage;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests paginated reads of records from partitions with different leaders. */
class RecordApiTest {
  private static final int PARTITIONS = 5;

  private final FakeNode node = new FakeNode();
  private final RecordApi api = new RecordApi(node);

  @BeforeEach
  void createTopicOnThreeBrokers() {
    node.brokers(3);
    node.topic("orders", PARTITIONS, 3);
    node.responsiveNodes = Set.of(new NodeId(2), new NodeId(3));
    deleteAll();
  }

  @Test
  void messagesReturnsConsecutiveRecordsAndNextOffset() {
    for (long offset = 0; offset < 40; offset += 2) {
      store(1, offset, 1_000 + offset, offset == 38 ? "x".repeat(20_000) : "v");
    }

    assertThat(messages("offset:5", 4)).contains("\"start\":0,\"end\":39,\"next\":13,");
    assertThat(messageOffsets("offset:5", 4)).containsExactly(6L, 8L, 10L, 12L);
    assertThat(messageOffsets("earliest", 2)).containsExactly(0L, 2L);
    assertThat(messageOffsets("time:1035", 50)).containsExactly(36L, 38L);
    assertThat(messageOffsets("latest", 5)).containsExactly(34L, 36L, 38L);
    assertThat(messages("offset:99", 5)).contains("\"next\":39,\"messages\":[]");
    String truncated = Base64.getEncoder().encodeToString(utf8("x".repeat(16 << 10)).array());
    assertThat(messages("latest", 1))
        .endsWith("\"valueSize\":20000,\"value\":\"" + truncated + "\"}]}");
  }

  private String messages(String from, int limit) {
    var values = Map.of("topic", "orders", "partition", "1", "from", from, "limit", "" + limit);
    Response response = api.messages(new Query("GET", "/api/messages", values));
    return new String(response.body(), StandardCharsets.UTF_8);
  }

  private List<Long> messageOffsets(String from, int limit) {
    return Pattern.compile("\"offset\":(\\d+)")
        .matcher(messages(from, limit))
        .results()
        .map(each -> Long.valueOf(each.group(1)))
        .toList();
  }

  private void deleteAll() {
    for (int p = 0; p < PARTITIONS; p++) {
      node.stored.put(FakeNode.partition("orders", p), new TreeMap<>());
    }
  }

  private void store(int partition, long offset, long timeMs, String value) {
    node.stored
        .get(FakeNode.partition("orders", partition))
        .put(offset, entry(offset, timeMs, value, List.of()));
  }

  private static Entry entry(long offset, long timeMs, String value, List<Header> headers) {
    return new Entry(
        offset,
        timeMs,
        Optional.of(utf8("key-" + offset)),
        Optional.of(utf8(value)),
        headers,
        Visible.YES);
  }

  private static ByteBuffer utf8(String text) {
    return ByteBuffer.wrap(text.getBytes(StandardCharsets.UTF_8));
  }

  private String page(Map<String, String> values) {
    Map<String, String> all = new HashMap<>(values);
    all.put("topic", "orders");
    Response response = api.page(new Query("GET", "/api/records", all));
    assertThat(response.status()).isEqualTo(200);
    return new String(response.body(), StandardCharsets.UTF_8);
  }

  private static String field(String json, String name) {
    Matcher found =
        Pattern.compile("\"" + name + "\":\"?([^\",]*(?:,[^\",]*:[^\",]*)*)").matcher(json);
    assertThat(found.find()).as(name + " in " + json).isTrue();
    return found.group(1);
  }

  /** Returns "PARTITION-OFFSET" for each record, in order. */
  private static List<String> records(String json) {
    return Pattern.compile("\"partition\":(\\d+),\"offset\":(\\d+),")
        .matcher(json)
        .results()
        .map(each -> each.group(1) + "-" + each.group(2))
        .toList();
  }

  /**
   * Fills five logs with increasing timestamps and with offset gaps like those left by compaction.
   * Returns all records, oldest first.
   */
  private List<String> manyRecords(Random random) {
    record At(long timeMs, String name) {}
    List<At> all = new ArrayList<>();
    long timeMs = 1_000;
    long[] next = new long[PARTITIONS];
    for (int i = 0; i < 200; i++) {
      int p = random.nextInt(PARTITIONS);
      timeMs += 1 + random.nextInt(5);
      next[p] += 1 + random.nextInt(3) / 2 * random.nextInt(25);
      store(p, next[p], timeMs, i % 40 == 3 ? "a Needle" : "hay");
      all.add(new At(timeMs, p + "-" + next[p]));
    }
    return all.stream().sorted(Comparator.comparingLong(At::timeMs)).map(At::name).toList();
  }

  @Test
  @Tag("slow")
  void paginationReturnsEachRecordOnceInTimestampOrder() {
    for (int seed = 0; seed < 5; seed++) {
      deleteAll();
      List<String> all = manyRecords(new Random(seed));
      for (String limit : List.of("3", "50", "500")) {
        assertThat(pages(Map.of("limit", limit, "from", "earliest")))
            .as("seed %d", seed)
            .isEqualTo(all);
        assertThat(pages(Map.of("limit", limit))).as("seed %d", seed).isEqualTo(all.reversed());
      }
    }
  }

  private List<String> pages(Map<String, String> values) {
    List<String> seen = new ArrayList<>();
    Map<String, String> next = new HashMap<>(values);
    long left = Long.MAX_VALUE;
    do {
      String page = page(next);
      assertThat(Long.parseLong(field(page, "left"))).isLessThan(left);
      left = Long.parseLong(field(page, "left"));
      seen.addAll(records(page));
      next.put("at", field(page, "rest"));
    } while (!next.getOrDefault("at", "").isEmpty());
    return seen;
  }

  @Test
  void searchFindsEachMatchOnceAndReportsProgress() {
    manyRecords(new Random(4));

    List<String> found = pages(Map.of("limit", "3", "find", "NEEDLE"));

    assertThat(found).hasSize(5).doesNotHaveDuplicates();
    assertThat(pages(Map.of("find", "needle", "from", "earliest"))).hasSize(5);
    String all = page(Map.of("find", "nowhere"));
    assertThat(field(all, "looked")).isEqualTo(field(all, "stored"));
    assertThat(field(all, "left")).isEqualTo("0");
    assertThat(field(all, "rest")).isEmpty();
  }

  /**
   * The page shows these records immediately and keeps reading until it has the requested number.
   */
  @Test
  void responseReportsTimestampUpToWhichItIsComplete() {
    for (int i = 0; i < 60; i++) {
      store(i % 3, i, 1_000 + i, "v");
    }

    String newest = page(Map.of("limit", "10"));
    assertThat(records(newest)).last().isEqualTo("2-50");
    assertThat(field(newest, "reached")).isEqualTo("1049");
    String oldest = page(Map.of("limit", "10", "from", "earliest"));
    assertThat(records(oldest)).last().isEqualTo("0-9");
    assertThat(field(oldest, "reached")).isEqualTo("1010");
    assertThat(page(Map.of("limit", "100"))).doesNotContain("reached");
  }

  @Test
  void searchIncludesKeysAndHeaders() {
    store(0, 17, 1_000, "v");
    node.stored
        .get(FakeNode.partition("orders", 1))
        .put(3L, entry(3, 1_001, "v", List.of(new Header("Trace", Optional.of(utf8("AbC"))))));

    assertThat(records(page(Map.of("find", "KEY-17")))).containsExactly("0-17");
    assertThat(records(page(Map.of("find", "trace")))).containsExactly("1-3");
    assertThat(records(page(Map.of("find", "abc")))).containsExactly("1-3");
  }

  @Test
  void longValueIsExcerptedAroundMatch() {
    store(0, 0, 1_000, "x".repeat(5_000) + "needle" + "y".repeat(5_000));

    String page = page(Map.of("find", "Needle"));

    String shown =
        new String(Base64.getDecoder().decode(field(page, "value")), StandardCharsets.UTF_8);
    assertThat(shown).hasSize(1_024).contains("needle");
    assertThat(field(page, "valueSize")).isEqualTo("10006");
    assertThat(field(page, "valueFrom")).isEqualTo("4800");
  }

  @Test
  void afterCursorReturnsOnlyNewRecords() {
    store(0, 0, 1_000, "a");
    String after = field(page(Map.of()), "after");
    assertThat(records(page(Map.of("at", after)))).isEmpty();

    store(0, 1, 1_001, "b");
    store(3, 0, 1_002, "c");

    assertThat(records(page(Map.of("at", after)))).containsExactly("3-0", "0-1");
  }

  @Test
  void partitionStartAndLimitParametersAreApplied() {
    for (int i = 0; i < 30; i++) {
      store(i % 2, i, 1_000 + i, "v");
    }

    assertThat(records(page(Map.of("partition", "1", "limit", "2"))))
        .containsExactly("1-29", "1-27");
    assertThat(records(page(Map.of("from", "offset:20", "limit", "3"))))
        .containsExactly("0-20", "1-21", "0-22");
    assertThat(records(page(Map.of("from", "time:1025", "limit", "2"))))
        .containsExactly("1-25", "0-26");
    assertThat(records(page(Map.of("from", "time:9999")))).isEmpty();
  }

  @Test
  void unavailablePartitionsAreReportedAndRetried() {
    store(0, 0, 1_000, "a");
    store(1, 0, 1_000, "b");
    node.responsiveNodes = Set.of(new NodeId(3));

    String page = page(Map.of());

    assertThat(page).contains("\"silent\":[1,4]", "\"leaderless\":[]");
    assertThat(records(page)).containsExactly("0-0");
    node.responsiveNodes = Set.of(new NodeId(2), new NodeId(3));
    assertThat(records(page(Map.of("at", field(page, "rest"))))).containsExactly("1-0");
  }

  @Test
  void leaderWithAnotherTopicOfTheSameNameReturnsNoRecords() {
    store(0, 0, 1_000, "a");
    TopicImage known = node.image().topic("orders").orElseThrow();
    var partition = new PartitionId(FakeNode.topicId("recreated"), 0);
    node.stored.put(partition, new TreeMap<>(Map.of(0L, entry(0, 2_000, "b", List.of()))));
    ClusterImage before = node.image();
    ClusterImage after =
        node.apply(
            new TopicDeleted(known.id()),
            new TopicCreated(partition.topic(), "orders", false),
            new PartitionCreated(partition, List.of(node.self())));
    // The console has the old metadata, and the leader that receives its request has the new.
    node.isLost =
        _ -> {
          node.image = after;
          return false;
        };

    node.image = before;
    assertThat(page(Map.of("partition", "0")))
        .contains("\"id\":\"" + known.id().value(), "\"records\":[]");
    node.image = before;
    assertThat(catchThrowable(() -> api.content(known, 0, 0))).hasMessageContaining("try again");
    node.image = before;
    var one = new Query("GET", "/api/record", Map.of("topic", "orders"));
    assertThat(catchThrowable(() -> api.one(one))).hasMessageContaining("try again");
  }

  @Test
  void leaderlessPartitionIsReported() {
    var id = FakeNode.topicId("young");
    node.apply(
        new TopicCreated(id, "young", false),
        new PartitionCreated(FakeNode.partition("young", 0), List.of(new NodeId(1))));

    Response response = api.page(new Query("GET", "/api/records", Map.of("topic", "young")));

    assertThat(new String(response.body(), StandardCharsets.UTF_8))
        .contains("\"leaderless\":[0],\"silent\":[]", "\"rest\":\"0\"");
  }

  @Test
  void invalidParametersAreRejected() {
    for (Map<String, String> wrong :
        List.of(
            Map.of("from", "yesterday"),
            Map.of("limit", "501"),
            Map.of("partition", "5"),
            Map.of("at", "0:1"),
            Map.of("at", "0:x:2:3"),
            Map.of("find", "x".repeat(1_001)))) {
      assertThat(catchThrowable(() -> page(wrong)))
          .as("%s", wrong)
          .isInstanceOf(Query.InvalidQueryException.class);
    }
    assertThat(api.page(new Query("GET", "/api/records", Map.of("topic", "none"))).status())
        .isEqualTo(404);
  }

  @Test
  void largeRecordIsReturnedInChunks() {
    String value = "0123456789".repeat(150_000);
    store(2, 8, 1_000, value);

    var read = new StringBuilder();
    while (read.length() < value.length()) {
      String piece = one(8, read.length(), 200);
      assertThat(field(piece, "valueSize")).isEqualTo("" + value.length());
      read.append(
          new String(Base64.getDecoder().decode(field(piece, "value")), StandardCharsets.UTF_8));
    }

    assertThat(read.toString()).isEqualTo(value);
    assertThat(one(7, 0, 404)).contains("no record at offset 7");
    assertThat(one(9, 0, 404)).contains("no record at offset 9");
  }

  private String one(long offset, int skip, int status) {
    Response response =
        api.one(
            new Query(
                "GET",
                "/api/record",
                Map.of(
                    "topic",
                    "orders",
                    "partition",
                    "2",
                    "offset",
                    "" + offset,
                    "skip",
                    "" + skip)));
    assertThat(response.status()).isEqualTo(status);
    return new String(response.body(), StandardCharsets.UTF_8);
  }
}
