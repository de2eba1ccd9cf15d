package io.dure.controller.mirror;

import static io.dure.controller.mirror.TestMirror.ID;
import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.TopicId;
import io.dure.config.ShareGroupKeys;
import io.dure.controller.TestCluster;
import io.dure.controller.api.Command;
import io.dure.controller.api.CommandResult;
import io.dure.metadata.ConfigResource;
import io.dure.metadata.MetadataRecord;
import io.dure.metadata.MirrorChange;
import io.dure.metadata.MirroredTopic;
import io.dure.metadata.ProducerIdRange;
import io.dure.metadata.ShareTopics;
import io.dure.metadata.TopicImage;
import io.dure.metadata.format.ImageSnapshot;
import io.dure.model.MirrorOptions;
import io.dure.model.MirrorSource;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.UUID;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Creating, changing and deleting mirrors, and their effect on the rest of the cluster. */
class MirrorChangesTest {
  private static final UUID OTHER = new UUID(4, 2);

  private final TestCluster cluster = TestCluster.of(3);

  @Test
  void invalidValuesAreRejected() {
    var mirror = new TestMirror(cluster);
    for (String name : List.of("", "-a", "a b", "..", "a".repeat(65))) {
      mirror.assertRejected(TestMirror.creation(OTHER, name), "name of the mirror is not valid");
    }
    mirror.assertRejected(TestMirror.creation(OTHER, "old"), "DUPLICATE_RESOURCE");
    mirror.assertRejected(withOptions(List.of("("), 1), "not a valid regular expression");
    mirror.assertRejected(withOptions(Collections.nCopies(30, "a{900}"), 1), "too many");
    mirror.assertRejected(withOptions(List.of(), 0), "must be positive");
    String self = new Uuid(7, 7).toString();
    mirror.assertRejected(
        new MirrorChange.Create(OTHER, "new", self, TestMirror.SOURCE, MirrorOptions.DEFAULTS),
        "The source is this cluster");
    var large = new MirrorSource("h:1", Map.of("k", TestMirror.PASSWORD.repeat(10_000)));
    mirror.assertRejected(
        new MirrorChange.Alter(
            ID, Optional.of(large), Optional.empty(), Optional.empty(), Optional.empty()),
        "KiB");
    mirror.assertRejected(
        new MirrorChange.Alter(
            ID, Optional.empty(), Optional.of(-1L), Optional.empty(), Optional.empty()),
        "must be positive");
  }

  private static MirrorChange withOptions(List<String> groups, long bytesPerSecond) {
    var options =
        new MirrorOptions(List.of(), List.of(), groups, true, bytesPerSecond, false, false);
    return new MirrorChange.Create(OTHER, "new", "source", TestMirror.SOURCE, options);
  }

  @Test
  void numberOfMirrorsIsLimited() {
    var mirror = new TestMirror(cluster);
    for (int i = 1; i < 16; i++) {
      mirror.accept(TestMirror.creation(new UUID(5, i), "m" + i));
    }
    mirror.assertRejected(TestMirror.creation(OTHER, "new"), "at most 16");
  }

  @Test
  void alterReplacesOnlyGivenValuesAndKeepsStep() {
    var mirror = new TestMirror(cluster);
    mirror.accept(mirror.pause(true));
    mirror.accept(
        new MirrorChange.Alter(
            ID, Optional.empty(), Optional.of(5L), Optional.empty(), Optional.empty()));
    mirror.assertIgnored(TestMirror.creation(ID, "old"));

    assertThat(mirror.image().paused()).isTrue();
    assertThat(mirror.image().options().bytesPerSecond()).isEqualTo(5);
    assertThat(mirror.image().source()).isEqualTo(TestMirror.SOURCE);
    assertThat(mirror.step()).isZero();
    assertThat(cluster.log + " " + mirror.mirrors()).doesNotContain(TestMirror.PASSWORD);
  }

  @Test
  void delayedRequestsDoNotAffectDeletedMirrorOrItsSuccessor() {
    var mirror = new TestMirror(cluster);
    mirror.accept(new MirrorChange.Delete(ID, false));
    cluster.image = ImageSnapshot.read(ImageSnapshot.write(cluster.image));
    cluster.takeOver(2);

    mirror.assertIgnored(TestMirror.creation(ID, "old"));
    mirror.accept(TestMirror.creation(OTHER, "old"));
    mirror.assertIgnored(new MirrorChange.Delete(ID, true));
    mirror.assertRejected(mirror.pause(true), "RESOURCE_NOT_FOUND");
  }

  @Test
  void deleteErasesOnlyReadOnlyTopicsAndOnlyOnRequest() {
    var mirror = new TestMirror(cluster, "a", "b", "c");
    mirror.promote("a");
    mirror.assertRejected(new MirrorChange.Delete(ID, false), "2 read-only", "--erase-topics");
    mirror.configure("c", "deletion.protection", "true");
    mirror.assertRejected(new MirrorChange.Delete(ID, true), "'c' is protected");
    mirror.configure("c", "deletion.protection", "false");

    mirror.accept(new MirrorChange.Delete(ID, true));

    assertThat(cluster.image.topics()).extracting(TopicImage::name).containsExactly("a");
    assertThat(mirror.mirrors().topics().values())
        .extracting(MirroredTopic::name)
        .containsExactly("a");
    assertThat(mirror.mirrors().partitions().size()).isZero();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void entryRemainsUntilTopicAndMirrorAreGone(boolean topicFirst) {
    var mirror = new TestMirror(cluster, "a");
    TopicId id = mirror.id("a");
    mirror.promote();
    assertThat(mirror.deleteTopic("a").isDone()).isTrue();
    Runnable erase = cluster::purgeDeletedTopics;
    Runnable delete = () -> mirror.accept(new MirrorChange.Delete(ID, false));

    (topicFirst ? erase : delete).run();
    assertThat(mirror.mirrors().mayClash(id, 1)).isTrue();
    assertThat(mirror.mirrors().partitions().size()).isZero();
    (topicFirst ? delete : erase).run();

    assertThat(mirror.mirrors().topics().size()).isZero();
  }

  @Test
  void clientsCannotChangeTopicUntilItIsWritable() {
    var mirror = new TestMirror(cluster, "dlq.a");
    mirror.configure("dlq.a", "errors.deadletterqueue.group.enable", "true");
    var grow =
        new Command.CreatePartitions(
            List.of(new Command.Growth("dlq.a", 3, Optional.empty())), false);
    var setting =
        new Command.ConfigChange(
            ShareGroupKeys.DEAD_LETTER_TOPIC.key(), Command.Change.SET, "dlq.a");
    var group = new Command.ConfigTarget.Of(ConfigResource.group("g"));
    var deadLetters =
        new Command.AlterConfigs(
            List.of(new Command.Alteration(group, false, List.of(setting))), false);
    String reason = "read-only copy in mirror 'old'";

    assertThat(mirror.execute(grow).toString()).contains("POLICY_VIOLATION", reason);
    assertThat(mirror.execute(deadLetters).toString()).contains("NONE");
    assertThat(new ShareTopics(cluster.image, Map.of()).deadLetterProblem("dlq.a").orElseThrow())
        .contains(reason);
    assertThat(mirror.deleteTopic("dlq.a").toString()).contains("POLICY_VIOLATION", reason);
    mirror.promote();

    assertThat(mirror.execute(grow).toString()).contains("NONE");
    assertThat(new ShareTopics(cluster.image, Map.of()).deadLetterProblem("dlq.a")).isEmpty();
    assertThat(mirror.deleteTopic("dlq.a").isDone()).isTrue();
  }

  @Test
  void producerIdsMoveToRangeOnceAndNeverLeaveIt() {
    var allocate = new Command.AllocateProducerIds();
    cluster.execute(allocate);
    var mirror = new TestMirror(cluster, "a");
    long start = mirror.mirrors().producerIds().orElseThrow().start();

    assertThat(cluster.execute(allocate)).isEqualTo(new CommandResult.ProducerIds(start, 1_000));
    mirror.accept(TestMirror.creation(OTHER, "new"));
    assertThat(cluster.image.nextProducerId()).isEqualTo(start + 1_000);
    assertThat(mirror.mirrors().mayClash(mirror.id("a"), 999)).isTrue();
    assertThat(mirror.mirrors().mayClash(mirror.id("a"), start)).isFalse();

    cluster.configure(
        new MetadataRecord.ProducerIdsAllocated(start + ProducerIdRange.SIZE - 1_000));
    assertThat(cluster.execute(allocate)).isInstanceOf(CommandResult.ProducerIds.class);
    assertThat(cluster.execute(allocate)).isInstanceOf(CommandResult.Rejected.class);
  }

  @Test
  void clustersWithSameSlotGetDifferentRangesInBothDirections() {
    Map<ProducerIdRange, String> seen = new HashMap<>();
    var random = new Random(1);
    int collisions = 0;
    for (int i = 0; i < 2_000; i++) {
      String id = new Uuid(random.nextLong(), random.nextLong()).toString();
      ProducerIdRange range = ProducerIdRange.of(id, "source");
      assertThat(range.start()).isBetween(1L << 40, (1L << 53) - ProducerIdRange.SIZE);
      String other = seen.put(range, id);
      if (other != null) {
        collisions++;
        assertThat(List.of(range, ProducerIdRange.of(id, other), ProducerIdRange.of(other, id)))
            .doesNotHaveDuplicates();
      }
    }
    assertThat(collisions).isBetween(1, 50);
  }
}
