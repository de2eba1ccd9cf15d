package io.dure.runtime.partition;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.PartitionId;
import io.dure.base.TopicId;
import io.dure.runtime.partition.ReplicaOpenQueue.Opening;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ReplicaOpenQueueTest {
  private final ArrayDeque<Opening> running = new ArrayDeque<>();
  private final ReplicaOpenQueue queue = new ReplicaOpenQueue(2, running::add);
  private final List<String> ran = new ArrayList<>();

  @BeforeEach
  void addReplicas() {
    IntStream.range(0, 10).forEach(i -> queue.add(id(i), "t-" + i));
  }

  private static PartitionId id(int index) {
    return new PartitionId(TopicId.ZERO, index);
  }

  private void endOldest() {
    queue.onEnded(running.remove());
  }

  @Test
  void requestForAllReplicasStartsNoFurtherOnes() {
    IntStream.range(0, 10).forEach(i -> queue.whenOpen(id(i), () -> ran.add("t-" + i)));
    assertThat(running).hasSize(2);
    assertThat(ran).isEmpty();

    endOldest();
    assertThat(running).hasSize(2);
    assertThat(ran).containsExactly("t-0");
  }

  @Test
  void replicaForWhichARequestWaitsGoesFirst() {
    queue.whenOpen(id(7), () -> {});
    endOldest();
    assertThat(running).extracting(Opening::directory).containsExactly("t-1", "t-7");
  }

  @Test
  void requestThatAResponseCausesDoesNotOvertake() {
    queue.whenOpen(id(0), () -> queue.whenOpen(id(0), () -> ran.add("third")));
    queue.whenOpen(id(0), () -> ran.add("second"));
    endOldest();
    assertThat(ran).containsExactly("second", "third");
  }

  @Test
  void repeatedMessageIsKeptOnce() {
    queue.tryKeepLatest(id(0), "sender", () -> ran.add("old"));
    queue.tryKeepLatest(id(0), "sender", () -> ran.add("new"));
    endOldest();
    assertThat(ran).containsExactly("new");
  }

  @Test
  void requestsForARemovedReplicaEndAtOnce() {
    queue.whenOpen(id(0), () -> ran.add("request"));
    assertThat(queue.cancel(id(0))).get().matches(Opening::isStarted);
    assertThat(ran).containsExactly("request");
  }

  @Test
  void closingWaitsOnlyForTheRunningReplicas() {
    queue.close(() -> ran.add("closed"));
    endOldest();
    assertThat(ran).isEmpty();
    endOldest();
    assertThat(ran).containsExactly("closed");
    assertThat(running).isEmpty();
  }
}
