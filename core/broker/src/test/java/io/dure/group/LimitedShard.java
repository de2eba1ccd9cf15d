package io.dure.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.Modified;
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
import io.dure.group.consumer.TopicPermissions;
import io.dure.group.member.PartitionSet;
import io.dure.memory.MemoryBudget;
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

/**
 * A shard with a memory allowance, together with its log and helpers for the requests that consume
 * memory.
 */
class LimitedShard {
  final List<GroupRecord> log = new ArrayList<>();
  MemoryBudget memory;
  ClusterImage image = ClusterImage.EMPTY;
  private final Map<Long, GroupResponse> responses = new HashMap<>();
  private GroupShard shard;
  private long nowMs = 1_000;
  private long tickets;

  LimitedShard(long limitBytes) {
    memory = new MemoryBudget(limitBytes);
    shard = newShard();
    collect(shard.resume(image, now()));
  }

  private GroupShard newShard() {
    return new GroupShard(
        Modified.of(GroupSettings.DEFAULTS).with(GroupSettings::initialDelayMs, 0).get(),
        new NodeId(1),
        memory);
  }

  private Moment now() {
    return new Moment(nowMs, 1_700_000_000_000L + nowMs);
  }

  /** Replays the encoded log into a new shard with the given limit. */
  void failOver(long limitBytes) {
    memory = new MemoryBudget(limitBytes);
    shard = newShard();
    for (GroupRecord each : log) {
      shard.apply(RecordCodec.decode(RecordCodec.key(each), RecordCodec.value(each)).orElseThrow());
    }
    collect(shard.resume(image, now()));
  }

  private void collect(Decision<GroupRecord, GroupResponse, Void> decision) {
    log.addAll(decision.records());
    decision.replies().forEach(reply -> responses.put(reply.ticket(), reply.response()));
  }

  @SuppressWarnings("unchecked")
  <A extends GroupResponse> A call(GroupCommand<A> command) {
    long ticket = tickets++;
    collect(shard.decide(ticket, command, now()));
    assertThat(responses).containsKey(ticket);
    return (A) Optional.ofNullable(responses.remove(ticket)).orElseThrow();
  }

  void advanceTime(long ms) {
    for (long end = nowMs + ms; nowMs < end; ) {
      nowMs += 50;
      collect(shard.tick(now()));
    }
  }

  /** Advances the time with a single tick. */
  void skipTime(long ms) {
    nowMs += ms;
    collect(shard.tick(now()));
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
    collect(shard.onImage(image, now()));
  }

  private static List<GroupCommand.OffsetToCommit> offsets(int partitions, String metadata) {
    return IntStream.range(0, partitions)
        .mapToObj(i ->
            new GroupCommand.OffsetToCommit(new OffsetKey("t", TopicId.ZERO, i), 7, 0, metadata))
        .toList();
  }

  WireError commit(String group, int partitions, String metadata) {
    return call(new GroupCommand.CommitOffsets(
            group, MemberRef.dynamic(""), -1, -1, true, offsets(partitions, metadata)))
        .errors()
        .getFirst();
  }

  WireError commitInTransaction(String group, long producerId, int partitions) {
    var producer = new ProducerRef(producerId, (short) 0);
    return call(new GroupCommand.CommitInTransaction(
            group, producer, MemberRef.dynamic(""), -1, true, offsets(partitions, "")))
        .errors()
        .getFirst();
  }

  void endTransaction(long producerId, boolean commit) {
    shard.endTransaction(producerId, commit);
  }

  GroupResponse.Joined join(String group, String memberId, boolean idFirst, int metadataBytes) {
    return call(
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

  WireError sync(String group, GroupResponse.Joined leader, int assignmentBytes) {
    return call(new GroupCommand.Sync(
            group,
            MemberRef.dynamic(leader.memberId()),
            leader.generation(),
            Optional.empty(),
            Optional.empty(),
            Map.of(leader.memberId(), Blob.of(new byte[assignmentBytes]))))
        .error();
  }

  /** Sends a consumer protocol heartbeat with all fields set. */
  HeartbeatResponse heartbeat(
      String group,
      String member,
      int epoch,
      Set<String> topics,
      String regex,
      TopicPermissions permissions) {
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
            Optional.of(PartitionSet.none()),
            permissions);
    return call(new GroupCommand.ConsumerHeartbeat(request)).response();
  }

  /** Returns the number of partitions in the member's latest target assignment. */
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
