package io.dure.mirror.coordinator;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.PartitionId;
import io.dure.codec.FieldWriter;
import io.dure.group.GroupCommand;
import io.dure.group.share.ShareCommand;
import io.dure.metadata.MetadataRecord;
import io.dure.mirror.source.Source;
import io.dure.mirror.source.SourcePartition;
import io.dure.model.MirrorFinding;
import io.dure.model.MirrorFinding.Code;
import io.dure.model.MirrorPhase;
import io.dure.rpc.MirrorRequest;
import io.dure.rpc.ShareKey;
import io.dure.rpc.SharePage;
import io.dure.rpc.ShareRequest;
import io.dure.rpc.ShareRequest.DeliveryState;
import io.dure.rpc.ShareRequest.OfferedState;
import io.dure.rpc.ShareSummary;
import io.dure.share.core.StateTransfer;
import io.dure.wire.WireError;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Tests how a mirror transfers the delivery state of queues, and what it reports if it cannot. */
class QueueStateCopyTest {
  private static final String GROUP = "workers";
  private static final SourcePartition JOBS = new SourcePartition("jobs", 0);
  private static final long TWO_PASSES_MS = 11_000;

  private final MirrorFixture node = new MirrorFixture();
  private final FakeSource source = node.source;

  QueueStateCopyTest() {
    node.controller.configure(new MetadataRecord.FeatureLevelSet("share.version", 2));
    source.create("jobs", 100);
    setActive(false);
  }

  private void setActive(boolean active) {
    source.groups.put(GROUP, new Source.Group(GROUP, "share", active));
  }

  /** Returns a state of the source's topic. */
  private DeliveryState state(long end, long... pending) {
    List<SharePage> pages = new ArrayList<>();
    for (long offset : pending) {
      var entries =
          new FieldWriter().int8(1).varlong(0).int8(0).varlong(offset).varint(1).varint(0);
      pages.add(new SharePage(offset, offset + 1, entries.toBuffer()));
    }
    var summary = new ShareSummary(0, end, 0, 0, 0, Optional.empty(), 0, 0);
    var state =
        new DeliveryState(Optional.of(summary), pages, List.of(source.topics.get("jobs").id()));
    return StateTransfer.cut(state, end, Long.MAX_VALUE);
  }

  private void onSource(long start, long lag, Map<SourcePartition, OfferedState> states) {
    var offsets = Map.of(JOBS, new MirrorRequest.CopiedOffset(start, ""));
    source.groupOffsets.put(
        GROUP,
        new Source.GroupOffsets(
            offsets, Set.of(), start < 0 ? Map.of() : Map.of(JOBS, lag), states));
  }

  private void offer(DeliveryState state) {
    onSource(
        state.start(), 100 - state.completedOffsets(), Map.of(JOBS, new OfferedState(state, true)));
  }

  private <R> R call(ShareCommand<R> command) {
    return node.call(new GroupCommand.OfShare<>(command, node.image())).response();
  }

  private PartitionId partition() {
    return node.controller.partition("jobs", 0).id();
  }

  /** Returns the copy's state, without the copy's own topic ID. */
  private DeliveryState copied() {
    node.loop.advance(TWO_PASSES_MS);
    DeliveryState it = call(new ShareCommand.Export(GROUP)).states().get(partition());
    return new DeliveryState(it.summary(), it.pages(), it.topics().subList(1, it.topics().size()));
  }

  /** Loads and rewrites the state, as the partition's leader does. */
  private void writeHere(DeliveryState state, boolean hasDelivered) {
    var key = new ShareKey(GROUP, partition());
    call(new ShareCommand.Open(new ShareRequest.Open(key, Integer.MAX_VALUE, 7)));
    call(
        new ShareCommand.Write(
            new ShareRequest.Write(
                key, 7, 1, state.pages().reversed(), state.summary(), Map.of(), hasDelivered)));
  }

  private static void assertRepeats(List<MirrorFinding> findings, long records, boolean blocks) {
    assertThat(findings)
        .filteredOn(it -> it.code() == Code.RECORDS_REDELIVERED)
        .singleElement()
        .satisfies(it -> {
          assertThat(it.amount()).isEqualTo(records);
          assertThat(it.blocking()).isEqualTo(blocks);
        });
  }

  @Test
  void stateIsCutAtTheEndOfTheCopyAndLagIsNoFinding() {
    offer(state(100, 1, 70));
    node.behind.put(JOBS, 50L);
    assertThat(copied()).isEqualTo(state(50, 1));
    assertThat(node.status().problems()).isEmpty();
    node.behind.clear();
    assertThat(copied()).isEqualTo(state(100, 1, 70));
    int writes = node.offsetWrites;
    node.loop.advance(45_000);
    assertThat(node.offsetWrites).isEqualTo(writes);
  }

  @Test
  void stateOfAReadCommittedQueueEndsBeforeATransactionThatAFailoverWouldAbort() {
    offer(state(100, 1, 45));
    node.behind.put(JOBS, 50L);
    node.openSince.put(JOBS, 40L);
    assertThat(copied()).as("read_uncommitted").isEqualTo(state(50, 1, 45));
    source.groupSettings.put(
        GROUP, Map.of("share.isolation.level", new Source.SettingValue("read_committed", true)));
    assertThat(copied()).isEqualTo(state(40, 1));
    assertThat(node.status().problems()).isEmpty();
  }

  @Test
  void queueWithAReminderIsPromotedWithoutAFinding() {
    offer(state(100, 1));
    node.loop.advance(100);
    node.promote();
    assertThat(copied()).isEqualTo(state(100, 1));
    assertThat(node.phase("jobs")).isEqualTo(MirrorPhase.PROMOTED);
    assertThat(node.mirror().remaining()).isEmpty();
  }

  @Test
  void sourceWithoutStatesLeavesItsTopicIdAndANote() {
    setActive(true);
    onSource(1, 11, Map.of());
    assertThat(copied()).isEqualTo(state(1));
    assertRepeats(node.status().problemCodes(), 88, false);
    assertThat(node.status().unresolved()).isEmpty();
    node.behind.put(JOBS, 21L);
    node.loop.advance(TWO_PASSES_MS);
    assertRepeats(node.status().problemCodes(), 20, false);
    onSource(60, 40, Map.of());
    node.loop.advance(TWO_PASSES_MS);
    assertThat(node.status().problems()).isEmpty();
  }

  @Test
  void stateThatTheSourceHasCutBlocksAPromotion() {
    onSource(1, 1, Map.of(JOBS, new OfferedState(state(60, 1), false)));
    node.loop.advance(100);
    node.promote();
    assertThat(copied()).isEqualTo(state(60, 1));
    assertRepeats(node.status().blockerCodes(), 40, true);
  }

  @Test
  void invalidPagesLeaveTheStartOffsetAndAreReported() {
    DeliveryState valid = state(100, 1);
    var page = new SharePage(0, Long.MAX_VALUE, ByteBuffer.wrap(new byte[] {99}));
    offer(new DeliveryState(valid.summary(), List.of(page), valid.topics()));
    assertThat(copied().completedOffsets()).isEqualTo(1);
    assertRepeats(node.status().problemCodes(), 98, false);
  }

  @Test
  void failoverKeepsTheNumberOfAGroupThatBecameUnreadable() {
    setActive(true);
    onSource(1, 1, Map.of());
    node.loop.advance(TWO_PASSES_MS);
    source.failing.add("groupOffsets");
    node.loop.advance(TWO_PASSES_MS);
    node.begin(true, false);
    node.loop.advance(TWO_PASSES_MS);
    assertThat(node.phase("jobs")).isEqualTo(MirrorPhase.FAILED_OVER);
    assertRepeats(node.mirror().remaining(), 98, true);
  }

  @Test
  void monitoredCopyFollowsARedriveAndAReset() {
    offer(state(100, 50));
    writeHere(copied(), false);
    offer(state(100, 3, 50));
    assertThat(copied()).isEqualTo(state(100, 3, 50));
    writeHere(copied(), false);
    offer(state(0));
    assertThat(copied()).isEqualTo(state(0));
    assertThat(node.status().problems()).isEmpty();
  }

  @Test
  void startThatMonitoringHasChosenIsReplaced() {
    source.groupSettings.put(
        GROUP,
        Map.of("share.auto.offset.reset", new Source.SettingValue("by_duration:PT1H", true)));
    onSource(-1, 0, Map.of());
    node.loop.advance(TWO_PASSES_MS);
    writeHere(state(80), false);
    offer(state(60, 50));
    assertThat(copied()).isEqualTo(state(60, 50));
  }

  @Test
  void recordCompletedByAWorkerHereRemainsCompleted() {
    offer(state(100, 3, 50));
    node.loop.advance(TWO_PASSES_MS);
    writeHere(state(100, 3), true);
    offer(state(100, 50));
    assertThat(copied().completedOffsets()).isEqualTo(99);
    assertThat(copied().start()).isEqualTo(3);
    assertThat(node.status().problemCodes())
        .extracting(MirrorFinding::code)
        .containsExactly(Code.OFFSETS_AHEAD);
    offer(state(100));
    assertThat(copied()).isEqualTo(state(100));
  }

  @Test
  void finalCopyCompletesNoFurtherRecord() {
    offer(state(100, 3, 50));
    node.loop.advance(TWO_PASSES_MS);
    var late =
        new ShareCommand.CopyOffsets(
            GROUP,
            node.mirror().id(),
            0,
            Map.of(partition(), state(100, 3)),
            Set.of(partition().topic()));
    assertThat(call(late).errorCode()).isEqualTo(WireError.FENCED_STATE_EPOCH.code());
  }

  @Test
  void redriveDuringTheFinalCheckIsCopied() {
    offer(state(100, 3));
    node.loop.advance(TWO_PASSES_MS);
    node.promote();
    node.loses =
        request -> {
          if (request instanceof MirrorRequest.CopyStartOffsets
              && node.phase("jobs") == MirrorPhase.SEALING) {
            offer(state(100, 3, 50));
          }
          return false;
        };
    node.loop.advance(45_000);
    assertThat(node.phase("jobs")).isEqualTo(MirrorPhase.PROMOTED);
    assertThat(copied()).isEqualTo(state(100, 3, 50));
  }
}
