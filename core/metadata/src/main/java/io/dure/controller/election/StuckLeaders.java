package io.dure.controller.election;

import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.controller.api.ControllerEvent;
import io.dure.controller.membership.BrokerLiveness;
import io.dure.controller.state.ControllerContext;
import io.dure.metadata.PartitionImage;
import io.dure.metadata.VotingSet;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Replaces leaders that have reported that they cannot lead.
 *
 * <p>Two conditions produce the same report. In the first, the leader works but cannot commit,
 * because it cannot reach enough followers. Another leader is elected if that may help, with
 * exponential backoff while its successors report the same condition. Until then it remains the
 * leader, since it can still serve reads. In the second, the replica's disk has failed. It does not
 * respond to fences, and an election has no downside.
 */
public final class StuckLeaders {
  private static final long INITIAL_BACKOFF_MS = 4_000;
  private static final long MAX_BACKOFF_MS = 60_000;

  /**
   * How long a partition must go without reports before its backoff is reset. Checked once per
   * interval, so the reset may take twice as long.
   */
  private static final long REPORT_EXPIRY_MS = 60_000;

  /**
   * A leader that has not responded to a fence for this long, but still sends reports, has a failed
   * disk.
   */
  private static final long PROBE_TIMEOUT_MS = 1_000;

  /**
   * How long a replica that could not lead is not preferred, because it would stall writes again.
   */
  private static final long EXCLUSION_MS = 30_000;

  private final ControllerContext context;
  private final BrokerLiveness liveness;
  private final PartitionElections partitionElections;
  private final Map<PartitionId, Reports> reports = new HashMap<>();
  private long lastExpiryCheckMs;

  /** The reports about one partition. */
  private static final class Reports {
    private final List<NodeId> leaders = new ArrayList<>();
    private long lastMs;
    private long retryAtMs;
    private long backoffMs = INITIAL_BACKOFF_MS;
  }

  public StuckLeaders(
      ControllerContext context, BrokerLiveness liveness, PartitionElections partitionElections) {
    this.context = context;
    this.liveness = liveness;
    this.partitionElections = partitionElections;
    lastExpiryCheckMs = context.nowMs();
  }

  public void onReported(ControllerEvent.CannotLeadReported event) {
    context
        .image()
        .partition(event.partition())
        .filter(partition -> partition.epoch() == event.epoch())
        .filter(partition -> partition.leader().equals(Optional.of(event.from())))
        .filter(partition -> !partitionElections.isOpen(partition.id()))
        .ifPresent(partition -> onReported(partition, event.from()));
  }

  /** Returns the replicas that have recently reported that they cannot lead, and were replaced. */
  List<NodeId> excluded(PartitionId partition) {
    Reports all = reports.get(partition);
    return all != null && context.nowMs() - all.lastMs < EXCLUSION_MS
        ? List.copyOf(all.leaders)
        : List.of();
  }

  private void onReported(PartitionImage partition, NodeId leader) {
    expireReports();
    long nowMs = context.nowMs();
    Reports all = reports.computeIfAbsent(partition.id(), _ -> new Reports());
    all.lastMs = nowMs;
    if ((nowMs >= all.retryAtMs && mayHelp(partition)) || probeForDiskFailure(partition, leader)) {
      all.retryAtMs = nowMs + all.backoffMs;
      all.backoffMs = Math.min(MAX_BACKOFF_MS, 2 * all.backoffMs);
      all.leaders.remove(leader);
      all.leaders.add(leader);
      partitionElections.startWithout(partition, all.leaders);
    }
  }

  /**
   * Returns whether enough replicas were seen recently for the election to complete and for the
   * next leader to commit.
   */
  private boolean mayHelp(PartitionImage partition) {
    return partition.voters().size() > 1
        && recentlySeenCount(partition.votingSet()) >= partition.votingSet().commitQuorum()
        && partition.votingSets().stream()
            .allMatch(set -> recentlySeenCount(set) >= set.requiredResponses());
  }

  private long recentlySeenCount(VotingSet set) {
    return set.voters().stream().filter(liveness::wasSeenRecently).count();
  }

  /**
   * Returns whether the replica's disk has failed. Sends the replica a fence with its own epoch,
   * which has no effect on it, and waits for the response; a probe that was sent for another reason
   * also counts.
   */
  private boolean probeForDiskFailure(PartitionImage partition, NodeId leader) {
    Optional<Long> sinceMs = partitionElections.pendingSinceMs(leader, partition.id());
    if (sinceMs.isEmpty()) {
      partitionElections.probe(partition, leader);
    }
    return sinceMs.filter(ms -> context.nowMs() - ms >= PROBE_TIMEOUT_MS).isPresent();
  }

  private void expireReports() {
    long nowMs = context.nowMs();
    if (nowMs - lastExpiryCheckMs >= REPORT_EXPIRY_MS) {
      lastExpiryCheckMs = nowMs;
      reports.values().removeIf(each -> nowMs - each.lastMs >= REPORT_EXPIRY_MS);
    }
  }
}
