package io.dure.bench;

import io.dure.bench.ProduceFrames.Shape;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.HdrHistogram.Histogram;
import org.apache.kafka.common.Node;

/**
 * Sends pre-encoded requests with one batch each at a fixed rate, without waiting for responses.
 * Latency is measured from the scheduled send time, which avoids coordinated omission.
 */
record PacedProducer(Shape shape, int requestsPerSecond) {
  /** Apache Kafka handles one request per connection at a time, which must not limit the rate. */
  private static final int CONNECTIONS_PER_PARTITION = 4;

  private static final int MAX_IN_FLIGHT = 10_000;

  /** A connection and its requests in flight, in the order of sending. */
  private record Lane(Wire wire, ByteBuffer frame, BlockingQueue<Event> events) {}

  private sealed interface Event {}

  private record Sent(long dueNs) implements Event {}

  private record Finished() implements Event {}

  /** Produces until the condition holds. Returns the acknowledgement latencies in microseconds. */
  Histogram runUntil(LoadTopic topic, BooleanSupplier done) throws Exception {
    var latencies = new Histogram(3);
    List<Lane> lanes = new ArrayList<>();
    var threads = Executors.newCachedThreadPool();
    try {
      for (int i = 0; i < CONNECTIONS_PER_PARTITION; i++) {
        connect(topic, lanes);
      }
      List<Future<Histogram>> receivers =
          lanes.stream().map(lane -> threads.submit(() -> receive(lane))).toList();
      try {
        send(lanes, () -> done.getAsBoolean() || receivers.stream().anyMatch(Future::isDone));
      } finally {
        lanes.forEach(lane -> lane.events().add(new Finished()));
      }
      for (Future<Histogram> receiver : receivers) {
        latencies.add(receiver.get());
      }
    } finally {
      threads.shutdownNow();
      for (Lane lane : lanes) {
        lane.wire().close();
      }
    }
    topic.verifyAppended(latencies.getTotalCount() * shape.records());
    return latencies;
  }

  private void connect(LoadTopic topic, List<Lane> lanes) throws IOException {
    for (Map.Entry<Node, List<Integer>> leader : topic.leaders().entrySet()) {
      for (int partition : leader.getValue()) {
        lanes.add(
            new Lane(
                new Wire(leader.getKey().host(), leader.getKey().port()),
                ProduceFrames.repeatable(topic.name(), List.of(partition), shape),
                new LinkedBlockingQueue<>()));
      }
    }
  }

  private void send(List<Lane> lanes, BooleanSupplier done) throws IOException {
    long startedNs = System.nanoTime();
    long sent = 0;
    do {
      for (Lane lane : lanes) {
        long dueNs = startedNs + sent++ * 1_000_000_000L / requestsPerSecond;
        while (System.nanoTime() < dueNs) {
          LockSupport.parkNanos(dueNs - System.nanoTime());
        }
        if (lane.events().size() >= MAX_IN_FLIGHT) {
          throw new IllegalStateException(
              "the brokers cannot sustain " + requestsPerSecond + " requests per second");
        }
        lane.wire().send(lane.frame());
        lane.events().add(new Sent(dueNs));
      }
    } while (!done.getAsBoolean());
  }

  private static Histogram receive(Lane lane) throws IOException, InterruptedException {
    var latencies = new Histogram(3);
    while (lane.events().take() instanceof Sent(long dueNs)) {
      ProduceFrames.check(lane.wire().receive(), 1);
      latencies.recordValue((System.nanoTime() - dueNs) / 1_000);
    }
    return latencies;
  }
}
