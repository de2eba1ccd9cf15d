package io.dure.backup.restore;

import io.dure.backup.format.ChunkReader;
import io.dure.backup.format.ChunkReader.Batches;
import io.dure.backup.format.RestorePoint;
import io.dure.backup.host.BackupServices;
import io.dure.backup.store.BackupException;
import io.dure.backup.store.Workers.Lane;
import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.base.TopicId;
import io.dure.broker.coordinator.Coordinators;
import io.dure.broker.request.InternalTopics;
import io.dure.codec.MalformedData;
import io.dure.group.GroupPositions;
import io.dure.log.format.LogRecord;
import io.dure.log.format.RecordWalk;
import io.dure.memory.Budget;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.PartitionImage;
import io.dure.metadata.backup.BackupChange.TopicCopy;
import io.dure.model.Chunk;
import io.dure.model.PartitionBackup;
import io.dure.rpc.BackupRequest.RestoreGroup;
import io.dure.rpc.MirrorRequest.CopiedOffset;
import io.dure.runtime.loop.Async;
import io.dure.runtime.loop.Async.Unit;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Function;
import java.util.stream.Gatherers;

/**
 * Restores the offsets of groups and the start offsets of queues, from one partition of the point's
 * {@code __consumer_offsets} at a time. Confined to the home event loop.
 */
public final class GroupRestore {
  private static final int OFFSETS_PER_REQUEST = 1_000;
  private static final int CONCURRENT_REQUESTS = 32;

  private final BackupServices services;
  private final UUID restore;
  private final OpenedPoint opened;
  private final List<RestorePoint.Topic> offsetTopics;
  private final Map<TopicId, TopicCopy> bySourceId = new HashMap<>();
  private final Map<String, TopicCopy> byStorageName = new HashMap<>();
  private final Set<PartitionId> complete = new HashSet<>();

  public GroupRestore(BackupServices services, UUID restore, RestorePlan plan) {
    this.services = services;
    this.restore = restore;
    this.opened = plan.opened();
    this.offsetTopics = plan.offsets();
    plan.topics().forEach(it -> bySourceId.put(it.sourceId(), it));
    for (RestorePoint.Topic topic : opened.point().topics()) {
      Optional.ofNullable(bySourceId.get(topic.id()))
          .ifPresent(it -> byStorageName.put(topic.storageName(), it));
    }
  }

  /** Can be repeated after a failure. */
  Async<Unit> run() {
    return read(requests -> Async.each(requests, CONCURRENT_REQUESTS, this::send));
  }

  /** Passes the requests for the groups of each partition to a step. */
  public Async<Unit> read(Function<List<RestoreGroup>, Async<Unit>> step) {
    Map<PartitionId, PartitionBackup> shards = new LinkedHashMap<>();
    for (RestorePoint.Topic topic : offsetTopics) {
      for (int i = 0; i < topic.partitions().size(); i++) {
        shards.put(new PartitionId(topic.id(), i), topic.partitions().get(i));
      }
    }
    shards
        .entrySet()
        .removeIf(it -> complete.contains(it.getKey()) || it.getValue().last().isEmpty());
    return Async.each(
        shards.entrySet(),
        1,
        shard ->
            replay(shard.getKey(), shard.getValue())
                .then(step)
                .accept(_ -> complete.add(shard.getKey())));
  }

  private Async<List<RestoreGroup>> replay(PartitionId id, PartitionBackup shard) {
    var positions = new GroupPositions();
    Chunk last = shard.last().orElseThrow();
    return services
        .work(Lane.READ, () -> ChunkReader.open(opened.bucket(), id, last))
        .then(reader ->
            services.withMemory(1, Async.defer(() -> replay(reader, shard.start(), positions))))
        .then(_ -> services.work(Lane.READ, () -> requests(positions)));
  }

  private Async<Unit> replay(ChunkReader reader, long offset, GroupPositions positions) {
    if (positions.heapBytes() > services.memory().of(Budget.GROUPS).limitBytes()) {
      throw BackupException.permanent(
          "The groups of the restore point do not fit into the heap. " + Budget.GROUPS.advice());
    }
    int maxBytes = services.readBytes();
    return offset == reader.last().end()
        ? Async.DONE
        : services
            .work(Lane.READ, () -> apply(reader.read(offset, maxBytes), offset, positions))
            .then(read -> replay(read.reader(), read.end(), positions));
  }

  /** Skips what the source's coordinator has skipped. */
  private static Batches apply(Batches batches, long from, GroupPositions positions) {
    RecordWalk.replay(
        batches.bytes(),
        from,
        new RecordWalk.Reader() {
          @Override
          public boolean record(LogRecord record) {
            try {
              positions.replay(record);
            } catch (MalformedData _) {
              // No coordinator has written it.
            }
            return true;
          }

          @Override
          public boolean unreadable(long first, long end) {
            return true;
          }
        });
    return batches;
  }

  private List<RestoreGroup> requests(GroupPositions positions) {
    Map<String, Map<PartitionId, CopiedOffset>> groups = new LinkedHashMap<>();
    positions.forEachOffset((group, storageName, partition, offset) -> {
      TopicCopy topic = byStorageName.get(storageName);
      if (topic != null
          && offset.matchesTopic(topic.sourceId())
          && partition < topic.partitions()) {
        var id = new PartitionId(topic.id(), partition);
        var copied = new CopiedOffset(offset.offset(), offset.metadata());
        groups.computeIfAbsent(group, _ -> new LinkedHashMap<>()).put(id, copied);
      }
    });
    List<RestoreGroup> requests = new ArrayList<>();
    groups.forEach((group, offsets) -> add(requests, group, false, offsets));
    positions
        .startOffsets(
            id -> Optional.ofNullable(bySourceId.get(id)).map(TopicCopy::partitions).orElse(0))
        .forEach((group, starts) -> {
          Map<PartitionId, CopiedOffset> offsets = new LinkedHashMap<>();
          starts.forEach((id, start) -> offsets.put(restored(id), new CopiedOffset(start, "")));
          add(requests, group, true, offsets);
        });
    return requests;
  }

  private PartitionId restored(PartitionId id) {
    return new PartitionId(Objects.requireNonNull(bySourceId.get(id.topic())).id(), id.index());
  }

  private void add(
      List<RestoreGroup> requests,
      String group,
      boolean isShare,
      Map<PartitionId, CopiedOffset> offsets) {
    for (var some :
        offsets.entrySet().stream().gather(Gatherers.windowFixed(OFFSETS_PER_REQUEST)).toList()) {
      Map<PartitionId, CopiedOffset> part = new LinkedHashMap<>();
      some.forEach(it -> part.put(it.getKey(), it.getValue()));
      requests.add(new RestoreGroup(restore, group, isShare, part));
    }
  }

  private Async<Unit> send(RestoreGroup request) {
    ClusterImage image = services.image();
    NodeId coordinator =
        Coordinators.partitionFor(image, InternalTopics.OFFSETS, request.groupId())
            .flatMap(image::partition)
            .flatMap(PartitionImage::leader)
            .orElseThrow(() -> BackupException.retriable("A group coordinator is not available."));
    return services.step(coordinator, request);
  }
}
