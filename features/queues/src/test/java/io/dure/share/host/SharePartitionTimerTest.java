package io.dure.share.host;

import static io.dure.share.host.LeaderFixture.FETCH_WAIT_MS;
import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.Incarnation;
import io.dure.base.NodeId;
import io.dure.metadata.MetadataRecord;
import io.dure.rpc.ShareKey;
import io.dure.share.host.LeaderFixture.Member;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** A share-partition acts on events and deadlines, and does nothing in between. */
class SharePartitionTimerTest {
  /** Longer than any test, so that only the leader can end the wait of a fetch. */
  private static final long FOREVER_MS = 3_600_000;

  private final LeaderFixture fixture = new LeaderFixture(200_000);
  private final ShareKey queue = fixture.queue("jobs", false);

  private List<Member> startGroups(int count, long waitMs) {
    return IntStream.range(0, count)
        .mapToObj(i -> fixture.start(new ShareKey("g" + i, queue.partition()), 1, 1, waitMs))
        .toList();
  }

  @Test
  void idleSharePartitionsWorkOnceAMinute() {
    // Only about 25 of them fit into the budget at once.
    List<Member> members = startGroups(100, FETCH_WAIT_MS);
    fixture.loop.advance(15_000);
    long timers = fixture.loop.firedTimers();
    fixture.coordinatorRequests = 0;

    fixture.loop.advance(60_000);

    long fetches = members.size() * 60_000L / FETCH_WAIT_MS;
    assertThat(fixture.loop.firedTimers() - timers - fetches).isBetween(0L, 2L * members.size());
    assertThat(fixture.coordinatorRequests).isLessThan(members.size());
  }

  @Test
  void idleSharePartitionsAreLoadedOnceAndWithoutDelayingEachOther() {
    List<Member> members = startGroups(100, FETCH_WAIT_MS);
    fixture.loop.advance(3_000);
    assertThat(fixture.loads).isEqualTo(members.size());

    fixture.loop.advance(1_000_000);

    assertThat(fixture.loads).isEqualTo(members.size());
  }

  @Test
  void unloadedSharePartitionsFindAResetWithinFiveMinutes() {
    fixture.append(queue, 1, _ -> "k", 0);
    List<Member> members = startGroups(100, FETCH_WAIT_MS);
    fixture.loop.advance(30_000);

    members.forEach(it -> fixture.resetToStart(it.key));
    fixture.loop.advance(330_000);

    assertThat(members.stream().map(it -> it.received)).containsOnly(List.of(0L, 0L));
  }

  /** Thousands can be in this state, and their timers would leave the loop no time for requests. */
  @Test
  void fetchThatWaitsForMemoryIsCheckedOnceASecond() {
    ShareKey blocked = fixture.queue("blocked", true);
    for (int i = 0; i < 20; i++) {
      fixture.append(blocked, 1_000, _ -> "k", 0);
    }
    fixture.start(blocked, 1, FOREVER_MS, FOREVER_MS);
    fixture.start(blocked, 1, FOREVER_MS, FOREVER_MS);
    fixture.loop.advance(5_000);
    assertThat(fixture.problem(blocked, false).orElseThrow()).contains("no memory for more");
    long timers = fixture.loop.firedTimers();

    fixture.loop.advance(20_000);

    assertThat(fixture.loop.firedTimers() - timers).isBetween(19L, 21L);
  }

  @Test
  void appendWakesLoadedAndUnloadedSharePartitions() {
    List<Member> members = startGroups(100, FOREVER_MS);
    for (int i = 0; i < 10; i++) {
      members.forEach(Member::fetch); // at first, some find no memory even for waiting
      fixture.loop.advance(2_500);
    }

    fixture.append(queue, 1, _ -> "k", 0);
    fixture.loop.advance(15_000);

    assertThat(members.stream().map(it -> it.received)).containsOnly(List.of(0L));
  }

  @Test
  void dueTimeWakesAWaitingFetch() {
    fixture.append(queue, 1, _ -> "k", 20_000);
    Member member = fixture.start(queue, 1, 1, FOREVER_MS);

    fixture.loop.advance(19_999);
    assertThat(member.received).isEmpty();
    assertThat(fixture.loop.firedTimers()).isLessThan(10);
    fixture.loop.advance(1);
    assertThat(member.received).containsExactly(0L);
  }

  @Test
  void lockExpiryWakesAWaitingFetch() {
    fixture.append(queue, 1, _ -> "k", 0);
    fixture.start(queue, 1, FOREVER_MS, FOREVER_MS);
    fixture.loop.advance(1_000);
    Member second = fixture.start(queue, 1, 1, FOREVER_MS);

    fixture.loop.advance(28_900);
    assertThat(second.received).isEmpty();
    assertThat(fixture.loop.firedTimers()).isLessThan(10);
    fixture.loop.advance(200);
    assertThat(second.received).containsExactly(0L);
  }

  @Test
  void abandonedSharePartitionStoresItsStateAndLeavesNothing() {
    fixture.append(queue, 1, _ -> "k", FOREVER_MS);
    Member member = fixture.start(queue, 1, 1, FOREVER_MS);
    fixture.loop.advance(100);
    assertThat(fixture.storedSummary(queue).delayed()).isEqualTo(1);
    member.stop();

    fixture.loop.advance(61_000);

    assertThat(fixture.budget.usedBytes()).isZero();
    assertThat(fixture.loop.timers()).isZero();
  }

  @Test
  void newLeaderInTheMetadataUnloadsTheSharePartition() {
    fixture.start(queue, 1, 1, FOREVER_MS);
    fixture.loop.advance(1_000);

    fixture.cluster.write(
        new MetadataRecord.LeaderAppointed(
            queue.partition(), 6, new NodeId(2), new Incarnation(2)));
    fixture.leader.onImage();
    fixture.loop.advance(100);

    assertThat(fixture.budget.usedBytes()).isZero();
  }

  @Test
  void resetIsFoundAfterAPauseAndOtherwiseWithinAMinute() {
    fixture.append(queue, 1, _ -> "k", 0);
    Member member = fixture.start(queue, 1, 1, FETCH_WAIT_MS);
    fixture.loop.advance(1_000);

    member.stop();
    fixture.resetToStart(queue);
    fixture.loop.advance(4_000);
    member.fetch();
    fixture.loop.advance(100);
    assertThat(member.received).hasSize(2);

    fixture.resetToStart(queue);
    fixture.loop.advance(61_000);
    assertThat(member.received).hasSize(3);
  }
}
