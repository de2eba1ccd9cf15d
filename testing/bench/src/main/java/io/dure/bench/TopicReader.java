package io.dure.bench;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.common.Node;

/**
 * Reads a topic once from its start, with one connection per broker like a consumer. Between calls,
 * it sends no requests. Not thread-safe.
 */
final class TopicReader implements AutoCloseable {
  private final RequestLoop loop = new RequestLoop();
  private final List<FetchCursor> cursors = new ArrayList<>();

  TopicReader(Clients clients, String topic)
      throws IOException, ExecutionException, InterruptedException {
    for (Map.Entry<Node, List<Integer>> leader : clients.leaders(topic).entrySet()) {
      var cursor = new FetchCursor(topic, leader.getValue());
      cursors.add(cursor);
      loop.connect(leader.getKey(), 1, new Fetches(cursor));
    }
  }

  void readToEnd() throws IOException {
    loop.runUntil(this::isAtEnd);
  }

  /** Reads for the given time, or to the end. Returns the time that it took, in seconds. */
  double readFor(int seconds) throws IOException {
    long startedNs = System.nanoTime();
    loop.runUntil(() -> isAtEnd() || System.nanoTime() - startedNs >= seconds * 1_000_000_000L);
    return (System.nanoTime() - startedNs) / 1e9;
  }

  boolean isAtEnd() {
    return cursors.stream().allMatch(FetchCursor::isAtEnd);
  }

  /** Returns the size of the batches read so far. */
  long bytes() {
    return cursors.stream().mapToLong(FetchCursor::bytes).sum();
  }

  @Override
  public void close() throws IOException {
    loop.close();
  }

  private record Fetches(FetchCursor cursor) implements RequestLoop.Exchange {
    @Override
    public boolean hasRequest() {
      return !cursor.isAtEnd();
    }

    @Override
    public ByteBuffer nextRequest() {
      return cursor.frame();
    }

    @Override
    public void onResponse(ByteBuffer response) {
      cursor.advance(response);
    }
  }
}
