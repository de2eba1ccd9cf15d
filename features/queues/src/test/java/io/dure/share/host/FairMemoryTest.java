package io.dure.share.host;

import static io.dure.share.host.LeaderFixture.FETCH_WAIT_MS;
import static org.assertj.core.api.Assertions.assertThat;

import io.dure.rpc.ShareKey;
import io.dure.share.host.LeaderFixture.Member;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A share-partition cannot keep the memory that another needs. */
class FairMemoryTest {
  private static final long BUDGET_BYTES = 400_000;
  private static final long LONG_JOB_MS = 25_000;

  private LeaderFixture fixture = new LeaderFixture(BUDGET_BYTES);

  private ShareKey backlog(String name, boolean keyOrder, int records) {
    ShareKey queue = fixture.queue(name, keyOrder);
    for (int i = 0; i < records / 1_000; i++) {
      fixture.append(queue, 1_000, _ -> "k", 0);
    }
    return queue;
  }

  /** One member holds the only key, and the other makes the leader read ahead. */
  private Member startBlocked(String name) {
    ShareKey queue = backlog(name, true, 20_000);
    Member holder = fixture.start(queue, 1, LONG_JOB_MS, FETCH_WAIT_MS);
    fixture.start(queue, 1, LONG_JOB_MS, FETCH_WAIT_MS);
    fixture.loop.advance(1_000);
    return holder;
  }

  /** Starts members that hold all the records that they can get, and returns their number. */
  private int takeAll(ShareKey queue) {
    var members = new ArrayList<Member>();
    for (int i = 0; i < 20; i++) {
      members.add(fixture.start(queue, 100, LONG_JOB_MS, FETCH_WAIT_MS));
      fixture.loop.advance(100);
    }
    return members.stream().mapToInt(it -> it.received.size()).sum();
  }

  @Test
  void backlogAloneUsesThreeQuartersOfTheBudget() {
    startBlocked("blocked");

    assertThat(fixture.budget.usedBytes()).isBetween(BUDGET_BYTES / 2, BUDGET_BYTES * 3 / 4);
  }

  @Test
  void blockedRecordsAreGivenBackToOtherQueues() {
    Member holder = startBlocked("blocked");

    for (int i = 0; i < 3; i++) {
      assertThat(takeAll(backlog("busy" + i, false, 3_000))).isEqualTo(2_000);
    }

    assertThat(fixture.problem(holder.key, true).orElseThrow()).contains("are not delivered");
    fixture.loop.advance(LONG_JOB_MS);
    assertThat(fixture.storedSummary(holder.key).start()).isEqualTo(1);
  }

  @Test
  void idleSharePartitionsYieldToAnActiveOne() {
    ShareKey busy = backlog("busy", false, 0);
    fixture.start(busy, 1, LONG_JOB_MS, FETCH_WAIT_MS);
    fixture.append(busy, 1, _ -> "k", 0);
    ShareKey empty = backlog("empty", false, 0);
    for (int i = 0; i < 75; i++) {
      fixture.start(new ShareKey("idle" + i, empty.partition()), 1, 1, FETCH_WAIT_MS);
    }
    fixture.loop.advance(5_000);
    assertThat(fixture.budget.usedBytes()).isGreaterThan(BUDGET_BYTES * 9 / 10);

    fixture.append(busy, 3_000, _ -> "k", 0);

    assertThat(takeAll(busy)).isGreaterThan(1_900);
  }

  @Test
  void queuesThatAlwaysHaveLocksTakeTurns() {
    fixture = new LeaderFixture(18_000);
    List<Member> members = new ArrayList<>();
    for (int i = 0; i < 6; i++) {
      ShareKey queue = backlog("busy" + i, false, 1_000);
      members.add(fixture.start(queue, 1, 1_000, FETCH_WAIT_MS));
      fixture.loop.advance(500);
      fixture.start(queue, 1, 1_000, FETCH_WAIT_MS);
    }

    fixture.loop.advance(60_000);

    assertThat(members.stream().map(it -> it.received))
        .allSatisfy(it -> assertThat(it).hasSizeGreaterThan(10).doesNotHaveDuplicates());
  }

  @Test
  void longJobDoesNotKeepOthersFromTakingTurns() {
    fixture = new LeaderFixture(13_000);
    Member slow = fixture.start(backlog("long", false, 1_000), 1, LONG_JOB_MS, FETCH_WAIT_MS);
    fixture.loop.advance(100);
    fixture.start(backlog("short", false, 1_000), 1, 300, FETCH_WAIT_MS);
    Member waiting = fixture.start(backlog("waiting", false, 1_000), 1, 300, FETCH_WAIT_MS);
    fixture.loop.advance(4_000);
    assertThat(waiting.received).isEmpty();

    fixture.loop.advance(8_000);

    assertThat(waiting.received).isNotEmpty();
    assertThat(fixture.problem(slow.key, true).orElseThrow()).contains("paused");
  }

  @Test
  void fullCoordinatorIsNotReportedAsAnExhaustedBudget() {
    fixture = new LeaderFixture(64 << 20);
    fixture.isCoordinatorFull = true;

    Member holder = startBlocked("blocked");
    fixture.loop.advance(5_000);

    assertThat(fixture.problem(holder.key, true).orElseThrow()).contains("room on its coordinator");
    assertThat(fixture.budgetWarnings).isZero();
  }

  @Test
  void problemNamesTheGroupWithTheMostMemoryOnlyIfAllowed() {
    fixture = new LeaderFixture(9_000);
    Member holder = startBlocked("blocked");
    ShareKey other = backlog("other", false, 1_000);
    fixture.start(other, 1, 1, FETCH_WAIT_MS);
    fixture.loop.advance(1_000);

    for (ShareKey key : List.of(other, holder.key)) {
      assertThat(fixture.problem(key, true).orElseThrow())
          .contains("no memory", "Share group blocked holds the most memory");
      assertThat(fixture.problem(key, false).orElseThrow()).doesNotContain("blocked");
    }
  }
}
