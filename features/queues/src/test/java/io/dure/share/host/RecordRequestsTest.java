package io.dure.share.host;

import static io.dure.rpc.QueuedRecord.Remedy.REJECT;
import static io.dure.rpc.QueuedRecord.Remedy.RETRY;
import static io.dure.rpc.QueuedRecord.Remedy.SKIP;
import static org.assertj.core.api.Assertions.assertThat;

import io.dure.rpc.DeadRecords.State;
import io.dure.rpc.QueuedRecord.Remedy;
import io.dure.rpc.ShareKey;
import io.dure.rpc.ShareRequest.ApplyRemedy;
import io.dure.rpc.ShareRequest.FindDead;
import io.dure.rpc.ShareRequest.FindOldest;
import io.dure.rpc.ShareRequest.ListRecords;
import io.dure.rpc.ShareRequest.Redrive;
import io.dure.rpc.ShareSummary;
import io.dure.share.core.Acknowledgement;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class RecordRequestsTest {
  private static final long DAY_MS = 86_400_000;

  /** Suffices to unload a share-partition without members. */
  private static final long IDLE_MS = 120_000;

  private final LeaderFixture node = new LeaderFixture(16 << 20);
  private final ShareKey queue = node.queue("jobs", true);

  RecordRequestsTest() {}

  private void append(String key, long delayMs) {
    node.append(queue, 1, _ -> key, delayMs);
  }

  private List<String> list(boolean onlyBlocking) {
    return node.call(new ListRecords(queue, onlyBlocking, 10)).records().stream()
        .map(it ->
            it.offset()
                + " "
                + it.key().orElseThrow()
                + " "
                + it.reason()
                + it.behind().map(at -> " " + at).orElse(""))
        .toList();
  }

  private String apply(Remedy remedy, long offset, boolean force) {
    return node.call(new ApplyRemedy(queue, offset, remedy, force)).message().orElse("done");
  }

  private Optional<Long> ageSeconds(ShareSummary stored) {
    return node.call(new FindOldest(queue, stored)).waitingMs().map(it -> it / 1000);
  }

  private List<Long> work() {
    LeaderFixture.Member member = node.start(queue, 10, 1, 100);
    node.loop.advance(1_000);
    member.stop();
    return member.received;
  }

  @Test
  void reasonsAreTheSameBeforeTheScanAfterItAndAfterLoading() {
    append("a", DAY_MS);
    append("a", 0);
    append("a", 0);
    append("b", DAY_MS);
    var expected =
        List.of("0 a DELIVERY_TIME", "1 a BLOCKED 0", "2 a BLOCKED 0", "3 b DELIVERY_TIME");

    assertThat(list(false)).isEqualTo(expected);
    assertThat(list(true)).containsExactly("0 a DELIVERY_TIME");
    assertThat(work()).isEmpty();
    assertThat(list(false)).isEqualTo(expected);
    node.loop.advance(IDLE_MS);
    assertThat(list(false)).isEqualTo(expected);
  }

  @Test
  void remediesWithoutMembersAreStoredBeforeTheirResponse() {
    append("a", DAY_MS);
    append("a", 0);
    append("a", 0);

    assertThat(apply(RETRY, 0, false)).isEqualTo("done");
    assertThat(apply(SKIP, 1, false)).isEqualTo("done");

    assertThat(node.storedSummary(queue).pending()).isEqualTo(2);
    node.loop.advance(IDLE_MS);
    assertThat(work()).containsExactly(0L, 2L);
  }

  @Test
  void remedyOfAFencedLeaderFails() {
    append("a", DAY_MS);
    work();
    node.resetToStart(queue);

    assertThat(apply(SKIP, 0, false)).contains("have been reset");
  }

  @Test
  void heldRecordChangesOnlyByForce() {
    append("a", 0);
    node.start(queue, 1, 20_000, 100);
    node.loop.advance(100);

    assertThat(list(false)).containsExactly("0 a IN_FLIGHT");
    assertThat(apply(SKIP, 0, false)).contains("held by worker m0");
    assertThat(apply(SKIP, 0, true)).isEqualTo("done");
    assertThat(apply(SKIP, 0, true)).contains("already completed");
  }

  @Test
  void remedyThatCannotApplySaysWhy() {
    node.append(queue, 50_000, i -> "k" + i, 0);

    assertThat(apply(REJECT, 0, false)).contains("no dead-letter topic");
    assertThat(apply(SKIP, 49_999, false)).contains("too far ahead");
    assertThat(apply(SKIP, 50_000, false)).contains("ends before 50000");
  }

  @Test
  void ageCountsFromTheDueTimeAndNeedsNoLoadForUnscannedRecords() {
    append("a", 60_000);
    assertThat(ageSeconds(ShareSummary.at(0))).contains(0L);

    node.loop.advance(70_000);

    assertThat(ageSeconds(ShareSummary.at(0))).contains(10L);
    assertThat(node.coordinatorRequests).isZero();
  }

  @Test
  void ageOfAnUnloadedPartitionCountsABlockedRecordButNotADelayedOne() {
    append("a", DAY_MS);
    node.loop.advance(50_000);
    append("a", 0);
    work();
    assertThat(apply(RETRY, 1, false)).isEqualTo("done");
    node.loop.advance(IDLE_MS);

    assertThat(ageSeconds(node.storedSummary(queue))).contains(121L);
  }

  @Test
  void ageOfABacklogWithoutDelaysNeedsNoLoad() {
    append("a", 0);
    append("a", 0);
    assertThat(apply(SKIP, 0, false)).isEqualTo("done");
    node.loop.advance(IDLE_MS);
    int requests = node.coordinatorRequests;

    assertThat(ageSeconds(node.storedSummary(queue))).contains(120L);
    assertThat(node.coordinatorRequests).isEqualTo(requests);
  }

  @Test
  void ageIsUnknownBehindManyUnscannedDelayedRecords() {
    node.append(queue, 2_000, i -> "k" + i, DAY_MS);
    append("a", 0);

    assertThat(ageSeconds(ShareSummary.at(0))).isEmpty();
  }

  @Test
  void redrivenRecordRemainsCompletedAfterItsCompaction() {
    node.append(queue, 2, i -> "a" + i, 0);
    LeaderFixture.Member member = node.start(queue, 10, DAY_MS, 100);
    node.loop.advance(100);
    var reject = new Acknowledgement(0, 1, List.of(Acknowledgement.Type.REJECT));
    node.leader.acknowledge(queue, member.id, List.of(reject), node.loop, _ -> {});
    node.loop.advance(100);
    assertThat(node.call(new Redrive(queue, List.of(0L))).redriven()).isOne();
    assertThat(work()).containsExactly(0L);

    node.log(queue).compact(0, 0);

    assertThat(node.call(new FindDead(queue, List.of(0L, 1L), Optional.empty())).records().states())
        .containsExactly(State.COMPLETED, State.DELETED);
  }

  @Test
  void deadRecordsThatCompactionHasRemovedAreReportedAsDeleted() {
    node.append(queue, 2, i -> "a" + i, 0);
    append("b", 0);
    append("c", 0);
    LeaderFixture.Member member = node.start(queue, 10, DAY_MS, 100);
    node.loop.advance(100);
    var reject = new Acknowledgement(0, 3, List.of(Acknowledgement.Type.REJECT));
    node.leader.acknowledge(queue, member.id, List.of(reject), node.loop, _ -> {});
    node.loop.advance(100);
    node.log(queue).compact(0, 1);
    node.log(queue).compact(2, 0);
    List<Long> offsets = List.of(3L, 2L, 1L, 0L);
    var find = new FindDead(queue, offsets, Optional.of(0L));
    var expected = List.of(State.DEAD, State.DELETED, State.DELETED, State.DEAD);
    assertThat(node.call(find).records().states()).isEqualTo(expected);

    Redrive.Response response = node.call(new Redrive(queue, offsets));

    assertThat(response.redriven()).isEqualTo(2);
    assertThat(response.states()).isEqualTo(expected);
    assertThat(node.storedSummary(queue).dead()).isZero();
    assertThat(node.storedSummary(queue).pending()).isEqualTo(2);
    assertThat(work()).containsExactly(0L, 3L);
    assertThat(node.call(find).records().states())
        .containsExactly(State.COMPLETED, State.DELETED, State.DELETED, State.COMPLETED);
  }
}
