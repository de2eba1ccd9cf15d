package io.dure.share.host;

import io.dure.base.PartitionId;
import io.dure.rpc.ShareKey;
import io.dure.rpc.ShareRequest.DescribePartitions;
import io.dure.rpc.ShareStatus;
import io.dure.share.core.ShareError;
import io.dure.wire.WireError;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/** The share-partitions of one event loop, which ticks only while it has any. */
final class LoopSharePartitions {
  private static final int TICK_MS = 50;

  private final ShareServices services;
  private final Map<ShareKey, SharePartitionHost> hosts = new LinkedHashMap<>();
  private boolean isTicking;

  LoopSharePartitions(ShareServices services) {
    this.services = services;
  }

  /** Returns why this node does not serve the partition. */
  Optional<ShareError> rejection(PartitionId partition) {
    boolean leads =
        services
            .cluster()
            .leaderForClients(partition)
            .filter(it -> it.leader().equals(services.cluster().self()))
            .isPresent();
    if (services.cluster().image().partition(partition).isEmpty()) {
      return Optional.of(
          new ShareError(WireError.UNKNOWN_TOPIC_OR_PARTITION, "The partition does not exist."));
    }
    return leads
        ? Optional.empty()
        : Optional.of(
            new ShareError(
                WireError.NOT_LEADER_OR_FOLLOWER, "This broker does not lead the partition."));
  }

  Optional<SharePartitionHost> find(ShareKey key) {
    return Optional.ofNullable(hosts.get(key));
  }

  SharePartitionHost getOrCreate(ShareKey key) {
    if (!isTicking) {
      isTicking = true;
      services.loop().schedule(TICK_MS, this::tick);
    }
    return hosts.computeIfAbsent(key, _ -> new SharePartitionHost(services, key));
  }

  private void tick() {
    long nowMs = services.clock().nowMs();
    for (Map.Entry<ShareKey, SharePartitionHost> each : List.copyOf(hosts.entrySet())) {
      if (!each.getValue().onTick(nowMs)) {
        hosts.remove(each.getKey());
      }
    }
    isTicking = !hosts.isEmpty();
    if (isTicking) {
      services.loop().schedule(TICK_MS, this::tick);
    }
  }

  /** Describes a share-partition; empty if this node does not lead the partition. */
  void describe(ShareKey key, Consumer<Optional<DescribePartitions.Partition>> done) {
    Consumer<Optional<ShareStatus>> respond =
        status ->
            done.accept(
                services
                    .partitions()
                    .leaderLog(key.partition())
                    .map(log ->
                        new DescribePartitions.Partition(
                            log.startOffset(), log.highWatermark(), status)));
    find(key)
        .flatMap(SharePartitionHost::loaded)
        .ifPresentOrElse(
            partition ->
                partition.verify(isOwner ->
                    respond.accept(isOwner ? Optional.of(partition.status()) : Optional.empty())),
            () -> respond.accept(Optional.empty()));
  }
}
