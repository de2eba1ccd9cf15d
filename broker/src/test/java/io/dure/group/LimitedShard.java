package io.dure.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.MemoryAllowance;
import io.dure.base.Moment;
import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.base.TopicId;
import io.dure.codec.Blob;
import io.dure.coordinator.Decision;
import io.dure.coordinator.ProducerRef;
import io.dure.group.consumer.ConsumerRecord;
import io.dure.group.consumer.HeartbeatRequest;
import io.dure.group.consumer.HeartbeatResponse;
import io.dure.group.consumer.PartitionSet;
import io.dure.group.consumer.TopicRights;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.MetadataRecord;
import io.dure.wire.WireError;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.IntStream;

/** A shard with a memory allowance, its log, and short forms of the requests that make it grow. */
final class LimitedShard {
  final List<GroupRecord> log = new ArrayList<>();
  MemoryAllowance memory;
  ClusterImage image = ClusterImage.EMPTY;
  private final Map<Long, GroupAnswer> answers = new HashMap<>();
  private GroupShard shard;
  private long nowMs = 1_000;
  private long tickets;

  LimitedShard(long limitBytes) {
    memory = new MemoryAllowance(limitBytes);
    shard = newShard();
    take(shard.resume(image, now()));
  }

  private GroupShard newShard() {
    return new GroupShard(GroupSettings.DEFAULTS.withInitialDelayMs(0), new NodeId(1), memory);
  }

  private Moment now() {
    return new Moment(nowMs, 1_700_000_000_000L + nowMs);
  }

  /** Replays the encoded log into a new shard with this limit. */
  void failOver(long limitBytes) {
    memory = new MemoryAllowance(limitBytes);
    shard = newShard();
    for (GroupRecord each : log) {
      shard.apply(RecordCodec.decode(RecordCodec.key(each), RecordCodec.value(each)).orElseThrow());
    }
    take(shard.resume(image, now()));
  }

  private void take(Decision<GroupRecord, GroupAnswer, Void> decision) {
    log.addAll(decision.records());
    decision.replies().forEach(reply -> answers.put(reply.ticket(), reply.answer()));
  }

  @SuppressWarnings("unchecked")
  <A extends GroupAnswer> A ask(GroupCommand<A> command) {
    long ticket = tickets++;
    take(shard.decide(ticket, command, now()));
    assertThat(answers).containsKey(ticket);
    return (A) Optional.ofNullable(answers.remove(ticket)).orElseThrow();
  }

  void pass(long ms) {
    for (long end = nowMs + ms; nowMs < end; ) {
      nowMs += 50;
      take(shard.tick(now()));
    }
  }

  void createTopics(int partitions, List<String> names) {
    var records = new ArrayList<MetadataRecord>();
    for (String name : names) {
      var id = new TopicId(new UUID(image.endOffset() + 1, records.size()));
      records.add(new MetadataRecord.TopicCreated(id, name, false));
      for (int i = 0; i < partitions; i++) {
        records.add(
            new MetadataRecord.PartitionCreated(new PartitionId(id, i), List.of(new NodeId(1))));
      }
    }
    change(records);
  }

  void change(List<MetadataRecord> records) {
    image = image.apply(records, image.endOffset() + records.size());
    take(shard.onImage(image, now()));
  }

  private static List<GroupCommand.OffsetToCommit> offsets(int partitions, String metadata) {
    return IntStream.range(0, partitions)
        .mapToObj(i ->
            new GroupCommand.OffsetToCommit(new OffsetKey("t", TopicId.ZERO, i), 7, 0, metadata))
        .toList();
  }

  WireError commit(String group, int partitions, String metadata) {
    return ask(new GroupCommand.CommitOffsets(
            group, MemberRef.dynamic(""), -1, -1, true, offsets(partitions, metadata)))
        .errors()
        .getFirst();
  }

  WireError commitInTransaction(String group, long producerId, int partitions) {
    var producer = new ProducerRef(producerId, (short) 0);
    return ask(new GroupCommand.CommitInTransaction(
            group, producer, MemberRef.dynamic(""), -1, true, offsets(partitions, "")))
        .errors()
        .getFirst();
  }

  void endTransaction(long producerId, boolean commit) {
    shard.endTransaction(producerId, commit);
  }

  GroupAnswer.Joined join(String group, String memberId, boolean idFirst, int metadataBytes) {
    return ask(
        new GroupCommand.Join(
            group,
            MemberRef.dynamic(memberId),
            "id" + tickets,
            "client",
            "/host",
            10_000,
            10_000,
            "consumer",
            List.of(new Protocol("range", Blob.of(new byte[metadataBytes]))),
            idFirst,
            true));
  }

  WireError sync(String group, GroupAnswer.Joined leader, int assignmentBytes) {
    return ask(new GroupCommand.Sync(
            group,
            MemberRef.dynamic(leader.memberId()),
            leader.generation(),
            Optional.empty(),
            Optional.empty(),
            Map.of(leader.memberId(), Blob.of(new byte[assignmentBytes]))))
        .error();
  }

  /** A heartbeat of the new protocol with all fields. */
  HeartbeatResponse heartbeat(
      String group,
      String member,
      int epoch,
      Set<String> topics,
      String regex,
      TopicRights rights) {
    var request =
        new HeartbeatRequest(
            group,
            member,
            epoch,
            "fresh" + tickets,
            true,
            Optional.empty(),
            Optional.empty(),
            "client",
            "/host",
            60_000,
            Optional.of(topics),
            Optional.of(regex),
            Optional.empty(),
            Optional.of(PartitionSet.NONE),
            rights);
    return ask(new GroupCommand.ConsumerHeartbeat(request)).answer();
  }

  /** The number of partitions in the member's last target assignment. */
  int targetOf(String member) {
    int partitions = 0;
    for (GroupRecord record : log) {
      if (record instanceof GroupRecord.OfConsumer(ConsumerRecord.TargetStored target)
          && target.memberId().equals(member)) {
        partitions = target.partitions().size();
      }
    }
    return partitions;
  }
}
