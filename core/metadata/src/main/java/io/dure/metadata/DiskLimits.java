package io.dure.metadata;

import io.dure.base.DiskReserve;
import io.dure.base.NodeId;
import io.dure.config.BalanceKeys;
import io.dure.model.DiskReport;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;

/**
 * How full the disks of the live brokers may become. A broker without a report has no limit: its
 * file system has no size.
 *
 * <ul>
 *   <li>A copy counts with what its learner has not yet reported. The learner delays that report by
 *       two heartbeats, so the free space is more recent and the sum errs on the safe side.
 *   <li>A copy starts only when its size is reported, because a new controller would take it for 0.
 *   <li>Copies start up to one level and are canceled at a higher one, so that a copy does not
 *       cancel itself.
 *   <li>A follower of a mirrored or restored topic drops records halfway between 88 % and the
 *       reserve, because its leaders learn of the disk up to 200 ms late. If all brokers share a
 *       file system, twice the reserve takes the place of these 88 %, because a broker does not see
 *       the cached or pending appends of the others.
 *   <li>Shedding aims at a size of the replicas, which only rises while it lasts. Files are freed
 *       late, so following the free space would shed too much.
 *   <li>A broker above 60 % takes only its share of a topic. The count rule would give a small disk
 *       all empty partitions, which then grow.
 * </ul>
 *
 * @param isShared whether all brokers have one file system, so that no placement is better than
 *     another. Only the reserve limits it
 * @param percent see {@link BalanceKeys#DISK_LIMIT}
 */
public record DiskLimits(Map<NodeId, DiskReport> reports, boolean isShared, int percent) {
  public static final DiskLimits NONE = new DiskLimits(Map.of(), false, 100);

  private static final int SMALL_REPAIR_DIVISOR = 32;

  /** The levels of a disk, with their default percentages. */
  public enum Mark {
    /** Above it, a broker takes no more than its share of a topic: 60 %. */
    CROWDED,
    /** The limit for new partitions and for balancing: 80 %. */
    BALANCE,
    /** The limit for missing replicas: 85 %. */
    REPAIR,
    /** Above it, a broker sheds replicas, and automatic copies to it end: 88 %. */
    OVERFULL,
    /** The limit for an operator's moves, just before the reserve. */
    MANUAL,
    /** Above it, all copies end. */
    CRITICAL
  }

  public static DiskLimits of(ClusterImage image, Function<NodeId, Optional<DiskReport>> reportOf) {
    Map<NodeId, DiskReport> reports = new TreeMap<>();
    Set<Optional<Long>> volumes = new HashSet<>();
    for (BrokerImage broker : image.brokers()) {
      if (broker.live() && !broker.controllerOnly()) {
        Optional<DiskReport> report = reportOf.apply(broker.node());
        report.ifPresent(it -> reports.put(broker.node(), it));
        volumes.add(report.map(DiskReport::volume));
      }
    }
    return new DiskLimits(
        reports,
        volumes.size() == 1 && !reports.isEmpty(),
        BalanceKeys.DISK_LIMIT.get(image.configs().ofAllBrokers()));
  }

  public Optional<DiskReport> report(NodeId node) {
    return Optional.ofNullable(reports.get(node));
  }

  /** Returns whether the choice of a broker can decide whether a replica fits. */
  public boolean hasSeparateDisks() {
    return !isShared && !reports.isEmpty();
  }

  /** Returns the bytes that may be added before a disk passes a mark; negative if it has. */
  public long room(NodeId node, Mark mark) {
    DiskReport disk = reports.get(node);
    if (disk == null) {
      return Long.MAX_VALUE;
    }
    long margin = DiskReserve.copyMargin(disk.reserveBytes(), disk.totalBytes());
    // A copy that was admitted up to a limit must not be ended at the same level.
    boolean endsCopies = mark == Mark.OVERFULL || mark == Mark.CRITICAL;
    long beforeReserve =
        disk.freeBytes() - disk.reserveBytes() - (endsCopies ? margin / 4 * 3 : margin);
    if (isShared && mark == Mark.REPAIR) {
      // A lost broker keeps its files, so only small repairs may take the last space of producers.
      return Math.min(
          beforeReserve,
          Math.max(beforeReserve - disk.reserveBytes(), beforeReserve / SMALL_REPAIR_DIVISOR));
    }
    return isShared
        ? beforeReserve
        : Math.min(
            beforeReserve, (long) (disk.totalBytes() * percentOf(mark) / 100) - disk.usedBytes());
  }

  /**
   * Returns the bytes that the leaders of mirrors and restores may add to a disk. If all brokers
   * share it, {@link Mark#OVERFULL} is just before the reserve, and each broker sees the appends of
   * the others late. The leaders then leave a second reserve for those appends.
   */
  public long roomForCopiedRecords(NodeId node) {
    long room = room(node, Mark.OVERFULL);
    DiskReport disk = reports.get(node);
    return disk != null && isShared && reports.size() > 1
        ? room - DiskReserve.capped(disk.reserveBytes(), disk.totalBytes())
        : room;
  }

  private double percentOf(Mark mark) {
    return switch (mark) {
      case CROWDED -> percent * 0.75;
      case BALANCE -> percent;
      case REPAIR -> percent + (100 - percent) * 0.25;
      case OVERFULL -> percent + (100 - percent) * 0.4;
      case MANUAL, CRITICAL -> 100;
    };
  }

  public boolean isAbove(NodeId node, Mark mark) {
    return room(node, mark) < 0;
  }

  /** Returns the brokers on a broker's file system, including that broker. */
  public List<NodeId> sharers(NodeId node) {
    DiskReport own = reports.get(node);
    return own == null
        ? List.of(node)
        : reports.entrySet().stream()
            .filter(it -> it.getValue().volume() == own.volume())
            .map(Map.Entry::getKey)
            .toList();
  }

  /** Returns the sum of the bytes of a broker's {@link #sharers}. */
  public long onVolumeOf(NodeId node, Map<NodeId, Long> bytes) {
    return bytes.isEmpty()
        ? 0
        : sharers(node).stream().mapToLong(it -> bytes.getOrDefault(it, 0L)).sum();
  }
}
