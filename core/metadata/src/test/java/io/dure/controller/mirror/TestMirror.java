package io.dure.controller.mirror;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.PartitionId;
import io.dure.base.TopicId;
import io.dure.controller.TestCluster;
import io.dure.controller.api.Command;
import io.dure.controller.api.CommandResult;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.MetadataRecord;
import io.dure.metadata.MirrorChange;
import io.dure.metadata.MirrorImage;
import io.dure.metadata.MirroredPartition;
import io.dure.metadata.MirroredTopic;
import io.dure.metadata.MirrorsImage;
import io.dure.metadata.PartitionImage;
import io.dure.metadata.TopicImage;
import io.dure.metadata.format.ImageSnapshot;
import io.dure.model.CopySeal;
import io.dure.model.CopyStop;
import io.dure.model.MirrorOptions;
import io.dure.model.MirrorPhase;
import io.dure.model.MirrorRecovery;
import io.dure.model.MirrorSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;

/** A controller with one mirror. After every change, its snapshot must reproduce its image. */
final class TestMirror {
  static final UUID ID = new UUID(4, 1);
  static final String PASSWORD = "correct-horse";
  static final MirrorSource SOURCE =
      new MirrorSource("127.0.0.1:1", Map.of("sasl.jaas.config", PASSWORD));
  static final TopicId SOURCE_ID = new TopicId(new UUID(9, 9));

  final TestCluster cluster;

  /** Creates the mirror "old" with topics of two partitions each. */
  TestMirror(TestCluster cluster, String... topics) {
    this.cluster = cluster;
    accept(creation(ID, "old"));
    for (String topic : topics) {
      assertThat(follow(topic(topic, 2, Map.of()))).isEmpty();
    }
  }

  static MirrorChange.Create creation(UUID id, String name) {
    return new MirrorChange.Create(id, name, "source", SOURCE, MirrorOptions.DEFAULTS);
  }

  CommandResult execute(Command command) {
    CommandResult result = cluster.execute(command);
    ClusterImage image = cluster.image;
    ClusterImage read = ImageSnapshot.read(ImageSnapshot.write(image));
    assertThat(read).isEqualTo(image);
    assertThat(List.copyOf(read.mirrors().partitions().values()))
        .isEqualTo(List.copyOf(image.mirrors().partitions().values()));
    assertThat(command + " " + result).doesNotContain(PASSWORD);
    return result;
  }

  /** Applies a change, and verifies that its repetition succeeds without a record. */
  List<MirrorChange.Problem> accept(MirrorChange change) {
    CommandResult result = execute(new Command.ChangeMirror(change, false));
    assertThat(result).isInstanceOf(CommandResult.MirrorChanged.class);
    assertIgnored(change);
    return ((CommandResult.MirrorChanged) result).problems();
  }

  void assertIgnored(MirrorChange change) {
    int end = cluster.log.size();
    assertThat(execute(new Command.ChangeMirror(change, false)))
        .isInstanceOf(CommandResult.MirrorChanged.class);
    assertThat(cluster.log).hasSize(end);
  }

  void assertRejected(MirrorChange change, String... texts) {
    int end = cluster.log.size();
    CommandResult result = execute(new Command.ChangeMirror(change, false));
    assertThat(result).isInstanceOf(CommandResult.Rejected.class).asString().contains(texts);
    assertThat(cluster.log).hasSize(end);
  }

  void assertStale(MirrorChange change) {
    assertRejected(change, "INVALID_UPDATE_VERSION");
  }

  MirrorsImage mirrors() {
    return cluster.image.mirrors();
  }

  MirrorImage image() {
    return mirrors().mirror(ID).orElseThrow();
  }

  long step() {
    return image().step();
  }

  TopicId id(String topic) {
    return cluster.topic(topic).id();
  }

  MirrorPhase phase(String topic) {
    return mirrors().topic(id(topic)).orElseThrow().phase();
  }

  MirrorChange.FollowedTopic topic(String name, int partitions, Map<String, String> settings) {
    TopicId id = cluster.image.topic(name).map(TopicImage::id).orElseGet(cluster::freshId);
    return new MirrorChange.FollowedTopic(id, name, SOURCE_ID, partitions, settings);
  }

  /** Returns the messages of the problems. */
  List<String> follow(MirrorChange.FollowedTopic... topics) {
    return accept(new MirrorChange.FollowTopics(ID, step(), List.of(topics))).stream()
        .map(MirrorChange.Problem::message)
        .toList();
  }

  /** Returns the request for a switch of these topics, or of the whole mirror if there are none. */
  MirrorChange.BeginSwitch begin(boolean failover, String... topics) {
    Optional<List<TopicId>> ids =
        Optional.of(Stream.of(topics).map(this::id).toList()).filter(it -> !it.isEmpty());
    return new MirrorChange.BeginSwitch(ID, step(), failover, ids, false, List.of());
  }

  MirrorChange.Advance advance(MirrorPhase phase) {
    return new MirrorChange.Advance(ID, step(), phase, List.of());
  }

  MirrorChange.Alter pause(boolean paused) {
    return new MirrorChange.Alter(
        ID, Optional.empty(), Optional.empty(), Optional.of(paused), Optional.empty());
  }

  MirrorChange.Recover recover(MirrorRecovery recovery, String... topics) {
    return new MirrorChange.Recover(ID, Stream.of(topics).map(this::id).toList(), recovery);
  }

  MirroredPartition state(String topic, int index) {
    return mirrors().partition(new PartitionId(id(topic), index));
  }

  MirrorChange.PartitionUpdate update(String topic, int index, MirroredPartition state) {
    PartitionImage partition = cluster.partition(topic, index);
    return new MirrorChange.PartitionUpdate(partition.id(), partition.epoch(), state);
  }

  List<MirroredPartition> submit(MirrorChange.PartitionUpdate... updates) {
    var command = new Command.UpdateMirroredPartitions(List.of(updates));
    return ((CommandResult.MirroredPartitions) execute(command)).states();
  }

  static CopySeal seal(long step, boolean closed) {
    return new CopySeal(step, 0, 10, Optional.of(10L), 5, List.of(), 0, closed);
  }

  void seal(String topic, int index, boolean closed) {
    MirroredPartition next = state(topic, index).with(seal(step(), closed));
    assertThat(submit(update(topic, index, next))).containsExactly(next);
  }

  void sealAll() {
    for (MirroredTopic topic : mirrors().topicsOf(image())) {
      if (topic.phase().isSwitching()) {
        for (PartitionImage partition : cluster.topic(topic.name()).partitions()) {
          seal(topic.name(), partition.id().index(), true);
        }
      }
    }
  }

  void stop(String topic, int index, CopyStop.Cause cause) {
    MirroredPartition begun =
        state(topic, index).begun(3, 0, MirroredPartition.SourceEpochs.NONE, 1);
    submit(update(topic, index, begun));
    submit(update(topic, index, begun.with(new CopyStop(cause, 7, "detail"))));
  }

  void promote(String... topics) {
    accept(begin(false, topics));
    accept(advance(MirrorPhase.SEALING));
    sealAll();
    accept(advance(MirrorPhase.PROMOTED));
  }

  void configure(String topic, String key, String value) {
    cluster.configure(new MetadataRecord.TopicConfigured(id(topic), key, Optional.of(value)));
  }

  CommandResult.Result deleteTopic(String name) {
    var command = new Command.DeleteTopics(List.of(new Command.TopicRef.ByName(name)));
    return ((CommandResult.TopicsDeleted) execute(command)).topics().getFirst().result();
  }
}
