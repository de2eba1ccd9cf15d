package io.dure.it.registry;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dure.it.fixture.ClusterFork;
import io.dure.it.fixture.DureProcess;
import io.dure.it.fixture.DureProcess.Result;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.InvalidRecordException;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Writes to topics that validate their records, with clients, the commands and HTTP. */
@Tag("soak")
@Timeout(300)
class ValidationIT {
  private static final String SALE =
      """
      {"type": "record", "name": "Sale", "fields": [
        {"name": "id", "type": "long"}, {"name": "total", "type": "double"}]}\
      """;

  @TempDir private static Path directory;
  private static ClusterFork cluster;

  @BeforeAll
  static void start() throws IOException {
    cluster = ClusterFork.start(3, directory, "registry=:0", "registry.produce.enable=true");
    Files.writeString(directory.resolve("sale.avsc"), SALE);
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  @ParameterizedTest
  @ValueSource(strings = {"none", "zstd"})
  void producersSeeTheReasonAndContinue(String codec) throws Exception {
    String topic = "rule-" + codec;
    int id = create(topic, "record.rule=value.total>=0");
    try (var plain = producer(Map.of("compression.type", codec, "linger.ms", 60_000));
        var transactional =
            producer(Map.of("compression.type", codec, "transactional.id", topic))) {
      var neighbor = plain.send(new ProducerRecord<>(topic, sale(id, 1, 1)));
      var invalid = plain.send(new ProducerRecord<>(topic, sale(id, 2, -1)));
      plain.flush();
      assertThatThrownBy(invalid::get)
          .hasCauseInstanceOf(InvalidRecordException.class)
          .hasMessageContaining("value.total>=0");
      assertThatThrownBy(neighbor::get).hasMessageContaining("part of a batch");
      var _ = plain.send(new ProducerRecord<>(topic, sale(id, 3, 1)));
      var _ = plain.send(new ProducerRecord<>(topic, new byte[] {'k'}, null));
      plain.flush();

      transactional.initTransactions();
      transactional.beginTransaction();
      transactional.send(new ProducerRecord<>(topic, sale(id, 4, 1))).get();
      var truncated =
          transactional.send(new ProducerRecord<>(topic, Arrays.copyOf(sale(id, 5, 1), 9)));
      assertThatThrownBy(truncated::get).hasMessageContaining("total");
      transactional.abortTransaction();
      transactional.beginTransaction();
      transactional.send(new ProducerRecord<>(topic, sale(id, 6, 1))).get();
      transactional.commitTransaction();
    }

    assertThat(ok("consume " + topic + " -n 3 -o csv --columns id,_tombstone"))
        .isEqualTo("id,_tombstone\r\n3,\r\n,true\r\n6,\r\n");
  }

  @Test
  void ruleAndSchemaMustAgree() throws Exception {
    create("agree", "record.rule=value.total>=0");
    Files.writeString(
        directory.resolve("less.avsc"),
        SALE.replace(", {\"name\": \"total\", \"type\": \"double\"}", ""));

    assertThat(dure("config set topic agree record.rule=value.totl>0").errors())
        .contains("did you mean total?");
    assertThat(dure("config set topic agree record.rule=value.total>").errors())
        .contains("Invalid record.rule");
    Result registration = dure("schema register agree less.avsc");
    assertThat(registration.out() + registration.errors()).contains("value.total", "rule");
    assertThat(registration.status()).isOne();
  }

  @Test
  void fileChangesARuleAndItsSchemaTogether() throws Exception {
    String file = "topics:\n  filed:\n    schema: %s\n    record.rule: value.%s >= 0\n";
    Files.writeString(
        directory.resolve("tip.avsc"),
        SALE.replace("]}", ", {\"name\": \"tip\", \"type\": \"int\", \"default\": 0}]}"));
    Files.writeString(directory.resolve("0.yaml"), file.formatted("sale.avsc", "tip"));
    Files.writeString(directory.resolve("1.yaml"), file.formatted("sale.avsc", "total"));
    Files.writeString(directory.resolve("2.yaml"), file.formatted("tip.avsc", "tip"));

    assertThat(dure("plan 0.yaml").errors()).contains("no field value.tip");
    ok("apply 1.yaml");
    ok("apply 2.yaml");

    assertThat(dure("produce filed -m {\"id\":1,\"total\":1,\"tip\":-1}").errors())
        .contains("value.tip >= 0");
  }

  @Test
  void confluentSettingsCheckOnlyTheId() throws Exception {
    int id = create("ids", "confluent.value.schema.validation=true");
    try (var producer = producer(Map.of())) {
      producer.send(new ProducerRecord<>("ids", Arrays.copyOf(sale(id, 1, 1), 5))).get();
      assertThatThrownBy(producer.send(new ProducerRecord<>("ids", sale(id + 99, 1, 1)))::get)
          .hasMessageContaining("not a version of ids-value");
    }
    assertThat(dure("consume ids -e -o csv").errors()).contains("1 record", "could not be decoded");
    ok("topic create keys -c confluent.key.schema.validation=true");
    assertThat(dure("produce keys --key k -m v").errors()).contains("no subject keys-key");
    assertThat(
            dure("config set topic ids confluent.value.subject.name.strategy=x.RecordNameStrategy")
                .errors())
        .contains("TopicNameStrategy");
  }

  @Test
  void warningsNameTheClientAndScanFindsTheRecords() throws Exception {
    int id = create("warned", "schema.validation=warn");
    try (var producer = producer(Map.of("client.id", "billing"))) {
      producer.send(new ProducerRecord<>("warned", sale(id, 1, -1))).get();
      producer.send(new ProducerRecord<>("warned", "{}".getBytes(UTF_8))).get();

      assertThat(ok("client describe --client-id billing")).contains("the value has no schema ID");
      assertThat(dure("doctor").out()).contains("warned", "billing");
    }
    assertThat(dure("consume warned -e -o csv").errors()).isEmpty();
    Result scan = dure("schema scan warned");
    assertThat(scan.out()).contains("1 of 2 records would be rejected", "no schema ID");
    assertThat(scan.status()).isOne();
    assertThat(dure("schema scan warned --rule value.total>0").out()).contains("2 of 2");
  }

  @Test
  void csvFileIsWrittenWholeOrNotAtAll() throws Exception {
    create("sheet", "record.rule=value.total>=0");
    Files.writeString(directory.resolve("bad.csv"), "ID;Total\n1;2,5\n2;-1\n");
    Files.writeString(directory.resolve("good.csv"), "ID;Total\n1;2,5\n9007199254740993;0\n");

    assertThat(dure("produce sheet --input csv --file bad.csv").errors())
        .contains("bad.csv, line 3", "no record was written");
    ok("produce sheet --input csv --key-field id --file good.csv");
    assertThat(dure("produce sheet -m {\"id\":1}").errors()).contains("total");
    assertThat(dure("produce sheet --raw -m {}").errors()).contains("no schema ID");

    String export = ok("consume sheet -e -o csv");
    assertThat(export)
        .matches(
            "(?s)_topic,_partition,_offset,_timestamp,_key,id,total\r\n.*,\"1\",1,2.5\r\n.*\",9007199254740993,0.0\r\n");
    Files.writeString(directory.resolve("export.csv"), export);
    create("sheet-copy", "schema.validation=reject");
    ok("produce sheet-copy --input csv --file export.csv");
    assertThat(ok("consume sheet-copy -e --format %k=%s;"))
        .isEqualTo(ok("consume sheet -e --format %k=%s;"));
  }

  @Test
  void topicsAreMergedByTime() throws Exception {
    ok("topic create merge-a");
    ok("topic create merge-b");
    long nowMs = System.currentTimeMillis();
    try (var producer = producer(Map.of())) {
      for (int i = 0; i < 6; i++) {
        producer
            .send(
                new ProducerRecord<>(
                    i % 3 == 0 ? "merge-a" : "merge-b",
                    0,
                    nowMs + i,
                    null,
                    ("" + i).getBytes(UTF_8)))
            .get();
      }
    }

    assertThat(ok("consume --regex merge-.* --since yesterday -e --merge --format %s"))
        .isEqualTo("0\n1\n2\n3\n4\n5\n");
  }

  @Test
  void postedRecordsAreEncodedAndValidated() throws Exception {
    create("hooks", "record.rule=value.total>=0");
    String json = "application/json";
    String records = "application/vnd.kafka.json.v2+json";

    assertThat(post("hooks?keyField=id", json, "{\"id\": 1, \"total\": 2}"))
        .startsWith("200")
        .contains("\"offset\":0,\"error_code\":null");
    assertThat(post("hooks", json, "{\"id\": 2, \"total\": -2}"))
        .startsWith("422")
        .contains("value.total>=0");
    assertThat(post("hooks", json, "{\"id\": 2")).startsWith("422");
    assertThat(post("hooks?raw=1", json, "{\"id\": 2, \"total\": 2}"))
        .startsWith("422")
        .contains("true or false");
    assertThat(post("absent", json, "{}")).startsWith("404");
    assertThat(post("hooks", "text/plain", "{}")).startsWith("415");
    assertThat(post("hooks", json, "{\"id\": 2, \"total\": 2}", "Origin", "https://other.example"))
        .startsWith("403");
    assertThat(
            post(
                "hooks",
                records,
                "{\"records\": [{\"value\": {\"id\": 3, \"total\": 0}}, {\"value\": {\"id\": 4, \"total\": -1}}]}"))
        .startsWith("422")
        .contains("records[1]");
    assertThat(
            post(
                "hooks",
                records,
                "{\"records\": [{\"key\": 5, \"value\": {\"id\": 5, \"total\": 0}}]}"))
        .startsWith("200");

    assertThat(ok("consume hooks -e -o csv --columns _key,id"))
        .isEqualTo("_key,id\r\n\"1\",1\r\n\"5\",5\r\n");
  }

  private static String post(String target, String type, String body, String... headers)
      throws Exception {
    var request =
        HttpRequest.newBuilder(URI.create(cluster.broker(2).registry() + "/topics/" + target))
            .header("Content-Type", type)
            .POST(BodyPublishers.ofString(body));
    try (var http = HttpClient.newHttpClient()) {
      var response =
          http.send(
              (headers.length == 0 ? request : request.headers(headers)).build(),
              BodyHandlers.ofString());
      return response.statusCode() + " " + response.body();
    }
  }

  /** Creates a topic with one partition and a subject, and returns the ID of its schema. */
  private static int create(String topic, String setting) throws Exception {
    String registered = ok("schema register " + topic + "-value sale.avsc");
    ok("topic create " + topic + " --partitions 1 -c " + setting);
    return Integer.parseInt(registered.substring(registered.lastIndexOf(' ')).strip());
  }

  private static byte[] sale(int schemaId, int id, double total) {
    return ByteBuffer.allocate(14)
        .put((byte) 0)
        .putInt(schemaId)
        .put((byte) (2 * id))
        .order(ByteOrder.LITTLE_ENDIAN)
        .putDouble(total)
        .array();
  }

  private static KafkaProducer<byte[], byte[]> producer(Map<String, Object> more) {
    Map<String, Object> settings = new HashMap<>(more);
    settings.put("bootstrap.servers", cluster.bootstrap());
    return new KafkaProducer<>(settings, new ByteArraySerializer(), new ByteArraySerializer());
  }

  private static Result dure(String line) throws Exception {
    return DureProcess.runIn(directory, cluster.bootstrap(), "", line.split(" "));
  }

  private static String ok(String line) throws Exception {
    Result result = dure(line);
    assertThat(result.status()).as(result.errors()).isZero();
    return result.out();
  }
}
