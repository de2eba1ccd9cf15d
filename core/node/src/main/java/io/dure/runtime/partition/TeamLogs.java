package io.dure.runtime.partition;

import io.dure.base.DiskException;
import io.dure.base.PartitionId;
import io.dure.log.PartitionLog;
import io.dure.log.SpacePressure;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.team.Team;
import io.dure.runtime.host.DeviceLoads;
import io.dure.runtime.partition.repair.Compactor;
import io.dure.runtime.partition.replica.ReplicaHost;
import io.dure.runtime.partition.replica.ReplicaServices;
import io.dure.runtime.partition.replica.ReplicaUpkeep;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Frees space in the logs of one event loop whose teams are near their storage limits. Retention
 * and compaction normally wait for a full segment and for their next check, but a limit can be
 * smaller than a segment, and a full team appends nothing that would roll one. Only records that
 * the topic's settings give up are removed. Accessed only from that loop.
 *
 * <p>Deleted records stay on the disk until the rest of their segment is deleted. They are
 * measured, so that they do not count against the limit, and their segment is rolled, so that it
 * stops growing.
 */
final class TeamLogs {
  private static final long ROUND_MS = 1_000;

  /** Below the limit, space is freed only in every so many rounds, because that costs flushes. */
  private static final int NEAR_LIMIT_ROUNDS = 5;

  /** The hidden bytes of a log that had this start offset and this size of its closed segments. */
  private record Hidden(long start, long closedBytes, long bytes) {
    static Hidden of(PartitionLog log, long bytes) {
      return new Hidden(log.startOffset(), log.sizeBytes() - log.activeBytes(), bytes);
    }

    boolean isCurrent(PartitionLog log) {
      return equals(of(log, bytes));
    }
  }

  private final ReplicaServices services;
  private final Compactor compactor;
  private final Supplier<Map<PartitionId, ReplicaHost>> hosts;
  private final ChangedReplicas changed;
  private final Map<ReplicaHost, Hidden> hidden = new HashMap<>(0);
  private long nextRoundMs = Long.MIN_VALUE;
  private long rounds;
  private boolean hadTeams;

  TeamLogs(
      ReplicaServices services,
      Compactor compactor,
      Supplier<Map<PartitionId, ReplicaHost>> hosts,
      ReplicaTicker ticker) {
    this.services = services;
    this.compactor = compactor;
    this.hosts = hosts;
    this.changed = new ChangedReplicas(ticker, () -> hosts.get().keySet());
  }

  void onTick(long nowMs) {
    ClusterImage image = services.metadata().image();
    if (nowMs < nextRoundMs || (image.teams().isEmpty() && !hadTeams)) {
      return;
    }
    nextRoundMs = nowMs + ROUND_MS;
    rounds++;
    hadTeams = !image.teams().isEmpty();
    hidden.keySet().removeIf(ReplicaHost::isClosed);
    for (PartitionId id : changed.nextRound(image, services.teamStorage())) {
      ReplicaHost host = hosts.get().get(id);
      if (host == null) {
        continue;
      }
      try {
        if (!host.isClosed()) {
          check(host, limitedTeamOf(host, image));
        }
      } catch (DiskException e) {
        if (!e.isTransient()) {
          host.diskFailed(e);
        }
      }
    }
  }

  private static Optional<Team> limitedTeamOf(ReplicaHost host, ClusterImage image) {
    return image
        .topic(host.id().topic())
        .flatMap(it -> image.teams().ofTopic(it.name()))
        .filter(it -> it.limits().storageBytes().isPresent());
  }

  private void check(ReplicaHost host, Optional<Team> team) {
    PartitionLog log = host.log();
    SpacePressure pressure = team.map(services.teamStorage()::pressure).orElse(SpacePressure.NONE);
    log.setPressure(pressure);
    if (team.isPresent() && log.startOffset() > 0) {
      host.groupCommitLog().rollIfActive(log.startOffset() - 1);
    }
    if (pressure == SpacePressure.AT_LIMIT
        || (pressure == SpacePressure.NEAR_LIMIT && rounds % NEAR_LIMIT_ROUNDS == 0)) {
      free(host, pressure);
    }
  }

  private void free(ReplicaHost host, SpacePressure pressure) {
    PartitionLog log = host.log();
    if (log.settings().compactionSettings().enabled()) {
      if (log.activeBytes() > pressure.dirtyRatio() * log.sizeBytes()) {
        host.groupCommitLog().rollIfActive(log.endOffset() - 1);
      }
      compactor.checkNow(host);
    }
    if (!host.isClosed() && host.partition().leads() && host.partition().isOpened()) {
      new ReplicaUpkeep(host).applyRetention(0); // the progress of queues is not known here
    }
  }

  /**
   * Returns {@link PartitionLog#hiddenBytes} for a log of a limited team, and otherwise 0. While
   * the log is being read for it, returns the last result.
   */
  long hiddenBytes(ReplicaHost host) {
    if (host.isClosed()
        || host.log().startOffset() == 0
        || limitedTeamOf(host, services.metadata().image()).isEmpty()) {
      return 0;
    }
    PartitionLog log = host.log();
    Hidden last = hidden.get(host);
    if (last == null || !last.isCurrent(log)) {
      measure(host);
    }
    Hidden known = hidden.get(host);
    return known == null ? 0 : Math.min(known.bytes(), log.sizeBytes());
  }

  private void measure(ReplicaHost host) {
    PartitionLog log = host.log();
    DeviceLoads loads = host.groupCommitLog().loads();
    try {
      loads
          .attempt(() -> {
            log.prepareRead(log.startOffset(), 1);
            return log.hiddenBytes();
          })
          .ifPresent(bytes -> hidden.put(host, Hidden.of(log, bytes)));
    } catch (DiskException _) {
      hidden.remove(host); // the whole log counts; its readers and the scrubber report the error
    }
  }
}
