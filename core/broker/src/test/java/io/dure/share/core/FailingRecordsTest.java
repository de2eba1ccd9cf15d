package io.dure.share.core;

import static io.dure.share.core.Acknowledgement.Type.ACCEPT;
import static io.dure.share.core.Acknowledgement.Type.REJECT;
import static io.dure.share.core.Acknowledgement.Type.RELEASE;
import static org.assertj.core.api.Assertions.assertThat;

import io.dure.metadata.ClusterImage;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Records that keep failing in a group without a dead-letter topic or a limit of its own. */
class FailingRecordsTest {
  private static final int LIMIT = 5;
  private static final long MAX_DELAY_MS = 900_000;

  private final QueueFixture queue = new QueueFixture(settings(false));

  enum Failure {
    RELEASE,
    EXPIRY,
    CRASH
  }

  private static ShareSettings settings(boolean keyOrder) {
    ShareSettings it = ShareDefaults.DEFAULTS.forGroup(ClusterImage.EMPTY, "g");
    return QueueFixture.changed(it, keyOrder);
  }

  private static void fail(QueueFixture queue, Failure how, List<Long> held) {
    switch (how) {
      case RELEASE -> assertThat(queue.acknowledge("a", RELEASE, held)).isEmpty();
      case EXPIRY -> queue.advance(QueueFixture.LOCK_MS);
      case CRASH -> queue.core.release("a", queue.now());
    }
  }

  private static void failUpToLimit(QueueFixture queue, Failure how) {
    for (int i = 0; i < LIMIT; i++) {
      List<Long> held = queue.acquire("a", 1);
      assertThat(held).containsExactly(0L);
      fail(queue, how, held);
    }
  }

  private Optional<String> problem() {
    return queue.core.status(queue.now(), Optional.empty()).problem();
  }

  @ParameterizedTest
  @EnumSource
  void recordIsRetriedWithGrowingDelayAcrossFailovers(Failure how) {
    queue.produce("-");
    failUpToLimit(queue, how);

    for (int retry = 0; retry < 1_100; retry++) {
      long delayMs = Math.min(1_000L << Math.min(retry, 20), MAX_DELAY_MS);
      queue.failOver();
      queue.advance(delayMs - 1);
      assertThat(queue.acquire("a", 1)).isEmpty();
      queue.advance(1 + delayMs / 1_000);
      assertThat(queue.acquire("a", 1)).containsExactly(0L);
      fail(queue, how, List.of(0L));
    }

    assertThat(queue.core.summary().failed()).isZero();
  }

  @Test
  void outageDropsNoJob() {
    queue.produce("-".repeat(20));
    Set<Long> done = new HashSet<>();

    for (int ms = 0; ms < 30_000; ms += 10) {
      List<Long> held = queue.acquire("a", 500);
      queue.acknowledge("a", ms < 10_000 ? RELEASE : ACCEPT, held);
      done.addAll(ms < 10_000 ? List.of() : held);
      queue.advance(10);
    }

    assertThat(done).hasSize(20);
  }

  @Test
  void rejectionIsFinal() {
    queue.produce("-");

    queue.acknowledge("a", REJECT, queue.acquire("a", 1));

    assertThat(queue.core.pendingRecords()).isZero();
    assertThat(queue.core.summary().dead()).isOne();
  }

  @Test
  void failingRecordHoldsUpOnlyItsKeyUntilItIsSkipped() {
    var ordered = new QueueFixture(settings(true));
    ordered.produce("aab");
    failUpToLimit(ordered, Failure.RELEASE);

    assertThat(ordered.acquire("a", 9)).containsExactly(2L);
    assertThat(ordered.core.remedies().skip(0)).isTrue();
    assertThat(ordered.acquire("a", 9)).containsExactly(1L);
  }

  @Test
  void failingRecordIsReportedUntilItIsAccepted() {
    queue.produce("-");
    assertThat(problem()).isEmpty();
    failUpToLimit(queue, Failure.RELEASE);
    queue.failOver();

    assertThat(problem()).get().asString().contains("offset 0 has failed 5 times");
    queue.advance(1_000);
    queue.acknowledge("a", ACCEPT, queue.acquire("a", 1));
    assertThat(problem()).isEmpty();
  }

  @Test
  void failingRecordIsReportedBehindOneThatWaitsForItsTime() {
    queue.log.add(new QueueFixture.Entry(Optional.empty(), queue.nowMs + 3_600_000));
    queue.produce("-");

    for (int i = 0; i < LIMIT; i++) {
      fail(queue, Failure.RELEASE, queue.acquire("a", 1));
    }

    assertThat(problem()).get().asString().contains("offset 1 has failed 5 times");
  }

  @Test
  void recordsThatHangTheirWorkerStarveNeitherNewRecordsNorEachOther() {
    queue.produce("-".repeat(100));
    for (int i = 0; i < 100 * LIMIT; i++) {
      fail(queue, Failure.RELEASE, queue.acquire("a", 1));
    }
    queue.advance(MAX_DELAY_MS);
    fail(queue, Failure.EXPIRY, queue.acquire("a", 1));
    assertThat(queue.core.needsRecords(1)).isTrue();
    queue.produce("-".repeat(100));
    List<Long> delivered = new ArrayList<>();

    for (int i = 0; i < 200; i++) {
      List<Long> held = queue.acquire("a", 1);
      delivered.addAll(held);
      if (held.getFirst() < 100) {
        fail(queue, Failure.EXPIRY, held);
      } else {
        queue.acknowledge("a", ACCEPT, held);
      }
    }

    assertThat(delivered).contains(99L, 199L);
  }
}
