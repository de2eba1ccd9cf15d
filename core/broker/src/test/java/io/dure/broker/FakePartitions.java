package io.dure.broker;

import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.base.TopicId;
import io.dure.log.format.LogPosition;
import io.dure.log.format.TxnMarker;
import io.dure.log.producer.ProducerState;
import io.dure.log.producer.VerificationGuard;
import io.dure.log.segment.AbortedTxn;
import io.dure.log.segment.LogSlice;
import io.dure.model.Traffic;
import io.dure.runtime.loop.Loop;
import io.dure.runtime.loop.ReadLane;
import io.dure.runtime.metadata.MetadataRecovery.LogSummary;
import io.dure.runtime.partition.api.BackupLog;
import io.dure.runtime.partition.api.CopiedLogs;
import io.dure.runtime.partition.api.LeaderLog;
import io.dure.runtime.partition.api.Partitions;
import io.dure.runtime.partition.api.Partitions.AppendOutcome;
import io.dure.runtime.partition.api.Partitions.Batch;
import io.dure.runtime.partition.api.Partitions.DeleteOutcome;
import io.dure.runtime.partition.api.Partitions.Failure;
import io.dure.runtime.partition.api.Partitions.Isolation;
import io.dure.runtime.partition.api.Partitions.Leadership;
import io.dure.runtime.partition.api.Partitions.LeadershipListener;
import io.dure.runtime.partition.api.Partitions.LocalReplica;
import io.dure.runtime.partition.api.Partitions.Locate;
import io.dure.runtime.partition.api.Partitions.LocateOutcome;
import io.dure.runtime.partition.api.Partitions.Preparation;
import io.dure.runtime.partition.api.Partitions.ProducersOutcome;
import io.dure.runtime.partition.api.Partitions.ReadOutcome;
import io.dure.runtime.partition.api.Partitions.ReadRequest;
import io.dure.runtime.partition.api.Partitions.TxnWriter;
import io.dure.runtime.partition.api.Partitions.Watch;
import io.dure.runtime.partition.api.ReadShares;
import io.dure.runtime.partition.api.RemoteLogs;
import io.dure.wire.WireError;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/**
 * Fake partitions. Node 1 leads the partitions that the test adds, each of which consists of
 * 10-byte batches with one record each. Requests for any other partition are rejected with node 2
 * as the leader. Responses are delivered on the caller's event loop.
 */
public class FakePartitions implements Partitions {
  private final Map<TopicId, Traffic> traffic = new HashMap<>();
  static final int BATCH_BYTES = 10;

  final Map<PartitionId, Long> ends = new HashMap<>();
  final List<PartitionId> reads = new ArrayList<>();

  /** The partitions whose records need a load. */
  final Set<PartitionId> cold = new HashSet<>();

  /** One consumer may load eight batches. */
  final ReadShares readShares = new ReadShares(4 * 8 * BATCH_BYTES, () -> 0);

  final List<Map.Entry<PartitionId, Long>> readsAhead = new ArrayList<>();
  final List<PartitionId> appended = new ArrayList<>();
  final List<PartitionId> deletions = new ArrayList<>();
  final List<PartitionId> givenUp = new ArrayList<>();
  final List<Locate> located = new ArrayList<>();
  final List<TxnMarker> markers = new ArrayList<>();
  final List<VerificationGuard> guards = new ArrayList<>();
  final Set<Long> inTransaction = new HashSet<>();

  /**
   * The number of further attempts that will find the previous transaction's marker still pending,
   * by partition.
   */
  final Map<PartitionId, Integer> pendingMarkerAttempts = new HashMap<>();

  /** The last stable offset, by partition. It defaults to the log end offset. */
  final Map<PartitionId, Long> stable = new HashMap<>();

  List<AbortedTxn> aborted = List.of();
  List<ProducerState> producers = List.of();
  int openWatches;
  long readBytes;

  /** The size of each batch that is read, in bytes. */
  int batchBytes = BATCH_BYTES;

  public Optional<WireError> failing = Optional.empty();

  /** The follower to which consumers in the same rack are redirected. */
  Optional<NodeId> preferredReplica = Optional.empty();

  private final List<Failure> failures = new ArrayList<>();
  private final FakeFile file = new FakeFile();
  private final List<FakeWatch> watches = new ArrayList<>();

  private record FakeWatch(
      PartitionId partition, long offset, Isolation isolation, Executor caller, Runnable wake) {}

  /** The event loop of all partitions. */
  FakeLoop loop = new FakeLoop();

  @Override
  public Loop loopOf(PartitionId partition) {
    return loop;
  }

  @Override
  public Optional<BackupLog> backupLog(PartitionId partition) {
    return Optional.empty();
  }

  @Override
  public boolean tryAdmitWrite(int sizeBytes) {
    return true;
  }

  @Override
  public void setRemoteLogs(RemoteLogs logs) {}

  @Override
  public CopiedLogs copiedLogs() {
    throw new UnsupportedOperationException("the fake has no mirrored partitions");
  }

  @Override
  public Optional<LeaderLog> leaderLog(PartitionId partition) {
    return Optional.empty();
  }

  public void lead(PartitionId partition, long records) {
    ends.put(partition, records);
  }

  public void commit(PartitionId partition, long records) {
    ends.merge(partition, records, Long::sum);
    wakeDue(partition);
  }

  /** Transfers the leadership to broker 2, which wakes the waiting fetches. */
  void resign(PartitionId partition) {
    ends.remove(partition);
    List<FakeWatch> due = watches.stream().filter(w -> w.partition.equals(partition)).toList();
    watches.removeAll(due);
    due.forEach(w -> w.caller.execute(w.wake));
  }

  /** Completes transactions by setting the last stable offset to {@code end}. */
  public void stabilize(PartitionId partition, long end) {
    stable.put(partition, end);
    wakeDue(partition);
  }

  private long visibleEndOffset(PartitionId partition, Isolation isolation) {
    long end = ends.getOrDefault(partition, 0L);
    return isolation == Isolation.READ_COMMITTED ? stable.getOrDefault(partition, end) : end;
  }

  private void wakeDue(PartitionId partition) {
    List<FakeWatch> due =
        watches.stream()
            .filter(w ->
                w.partition.equals(partition)
                    && visibleEndOffset(partition, w.isolation) > w.offset)
            .toList();
    watches.removeAll(due);
    due.forEach(w -> w.caller.execute(w.wake));
  }

  private Optional<Leadership> otherLeader() {
    return Optional.of(new Leadership(new NodeId(2), 5));
  }

  @Override
  public void append(List<Batch> batches, Executor caller) {
    for (Batch it : batches) {
      append(
          it.partition(),
          it.bytes(),
          it.leaderEpoch(),
          it.guard(),
          it.deadlineMs(),
          caller,
          it.done());
    }
  }

  @Override
  public void append(
      PartitionId partition,
      ByteBuffer batches,
      int leaderEpoch,
      VerificationGuard guard,
      long deadlineMs,
      Executor caller,
      Consumer<AppendOutcome> done) {
    if (!ends.containsKey(partition)) {
      caller.execute(() ->
          done.accept(
              new AppendOutcome.Rejected(
                  WireError.NOT_LEADER_OR_FOLLOWER, "led elsewhere", otherLeader())));
    } else if (failing.isPresent()) {
      WireError error = failing.get();
      caller.execute(() -> done.accept(new AppendOutcome.Rejected(error, "", Optional.empty())));
    } else {
      appended.add(partition);
      guards.add(guard);
      long base = ends.get(partition);
      commit(partition, 1);
      caller.execute(() -> done.accept(new AppendOutcome.Committed(base, -1, 0)));
    }
  }

  @Override
  public void read(
      PartitionId partition, ReadRequest request, Executor caller, Consumer<ReadOutcome> done) {
    reads.add(partition);
    caller.execute(() -> done.accept(found(partition, request)));
  }

  @Override
  public void readAhead(PartitionId partition, long offset, int maxBytes, ReadLane lane) {
    readsAhead.add(Map.entry(partition, offset));
  }

  @Override
  public ReadShares readShares() {
    return readShares;
  }

  private ReadOutcome found(PartitionId partition, ReadRequest request) {
    Long end = ends.get(partition);
    if (end == null) {
      return new ReadOutcome.Rejected(WireError.NOT_LEADER_OR_FOLLOWER, otherLeader(), -1, -1);
    }
    if (failing.isPresent()) {
      return new ReadOutcome.Rejected(failing.get(), Optional.empty(), 0, end);
    }
    if (preferredReplica.filter(request.near()::contains).isPresent()) {
      return new ReadOutcome.PreferredReplica(preferredReplica.get(), end, 0, end);
    }
    if (request.lastFetchedEpoch() > 5) {
      return new ReadOutcome.Diverged(new LogPosition(5, 1), end, 0, end);
    }
    if (request.offset() < 0 || request.offset() > end) {
      return new ReadOutcome.Rejected(WireError.OFFSET_OUT_OF_RANGE, Optional.empty(), 0, end);
    }
    long visible = Math.max(request.offset(), visibleEndOffset(partition, request.isolation()));
    long batches =
        request.maxBytes() == ReadRequest.OFFSETS_ONLY
                || (cold.contains(partition) && !request.mayLoad())
            ? 0
            : Math.min(visible - request.offset(), Math.max(1, request.maxBytes() / batchBytes));
    int bytes = (int) (batches * batchBytes);
    readBytes += bytes;
    var slice = new LogSlice(file, 0, bytes, request.offset(), request.offset() + batches);
    boolean committed = request.isolation() == Isolation.READ_COMMITTED;
    return new ReadOutcome.Found(
        slice,
        end,
        0,
        visibleEndOffset(partition, Isolation.READ_COMMITTED),
        committed ? aborted : List.of());
  }

  @Override
  public Watch watch(
      PartitionId partition, long offset, Isolation isolation, Executor caller, Runnable wake) {
    var watch = new FakeWatch(partition, offset, isolation, caller, wake);
    openWatches++;
    if (visibleEndOffset(partition, isolation) > offset) {
      caller.execute(wake);
    } else {
      watches.add(watch);
    }
    return () -> {
      watches.remove(watch);
      openWatches--;
    };
  }

  @Override
  public void deleteRecords(
      PartitionId partition,
      long offset,
      long deadlineMs,
      Executor caller,
      Consumer<DeleteOutcome> done) {
    long end = ends.getOrDefault(partition, -1L);
    long to = offset == -1 ? end : offset;
    deletions.add(partition);
    caller.execute(() ->
        done.accept(
            end < 0
                ? new DeleteOutcome.Rejected(WireError.NOT_LEADER_OR_FOLLOWER, -1)
                : to > end
                    ? new DeleteOutcome.Rejected(WireError.OFFSET_OUT_OF_RANGE, 0)
                    : new DeleteOutcome.Deleted(to)));
  }

  @Override
  public void locate(
      PartitionId partition,
      Locate what,
      int leaderEpoch,
      ReadLane lane,
      Executor caller,
      Consumer<LocateOutcome> done) {
    located.add(what);
    Long end = ends.get(partition);
    if (end == null || failing.isPresent()) {
      WireError error = failing.orElse(WireError.NOT_LEADER_OR_FOLLOWER);
      caller.execute(() -> done.accept(new LocateOutcome.Rejected(error)));
      return;
    }
    LocateOutcome found =
        switch (what) {
          case Locate.Uploaded _ -> new LocateOutcome.Found(-1, -1, -1);
          case Locate.Earliest _, Locate.EarliestLocal _ -> new LocateOutcome.Found(0, -1, 0);
          case Locate.Latest(Isolation isolation) ->
              new LocateOutcome.Found(visibleEndOffset(partition, isolation), -1, 5);
          case Locate.MaxTimestamp _ -> new LocateOutcome.Found(end - 1, 1_000 + end - 1, 5);
          case Locate.AtTime(long at, Isolation _) ->
              at < 1_000 + end
                  ? new LocateOutcome.Found(Math.max(0, at - 1_000), Math.max(1_000, at), 5)
                  : new LocateOutcome.Found(-1, -1, -1);
          case Locate.EndOfEpoch(int epoch) ->
              epoch < 0
                  ? new LocateOutcome.Found(-1, -1, -1)
                  : new LocateOutcome.Found(end, -1, Math.min(epoch, 5));
        };
    caller.execute(() -> done.accept(found));
  }

  @Override
  public void prepareTransactional(
      PartitionId partition, TxnWriter writer, Executor caller, Consumer<Preparation> done) {
    Preparation preparation =
        !ends.containsKey(partition)
            ? new Preparation.Rejected(
                WireError.NOT_LEADER_OR_FOLLOWER, "led elsewhere", otherLeader())
            : pendingMarkerAttempts.getOrDefault(partition, 0) > 0
                ? rejectForPendingMarker(partition)
                : inTransaction.contains(writer.producerId())
                    ? new Preparation.Open()
                    : new Preparation.NeedsVerification(
                        new VerificationGuard(5, ends.get(partition)));
    caller.execute(() -> done.accept(preparation));
  }

  private Preparation rejectForPendingMarker(PartitionId partition) {
    pendingMarkerAttempts.merge(partition, -1, Integer::sum);
    return new Preparation.Rejected(WireError.CONCURRENT_TRANSACTIONS, "", Optional.empty());
  }

  @Override
  public void appendMarker(
      PartitionId partition,
      TxnMarker marker,
      int leaderEpoch,
      long deadlineMs,
      Executor caller,
      Consumer<AppendOutcome> done) {
    markers.add(marker);
    if (leaderEpoch >= 0 && leaderEpoch != 5) {
      caller.execute(() ->
          done.accept(
              new AppendOutcome.Rejected(WireError.FENCED_LEADER_EPOCH, "", Optional.empty())));
      return;
    }
    append(partition, ByteBuffer.allocate(0), -1, deadlineMs, caller, done);
  }

  @Override
  public void describeProducers(
      PartitionId partition, Executor caller, Consumer<ProducersOutcome> done) {
    ProducersOutcome outcome =
        ends.containsKey(partition)
            ? new ProducersOutcome.Found(producers)
            : new ProducersOutcome.Rejected(WireError.NOT_LEADER_OR_FOLLOWER);
    caller.execute(() -> done.accept(outcome));
  }

  @Override
  public void failures(Executor caller, Consumer<List<Failure>> done) {
    List<Failure> now = List.copyOf(failures);
    caller.execute(() -> done.accept(now));
  }

  @Override
  public void giveUp(
      PartitionId partition,
      long from,
      long end,
      Executor caller,
      Consumer<Optional<String>> done) {
    givenUp.add(partition);
    caller.execute(() -> done.accept(Optional.empty()));
  }

  /** Reports a replica as offline after a disk failure. */
  void failed(PartitionId partition, String directory) {
    failures.add(new Failure(partition, directory, "Input/output error"));
  }

  @Override
  public void describeLog(
      PartitionId partition, Executor caller, Consumer<Optional<LogSummary>> done) {
    Optional<LogSummary> holding =
        Optional.ofNullable(ends.get(partition))
            .map(end -> new LogSummary(5, 4, 1, end, 10 * end, Optional.empty()));
    caller.execute(() -> done.accept(holding));
  }

  @Override
  public void countFetched(PartitionId partition, long bytes) {
    traffic.merge(partition.topic(), new Traffic(0, 0, bytes), Traffic::plus);
  }

  @Override
  public Map<TopicId, Traffic> traffic() {
    return traffic;
  }

  @Override
  public void listReplicas(Executor caller, Consumer<List<LocalReplica>> done) {
    List<LocalReplica> copies =
        ends.entrySet().stream()
            .map(e -> new LocalReplica(e.getKey(), 10 * e.getValue(), 0, 0))
            .toList();
    caller.execute(() -> done.accept(copies));
  }

  @Override
  public void listen(String topicName, LeadershipListener listener) {
    throw new UnsupportedOperationException("this fake does not support coordinators");
  }
}
