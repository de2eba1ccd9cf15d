package io.dure.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.Moment;
import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.base.TopicId;
import io.dure.coordinator.Decision;
import io.dure.group.share.ShareCommand;
import io.dure.group.share.ShareRecord;
import io.dure.group.share.ShareResponse;
import io.dure.memory.MemoryBudget;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.MetadataRecord;
import io.dure.metadata.TopicImage;
import io.dure.wire.WireError;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/**
 * A shard with a clock, a cluster image and a log, and helpers for the commands of share groups.
 */
final class ShareShard {
  static final String GROUP = "jobs";

  final GroupLog log = new GroupLog();
  MemoryBudget memory = MemoryBudget.unlimited();
  ClusterImage image = ClusterImage.EMPTY;

  /** The records of the last decision. */
  List<ShareRecord> appended = List.of();

  /** The connection of the last heartbeat. Each heartbeat uses a new one. */
  long connectionId;

  private GroupShard shard = new GroupShard(GroupSettings.DEFAULTS, new NodeId(1), memory);
  private long nowMs = 1_000;

  ShareShard() {
    collect(shard.resume(image, now()));
  }

  private Moment now() {
    return new Moment(nowMs, 1_700_000_000_000L + nowMs);
  }

  /** Returns a new coordinator that has replayed the entries. */
  ShareShard replaying(List<GroupLog.Entry> entries) {
    var next = new ShareShard();
    next.image = image;
    next.shard = new GroupShard(GroupSettings.DEFAULTS, new NodeId(1), next.memory);
    GroupLog.replay(entries, next.shard);
    next.collect(next.shard.resume(image, next.now()));
    return next;
  }

  ShareShard failOver() {
    return replaying(log.all());
  }

  private void collect(Decision<GroupRecord, GroupResponse, Void> decision) {
    decision.records().forEach(log::append);
    var changes = new ArrayList<ShareRecord>();
    for (GroupRecord record : decision.records()) {
      if (record instanceof GroupRecord.OfShare share) {
        changes.add(share.change());
      }
    }
    appended = changes;
  }

  @SuppressWarnings("unchecked")
  <A extends GroupResponse> A call(GroupCommand<A> command) {
    Decision<GroupRecord, GroupResponse, Void> decision = shard.decide(1, command, now());
    collect(decision);
    assertThat(decision.replies()).hasSize(1);
    return (A) decision.replies().getFirst().response();
  }

  <R> R call(ShareCommand<R> command) {
    return call(new GroupCommand.OfShare<>(command, image)).response();
  }

  void advanceTime(long ms) {
    nowMs += ms;
    collect(shard.tick(now()));
  }

  TopicId createTopic(String name, int partitions) {
    var id = new TopicId(new UUID(7, image.endOffset()));
    change(new MetadataRecord.TopicCreated(id, name, false));
    for (int i = 0; i < partitions; i++) {
      addPartition(id, i);
    }
    return id;
  }

  void addPartition(TopicId topic, int index) {
    change(
        new MetadataRecord.PartitionCreated(new PartitionId(topic, index), List.of(new NodeId(1))));
  }

  /** Changes the image without a tick, so that the shard learns of it with the next command. */
  void change(MetadataRecord record) {
    image = image.apply(List.of(record), image.endOffset() + 1).forClients();
  }

  void forgetMissingTopics() {
    collect(shard.onImage(image, now()));
    call(
        new GroupCommand.ForgetMissingTopics(
            name -> image.topicByStorageName(name).map(TopicImage::id)));
  }

  /** Sends a heartbeat, which changes the subscription only if there are {@code topics}. */
  ShareResponse.Heartbeat send(String memberId, int epoch, String... topics) {
    return call(
        new ShareCommand.Heartbeat(
            GROUP,
            memberId,
            epoch,
            ++connectionId,
            Optional.empty(),
            "client",
            "/10.0.0.1",
            topics.length == 0 ? Optional.empty() : Optional.of(List.of(topics))));
  }

  ShareResponse.Accepted heartbeat(String memberId, int epoch, String... topics) {
    return (ShareResponse.Accepted) send(memberId, epoch, topics);
  }

  ShareResponse.Described describe() {
    return (ShareResponse.Described) call(new ShareCommand.Describe(GROUP));
  }

  List<String> memberIds() {
    return describe().members().stream().map(it -> it.member().id()).toList();
  }

  static WireError errorOf(ShareResponse response) {
    return response instanceof ShareResponse.Rejected rejected
        ? rejected.rejection().error()
        : WireError.NONE;
  }
}
