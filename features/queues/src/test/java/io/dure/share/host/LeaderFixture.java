package io.dure.share.host;

import io.dure.base.Clock;
import io.dure.base.DiskException;
import io.dure.base.DiskFile;
import io.dure.base.PartitionId;
import io.dure.broker.BrokerParts;
import io.dure.broker.FakeCluster;
import io.dure.broker.FakeLoop;
import io.dure.broker.FakePartitions;
import io.dure.broker.request.Allowance;
import io.dure.broker.request.Delegation;
import io.dure.broker.request.InternalTopics;
import io.dure.log.format.BatchBuilder;
import io.dure.log.format.BatchFormat;
import io.dure.log.format.EmptyBatch;
import io.dure.log.format.LogRecord;
import io.dure.log.producer.VerificationGuard;
import io.dure.log.segment.LogSlice;
import io.dure.memory.Budget;
import io.dure.memory.MemoryBudget;
import io.dure.memory.MemoryBudgets;
import io.dure.memory.Reservation;
import io.dure.metadata.Access;
import io.dure.metadata.ConfigResource;
import io.dure.metadata.MetadataRecord;
import io.dure.rpc.ShareKey;
import io.dure.rpc.SharePage;
import io.dure.rpc.ShareRequest;
import io.dure.rpc.ShareRequest.DescribePartitions;
import io.dure.rpc.ShareSummary;
import io.dure.runtime.loop.Loop;
import io.dure.runtime.partition.api.LeaderLog;
import io.dure.runtime.partition.api.Partitions.AppendOutcome;
import io.dure.runtime.partition.api.Partitions.Isolation;
import io.dure.runtime.partition.api.Partitions.ReadOutcome;
import io.dure.runtime.peer.RequestHandlers;
import io.dure.share.core.Acknowledgement;
import io.dure.share.core.AcquiredRange;
import io.dure.share.core.DeliveryTime;
import io.dure.share.core.ShareDefaults;
import io.dure.share.host.Deliveries.Acquisition;
import io.dure.sim.SimDisk;
import io.dure.sim.SimRng;
import io.dure.wire.WireError;
import io.dure.wire.WireRecords.Part;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.function.LongPredicate;
import java.util.zip.CRC32C;
import org.apache.kafka.common.record.internal.DefaultRecordBatch;

/** A leader of share-partitions in virtual time, with logs and a coordinator in memory. */
final class LeaderFixture implements Clock {
  static final long FETCH_WAIT_MS = 500;

  final FakeCluster cluster = new FakeCluster();
  final FakeLoop loop = cluster.loop;
  final MemoryBudget budget;
  final SharePartitions leader;

  /** The number of requests that the coordinator has received. */
  int coordinatorRequests;

  /** How many of these have loaded a share-partition. */
  int loads;

  boolean isCoordinatorFull;

  /** The number of warnings that a budget is exhausted. */
  int budgetWarnings;

  /** The members that the last write has isolated, and those that its response reports. */
  Map<String, Long> isolated = Map.of();

  List<String> isolatedElsewhere = List.of();

  /** The number of records in each batch of dead letters. */
  final List<Integer> appendedCounts = new ArrayList<>();

  private final SimDisk disk = new SimDisk(new SimRng(1));
  private final Map<PartitionId, Log> logs = new HashMap<>();
  private final Map<ShareKey, Stored> stored = new HashMap<>();
  private final RequestHandlers handlers = cluster.handlersOf(cluster.self());
  private int members;

  private final FakePartitions partitions =
      new FakePartitions() {
        @Override
        public Loop loopOf(PartitionId partition) {
          return cluster.loop;
        }

        @Override
        public Optional<LeaderLog> leaderLog(PartitionId partition) {
          return Optional.ofNullable(logs.get(partition));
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
          appendedCounts.add(BatchFormat.count(batches, batches.position()));
          caller.execute(() -> done.accept(new AppendOutcome.Committed(0, -1, 0)));
        }
      };

  private static final class Stored {
    final TreeMap<Long, SharePage> pages = new TreeMap<>();
    Optional<ShareSummary> summary = Optional.of(ShareSummary.at(0));
    Optional<Long> owner = Optional.empty();
  }

  /** A log whose first records can be remote. One batch is loaded at a time, and soon evicted. */
  final class Log implements LeaderLog {
    static final int LOAD_MS = 30;
    static final int EVICTION_MS = 10_000;

    long localStart;

    /** Loads of the selected offsets fail, or never end. */
    LongPredicate fails = _ -> false;

    LongPredicate hangs = _ -> false;

    /** The first offsets of the batches that have been requested from the store. */
    final List<Long> loads = new ArrayList<>();

    private final DiskFile file;
    private final TreeMap<Long, LogSlice> batches = new TreeMap<>();
    private final Map<Long, Long> loadedMs = new HashMap<>();

    private Log(DiskFile file) {
      this.file = file;
    }

    /** Removes all but the first records of the batch that starts at {@code from}. */
    void compact(long from, int kept) {
      long end = batches.get(from).end();
      var builder = new BatchBuilder();
      for (int i = 0; i < kept; i++) {
        builder.add(Optional.empty(), Optional.empty(), List.of(), wallMs());
      }
      ByteBuffer batch = kept == 0 ? EmptyBatch.of(from, end, 0) : builder.build().putLong(0, from);
      batch.putInt(DefaultRecordBatch.LAST_OFFSET_DELTA_OFFSET, (int) (end - from - 1));
      var crc = new CRC32C();
      crc.update(batch.duplicate().position(DefaultRecordBatch.CRC_OFFSET + Integer.BYTES));
      batch.putInt(DefaultRecordBatch.CRC_OFFSET, (int) crc.getValue());
      batches.put(from, new LogSlice(file, file.size(), batch.remaining(), from, end));
      file.write(file.size(), batch);
    }

    /** Makes all present records remote. */
    void offload() {
      localStart = highWatermark();
    }

    @Override
    public void applyRetention(long completed) {
      throw new UnsupportedOperationException();
    }

    @Override
    public long startOffset() {
      return 0;
    }

    @Override
    public long localStartOffset() {
      return localStart;
    }

    @Override
    public long visibleEnd(Isolation isolation) {
      return batches.isEmpty() ? 0 : batches.lastEntry().getValue().end();
    }

    @Override
    public ReadOutcome.InLog read(long offset, int maxBytes, Isolation isolation) {
      long end = highWatermark();
      LogSlice slice =
          offset < end ? batches.floorEntry(offset).getValue() : LogSlice.emptyAt(offset);
      return offset >= localStart || isLoaded(slice.from())
          ? new ReadOutcome.Found(slice, end, 0, end, List.of())
          : new ReadOutcome.Loading(offset, true, end, 0, end);
    }

    private boolean isLoaded(long batch) {
      if (nowMs() - loadedMs.getOrDefault(batch, -2L * EVICTION_MS) > EVICTION_MS) {
        loads.add(batch);
        loadedMs.put(batch, nowMs() + LOAD_MS);
      }
      if (nowMs() < loadedMs.get(batch) || hangs.test(batch)) {
        return false;
      } else if (fails.test(batch)) {
        loadedMs.remove(batch);
        throw new DiskException("The store is unavailable.");
      }
      return true;
    }

    @Override
    public void whenLoaded(ReadOutcome.Loading loading, Runnable wake) {
      loop.schedule(hangs.test(batches.floorKey(loading.offset())) ? 30_000 : LOAD_MS, wake);
    }
  }

  Log log(ShareKey queue) {
    return logs.get(queue.partition());
  }

  /** Makes the leader forget a share-partition, and load it from the coordinator again. */
  void reload(ShareKey key) {
    loop.advance(1_000);
    stored.get(key).owner = Optional.empty();
    problem(key, false);
    loop.advance(1);
  }

  LeaderFixture(long queueBytes) {
    var memory =
        new MemoryBudgets(256 << 20, Map.of(Budget.QUEUES, queueBytes), (_, _) -> budgetWarnings++);
    budget = memory.of(Budget.QUEUES);
    cluster.topic(InternalTopics.OFFSETS, 1);
    leader =
        new SharePartitions(
            cluster,
            partitions,
            new ShareDefaults(Map.of()),
            BrokerParts.SETTINGS,
            new Delegation(
                _ -> Optional.of(Access.ALL), (_, _) -> Allowance.UNLIMITED, (_, _) -> {}),
            memory,
            this,
            new SimRng(2));
    leader.registerWith(handlers);
    handlers.register(ShareRequest.Open.class, (it, done) -> done.accept(Optional.of(open(it))));
    handlers.register(ShareRequest.Write.class, (it, done) -> done.accept(Optional.of(write(it))));
    handlers.register(
        ShareRequest.Verify.class,
        (it, done) -> done.accept(Optional.of(verify(it.key(), it.owner()))));
  }

  @Override
  public long nowMs() {
    return loop.nowMs();
  }

  @Override
  public long wallMs() {
    return 1_700_000_000_000L + nowMs();
  }

  private ShareRequest.Stored open(ShareRequest.Open request) {
    coordinatorRequests++;
    loads++;
    Stored state = stored.computeIfAbsent(request.key(), _ -> new Stored());
    state.owner = Optional.of(request.owner());
    List<SharePage> pages =
        state.pages.values().stream()
            .map(it -> new SharePage(it.from(), it.to(), it.entries().duplicate()))
            .toList();
    return new ShareRequest.Stored((short) 0, state.summary, pages, false);
  }

  private ShareRequest.Written write(ShareRequest.Write request) {
    ShareRequest.Written result = verify(request.key(), request.owner());
    if (result.errorCode() == 0) {
      Stored state = stored.get(request.key());
      for (SharePage page : request.pages()) {
        state.pages.subMap(page.from(), page.to()).clear();
        state.pages.put(page.from(), page);
      }
      state.summary = request.summary().or(() -> state.summary);
      isolated = request.isolated();
    }
    return new ShareRequest.Written(result.errorCode(), result.isFull(), isolatedElsewhere);
  }

  private ShareRequest.Written verify(ShareKey key, long owner) {
    coordinatorRequests++;
    boolean owns = stored.get(key).owner.equals(Optional.of(owner));
    return new ShareRequest.Written(
        owns ? 0 : WireError.FENCED_STATE_EPOCH.code(), isCoordinatorFull);
  }

  void resetToStart(ShareKey key) {
    stored.put(key, new Stored());
  }

  /** Leaves the coordinator without a start offset, as for a new group. */
  void deleteOffsets(ShareKey key) {
    resetToStart(key);
    stored.get(key).summary = Optional.empty();
  }

  ShareSummary storedSummary(ShareKey key) {
    return stored.get(key).summary.orElseThrow();
  }

  /** Creates a topic with one partition and with delivery times, for a group of the same name. */
  ShareKey queue(String name, boolean keyOrder) {
    var partition = new PartitionId(cluster.topic(name, 1), 0);
    cluster.write(
        new MetadataRecord.TopicConfigured(
            partition.topic(), "share.deliver.later.enable", Optional.of("true")),
        new MetadataRecord.ConfigChanged(
            ConfigResource.group(name), "share.ordering", Optional.of(keyOrder ? "key" : "none")));
    logs.put(partition, new Log(disk.open(name)));
    partitions.lead(partition, 0);
    return new ShareKey(name, partition);
  }

  void configure(ShareKey queue, String name, String value) {
    cluster.write(
        new MetadataRecord.ConfigChanged(
            ConfigResource.group(queue.groupId()), name, Optional.of(value)));
  }

  /** Appends a batch whose records are due after the delay. */
  void append(ShareKey queue, int count, IntFunction<String> keys, long delayMs) {
    var due = Optional.of(Long.toString(wallMs() + delayMs).getBytes(StandardCharsets.UTF_8));
    var builder = new BatchBuilder();
    for (int i = 0; i < count; i++) {
      builder.add(
          Optional.of(keys.apply(i).getBytes(StandardCharsets.UTF_8)),
          Optional.empty(),
          delayMs == 0 ? List.of() : List.of(new LogRecord.Header(DeliveryTime.HEADER, due)),
          wallMs());
    }
    Log log = logs.get(queue.partition());
    long from = log.highWatermark();
    ByteBuffer batch = builder.build().putLong(0, from);
    var slice = new LogSlice(log.file, log.file.size(), batch.remaining(), from, from + count);
    log.file.write(slice.position(), batch);
    log.batches.put(from, slice);
    partitions.commit(queue.partition(), count);
  }

  /** Sends the request of another node to the leader, and waits for its response. */
  <R> R call(ShareRequest<R> request) {
    var responses = new ArrayList<R>();
    cluster
        .requests()
        .request(
            cluster.self(), request, nowMs() + 20_000, loop, it -> responses.add(it.orElseThrow()));
    while (responses.isEmpty()) {
      loop.advance(1);
    }
    return responses.getFirst();
  }

  Optional<String> problem(ShareKey key, boolean namesGroups) {
    var found = new ArrayList<DescribePartitions.Partition>();
    handlers.handle(
        new DescribePartitions(key.groupId(), List.of(key.partition()), namesGroups),
        response -> found.addAll(response.orElseThrow().partitions().values()));
    loop.turn();
    DescribePartitions.Partition partition = found.getFirst();
    return partition.loadProblem().or(() -> partition.status().flatMap(it -> it.problem()));
  }

  /** Starts a member that takes {@code workMs} for each fetch, and then accepts its records. */
  Member start(ShareKey key, int maxRecords, long workMs, long waitMs) {
    var member = new Member(key, maxRecords, workMs, waitMs);
    member.fetch();
    return member;
  }

  final class Member {
    final String id = "m" + members++;
    final ShareKey key;
    final List<Long> received = new ArrayList<>();
    long fetches;
    long receivedBytes;
    private final int maxRecords;
    private final long workMs;
    private final long waitMs;
    private Runnable cancel = () -> {};

    private Member(ShareKey key, int maxRecords, long workMs, long waitMs) {
      this.key = key;
      this.maxRecords = maxRecords;
      this.workMs = workMs;
      this.waitMs = waitMs;
    }

    /** Stops the member, which must be waiting for records. */
    void stop() {
      cancel.run();
      fetches++;
    }

    void fetch() {
      cancel.run();
      long current = ++fetches;
      Runnable again =
          () -> {
            if (fetches == current) {
              fetch();
            }
          };
      var demand =
          new Deliveries.Demand(
              id,
              maxRecords,
              true,
              500,
              0,
              1 << 20,
              true,
              new Reservation(MemoryBudget.unlimited()),
              again);
      leader.acquire(
          key,
          demand,
          loop,
          result -> {
            if (result instanceof Acquisition.Records records) {
              records.grant().awaitConfirmation(loop, isConfirmed -> work(records, isConfirmed));
            } else if (fetches == current) {
              cancel = loop.scheduleTimeout(waitMs, again);
            }
          });
    }

    private void work(Acquisition.Records records, boolean isConfirmed) {
      if (!isConfirmed) {
        fetch();
        return;
      }
      receivedBytes += records.batches().stream().mapToLong(Part::sizeBytes).sum();
      var accepted = new ArrayList<Acknowledgement>();
      for (AcquiredRange range : records.ranges()) {
        for (long offset = range.first(); offset <= range.last(); offset++) {
          received.add(offset);
        }
        accepted.add(
            new Acknowledgement(range.first(), range.last(), List.of(Acknowledgement.Type.ACCEPT)));
      }
      loop.schedule(
          workMs,
          () -> {
            leader.acknowledge(key, id, accepted, loop, _ -> {});
            fetch();
          });
    }
  }
}
