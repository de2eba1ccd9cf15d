package io.dure.backup.restore;

import io.dure.backup.format.RestorePoint;
import io.dure.backup.host.BackupServices;
import io.dure.backup.read.Downloads;
import io.dure.backup.read.GapException;
import io.dure.backup.read.Piece;
import io.dure.backup.read.Series;
import io.dure.backup.store.BackupException;
import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.base.TopicId;
import io.dure.broker.coordinator.Coordinators;
import io.dure.broker.request.InternalTopics;
import io.dure.codec.MalformedData;
import io.dure.group.GroupPositions;
import io.dure.log.format.LogRecord;
import io.dure.log.format.RecordWalk;
import io.dure.log.segment.LogSlice;
import io.dure.memory.Budget;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.PartitionImage;
import io.dure.metadata.backup.BackupChange;
import io.dure.metadata.backup.BackupChange.TopicCopy;
import io.dure.metadata.backup.RemoteRange.Span;
import io.dure.model.RestoreGap;
import io.dure.rpc.BackupRequest.RestoreGroup;
import io.dure.rpc.MirrorRequest.CopiedOffset;
import io.dure.runtime.loop.Async;
import io.dure.runtime.loop.Async.Unit;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Function;
import java.util.stream.Gatherers;

/**
 * Restores the offsets of groups and the delivery states of queues, from one partition of the
 * point's {@code __consumer_offsets} at a time. Confined to the home event loop.
 */
public final class GroupRestore {
  private static final int OFFSETS_PER_REQUEST = 1_000;
  private static final int CONCURRENT_REQUESTS = 32;
  private static final int READ_BYTES = 256 << 10;
  private static final int MAX_NOTICES = 20;

  /** The requests for the groups of one partition, and what its queues cannot keep. */
  private record Prepared(List<RestoreGroup> requests, List<String> notices) {}

  private final BackupServices services;
  private final Downloads downloads;
  private final UUID restore;
  private final List<SourcePartition> shards;
  private final Set<String> withoutSettings;
  private final Map<TopicId, TopicCopy> bySourceId = new HashMap<>();
  private final Map<String, TopicCopy> byStorageName = new HashMap<>();
  private final Set<String> notices = new LinkedHashSet<>();
  private final Set<PartitionId> complete = new HashSet<>();
  private final Map<PartitionId, RestoreGap.Found> stops = new LinkedHashMap<>();

  public GroupRestore(
      BackupServices services, Downloads downloads, UUID restore, RestorePlan plan) {
    this.downloads = downloads;
    this.services = services;
    this.restore = restore;
    this.shards = plan.offsetPartitions();
    this.withoutSettings = plan.groupsWithoutSettings(services.image());
    plan.topics().forEach(it -> bySourceId.put(it.sourceId(), it));
    for (RestorePoint.Topic topic : plan.opened().point().topics()) {
      Optional.ofNullable(bySourceId.get(topic.id()))
          .ifPresent(it -> byStorageName.put(topic.storageName(), it));
    }
  }

  /**
   * Restores the groups of the partitions that have no unaccepted gap, and returns whether these
   * are all. Can be repeated.
   */
  Async<Boolean> run() {
    return read(requests -> Async.each(requests, CONCURRENT_REQUESTS, this::send))
        .then(isComplete -> announce().map(_ -> isComplete));
  }

  private Async<Unit> announce() {
    List<String> listed = new ArrayList<>(notices.stream().limit(MAX_NOTICES).toList());
    if (notices.size() > MAX_NOTICES) {
      listed.add("Further queues lack their settings, or deliver completed records again.");
    }
    return listed.isEmpty()
        ? Async.DONE
        : services.change(new BackupChange.AcceptGaps(restore, List.of(), listed));
  }

  /** Returns the gaps at which partitions have stopped. */
  Collection<RestoreGap.Found> gaps() {
    return stops.values();
  }

  /**
   * Passes the requests for the groups of each partition to a step. Returns false if it has omitted
   * a partition because of an unaccepted gap.
   */
  public Async<Boolean> read(Function<List<RestoreGroup>, Async<Unit>> step) {
    return Async.each(
            shards.stream().filter(it -> !complete.contains(it.id())).toList(),
            1,
            shard -> read(shard, step))
        .map(_ -> stops.isEmpty());
  }

  private Async<Unit> read(SourcePartition shard, Function<List<RestoreGroup>, Async<Unit>> step) {
    var positions = new GroupPositions();
    return replay(shard, shard.start(), positions)
        .then(_ -> downloads.run(() -> prepare(positions)))
        .then(prepared -> {
          notices.addAll(prepared.notices());
          return step.apply(prepared.requests());
        })
        .accept(_ -> {
          complete.add(shard.id());
          stops.remove(shard.id());
        })
        .recover(e -> {
          if (e instanceof UnacceptedGap gap) {
            stops.put(shard.id(), gap.found());
            return Async.DONE;
          }
          return Async.failure(e);
        });
  }

  private Async<Unit> replay(SourcePartition shard, long from, GroupPositions positions) {
    Optional<Span> span = shard.spanFrom(from);
    if (span.isEmpty()) {
      return Async.DONE;
    }
    Series series = shard.series(services, span.get()).asStored();
    long[] next = {from};
    Function<Piece, Async<?>> apply =
        piece -> {
          long offset = next[0];
          next[0] = piece.end();
          return downloads.run(() -> apply(piece, offset, positions));
        };
    return downloads
        .forEach(series, from, span.get().end(), apply)
        .recover(e ->
            e instanceof GapException gap
                ? Async.defer(() -> skip(shard, shard.found(gap, span.get()), positions))
                : Async.failure(e));
  }

  private Async<Unit> skip(SourcePartition shard, RestoreGap.Found gap, GroupPositions positions) {
    long next = UnacceptedGap.pass(gap, services.image());
    positions.abortOpenTransactions();
    return replay(shard, next, positions);
  }

  /** Blocks. */
  private Unit apply(Piece piece, long from, GroupPositions positions) {
    for (LogSlice slice : piece.slices(from, READ_BYTES)) {
      apply(slice.bytes(), from, positions);
      if (positions.heapBytes() > services.memory().of(Budget.GROUPS).limitBytes()) {
        throw BackupException.permanent(
            "The groups of the restore point do not fit into the heap. " + Budget.GROUPS.advice());
      }
    }
    return Unit.UNIT;
  }

  /** Skips what the source's coordinator has skipped. */
  private static void apply(ByteBuffer batches, long from, GroupPositions positions) {
    RecordWalk.replay(
        batches,
        from,
        new RecordWalk.Reader() {
          @Override
          public boolean record(LogRecord record) {
            try {
              if (!record.isAbridged()) {
                positions.replay(record);
              }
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
  }

  private Prepared prepare(GroupPositions positions) {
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
    groups.forEach((group, offsets) -> add(requests, group, offsets));
    List<String> losses = new ArrayList<>();
    positions
        .deliveryStates(
            id -> Optional.ofNullable(bySourceId.get(id)).map(TopicCopy::partitions).orElse(0))
        .forEach((group, states) -> {
          var queue = new QueueRestore(group);
          states.forEach((id, state) ->
              queue.add(Objects.requireNonNull(bySourceId.get(id.topic())), id.index(), state));
          requests.addAll(queue.requests(restore));
          losses.addAll(queue.notices(withoutSettings.contains(group)));
        });
    return new Prepared(requests, losses);
  }

  private void add(
      List<RestoreGroup> requests, String group, Map<PartitionId, CopiedOffset> offsets) {
    for (var some :
        offsets.entrySet().stream().gather(Gatherers.windowFixed(OFFSETS_PER_REQUEST)).toList()) {
      Map<PartitionId, CopiedOffset> part = new LinkedHashMap<>();
      some.forEach(it -> part.put(it.getKey(), it.getValue()));
      requests.add(new RestoreGroup(restore, group, false, part, Map.of()));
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
