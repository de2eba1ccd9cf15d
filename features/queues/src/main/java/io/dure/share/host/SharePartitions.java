package io.dure.share.host;

import io.dure.base.Clock;
import io.dure.base.PartitionId;
import io.dure.base.Rng;
import io.dure.broker.coordinator.CoordinatorCore;
import io.dure.broker.request.BrokerSettings;
import io.dure.broker.request.Cluster;
import io.dure.broker.request.Delegation;
import io.dure.memory.MemoryBudgets;
import io.dure.rpc.DeadRecords;
import io.dure.rpc.PeerRequest.Outcome;
import io.dure.rpc.ShareKey;
import io.dure.rpc.ShareRequest.AppendDeadLetters;
import io.dure.rpc.ShareRequest.ApplyRemedy;
import io.dure.rpc.ShareRequest.DescribePartitions;
import io.dure.rpc.ShareRequest.FindDead;
import io.dure.rpc.ShareRequest.FindOldest;
import io.dure.rpc.ShareRequest.ListRecords;
import io.dure.rpc.ShareRequest.Redrive;
import io.dure.rpc.ShareRequest.Resume;
import io.dure.rpc.ShareSummary;
import io.dure.runtime.loop.Async;
import io.dure.runtime.loop.Loop;
import io.dure.runtime.partition.api.Partitions;
import io.dure.runtime.partition.api.Partitions.AppendOutcome;
import io.dure.runtime.peer.RequestHandlers;
import io.dure.share.core.Acknowledgement;
import io.dure.share.core.ShareDefaults;
import io.dure.share.core.ShareError;
import io.dure.wire.WireError;
import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * The share-partitions of this node. Routes each call to the event loop that owns the partition.
 * Thread-safe.
 */
public final class SharePartitions implements Deliveries {
  private static final ShareError NO_LOCKS =
      new ShareError(
          WireError.INVALID_RECORD_STATE,
          "The records are not acquired by this member. The partition's leader may have changed.");

  private static final Outcome DONE = new Outcome(WireError.NONE.code(), Optional.empty());

  private final Cluster cluster;
  private final Partitions partitions;
  private final QueueMemory admission;
  private final Function<Loop, LoopSharePartitions> factory;
  private final Map<Loop, LoopSharePartitions> byLoop = new ConcurrentHashMap<>();

  /** The keys of {@link #byLoop}, in an order that the simulator can repeat. */
  private final List<Loop> loops = new CopyOnWriteArrayList<>();

  public SharePartitions(
      Cluster cluster,
      Partitions partitions,
      ShareDefaults defaults,
      BrokerSettings settings,
      Delegation delegation,
      MemoryBudgets memory,
      Clock clock,
      Rng rng) {
    this.cluster = cluster;
    this.partitions = partitions;
    this.admission = new QueueMemory(memory);
    this.factory =
        loop ->
            new LoopSharePartitions(
                new ShareServices(
                    cluster,
                    partitions,
                    defaults,
                    settings,
                    delegation,
                    admission,
                    new ReadAhead(),
                    clock,
                    rng,
                    loop),
                bytes -> postToAll(all -> all.reclaim(bytes)));
  }

  private void postToAll(Consumer<LoopSharePartitions> task) {
    loops.forEach(loop -> post(loop, task));
  }

  /** Must be called after each change of the cluster's metadata. */
  public void onImage() {
    postToAll(LoopSharePartitions::onImage);
  }

  private void post(PartitionId partition, Consumer<LoopSharePartitions> task) {
    post(partitions.loopOf(partition), task);
  }

  private void post(Loop loop, Consumer<LoopSharePartitions> task) {
    loop.execute(() -> task.accept(byLoop.computeIfAbsent(loop, this::create)));
  }

  private LoopSharePartitions create(Loop loop) {
    loops.add(loop);
    return factory.apply(loop);
  }

  @Override
  public void acknowledge(
      ShareKey key,
      String memberId,
      List<Acknowledgement> acknowledgements,
      Loop caller,
      Consumer<Optional<ShareError>> done) {
    Consumer<Optional<ShareError>> reply = error -> caller.execute(() -> done.accept(error));
    post(
        key.partition(),
        all -> {
          Optional<ShareError> rejection = all.rejection(key.partition());
          Optional<LoadedPartition> loaded = all.find(key).flatMap(SharePartitionHost::loaded);
          if (rejection.isEmpty() && loaded.isPresent()) {
            loaded.get().acknowledge(memberId, acknowledgements, reply);
          } else {
            reply.accept(Optional.of(rejection.orElse(NO_LOCKS)));
          }
        });
  }

  @Override
  public void acquire(ShareKey key, Demand demand, Loop caller, Consumer<Acquisition> done) {
    post(
        key.partition(),
        all -> {
          Acquisition result =
              all.rejection(key.partition())
                  .<Acquisition>map(Acquisition.Failed::new)
                  .orElseGet(() ->
                      all.getOrCreate(key)
                          .map(host -> host.acquire(demand, caller))
                          .orElseGet(() -> new Acquisition.None(false)));
          caller.execute(() -> done.accept(result));
        });
  }

  @Override
  public void release(ShareKey key, String memberId) {
    post(key.partition(), all -> all.find(key).ifPresent(host -> host.release(memberId)));
  }

  /** Registers the handlers for the requests that other nodes send to a partition's leader. */
  public void registerWith(RequestHandlers handlers) {
    handlers.register(
        DescribePartitions.class,
        (request, respond) -> describe(request, it -> respond.accept(Optional.of(it))));
    handlers.register(
        Resume.class,
        (request, respond) ->
            whenLoaded(
                request.key(),
                loaded -> {
                  loaded.proceed(); // notices deleted records
                  respond.accept(Optional.of(DONE));
                },
                error -> respond.accept(failure(error.error(), error.message()))));
    handlers.register(
        Redrive.class,
        (request, respond) ->
            whenLoaded(
                request.key(),
                loaded -> loaded.redrive(request.offsets(), it -> respond.accept(Optional.of(it))),
                error -> respond.accept(Optional.of(LoadedPartition.rejected(error)))));
    handlers.register(FindDead.class, this::findDead);
    handlers.register(AppendDeadLetters.class, this::append);
    handlers.register(
        ListRecords.class,
        (request, respond) ->
            whenLoaded(
                request.key(),
                loaded ->
                    loaded
                        .records()
                        .ifPresentOrElse(
                            it -> it.list(request).map(Optional::of).whenDone(respond),
                            () -> respond.accept(Optional.empty())),
                error -> respond.accept(Optional.of(RecordRequests.notListed(error)))));
    handlers.register(ApplyRemedy.class, this::remedy);
    handlers.register(
        FindOldest.class,
        (request, respond) ->
            findOldest(request, ms -> respond.accept(Optional.of(new FindOldest.Response(ms)))));
  }

  private void remedy(ApplyRemedy request, Consumer<Optional<Outcome>> respond) {
    Consumer<ShareError> fail = error -> respond.accept(failure(error.error(), error.message()));
    whenLoaded(
        request.key(),
        loaded ->
            loaded.remedy(
                request,
                error -> error.ifPresentOrElse(fail, () -> respond.accept(Optional.of(DONE)))),
        fail);
  }

  private void findOldest(FindOldest request, Consumer<Optional<Long>> done) {
    ShareKey key = request.key();
    Consumer<LoadedPartition> ask =
        loaded ->
            loaded
                .records()
                .map(RecordRequests::oldestWaitingMs)
                .orElse(Async.of(Optional.empty()))
                .whenDone(done);
    post(
        key.partition(),
        all -> {
          ShareSummary stored = request.summary();
          Runnable load = () -> whenLoaded(key, ask, _ -> done.accept(Optional.empty()));
          Optional<LoadedPartition> loaded = all.find(key).flatMap(SharePartitionHost::loaded);
          var inspector = new RecordInspector(all.services(), key);
          boolean isAnyDue = RecordInspector.isAnyDue(stored, all.services().now().wallMs());
          if (isAnyDue && stored.delayed() > 0) {
            load.run(); // also keeps it loaded, which costs less than loading it again
          } else if (loaded.isPresent()) {
            ask.accept(loaded.get());
          } else if (isAnyDue) {
            inspector
                .waitingMs(stored.start())
                .whenDone(age -> age.ifPresentOrElse(_ -> done.accept(age), load));
          } else {
            inspector.oldestWaitingMs(List.of(), stored.end()).whenDone(done);
          }
        });
  }

  private void findDead(FindDead request, Consumer<Optional<FindDead.Response>> respond) {
    var none = new DeadRecords(List.of(), List.of());
    Consumer<ShareError> fail =
        it ->
            respond.accept(
                Optional.of(
                    new FindDead.Response(it.error().code(), Optional.of(it.message()), none)));
    Consumer<LoadedPartition> find =
        it -> it.findDead(request, found -> respond.accept(Optional.of(found)), fail);
    // The check unloads a state that an operator has reset since it was loaded.
    whenLoaded(request.key(), it -> it.verify(_ -> whenLoaded(request.key(), find, fail)), fail);
  }

  private void whenLoaded(ShareKey key, Consumer<LoadedPartition> run, Consumer<ShareError> fail) {
    post(
        key.partition(),
        all ->
            all.rejection(key.partition())
                .ifPresentOrElse(
                    fail,
                    () ->
                        all.getOrCreate(key)
                            .ifPresentOrElse(
                                host -> host.whenLoaded(run, fail),
                                () -> fail.accept(LoadedPartition.NO_MEMORY))));
  }

  private void describe(DescribePartitions request, Consumer<DescribePartitions.Response> done) {
    Map<PartitionId, DescribePartitions.Partition> found = new LinkedHashMap<>();
    if (request.partitions().isEmpty()) {
      done.accept(new DescribePartitions.Response(found));
      return;
    }
    // The results are collected on the loop of the first partition.
    Loop collector = partitions.loopOf(request.partitions().getFirst());
    Set<PartitionId> missing = new HashSet<>(request.partitions());
    String holder = request.namesGroups() ? admission.largestHolder() : "";
    for (PartitionId partition : request.partitions()) {
      Consumer<Optional<DescribePartitions.Partition>> collect =
          result ->
              collector.execute(() -> {
                if (missing.remove(partition)) {
                  result.ifPresent(it -> found.put(partition, it));
                  if (missing.isEmpty()) {
                    done.accept(new DescribePartitions.Response(found));
                  }
                }
              });
      Loop loop = partitions.loopOf(partition);
      var key = new ShareKey(request.groupId(), partition);
      loop.runPaced(
          () -> byLoop.computeIfAbsent(loop, this::create).describe(key, holder, collect));
    }
  }

  private void append(AppendDeadLetters request, Consumer<Optional<Outcome>> respond) {
    partitions.append(
        request.partition(),
        ByteBuffer.wrap(CoordinatorCore.bytes(request.batch())),
        -1,
        cluster.nowMs() + DeadLetterWriter.APPEND_TIMEOUT_MS,
        Runnable::run,
        outcome ->
            respond.accept(
                switch (outcome) {
                  case AppendOutcome.Committed _ -> Optional.of(DONE);
                  case AppendOutcome.Rejected it -> failure(it.error(), it.reason());
                }));
  }

  private static Optional<Outcome> failure(WireError error, String message) {
    return Optional.of(new Outcome(error.code(), Optional.of(message)));
  }
}
