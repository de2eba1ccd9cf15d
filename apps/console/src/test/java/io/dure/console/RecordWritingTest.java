package io.dure.console;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.Endpoint;
import io.dure.console.records.LocalRecordReader;
import io.dure.console.records.LocalRecordReader.Entry;
import io.dure.console.records.LocalRecordReader.Visible;
import io.dure.http.ConsoleSettings;
import io.dure.http.ConsoleSettings.Write;
import io.dure.http.login.FakeAccounts;
import io.dure.metadata.MetadataRecord;
import io.dure.rpc.ConsoleRequest;
import io.dure.rpc.ConsoleRequest.Content;
import io.dure.rpc.RecordContent;
import io.dure.rpc.RecordContent.Header;
import io.dure.security.AclOperation;
import io.dure.security.ResourceType;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.ByteBuffer;
import java.util.Base64;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests writing and resending records over HTTP, with ACLs and quotas. */
class RecordWritingTest {
  private static final String RESEND = "/api/record/resend";
  private static final String FROM_DEAD =
      "topic=orders&source=dead&sourcePartition=0&sourceOffset=";

  private final FakeNode node = new FakeNode();
  private final FakeAccounts accounts = new FakeAccounts();
  private final HttpClient client = HttpClient.newHttpClient();
  private final TreeMap<Long, Entry> dead = new TreeMap<>();
  private final List<RecordContent> written = node.admin.written;
  private final Console console = new Console(node, node, node);

  @BeforeEach
  void createTopics() {
    node.brokers(1);
    node.topic("orders", 2, 1);
    node.topic("dead", 1, 1);
    node.stored.put(FakeNode.partition("dead", 0), dead);
    store(0, utf8("v"), List.of());
    accounts.passwords.put("ann", "secret");
  }

  @AfterEach
  void close() {
    console.close();
    client.close();
  }

  private Endpoint open(Write write) throws IOException {
    return console.open(
        new ConsoleSettings(
            new Endpoint("127.0.0.1", 0),
            0,
            write,
            List.of(),
            List.of(),
            Optional.empty(),
            Optional.of(new ConsoleSettings.Login(accounts, true))));
  }

  private void store(
      long offset, Optional<ByteBuffer> value, List<LocalRecordReader.Header> headers) {
    dead.put(offset, new Entry(offset, 5, utf8(""), value, headers, Visible.YES));
  }

  private void allow(AclOperation operation, String topic) {
    accounts.allow("ann", operation, ResourceType.TOPIC, topic);
  }

  private void allowResending() {
    allow(AclOperation.READ, "dead");
    allow(AclOperation.WRITE, "orders");
  }

  private static Optional<ByteBuffer> utf8(String text) {
    return Optional.of(ByteBuffer.wrap(text.getBytes(UTF_8)));
  }

  private HttpResponse<String> post(Endpoint at, String path, String form) throws Exception {
    String login = Base64.getEncoder().encodeToString("ann:secret".getBytes(UTF_8));
    return client.send(
        HttpRequest.newBuilder(URI.create("http://" + at + path))
            .headers("Authorization", "Basic " + login, "X-Dure-Console", "1")
            .POST(BodyPublishers.ofString(form))
            .build(),
        BodyHandlers.ofString());
  }

  @Test
  void tombstoneIsWrittenWithHeadersInOrder() throws Exception {
    Endpoint at = open(Write.LOCAL);
    allow(AclOperation.WRITE, "orders");

    post(at, "/api/messages", "topic=orders&key=k&header.1.key=a&header.0.key=a&header.0.value=");

    List<Header> headers = List.of(new Header("a", utf8("")), new Header("a", Optional.empty()));
    assertThat(written).containsExactly(new RecordContent(utf8("k"), Optional.empty(), headers));
    for (String stray : List.of("header.1.key=a", "header.0.value=a", "header.a=b")) {
      assertThat(post(at, "/api/messages", "topic=orders&" + stray).statusCode()).isEqualTo(400);
    }
  }

  @Test
  void misspelledValueIsNotTakenForATombstoneOrForTheOriginal() throws Exception {
    Endpoint at = open(Write.LOCAL);
    allowResending();

    HttpResponse<String> response = post(at, "/api/messages", "topic=orders&key=k&vaule=v");

    assertThat(response.statusCode()).isEqualTo(400);
    assertThat(response.body()).contains("unknown parameter vaule", "key, value");
    assertThat(post(at, RESEND, FROM_DEAD + "0&vaule=v").statusCode()).isEqualTo(400);
    assertThat(written).isEmpty();
  }

  @Test
  void repeatedWriteWithoutKeyReachesThePartitionThatCanDetectIt() throws Exception {
    Endpoint at = open(Write.LOCAL);
    allow(AclOperation.WRITE, "orders");
    String write = "topic=orders&value=v&producer=6";

    for (int i = 0; i < 20; i++) {
      assertThat(post(at, "/api/messages", write + "&sequence=3").body())
          .contains("\"partition\":1");
    }
    assertThat(post(at, "/api/messages", write).body()).contains("sequence is required");
    assertThat(post(at, "/api/messages", write + "&sequence=32767").statusCode()).isEqualTo(400);
  }

  /** Creates the compacted topic "state". Each partition has one record. */
  private Endpoint openWithState(AclOperation... operations) throws IOException {
    node.topic("state", 4, 1);
    node.apply(
        new MetadataRecord.TopicConfigured(
            FakeNode.topicId("state"), "cleanup.policy", Optional.of("compact")));
    for (int partition = 0; partition < 4; partition++) {
      node.stored.put(FakeNode.partition("state", partition), new TreeMap<>());
      storeState(partition, "other", utf8("v"), Visible.YES);
    }
    for (AclOperation operation : operations) {
      allow(operation, "state");
    }
    return open(Write.LOCAL);
  }

  private void storeState(int partition, String key, Optional<ByteBuffer> value, Visible visible) {
    var records = Objects.requireNonNull(node.stored.get(FakeNode.partition("state", partition)));
    long offset = records.size();
    records.put(offset, new Entry(offset, 5, utf8(key), value, List.of(), visible));
  }

  @Test
  void tombstoneReachesEachPartitionWithAValueOfItsKey() throws Exception {
    Endpoint at = openWithState(AclOperation.READ, AclOperation.WRITE);
    for (int partition : List.of(0, 1, 3)) {
      storeState(partition, "k", utf8("v"), Visible.YES);
    }
    storeState(0, "k", Optional.empty(), Visible.YES);
    storeState(2, "k", utf8("v"), Visible.ABORTED);
    for (int i = 0; i < 50; i++) {
      storeState(3, "k", Optional.empty(), Visible.ABORTED);
    }

    assertThat(post(at, "/api/messages", "topic=state&key=k").body())
        .contains("\"written\":[{\"partition\":1,\"offset\":7},{\"partition\":3,\"offset\":7}]")
        .contains("several_partitions");
    assertThat(post(at, "/api/messages", "topic=state&key=k&partition=1").body())
        .contains("\"code\":\"value_remains\",\"partitions\":[3]");
    assertThat(post(at, "/api/messages", "topic=state&key=typo").body()).contains("no_value");
  }

  @Test
  void correctionStaysInThePartitionOfItsKey() throws Exception {
    Endpoint at = openWithState(AclOperation.READ, AclOperation.WRITE);
    storeState(1, "k", utf8("v"), Visible.YES);
    storeState(3, "j", utf8("v"), Visible.YES);
    String resend = "topic=state&source=state&sourcePartition=1&sourceOffset=1&value=new";

    assertThat(post(at, "/api/messages", "topic=state&key=k&value=new").body())
        .isEqualTo("{\"partition\":1,\"offset\":7}");
    assertThat(post(at, RESEND, resend + "&keySearch=never").body()).contains("\"partition\":1");
    assertThat(post(at, RESEND, resend + "&key=j").body()).contains("\"partition\":3");
  }

  @Test
  void writerWithoutReadPermissionLearnsNothingAboutTheKey() throws Exception {
    Endpoint at = openWithState(AclOperation.WRITE);
    storeState(1, "k", utf8("v"), Visible.YES);

    assertThat(post(at, "/api/messages", "topic=state&key=k").body())
        .contains("search_denied")
        .doesNotContain("\"partition\":1");
    assertThat(post(at, "/api/messages", "topic=state&key=k&partition=all").body())
        .doesNotContain("notices");
    assertThat(written).hasSize(5);
    assertThat(post(at, "/api/messages", "topic=state&key=k&value=v&partition=all").statusCode())
        .isEqualTo(400);
  }

  @Test
  void nothingIsWrittenIfALeaderDoesNotRespondToTheSearch() throws Exception {
    Endpoint at = openWithState(AclOperation.READ, AclOperation.WRITE);
    node.isLost = request -> request instanceof ConsoleRequest.Search;

    assertThat(post(at, "/api/messages", "topic=state&key=k").body())
        .contains("Choose a partition");
    assertThat(written).isEmpty();
    assertThat(post(at, "/api/messages", "topic=state&key=k&partition=1").body())
        .contains("search_incomplete");
  }

  @Test
  void resendCopiesEmptyNullAndLargeFieldsExactly() throws Exception {
    Endpoint at = open(Write.LOCAL);
    allowResending();
    Optional<ByteBuffer> large = Optional.of(ByteBuffer.allocate(2 << 20).put(9, (byte) 0xff));
    store(1, Optional.empty(), List.of(new LocalRecordReader.Header("h", large)));

    assertThat(post(at, RESEND, FROM_DEAD + "1&partition=1").body())
        .startsWith("{\"partition\":1,\"offset\":7,");

    assertThat(written)
        .containsExactly(
            new RecordContent(utf8(""), Optional.empty(), List.of(new Header("h", large))));
  }

  @Test
  void missingOrOversizedRecordIsNotResent() throws Exception {
    Endpoint at = open(Write.LOCAL);
    allowResending();
    store(1, Optional.of(ByteBuffer.allocate(Content.MAX_BYTES + 1)), List.of());

    assertThat(post(at, RESEND, FROM_DEAD + "1").body()).contains("larger than 8 MiB");
    assertThat(post(at, RESEND, FROM_DEAD + "2").body()).contains("no record at offset 2");
    assertThat(post(at, RESEND, FROM_DEAD).body()).contains("sourceOffset is required");
    assertThat(written).isEmpty();
  }

  @Test
  void resendRequiresReadOnSource() throws Exception {
    Endpoint at = open(Write.LOCAL);
    allow(AclOperation.WRITE, "orders");
    assertThat(post(at, RESEND, FROM_DEAD + "0").statusCode()).isEqualTo(404);

    allow(AclOperation.WRITE, "dead");
    node.topic("other", 1, 1); // a change of the ACLs is a new image

    assertThat(post(at, RESEND, FROM_DEAD + "0").body()).contains("READ permission on topic dead");
    assertThat(written).isEmpty();
  }

  @Test
  void readOnlyConsoleDoesNotResend() throws Exception {
    Endpoint at = open(Write.NEVER);
    allowResending();

    assertThat(post(at, RESEND, FROM_DEAD + "0").statusCode()).isEqualTo(403);
    assertThat(written).isEmpty();
  }

  @Test
  void resendObeysConsumeQuota() throws Exception {
    Endpoint at = open(Write.LOCAL);
    allowResending();
    node.consumeWaitMs = 1_000;
    assertThat(post(at, RESEND, FROM_DEAD + "0").statusCode()).isEqualTo(429);

    node.consumeWaitMs = 0;
    assertThat(post(at, RESEND, FROM_DEAD + "0").statusCode()).isEqualTo(200);

    assertThat(written).hasSize(1);
    assertThat(node.consumed).containsEntry("User:ann", 71L);
  }
}
