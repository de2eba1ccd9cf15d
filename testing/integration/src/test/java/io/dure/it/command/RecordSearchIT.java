package io.dure.it.command;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.dure.it.fixture.ClusterFork;
import io.dure.it.fixture.DureProcess;
import io.dure.it.fixture.DureProcess.Result;
import io.dure.schema.FakeRegistry;
import io.dure.text.DataType;
import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** Tests that {@code consume} and the console find the same records, and report the same gaps. */
@Tag("soak")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@SuppressWarnings("NullAway.Init")
class RecordSearchIT {
  private static final long HOUR_MS = 3_600_000;

  private final long nowMs = System.currentTimeMillis();
  private ClusterFork cluster;
  private KafkaProducer<byte[], byte[]> producer;

  @BeforeAll
  void startOneBroker(@TempDir Path directory) throws Exception {
    cluster = ClusterFork.start(1, directory, "console=127.0.0.1:0");
    Map<String, Object> client = Map.of("bootstrap.servers", cluster.bootstrap());
    try (Admin admin = Admin.create(client)) {
      admin
          .createTopics(
              List.of("late", "mixed", "counts", "copy", "aborted", "open").stream()
                  .map(name -> new NewTopic(name, 1, (short) 1))
                  .toList())
          .all()
          .get();
    }
    producer = new KafkaProducer<>(client, new ByteArraySerializer(), new ByteArraySerializer());
    try (var registry = new FakeRegistry()) {
      send("mixed", nowMs, registry.record("avro"));
    }
    for (String value :
        List.of(
            "{\"id\":400,\"tier\":\"gold\",\"name\":\"Zoë\"}",
            "{\"schema\":{\"type\":\"struct\"},\"payload\":{\"id\":401}}",
            "plain text")) {
      send("mixed", nowMs, value.getBytes(UTF_8));
    }
  }

  @AfterAll
  void stopCluster() {
    producer.close();
    cluster.close();
  }

  @Test
  void timeRangeIncludesLateRecords() throws Exception {
    for (long ageHours : new long[] {3, 0, 3, 5, 3}) {
      send("late", nowMs - ageHours * HOUR_MS, new byte[] {'a'});
    }
    long since = nowMs - 4 * HOUR_MS;

    assertThat(dure("", "consume late --since 4h --until 2h -f %o").out()).isEqualTo("0\n2\n4\n");
    assertThat(dure("", "consume late --since 4h --until 2h --stop-early -f %o").out())
        .isEqualTo("0\n");
    assertThat(offsets(page("late&from=time:" + since + "&until=" + (since + 2 * HOUR_MS))))
        .isEqualTo("0\n2\n4\n");
    assertThat(offsets(page("late&from=time:" + since))).isEqualTo("0\n1\n2\n4\n");
  }

  @Test
  void bothSearchesHaveTheSameMatchesAndNotices() throws Exception {
    assertBoth("--field", "field", "id!=400", "2\n", 2);
    assertBoth("--field", "field", "tier=\"gold\"", "1\n", 2);
    assertBoth("--field", "field", "idd>=400", "", 2);
    assertBoth("--grep", "words", "ZOË", "1\n", 1);
    assertBoth("--where", "where", "value.id==401||value.tier=='gold'", "1\n2\n", 2);
  }

  private void assertBoth(
      String option, String parameter, String text, String offsets, int unexamined)
      throws Exception {
    Result result = dure("", "consume mixed -e -f %o " + option + " " + text);
    JsonNode page = page("mixed&from=earliest&" + parameter + "=" + URLEncoder.encode(text, UTF_8));

    assertThat(List.of(result.out(), offsets(page))).as(text).containsOnly(offsets);
    assertThat(page.get("unexamined").asInt()).isEqualTo(unexamined);
    assertThat(result.errors())
        .contains("1 record could not be examined: a schema ID was not decoded")
        .contains(page.get("notices").findValuesAsText("message"))
        .hasLineCount(unexamined + (offsets.isEmpty() ? 1 : 0));
  }

  @Test
  void payloadIsPrintedOnRequest() throws Exception {
    assertThat(dure("", "consume mixed --offset 2 -n 1 --payload").out())
        .isEqualTo("{\"id\":401}\n");
  }

  @Test
  @Tag("check")
  void numbersAreReadWithoutTheRegistryAndCopiedExactly() throws Exception {
    var record =
        new ProducerRecord<>("counts", DataType.INT.parse("7"), DataType.LONG.parse("20000000"));
    record.headers().add("kafka_dlt-original-offset", DataType.LONG.parse("42"));
    producer.send(record).get();
    String options = " -e --key-type int --value-type long --key 7 -f %k/%v/%h";

    Result copied = dure(dure("", "consume counts -e -o json").out(), "produce copy --input json");

    assertThat(copied.errors()).doesNotContain("warning");
    try (var registry = new FakeRegistry()) {
      assertThat(
              dure("", "consume counts copy --schema-registry " + registry.url() + options).out())
          .isEqualTo("7/20000000/kafka_dlt-original-offset=42\n".repeat(2));
    }
  }

  @Test
  void abortedRecordsOfTheConsoleArePrintedOnRequest() throws Exception {
    Map<String, Object> settings =
        Map.of("bootstrap.servers", cluster.bootstrap(), "transactional.id", "a");
    try (var writer =
        new KafkaProducer<>(settings, new ByteArraySerializer(), new ByteArraySerializer())) {
      writer.initTransactions();
      writer.beginTransaction();
      writer.send(new ProducerRecord<>("aborted", new byte[] {'a'})).get();
      writer.abortTransaction();
    }

    assertThat(dure("", "consume aborted -e").out()).isEmpty();
    assertThat(dure("", "consume aborted -e -f %o --uncommitted").out())
        .isEqualTo("0\n")
        .isEqualTo(offsets(page("aborted")));
  }

  @Test
  void recordsBehindAnOpenTransactionAreReported() throws Exception {
    Map<String, Object> settings =
        Map.of("bootstrap.servers", cluster.bootstrap(), "transactional.id", "open");
    send("open", nowMs - 2 * HOUR_MS, new byte[] {'a'});
    try (var writer =
        new KafkaProducer<>(settings, new ByteArraySerializer(), new ByteArraySerializer())) {
      writer.initTransactions();
      writer.beginTransaction();
      writer.send(new ProducerRecord<>("open", new byte[] {'b'})).get();
      send("open", nowMs - 2 * HOUR_MS, new byte[] {'c'});

      for (String range : List.of("-e", "--last 5", "--until 1h", "-e -g open")) {
        Result result = dure("", "consume open " + range);
        assertThat(result.out()).isEqualTo("a\n");
        assertThat(result.errors())
            .contains("open-0 (2 offsets)", "--uncommitted", "transaction list");
      }
      assertThat(dure("", "consume open -e --uncommitted").errors()).doesNotContain("warning");
      assertThat(dure("", "consume open --until 3h --stop-early").errors())
          .doesNotContain("warning");
      writer.abortTransaction();
    }
  }

  @Test
  void missingNestedFieldSuggestsANameWithADot() throws Exception {
    assertThat(dure("", "consume mixed -e --field a.b=3").errors())
        .contains("--where 'value[\"a.b\"]==3'");
    assertThat(dure("", "consume mixed -e --field ab=3").errors())
        .contains("has the field ab")
        .doesNotContain("--where");
  }

  private void send(String topic, long timeMs, byte[] value) throws Exception {
    producer.send(new ProducerRecord<>(topic, 0, timeMs, null, value)).get();
  }

  private JsonNode page(String query) throws IOException {
    URI uri = URI.create(cluster.broker(1).console() + "/api/records?topic=" + query);
    try (var body = uri.toURL().openStream()) {
      return new ObjectMapper().readTree(body);
    }
  }

  private static String offsets(JsonNode page) {
    List<String> lines = new ArrayList<>();
    page.get("records").forEach(record -> lines.add(record.get("offset") + "\n"));
    return String.join("", lines);
  }

  private Result dure(String input, String words) throws Exception {
    Result result = DureProcess.run(cluster.bootstrap(), input, words.split(" "));
    assertThat(result.status()).as(result.errors()).isZero();
    return result;
  }
}
