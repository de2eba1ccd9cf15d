package io.dure.broker.fetch;

import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.broker.request.Cluster;
import io.dure.broker.request.RequestContext;
import io.dure.runtime.loop.Loop;
import io.dure.runtime.loop.ReadLane;
import io.dure.runtime.partition.api.Partitions;
import io.dure.runtime.partition.api.Partitions.Isolation;
import io.dure.runtime.partition.api.Partitions.ReadOutcome;
import io.dure.runtime.partition.api.Partitions.ReadRequest;
import io.dure.runtime.partition.api.Partitions.Watch;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;

/**
 * A fetch request in flight. Confined to the connection's event loop.
 *
 * <p>The partitions are read in request order, and concurrently as far as their limits fit into the
 * rest of the response. The others only report their offsets until there is room, so a fetch reads
 * about what it returns. If that yields fewer bytes than the consumer's minimum, the fetch watches
 * each partition for new records and rereads the partitions that changed, until there are enough
 * bytes, the deadline passes, or the client sends another request.
 *
 * <p>Cold partitions, whose records need a load, are passed over at first. If there are any, they
 * are then read in order, up to the consumer's {@linkplain Partitions#readShares share} of the
 * memory for loads. The response starts the loads of the next fetch.
 *
 * <pre>
 *   reading ── all read, enough or expired ─▶ done
 *      ▲ └──── all read, not enough ─▶ watching ── expired ─▶ done
 *      └──────────── records committed ────┘
 * </pre>
 */
public final class PendingFetch {
  /**
   * The delay in milliseconds before returning an error that lacks the leader's address. After a
   * leader change, this gives the other brokers time to learn the new leader, so that the client's
   * next metadata request does not direct it back here.
   */
  public static final long REJECTION_PAUSE_MS = 50;

  /** Receives the partitions of the response, in request order. */
  interface Done extends BiConsumer<Map<FetchItem.Key, PartitionData>, FetchResponseBuilder> {}

  /**
   * @param deadlineMs the monotonic time at which the response is sent, with or without records
   * @param near the brokers in the consumer's rack, if it may fetch from followers
   * @param acceptsEmptyBatch whether the consumer may receive an empty batch without records
   */
  record Limits(
      int minBytes,
      int maxBytes,
      long deadlineMs,
      Isolation isolation,
      Set<NodeId> near,
      boolean acceptsEmptyBatch) {}

  private static final class Slot {
    private final FetchItem item;
    private final Optional<PartitionId> partition;
    private Optional<ReadOutcome> outcome = Optional.empty();
    private boolean watched;
    private boolean hasWaited;

    /** Accessed only from the partition's event loop. */
    private Watch watch = () -> {};

    private Slot(FetchItem item, Optional<PartitionId> partition) {
      this.item = item;
      this.partition = partition;
    }
  }

  private record Read(int index, PartitionId partition, ReadRequest request) {}

  private record Awaited(int index, Slot slot, long offset) {}

  private final Cluster cluster;
  private final Partitions partitions;
  private final RequestContext context;
  private final Loop loop;
  private final Limits limits;
  private final FetchResponseBuilder builder;
  private final Done done;
  private final List<Slot> slots = new ArrayList<>();
  private final BitSet woken = new BitSet();
  private final ReadLane lane = new ReadLane();

  /** The slots that may have records which are not in their outcome. */
  private final BitSet unread = new BitSet();

  /** The limit of the response, which is lowered when loads begin. */
  private long responseBytes;

  /** Whether a read has passed over a cold partition, and no load has been allowed yet. */
  private boolean needsLoads;

  /** The consumer's share of the memory for loads; empty until they are allowed. */
  private OptionalInt loadBytes = OptionalInt.empty();

  /** The size of the records in all outcomes. */
  private long foundBytes;

  /** Whether a read has ended at the limit of the response. */
  private boolean isResponseFull;

  private Runnable cancelDeadline = () -> {};
  private int reading;
  private boolean waiting;
  private boolean rereadPosted;
  private boolean forceComplete;
  private boolean pausing;
  private boolean paused;
  private boolean finished;

  PendingFetch(
      Cluster cluster,
      Partitions partitions,
      RequestContext context,
      List<FetchItem> items,
      Limits limits,
      FetchResponseBuilder builder,
      Done done) {
    this.cluster = cluster;
    this.partitions = partitions;
    this.context = context;
    this.loop = context.loop();
    this.responseBytes = limits.maxBytes();
    this.limits = limits;
    this.builder = builder;
    this.done = done;
    items.forEach(item -> slots.add(new Slot(item, builder.partition(item.key()))));
  }

  void start() {
    for (int i = 0; i < slots.size(); i++) {
      woken.set(i, slots.get(i).partition.isPresent());
    }
    readWoken();
  }

  /** Sends the response as soon as no read is in flight, with or without records. */
  void completeNow() {
    forceComplete = true;
    if (waiting && reading == 0) {
      finish();
    }
  }

  private void readWoken() {
    BitSet changed = (BitSet) woken.clone();
    woken.clear();
    unread.or(changed);
    reading++; // reads may complete synchronously, and must not end the round early
    readFitting();
    changed.and(unread);
    start(
        changed.stream()
            .filter(index -> recordBytes(slots.get(index)) == 0)
            .mapToObj(index -> read(index, ReadRequest.OFFSETS_ONLY))
            .toList());
    onReadComplete();
  }

  /** Reads the next slots whose limits fit. The first one gets the rest if its limit does not. */
  private void readFitting() {
    int first = hasRoom() ? unread.nextSetBit(0) : -1;
    if (needsLoads) {
      needsLoads = false;
      loadBytes = OptionalInt.of(partitions.readShares().bytes());
      responseBytes = Math.min(responseBytes, foundBytes + loadBytes.getAsInt());
    }
    long left = responseBytes - foundBytes;
    List<Read> reads = new ArrayList<>();
    for (int i = first; i >= 0; i = unread.nextSetBit(i + 1)) {
      left += recordBytes(slots.get(i)); // the read replaces them
      int wanted = wantedBytes(slots.get(i));
      if (wanted > left && i != first) {
        break;
      }
      unread.clear(i);
      reads.add(read(i, Math.clamp(left, 0, wanted)));
      left -= wanted;
    }
    start(reads);
  }

  private boolean hasRoom() {
    // The last bytes of a share are not worth a load that has not been read ahead.
    long usableBytes = responseBytes - loadBytes.orElse(0) / 8;
    return foundBytes == 0 || needsLoads || (!isResponseFull && foundBytes < usableBytes);
  }

  private int wantedBytes(Slot slot) {
    return Math.max(0, Math.min(slot.item.maxBytes(), limits.maxBytes()));
  }

  private Read read(int index, int maxBytes) {
    Slot slot = slots.get(index);
    FetchItem item = slot.item;
    var request =
        new ReadRequest(
            item.offset(),
            maxBytes,
            item.leaderEpoch(),
            item.lastFetchedEpoch(),
            limits.isolation(),
            limits.near(),
            lane,
            loadBytes.isPresent());
    return new Read(index, slot.partition.orElseThrow(), request);
  }

  private void start(List<Read> reads) {
    reading += reads.size();
    partitions.forEachOnItsLoop(
        reads,
        Read::partition,
        loop,
        (it, caller) ->
            partitions.read(
                it.partition(),
                it.request(),
                caller,
                outcome -> onRead(it.index(), it.request(), outcome)));
  }

  private void onRead(int index, ReadRequest request, ReadOutcome outcome) {
    int maxBytes = request.maxBytes();
    Slot slot = slots.get(index);
    foundBytes -= recordBytes(slot);
    slot.outcome = Optional.of(outcome);
    foundBytes += recordBytes(slot);
    boolean hasMore = hasMore(slot);
    if (maxBytes == ReadRequest.OFFSETS_ONLY) {
      unread.set(index, hasMore);
    } else if (hasMore && sizeBytes(slot) == 0 && !request.mayLoad()) {
      unread.set(index);
      needsLoads = loadBytes.isEmpty();
    } else if (hasMore && maxBytes < wantedBytes(slot) && recordBytes(slot) > 0) {
      isResponseFull = true;
    }
    onReadComplete();
  }

  private void onReadComplete() {
    while (reading == 1 && !finished && hasRoom() && !unread.isEmpty()) {
      readFitting();
    }
    reading--;
    if (reading > 0 || finished) {
      return;
    }
    if (!hasRoom() || canComplete() || forceComplete || cluster.nowMs() >= limits.deadlineMs()) {
      finish();
    } else {
      await();
    }
  }

  /**
   * Returns true if the response can be sent. As in Kafka, an error on an existing partition
   * completes the fetch, but an unknown or unauthorized partition does not, because a consumer that
   * keeps requesting such a partition would otherwise spin. For the same reason, some errors are
   * delayed by {@link #REJECTION_PAUSE_MS}.
   */
  private boolean canComplete() {
    long bytes = 0;
    boolean none = true;
    for (Slot slot : slots) {
      if (slot.partition.isPresent()) {
        none = false;
        switch (slot.outcome.orElseThrow()) {
          case ReadOutcome.Found found ->
              bytes += Math.max(recordBytes(slot), isFull(found) ? slot.item.maxBytes() : 0);
          case ReadOutcome.Loading _ -> {}
          case ReadOutcome.Rejected rejected when !paused && builder.lacksRedirect(rejected) -> {}
          case ReadOutcome.PreferredReplica _, ReadOutcome.Diverged _, ReadOutcome.Rejected _ -> {
            return true;
          }
        }
      }
    }
    return none || bytes >= limits.minBytes();
  }

  /**
   * Returns the bytes that count toward the minimum. An empty batch counts as zero bytes, because
   * clients skip it and would fetch again immediately.
   */
  private static int recordBytes(Slot slot) {
    return slot.outcome.orElse(null) instanceof ReadOutcome.Found found
            && !found.slice().isEmptyBatch()
        ? found.slice().sizeBytes()
        : 0;
  }

  /**
   * Returns whether the read ended before the available records: at the size limit, at the end of a
   * segment or at empty batches. Waiting cannot enlarge it, so it counts as the partition's limit.
   */
  private boolean isFull(ReadOutcome.Found found) {
    return found.slice().sizeBytes() > 0 && found.slice().end() < visibleEnd(found);
  }

  private boolean hasMore(Slot slot) {
    return slot.outcome.orElse(null) instanceof ReadOutcome.Found found
        && found.slice().end() < visibleEnd(found);
  }

  private long visibleEnd(ReadOutcome.Found found) {
    return limits.isolation() == Isolation.READ_COMMITTED
        ? found.lastStable()
        : found.highWatermark();
  }

  private void await() {
    if (!waiting) {
      waiting = true;
      cancelDeadline = loop.scheduleTimeout(limits.deadlineMs() - cluster.nowMs(), this::finish);
    }
    if (!pausing && slots.stream().anyMatch(PendingFetch::isRejected)) {
      pausing = true;
      loop.schedule(REJECTION_PAUSE_MS, this::endPause);
    }
    List<Awaited> added = new ArrayList<>();
    for (int i = 0; i < slots.size(); i++) {
      Slot slot = slots.get(i);
      if (!slot.watched && slot.outcome.isPresent()) {
        OptionalLong offset = awaitedOffset(slot.outcome.get());
        if (offset.isPresent()) {
          slot.watched = true;
          slot.hasWaited = true;
          added.add(new Awaited(i, slot, offset.getAsLong()));
        }
      }
    }
    partitions.forEachOnItsLoop(added, it -> it.slot().partition.orElseThrow(), loop, this::watch);
  }

  /** Runs on the partition's event loop. */
  private void watch(Awaited awaited, Executor caller) {
    Slot slot = awaited.slot();
    slot.watch =
        partitions.watch(
            slot.partition.orElseThrow(),
            awaited.offset(),
            limits.isolation(),
            caller,
            () -> wake(awaited.index()));
  }

  /** Returns the offset whose arrival would enlarge a read. */
  private OptionalLong awaitedOffset(ReadOutcome outcome) {
    return switch (outcome) {
      case ReadOutcome.Found found ->
          isFull(found) ? OptionalLong.empty() : OptionalLong.of(found.slice().end());
      case ReadOutcome.Loading loading -> OptionalLong.of(loading.offset());
      case ReadOutcome.PreferredReplica _, ReadOutcome.Diverged _, ReadOutcome.Rejected _ ->
          OptionalLong.empty();
    };
  }

  private static boolean isRejected(Slot slot) {
    return slot.outcome.orElse(null) instanceof ReadOutcome.Rejected;
  }

  /** Rereads the partitions that returned an error. If an error persists, the response is sent. */
  private void endPause() {
    paused = true;
    for (int i = 0; i < slots.size(); i++) {
      if (isRejected(slots.get(i))) {
        wake(i);
      }
    }
  }

  private void wake(int index) {
    if (finished) {
      return;
    }
    slots.get(index).watched = false;
    woken.set(index);
    if (!rereadPosted) {
      // Several partitions often change in one event loop iteration, so read them together.
      rereadPosted = true;
      loop.execute(this::reread);
    }
  }

  private void reread() {
    rereadPosted = false;
    if (!finished) {
      readWoken();
    }
  }

  private void finish() {
    if (finished) {
      return;
    }
    finished = true;
    cancelDeadline.run();
    partitions.forEachOnItsLoop(
        slots.stream().filter(it -> it.hasWaited).toList(),
        it -> it.partition.orElseThrow(),
        loop,
        (it, _) -> it.watch.close());
    Map<FetchItem.Key, PartitionData> found = new LinkedHashMap<>();
    long left = limits.maxBytes();
    boolean first = true;
    Map<Slot, Long> passed = new LinkedHashMap<>();
    Map<Slot, Long> served = new LinkedHashMap<>();
    for (Slot slot : slots) {
      FetchItem.Key key = slot.item.key();
      if (slot.partition.isEmpty()) {
        found.put(key, builder.unread(key));
        continue;
      }
      int sizeBytes = limits.acceptsEmptyBatch() ? sizeBytes(slot) : recordBytes(slot);
      // The first batch is sent in full even if it exceeds all limits, so that the consumer can
      // make progress.
      boolean fits = sizeBytes > 0 && (first || sizeBytes <= left);
      if (fits) {
        first &= recordBytes(slot) == 0;
        left -= sizeBytes;
      }
      if (loadBytes.isPresent() && hasMore(slot)) {
        var read = (ReadOutcome.Found) slot.outcome.orElseThrow();
        (fits ? served : passed).put(slot, fits ? read.slice().end() : slot.item.offset());
      }
      found.put(
          key,
          slot.outcome
              .map(o -> builder.of(key, o, fits, slot.hasWaited))
              .orElseGet(() -> builder.unread(key)));
    }
    passed.putAll(served); // sessions and clients move the partitions with records to the end
    readAhead(passed);
    done.accept(found, builder);
  }

  /** Starts the loads of the next fetch, given its offsets in its order. */
  private void readAhead(Map<Slot, Long> offsets) {
    if (offsets.isEmpty()
        || !partitions.readShares().onBehind(List.of(context.clientHost(), context.clientPort()))) {
      return;
    }
    int left = Math.min(limits.maxBytes(), loadBytes.orElseThrow());
    for (var next : offsets.entrySet()) {
      int bytes = Math.min(left, wantedBytes(next.getKey()));
      if (bytes > 0) {
        partitions.readAhead(next.getKey().partition.orElseThrow(), next.getValue(), bytes, lane);
      }
      left -= bytes;
    }
  }

  private static int sizeBytes(Slot slot) {
    return slot.outcome.orElse(null) instanceof ReadOutcome.Found found
        ? found.slice().sizeBytes()
        : 0;
  }
}
