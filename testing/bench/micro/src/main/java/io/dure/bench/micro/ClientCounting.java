package io.dure.bench.micro;

import io.dure.base.TopicId;
import io.dure.memory.MemoryBudget;
import io.dure.runtime.clients.ClientTable;
import io.dure.wire.ClientActivity;
import io.dure.wire.ClientSoftware;
import io.dure.wire.RequestKind;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.State;

/**
 * Measures what the table of clients adds to a request and to a connection. With several threads,
 * all count in the same row.
 */
@State(Scope.Benchmark)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.NANOSECONDS)
public class ClientCounting {
  private final TopicId topic = new TopicId(new UUID(7, 7));
  private final ClientTable table =
      new ClientTable(new MemoryBudget(8 << 20), () -> System.nanoTime() / 1_000_000);
  private final ClientActivity client = connect("app");
  private int next;

  private ClientActivity connect(String clientId) {
    var source =
        new ClientActivity.Source("User:ann", clientId, ClientSoftware.UNKNOWN, "10.0.0.1", 1);
    return table.connect(source, () -> {});
  }

  @Benchmark
  public void produce() {
    client.onRequest(RequestKind.PRODUCE, 200);
    client.onBatchCommitted(topic, 1, 170);
    client.onResponse(60);
  }

  @Benchmark
  public void fetch() {
    client.onRequest(RequestKind.FETCH, 90);
    client.onRead(topic, 170);
    client.onResponse(260);
  }

  /** Each connection has one of 100,000 client IDs, and evicts a row. */
  @Benchmark
  public void connectWithNewId() {
    connect("client-" + next++ % 100_000).close();
  }
}
