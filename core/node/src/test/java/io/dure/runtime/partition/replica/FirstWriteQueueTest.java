package io.dure.runtime.partition.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.memory.MemoryBudget;
import io.dure.runtime.loop.Loop;
import io.dure.runtime.partition.replica.FirstWriteQueue.Creates;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class FirstWriteQueueTest {
  private final ArrayDeque<Runnable> timers = new ArrayDeque<>();
  private final MemoryBudget budget = new MemoryBudget(100);
  private final List<String> written = new ArrayList<>();
  private final FirstWriteQueue<Character> queue = new FirstWriteQueue<>(new Timers(), 2, budget);

  /** Submits a write to the replica that the first letter of its name identifies. */
  private void submit(String name, Creates creates, int sizeBytes) {
    queue.submit(name.charAt(0), creates, sizeBytes, () -> written.add(name));
  }

  private void submitFirstWrites(String... names) {
    List.of(names).forEach(name -> submit(name, Creates.LEADER_FILES, 10));
  }

  @Test
  void firstWritesRunInBatchesAndOtherWritesDoNotWait() {
    submitFirstWrites("a", "b", "c", "d", "e");
    submit("z", Creates.NOTHING, 10);
    assertThat(written).containsExactly("a", "b", "z");

    timers.remove().run();
    assertThat(written).containsExactly("a", "b", "z", "c", "d");
    timers.remove().run();
    timers.remove().run();
    assertThat(written).endsWith("e");
    assertThat(timers).isEmpty();
    assertThat(budget.usedBytes()).isZero();
  }

  @Test
  void replicatedRecordsGoFirst() {
    submitFirstWrites("a", "b", "c", "d");
    submit("f", Creates.FOLLOWER_FILES, 10);
    timers.remove().run();

    assertThat(written).containsExactly("a", "b", "f", "c");
  }

  @Test
  void writesOfOneReplicaKeepTheirOrder() {
    submitFirstWrites("a", "b", "c1");
    submit("c2", Creates.NOTHING, 10);
    timers.remove().run();

    assertThat(written).containsExactly("a", "b", "c1", "c2");
  }

  @Test
  void writeBeyondBudgetRunsImmediatelyAfterEarlierWritesOfItsReplica() {
    submitFirstWrites("a", "b", "c", "d1");
    submit("d2", Creates.LEADER_FILES, 100);

    assertThat(written).containsExactly("a", "b", "d1", "d2");
    assertThat(budget.usedBytes()).isEqualTo(10);
  }

  /** A loop that only collects timers. */
  private final class Timers implements Loop {
    @Override
    public void schedule(long delayMs, Runnable task) {
      timers.add(task);
    }

    @Override
    public boolean isCurrent() {
      return true;
    }

    @Override
    public void execute(Runnable task) {
      throw new UnsupportedOperationException();
    }

    @Override
    public void atTurnEnd(Runnable task) {
      throw new UnsupportedOperationException();
    }

    @Override
    public Runnable scheduleTimeout(long delayMs, Runnable task) {
      throw new UnsupportedOperationException();
    }
  }
}
