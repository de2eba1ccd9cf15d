package io.dure.controller.mirror;

import static io.dure.metadata.MirroredPartition.INITIAL;
import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.PartitionId;
import io.dure.controller.TestCluster;
import io.dure.controller.api.Command;
import io.dure.metadata.MirrorChange;
import io.dure.metadata.MirroredPartition;
import io.dure.metadata.TopicImage;
import io.dure.model.CopyStop;
import io.dure.model.MirrorPhase;
import io.dure.model.MirrorRecovery;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** The updates of partition leaders, and an operator's recovery of stopped partitions. */
class MirroredPartitionsTest {
  private static final MirroredPartition FIRST = INITIAL.completeAt(1);

  private final TestCluster cluster = TestCluster.of(3);
  private final TestMirror mirror = new TestMirror(cluster, "a", "b");

  private void assertIgnored(MirroredPartition next) {
    MirroredPartition before = mirror.state("a", 0);
    assertThat(mirror.submit(mirror.update("a", 0, next))).containsExactly(before);
  }

  @Test
  void onlyNextVersionIsAccepted() {
    assertThat(
            mirror.submit(
                mirror.update("a", 0, FIRST),
                mirror.update("a", 0, INITIAL.completeAt(2)),
                mirror.update("a", 1, FIRST.completeAt(2))))
        .containsExactly(FIRST, FIRST, INITIAL);
    assertIgnored(INITIAL.completeAt(3));
  }

  @Test
  void stopAndItsEndAreAudited() {
    cluster.audited.clear();
    mirror.stop("a", 1, CopyStop.Cause.RECORDS_DIFFER);
    mirror.submit(mirror.update("a", 1, mirror.state("a", 1).completeAt(9)));
    mirror.submit(mirror.update("a", 1, mirror.state("a", 1).resumed(false)));

    assertThat(cluster.audited)
        .containsExactly(
            "mirror old: stopped partition a-1 at offset 7: RECORDS_DIFFER",
            "mirror old: resumed partition a-1");
  }

  @Test
  void formerLeaderIsFenced() {
    MirrorChange.PartitionUpdate late = mirror.update("a", 1, FIRST);
    cluster.disconnect(2);
    cluster.respondToAllFences();
    assertThat(cluster.partition("a", 1).epoch()).isGreaterThan(late.leaderEpoch());

    assertThat(mirror.submit(late)).containsExactly(INITIAL);
    assertThat(mirror.submit(mirror.update("a", 1, FIRST))).containsExactly(FIRST);
  }

  @Test
  void unknownOrdinaryAndWritablePartitionsDoNotChange() {
    cluster.create("local", 1, 1);
    assertThat(
            mirror.submit(
                mirror.update("local", 0, FIRST),
                new MirrorChange.PartitionUpdate(new PartitionId(cluster.freshId(), 0), 0, FIRST),
                new MirrorChange.PartitionUpdate(new PartitionId(mirror.id("a"), 2), 0, FIRST)))
        .containsExactly(INITIAL, INITIAL, INITIAL);
    mirror.promote("a");
    assertIgnored(mirror.state("a", 0).completeAt(9));
  }

  @Test
  void sealIsAcceptedOnlyInCurrentStepAfterCopyingHasEnded() {
    mirror.accept(mirror.begin(false));
    assertIgnored(INITIAL.with(TestMirror.seal(1, true)));
    mirror.accept(mirror.advance(MirrorPhase.SEALING));
    assertIgnored(INITIAL.with(TestMirror.seal(1, true)));
    mirror.seal("a", 0, true);
    mirror.accept(mirror.advance(MirrorPhase.CATCHING_UP));

    MirroredPartition withOldSeal = mirror.state("a", 0).completeAt(9);

    assertThat(mirror.submit(mirror.update("a", 0, withOldSeal))).containsExactly(withOldSeal);
  }

  @Test
  void skippingResumesOnlyPartitionsWhoseRecordsWereDeleted() {
    mirror.stop("a", 0, CopyStop.Cause.RECORDS_DELETED);
    mirror.stop("a", 1, CopyStop.Cause.SOURCE_TRUNCATED);

    assertThat(mirror.accept(mirror.recover(MirrorRecovery.SKIP_DELETED, "a", "b")))
        .singleElement()
        .asString()
        .contains("--recopy --topics a");
    assertThat(mirror.state("a", 0).stop()).isEmpty();
    assertThat(mirror.state("a", 0).origin()).isEmpty();
    assertThat(mirror.state("a", 1).stop()).isPresent();

    mirror.accept(mirror.recover(MirrorRecovery.RETRY, "a"));
    assertThat(mirror.state("a", 1).stop()).isEmpty();
    assertThat(mirror.state("a", 1).origin()).contains(3L);
  }

  @Test
  void resumingDoesNotClearMissedCompaction() {
    mirror.stop("a", 0, CopyStop.Cause.COMPACTION_MISSED);
    cluster.execute(new Command.ChangeMirror(mirror.recover(MirrorRecovery.RETRY, "a"), false));
    assertThat(mirror.state("a", 0).stop()).isPresent();
  }

  @Test
  void recopyErasesTopicAndRejectsItsOldId() {
    mirror.stop("a", 0, CopyStop.Cause.TOPIC_RECREATED);
    var late =
        new MirrorChange.FollowTopics(TestMirror.ID, 0, List.of(mirror.topic("a", 2, Map.of())));
    MirrorChange recopy = mirror.recover(MirrorRecovery.RECOPY, "a");

    mirror.accept(recopy);

    assertThat(cluster.image.topics()).extracting(TopicImage::name).containsExactly("b");
    mirror.assertStale(late);
    assertThat(mirror.follow(mirror.topic("a", 1, Map.of()))).isEmpty();
    assertThat(mirror.state("a", 0)).isEqualTo(INITIAL);
    mirror.assertIgnored(recopy);
  }

  @Test
  void recopyIsRejectedIfItWouldBreakSwitchOrEraseProtectedOrWritableTopic() {
    mirror.configure("b", "deletion.protection", "true");
    mirror.assertRejected(mirror.recover(MirrorRecovery.RECOPY, "a", "b"), "protected");
    mirror.accept(mirror.begin(false, "a"));
    mirror.assertRejected(mirror.recover(MirrorRecovery.RECOPY, "a"), "--cancel");
    mirror.accept(mirror.begin(true, "b"));
    mirror.assertRejected(mirror.recover(MirrorRecovery.RECOPY, "a"), "in progress");
    mirror.assertRejected(mirror.recover(MirrorRecovery.RETRY, "b"), "being made writable");
    mirror.sealAll();
    mirror.accept(mirror.advance(MirrorPhase.FAILED_OVER));
    mirror.assertRejected(mirror.recover(MirrorRecovery.RECOPY, "b"), "it is writable");
  }
}
