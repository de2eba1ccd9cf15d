package io.dure.controller.balancer;

import io.dure.balance.PartitionWeights;
import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.model.BalanceOutlook.Rates;
import java.util.Map;

/**
 * The loads that a plan balances. A run that followed changing loads might never finish, so it
 * keeps those of its start.
 *
 * @param latest decides what fits on a disk
 * @param shedTo see {@link io.dure.balance.Space}
 */
record PlanLoads(
    ReportedLoads latest, ReportedLoads ofDisks, ReportedLoads ofTraffic, Map<NodeId, Long> shedTo)
    implements PartitionWeights {
  @Override
  public long bytes(PartitionId partition) {
    return ofDisks.bytes(partition);
  }

  @Override
  public Rates rates(PartitionId partition, int replicas) {
    return ofTraffic.rates(partition, replicas);
  }

  @Override
  public boolean keepsLeader(PartitionId partition) {
    return latest.keepsLeader(partition);
  }
}
