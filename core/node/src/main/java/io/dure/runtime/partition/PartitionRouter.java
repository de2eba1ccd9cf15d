package io.dure.runtime.partition;

import io.dure.base.JoinedEpoch;
import io.dure.base.PartitionId;
import io.dure.base.TopicId;
import io.dure.log.format.EpochHistory;
import io.dure.log.format.TxnMarker;
import io.dure.metadata.TopicOwner;
import io.dure.metadata.TopicOwner.Action;
import io.dure.model.Traffic;
import io.dure.rpc.CorruptRange;
import io.dure.runtime.durability.WriteBacklog;
import io.dure.runtime.host.LoopContext;
import io.dure.runtime.host.MetadataView;
import io.dure.runtime.loop.Loop;
import io.dure.runtime.loop.ReadLane;
import io.dure.runtime.metadata.MetadataRecovery.LogSummary;
import io.dure.runtime.partition.api.BackupLog;
import io.dure.runtime.partition.api.CopiedLogs;
import io.dure.runtime.partition.api.LeaderLog;
import io.dure.runtime.partition.api.PartitionMetrics;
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
import io.dure.runtime.partition.append.TransactionalAppends;
import io.dure.runtime.partition.read.HostedBackupLog;
import io.dure.runtime.partition.read.HostedLeaderLog;
import io.dure.runtime.partition.read.OffsetLookup;
import io.dure.runtime.partition.read.PartitionReads;
import io.dure.runtime.partition.read.TieredLog;
import io.dure.runtime.partition.repair.DamageRepairs;
import io.dure.runtime.partition.replica.CommitWatchers;
import io.dure.runtime.partition.replica.ReplicaHost;
import io.dure.runtime.team.LoopUsage;
import io.dure.runtime.team.TeamStorage;
import io.dure.wire.WireError;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Implements {@link Partitions} over the event loops of one node by routing each call to the loop
 * that owns the partition. Callable from any thread.
 */
public final class PartitionRouter implements Partitions {
  private final List<LoopReplicas> replicasByLoop;
  private final MetadataView metadata;
  private final ConcurrentHashMap<String, LeadershipListener> listeners;
  private final ReadShares readShares;

  public PartitionRouter(
      List<LoopReplicas> replicasByLoop,
      MetadataView metadata,
      ConcurrentHashMap<String, LeadershipListener> listeners) {
    this.replicasByLoop = replicasByLoop;
    this.metadata = metadata;
    this.listeners = listeners;
    LoopContext context = replicasByLoop.getFirst().context();
    this.readShares = new ReadShares(context.readMemory().capacity(), context.clock()::nowMs);
  }

  /**
   * Returns the index of the loop that owns a partition. The result depends only on the arguments.
   * A topic's partitions go to the loops in turn. Each round starts one loop further, because a
   * broker often has every n-th partition.
   */
  public static int loopOf(PartitionId partition, int loops) {
    int first = (partition.topic().hashCode() * 0x9E3779B9) >>> 7;
    return Math.floorMod(first + partition.index() + (partition.index() / loops), loops);
  }

  @Override
  public Loop loopOf(PartitionId partition) {
    return ownerOf(partition).loop();
  }

  @Override
  public Optional<LeaderLog> leaderLog(PartitionId partition) {
    return leader(partition)
        .filter(_ -> !TopicOwner.of(metadata.image(), partition.topic()).forbids(Action.READ))
        .map(HostedLeaderLog::new);
  }

  @Override
  public Optional<BackupLog> backupLog(PartitionId partition) {
    return leader(partition).map(HostedBackupLog::new);
  }

  private Optional<ReplicaHost> leader(PartitionId partition) {
    return ownerOf(partition)
        .host(partition)
        .filter(
            host -> !host.isClosed() && host.partition().leads() && host.partition().isOpened());
  }

  @Override
  public void setRemoteLogs(RemoteLogs logs) {
    replicasByLoop.forEach(it -> it.loop().execute(() -> it.services().setRemoteLogs(logs)));
  }

  /** Must be called before the loops start. */
  public void setTeamStorage(TeamStorage storage) {
    replicasByLoop.forEach(it -> it.services().setTeamStorage(storage));
  }

  @Override
  public CopiedLogs copiedLogs() {
    return new CopiedLogRouter(this::ownerOf);
  }

  private LoopReplicas ownerOf(PartitionId partition) {
    return replicasByLoop.get(loopOf(partition, replicasByLoop.size()));
  }

  /**
   * Runs {@code found} with the local replica, or {@code absent} if there is no such replica, on
   * the owning loop. Waits for a replica that is being opened.
   */
  private void onReplica(
      PartitionId partition, BiConsumer<LoopReplicas, ReplicaHost> found, Runnable absent) {
    LoopReplicas loop = ownerOf(partition);
    Runnable request =
        () -> loop.host(partition).ifPresentOrElse(host -> found.accept(loop, host), absent);
    loop.loop().run(() -> loop.whenOpen(partition, request));
  }

  /**
   * Like {@link #onReplica}, for a client request, to which the replica of a deleted topic is
   * absent. Transaction markers still reach it, so that no transaction is left open when it is
   * restored.
   */
  private void onServedReplica(
      PartitionId partition, BiConsumer<LoopReplicas, ReplicaHost> found, Runnable absent) {
    if (metadata.image().deletedTopic(partition.topic()).isPresent()) {
      absent.run();
    } else {
      onReplica(partition, found, absent);
    }
  }

  private AppendOutcome.Rejected noReplica(PartitionId partition) {
    return AppendOutcome.Rejected.noReplica(metadata.image(), partition);
  }

  /** Returns the leader according to the image. */
  private Optional<Leadership> leaderOf(PartitionId partition) {
    return noReplica(partition).where();
  }

  /** Returns the error for a partition that has no open replica on this node. */
  private WireError absent(PartitionId partition) {
    return noReplica(partition).error();
  }

  @Override
  public void append(List<Batch> batches, Executor caller) {
    var byLoop = new ByLoop<Batch>(replicasByLoop);
    int elsewhere = 0;
    for (Batch batch : batches) {
      elsewhere += byLoop.add(batch.partition(), batch).loop().equals(caller) ? 0 : 1;
    }
    Executor replies = elsewhere == 0 ? caller : Replies.all(caller, elsewhere);
    byLoop.forEach((owner, share) -> append(owner, share, caller, replies));
  }

  private void append(LoopReplicas owner, List<Batch> share, Executor caller, Executor replies) {
    if (!owner.loop().equals(caller)) {
      share.replaceAll(it -> it.withDone(outcome -> Loop.reply(replies, it.done(), outcome)));
    }
    int sizeBytes = 0;
    for (Batch batch : share) {
      sizeBytes += batch.bytes().remaining();
    }
    produced().post(owner.loop(), sizeBytes, () -> owner.writes().append(share));
  }

  @Override
  public <T> void forEachOnItsLoop(
      List<T> parts,
      Function<T, PartitionId> partitionOf,
      Executor caller,
      BiConsumer<T, Executor> call) {
    var byLoop = new ByLoop<T>(replicasByLoop);
    parts.forEach(part -> byLoop.add(partitionOf.apply(part), part));
    byLoop.forEach((owner, share) -> {
      Executor replies = Replies.perTurn(owner.loop(), caller);
      owner.loop().run(() -> share.forEach(part -> call.accept(part, replies)));
    });
  }

  /** Runs a write that is not a producer's batch on the owning loop, when it is its turn. */
  private void submitWrite(
      PartitionId partition, Consumer<TransactionalAppends> found, Runnable absent) {
    LoopReplicas loop = ownerOf(partition);
    Consumer<Optional<ReplicaHost>> write =
        replica ->
            replica
                .map(host -> new TransactionalAppends(host, loop.producerAdmission()))
                .ifPresentOrElse(found, absent);
    loop.loop().run(() -> loop.writes().submit(partition, write));
  }

  private WriteBacklog produced() {
    return replicasByLoop.getFirst().context().durability().produced();
  }

  @Override
  public boolean tryAdmitWrite(int sizeBytes) {
    return produced().tryAdmit(sizeBytes);
  }

  /** Runs {@code then}, on any loop, when the batches that this node forwards have outcomes. */
  public void afterForwarded(Runnable then) {
    var left = new AtomicInteger(replicasByLoop.size());
    Runnable countDown =
        () -> {
          if (left.decrementAndGet() == 0) {
            then.run();
          }
        };
    replicasByLoop.forEach(it -> it.loop().run(() -> it.writes().afterWaiting(countDown)));
  }

  /**
   * Sets the executor that runs a task, on any thread, once the batches without a producer ID that
   * wait in this broker's sockets have been submitted.
   */
  public void setUnreadWrites(Executor afterUnread) {
    replicasByLoop.forEach(it -> it.loop().execute(() -> it.writes().setUnreadWrites(afterUnread)));
  }

  @Override
  public void prepareTransactional(
      PartitionId partition, TxnWriter writer, Executor caller, Consumer<Preparation> done) {
    Runnable absent =
        () -> {
          AppendOutcome.Rejected why = noReplica(partition);
          Loop.reply(
              caller, done, new Preparation.Rejected(why.error(), why.reason(), why.where()));
        };
    if (metadata.image().deletedTopic(partition.topic()).isPresent()) {
      absent.run();
      return;
    }
    submitWrite(partition, it -> Loop.reply(caller, done, it.prepare(-1, writer, true)), absent);
  }

  @Override
  public void appendMarker(
      PartitionId partition,
      TxnMarker marker,
      int leaderEpoch,
      long deadlineMs,
      Executor caller,
      Consumer<AppendOutcome> done) {
    submitWrite(
        partition,
        it -> it.appendMarker(marker, leaderEpoch, deadlineMs, caller, done),
        () -> Loop.reply(caller, done, noReplica(partition)));
  }

  @Override
  public void describeProducers(
      PartitionId partition, Executor caller, Consumer<ProducersOutcome> done) {
    onServedReplica(
        partition,
        (_, host) ->
            Loop.reply(caller, done, new ProducersOutcome.Found(host.log().producerStates())),
        () -> Loop.reply(caller, done, new ProducersOutcome.Rejected(absent(partition))));
  }

  @Override
  public void listReplicas(Executor caller, Consumer<List<LocalReplica>> done) {
    gather(
        0,
        new ArrayList<>(),
        (loop, found) -> loop.hosts().forEach(host -> found.add(localReplica(loop, host))),
        caller,
        done);
  }

  @Override
  public void countFetched(PartitionId partition, long bytes) {
    ownerOf(partition).traffic().fetched(partition, bytes);
  }

  @Override
  public Map<TopicId, Traffic> traffic() {
    Map<TopicId, Traffic> sum = new HashMap<>();
    replicasByLoop.forEach(it -> it.traffic().addTo(sum));
    return sum;
  }

  /** Returns what the teams use of each loop. Only one caller may measure. */
  public void measureTeams(Executor caller, Consumer<List<LoopUsage>> done) {
    gather(0, new ArrayList<>(), (loop, all) -> all.add(loop.teamSums().measure()), caller, done);
  }

  private static LocalReplica localReplica(LoopReplicas loop, ReplicaHost host) {
    long lag = Math.max(0, host.partition().highWatermark() - host.log().endOffset());
    return new LocalReplica(
        host.id(), host.log().sizeBytes(), loop.teamLogs().hiddenBytes(host), lag);
  }

  /** Collects results from each loop in turn, starting at {@code index}. */
  private <T> void gather(
      int index,
      List<T> found,
      BiConsumer<LoopReplicas, List<T>> collect,
      Executor caller,
      Consumer<List<T>> done) {
    if (index == replicasByLoop.size()) {
      Loop.reply(caller, done, List.copyOf(found));
      return;
    }
    LoopReplicas loop = replicasByLoop.get(index);
    loop.loop()
        .execute(() -> {
          collect.accept(loop, found);
          gather(index + 1, found, collect, caller, done);
        });
  }

  @Override
  public void failures(Executor caller, Consumer<List<Failure>> done) {
    gather(0, new ArrayList<>(), this::addFailures, caller, done);
  }

  private void addFailures(LoopReplicas loop, List<Failure> found) {
    loop.failed().all().forEach(found::add);
    for (ReplicaHost host : loop.hosts()) {
      List<CorruptRange> corrupt = host.incomplete().isEmpty() ? DamageRepairs.of(host) : List.of();
      missingRecordsReason(host)
          .filter(_ -> metadata.image().deletedTopic(host.id().topic()).isEmpty())
          .ifPresent(why -> found.add(new Failure(host.id(), host.directory(), why, corrupt)));
    }
  }

  @Override
  public void giveUp(
      PartitionId partition,
      long from,
      long end,
      Executor caller,
      Consumer<Optional<String>> done) {
    onReplica(
        partition,
        (loop, host) -> Loop.reply(caller, done, loop.repairs().giveUp(host, from, end)),
        () -> Loop.reply(caller, done, Optional.of("This broker has no open replica.")));
  }

  @Override
  public void describeLog(
      PartitionId partition, Executor caller, Consumer<Optional<LogSummary>> done) {
    onReplica(
        partition,
        (loop, host) -> Loop.reply(caller, done, Optional.of(holding(host))),
        () ->
            Loop.reply(
                caller,
                done,
                ownerOf(partition).failed().find(partition).map(PartitionRouter::offlineState)));
  }

  private static LogSummary holding(ReplicaHost host) {
    EpochHistory history = host.log().history();
    return new LogSummary(
        JoinedEpoch.last(host.replica().electionEpoch()),
        history.lastEpoch(),
        host.log().startOffset(),
        history.end(),
        host.log().sizeBytes(),
        missingRecordsReason(host));
  }

  /** Returns the state of a replica whose disk has failed. */
  private static LogSummary offlineState(Failure failure) {
    return new LogSummary(
        -1, -1, -1, -1, 0, Optional.of("its disk has failed: " + failure.reason()));
  }

  private static Optional<String> missingRecordsReason(ReplicaHost host) {
    return host.incomplete()
        .map(why -> "incomplete: " + why)
        .or(() ->
            host.log().repair().damages().stream()
                .findFirst()
                .map(damage ->
                    "damaged from offset %d to %d: %s"
                        .formatted(damage.from(), damage.end(), damage.flaw())));
  }

  @Override
  public void read(
      PartitionId partition, ReadRequest request, Executor caller, Consumer<ReadOutcome> done) {
    ownerOf(partition).loop().runPaced(() -> readNow(partition, request, caller, done));
  }

  @Override
  public void readAhead(PartitionId partition, long offset, int maxBytes, ReadLane lane) {
    onServedReplica(
        partition, (_, host) -> PartitionReads.readAhead(host, offset, maxBytes, lane), () -> {});
  }

  @Override
  public ReadShares readShares() {
    return readShares;
  }

  private void readNow(
      PartitionId partition, ReadRequest request, Executor caller, Consumer<ReadOutcome> done) {
    onServedReplica(
        partition,
        (_, host) ->
            PartitionReads.read(
                host,
                request,
                outcome -> {
                  if (outcome instanceof ReadOutcome.Loading loading && !loading.isRemote()) {
                    // The replica is looked up again, because it may be closed during the load.
                    host.groupCommitLog()
                        .loads()
                        .afterLoad(() -> readNow(partition, request, caller, done));
                  } else {
                    Loop.reply(caller, done, outcome);
                  }
                }),
        () ->
            Loop.reply(
                caller,
                done,
                new ReadOutcome.Rejected(absent(partition), leaderOf(partition), -1, -1)));
  }

  @Override
  public Watch watch(
      PartitionId partition, long offset, Isolation isolation, Executor caller, Runnable wake) {
    var entry =
        new CommitWatchers.Entry(offset, isolation == Isolation.READ_COMMITTED, caller, wake);
    onServedReplica(partition, (_, host) -> watch(host, entry), entry::wake);
    return () ->
        onReplica(partition, (_, host) -> host.clients().commitWatchers().remove(entry), () -> {});
  }

  private void watch(ReplicaHost host, CommitWatchers.Entry entry) {
    if (TieredLog.of(host).isRemote(entry.offset())) {
      TieredLog.of(host).watch(entry.offset(), entry::wake);
    } else if (entry.isDue(host.partition().highWatermark(), host.lastStable())) {
      entry.wake();
    } else {
      host.clients().commitWatchers().add(entry);
    }
  }

  @Override
  public void deleteRecords(
      PartitionId partition,
      long offset,
      long deadlineMs,
      Executor caller,
      Consumer<DeleteOutcome> done) {
    onServedReplica(
        partition,
        (loop, host) -> {
          if (!host.start().canMoveTo(offset)) {
            host.groupCommitLog()
                .loads()
                .afterLoad(() -> deleteRecords(partition, offset, deadlineMs, caller, done));
          } else if (host.partition().leads()) {
            TieredLog.of(host).delete(offset, deadlineMs, caller, done);
          } else {
            Loop.reply(
                caller, done, new DeleteOutcome.Rejected(WireError.NOT_LEADER_OR_FOLLOWER, -1));
          }
        },
        () -> Loop.reply(caller, done, new DeleteOutcome.Rejected(absent(partition), -1)));
  }

  @Override
  public void locate(
      PartitionId partition,
      Locate what,
      int leaderEpoch,
      ReadLane lane,
      Executor caller,
      Consumer<LocateOutcome> done) {
    Runnable lookup =
        () ->
            onServedReplica(
                partition,
                (loop, host) ->
                    new OffsetLookup(
                            host,
                            what,
                            leaderEpoch,
                            lane,
                            outcome -> Loop.reply(caller, done, outcome))
                        .run(),
                () -> Loop.reply(caller, done, new LocateOutcome.Rejected(absent(partition))));
    ownerOf(partition).loop().runPaced(lookup);
  }

  @Override
  public void listen(String topicName, LeadershipListener listener) {
    listeners.put(topicName, listener);
    for (LoopReplicas loopReplicas : replicasByLoop) {
      loopReplicas
          .loop()
          .run(() ->
              loopReplicas.hosts().stream()
                  .filter(host -> host.partition().isOpened() && host.topicName().equals(topicName))
                  .toList()
                  .forEach(host ->
                      loopReplicas
                          .listeners()
                          .opened(
                              host,
                              host.partition().ledEpoch(),
                              loopReplicas.producerAdmission())));
    }
  }

  /** Collects the metrics of all partitions on this node, one event loop at a time. */
  public void collectMetrics(Executor caller, Consumer<PartitionMetrics> done) {
    addMetrics(0, new PartitionMetrics(), caller, done);
  }

  private void addMetrics(
      int index, PartitionMetrics sum, Executor caller, Consumer<PartitionMetrics> done) {
    if (index == replicasByLoop.size()) {
      caller.execute(() -> done.accept(sum));
      return;
    }
    LoopReplicas loopReplicas = replicasByLoop.get(index);
    loopReplicas
        .loop()
        .execute(() -> {
          loopReplicas.metrics().setTraffic(loopReplicas.traffic().total());
          loopReplicas.metrics().setReplicaCount(loopReplicas.hosts().size());
          loopReplicas.metrics().setCompaction(loopReplicas.compactor().backlog());
          sum.add(loopReplicas.metrics());
          addMetrics(index + 1, sum, caller, done);
        });
  }
}
