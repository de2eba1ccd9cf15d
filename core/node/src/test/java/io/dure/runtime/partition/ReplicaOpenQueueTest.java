package io.dure.runtime.partition;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.PartitionId;
import io.dure.base.TopicId;
import io.dure.log.settings.LogSettings;
import io.dure.sim.SimLoop;
import io.dure.sim.SimScheduler;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class ReplicaOpenQueueTest {
  private static final TopicId TOPIC = new TopicId(new UUID(1, 2));
  private static final LogSettings SETTINGS = LogSettings.DEFAULT;

  private final SimScheduler scheduler = new SimScheduler();
  private final SimLoop loop = new SimLoop(scheduler);
  private final List<Integer> opened = new ArrayList<>();
  private final ReplicaOpenQueue replicaOpenQueue = new ReplicaOpenQueue(loop, 3, this::open);

  private void open(PartitionId partition, LogSettings settings) {
    if (replicaOpenQueue.admitOrEnqueue(partition, "t-" + partition.index(), settings)) {
      opened.add(partition.index());
    }
  }

  private void requestOpen(int from, int to) {
    replicaOpenQueue.begin();
    for (int i = from; i < to; i++) {
      open(new PartitionId(TOPIC, i), SETTINGS);
    }
  }

  @Test
  void replicasOpenInBatchesThatYieldToOtherTasks() {
    loop.execute(() -> {
      requestOpen(0, 8);
      loop.execute(() -> opened.add(-1));
    });
    scheduler.runForMs(10);

    assertThat(opened).containsExactly(0, 1, 2, -1, 3, 4, 5, 6, 7);
  }

  @Test
  void requestedReplicaOpensFirst() {
    loop.execute(() -> {
      requestOpen(0, 8);
      replicaOpenQueue.openFirst(new PartitionId(TOPIC, 7));
      replicaOpenQueue.openFirst(new PartitionId(TOPIC, 9));
    });
    scheduler.runForMs(10);

    assertThat(opened).containsExactly(0, 1, 2, 7, 3, 4, 5, 6);
  }

  @Test
  void expeditedOpensAreLimitedToBatchSize() {
    loop.execute(() -> {
      requestOpen(0, 9);
      for (int i = 8; i >= 3; i--) {
        replicaOpenQueue.tryOpenEarly(new PartitionId(TOPIC, i));
      }
      loop.execute(() -> opened.add(-1));
    });
    scheduler.runForMs(10);

    assertThat(opened).containsExactly(0, 1, 2, 8, 7, 6, -1, 3, 4, 5);
  }

  @Test
  void callbackRunsRightAfterOpenUnlessCanceled() {
    loop.execute(() -> {
      requestOpen(0, 7);
      replicaOpenQueue.whenOpen(new PartitionId(TOPIC, 4), () -> opened.add(-4));
      replicaOpenQueue.whenOpen(new PartitionId(TOPIC, 5), () -> opened.add(-5));
      requestOpen(4, 5); // with different settings
      assertThat(replicaOpenQueue.cancel(new PartitionId(TOPIC, 5))).contains("t-5");
    });
    scheduler.runForMs(10);

    assertThat(opened).containsExactly(0, 1, 2, 3, 4, -4, 6);
  }

  @Test
  void laterReplicasQueueBehindEarlierOnes() {
    loop.execute(() -> {
      requestOpen(0, 5);
      requestOpen(5, 7);
    });
    scheduler.runForMs(10);

    assertThat(opened).containsExactly(0, 1, 2, 3, 4, 5, 6);
  }
}
