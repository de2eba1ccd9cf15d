package io.dure.sim.queue;

import io.dure.base.PartitionId;
import io.dure.share.core.Acknowledgement;
import io.dure.sim.SimNode;
import io.dure.sim.SimScheduler;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.LongStream;

/**
 * Everything that clients have requested and been told, by record.
 *
 * <p>Times are nanoseconds of virtual time. No two events have the same time, so that times also
 * give their order.
 */
public final class History {
  /** The time of an event that has not happened. */
  public static final long NEVER = Long.MAX_VALUE;

  public static final long NS_PER_MS = 1_000_000;

  /** The wall clock of a node without skew at virtual time 0. */
  public static final long WALL_ORIGIN_MS = 1_700_000_000_000L;

  public record RecordId(PartitionId partition, long offset) {
    @Override
    public String toString() {
      return "offset %d of partition %d".formatted(offset, partition.index());
    }
  }

  /** A request that has reached a node. Its outcome is unknown until the node responds. */
  public static final class Call {
    private final SimNode node;
    private final String member;
    private final long startNs;
    private long confirmedNs = NEVER;
    private boolean isRefused;

    private Call(SimNode node, String member, long startNs) {
      this.node = node;
      this.member = member;
      this.startNs = startNs;
    }

    String member() {
      return member;
    }

    public long startNs() {
      return startNs;
    }

    /** Returns the time at which the node reported success, or {@link #NEVER}. */
    public long confirmedNs() {
      return confirmedNs;
    }

    public boolean isConfirmed() {
      return confirmedNs != NEVER;
    }

    /** Returns false if the node reported that the request had no effect. */
    public boolean mayHaveEffect() {
      return !isRefused;
    }

    boolean isToSameProcess(Call other) {
      return node.equals(other.node);
    }

    @Override
    public String toString() {
      return "by %s on n%d at %s%s"
          .formatted(
              member,
              node.id().value(),
              format(startNs),
              isConfirmed() ? ", confirmed at " + format(confirmedNs) : "");
    }
  }

  /**
   * The locking of a record, which is delivered if the call is confirmed.
   *
   * @param leaderEpoch the partition's epoch according to the node
   * @param lockedNs a time shortly after the record was locked
   */
  public record Delivery(Call call, int count, int leaderEpoch, long lockedNs) {
    @Override
    public String toString() {
      return "delivery %d (%s)".formatted(count, call);
    }
  }

  /**
   * An acknowledgement of a record.
   *
   * @param count the delivery count that the worker had received
   */
  public record Ack(Call call, Acknowledgement.Type type, int count) {
    boolean isFinal() {
      return type == Acknowledgement.Type.ACCEPT || type == Acknowledgement.Type.REJECT;
    }

    @Override
    public String toString() {
      return "%s (%s)".formatted(type, call);
    }
  }

  /** The events of one record, each list in the order of the calls. */
  public record Events(List<Delivery> deliveries, List<Ack> acks, List<Call> redrives) {
    public List<Delivery> confirmedDeliveries() {
      return deliveries.stream().filter(each -> each.call().isConfirmed()).toList();
    }

    List<Ack> confirmedAcks() {
      return acks.stream().filter(each -> each.call().isConfirmed()).toList();
    }

    /** Returns true if a redrive may have taken effect between the two times. */
    public boolean mayBeRedriven(long fromNs, long toNs) {
      return redrives.stream()
          .anyMatch(
              each -> each.mayHaveEffect() && each.startNs() < toNs && each.confirmedNs() > fromNs);
    }

    /** Returns the times of the acknowledgements of this type that may have taken effect. */
    public LongStream submitted(Acknowledgement.Type type) {
      return acks.stream()
          .filter(each -> each.type() == type && each.call().mayHaveEffect())
          .mapToLong(each -> each.call().startNs());
    }

    /** Returns the times of the rejections, and of the deliveries that were the last allowed. */
    LongStream failures(int deliveryLimit) {
      return LongStream.concat(
          submitted(Acknowledgement.Type.REJECT),
          deliveries.stream()
              .filter(each -> each.count() >= deliveryLimit)
              .mapToLong(each -> each.call().startNs()));
    }
  }

  private final SimScheduler scheduler;
  private final Map<RecordId, Events> events = new LinkedHashMap<>();
  private final Map<String, List<Long>> sessionEnds = new HashMap<>();
  private final Map<PartitionId, NavigableMap<Long, Long>> deletions = new HashMap<>();
  private long lastNs;

  public History(SimScheduler scheduler) {
    this.scheduler = scheduler;
  }

  /** Returns the time of a new event. */
  public long nextNs() {
    lastNs = Math.max(lastNs + 1, scheduler.nowUs() * 1_000);
    return lastNs;
  }

  /** Formats a time as the trace does. */
  static String format(long ns) {
    return ns == NEVER ? "no time" : "%d.%03d".formatted(ns / NS_PER_MS, ns / 1_000 % 1_000);
  }

  public Call begin(SimNode node, String member) {
    return new Call(node, member, nextNs());
  }

  public void confirm(Call call) {
    call.confirmedNs = nextNs();
  }

  public void refuse(Call call) {
    call.isRefused = true;
  }

  public Events of(RecordId record) {
    return events.computeIfAbsent(
        record, _ -> new Events(new ArrayList<>(), new ArrayList<>(), new ArrayList<>()));
  }

  /** Returns the records that may have events. */
  public List<RecordId> records() {
    return List.copyOf(events.keySet());
  }

  /**
   * Continues in another cluster, which has the state of some moment between two times. A call that
   * was confirmed after the first may be without effect, and one that began after the second is.
   *
   * @param exists whether the other cluster has a record
   */
  public void rewind(long sinceNs, long untilNs, Predicate<RecordId> exists) {
    events.keySet().removeIf(exists.negate());
    for (Events each : events.values()) {
      List<Call> calls = new ArrayList<>(each.redrives());
      each.deliveries().forEach(it -> calls.add(it.call()));
      each.acks().forEach(it -> calls.add(it.call()));
      for (Call call : calls) {
        call.confirmedNs = call.confirmedNs > sinceNs ? NEVER : call.confirmedNs;
        call.isRefused |= call.startNs > untilNs;
      }
    }
  }

  void onSessionEnd(String member) {
    sessionEnds.computeIfAbsent(member, _ -> new ArrayList<>()).add(nextNs());
  }

  boolean hasSessionEnded(String member, long fromNs, long toNs) {
    return sessionEnds.getOrDefault(member, List.of()).stream()
        .anyMatch(ns -> fromNs < ns && ns < toNs);
  }

  /** Records a request to delete the records before {@code end}. */
  void onDeletion(PartitionId partition, long end) {
    NavigableMap<Long, Long> times = deletions.computeIfAbsent(partition, _ -> new TreeMap<>());
    if (times.ceilingKey(end) == null) {
      times.put(end, nextNs());
    }
  }

  /** Returns the time of the first request to delete the record, or {@link #NEVER}. */
  long deletedNs(RecordId record) {
    Map.Entry<Long, Long> first =
        deletions.getOrDefault(record.partition(), new TreeMap<>()).higherEntry(record.offset());
    return first == null ? NEVER : first.getValue();
  }
}
