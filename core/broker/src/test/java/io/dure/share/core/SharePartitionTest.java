package io.dure.share.core;

import static io.dure.share.core.Acknowledgement.Type.ACCEPT;
import static io.dure.share.core.Acknowledgement.Type.GAP;
import static io.dure.share.core.Acknowledgement.Type.REJECT;
import static io.dure.share.core.Acknowledgement.Type.RELEASE;
import static io.dure.share.core.Acknowledgement.Type.RENEW;
import static io.dure.share.core.QueueFixture.LOCK_MS;
import static io.dure.share.core.QueueFixture.settings;
import static org.assertj.core.api.Assertions.assertThat;

import io.dure.rpc.SharePage;
import io.dure.rpc.ShareStatus;
import io.dure.rpc.ShareSummary;
import io.dure.wire.WireError;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class SharePartitionTest {

  private static QueueFixture unordered(String keys) {
    var queue = new QueueFixture(settings(5, 2_000, 0, false, false));
    queue.produce(keys);
    return queue;
  }

  private static QueueFixture ordered(String keys) {
    var queue = new QueueFixture(settings(5, 2_000, 1_000, true, true));
    queue.produce(keys);
    return queue;
  }

  @Test
  void acceptedRecordsStayCompleteAfterAFailoverAndLockedOnesReturn() {
    QueueFixture queue = unordered("----");
    queue.acquire("a", 4);
    queue.acknowledge("a", ACCEPT, List.of(0L, 2L));
    queue.acknowledge("a", RELEASE, List.of(3L));
    queue.failOver();
    assertThat(queue.acquireRanges("b", 9, 1))
        .containsExactly(new AcquiredRange(1, 1, 1), new AcquiredRange(3, 3, 2));
  }

  @Test
  void acknowledgementOfAnotherMembersRecordChangesNothing() {
    QueueFixture queue = unordered("--");
    queue.acquire("a", 1);
    queue.acquire("b", 1);
    assertThat(queue.acknowledge("a", ACCEPT, List.of(0L, 1L)).map(ShareError::error))
        .contains(WireError.INVALID_RECORD_STATE);
    assertThat(queue.core.pendingRecords()).isEqualTo(2);
  }

  @Test
  void gapOverAHugeRangeIsCheckedWithoutVisitingItsOffsets() {
    QueueFixture queue = unordered("-");
    queue.acquire("a", 1);
    queue.core.window().onNoRecords(1L << 60, true);
    var gap = new Acknowledgement(1, (1L << 60) - 1, List.of(GAP));
    assertThat(queue.core.acknowledge("a", List.of(gap), queue.now())).isEmpty();
    assertThat(queue.core.summary().lag(1L << 60)).isEqualTo(1);
  }

  @Test
  void markerIsDeliveredOnceAndIsNeitherDeadNorDeleted() {
    QueueFixture queue = ordered("");
    List.of(0, 1, 2).forEach(queue.core.window()::onMarker);
    assertThat(queue.acquire("a", 9)).containsExactly(0L, 1L, 2L);
    queue.acknowledge("a", GAP, List.of(0L));
    queue.acknowledge("a", REJECT, List.of(1L));
    queue.core.release("a", queue.now());
    assertThat(queue.core.summary()).isEqualTo(ShareSummary.at(3).withDead(0, 0, 0));
  }

  @Test
  void lockExpiresUnlessItIsRenewed() {
    QueueFixture queue = unordered("--");
    queue.acquire("a", 2);
    queue.advance(LOCK_MS - 1);
    queue.acknowledge("a", RENEW, List.of(1L));
    queue.advance(1);
    assertThat(queue.acquireRanges("b", 9, 1)).containsExactly(new AcquiredRange(0, 0, 2));
    assertThat(queue.core.status(queue.now(), Optional.empty()).holders())
        .containsExactly(
            new ShareStatus.Holder("a", 1, 1, LOCK_MS - 1),
            new ShareStatus.Holder("b", 1, 0, LOCK_MS));
  }

  @Test
  void batchIsCompletedBeyondMaxRecordsUnlessTheLimitIsExact() {
    QueueFixture queue = unordered("-".repeat(20));
    queue.scan();
    for (boolean isExact : List.of(true, false)) {
      Selection selection = queue.core.select(3, isExact, 3, 1);
      selection.take(0, 10);
      assertThat(selection.nextOffset()).isEmpty();
      assertThat(selection.ranges()).containsExactly(new AcquiredRange(0, isExact ? 2 : 9, 1));
    }
  }

  @Test
  void failingRecordsAreDeliveredInHalvesAndFinallyAlone() {
    QueueFixture queue = unordered("-".repeat(16));
    List<Integer> sizes = new ArrayList<>();
    for (int i = 0; i < 5; i++) {
      sizes.add(queue.acquire("a", 16).size());
      queue.core.release("a", queue.now());
    }
    assertThat(sizes).containsExactly(16, 16, 16, 8, 1);
    assertThat(queue.core.summary().failed()).isEqualTo(1);
  }

  @Test
  void workerThatReleasesWholePollsFailsOnlyTheBadRecord() {
    for (int limit : List.of(3, 4, 5, 10, 25)) {
      for (long bad : List.of(0L, 77L, 199L)) {
        var queue = new QueueFixture(settings(limit, 2_000, 0, false, false));
        queue.produce("-".repeat(200));

        List<Long> poll = queue.acquire("a", 500);
        while (!poll.isEmpty()) {
          queue.acknowledge("a", poll.contains(bad) ? RELEASE : ACCEPT, poll);
          poll = queue.acquire("a", 500);
        }

        assertThat(queue.core.summary().failed()).as("limit %d, record %d", limit, bad).isOne();
        assertThat(queue.core.pendingRecords()).isZero();
      }
    }
  }

  @Test
  void highLimitIsolatesCrashesSoonerThanReleasesAlsoAfterAFailover() {
    var queue = new QueueFixture(settings(100, 2_000, 0, false, false));
    queue.produce("-".repeat(16));
    for (int i = 0; i < 5; i++) {
      queue.acknowledge("a", RELEASE, queue.acquire("a", 16));
    }
    queue.failOver();
    assertThat(queue.acquire("a", 16)).hasSize(16);
    queue.core.release("a", queue.now());
    queue.failOver();
    assertThat(queue.acquire("a", 16)).hasSize(4);
  }

  @Test
  void pageFormatsAreStable() {
    assertThat(firstPage(settings(5, 2_000, 1_000, true, true)))
        .isEqualTo("0200" + "010305a88c3d" + "00" + "010200" + "000121a88c3d" + "000122");
  }

  @Test
  void pageOfVersion0IsReadable() {
    byte[] stored = HexFormat.of().parseHex("00" + "010200" + "000105a88c3d" + "000106");
    var page = new SharePage(0, Long.MAX_VALUE, ByteBuffer.wrap(stored));
    var summary = new ShareSummary(1, 5, 4, 0, 0, Optional.empty(), 0, 0);

    ByteBuffer converted = PageCodec.contents(summary, List.of(page)).getFirst().encode();

    // A failed delivery counts as unanswered.
    String version1 = "0100" + "00" + "010200" + "000129a88c3d" + "00012a";
    assertThat(converted).isEqualTo(ByteBuffer.wrap(HexFormat.of().parseHex(version1)));
  }

  private static String firstPage(ShareSettings settings) {
    var queue = new QueueFixture(settings);
    queue.produce("-----");
    queue.acquire("a", 5);
    queue.acknowledge("a", ACCEPT, List.of(0L));
    queue.acknowledge("a", RELEASE, List.of(3L));
    queue.acknowledge("a", REJECT, List.of(4L));
    SharePage page = queue.core.takeChanges().getFirst();
    byte[] bytes = new byte[page.entries().remaining()];
    page.entries().get(bytes);
    return HexFormat.of().formatHex(bytes);
  }

  @Test
  void suspectRecordsIsolateTheirMemberUntilTheirLockEnds() {
    QueueFixture queue = unordered("-");
    for (int i = 0; i < 3; i++) {
      queue.acquire("a", 1);
      assertThat(queue.core.isolatedMembers(queue.nowMs)).isEmpty();
      queue.core.release("a", queue.now());
    }
    queue.acquire("a", 1);
    queue.advance(1_000);
    assertThat(queue.core.isolatedMembers(queue.nowMs)).isEqualTo(Map.of("a", LOCK_MS - 1_000L));
    queue.acknowledge("a", RENEW, List.of(0L));
    assertThat(queue.core.isolatedMembers(queue.nowMs)).isEqualTo(Map.of("a", (long) LOCK_MS));
    queue.acknowledge("a", ACCEPT, List.of(0L));
    assertThat(queue.core.isolatedMembers(queue.nowMs)).isEmpty();
  }

  @Test
  void retryDelayDoublesUpToItsMaximumAndSurvivesFailovers() {
    QueueFixture queue = ordered("-");
    queue.acquire("a", 1);
    for (long delayMs : List.of(1_000L, 2_000L, 3_000L, 3_000L)) {
      queue.acknowledge("a", RELEASE, List.of(0L));
      queue.failOver();
      queue.advance(delayMs - 1);
      assertThat(queue.acquire("a", 1)).isEmpty();
      queue.advance(1);
      assertThat(queue.acquire("a", 1)).containsExactly(0L);
    }
  }

  @Test
  void recordsThatKeepBecomingDueDoNotStarveLaterOffsets() {
    var queue = new QueueFixture(settings(5, 10, 0, false, false));
    for (int i = 0; i < 100; i++) {
      queue.log.add(new QueueFixture.Entry(Optional.empty(), queue.nowMs + 99 - i));
    }
    queue.advance(1);
    assertThat(queue.acquire("a", 1)).containsExactly(98L);
    queue.advance(1);
    assertThat(queue.acquire("a", 1)).containsExactly(99L);
    assertThat(queue.acquire("a", 1)).containsExactly(97L);
  }

  @Test
  void retryDoesNotWaitForABacklog() {
    var queue = new QueueFixture(settings(5, 1, 1_000, false, false));
    queue.produce("---");
    queue.acknowledge("a", RELEASE, queue.acquire("a", 1));
    queue.advance(1);
    queue.acknowledge("a", RELEASE, queue.acquire("a", 1));
    queue.advance(999);
    queue.produce("---");
    assertThat(queue.acquire("a", 1)).containsExactly(2L);
    queue.acknowledge("a", ACCEPT, List.of(2L));
    assertThat(queue.acquire("a", 1)).containsExactly(0L);
  }

  @Test
  void delayedRecordsDoNotCountAgainstTheLockLimit() {
    var queue = new QueueFixture(settings(5, 2, 1_000, false, false));
    queue.produce("-----");
    queue.acknowledge("a", RELEASE, queue.acquire("a", 9));
    assertThat(queue.acquire("a", 9)).containsExactly(2L, 3L);
    assertThat(queue.acquire("b", 9)).isEmpty();
  }

  @Test
  void recordsOfAMemberThatHasGoneAreAvailableWithoutTheRetryDelay() {
    QueueFixture queue = ordered("-");
    queue.acquire("a", 1);
    queue.core.release("a", queue.now());
    assertThat(queue.acquireRanges("b", 1, 1)).containsExactly(new AcquiredRange(0, 0, 2));
  }

  @Test
  void keyWaitsForItsEarlierRecordsWhileOtherKeysContinue() {
    QueueFixture queue = ordered("xxxy--y");
    assertThat(queue.acquire("a", 9)).containsExactly(0L, 3L, 4L, 5L);
    queue.acknowledge("a", RELEASE, List.of(0L));
    queue.acknowledge("a", ACCEPT, List.of(3L, 4L, 5L));
    queue.failOver();
    assertThat(queue.acquire("a", 9)).containsExactly(6L);
    queue.advance(1_000);
    queue.acknowledge("a", ACCEPT, queue.acquire("a", 9));
    assertThat(queue.acquire("a", 9)).containsExactly(1L);
  }

  @Test
  void memberGetsItsShareOfTheKeys() {
    QueueFixture queue = ordered("abcdefgh");
    assertThat(queue.acquireRanges("a", 500, 4)).containsExactly(new AcquiredRange(0, 1, 1));
    assertThat(queue.acquireRanges("b", 500, 4)).containsExactly(new AcquiredRange(2, 3, 1));
  }

  @Test
  void rejectedRecordBlocksItsKeyUntilItsDeadLetterIsCommitted() {
    QueueFixture queue = ordered("xx");
    queue.acknowledge("a", REJECT, queue.acquire("a", 9));
    queue.failOver();
    assertThat(queue.acquire("a", 9)).isEmpty();
    assertThat(queue.core.deadLetters(9))
        .containsExactly(new DeadLetter(0, 1, DeadLetter.Cause.REJECTED));
    queue.core.archive(queue.core.deadLetters(9));
    assertThat(queue.acquire("a", 9)).containsExactly(1L);
  }

  @Test
  void redrivenRecordFollowsTheHeldRecordOfItsKeyAndPrecedesTheOthers() {
    QueueFixture queue = ordered("xxx");
    queue.acknowledge("a", ACCEPT, queue.acquire("a", 9));
    assertThat(queue.acquire("a", 9)).containsExactly(1L);
    assertThat(queue.core.redrive(List.of(0L, 2L, 3L))).isEqualTo(1);
    assertThat(queue.acquire("b", 9)).isEmpty();
    queue.acknowledge("a", ACCEPT, List.of(1L));
    assertThat(queue.acquire("b", 9)).containsExactly(0L);
    assertThat(queue.acquire("a", 9)).isEmpty();
    queue.acknowledge("b", ACCEPT, List.of(0L));
    assertThat(queue.acquire("a", 9)).containsExactly(2L);
  }

  @Test
  void recordsBelowTheLogStartAreCountedUnlessTheirHolderAcceptsThem() {
    QueueFixture queue = unordered("----");
    queue.acquire("a", 2);
    queue.core.window().onLogStart(10);
    assertThat(queue.acknowledge("a", ACCEPT, List.of(0L))).isEmpty();
    queue.acknowledge("a", RELEASE, List.of(1L));
    queue.failOver();
    assertThat(queue.core.summary().deleted()).isEqualTo(9);
    assertThat(queue.core.summary().start()).isEqualTo(10);
  }

  @Test
  @Tag("slow")
  void millionWaitingRecordsReserveLessThan75Megabytes() {
    for (boolean keyOrder : List.of(false, true)) {
      var queue = new QueueFixture(settings(5, 2_000, 0, keyOrder, false));
      Window window = queue.core.window();
      ByteBuffer key = ByteBuffer.allocate(Integer.BYTES);
      for (int i = 0; i < 1_000_000; i++) {
        Optional<ByteBuffer> recordKey =
            keyOrder ? Optional.of(key.putInt(0, i)) : Optional.empty();
        window.onRecord(2L * i, recordKey, queue.nowMs + 1 + i);
      }
      queue.store();
      long stored = queue.pages.values().stream().mapToLong(it -> it.entries().remaining()).sum();
      assertThat(queue.core.sizeBytes() + stored).isLessThan(keyOrder ? 75_000_000 : 29_000_000);
      queue.advance(3);
      assertThat(queue.core.summary().delayed()).isEqualTo(999_997);
    }
  }
}
