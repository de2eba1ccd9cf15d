package io.dure.mirror.coordinator;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.group.GroupCommand;
import io.dure.group.MemberRef;
import io.dure.group.OffsetKey;
import io.dure.group.StoredOffset;
import io.dure.group.share.ShareCommand;
import io.dure.metadata.MetadataRecord;
import io.dure.mirror.core.SourceRange;
import io.dure.mirror.source.Source;
import io.dure.mirror.source.SourcePartition;
import io.dure.model.MirrorFinding;
import io.dure.model.MirrorFinding.Code;
import io.dure.model.MirrorPhase;
import io.dure.rpc.MirrorRequest;
import io.dure.wire.WireError;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Tests the offsets that only this cluster has, and the conditions that a status reports early. */
class BothDirectionsTest {
  private static final long ENOUGH_MS = 45_000;
  private static final SourcePartition ORDERS = new SourcePartition("orders", 0);

  private final MirrorFixture node = new MirrorFixture();
  private final FakeSource source = node.source;

  BothDirectionsTest() {
    node.controller.configure(new MetadataRecord.FeatureLevelSet("share.version", 2));
    source.create("orders", 100);
    source.commit("app", "orders", 100);
    node.loop.advance(12_000);
    assertThat(offset()).contains(100L);
  }

  private Optional<Long> offset() {
    return node.offset("app", "orders").map(StoredOffset::offset);
  }

  private void deleteOnSource(String group) {
    source.groups.remove(group);
    source.groupOffsets.remove(group);
  }

  private void commitHere(long offset) {
    var key = OffsetKey.of(node.controller.topic("orders"), 0);
    node.call(
        new GroupCommand.CommitOffsets(
            "app",
            MemberRef.dynamic(""),
            -1,
            -1,
            true,
            List.of(new GroupCommand.OffsetToCommit(key, offset, -1, ""))));
  }

  private void assertPromoted() {
    node.loop.advance(ENOUGH_MS);
    assertThat(node.status().blockers()).isEmpty();
    assertThat(node.phase("orders")).isEqualTo(MirrorPhase.PROMOTED);
  }

  private void assertBlocked(Code code, String name) {
    node.loop.advance(ENOUGH_MS);
    assertThat(node.status().blockerCodes())
        .map(it -> it.code() + ":" + it.name())
        .containsExactly(code + ":" + name);
  }

  private void replaceController() {
    node.isController = false;
    node.loop.advance(1_000);
    node.isController = true;
  }

  @Test
  void offsetThatTheSourceHasDeletedIsDeletedAlsoByANewController() {
    deleteOnSource("app");
    replaceController();
    node.loop.advance(12_000);
    assertThat(offset()).isEmpty();
    assertThat(node.status().problems()).isEmpty();
  }

  @Test
  void offsetThatIsDeletedDuringTheFinalCheckIsNotPromoted() {
    node.promote();
    node.duringFinalCopy(() -> source.groupOffsets.remove("app"));
    assertPromoted();
    assertThat(offset()).isEmpty();
    assertThat(node.mirror().remaining()).isEmpty();
  }

  @Test
  void offsetThatIsLoweredHereDuringTheFinalCheckIsCopiedAgain() {
    node.promote();
    node.duringFinalCopy(
        () -> node.before(MirrorRequest.ListLocalOffsets.class, () -> commitHere(7)));
    assertPromoted();
    assertThat(offset()).contains(100L);
  }

  @Test
  void groupThatCannotBeReadKeepsItsOffsets() {
    source.deniedGroups.add("app");
    replaceController();
    node.loop.advance(ENOUGH_MS);
    assertThat(offset()).contains(100L);
    assertThat(node.status().problemCodes())
        .map(MirrorFinding::code)
        .containsExactly(Code.GROUPS_UNKNOWN);
  }

  @Test
  void offsetThatOnePassOmitsIsKept() {
    var original = source.groupOffsets.remove("app");
    source.beforeRead = () -> source.beforeRead = () -> source.groupOffsets.put("app", original);
    for (int ms = 0; ms < 15_000; ms += 100) {
      node.loop.advance(100);
      assertThat(offset()).contains(100L);
    }
  }

  @Test
  void lateDeletionChangesNeitherALaterCopyNorALocalCommit() {
    var key = OffsetKey.of(node.controller.topic("orders"), 0);
    var offsets = List.of(new GroupCommand.OffsetToCommit(key, -1, -1, ""));
    node.promote();
    assertPromoted();
    node.call(
        new GroupCommand.DeleteCopies(new GroupCommand.CopyOffsets("app", 0, offsets, Set.of())));
    assertThat(offset()).contains(100L);
    commitHere(50);
    node.call(
        new GroupCommand.DeleteCopies(new GroupCommand.CopyOffsets("app", 99, offsets, Set.of())));
    assertThat(offset()).contains(50L);
  }

  @Test
  void localCommitBlocksIfTheSourceHasTheGroupAndIsOtherwiseNamed() {
    commitHere(100);
    source.groupOffsets.remove("app");
    node.promote();
    assertBlocked(Code.OFFSETS_AHEAD, "app");
    deleteOnSource("app");
    assertPromoted();
    assertThat(offset()).contains(100L);
    assertThat(node.mirror().remaining())
        .map(MirrorFinding::code)
        .containsExactly(Code.OFFSETS_AHEAD);
  }

  @Test
  void unlistedOffsetsOfThisClusterBlock() {
    node.loses = MirrorRequest.ListLocalOffsets.class::isInstance;
    node.loop.advance(ENOUGH_MS);
    assertThat(node.status().problems()).isEmpty();
    node.promote();
    assertBlocked(Code.GROUPS_UNKNOWN, "");
  }

  private void copyAndDeleteQueue() {
    source.groups.put("jobs", new Source.Group("jobs", "share", false));
    source.groupOffsets.put(
        "jobs",
        new Source.GroupOffsets(Map.of(ORDERS, new MirrorRequest.CopiedOffset(100, "")), Set.of()));
    node.loop.advance(12_000);
    deleteOnSource("jobs");
    node.promote();
  }

  @Test
  void deletedQueueIsDeleted() {
    copyAndDeleteQueue();
    assertPromoted();
    var listing = new GroupCommand.OfShare<>(new ShareCommand.ListSummaries("jobs"), node.image());
    assertThat(node.call(listing).response().errorCode())
        .isEqualTo(WireError.GROUP_ID_NOT_FOUND.code());
  }

  @Test
  void hangingTransactionIsAProblemAndTheOnlyBlockerUntilItIsAborted() {
    source.ranges.put(ORDERS, new SourceRange(0, 100, 40));
    source.orphans.put(ORDERS, new Source.OrphanedTransaction(7, 40, 0, true));
    node.loop.advance(ENOUGH_MS);
    assertThat(node.status().unresolved()).singleElement().asString().contains("hanging");
    node.promote();
    assertBlocked(Code.OPEN_TRANSACTION, "orders-0");
    assertThat(node.status().blockers().getFirst()).contains("--start-offset 40");
    source.writeTo("orders", 0, 101);
    assertPromoted();
  }

  @Test
  void moreGenerousBrokerLimitIsAProblemAndBlocks() {
    source.brokerSettings.put("transaction.max.timeout.ms", "3600000");
    node.loop.advance(ENOUGH_MS);
    assertThat(node.status().unresolved()).singleElement().asString().contains("3600000");
    source.failing.add("brokerSettings");
    node.promote();
    assertBlocked(Code.SETTINGS_NOT_COPIED, "transaction.max.timeout.ms");
  }
}
