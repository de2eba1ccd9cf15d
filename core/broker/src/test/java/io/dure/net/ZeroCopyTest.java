package io.dure.net;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.dure.base.DiskFile;
import io.dure.base.FileSink;
import io.dure.broker.BrokerParts;
import io.dure.runtime.storage.FileDisk;
import io.dure.wire.Request;
import io.dure.wire.RequestSink;
import io.dure.wire.Responder;
import io.dure.wire.WireRecords;
import java.nio.ByteBuffer;
import java.nio.channels.WritableByteChannel;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.ShareFetchRequestData;
import org.apache.kafka.common.message.ShareFetchResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests fetch responses whose records are file ranges. */
@Timeout(30)
class ZeroCopyTest {
  private static final int FILE_BYTES = 8 << 20;

  @TempDir Path directory;

  /** Small responses are copied. In both cases the data exceeds the socket buffer. */
  @ParameterizedTest
  @CsvSource({"5000000, 5, false", "120000, 90, false", "5000000, 5, true", "120000, 90, true"})
  void rangesOfFilesArriveUnchangedAndInOrder(int bytes, int responses, boolean suspends)
      throws Exception {
    byte[] content = new byte[FILE_BYTES];
    new Random(3).nextBytes(content);
    try (FileDisk disk = FileDisk.open(directory);
        DiskFile file = disk.open("f");
        var server = new ToyServer(1, 0, 1, BrokerParts.netSettings());
        var client = new RawClient(server.port())) {
      file.write(0, ByteBuffer.wrap(content));
      var fetches = new Fetches(suspends ? new SuspendingFile(file) : file, bytes);
      server.open(fetches);
      for (int i = 0; i < responses; i++) {
        client.send(ApiKeys.FETCH, 12, i, new FetchRequestData());
      }
      await().until(() -> fetches.taken().get() == responses);

      for (int i = 0; i < responses; i++) {
        ByteBuffer frame = client.receive();
        assertThat(frame.getInt()).isEqualTo(i);
        frame.get();
        var body = new FetchResponseData(new ByteBufferAccessor(frame), (short) 12);
        List<FetchResponseData.PartitionData> partitions = body.responses().getFirst().partitions();
        assertThat(WireRecords.bytes(partitions.get(0)))
            .isEqualTo(ByteBuffer.wrap(content, 1000, bytes));
        assertThat(WireRecords.bytes(partitions.get(1))).isEqualTo(ByteBuffer.allocate(0));
        assertThat(WireRecords.bytes(partitions.get(2)))
            .isEqualTo(ByteBuffer.wrap(content, 7_000_000, 100));
      }
    }
  }

  /** The large response is written in parts that end within its regions. */
  @ParameterizedTest
  @ValueSource(ints = {2_000_000, 1_000})
  void regionsOfShareFetchArriveAsOneField(int bytes) throws Exception {
    byte[] content = new byte[FILE_BYTES];
    new Random(3).nextBytes(content);
    try (FileDisk disk = FileDisk.open(directory);
        DiskFile file = disk.open("f");
        DiskFile other = disk.open("g");
        var server = new ToyServer(1, 0, 1, BrokerParts.netSettings());
        var client = new RawClient(server.port())) {
      file.write(0, ByteBuffer.wrap(content));
      other.write(0, ByteBuffer.wrap(content, 1, FILE_BYTES - 1));
      server.open(
          new ShareFetches(
              List.of(
                  new WireRecords.Region(file, 10, bytes),
                  new WireRecords.Region(file, 10 + bytes, 70),
                  new WireRecords.Copy(ByteBuffer.wrap(content).slice(100 + bytes, bytes)),
                  new WireRecords.Region(other, 100 + 2L * bytes, bytes),
                  new WireRecords.Region(file, 0, bytes))));
      client.send(ApiKeys.SHARE_FETCH, 2, 1, new ShareFetchRequestData());

      ByteBuffer frame = client.receive();
      var body = new ShareFetchResponseData(new ByteBufferAccessor(frame.position(5)), (short) 2);
      var records =
          (MemoryRecords) body.responses().iterator().next().partitions().getFirst().records();
      assertThat(records.buffer())
          .isEqualTo(
              ByteBuffer.allocate(4 * bytes + 70)
                  .put(content, 10, bytes + 70)
                  .put(content, 100 + bytes, bytes)
                  .put(content, 101 + 2 * bytes, bytes)
                  .put(content, 0, bytes)
                  .flip());
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {5_000_000, 120_000})
  void truncatedFileClosesConnection(int bytes) throws Exception {
    try (FileDisk disk = FileDisk.open(directory);
        DiskFile file = disk.open("f");
        var server = new ToyServer(1, 0, 1, BrokerParts.netSettings());
        var client = new RawClient(server.port())) {
      file.write(0, ByteBuffer.allocate(2_000));
      server.open(new Fetches(file, bytes));
      client.send(ApiKeys.FETCH, 12, 1, new FetchRequestData());

      assertThat(client.in.readAllBytes()).hasSizeLessThan(10_000);
    }
  }

  @Test
  void responsesForStalledClientAreLimited() throws Exception {
    try (FileDisk disk = FileDisk.open(directory);
        DiskFile file = disk.open("f");
        var server = new ToyServer(1, 0, 1, BrokerParts.netSettings());
        var client = new RawClient(server.port())) {
      file.write(0, ByteBuffer.allocate(FILE_BYTES));
      var fetches = new Fetches(file, 5_000_000);
      server.open(fetches);
      for (int i = 0; i < 3 * NetSettings.IN_FLIGHT; i++) {
        client.send(ApiKeys.FETCH, 12, i, new FetchRequestData());
      }

      await()
          .atMost(Duration.ofSeconds(5))
          .during(Duration.ofMillis(300))
          .until(() -> fetches.taken().get() >= NetSettings.IN_FLIGHT);
      assertThat(fetches.taken().get()).isLessThan(2 * NetSettings.IN_FLIGHT);
    }
  }

  /** Suspends the connection after each piece, and resumes it from another thread. */
  private static final class SuspendingFile implements DiskFile {
    private final DiskFile file;
    private boolean isSuspended;
    private boolean isLoaded;

    SuspendingFile(DiskFile file) {
      this.file = file;
    }

    @Override
    public long transferTo(long position, long count, WritableByteChannel target) {
      assertThat(isSuspended).as("a transfer during a load").isFalse();
      long sent = isLoaded ? file.transferTo(position, Math.min(count, 50_000), target) : 0;
      isLoaded = false;
      if (sent < count) {
        Executor resumed = ((FileSink) target).suspend().orElseThrow();
        isSuspended = true;
        Thread.startVirtualThread(() -> {
          isSuspended = false;
          isLoaded = true;
          resumed.execute(() -> {});
        });
      }
      return sent;
    }

    @Override
    public long size() {
      return file.size();
    }

    @Override
    public String name() {
      return file.name();
    }

    @Override
    public int read(long position, ByteBuffer target) {
      return file.read(position, target);
    }

    @Override
    public void write(long position, ByteBuffer source) {}

    @Override
    public void resize(long size) {}

    @Override
    public void flush() {}

    @Override
    public void close() {}
  }

  private record ShareFetches(List<WireRecords.Part> regions) implements RequestSink {
    @Override
    public Set<ApiKeys> served() {
      return Set.of(ApiKeys.SHARE_FETCH);
    }

    @Override
    public void dispatch(Request request, Responder responder) {
      var partition = new ShareFetchResponseData.PartitionData();
      WireRecords.put(partition, regions);
      var response = new ShareFetchResponseData();
      response
          .responses()
          .add(
              new ShareFetchResponseData.ShareFetchableTopicResponse()
                  .setPartitions(List.of(partition)));
      responder.respond(response);
    }
  }

  private record Fetches(DiskFile file, int bytes, AtomicInteger taken) implements RequestSink {
    Fetches(DiskFile file, int bytes) {
      this(file, bytes, new AtomicInteger());
    }

    @Override
    public Set<ApiKeys> served() {
      return Set.of(ApiKeys.FETCH);
    }

    @Override
    public void dispatch(Request request, Responder responder) {
      taken.incrementAndGet();
      var first = new FetchResponseData.PartitionData().setPartitionIndex(0);
      var second = new FetchResponseData.PartitionData().setPartitionIndex(1);
      var third = new FetchResponseData.PartitionData().setPartitionIndex(2);
      WireRecords.put(first, file, 1000, bytes);
      WireRecords.putNone(second);
      WireRecords.put(third, file, 7_000_000, 100);
      responder.respond(
          new FetchResponseData()
              .setResponses(
                  List.of(
                      new FetchResponseData.FetchableTopicResponse()
                          .setTopic("t")
                          .setPartitions(List.of(first, second, third)))));
    }
  }
}
