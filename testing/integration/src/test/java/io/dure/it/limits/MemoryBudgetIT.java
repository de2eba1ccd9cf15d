package io.dure.it.limits;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.dure.it.fixture.ClusterFork;
import io.dure.it.fixture.RawConnection;
import io.dure.log.format.BatchBuilder;
import io.dure.log.format.Recompression;
import io.dure.wire.RequestFrame;
import io.dure.wire.WireRecords;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.message.ProduceResponseData.PartitionProduceResponse;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Loads a broker that has a 256 MB heap with at least ten times the size of each network heap
 * share, while another client keeps writing.
 */
@Timeout(180)
@Tag("soak")
class MemoryBudgetIT {
  private static final short PRODUCE_VERSION = 8;
  private static final int PARTITIONS = 100;
  private static final int TIMEOUT_MS = 120_000;
  private static final int GZIP = 1;

  @TempDir private static Path directory;
  private static ClusterFork cluster;
  private static int port;

  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final AtomicBoolean writing = new AtomicBoolean(true);
  private Future<Integer> writes;

  @BeforeAll
  static void start() throws Exception {
    cluster = ClusterFork.start(1, directory, "console=127.0.0.1:0");
    port = cluster.port(1);
    try (Admin admin = Admin.create(Map.of("bootstrap.servers", cluster.bootstrap()))) {
      admin
          .createTopics(
              List.of(
                  new NewTopic("steady", 1, (short) 1),
                  new NewTopic("wide", PARTITIONS, (short) 1),
                  new NewTopic("compacted", 5, (short) 1)
                      .configs(Map.of("cleanup.policy", "compact"))))
          .all()
          .get();
    }
    for (var topic : Map.of("steady", 1, "wide", PARTITIONS, "compacted", 5).entrySet()) {
      byte[] request = produce(topic.getKey(), topic.getValue(), batch(1));
      await().atMost(Duration.ofSeconds(60)).until(() -> isWritten(send(request)));
    }
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  @BeforeEach
  void startWriting() {
    byte[] request = produce("steady", 1, batch(100));
    writes =
        threads.submit(() -> {
          int count = 0;
          try (Socket socket = connect()) {
            socket.setSoTimeout(10_000);
            do {
              assertThat(isWritten(exchange(socket, request))).isTrue();
              count++;
              TimeUnit.MILLISECONDS.sleep(10); // limits the client's request rate
            } while (writing.get());
          }
          return count;
        });
  }

  @AfterEach
  void verifyOtherClientWasServedAndMemoryIsReleased() throws Exception {
    writing.set(false);
    try {
      assertThat(cluster.broker(1).isAlive()).as(cluster.broker(1).logTail()).isTrue();
      assertThat(writes.get()).isPositive();
    } finally {
      threads.shutdownNow();
    }
    await()
        .atMost(Duration.ofSeconds(30))
        .until(() -> metric("used_bytes", "requests") + metric("used_bytes", "responses") == 0);
  }

  @Test
  void concurrentLargeRequestsAreAllWritten() throws Exception {
    ByteBuffer batch = batch(1_000_000);
    List<byte[]> requests = new ArrayList<>();
    requests.addAll(Collections.nCopies(2, produce("wide", PARTITIONS, batch)));
    requests.addAll(Collections.nCopies(4, produce("wide", 50, batch)));
    requests.addAll(Collections.nCopies(60, produce("wide", 1, batch)));
    List<Callable<Boolean>> clients = new ArrayList<>();
    requests.forEach(request -> clients.add(() -> isWritten(send(request))));

    for (Future<Boolean> written : threads.invokeAll(clients)) {
      assertThat(written.get()).isTrue();
    }
  }

  @Test
  void clientsThatDoNotReadAreEvicted() throws Exception {
    // Each response is 1 MB, because it repeats the topic names, which are too long to be valid.
    var metadata = new MetadataRequestData().setAllowAutoTopicCreation(false);
    for (int i = 0; i < 33; i++) {
      metadata
          .topics()
          .add(new MetadataRequestData.MetadataRequestTopic().setName(i + "x".repeat(30_000)));
    }
    byte[] request = frame(ApiKeys.METADATA, (short) 8, metadata);
    List<Socket> sockets = new ArrayList<>();
    try {
      for (int i = 0; i < 80; i++) {
        Socket socket = connect();
        sockets.add(socket);
        var _ =
            threads.submit(() -> {
              for (int sent = 0; sent < 20; sent++) {
                write(socket, request);
              }
              return null;
            });
      }

      await()
          .atMost(Duration.ofSeconds(120))
          .until(() -> metric("evictions_total", "responses") >= 50);
      assertThat(metric("used_bytes", "responses"))
          .isLessThan(2 * metric("limit_bytes", "responses"));
    } finally {
      for (Socket socket : sockets) {
        socket.close();
      }
    }
  }

  @Test
  void millionsOfInvalidRecordsGetAShortResponse() throws Exception {
    var builder = new BatchBuilder();
    long nowMs = System.currentTimeMillis();
    for (int i = 0; i < 450_000; i++) {
      builder.add(Optional.empty(), Optional.of(new byte[0]), nowMs);
    }
    ByteBuffer keyless =
        Recompression.of(builder.build(), new Recompression.Target(GZIP, 1), 1 << 20).orElseThrow();

    assertThat(send(produce("compacted", 5, keyless)))
        .hasSize(5)
        .allSatisfy(partition -> {
          assertThat(partition.errorCode()).isEqualTo(Errors.INVALID_RECORD.code());
          assertThat(partition.errorMessage()).contains("450000 record errors");
          assertThat(partition.recordErrors()).hasSize(100);
        });
  }

  @Test
  void batchesThatExpandBeyondTheHeapAreRejected() throws Exception {
    var records = new SimpleRecord[300];
    Arrays.fill(records, new SimpleRecord(new byte[1 << 20]));
    byte[] request =
        produce("wide", 1, MemoryRecords.withRecords(Compression.zstd().build(), records).buffer());

    List<Future<List<PartitionProduceResponse>>> responses = new ArrayList<>();
    for (int i = 0; i < 30; i++) {
      responses.add(threads.submit(() -> send(request)));
    }

    List<Errors> errors = new ArrayList<>();
    for (var response : responses) {
      errors.add(Errors.forCode(response.get().getFirst().errorCode()));
    }
    assertThat(errors)
        .contains(Errors.INVALID_RECORD)
        .isSubsetOf(Errors.INVALID_RECORD, Errors.REQUEST_TIMED_OUT);
  }

  @Test
  void pipelinedLargeBatchesKeepTheirOrder() throws Exception {
    var value = new byte[3 << 20];
    var noise = new byte[700_000];
    new Random(1).nextBytes(noise);
    System.arraycopy(noise, 0, value, 0, noise.length);
    var records = MemoryRecords.withRecords(Compression.lz4().build(), new SimpleRecord(value));
    byte[] large = produce("wide", 1, records.buffer());
    byte[] small = produce("wide", 1, batch(1));

    try (Socket socket = connect()) {
      for (int i = 0; i < 20; i++) {
        write(socket, large);
        write(socket, small);
      }
      List<Long> offsets = new ArrayList<>();
      for (int i = 0; i < 40; i++) {
        offsets.add(readResponse(socket).getFirst().baseOffset());
      }
      assertThat(offsets).doesNotContain(-1L).isSorted();
    }
  }

  @Test
  void recordErrorsAreLimitedAcrossBatches() throws Exception {
    var builder = new BatchBuilder();
    for (int i = 0; i < 100; i++) {
      builder.add(Optional.empty(), Optional.of(new byte[0]), Long.MAX_VALUE / 2);
    }

    List<PartitionProduceResponse> partitions = send(produce("wide", PARTITIONS, builder.build()));

    assertThat(partitions.stream().mapToInt(each -> each.recordErrors().size()).sum())
        .isEqualTo(1_000 + 90);
  }

  @Test
  void fetchesAreSessionlessWhenSessionMemoryIsExhausted() throws Exception {
    var topic = new FetchRequestData.FetchTopic().setTopic("absent");
    for (int i = 0; i < 5_000; i++) {
      topic.partitions().add(new FetchRequestData.FetchPartition().setPartition(i));
    }
    var fetch = new FetchRequestData().setSessionEpoch(0).setTopics(List.of(topic));
    int sessions = 0;
    try (var client = new RawConnection(port)) {
      for (int i = 0; i < 80; i++) {
        FetchResponseData response = client.sendAndReceive(ApiKeys.FETCH, 12, fetch);
        assertThat(response.responses().getFirst().partitions()).hasSize(5_000);
        sessions += response.sessionId() == 0 ? 0 : 1;
      }
    }

    assertThat(sessions).isBetween(1, 8);
    assertThat(metric("rejections_total", "fetch_sessions")).isEqualTo(80 - sessions);
    assertThat(metric("used_bytes", "fetch_sessions"))
        .isLessThanOrEqualTo(metric("limit_bytes", "fetch_sessions"));
    assertThat(get("/api/findings")).contains("MEMORY_BUSY", "for fetch_sessions");
  }

  private static String get(String path) throws IOException {
    try (var page = URI.create(cluster.broker(1).console() + path).toURL().openStream()) {
      return new String(page.readAllBytes(), StandardCharsets.UTF_8);
    }
  }

  private static long metric(String name, String share) throws IOException {
    String series = "dure_memory_%s{share=\"%s\"} ".formatted(name, share);
    String line =
        get("/metrics").lines().filter(each -> each.startsWith(series)).findFirst().orElseThrow();
    return (long) Double.parseDouble(line.substring(series.length()));
  }

  private static ByteBuffer batch(int valueBytes) {
    return new BatchBuilder()
        .add(
            Optional.of(new byte[1]), Optional.of(new byte[valueBytes]), System.currentTimeMillis())
        .build();
  }

  /** Returns a Produce request with the same batch for each of the first partitions of a topic. */
  private static byte[] produce(String name, int partitions, ByteBuffer batch) {
    var topic = new ProduceRequestData.TopicProduceData().setName(name);
    for (int i = 0; i < partitions; i++) {
      var data = new ProduceRequestData.PartitionProduceData().setIndex(i);
      WireRecords.put(data, batch.duplicate());
      topic.partitionData().add(data);
    }
    var request = new ProduceRequestData().setAcks((short) -1).setTimeoutMs(TIMEOUT_MS);
    request.topicData().add(topic);
    return frame(ApiKeys.PRODUCE, PRODUCE_VERSION, request);
  }

  @SuppressWarnings("ByteBufferBackingArray") // the frame spans its entire backing array
  private static byte[] frame(ApiKeys api, short version, ApiMessage body) {
    return RequestFrame.encode(api, version, 1, "budget", body).array();
  }

  private static Socket connect() throws IOException {
    var socket = new Socket();
    socket.setReceiveBufferSize(16 << 10);
    socket.setTcpNoDelay(true);
    socket.setSoTimeout(TIMEOUT_MS);
    socket.connect(new InetSocketAddress("127.0.0.1", port));
    return socket;
  }

  private static void write(Socket socket, byte[] frame) throws IOException {
    var out = new DataOutputStream(socket.getOutputStream());
    out.writeInt(frame.length);
    out.write(frame);
  }

  private static List<PartitionProduceResponse> send(byte[] produce) throws IOException {
    try (Socket socket = connect()) {
      return exchange(socket, produce);
    }
  }

  private static List<PartitionProduceResponse> exchange(Socket socket, byte[] produce)
      throws IOException {
    write(socket, produce);
    return readResponse(socket);
  }

  private static List<PartitionProduceResponse> readResponse(Socket socket) throws IOException {
    var in = new DataInputStream(socket.getInputStream());
    ByteBuffer response = ByteBuffer.wrap(in.readNBytes(in.readInt())).position(Integer.BYTES);
    return new ProduceResponseData(new ByteBufferAccessor(response), PRODUCE_VERSION)
        .responses()
        .iterator()
        .next()
        .partitionResponses();
  }

  private static boolean isWritten(List<PartitionProduceResponse> partitions) {
    return partitions.stream().allMatch(each -> each.errorCode() == 0);
  }
}
