package io.dure.controller.mirror;

import static io.dure.controller.mirror.TestMirror.ID;
import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.TopicId;
import io.dure.controller.TestCluster;
import io.dure.metadata.MetadataRecord;
import io.dure.metadata.MirrorChange;
import io.dure.metadata.PartitionImage;
import io.dure.metadata.TopicImage;
import io.dure.model.MirrorPhase;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** The topics, partitions and settings that a mirror creates. */
class FollowedTopicsTest {
  private final TestCluster cluster = TestCluster.of(3);
  private final TestMirror mirror = new TestMirror(cluster, "a");

  private List<String> follow(String name, int partitions) {
    return mirror.follow(mirror.topic(name, partitions, Map.of()));
  }

  @Test
  void topicIsReadOnlyFromItsFirstBatchAndHasDefaultPlacement() {
    int batches = cluster.batchSizes.size();

    mirror.follow(mirror.topic("b", 3, Map.of("retention.ms", "-1")));

    assertThat(cluster.batchSizes).hasSize(batches + 1);
    TopicImage topic = cluster.topic("b");
    assertThat(mirror.mirrors().isReadOnly(topic.id())).isTrue();
    assertThat(topic.usesDefaultReplicationFactor()).isTrue();
    assertThat(topic.configs()).isEqualTo(Map.of("retention.ms", "-1"));
    assertThat(topic.partitions()).allMatch(it -> it.replicas().size() == 3);
    assertThat(topic.partitions()).extracting(PartitionImage::leader).doesNotHaveDuplicates();
  }

  @Test
  void rejectedTopicsDoNotAffectOthers() {
    cluster.create("local", 1, 1);

    List<String> problems =
        mirror.follow(
            mirror.topic("local", 2, Map.of()),
            mirror.topic("__consumer_offsets", 1, Map.of()),
            mirror.topic("../x", 1, Map.of()),
            mirror.topic("none", -1, Map.of()),
            mirror.topic("huge", Integer.MAX_VALUE, Map.of()),
            mirror.topic("a", Integer.MAX_VALUE, Map.of()),
            mirror.topic("lossy", 1, Map.of("retention.ms", "x")),
            mirror.topic("b", 1, Map.of()));

    assertThat(problems).hasSize(7);
    assertThat(cluster.image.topics())
        .extracting(it -> it.name() + it.partitions().size())
        .containsExactly("a2", "b1", "local1");
    assertThat(mirror.mirrors().topic(mirror.id("local"))).isEmpty();
  }

  @Test
  void topicOfAnotherMirrorIsNotAdopted() {
    var other = new UUID(4, 2);
    mirror.accept(TestMirror.creation(other, "new"));

    var change = new MirrorChange.FollowTopics(other, 0, List.of(mirror.topic("a", 5, Map.of())));

    assertThat(mirror.accept(change)).asString().contains("already exists");
    assertThat(cluster.topic("a").partitions()).hasSize(2);
  }

  @Test
  void settingsAreAppliedIndependentlyAndLocalOnesAreKept() {
    mirror.configure("a", "min.insync.replicas", "3");
    mirror.follow(mirror.topic("a", 2, Map.of("min.compaction.lag.ms", "50", "segment.ms", "9")));
    Map<String, String> settings =
        Map.of("min.compaction.lag.ms", "1", "max.compaction.lag.ms", "2", "segment.bytes", "14");

    List<String> problems = mirror.follow(mirror.topic("a", 2, settings));

    assertThat(problems).singleElement().asString().contains("segment.bytes cannot be copied");
    assertThat(cluster.topic("a").configs())
        .isEqualTo(
            Map.of(
                "min.compaction.lag.ms", "1",
                "max.compaction.lag.ms", "2",
                "min.insync.replicas", "3"));
  }

  @Test
  void settingAboveFeatureLevelDoesNotPreventCreation() {
    cluster.configure(new MetadataRecord.FeatureLevelSet("share.version", 0));

    List<String> problems =
        mirror.follow(mirror.topic("b", 1, Map.of("share.deliver.later.enable", "true")));

    assertThat(problems).singleElement().asString().contains("share.version");
    assertThat(cluster.topic("b").configs()).isEmpty();
  }

  @Test
  void partitionsFollowWhileCopyingAndSettingsUntilWritable() {
    assertThat(follow("a", 3)).isEmpty();
    assertThat(follow("a", 2)).isEmpty();
    mirror.accept(mirror.begin(false, "a"));
    mirror.accept(mirror.advance(MirrorPhase.SEALING));
    assertThat(mirror.follow(mirror.topic("a", 4, Map.of("retention.ms", "5")))).hasSize(1);
    mirror.sealAll();
    mirror.accept(mirror.advance(MirrorPhase.PROMOTED));

    mirror.follow(mirror.topic("a", 4, Map.of("retention.ms", "6")));

    assertThat(cluster.topic("a").partitions()).hasSize(3);
    assertThat(cluster.topic("a").configs()).isEqualTo(Map.of("retention.ms", "5"));
  }

  @Test
  void sourceIdIsPinnedAndRecreatedTopicChangesNothing() {
    TopicId id = cluster.freshId();
    mirror.follow(new MirrorChange.FollowedTopic(id, "b", TopicId.ZERO, 1, Map.of()));
    assertThat(follow("b", 1)).isEmpty();
    var recreated =
        new MirrorChange.FollowedTopic(id, "b", cluster.freshId(), 5, Map.of("retention.ms", "1"));

    assertThat(mirror.follow(recreated)).singleElement().asString().contains("created again");
    assertThat(cluster.topic("b").partitions()).hasSize(1);
    assertThat(cluster.topic("b").configs()).isEmpty();
  }

  @Test
  void newTopicJoinsOnlyWholePromotionAndOnlyBeforeSealing() {
    var stale = new MirrorChange.FollowTopics(ID, 0, List.of(mirror.topic("b", 1, Map.of())));
    mirror.accept(mirror.begin(false, "a"));
    mirror.assertStale(stale);
    follow("b", 1);
    assertThat(mirror.phase("b")).isEqualTo(MirrorPhase.FOLLOWING);
    mirror.accept(mirror.begin(false));
    follow("c", 1);
    assertThat(mirror.phase("c")).isEqualTo(MirrorPhase.CATCHING_UP);

    mirror.accept(mirror.advance(MirrorPhase.SEALING));
    assertThat(follow("d", 1)).hasSize(1);
    mirror.accept(mirror.begin(true));
    assertThat(follow("d", 1)).hasSize(1);
    mirror.sealAll();
    mirror.accept(mirror.advance(MirrorPhase.FAILED_OVER));
    assertThat(follow("d", 1)).hasSize(1);
    assertThat(cluster.image.topic("d")).isEmpty();
  }

  @Test
  void topicDeletedAfterPromotionIsNotCreatedAgain() {
    mirror.promote("a");
    mirror.deleteTopic("a");
    cluster.purgeDeletedTopics();

    assertThat(follow("a", 2)).hasSize(1);
    assertThat(cluster.image.topics()).isEmpty();
  }
}
