package io.dure.runtime.partition;

import io.dure.base.PartitionId;
import io.dure.model.LoadReport;
import io.dure.runtime.partition.replica.PartitionLoad;
import io.dure.runtime.partition.replica.ReplicaHost;
import io.dure.runtime.partition.replica.ReplicaServices;
import io.dure.runtime.peer.PeerMessage;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/**
 * Reports the size and traffic of the partitions led by one event loop to the controller. It scans
 * all partitions in rounds, a subset every second, and reports those that have changed
 * significantly. Accessed only from that loop.
 *
 * <p>Reports are not acknowledged, and a new controller starts without any. All partitions are
 * therefore reported in the 1st, 2nd, 4th, 8th, 16th and 32nd round under the same controller, and
 * in every 32nd round after that. A lost report is thus repeated after as many rounds as the
 * controller had been active, and after at most 32.
 */
final class LoadReporter {
  private static final long PERIOD_MS = 1_000;

  /**
   * The maximum number of partitions per period; with more partitions a round takes longer. A full
   * message is 18 kB.
   */
  private static final int MAX_PER_PERIOD = 500;

  /** With few partitions, each is a large part of a disk, so its size should be recent. */
  private static final int MIN_PER_PERIOD = 100;

  private static final int MAX_ROUNDS_BETWEEN = 32;

  /**
   * Two heartbeats, so that the controller never deducts copied bytes that the free space does not
   * show yet.
   */
  private static final long PROGRESS_DELAY_MS = 400;

  private final ReplicaServices services;
  private final Supplier<Map<PartitionId, ReplicaHost>> hosts;
  private final long roundMs;
  private final long intervalMs;
  private List<ReplicaHost> round = List.of();
  private int roundAt;
  private int rounds;
  private int controllerEpoch = -1;
  private long nextMs;

  /**
   * Creates the reporter.
   *
   * @param roundMs the duration of a round, unless there are very few or very many partitions
   */
  LoadReporter(
      ReplicaServices services, Supplier<Map<PartitionId, ReplicaHost>> hosts, long roundMs) {
    this.services = services;
    this.hosts = hosts;
    this.roundMs = roundMs;
    this.intervalMs = Math.min(PERIOD_MS, Math.max(1, roundMs / 10));
  }

  void onTick(long nowMs) {
    if (nowMs < nextMs) {
      return;
    }
    nextMs = nowMs + intervalMs;
    beginRoundIfDue();
    var changed = new ArrayList<LoadReport>();
    var progress = new LinkedHashMap<ReplicaHost, LoadReport>();
    int share = (int) (round.size() * intervalMs / roundMs) + 1;
    int until = Math.min(round.size(), roundAt + Math.clamp(share, MIN_PER_PERIOD, MAX_PER_PERIOD));
    for (; roundAt < until; roundAt++) {
      ReplicaHost host = round.get(roundAt);
      if (!host.isClosed()) {
        collect(host, nowMs, changed, progress);
      }
    }
    if (!progress.isEmpty()) {
      services.context().loop().schedule(PROGRESS_DELAY_MS, () -> sendProgress(progress));
    }
    if (!changed.isEmpty()) {
      services.toController(new PeerMessage.Loads(changed));
    }
  }

  private void beginRoundIfDue() {
    int epoch = services.metadata().leaderEpoch();
    boolean newController = epoch != controllerEpoch;
    controllerEpoch = epoch;
    rounds = newController ? 0 : rounds;
    if (newController || roundAt >= round.size()) {
      round = List.copyOf(hosts.get().values());
      services.traffic().retainFetched(hosts.get().keySet());
      roundAt = 0;
      rounds++;
    }
  }

  private boolean reportsAll() {
    return rounds < MAX_ROUNDS_BETWEEN
        ? Integer.bitCount(rounds) == 1
        : rounds % MAX_ROUNDS_BETWEEN == 0;
  }

  private void collect(
      ReplicaHost host,
      long nowMs,
      List<LoadReport> changed,
      Map<ReplicaHost, LoadReport> progress) {
    PartitionLoad.Duty other =
        host.isLearner() ? PartitionLoad.Duty.LEARNER : PartitionLoad.Duty.FOLLOWER;
    // A partition that cannot open its epoch needs a repair, which waits for its size.
    boolean leads = host.partition().leads();
    host.load()
        .measure(
            nowMs,
            roundMs,
            leads ? PartitionLoad.Duty.LEADER : other,
            services.traffic().takeFetched(host.id()),
            host.partition().image().replicas());
    host.load()
        .takeReport(host.id(), host.log().sizeBytes(), roundMs, reportsAll())
        .ifPresent(report -> {
          if (host.isLearner()) {
            progress.put(host, report);
          } else {
            changed.add(report);
          }
        });
  }

  private void sendProgress(Map<ReplicaHost, LoadReport> progress) {
    progress.keySet().removeIf(host -> host.isClosed() || !host.isLearner());
    if (!progress.isEmpty()) {
      services.toController(new PeerMessage.Loads(List.copyOf(progress.values())));
    }
  }
}
