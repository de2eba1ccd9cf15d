package io.dure.share.host;

import io.dure.base.PartitionId;
import io.dure.memory.Budget;
import io.dure.rpc.ShareKey;
import io.dure.rpc.ShareRequest.DescribePartitions;
import io.dure.rpc.ShareStatus;
import io.dure.share.core.ShareError;
import io.dure.wire.WireError;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

/**
 * The share-partitions of one event loop, which ticks only while any waits for memory. If they do
 * not all fit into the memory budget, they are loaded in the order of their requests, in place of
 * others ({@link MemoryReclaim}).
 */
final class LoopSharePartitions implements SharePartitionHost.Owner {
  static final int MAX_RECLAIM_DELAY_MS = 400;

  private static final String WAITING =
      "The leader has no memory to load this partition for the group, so fetches wait. "
          + Budget.QUEUES.advice();

  private final ShareServices services;
  private final LongConsumer reclaimEverywhere;
  private final Map<ShareKey, SharePartitionHost> hosts = new LinkedHashMap<>();

  /** The hosts that wait for memory, in order, with the times at which they began to. */
  private final Map<SharePartitionHost, Long> waiting = new LinkedHashMap<>();

  /** Whether a request has found no memory for its host since the last tick. */
  private boolean lacksHost;

  /** Whether {@link #onCrowded} was called since the last tick. */
  private boolean isCrowded;

  /** Present while a {@link MemoryReclaim} is scheduled. */
  private OptionalLong wantedSpareBytes = OptionalLong.empty();

  private boolean isTicking;

  /**
   * @param reclaimEverywhere runs {@link #reclaim} on every loop, since any may hold the memory
   */
  LoopSharePartitions(ShareServices services, LongConsumer reclaimEverywhere) {
    this.reclaimEverywhere = reclaimEverywhere;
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

  ShareServices services() {
    return services;
  }

  Optional<SharePartitionHost> find(ShareKey key) {
    return Optional.ofNullable(hosts.get(key));
  }

  /** Returns empty if there is no memory for another host. */
  Optional<SharePartitionHost> getOrCreate(ShareKey key) {
    if (!hosts.containsKey(key)) {
      if (services.memory().tryAddHost()) {
        hosts.put(key, new SharePartitionHost(services, key, this));
      } else {
        lacksHost |= services.memory().allowsAnotherHost();
        scheduleTick();
        services.memory().budget().countRejection(services.nameOf(key));
      }
    }
    return find(key);
  }

  @Override
  public void onCrowded() {
    isCrowded = true;
    scheduleTick();
  }

  @Override
  public void onClosed(ShareKey key) {
    waiting.remove(hosts.remove(key));
    services.memory().removeHost();
  }

  /** Lets every host check its leader and its settings. */
  void onImage() {
    hosts.values().forEach(host -> host.tickBy(Long.MIN_VALUE));
  }

  @Override
  public void onWaiting(SharePartitionHost host) {
    long nowMs = services.clock().nowMs();
    if (!(waiting.isEmpty() && nowMs <= services.memory().admitsUntilMs() && host.tryLoad())) {
      waiting.putIfAbsent(host, nowMs);
      scheduleTick();
      services.memory().budget().countRejection(host.name());
    }
  }

  /** Loads waiting hosts in order, and returns the memory that unloading others could provide. */
  private long loadWaiting() {
    long awaitedBytes = 0;
    long untilMs = services.memory().admitsUntilMs();
    long oldestMs = Long.MAX_VALUE;
    for (SharePartitionHost host : List.copyOf(waiting.keySet())) {
      long sinceMs = Objects.requireNonNull(waiting.get(host));
      // An oversized one depends on the other budgets, so it must not block the queue.
      boolean isOversized = services.memory().isOversized(host.awaitedBytes());
      if (((awaitedBytes == 0 && sinceMs <= untilMs) || isOversized) && host.tryLoad()) {
        waiting.remove(host);
      } else if (!isOversized) {
        awaitedBytes += host.awaitedBytes();
        oldestMs = Math.min(oldestMs, sinceMs);
      }
    }
    services.memory().setOldestWaitMs(services.loop(), oldestMs);
    return awaitedBytes;
  }

  /** Combines the requests of all loops. An attempt visits every host, so many make it rarer. */
  void reclaim(long spareBytes) {
    if (wantedSpareBytes.isEmpty()) {
      long delayMs = Math.min(MAX_RECLAIM_DELAY_MS, 10 + hosts.size() / 4);
      services.loop().schedule(delayMs, this::runReclaim);
    }
    wantedSpareBytes = OptionalLong.of(Math.max(spareBytes, wantedSpareBytes.orElse(0)));
  }

  private void runReclaim() {
    long spareBytes = wantedSpareBytes.orElseThrow();
    wantedSpareBytes = OptionalLong.empty();
    new MemoryReclaim(services.memory(), hosts.values(), spareBytes, services.clock().nowMs())
        .run();
  }

  private void scheduleTick() {
    if (!isTicking) {
      isTicking = true;
      services.loop().schedule(SharePartitionHost.TICK_MS, this::tick);
    }
  }

  private void tick() {
    isTicking = false;
    long awaitedBytes = loadWaiting() + (lacksHost ? WindowFeed.MIN_BYTES : 0);
    lacksHost = false;
    services.memory().setAwaitedBytes(services.loop(), awaitedBytes);
    long spareBytes = isCrowded ? services.memory().budget().limitBytes() / 8 : 0;
    isCrowded = false;
    if (services.memory().isShort(spareBytes)) {
      reclaimEverywhere.accept(spareBytes);
    }
    if (awaitedBytes > 0 || !waiting.isEmpty()) {
      scheduleTick();
    }
  }

  /**
   * Describes a share-partition; empty if this node does not lead the partition.
   *
   * @param holder the {@link QueueMemory#largestHolder}, if the client may see it
   */
  void describe(
      ShareKey key, String holder, Consumer<Optional<DescribePartitions.Partition>> done) {
    boolean isWaiting =
        find(key).map(waiting::containsKey).orElseGet(() -> !services.memory().hasRoomForHost());

    Optional<String> loadProblem = isWaiting ? Optional.of(WAITING + holder) : Optional.empty();
    Consumer<Optional<ShareStatus>> respond =
        status ->
            done.accept(
                services
                    .partitions()
                    .leaderLog(key.partition())
                    .map(log ->
                        new DescribePartitions.Partition(
                            log.startOffset(), log.highWatermark(), status, loadProblem)));
    find(key)
        .flatMap(SharePartitionHost::loaded)
        .ifPresentOrElse(
            partition ->
                partition.verify(isOwner ->
                    respond.accept(
                        isOwner ? Optional.of(partition.status(holder)) : Optional.empty())),
            () -> respond.accept(Optional.empty()));
  }
}
