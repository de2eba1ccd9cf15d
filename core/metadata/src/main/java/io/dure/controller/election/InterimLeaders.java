package io.dure.controller.election;

import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.controller.state.ControllerContext;
import io.dure.controller.state.Job;
import io.dure.controller.state.PartitionScan;
import io.dure.controller.state.Work;
import io.dure.metadata.BrokerImage;
import io.dure.metadata.PartitionImage;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Chooses interim leaders while the preferred leaders of some partitions cannot lead or are waiting
 * for an offline broker. The leader counts of any two brokers with the same leader rank differ by
 * at most one, as far as the replica assignments allow. Replica lists are not changed, so the
 * preferred leaders can return later.
 *
 * <p>These moves and the balancer wait 1 ms for each partition that has just lost its leader, up to
 * 3 s.
 */
final class InterimLeaders {
  /**
   * A pass reads all partitions, so the interval between passes grows by 1 ms per this many
   * partitions.
   */
  private static final int PARTITIONS_PER_MS = 20;

  private final ControllerContext context;
  private final StuckLeaders stuckLeaders;
  private final Runnable onChanged;
  private Map<PartitionId, NodeId> moves = Map.of();
  private boolean needed;
  private boolean planning;
  private boolean isCurrent;
  private long nextScanMs;
  private long nextPlanMs;

  /**
   * @param onChanged runs when the wanted leader of any partition may have changed
   */
  InterimLeaders(ControllerContext context, StuckLeaders stuckLeaders, Runnable onChanged) {
    this.stuckLeaders = stuckLeaders;
    this.context = context;
    this.onChanged = onChanged;
    context.changes().listen(_ -> isCurrent = false, this::onClusterChanged);
  }

  private void onClusterChanged() {
    isCurrent = false;
    nextScanMs = 0;
  }

  /** Returns whether an {@link #update} would change nothing. */
  boolean isCurrent() {
    return isCurrent;
  }

  /**
   * Returns whether the preferred leader of any partition cannot lead now, or cannot be changed
   * because one of its brokers is offline.
   */
  boolean isNeeded() {
    return needed;
  }

  /** Returns the broker that should replace the current leader of the partition, if any. */
  Optional<NodeId> betterLeader(PartitionId partition) {
    return Optional.ofNullable(moves.get(partition));
  }

  /**
   * Returns the job that determines whether interim leaders are needed, and chooses them.
   *
   * @param then runs afterward, in a later step if a plan is computed
   */
  Job update(Runnable then) {
    Set<NodeId> eligible = new HashSet<>();
    Set<NodeId> offline = new HashSet<>();
    for (BrokerImage broker : context.image().brokers()) {
      if (context.canLead(broker.node())) {
        eligible.add(broker.node());
      } else if (!broker.live()) {
        offline.add(broker.node());
      }
    }
    if (eligible.containsAll(context.loads().hosts())) {
      isCurrent = true;
      setNeeded(false);
    }
    if (isCurrent || context.nowMs() < nextScanMs) {
      return Job.none().whenDone(then);
    }
    isCurrent = true;
    nextScanMs = context.nowMs() + intervalMs();
    return scan(eligible, offline, then);
  }

  private long intervalMs() {
    return context.image().partitionCount() / PARTITIONS_PER_MS;
  }

  private Job scan(Set<NodeId> eligible, Set<NodeId> offline, Runnable then) {
    Map<PartitionId, List<NodeId>> stuck = new HashMap<>();
    boolean[] isAnyAffected = {false};
    return new PartitionScan(
            context,
            (_, partition) -> {
              isAnyAffected[0] = isAnyAffected[0] || isAffected(partition, eligible, offline);
              List<NodeId> excluded = stuckLeaders.excluded(partition.id());
              if (!excluded.isEmpty()) {
                context.backlog().spend(Work.LOOKUP);
                stuck.put(partition.id(), excluded);
              }
            })
        .whenDone(() -> {
          setNeeded(isAnyAffected[0]);
          boolean plans = needed && !planning && context.nowMs() >= nextPlanMs;
          // An exclusion ends without any change.
          isCurrent &= !needed || (plans && stuck.isEmpty());
          if (plans) {
            boolean isBalancing = context.balanceSettings().enabled();
            plan(new InterimPlan(context.image(), eligible, stuck, isBalancing), then);
          } else {
            then.run();
          }
        });
  }

  private void setNeeded(boolean isNeeded) {
    if (needed != isNeeded) {
      needed = isNeeded;
      moves = Map.of();
      onChanged.run();
    }
  }

  private void plan(InterimPlan plan, Runnable then) {
    planning = true;
    nextPlanMs = context.nowMs() + intervalMs();
    context.compute(
        plan::compute,
        result -> {
          planning = false;
          moves = result;
          onChanged.run();
          then.run();
        });
  }

  private boolean isAffected(PartitionImage partition, Set<NodeId> eligible, Set<NodeId> offline) {
    return !eligible.contains(context.preferredLeader(partition))
        || !Collections.disjoint(offline, partition.members());
  }
}
