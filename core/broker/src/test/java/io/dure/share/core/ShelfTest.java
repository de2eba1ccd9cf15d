package io.dure.share.core;

import static io.dure.share.core.Acknowledgement.Type.ACCEPT;
import static io.dure.share.core.Acknowledgement.Type.REJECT;
import static io.dure.share.core.Acknowledgement.Type.RELEASE;
import static io.dure.share.core.QueueFixture.settings;
import static org.assertj.core.api.Assertions.assertThat;

import io.dure.rpc.ShareSummary;
import io.dure.share.core.QueueFixture.Entry;
import io.dure.share.core.RecordRemedies.Standing;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.IntFunction;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Delayed and dead records take almost no memory, and delayed ones stop no due record. */
class ShelfTest {
  private static final int COUNT = 100_000;
  private static final int WINDOW = 1_000;
  private static final long DAY_MS = 86_400_000;

  private static QueueFixture delayed(boolean keyOrder, IntFunction<String> keys) {
    var queue = new QueueFixture(settings(5, 500, DAY_MS, keyOrder, false));
    queue.maxTracked = WINDOW;
    for (int i = 0; i < COUNT; i++) {
      queue.log.add(new Entry(Optional.of(keys.apply(i)), queue.nowMs + DAY_MS + i));
    }
    return queue;
  }

  private static long storedBytes(QueueFixture queue) {
    queue.store();
    return queue.pages.values().stream().mapToLong(it -> 160 + it.entries().remaining()).sum();
  }

  @Test
  void dueRecordPassesDelayedOnesWhichAFailoverDoesNotReadAgain() {
    QueueFixture queue = delayed(false, _ -> "x");
    queue.produce("-");
    assertThat(queue.acquire("a", 9)).containsExactly((long) COUNT);
    assertThat(queue.core.summary().delayed()).isEqualTo(COUNT);
    assertThat(queue.core.shelfBytes() + storedBytes(queue)).isLessThan(COUNT / 5);

    queue.failOver();
    queue.reads = 0;

    assertThat(queue.acquire("a", 9)).containsExactly((long) COUNT);
    assertThat(queue.core.summary().delayed()).isEqualTo(COUNT);
    assertThat(queue.reads).isLessThan(2L * Page.MAX_SHELVED);
  }

  @Test
  void recordsWithRandomTimesTakeAboutABitEachWhileTheyAreCompleted() {
    var random = new SplittableRandom(1);
    var queue = new QueueFixture(settings(5, COUNT, 0, false, false));
    queue.maxTracked = COUNT / 10;
    random
        .longs(COUNT, 1, DAY_MS)
        .forEach(it -> queue.log.add(new Entry(Optional.empty(), queue.nowMs + it)));
    queue.scan();
    assertThat(storedBytes(queue)).isLessThan(COUNT / 20);

    queue.maxTracked = Integer.MAX_VALUE;
    queue.advance(DAY_MS / 2);
    queue.acknowledge("a", ACCEPT, queue.acquire("a", COUNT));
    int pending = queue.core.pendingRecords();
    queue.core.giveBack();

    assertThat(storedBytes(queue)).isLessThan(COUNT / 6);
    assertThat(queue.load().remedies().pending(0, COUNT))
        .hasSize(pending)
        .hasSizeBetween(COUNT / 3, 2 * COUNT / 3)
        .allMatch(it -> queue.log.get((int) it.offset()).dueMs() > queue.nowMs);
  }

  @Test
  void failoverReadsNoPageOfManyRandomTimesBeforeItIsDue() {
    var queue = new QueueFixture(settings(5, 500, 0, false, false));
    long dueMs = queue.nowMs + DAY_MS;
    new SplittableRandom(1)
        .longs(2L * COUNT, dueMs + 1, dueMs + DAY_MS)
        .forEach(it -> queue.log.add(new Entry(Optional.empty(), it)));
    queue.log.set(COUNT, new Entry(Optional.empty(), dueMs));
    queue.scan();
    queue.failOver();
    queue.reads = 0;
    queue.produce("-");

    queue.acknowledge("a", ACCEPT, queue.acquire("a", 9));
    assertThat(queue.reads).isEqualTo(1);
    queue.advance(DAY_MS);
    assertThat(queue.acquire("a", 9)).containsExactly((long) COUNT);
  }

  @Test
  @Tag("slow")
  void shelvedRecordsAreDeliveredWhenTheyAreDue() {
    QueueFixture queue = delayed(false, _ -> "x");
    queue.scan();
    queue.advance(DAY_MS - 1);
    for (long next = 0; next < COUNT; next += 500) {
      queue.advance(500);
      List<Long> due = queue.acquire("a", 500);
      queue.acknowledge("a", ACCEPT, due);
      assertThat(due).hasSize(500).startsWith(next).endsWith(next + 499);
    }
  }

  @Test
  void retriesOfEverySecondRecordTakeLessThanAByteEach() {
    var queue = new QueueFixture(settings(5, 500, DAY_MS, false, false));
    queue.maxTracked = WINDOW;
    queue.produce("-".repeat(COUNT));
    for (int done = 0; done < COUNT; ) {
      List<Long> held = queue.acquire("a", 500);
      assertThat(held).isNotEmpty();
      queue.acknowledge("a", RELEASE, held.stream().filter(it -> it % 2 == 0).toList());
      queue.acknowledge("a", ACCEPT, held.stream().filter(it -> it % 2 == 1).toList());
      queue.advance(7);
      done += held.size();
    }
    assertThat(storedBytes(queue)).isLessThan(COUNT / 2);
    queue.failOver();
    queue.advance(DAY_MS - 10_000);
    assertThat(queue.acquire("a", 9)).isEmpty();
    queue.advance(DAY_MS);
    assertThat(queue.acquireRanges("a", 2, 1))
        .containsExactly(new AcquiredRange(0, 0, 2), new AcquiredRange(2, 2, 2));
  }

  @Test
  void irregularRetriesTakeLessThanTwoBytesEach() {
    var random = new SplittableRandom(1);
    var queue = new QueueFixture(settings(5, 500, DAY_MS, false, false));
    queue.maxTracked = WINDOW;
    queue.produce("-".repeat(COUNT));
    for (List<Long> held = queue.acquire("a", 500);
        !held.isEmpty();
        held = queue.acquire("a", 500)) {
      held.forEach(
          it -> queue.acknowledge("a", random.nextBoolean() ? RELEASE : ACCEPT, List.of(it)));
      queue.advance(1_000);
    }
    assertThat(storedBytes(queue)).isLessThan(2L * queue.core.pendingRecords());
  }

  @Test
  void shelvedRecordBlocksItsKey() {
    QueueFixture queue = delayed(true, i -> i < COUNT - 1 ? "x" : "y");
    queue.produce("xyz");
    assertThat(queue.acquire("a", 9)).containsExactly(COUNT + 2L);
  }

  @Test
  void keysThatDoNotFitAreResolvedByAnotherScan() {
    QueueFixture queue = delayed(true, i -> i < COUNT - 1 ? "k" + i : "y");
    queue.produce("yz");
    assertThat(queue.acquire("a", 9)).isEmpty();
    queue.advance(1_000);
    assertThat(queue.acquire("a", 9)).containsExactly(COUNT + 1L);
    queue.reads = 0;
    queue.advance(1_000);
    assertThat(queue.acquire("a", 9)).isEmpty();
    assertThat(queue.reads).isZero();
  }

  @Test
  @Tag("slow")
  void manyBlockedKeysDoNotStarveALaterOne() {
    QueueFixture queue = delayed(true, i -> "k" + i);
    for (int i = 1; i <= 500; i++) {
      queue.log.add(new Entry(Optional.of("k" + (COUNT - i)), 0));
    }
    queue.produce("z");
    List<Long> held = List.of();
    for (int scan = 0; scan < 8 && held.isEmpty(); scan++) {
      queue.advance(1_000);
      held = queue.acquire("a", 9);
    }
    assertThat(held).containsExactly(COUNT + 500L);
  }

  @Test
  void backlogBehindARetryStopsNoOtherKey() {
    var queue = new QueueFixture(settings(5, 500, DAY_MS, true, false));
    queue.maxTracked = WINDOW;
    queue.produce("x".repeat(COUNT) + "y");
    queue.acknowledge("a", RELEASE, queue.acquire("a", 9));
    assertThat(queue.acquire("a", 9)).containsExactly((long) COUNT);
    var status = queue.core.status(queue.now(), Optional.empty());
    assertThat(status.summary().delayed()).isEqualTo(1);
    assertThat(status.blocked()).isEqualTo(COUNT - 1);
    assertThat(queue.core.remedies().due(1).getFirst().offset()).isEqualTo(1);

    assertThat(queue.core.remedies().skip(0)).isTrue();
    queue.advance(1_000);

    assertThat(queue.acquire("a", 9)).containsExactly(1L);
  }

  @Test
  void expeditedRecordIgnoresItsDeliveryTimeAfterAFailover() {
    QueueFixture queue = delayed(false, _ -> "x");
    queue.scan();
    queue.store();
    assertThat(queue.core.remedies().retry(50_000)).isTrue();
    queue.failOver();
    assertThat(queue.acquire("a", 9)).containsExactly(50_000L);
  }

  private static List<Standing> standings(SharePartition core) {
    return core.remedies().describe(List.of(0L, 1L, 2L)).stream()
        .map(RecordRemedies.Entry::standing)
        .toList();
  }

  @Test
  void recordIsDeadUntilItIsRedrivenEvenIfThatWriteIsInterrupted() {
    var queue = new QueueFixture(settings(5, 500, 0, false, false));
    queue.produce("---");
    queue.acquire("a", 9);
    queue.acknowledge("a", REJECT, List.of(0L, 2L));
    queue.acknowledge("a", ACCEPT, List.of(1L));
    queue.failOver();
    assertThat(standings(queue.core))
        .containsExactly(Standing.DEAD, Standing.COMPLETED, Standing.DEAD);

    queue.core.redrive(List.of(0L));
    queue.takeWrites().getFirst().run();

    assertThat(standings(queue.load()))
        .containsExactly(Standing.SHELVED, Standing.COMPLETED, Standing.DEAD);
    assertThat(queue.core.summary().dead()).isEqualTo(1);
  }

  /** Returns a queue whose three records have failed, and whose first one is being redriven. */
  private static QueueFixture redriving() {
    var queue = new QueueFixture(settings(5, 500, 0, false, false));
    queue.produce("---");
    queue.acknowledge("a", REJECT, queue.acquire("a", 9));
    queue.core.redrive(List.of(0L));
    return queue;
  }

  @Test
  void redrivenRecordRemainsCompletedAfterItsDeletion() {
    QueueFixture queue = redriving();
    queue.acknowledge("a", ACCEPT, queue.acquire("a", 9));

    for (int leader = 0; leader < 2; leader++) {
      queue.core.window().onLogStart(2);
      assertThat(standings(queue.core))
          .containsExactly(Standing.COMPLETED, Standing.DELETED, Standing.DEAD);
      assertThat(queue.core.summary().dead()).isOne();
      assertThat(queue.core.remedies().dead(0, 9)).hasSize(1);
      queue.failOver();
    }
  }

  @Test
  void redrivenRecordThatIsDeletedBeforeItsDeliveryIsNotCompleted() {
    QueueFixture queue = redriving();

    queue.core.window().onLogStart(2);

    assertThat(standings(queue.core))
        .containsExactly(Standing.DELETED, Standing.DELETED, Standing.DEAD);
  }

  @Test
  void deadRecordsThatAnEarlierReleaseHasDroppedAreNotCompleted() {
    var queue = new QueueFixture(settings(5, 500, 0, false, false));
    queue.produce("---");
    queue.summary = ShareSummary.at(3).withDead(0, 2, 0);

    SharePartition core = queue.load();
    core.window().onLogStart(3);

    assertThat(standings(core))
        .containsExactly(Standing.DELETED, Standing.DELETED, Standing.COMPLETED);
  }

  @Test
  void recordsThatFailedBeforeTheUpgradeAreUnknown() {
    var queue = new QueueFixture(settings(5, 500, 0, false, false));
    queue.produce("--");
    // Below dure.version 1, a failed record was only counted.
    queue.summary = new ShareSummary(1, 1, 0, 0, 0, Optional.empty(), 1, 0);

    queue.core = queue.load();
    queue.produce("-");
    queue.acknowledge("a", REJECT, queue.acquire("a", 9));
    assertThat(standings(queue.core))
        .containsExactly(Standing.UNKNOWN, Standing.DEAD, Standing.DEAD);
  }
}
