package io.dure.broker.fetch;

import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.broker.request.Cluster;
import io.dure.runtime.loop.Loop;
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
import java.util.Set;
import java.util.function.BiConsumer;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;

/**
 * A fetch request in flight. Confined to the connection's event loop.
 *
 * <p>Reads all partitions at once. If that yields fewer bytes than the consumer's minimum, it
 * watches every partition from the end of its records on and reads again the partitions that
 * changed, until there are enough bytes, the deadline passes, or the client sends another request.
 *
 * <pre>
 *   reading ── all read, enough or too late ─▶ done
 *      ▲ └──── all read, not enough ─▶ watching ── time is up ─▶ done
 *      └──────────── records committed ────┘
 * </pre>
 */
public final class PendingFetch {
  /**
   * Delay in milliseconds of an error without the leader's address. After a leader change, other
   * brokers know the new leader by then, so that the client, which asks one of them next, is not
   * sent back here.
   */
  public static final long REFUSAL_PAUSE_MS = 50;

  /** Receives the partitions of the response, in request order. */
  interface Done extends BiConsumer<Map<FetchItem.Key, PartitionData>, FetchResponseBuilder> {}

  /**
   * @param deadlineMs monotonic time at which the response is sent, with or without records
   * @param near brokers in the consumer's rack, if it may read from followers
   */
  record Limits(
      int minBytes, int maxBytes, long deadlineMs, Isolation isolation, Set<NodeId> near) {}

  private static final class Slot {
    private final FetchItem item;
    private final Optional<PartitionId> partition;
    private Optional<ReadOutcome> outcome = Optional.empty();
    private Optional<Watch> watch = Optional.empty();
    private boolean watched;

    private Slot(FetchItem item, Optional<PartitionId> partition) {
      this.item = item;
      this.partition = partition;
    }
  }

  private final Cluster cluster;
  private final Partitions partitions;
  private final Loop loop;
  private final Limits limits;
  private final FetchResponseBuilder answer;
  private final Done done;
  private final List<Slot> slots = new ArrayList<>();
  private final BitSet woken = new BitSet();
  private Runnable cancelDeadline = () -> {};
  private int reading;
  private boolean waiting;
  private boolean rereadPosted;
  private boolean hurried;
  private boolean pausing;
  private boolean paused;
  private boolean finished;

  PendingFetch(
      Cluster cluster,
      Partitions partitions,
      Loop loop,
      List<FetchItem> items,
      Limits limits,
      FetchResponseBuilder answer,
      Done done) {
    this.cluster = cluster;
    this.partitions = partitions;
    this.loop = loop;
    this.limits = limits;
    this.answer = answer;
    this.done = done;
    items.forEach(item -> slots.add(new Slot(item, answer.partition(item.key()))));
  }

  void start() {
    reading =
        1; // counts this method itself, as reads may complete in place and must not end the round
    // early
    slots.forEach(this::read);
    readOne();
  }

  /** Sends the response as soon as no read is in flight, with or without records. */
  void completeNow() {
    hurried = true;
    if (waiting && reading == 0) {
      finish();
    }
  }

  private void read(Slot slot) {
    if (slot.partition.isEmpty()) {
      return;
    }
    FetchItem item = slot.item;
    reading++;
    var request =
        new ReadRequest(
            item.offset(),
            Math.max(0, Math.min(item.maxBytes(), limits.maxBytes())),
            item.leaderEpoch(),
            item.lastFetchedEpoch(),
            limits.isolation(),
            limits.near());
    partitions.read(
        slot.partition.get(),
        request,
        loop,
        outcome -> {
          slot.outcome = Optional.of(outcome);
          readOne();
        });
  }

  private void readOne() {
    reading--;
    if (reading > 0 || finished) {
      return;
    }
    if (isEnough() || hurried || cluster.nowMs() >= limits.deadlineMs()) {
      finish();
    } else {
      await();
    }
  }

  /**
   * True if the response can be sent. As in Kafka, an error of an existing partition ends the wait,
   * and an unknown or forbidden partition does not: a consumer that keeps asking for one would get
   * every response at once. For the same reason some errors wait for {@link #REFUSAL_PAUSE_MS}.
   */
  private boolean isEnough() {
    long bytes = 0;
    boolean none = true;
    for (Slot slot : slots) {
      if (slot.partition.isPresent()) {
        none = false;
        switch (slot.outcome.orElseThrow()) {
          case ReadOutcome.Found _ -> bytes += recordBytes(slot);
          case ReadOutcome.Refused refused when !paused && answer.leavesReaderHere(refused) -> {}
          case ReadOutcome.Nearer _, ReadOutcome.Diverged _, ReadOutcome.Refused _ -> {
            return true;
          }
        }
      }
    }
    return none || bytes >= limits.minBytes();
  }

  /**
   * Bytes that count towards the minimum. An empty batch counts as none: clients skip it and would
   * fetch again at once.
   */
  private static int recordBytes(Slot slot) {
    return slot.outcome.orElse(null) instanceof ReadOutcome.Found found
            && !found.slice().isEmptyBatch()
        ? found.slice().sizeBytes()
        : 0;
  }

  private void await() {
    if (!waiting) {
      waiting = true;
      cancelDeadline = loop.scheduleTimeout(limits.deadlineMs() - cluster.nowMs(), this::finish);
    }
    if (!pausing && slots.stream().anyMatch(PendingFetch::isRefused)) {
      pausing = true;
      loop.schedule(REFUSAL_PAUSE_MS, this::endPause);
    }
    for (int i = 0; i < slots.size(); i++) {
      Slot slot = slots.get(i);
      if (!slot.watched && slot.outcome.orElse(null) instanceof ReadOutcome.Found found) {
        int index = i;
        slot.watched = true;
        long from = found.slice().sizeBytes() > 0 ? found.slice().end() : slot.item.offset();
        slot.watch =
            Optional.of(
                partitions.watch(
                    slot.partition.orElseThrow(),
                    from,
                    limits.isolation(),
                    loop,
                    () -> wake(index)));
      }
    }
  }

  private static boolean isRefused(Slot slot) {
    return slot.outcome.orElse(null) instanceof ReadOutcome.Refused;
  }

  /** Reads the refused partitions again; if one is still refused, the response is sent. */
  private void endPause() {
    paused = true;
    for (int i = 0; i < slots.size(); i++) {
      if (isRefused(slots.get(i))) {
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
      // Several partitions often change in one turn of the event loop; read them together.
      rereadPosted = true;
      loop.execute(this::reread);
    }
  }

  private void reread() {
    rereadPosted = false;
    if (finished) {
      return;
    }
    reading++;
    woken.stream().forEach(index -> read(slots.get(index)));
    woken.clear();
    readOne();
  }

  private void finish() {
    if (finished) {
      return;
    }
    finished = true;
    cancelDeadline.run();
    Map<FetchItem.Key, PartitionData> found = new LinkedHashMap<>();
    long left = limits.maxBytes();
    boolean first = true;
    for (Slot slot : slots) {
      slot.watch.ifPresent(Watch::close);
      FetchItem.Key key = slot.item.key();
      if (slot.partition.isEmpty()) {
        found.put(key, answer.unread(key));
        continue;
      }
      int sizeBytes = sizeBytes(slot);
      // The first batch is sent whole even if it exceeds all limits; otherwise the consumer could
      // never get past it.
      boolean fits = sizeBytes > 0 && (first || sizeBytes <= left);
      if (fits) {
        first &= recordBytes(slot) == 0;
        left -= sizeBytes;
      }
      found.put(
          key, slot.outcome.map(o -> answer.of(key, o, fits)).orElseGet(() -> answer.unread(key)));
    }
    done.accept(found, answer);
  }

  private static int sizeBytes(Slot slot) {
    return slot.outcome.orElse(null) instanceof ReadOutcome.Found found
        ? found.slice().sizeBytes()
        : 0;
  }
}
