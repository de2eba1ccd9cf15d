package io.dure.share.host;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.TopicId;
import io.dure.metadata.MetadataRecord;
import io.dure.rpc.QueuedRecord;
import io.dure.rpc.QueuedRecord.Remedy;
import io.dure.rpc.ShareKey;
import io.dure.rpc.ShareRequest.ApplyRemedy;
import io.dure.rpc.ShareRequest.FindOldest;
import io.dure.rpc.ShareRequest.ListRecords;
import io.dure.rpc.ShareRequest.Redrive;
import io.dure.rpc.ShareSummary;
import io.dure.share.core.Acknowledgement;
import java.util.List;
import java.util.Optional;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A queue whose older records are in tiered storage. */
class RemoteRecordsTest {
  private static final long DAY_MS = 86_400_000;

  private final LeaderFixture node = new LeaderFixture(16 << 20);
  private ShareKey queue;
  private LeaderFixture.Log log;

  private void create(boolean keyOrder) {
    queue = node.queue("jobs", keyOrder);
    log = node.log(queue);
  }

  /** Appends a batch whose records have their offsets as keys. */
  private void append(int count, long delayMs) {
    long from = log.highWatermark();
    node.append(queue, count, i -> "k" + (from + i), delayMs);
  }

  private List<Long> work(long forMs) {
    LeaderFixture.Member member = node.start(queue, 500, 1, 100);
    node.loop.advance(forMs);
    member.stop();
    return member.received;
  }

  private static List<Long> offsets(long from, long end) {
    return LongStream.range(from, end).boxed().toList();
  }

  /** Returns the list to which the dead letters' counts are added. */
  private List<Integer> enableDeadLetters() {
    TopicId topic = node.cluster.topic("dlq.jobs", 1);
    node.cluster.write(
        new MetadataRecord.TopicConfigured(
            topic, "errors.deadletterqueue.group.enable", Optional.of("true")));
    node.configure(queue, "errors.deadletterqueue.topic.name", "dlq.jobs");
    node.configure(queue, "errors.deadletterqueue.copy.record.enable", "true");
    return node.appendedCounts;
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void newLeaderReadsNoRecordThatIsNotDue(boolean keyOrder) {
    create(keyOrder);
    for (int i = 0; i < 20; i++) {
      append(1, DAY_MS);
      append(49, 0);
    }
    node.append(queue, 1, _ -> "k0", 0);
    assertThat(work(1_000)).hasSize(keyOrder ? 980 : 981);
    log.offload();
    log.fails = _ -> true;

    for (int load = 0; load < 2; load++) {
      node.reload(queue);
      long from = log.highWatermark();
      append(100, 0);
      assertThat(work(200)).isEqualTo(offsets(from, from + 100));
    }

    assertThat(log.loads).isEmpty();
  }

  @Test
  void keyOfADueRecordOutlastsSeveralLeadersWhileTheStoreFails() {
    create(true);
    append(1, 1_000);
    work(200);
    log.offload();
    log.fails = _ -> true;
    node.reload(queue);
    node.loop.advance(2_000);
    append(1, DAY_MS);
    work(200);
    node.loop.advance(2_000);
    // This stores the page while no fetch has set the first record aside.
    assertThat(node.call(new ApplyRemedy(queue, 1, Remedy.SKIP, false)).message()).isEmpty();

    node.reload(queue);
    append(1, 0);

    assertThat(work(3_000)).containsExactly(2L);
  }

  @Test
  void keyOfAnUnreadRecordStillBlocksLaterOnes() {
    create(true);
    append(1, 60_000);
    work(200);
    log.offload();
    node.reload(queue);
    node.append(queue, 1, _ -> "k0", 0);

    assertThat(work(50_000)).isEmpty();
    assertThat(log.loads).isEmpty();
    assertThat(work(20_000)).containsExactly(0L, 1L);
  }

  @Test
  void storedKeysAreNotUsedWithOtherSettings() {
    create(false);
    append(1, DAY_MS);
    work(200);
    node.reload(queue);
    node.configure(queue, "share.ordering", "key");
    node.append(queue, 1, _ -> "k0", 0);

    assertThat(work(1_000)).isEmpty();
  }

  @Test
  void keysThatWereNotStoredAreReadOnlyOnce() {
    create(false);
    append(1, DAY_MS);
    work(200);
    log.offload();
    node.configure(queue, "share.ordering", "key");

    for (int load = 0; load < 2; load++) {
      node.reload(queue);
      work(20_000);
    }

    assertThat(log.loads).containsExactly(0L);
  }

  @Test
  void redrivenRecordDoesNotWaitForTheRetryTimeThatWasStored() {
    create(false);
    enableDeadLetters();
    node.configure(queue, "share.retry.delay.ms", "600000");
    append(2, 0);
    LeaderFixture.Member member = node.start(queue, 500, DAY_MS, 100);
    node.loop.advance(100);
    var release = new Acknowledgement(0, 1, List.of(Acknowledgement.Type.RELEASE));
    node.leader.acknowledge(queue, member.id, List.of(release), node.loop, _ -> {});
    log.offload();
    node.reload(queue);
    assertThat(node.call(new ApplyRemedy(queue, 0, Remedy.REJECT, false)).message()).isEmpty();
    node.loop.advance(1_000);

    assertThat(node.call(new Redrive(queue, List.of(0L))).redriven()).isOne();

    assertThat(work(2_000)).containsExactly(0L);
  }

  @Test
  void manyDelayedRecordsAreReadOnlyWhenTheirPageIsDue() {
    create(false);
    append(10_000, 30_000);
    append(20_000, DAY_MS);
    work(1_000);
    log.offload();
    node.reload(queue);
    append(1, 0);

    assertThat(work(1_000)).containsExactly(30_000L);
    assertThat(log.loads).isEmpty();
    assertThat(work(40_000)).containsExactlyInAnyOrderElementsOf(offsets(0, 10_000));
  }

  @ParameterizedTest
  @ValueSource(strings = {"fails", "hangs", "fails after a load", "hangs after a load"})
  void dueRecordThatIsUnavailableDelaysNoNewerOneAndIsReported(String store) {
    create(false);
    append(5, 5_000);
    work(200);
    log.offload();
    log.fails = _ -> store.startsWith("fails");
    log.hangs = _ -> store.startsWith("hangs");
    node.loop.advance(5_000);
    if (store.endsWith("load")) {
      node.configure(queue, "share.isolation.level", "read_committed"); // nothing is known
      node.reload(queue);
    }
    LeaderFixture.Member member = node.start(queue, 1, 1, 100);
    node.loop.advance(3_000);

    for (long offset = 5; offset < 25; offset++) {
      append(1, 0);
      node.loop.advance(150);
      assertThat(member.received).last().isEqualTo(offset);
    }
    assertThat(node.problem(queue, false).orElseThrow()).contains("Offset 0 cannot be delivered");

    log.fails = _ -> false;
    log.hangs = _ -> false;
    node.loop.advance(3_000);
    assertThat(member.received).containsExactlyInAnyOrderElementsOf(offsets(0, 25));
    assertThat(node.problem(queue, false)).isEmpty();
  }

  @Test
  void lostObjectCostsOnlyItsOwnRecords() {
    create(false);
    for (int i = 0; i < 3; i++) {
      append(1, 5_000);
      append(1, 0);
    }
    work(200);
    log.offload();
    log.fails = offset -> offset == 0;

    assertThat(work(10_000)).containsExactlyInAnyOrder(2L, 4L);
  }

  @Test
  void slowWorkerReceivesRemoteRecordsAlthoughTheyAreEvictedDuringItsJobs() {
    create(false);
    append(1, 1_000);
    work(200);
    log.offload();
    append(10, 0);
    node.loop.advance(1_000);

    LeaderFixture.Member member = node.start(queue, 1, 20_000, 500);
    node.loop.advance(50_000);

    assertThat(member.received).contains(0L);
  }

  @Test
  void backlogHasAnAgeAndAListAndItsRecordsCanBeRejected() {
    create(false);
    List<Integer> letters = enableDeadLetters();
    for (int i = 0; i < 8; i++) {
      append(2, 0);
    }
    log.offload();
    node.loop.advance(20_000);

    assertThat(node.call(new FindOldest(queue, ShareSummary.at(0))).waitingMs()).hasValue(20_000L);
    node.loop.advance(20_000);
    ListRecords.Response listed = node.call(new ListRecords(queue, false, 10));
    assertThat(listed.problem()).isEmpty();
    assertThat(listed.records()).map(QueuedRecord::offset).isEqualTo(offsets(0, 10));
    node.loop.advance(20_000);
    assertThat(node.call(new ApplyRemedy(queue, 13, Remedy.REJECT, false)).message()).isEmpty();
    node.loop.advance(1_000);
    assertThat(letters).containsExactly(1);
  }

  @Test
  void listEndsWithTheCauseAtAnUnavailableRecord() {
    create(false);
    append(2, 0);
    append(2, 0);
    log.offload();
    log.hangs = offset -> offset == 2;

    ListRecords.Response listed = node.call(new ListRecords(queue, false, 10));

    assertThat(listed.records()).map(QueuedRecord::offset).containsExactly(0L, 1L);
    assertThat(listed.problem()).hasValue("Offset 2 is still being loaded from tiered storage.");
  }

  /** Rejects the first record of each batch, while its dead letters cannot be written. */
  private List<Integer> rejectWithoutDeadLetters(int batches) {
    create(false);
    List<Integer> letters = enableDeadLetters();
    node.configure(queue, "errors.deadletterqueue.topic.name", "dlq.missing");
    for (int i = 0; i < batches; i++) {
      append(2, 0);
      assertThat(node.call(new ApplyRemedy(queue, 2L * i, Remedy.REJECT, false)).message())
          .isEmpty();
    }
    assertThat(letters).isEmpty();
    return letters;
  }

  @Test
  void deadLettersAreWrittenAlthoughTheirRecordsAreNeverLoadedTogether() {
    List<Integer> letters = rejectWithoutDeadLetters(500);
    log.offload();

    node.configure(queue, "errors.deadletterqueue.topic.name", "dlq.jobs");
    node.loop.advance(500 * 2 * LeaderFixture.Log.LOAD_MS);

    assertThat(letters.stream().mapToInt(it -> it).sum()).isEqualTo(500);
    assertThat(log.loads).doesNotHaveDuplicates();
  }

  @Test
  void deadLetterOfAnUnavailableRecordDelaysNoLaterOne() {
    List<Integer> letters = rejectWithoutDeadLetters(3);
    log.localStart = 2;
    log.fails = _ -> true;

    node.configure(queue, "errors.deadletterqueue.topic.name", "dlq.jobs");
    node.loop.advance(10_000);

    assertThat(letters).containsExactly(2);
    assertThat(node.problem(queue, false).orElseThrow()).contains("Dead letters cannot be written");
    log.fails = _ -> false;
    node.loop.advance(5_000);
    assertThat(letters).containsExactly(2, 1);
  }
}
