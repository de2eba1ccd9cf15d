package io.dure.broker.produce;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.Endpoint;
import io.dure.broker.FakeLoop;
import io.dure.broker.request.Allowance;
import io.dure.broker.request.RequestContext;
import io.dure.log.format.RawBatches;
import io.dure.memory.MemoryBudget;
import io.dure.metadata.Access;
import io.dure.metadata.TopicSettings;
import io.dure.runtime.loop.TenantTurns;
import io.dure.wire.ClientSoftware;
import io.dure.wire.ConnectionSignals;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import org.junit.jupiter.api.Test;

/** Tests that expensive batches leave the event loop, and keep their connection's order. */
class ValidationQueuesTest {
  private static final ProduceSettings RULES = ProduceSettings.of(TopicSettings.of(Map.of()));
  private static final ByteBuffer SMALL = expandingTo(100);
  private static final ByteBuffer LARGE = expandingTo(3 << 20);
  private static final ByteBuffer OVERSIZED = expandingTo(17 << 20);

  private final FakeLoop loop = new FakeLoop();
  private final Queue<Runnable> large = new ArrayDeque<>();
  private final Queue<Runnable> contents = new ArrayDeque<>();
  private final Queue<Runnable> oversized = new ArrayBlockingQueue<>(1);
  private final ValidationQueues queues =
      new ValidationQueues(
          loop,
          new ValidationThreads(
              large::add,
              this::addOversized,
              new TenantTurns(contents::add, 1),
              () -> 0,
              MemoryBudget.unlimited()),
          new ArrayDeque<>());
  private final List<String> outcomes = new ArrayList<>();

  private static ByteBuffer expandingTo(int bytes) {
    return RawBatches.compressed(RawBatches.ZSTD, 1, RawBatches.record(0, 0, new byte[bytes]));
  }

  private void addOversized(Runnable task) {
    if (!oversized.offer(task)) {
      throw new RejectedExecutionException();
    }
  }

  private void runAll(Queue<Runnable> tasks) {
    while (!tasks.isEmpty()) {
      tasks.remove().run();
      loop.turn();
    }
  }

  @Test
  void largeBatchDelaysOnlyItsOwnConnection() {
    var first = new Client();
    first.send("large", LARGE);
    first.send("after large", SMALL);
    new Client().send("other", SMALL);
    assertThat(outcomes).containsExactly("other");

    runAll(large);
    first.send("later", SMALL);

    assertThat(outcomes).containsExactly("other", "large", "after large", "later");
  }

  @Test
  void oversizedBatchDoesNotDelayLargeOnes() {
    var first = new Client();
    first.send("oversized", OVERSIZED);
    first.send("after oversized", SMALL);
    new Client().send("large", LARGE);

    runAll(large);
    assertThat(outcomes).containsExactly("large");

    runAll(oversized);
    runAll(large);
    assertThat(outcomes).containsExactly("large", "oversized", "after oversized");
  }

  @Test
  void excessOversizedBatchGetsARetriableError() {
    new Client().send("first", OVERSIZED);
    new Client().send("second", OVERSIZED);

    runAll(large);
    runAll(oversized);

    assertThat(outcomes).containsExactly("second REQUEST_TIMED_OUT", "first");
  }

  @Test
  void manyBatchesShareTheTurn() {
    ByteBuffer medium = expandingTo(900_000);
    var first = new Client();
    for (int i = 0; i < 10; i++) {
      first.send("first", medium);
    }
    assertThat(outcomes).hasSize(2);
    for (int i = 0; i < 10; i++) {
      new Client().send("other", medium);
    }
    new Client().send("small", SMALL);
    assertThat(outcomes).containsExactly("first", "first", "other", "other", "other", "small");

    loop.turn();
    new Client().send("next turn", medium);
    assertThat(outcomes).endsWith("next turn");

    runAll(large);
    assertThat(outcomes).hasSize(22);
  }

  @Test
  void connectionIsBackloggedWhileMuchIsQueued() {
    var client = new Client();
    client.send("large", LARGE);
    assertThat(client.isBacklogged).isFalse();

    client.send("plain", RawBatches.batch(0, 1, RawBatches.record(0, 0, new byte[1 << 20])));
    assertThat(client.isBacklogged).isTrue();

    runAll(large);
    assertThat(client.isBacklogged).isFalse();
  }

  @Test
  void batchThatArrivesDuringADeliveryKeepsItsPlace() {
    var client = new Client();
    client.send("large", LARGE);
    client.afterOutcome.add(() -> client.send("third", SMALL));
    client.send("second", SMALL);

    runAll(large);

    assertThat(outcomes).containsExactly("large", "second", "third");
  }

  private final class Client implements ConnectionSignals {
    final Queue<Runnable> afterOutcome = new ArrayDeque<>();
    boolean isBacklogged;

    void send(String name, ByteBuffer batch) {
      var context =
          new RequestContext(
              RequestContext.Origin.CLIENT,
              (short) 13,
              "",
              "",
              0,
              "",
              Access.ALL,
              Allowance.UNLIMITED,
              ClientSoftware.UNKNOWN,
              new Endpoint("", 0),
              this,
              loop);
      queues.validate(
          context,
          new RecordValidator(batch, RULES, RawBatches.BASE_MS, "t", 0),
          outcome -> {
            outcomes.add(
                outcome instanceof RecordValidator.Rejection it ? name + " " + it.error() : name);
            if (!afterOutcome.isEmpty()) {
              afterOutcome.remove().run();
            }
          });
    }

    @Override
    public void setBacklogged(boolean backlogged) {
      isBacklogged = backlogged;
    }

    @Override
    public void whenClosed(String name, Runnable then) {}

    @Override
    public void whenAwaited(Runnable then) {}

    @Override
    public long pause(long ms) {
      return ms;
    }

    @Override
    public void closeAfterResponses() {}

    @Override
    public boolean tryPromptRefresh(long failureMs) {
      return false;
    }
  }
}
