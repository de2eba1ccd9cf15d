package io.dure.runtime.partition.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.Clock;
import io.dure.base.PartitionId;
import io.dure.base.TopicId;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class CatchUpWindowTest implements Clock {
  private static final int MESSAGE_BYTES = 10_000;

  private final ArrayDeque<Runnable> tasks = new ArrayDeque<>();
  private final CatchUpWindow window = new CatchUpWindow(2 * MESSAGE_BYTES, this, tasks::add);

  /** The partition of each message. A message ends at its number, counted from 1. */
  private final List<Integer> sent = new ArrayList<>();

  private long nowMs;

  @Override
  public long nowMs() {
    return nowMs;
  }

  @Override
  public long wallMs() {
    return nowMs;
  }

  private static PartitionId partition(int index) {
    return new PartitionId(new TopicId(new UUID(1, 1)), index);
  }

  private void sendAll(int index) {
    while (window.allowedBytes(partition(index), () -> sendAll(index)) > 0) {
      sent.add(index);
      window.onSent(partition(index), sent.size(), MESSAGE_BYTES);
    }
  }

  private void runTasks() {
    while (!tasks.isEmpty()) {
      tasks.remove().run();
    }
  }

  /** Acknowledges all messages after a round trip, and returns the number that then follow. */
  private int acknowledgeAfter(long ms) {
    int before = sent.size();
    nowMs += ms;
    List.of(0, 1, 2).forEach(index -> window.onDurable(partition(index), before));
    runTasks();
    return sent.size() - before;
  }

  @Test
  void partitionsShareTheWindowAndTakeTurns() {
    List.of(0, 1, 2).forEach(this::sendAll);
    assertThat(sent).containsExactly(0, 0);

    acknowledgeAfter(1_000);
    acknowledgeAfter(1_000);
    acknowledgeAfter(1_000);

    assertThat(sent).containsExactly(0, 0, 0, 1, 2, 0, 1, 2);
  }

  @Test
  void windowFollowsTheRateOfAcknowledgments() {
    sendAll(0);

    assertThat(List.of(acknowledgeAfter(100), acknowledgeAfter(100), acknowledgeAfter(100)))
        .containsExactly(2, 4, 8);

    nowMs += CatchUpWindow.QUEUE_MS;
    window.onLost(partition(0), 8);
    runTasks();
    assertThat(sent).hasSize(16 + 2);
  }

  @Test
  void onlyMessagesThatTheFollowerLacksAreLost() {
    sendAll(0);

    window.onLost(partition(0), 1);
    runTasks();

    assertThat(sent).hasSize(3);
  }

  @Test
  void removedPartitionFreesTheWindow() {
    List.of(0, 1).forEach(this::sendAll);

    window.remove(partition(0));
    runTasks();

    assertThat(sent).containsExactly(0, 0, 1, 1);
  }

  @Test
  void replicaThatNeverRespondsDelaysOthersOnlyUntilItsMessagesExpire() {
    window.onSent(partition(0), 1, 2 * MESSAGE_BYTES);
    nowMs += CatchUpWindow.EXPIRY_MS - 1;
    sendAll(1);
    runTasks();
    assertThat(sent).isEmpty();

    nowMs++;
    sendAll(1);
    runTasks();

    assertThat(sent).containsExactly(1, 1);
  }
}
