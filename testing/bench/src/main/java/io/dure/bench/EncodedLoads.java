package io.dure.bench;

import io.dure.bench.ProduceFrames.Shape;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.Node;

/**
 * Loads that saturate the brokers instead of the client, because one thread sends pre-encoded
 * requests. A load fails on any error code, and unless the topic's end offsets have advanced by the
 * number of acknowledged records.
 *
 * <ul>
 *   <li>small requests ({@code load --what encoded-small}): One record of 100 bytes per request. 16
 *       connections per broker, with one request in flight each.
 *   <li>produce ({@code load --what encoded-produce}): Batches of 15 records of 1 KB. A request has
 *       one batch for each partition that the broker leads. 4 connections per broker, with 5
 *       requests in flight each.
 *   <li>produce with a tail reader ({@code load --what encoded-tail}): The same, while one
 *       connection per broker fetches at the end of the log. The turn ends when all records have
 *       been read.
 *   <li>fetch ({@code load --what encoded-fetch}): One connection per partition repeatedly reads a
 *       cached topic from the beginning, 1 MiB at a time. The client's copy from the socket is a
 *       large part of the cost.
 * </ul>
 *
 * <p>The {@code compressed} workload is {@code produce} with batches of 50 records of 1 KB. The
 * values are JSON text with random numbers, and the batches are compressed as by the Java producer
 * at its default levels. Both systems decompress and validate each batch on its leader. Rates, CPU
 * times and {@code --mib} refer to the size of the values before compression.
 *
 * <p>A produce turn ends after {@code --seconds}, or when all replicas together have received
 * {@code --mib} (2,048 by default).
 */
final class EncodedLoads {
  static final String MIB_PER_SECOND = "MiB/s";

  private static final double MIB = 1L << 20;
  private static final double GIB = 1L << 30;
  private static final int CONNECTIONS = 4;
  private static final int IN_FLIGHT = 5;
  private static final int SMALL_CONNECTIONS = 16;
  private static final Shape SMALL = new Shape(1, 100);

  private final Clients clients;
  private final List<Long> pids;

  EncodedLoads(Clients clients, List<Long> pids) {
    this.clients = clients;
    this.pids = pids;
  }

  /**
   * Produces full batches until either limit is reached. A request has one batch for each partition
   * that its broker leads.
   *
   * @param tailReader whether one connection per broker fetches at the end of the log meanwhile
   */
  Figures produce(String name, int seconds, long valueBytes, boolean tailReader) throws Exception {
    return produce(name, seconds, valueBytes, tailReader, Shape.FULL_BATCH);
  }

  /** Produces batches of the given shape. All sizes are those before compression. */
  Figures produce(String name, int seconds, long valueBytes, boolean tailReader, Shape shape)
      throws Exception {
    var topic = LoadTopic.create(clients, name);
    var progress = new Progress();
    List<FetchCursor> cursors = new ArrayList<>();
    CpuMeter.Usage usage;
    try (var loop = new RequestLoop()) {
      for (Map.Entry<Node, List<Integer>> leader : topic.leaders().entrySet()) {
        List<Integer> led = leader.getValue();
        for (int i = 0; i < CONNECTIONS; i++) {
          loop.connect(leader.getKey(), IN_FLIGHT, new Writer(name, led, shape, progress));
        }
        if (tailReader) {
          var cursor = new FetchCursor(name, led);
          led.forEach(partition -> cursor.seek(partition, topic.initialEnds().get(partition)));
          cursors.add(cursor);
          loop.connect(leader.getKey(), 1, new Reader(cursor, () -> {}));
        }
      }
      var meter = new CpuMeter(pids);
      progress.start(seconds, valueBytes);
      loop.runUntil(() ->
          progress.isDone() && (!tailReader || records(cursors) >= progress.acknowledgedRecords));
      usage = meter.read();
    }
    topic.verifyAppended(progress.acknowledgedRecords);
    return throughput(progress.acknowledgedRecords, progress.sentBytes, usage);
  }

  /** Sends single records of 100 bytes. Each connection has one partition and one request. */
  Figures small(String name, int seconds) throws Exception {
    var topic = LoadTopic.create(clients, name);
    var progress = new Progress();
    CpuMeter.Usage usage;
    try (var loop = new RequestLoop()) {
      for (Map.Entry<Node, List<Integer>> leader : topic.leaders().entrySet()) {
        for (int i = 0; i < SMALL_CONNECTIONS; i++) {
          int partition = leader.getValue().get(i % leader.getValue().size());
          loop.connect(leader.getKey(), 1, new Writer(name, List.of(partition), SMALL, progress));
        }
      }
      var meter = new CpuMeter(pids);
      progress.start(seconds, Long.MAX_VALUE);
      loop.runUntil(progress::isDone);
      usage = meter.read();
    }
    long requests = progress.acknowledgedRecords;
    topic.verifyAppended(requests);
    var figures = new Figures().put("requests/s", requests / usage.elapsed());
    return usage.addTo(figures, "us/request", requests / 1e6);
  }

  /** Reads each partition of a filled topic repeatedly from offset 0, on its own connection. */
  Figures fetch(String name, int seconds) throws Exception {
    List<FetchCursor> cursors = new ArrayList<>();
    try (var loop = new RequestLoop()) {
      for (Map.Entry<Node, List<Integer>> leader : clients.leaders(name).entrySet()) {
        for (int partition : leader.getValue()) {
          var cursor = new FetchCursor(name, List.of(partition));
          cursors.add(cursor);
          loop.connect(leader.getKey(), 1, new Reader(cursor, cursor::seekToBeginning));
        }
      }
      var meter = new CpuMeter(pids);
      long untilNs = System.nanoTime() + seconds * 1_000_000_000L;
      loop.runUntil(() -> System.nanoTime() >= untilNs);
      long bytes = cursors.stream().mapToLong(FetchCursor::bytes).sum();
      return throughput(records(cursors), bytes, meter.read());
    }
  }

  private static long records(List<FetchCursor> cursors) {
    return cursors.stream().mapToLong(FetchCursor::records).sum();
  }

  private static Figures throughput(long records, long bytes, CpuMeter.Usage usage) {
    var figures =
        new Figures()
            .put("records/s", records / usage.elapsed())
            .put(MIB_PER_SECOND, bytes / MIB / usage.elapsed());
    return usage.addTo(figures, "s/GiB", bytes / GIB);
  }

  /** The limits and totals that the writers of one load share. Sizes are those of record values. */
  private static final class Progress {
    private long untilNs;
    private long maxBytes;
    private long sentBytes;
    private long sentRecords;
    private long acknowledgedRecords;

    void start(int seconds, long valueBytes) {
      untilNs = System.nanoTime() + seconds * 1_000_000_000L;
      maxBytes = valueBytes;
    }

    boolean isWithinLimits() {
      return sentBytes < maxBytes && System.nanoTime() < untilNs;
    }

    boolean isDone() {
      return acknowledgedRecords == sentRecords && !isWithinLimits();
    }
  }

  private static final class Writer implements RequestLoop.Exchange {
    private final ByteBuffer frame;
    private final int batches;
    private final Shape shape;
    private final Progress progress;

    Writer(String topic, List<Integer> partitions, Shape shape, Progress progress) {
      this.frame = ProduceFrames.repeatable(topic, partitions, shape);
      this.batches = partitions.size();
      this.shape = shape;
      this.progress = progress;
    }

    @Override
    public boolean hasRequest() {
      return progress.isWithinLimits();
    }

    @Override
    public ByteBuffer nextRequest() {
      progress.sentBytes += batches * shape.valueBytes();
      progress.sentRecords += (long) batches * shape.records();
      return frame.rewind();
    }

    @Override
    public void onResponse(ByteBuffer response) {
      ProduceFrames.check(response, batches);
      progress.acknowledgedRecords += (long) batches * shape.records();
    }
  }

  /** Fetches continuously, and runs {@code atEnd} whenever it reaches the high watermarks. */
  private record Reader(FetchCursor cursor, Runnable atEnd) implements RequestLoop.Exchange {
    @Override
    public boolean hasRequest() {
      return true;
    }

    @Override
    public ByteBuffer nextRequest() {
      return cursor.frame();
    }

    @Override
    public void onResponse(ByteBuffer response) {
      cursor.advance(response);
      if (cursor.isAtEnd()) {
        atEnd.run();
      }
    }
  }
}
