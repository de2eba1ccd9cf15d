package io.dure.model;

import io.dure.codec.Tag;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The disks and the traffic of the brokers, and what the balancer cannot correct.
 *
 * @param brokers by ID
 * @param startsInMs the time for which planned moves still wait to see whether an imbalance lasts
 * @param remaining empty if the controller runs release 0.5.0
 */
public record BalanceOutlook(
    Map<Integer, Broker> brokers,
    List<Problem> problems,
    long startsInMs,
    @Tag(0) Optional<Remaining> remaining) {
  /**
   * What all planned moves and those in progress have yet to do.
   *
   * @param partitions a partition counts once, even if it moves twice
   * @param bytes to be copied; empty while the size of one of the partitions is not reported
   * @param timeMs an estimate; empty until progress has been observed
   */
  public record Remaining(int partitions, Optional<Long> bytes, Optional<Long> timeMs) {}

  /**
   * Values that are not reported are empty.
   *
   * @param plannedUsedBytes the used bytes of the disk after all moves, including those in progress
   * @param fullInMs the time until the disk reaches its reserve; empty if not within a week
   */
  public record Broker(
      Optional<DiskReport> disk,
      Optional<Long> plannedUsedBytes,
      Optional<Long> fullInMs,
      Optional<Rates> rates,
      Optional<Rates> plannedRates) {
    public Optional<Long> diskPercent() {
      return percentOf(disk.map(DiskReport::usedBytes));
    }

    public Optional<Long> plannedDiskPercent() {
      return percentOf(plannedUsedBytes);
    }

    private Optional<Long> percentOf(Optional<Long> bytes) {
      return disk.flatMap(it -> bytes.map(used -> Math.round(100.0 * used / it.totalBytes())));
    }
  }

  /**
   * The bytes per second of the partitions that a broker leads.
   *
   * @param sent to consumers, queues and followers
   */
  public record Rates(long received, long sent) {
    public static final Rates NONE = new Rates(0, 0);

    public Rates plus(Rates other) {
      return new Rates(received + other.received, sent + other.sent);
    }
  }

  /** The names are part of the admin API, and are also codes of the doctor. */
  public enum Kind {
    REPLICAS_WAIT_FOR_SPACE,
    BROKER_LOSS_LACKS_SPACE,
    RACK_LOSS_LACKS_SPACE,
    DISK_CANNOT_SHED,
    UNEVEN_FOR_SPACE,
    UNEVEN_FOR_RACKS,
    UNEVEN_FOR_MANUAL_ASSIGNMENTS,
    UNEVEN_FOR_HOT_PARTITION,
    UNEVEN_FOR_LEADER_COUNTS,
    UNEVEN_FOR_RECENT_MOVES,
    COPIES_PAUSED,
    BALANCE_UNKNOWN
  }

  /**
   * @param kind a {@link Kind}, or one that a later release has added
   * @param partitions some of the affected partitions, as in {@code orders-3}
   * @param replicas the number of replicas that do not fit
   * @param bytes their size
   */
  public record Problem(
      String kind,
      List<Integer> brokers,
      List<String> racks,
      List<String> partitions,
      int replicas,
      long bytes) {
    public static Problem of(Kind kind, List<Integer> brokers, List<String> partitions) {
      return new Problem(kind.name(), brokers, List.of(), partitions, 0, 0);
    }
  }

  public Optional<Problem> problem(Kind kind) {
    return problems.stream().filter(it -> it.kind.equals(kind.name())).findFirst();
  }

  /** Returns whether a problem keeps replicas or leaders from their best places now. */
  public boolean preventsBalance() {
    return EnumSet.complementOf(
            EnumSet.of(
                Kind.BROKER_LOSS_LACKS_SPACE, Kind.RACK_LOSS_LACKS_SPACE, Kind.BALANCE_UNKNOWN))
        .stream()
        .anyMatch(kind -> problem(kind).isPresent());
  }
}
