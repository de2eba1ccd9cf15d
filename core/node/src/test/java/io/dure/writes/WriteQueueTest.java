package io.dure.writes;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Scripted scenarios on broker 1 of three. A batch is named after its connection: a1, a2, b1. */
class WriteQueueTest {
  private static final NodeId SECOND = NodeId.of(2);
  private static final NodeId THIRD = NodeId.of(3);
  private static final WriteState ELECTING = new WriteState.Electing();
  private static final WriteState SECOND_LEADS =
      new WriteState.Forwarding(Optional.of(SECOND), false);

  private final Set<NodeId> reachable = new HashSet<>(Set.of(SECOND, THIRD));
  private final WriteQueue<String> queue =
      new WriteQueue<>(
          PartitionId.METADATA,
          new Barrier.Shared(() -> List.of(SECOND, THIRD), reachable::contains));
  private final List<String> done = new ArrayList<>();
  private final List<WriteQueue.Ask<String>> asks = new ArrayList<>();
  private long nowMs;

  private static WriteState leading(int epoch) {
    return new WriteState.Leading(epoch);
  }

  private void add(String batch, boolean isAppointed) {
    queue.addBatch(batch, 100, new WriteQueue.Origin(batch.charAt(0), true), isAppointed, nowMs);
  }

  private void addTask(String name) {
    queue.addTask(() -> done.add(name));
  }

  /** Returns the effects that the queue has in this state. */
  private List<String> in(WriteState state) {
    done.clear();
    for (var next = queue.next(state, nowMs); next.isPresent(); next = queue.next(state, nowMs)) {
      switch (next.get()) {
        case WriteQueue.Run<String>(Runnable task) -> task.run();
        case WriteQueue.Append<String>(String batch) -> done.add(batch);
        case WriteQueue.Forward<String> it -> done.add("forward " + it.batches());
        case WriteQueue.Ask<String> it -> {
          asks.add(it);
          done.add("ask " + it.brokers().stream().map(NodeId::value).toList());
        }
      }
    }
    return List.copyOf(done);
  }

  /** Only the second broker has led before. */
  private void answer(boolean secondForwards) {
    queue.onAnswer(asks.getLast(), SECOND, secondForwards);
    queue.onAnswer(asks.getLast(), THIRD, false);
  }

  @Test
  void writesWaitForTheReplicaAndForAnElectionAndThenRunInOrder() {
    addTask("first");
    add("a1", true);
    addTask("last");

    assertThat(in(new WriteState.NotReady())).isEmpty();
    assertThat(in(ELECTING)).isEmpty();
    assertThat(queue.letsTaskPass()).isFalse();
    assertThat(in(leading(0))).containsExactly("first", "a1", "last");
    assertThat(queue.isDisposable(true, nowMs)).isTrue();
  }

  @Test
  void onlyAFormerLeaderForwardsAndOnlyBatches() {
    add("a1", false);
    assertThat(in(SECOND_LEADS)).containsExactly("a1");

    queue.onHandover(0, nowMs);
    add("a2", false);
    addTask("idempotent");
    add("b1", false);
    assertThat(in(SECOND_LEADS)).containsExactly("idempotent", "forward [a2, b1]");
  }

  @Test
  void batchesWaitForTheRequestInFlightAlthoughThisBrokerLeadsAgain() {
    queue.onHandover(0, nowMs);
    add("a1", false);
    assertThat(in(SECOND_LEADS)).containsExactly("forward [a1]");
    add("a2", false);
    assertThat(in(SECOND_LEADS)).isEmpty();
    assertThat(in(leading(2))).isEmpty();

    queue.onNothingAppended(nowMs);

    assertThat(in(leading(2))).containsExactly("a1", "a2");
    assertThat(queue.forwards(nowMs)).isFalse();
  }

  @Test
  void requestIsRepeatedOnlyIfNothingWasAppended() {
    queue.onHandover(0, nowMs);
    add("a1", false);
    in(SECOND_LEADS);
    add("a2", false);

    queue.onNothingAppended(nowMs);
    assertThat(in(SECOND_LEADS)).isEmpty();
    nowMs += WriteQueue.RETRY_MS;
    assertThat(in(SECOND_LEADS)).containsExactly("forward [a1, a2]");

    queue.onForwarded(nowMs);
    assertThat(in(SECOND_LEADS)).isEmpty();
    assertThat(queue.isEmpty()).isTrue();
  }

  @Test
  void batchesThatNoLeaderAcceptsAreLeftToTheLocalReplica() {
    queue.onHandover(0, nowMs);
    add("a1", false);
    var busy = new WriteState.Forwarding(Optional.of(SECOND), true);
    var leaderless = new WriteState.Forwarding(Optional.empty(), false);
    assertThat(in(busy)).isEmpty();
    nowMs += WriteQueue.MAX_STALL_MS - 1;
    assertThat(in(busy)).isEmpty();
    nowMs += WriteQueue.MAX_STALL_MS - 1;
    assertThat(in(leaderless)).isEmpty();

    nowMs++;

    assertThat(in(leaderless)).containsExactly("a1");
  }

  @Test
  void onlyBatchesWithoutAcknowledgementExtendTheForwarding() {
    queue.onHandover(0, nowMs);
    nowMs += WriteQueue.PERIOD_MS - 1;
    queue.addBatch("a1", 100, new WriteQueue.Origin('a', false), false, nowMs);
    assertThat(in(SECOND_LEADS)).containsExactly("forward [a1]");
    queue.onForwarded(nowMs);
    nowMs += WriteQueue.PERIOD_MS - 1;
    add("b1", false);
    assertThat(in(SECOND_LEADS)).containsExactly("forward [b1]");
    queue.onForwarded(nowMs);

    nowMs++;
    add("b2", false);

    assertThat(in(SECOND_LEADS)).containsExactly("b2");
  }

  @Test
  void eachConnectionWaitsOnceForTheBrokersThatForward() {
    add("a1", true);
    assertThat(in(leading(1))).containsExactly("ask [2, 3]");
    add("b1", true);
    add("a2", true);
    addTask("forwarded");
    assertThat(in(leading(1))).containsExactly("forwarded");

    answer(true);
    assertThat(in(leading(1))).containsExactly("ask [2]", "a1", "a2");
    add("a3", true);
    assertThat(in(leading(1))).containsExactly("a3");
    assertThat(queue.letsBatchPass(1)).isFalse();

    answer(false);
    assertThat(in(leading(1))).containsExactly("b1");
    assertThat(queue.letsBatchPass(1)).isTrue();
    assertThat(queue.letsBatchPass(2)).isFalse();
  }

  @Test
  void roundDoesNotWaitForABrokerThatHasBecomeUnreachable() {
    add("a1", true);
    in(leading(1));
    queue.onAnswer(asks.getLast(), THIRD, false);
    assertThat(in(leading(1))).isEmpty();

    reachable.remove(SECOND);

    assertThat(in(leading(1))).containsExactly("a1");
  }

  @Test
  void batchOfTheFormerLeadershipDoesNotWaitForTheSuccessor() {
    queue.onHandover(0, nowMs);
    add("a1", false);
    add("b1", true);
    assertThat(in(ELECTING)).isEmpty();

    assertThat(in(leading(2))).containsExactly("a1", "ask [2, 3]");
  }

  @Test
  void brokerThatLeadsAgainSetsMarksWhileEarlierBatchesWait() {
    add("a1", true);
    in(leading(1));
    add("b1", true);
    in(leading(1));
    queue.onHandover(1, nowMs);
    answer(true);

    assertThat(in(leading(3))).containsExactly("ask [2]", "a1");
    assertThat(queue.forwards(nowMs)).isFalse();
    assertThat(queue.mayHoldEarlierBatches(nowMs)).isTrue();
    answer(false);
    assertThat(in(leading(3))).containsExactly("b1");
    assertThat(queue.mayHoldEarlierBatches(nowMs)).isFalse();
  }

  @Test
  void markWaitsOnlyForTheBatchesOfEarlierEpochs() {
    add("a1", true);
    in(leading(2));
    queue.onHandover(2, nowMs);
    queue.addMark(3, () -> done.add("successor"));
    queue.addMark(1, () -> done.add("predecessor"));
    assertThat(in(SECOND_LEADS)).containsExactly("predecessor");

    answer(false);
    assertThat(in(SECOND_LEADS)).containsExactly("forward [a1]");
    queue.onForwarded(nowMs);
    assertThat(in(SECOND_LEADS)).containsExactly("successor");
  }

  @Test
  void requestEndsWithTheBatchThatReachesItsLimit() {
    queue.onHandover(0, nowMs);
    var origin = new WriteQueue.Origin('a', true);
    for (String batch : List.of("a1", "a2", "a3")) {
      queue.addBatch(batch, WriteQueue.REQUEST_BYTES - 1, origin, false, nowMs);
    }

    assertThat(in(SECOND_LEADS)).containsExactly("forward [a1, a2]");
  }
}
