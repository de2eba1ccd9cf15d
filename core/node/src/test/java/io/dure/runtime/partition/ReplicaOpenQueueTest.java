package io.dure.runtime.partition;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.PartitionId;
import io.dure.base.TopicId;
import io.dure.log.settings.LogSettings;
import io.dure.sim.SimLoop;
import io.dure.sim.SimScheduler;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Counts the replicas that each turn opens. */
class ReplicaOpenQueueTest {
  private final SimScheduler scheduler = new SimScheduler();
  private final ReplicaOpenQueue queue =
      new ReplicaOpenQueue(new SimLoop(scheduler), 50, this::open);
  private final Map<Long, Integer> openedByTurn = new TreeMap<>();
  private long elapsedMs;

  private void open(PartitionId partition, LogSettings settings) {
    if (queue.admitOrEnqueue(partition, "directory", settings)) {
      openedByTurn.merge(scheduler.nowUs(), 1, Integer::sum);
      queue.onOpened(elapsedMs);
    }
  }

  @ParameterizedTest
  @CsvSource({"0, 50", "12, 2", "1000, 1"})
  void slowReplicasAreOpenedInSmallerBatches(long openMs, int perTurn) {
    elapsedMs = openMs;
    queue.begin();
    for (int i = 0; i < 100; i++) {
      open(new PartitionId(TopicId.ZERO, i), LogSettings.DEFAULT);
    }
    scheduler.runForMs(1_000);

    assertThat(openedByTurn.values()).hasSize(100 / perTurn).containsOnly(perTurn);
  }
}
