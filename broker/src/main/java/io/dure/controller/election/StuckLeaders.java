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
 * <p>There are two kinds, and their reports are the same. One leader works but cannot commit,
 * because it does not reach enough followers: another is elected if that may help, and ever less
 * often while the next leaders report the same. Until then it stays the leader, since it can still
 * be read. The other is a replica whose disk has failed. It answers no fence, and an election loses
 * nothing.
 */
public final class StuckLeaders {
  private static final long FIRST_BACKOFF_MS = 4_000;
  private static final long LAST_BACKOFF_MS = 60_000;

  /**
   * How long a partition must be without reports before its backoff starts anew. Checked once in
   * this time, so it may take twice as long.
   */
  private static final long FORGET_MS = 60_000;

  /**
   * A leader that has not answered a fence for this long, but still sends reports, has a failed
   * disk.
   */
  private static final long NO_ANSWER_MS = 1_000;

  /** A replica that could not lead is not preferred for so long: it would stop writes again. */
  private static final long NOT_AGAIN_MS = 30_000;

  private final ControllerContext context;
  private final BrokerLiveness liveness;
  private final PartitionElections partitionElections;
  private final Map<PartitionId, Reports> reports = new HashMap<>();
  private long forgottenMs;

  /** The reports about one partition. */
  private static final class Reports {
    private final List<NodeId> leaders = new ArrayList<>();
    private long lastMs;
    private long againMs;
    private long backoffMs = FIRST_BACKOFF_MS;
  }

  public StuckLeaders(
      ControllerContext context, BrokerLiveness liveness, PartitionElections partitionElections) {
    this.context = context;
    this.liveness = liveness;
    this.partitionElections = partitionElections;
    forgottenMs = context.nowMs();
  }

  public void reported(ControllerEvent.CannotLeadReported event) {
    context
        .image()
        .partition(event.partition())
        .filter(partition -> partition.epoch() == event.epoch())
        .filter(partition -> partition.leader().equals(Optional.of(event.from())))
        .filter(partition -> !partitionElections.isOpen(partition.id()))
        .ifPresent(partition -> reported(partition, event.from()));
  }

  /** Whether the replica has reported lately that it cannot lead, and another leads since. */
  boolean couldNotLead(PartitionId partition, NodeId replica) {
    Reports all = reports.get(partition);
    return all != null
        && all.leaders.contains(replica)
        && context.nowMs() - all.lastMs < NOT_AGAIN_MS;
  }

  private void reported(PartitionImage partition, NodeId leader) {
    forgetOld();
    long nowMs = context.nowMs();
    Reports all = reports.computeIfAbsent(partition.id(), _ -> new Reports());
    all.lastMs = nowMs;
    if ((nowMs >= all.againMs && mayHelp(partition)) || hasFailed(partition, leader)) {
      all.againMs = nowMs + all.backoffMs;
      all.backoffMs = Math.min(LAST_BACKOFF_MS, 2 * all.backoffMs);
      all.leaders.remove(leader);
      all.leaders.add(leader);
      partitionElections.startWithout(partition, all.leaders);
    }
  }

  /**
   * Whether enough replicas were heard lately for the election to end and for the next leader to
   * commit.
   */
  private boolean mayHelp(PartitionImage partition) {
    return partition.replicas().size() > 1
        && heard(partition.votingSet()) >= partition.votingSet().commitQuorum()
        && partition.votingSets().stream().allMatch(set -> heard(set) >= set.answersNeeded());
  }

  private long heard(VotingSet set) {
    return set.replicas().stream().filter(liveness::isHeardLately).count();
  }

  /**
   * Whether the replica's disk has failed. Asks the replica for the fence of its own epoch, which
   * changes nothing there, and waits for the answer; a probe that was sent for another reason
   * counts as well.
   */
  private boolean hasFailed(PartitionImage partition, NodeId leader) {
    Optional<Long> sinceMs = partitionElections.unansweredSinceMs(leader, partition.id());
    if (sinceMs.isEmpty()) {
      partitionElections.probe(partition, leader);
    }
    return sinceMs.filter(ms -> context.nowMs() - ms >= NO_ANSWER_MS).isPresent();
  }

  private void forgetOld() {
    long nowMs = context.nowMs();
    if (nowMs - forgottenMs >= FORGET_MS) {
      forgottenMs = nowMs;
      reports.values().removeIf(each -> nowMs - each.lastMs >= FORGET_MS);
    }
  }
}
