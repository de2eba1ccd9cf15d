package io.dure.controller.mirror;

import static io.dure.controller.mirror.TestMirror.ID;
import static io.dure.model.MirrorPhase.CATCHING_UP;
import static io.dure.model.MirrorPhase.FAILED_OVER;
import static io.dure.model.MirrorPhase.FAILING_OVER;
import static io.dure.model.MirrorPhase.FOLLOWING;
import static io.dure.model.MirrorPhase.PROMOTED;
import static io.dure.model.MirrorPhase.SEALING;
import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.PartitionId;
import io.dure.controller.TestCluster;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.MirrorChange;
import io.dure.metadata.RecoveredMirrors;
import io.dure.model.CopyStop;
import io.dure.model.MirrorFinding;
import io.dure.model.MirrorPhase;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Promotions and failovers, with repeated and delayed requests. */
class MirrorSwitchesTest {
  private final TestCluster cluster = TestCluster.of(3);
  private final TestMirror mirror = new TestMirror(cluster, "a", "b");

  private List<MirrorPhase> phases() {
    return List.of(mirror.phase("a"), mirror.phase("b"));
  }

  private MirrorChange cancel() {
    return new MirrorChange.CancelPromotion(ID, mirror.step());
  }

  @Test
  void sealOfAFailoverIsFinalBeforeItsTransactionsAreAborted() {
    var partition = new PartitionId(mirror.id("a"), 0);
    mirror.accept(mirror.begin(false));
    mirror.accept(mirror.advance(SEALING));
    mirror.sealAll();
    assertThat(mirror.mirrors().finalSeal(partition)).isEmpty();
    mirror.accept(cancel());
    mirror.accept(mirror.begin(true));
    assertThat(mirror.mirrors().finalSeal(partition)).isEmpty();

    mirror.seal("a", 0, false);

    assertThat(mirror.mirrors().finalSeal(partition))
        .contains(TestMirror.seal(mirror.step(), false));
  }

  @Test
  void promotionIsOneBatchAndSurvivesControllerChanges() {
    MirrorChange begin = mirror.begin(false);
    mirror.accept(begin);
    cluster.takeOver(2);
    mirror.accept(mirror.advance(SEALING));
    mirror.assertIgnored(begin);
    mirror.sealAll();
    cluster.takeOver(3);
    MirrorChange cancel = cancel();
    int batches = cluster.batchSizes.size();

    mirror.accept(mirror.advance(PROMOTED));

    assertThat(cluster.batchSizes).hasSize(batches + 1);
    assertThat(phases()).containsOnly(PROMOTED);
    assertThat(mirror.image().finished()).isTrue();
    assertThat(mirror.step()).isEqualTo(3);
    mirror.assertIgnored(begin);
    mirror.assertRejected(cancel, "already writable");
    mirror.assertRejected(mirror.begin(true), "already writable");
  }

  @Test
  void illegalTransitionsAreRejected() {
    assertOnlyLegal();
    mirror.accept(mirror.begin(false));
    assertOnlyLegal(SEALING);
    mirror.accept(mirror.advance(SEALING));
    mirror.sealAll();
    assertOnlyLegal(CATCHING_UP, PROMOTED);
    mirror.accept(mirror.begin(true));
    mirror.sealAll();
    assertOnlyLegal(FAILED_OVER);
  }

  private void assertOnlyLegal(MirrorPhase... legal) {
    for (MirrorPhase phase : MirrorPhase.values()) {
      if (!List.of(legal).contains(phase)) {
        mirror.assertRejected(mirror.advance(phase), "cannot advance");
      }
    }
  }

  @Test
  void everyPartitionNeedsClosedSealFromCurrentStep() {
    mirror.accept(mirror.begin(false, "a"));
    mirror.accept(mirror.advance(SEALING));
    mirror.sealAll();
    MirrorChange late = mirror.advance(PROMOTED);
    mirror.accept(mirror.advance(CATCHING_UP));
    mirror.accept(mirror.advance(SEALING));

    mirror.assertStale(late);
    mirror.assertRejected(mirror.advance(PROMOTED), "a-0 is not sealed");
    mirror.seal("a", 0, true);
    mirror.seal("a", 1, false);
    mirror.assertRejected(mirror.advance(PROMOTED), "a-1 is not sealed");
    mirror.seal("a", 1, true);
    MirrorChange cancel = cancel();
    mirror.accept(mirror.advance(PROMOTED));

    assertThat(phases()).containsExactly(PROMOTED, FOLLOWING);
    assertThat(mirror.image().finished()).isFalse();
    mirror.assertRejected(cancel, "already writable");
  }

  @Test
  void pauseOrStopPreventsPromotionButNotFailover() {
    mirror.stop("b", 1, CopyStop.Cause.SOURCE_TRUNCATED);
    MirrorChange promote = mirror.begin(false);
    mirror.accept(promote);
    mirror.accept(mirror.advance(SEALING));
    mirror.sealAll();
    mirror.assertRejected(mirror.advance(PROMOTED), "b-1 is stopped");
    mirror.accept(mirror.pause(true));
    mirror.assertRejected(mirror.advance(PROMOTED), "paused");

    mirror.accept(mirror.begin(true));
    mirror.sealAll();
    mirror.accept(mirror.advance(FAILED_OVER));

    assertThat(phases()).containsOnly(FAILED_OVER);
    mirror.assertStale(promote);
  }

  @Test
  void canceledPromotionIsNotRestartedOrCompletedByDelayedRequests() {
    mirror.assertRejected(cancel(), "no promotion");
    MirrorChange begin = mirror.begin(false);
    mirror.accept(begin);
    mirror.accept(mirror.advance(SEALING));
    mirror.sealAll();
    MirrorChange complete = mirror.advance(PROMOTED);
    MirrorChange cancel = cancel();

    mirror.accept(cancel);

    assertThat(phases()).containsOnly(FOLLOWING);
    mirror.assertStale(begin);
    mirror.assertStale(complete);
    mirror.accept(mirror.begin(false));
    mirror.assertStale(cancel);
  }

  @Test
  void topicsOutsideNewSwitchReturnToFollowing() {
    mirror.accept(mirror.begin(false));
    MirrorChange stale = mirror.begin(true, "b");
    mirror.accept(mirror.advance(SEALING));
    mirror.assertStale(stale);

    mirror.accept(mirror.begin(true, "b"));

    assertThat(phases()).containsExactly(FOLLOWING, FAILING_OVER);
  }

  @Test
  void failoverIsNeverReplacedOrCanceled() {
    mirror.accept(mirror.begin(true, "a"));

    mirror.assertIgnored(mirror.begin(true, "a"));
    mirror.assertRejected(mirror.begin(true), "failover in progress");
    mirror.assertRejected(mirror.begin(false, "a"), "failover in progress");
    mirror.assertRejected(cancel(), "failover in progress");
  }

  @Test
  void switchOfUnrelatedTopicIsRejected() {
    cluster.create("local", 1, 1);
    mirror.assertRejected(mirror.begin(true, "a", "local"), "not part of mirror");
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void wholeSwitchWithoutTopicsFinishes(boolean failover) {
    var empty = new TestMirror(TestCluster.of(1));
    empty.accept(empty.begin(failover));
    if (!failover) {
      empty.accept(empty.advance(SEALING));
    }
    empty.accept(empty.advance(failover ? FAILED_OVER : PROMOTED));

    assertThat(empty.image().finished()).isTrue();
  }

  private ClusterImage recovered() {
    return cluster.image.apply(RecoveredMirrors.records(cluster.image), cluster.log.size());
  }

  @Test
  void metadataRecoveryPausesMirrorAndCancelsPromotion() {
    mirror.promote("a");
    mirror.accept(mirror.begin(false));
    mirror.accept(mirror.advance(SEALING));
    mirror.sealAll();

    cluster.image = recovered();

    assertThat(phases()).containsExactly(PROMOTED, FOLLOWING);
    assertThat(mirror.image().paused()).isTrue();
    assertThat(mirror.image().activeSwitch()).isEmpty();
    assertThat(mirror.step()).isGreaterThan(1_000);
  }

  @Test
  void failoverContinuesWithItsSealsAfterMetadataRecovery() {
    mirror.accept(mirror.begin(true));
    mirror.sealAll();

    cluster.image = recovered();
    cluster.takeOver(1);
    mirror.accept(mirror.advance(FAILED_OVER));

    assertThat(phases()).containsOnly(FAILED_OVER);
    assertThat(RecoveredMirrors.records(cluster.image)).isEmpty();
  }

  @Test
  void acceptedAndRemainingDifferencesSurviveControllerChanges() {
    MirrorFinding ahead = MirrorFinding.Code.OFFSETS_AHEAD.of("app", "Text.");
    mirror.accept(
        new MirrorChange.BeginSwitch(
            ID,
            mirror.step(),
            false,
            Optional.of(List.of(mirror.id("a"))),
            false,
            List.of("OFFSETS_AHEAD:app")));
    cluster.takeOver(2);
    mirror.accept(mirror.advance(SEALING));
    assertThat(mirror.image().activeSwitch().orElseThrow().accepts(ahead.code(), "app")).isTrue();
    mirror.sealAll();
    mirror.accept(
        new MirrorChange.Advance(ID, mirror.step(), MirrorPhase.PROMOTED, List.of(ahead)));
    cluster.takeOver(3);
    mirror.promote("b");

    assertThat(mirror.image().remaining()).containsExactly(ahead);
  }
}
