package io.dure.sim.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.NodeId;
import io.dure.controller.api.Command;
import io.dure.metadata.ConfigResource;
import io.dure.metadata.PartitionImage;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** What a new replica copies of a partition whose first three records are uploaded. */
class TieredMoveTest extends TierScenario {
  private static final Map<String, String> KEPT_LOCALLY = Map.of("remote.storage.enable", "true");

  /** Much less than the time after which a learner stops waiting. */
  private static final long PROMPT_MS = 5_000;

  private final NodeId added = site.node(0);

  private void createUploaded(Map<String, String> settings) {
    site.create("t", settings, leader, follower);
    site.configure("t", "min.insync.replicas", "2");
    site.produce("t", "k=0", "k=1", "k=2");
    site.point();
    site.produce("t", "k=3");
  }

  private PartitionImage partition() {
    return site.image().partition(id()).orElseThrow();
  }

  private void reassign(NodeId... replicas) {
    var move = new Command.Reassignment("t", 0, Optional.of(List.of(replicas)));
    site.admin.execute(new Command.AlterReassignments(List.of(move), true));
  }

  /** Moves the partition to the new replica alone, and returns the time that this took. */
  private long move() {
    long startedMs = site.cluster.scheduler().nowMs();
    reassign(added);
    site.cluster.runUntil("the move", 60_000, () -> partition().members().equals(List.of(added)));
    return site.cluster.scheduler().nowMs() - startedMs;
  }

  private void assertMovedPromptlyFrom(long start) {
    assertThat(move()).isLessThan(PROMPT_MS);
    assertThat(localStart(added)).isEqualTo(start);
    assertThat(values("t", 0)).containsExactly("0", "1", "2", "3");
  }

  @Test
  void newReplicaCopiesOnlyWhatIsNotUploaded() {
    createUploaded(KEPT_LOCALLY);
    assertThat(localStart(leader)).isZero();

    assertMovedPromptlyFrom(3);
  }

  @Test
  void startMayBeInsideASegment() {
    site.create("t", KEPT_LOCALLY, leader, follower);
    site.configure("t", "min.insync.replicas", "2");
    site.produce("t", "k=0", "k=1", "k=2");
    site.configure("t", "internal.segment.bytes", "180");
    site.point();
    site.produce("t", "k=3");

    assertMovedPromptlyFrom(3);
  }

  @Test
  void newLeaderFindsTheUploadedEnd() {
    site.create("t", TIERED, leader, follower);
    site.configure("t", "min.insync.replicas", "2");
    site.produce("t", "k=0", "k=1");
    offload(1);
    site.configure("t", "local.retention.bytes", "-2");
    site.produce("t", "k=2");
    site.point();
    site.produce("t", "k=3");
    site.electFirstOf("t", follower, leader);

    assertMovedPromptlyFrom(3);
  }

  @Test
  void topicThatIsOnlyBackedUpSkipsNothing() {
    createUploaded(Map.of());

    assertMovedPromptlyFrom(0);
  }

  @Test
  void topicWhoseCopyingIsDisabledSkipsNothing() {
    createUploaded(KEPT_LOCALLY);
    site.configure("t", "remote.log.copy.disable", "true");

    assertMovedPromptlyFrom(0);
  }

  @Test
  void uploadThatCannotBeReadBackIsCopied() {
    createUploaded(KEPT_LOCALLY);
    removeChunks();

    assertMovedPromptlyFrom(0);
  }

  @Test
  void storeThatHangsDelaysTheCopyOnlyOnce() {
    createUploaded(KEPT_LOCALLY);
    site.store.block(_ -> true);

    assertThat(move()).isBetween(PROMPT_MS, 35_000L);
    assertThat(localStart(added)).isZero();
  }

  @Test
  void pausedCopyTakesNothingOffTheDisks() {
    createUploaded(KEPT_LOCALLY);
    var pause = new Command.ConfigChange("replica.copy.bytes.per.second", Command.Change.SET, "0");
    var brokers = new Command.ConfigTarget.Of(ConfigResource.ALL_BROKERS);
    site.admin.execute(
        new Command.AlterConfigs(
            List.of(new Command.Alteration(brokers, false, List.of(pause))), false));

    reassign(added);
    site.cluster.runForMs(PROMPT_MS);

    assertThat(localStart(leader)).isZero();
  }
}
