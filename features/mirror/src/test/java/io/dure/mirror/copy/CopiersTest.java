package io.dure.mirror.copy;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.mirror.core.Batches;
import io.dure.model.CopyStop;
import io.dure.model.CopyStop.Cause;
import io.dure.model.MirrorFinding;
import io.dure.rpc.CopyProgress;
import io.dure.rpc.Verification;
import io.dure.wire.WireError;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.OffsetFetchResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests how the leaders of partitions react to a source that withholds or changes records. */
class CopiersTest {
  private final CopyFixture node = new CopyFixture();
  private final CopyFixture.Log a = node.source.get("a");
  private final CopyFixture.Log b = node.source.get("b");

  CopiersTest() {
    a.write("k=0", "k=1", "k=2");
    node.settle();
  }

  private void assertInSync(String topic) {
    assertThat(node.state(topic).stop()).isEmpty();
    assertThat(node.progress(topic).lag()).contains(0L);
    assertThat(node.progress(topic).end()).isEqualTo(node.source.get(topic).end);
  }

  private CopyStop assertStopped(Cause cause, long offset) {
    CopyStop stop = node.state("a").stop().orElseThrow();
    assertThat(stop.cause()).isEqualTo(cause);
    assertThat(stop.offset()).isEqualTo(offset);
    return stop;
  }

  /** A former leader of Dure serves the committed records of its successor. */
  @Test
  void batchOfALaterEpochIsCopiedOnceTheSourceReportsThatEpoch() {
    var leader = node.link.metadata.topics().find("a").partitions().getFirst();
    int later = leader.leaderEpoch() + 1;
    a.write("k=3");
    a.add(Batches.data(4, later, "k=4"));
    node.settle();

    assertThat(node.state("a").stop()).isEmpty();
    assertThat(node.progress("a").end()).isEqualTo(4);
    for (int i = 0; i < 100; i++) {
      node.loop.advance(13);
      assertThat(node.progress("a").problem().orElseThrow()).contains("leader epoch " + later);
    }

    leader.setLeaderEpoch(later);
    node.settle();
    assertInSync("a");
  }

  @Test
  void emptyCopyEqualsOnlyAnEmptySource() {
    assertThat(node.verifyEmpty("b").state()).isEqualTo(Verification.State.EQUAL);

    node.setPaused(true);
    b.write("k=0");
    Verification behind = node.verifyEmpty("b");
    assertThat(behind.state()).isEqualTo(Verification.State.FAILED);
    assertThat(behind.detail()).contains("no records to compare");
  }

  @Test
  void divergenceFromAStaleEpochIsNoDifference() {
    node.setPaused(true);
    var diverged =
        new FetchResponseData.PartitionData()
            .setDivergingEpoch(new FetchResponseData.EpochEndOffset().setEpoch(1).setEndOffset(2));
    node.link.on(
        ApiKeys.FETCH,
        sent -> {
          var asked = ((FetchRequestData) sent.body()).topics().getFirst();
          var topic =
              new FetchResponseData.FetchableTopicResponse()
                  .setTopic(asked.topic())
                  .setTopicId(asked.topicId());
          return new FetchResponseData()
              .setResponses(List.of(topic.setPartitions(List.of(diverged))));
        });
    node.changeEpochUnnoticed("a");

    assertThat(node.verifyEmpty("a").detail()).contains("has not confirmed");
  }

  @Test
  void comparisonContinuesAfterThrottledResponses() {
    node.throttled = true;
    node.loop.schedule(3_000, () -> node.throttled = false);

    Verification result = node.verify("a", () -> {});

    assertThat(result.state()).isEqualTo(Verification.State.EQUAL);
    assertThat(result.records()).isEqualTo(3);
  }

  @Test
  void comparisonFailsIfTheSourceThrottlesEveryFetch() {
    node.throttled = true;

    Verification result = node.verify("a", () -> {});

    assertThat(result.state()).isEqualTo(Verification.State.FAILED);
    assertThat(result.detail()).contains("Raise the quota");
  }

  @Test
  void throttledResponseConfirmsNothing() {
    node.throttled = true;
    b.write("k=0");
    node.loop.advance(30_000);

    CopyProgress progress = node.progress("b");
    assertThat(progress.lag()).isEmpty();
    assertThat(progress.problem().orElseThrow()).contains("quota");
    assertThat(progress.behindMs().orElseThrow()).isGreaterThanOrEqualTo(30_000);

    node.throttled = false;
    node.settle();
    assertInSync("a");
    assertInSync("b");
  }

  /** The copy of a has records, and that of b has none. */
  @ParameterizedTest
  @ValueSource(strings = {"a", "b"})
  void rejectedAppendIsReportedUntilItSucceeds(String topic) {
    node.isDiskFull = true;
    node.source.get(topic).write("k=3");
    node.loop.advance(5_000);

    for (int elapsedMs = 0; elapsedMs < 10_000; elapsedMs += 10) {
      CopyProgress progress = node.progress(topic);
      assertThat(progress.problem()).get().asString().contains("the disk is full");
      assertThat(progress.behindMs().orElseThrow()).isGreaterThan(elapsedMs);
      node.loop.advance(10);
    }

    node.isDiskFull = false;
    node.settle();
    assertInSync(topic);
    assertThat(node.progress(topic).problem()).isEmpty();
  }

  @Test
  void gapAtTheEndIsNamedUntilARecordFollows() {
    node.followPolicy("a", "compact");
    node.whilePaused(() -> a.end = 8);
    assertThat(node.progress("a").problem().orElseThrow()).contains("offsets 3 to 7", "Write");
    assertInSync("b");

    a.write("k=8");
    node.settle();
    assertInSync("a");
  }

  @Test
  void gapThatFollowsTheRecordsOfAResponseIsNamed() {
    node.followPolicy("a", "compact");
    node.whilePaused(() -> {
      a.write("k=3");
      a.end = 8;
    });
    assertThat(node.progress("a").problem()).get().asString().contains("offsets 4 to 7");
  }

  /** Returns the end of what may be compacted after a record has followed the change. */
  private long compactableAfter(Runnable change) {
    node.loop.advance(30_000);
    assertThat(node.copies.get("a").compactableEnd).isEqualTo(3);
    change.run();
    a.write("k=3");
    node.loop.advance(60_000);
    assertThat(node.copies.get("a").end).isEqualTo(4);
    return node.copies.get("a").compactableEnd;
  }

  @Test
  void compactionFollowsTheRecordsWhileTheSettingsAreEqual() {
    assertThat(compactableAfter(() -> {})).isEqualTo(4);
  }

  @Test
  void recordsThatFollowAChangeOfThePolicyAreNotCompacted() {
    assertThat(compactableAfter(() -> node.settings.put("cleanup.policy", "delete"))).isEqualTo(3);
  }

  @ParameterizedTest
  @ValueSource(strings = {"min.compaction.lag.ms", "delete.retention.ms"})
  void recordsThatFollowAChangeOfATimeAreNotCompacted(String key) {
    assertThat(compactableAfter(() -> node.settings.put(key, "60000"))).isEqualTo(3);
  }

  @Test
  void compactedCopyIsADifferenceOnceTheSourceNoLongerCompacts() {
    node.followPolicy("a", "compact");
    node.followPolicy("b", "compact");
    node.copies.get("a").compactedEnd = 2;
    assertThat(node.progress("a").findings()).isEmpty();

    node.followPolicy("a", "delete");
    node.followPolicy("b", "delete");

    assertThat(node.progress("a").findings())
        .singleElement()
        .matches(it ->
            it.code() == MirrorFinding.Code.RECORDS_COMPACTED && it.amount() == 2 && it.blocking());
    assertThat(node.progress("b").findings()).isEmpty();
  }

  @Test
  void unreadableSettingsPreventCompaction() {
    assertThat(
            compactableAfter(() -> node.link.ignored = it -> it.api() == ApiKeys.DESCRIBE_CONFIGS))
        .isEqualTo(3);
  }

  @Test
  void settingsOfARecreatedTopicAreNotUsed() {
    node.afterSettings = () -> node.link.metadata.topics().find("a").setTopicId(new Uuid(8, 8));
    node.loop.advance(30_000);
    assertThat(node.link.sent(ApiKeys.DESCRIBE_CONFIGS)).isNotEmpty();
    assertThat(node.copies.get("a").compactableEnd).isZero();
  }

  @Test
  void batchThatDoesNotFitStopsOnlyItsPartition() {
    node.link.maxResponseBytes = 1_000;
    b.write("k=" + "x".repeat(1_000));
    a.write("k=3");
    node.settle();

    assertThat(node.state("b").stop().orElseThrow().detail()).contains("offset 0", "more heap");
    assertInSync("a");
  }

  /** Writes three records, and deletes all but the last. */
  private void overtake() {
    a.write("k=x", "k=y", "k=z");
    a.start = a.end - 1;
  }

  @Test
  void deletedRecordsAreSkippedAndCounted() {
    node.groupOffset = Optional.of(5L);
    node.whilePaused(this::overtake);
    node.groupOffset = Optional.of(1L);
    node.whileDown(this::overtake);

    assertInSync("a");
    assertThat(node.progress("a").start()).isEqualTo(8);
    assertThat(node.progress("a").skipped()).isEqualTo(4);
    assertThat(node.progress("a").findings().getFirst().message()).contains("4 offsets", "6 to 7");
  }

  @Test
  void deletedRecordsThatAGroupNeedsStopThePartition() {
    node.groupOffset = Optional.of(4L);
    node.whilePaused(this::overtake);
    assertThat(assertStopped(Cause.RECORDS_DELETED, 3).detail()).contains("Group 'app'");
    assertThat(node.progress("a").start()).isZero();
  }

  @Test
  void deletedRecordsAreNotSkippedWhileTheGroupsAreUnknown() {
    node.link.on(
        ApiKeys.OFFSET_FETCH,
        _ ->
            new OffsetFetchResponseData()
                .setErrorCode(WireError.GROUP_AUTHORIZATION_FAILED.code()));
    node.whilePaused(this::overtake);
    assertThat(node.progress("a").end()).isEqualTo(3);
    assertThat(node.progress("a").lag()).isEmpty();
    for (int step = 0; step < 100; step++) {
      node.loop.advance(50);
      assertThat(node.progress("a").problem()).get().asString().contains("whether a group needs");
    }
  }

  @Test
  void offsetInAnOpenTransactionDoesNotDelaySkipping() {
    node.groupOffset = Optional.of(5L);
    node.hasPendingOffset = true;
    node.whilePaused(this::overtake);
    assertInSync("a");
  }

  @Test
  void offsetInAnOpenTransactionDoesNotHideThatAGroupNeedsDeletedRecords() {
    node.hasPendingOffset = true;
    node.groupOffset = Optional.of(4L);
    node.whilePaused(this::overtake);
    assertStopped(Cause.RECORDS_DELETED, 3);
  }

  @Test
  void deletedRecordsAreNotSkippedWhileACoordinatorOfTheSourceIsOffline() {
    node.link.topic("__consumer_offsets", 1).partitions().getFirst().setLeaderId(-1);
    node.whilePaused(this::overtake);
    assertThat(node.progress("a").end()).isEqualTo(3);
  }

  @Test
  void deletedRecordsStopThePartitionIfTheOperatorAsks() {
    node.stopOnDeleted();
    node.whilePaused(this::overtake);
    assertStopped(Cause.RECORDS_DELETED, 3);
  }

  private void restoreAndWrite(int records) {
    a.truncate(1);
    for (int i = 0; i < records; i++) {
      a.write("other=" + i);
    }
  }

  @Test
  void sourceThatWasRestoredDuringAPauseStopsThePartition() {
    node.whilePaused(() -> restoreAndWrite(5));
    assertStopped(Cause.SOURCE_TRUNCATED, 2);
    assertThat(node.copies.get("a").end).isEqualTo(3);
  }

  @Test
  void restoredSourceWithTheSameEndIsDetectedByANewLeader() {
    node.whileDown(() -> restoreAndWrite(2));
    assertStopped(Cause.SOURCE_TRUNCATED, 2);
  }

  @Test
  void sourceThatWasRestoredWhileUnreachableStopsThePartition() {
    node.link.refusing.add(1);
    node.settle();
    restoreAndWrite(5);
    node.link.refusing.clear();
    node.settle();
    assertStopped(Cause.SOURCE_TRUNCATED, 2);
  }

  @Test
  void sourceThatLostOnlyTheLastRecordStopsThePartition() {
    node.whilePaused(() -> a.truncate(2));
    assertStopped(Cause.SOURCE_TRUNCATED, 2);
  }

  @Test
  void lastBatchThatTheSourceHasRemovedIsNoDifference() {
    node.followPolicy("a", "compact");
    node.whilePaused(() -> {
      a.batches.removeLast();
      a.write("k=3");
    });
    assertInSync("a");
    node.whileDown(() -> a.batches.removeLast());
    assertInSync("a");
    node.whilePaused(() -> a.start = 4);
    assertInSync("a");
  }
}
