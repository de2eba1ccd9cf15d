package io.dure.share.host;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.memory.MemoryBudget;
import io.dure.memory.Reservation;
import io.dure.rpc.ShareKey;
import io.dure.share.host.Deliveries.Acquisition;
import io.dure.share.host.Deliveries.Demand;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A leader with four records that have failed three times with a member that has gone. */
class SuspectRecordsTest {
  private final LeaderFixture node = new LeaderFixture(1 << 20);
  private final ShareKey queue = node.queue("jobs", false);

  SuspectRecordsTest() {
    node.append(queue, 4, _ -> "key", 0);
    acquire("a", true); // starts the load
    for (int i = 0; i < 3; i++) {
      assertThat(isSent(acquire("a", true))).isTrue();
      node.leader.release(queue, "a");
    }
  }

  private Acquisition acquire(String member, boolean isFirst) {
    var memory = new Reservation(MemoryBudget.unlimited());
    var demand = new Demand(member, 10, true, 10, 0, 1 << 20, isFirst, memory, () -> {});
    List<Acquisition> results = new ArrayList<>();
    node.leader.acquire(queue, demand, node.loop, results::add);
    node.loop.advance(100);
    return results.getFirst();
  }

  private boolean isSent(Acquisition acquisition) {
    List<Boolean> results = new ArrayList<>();
    ((Acquisition.Records) acquisition).grant().awaitConfirmation(node.loop, results::add);
    node.loop.advance(100);
    return results.getFirst();
  }

  @Test
  void suspectRecordsDoNotJoinAResponse() {
    assertThat(acquire("a", false)).isEqualTo(new Acquisition.Deferred());
  }

  @Test
  void holderReceivesNothingMoreWhileOthersContinue() {
    assertThat(isSent(acquire("a", true))).isTrue();
    assertThat(node.isolated).containsOnlyKeys("a");
    assertThat(acquire("a", true)).isEqualTo(new Acquisition.None(true));
    assertThat(isSent(acquire("b", true))).isTrue();
  }

  @Test
  void deliveryToAHolderInAnotherPartitionIsWithdrawn() {
    node.isolatedElsewhere = List.of("a");
    assertThat(isSent(acquire("a", true))).isFalse();
    assertThat(node.isolated).isEmpty();
    node.isolatedElsewhere = List.of();
    var again = (Acquisition.Records) acquire("a", true);
    assertThat(again.ranges().getFirst().first()).isZero();
    assertThat(again.ranges().getFirst().deliveryCount()).isEqualTo(4);
    assertThat(isSent(again)).isTrue();
  }

  @Test
  void longLockIsolatesForAMinute() {
    node.configure(queue, "share.record.lock.duration.ms", "3600000");
    assertThat(isSent(acquire("a", true))).isTrue();
    node.loop.advance(60_000);
    assertThat(isSent(acquire("a", true))).isTrue();
    assertThat(node.storedSummary(queue).failed()).isZero();
    assertThat(node.isolated.get("a")).isLessThanOrEqualTo(60_000);
  }
}
