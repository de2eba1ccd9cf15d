package io.dure.share.host;

import static java.util.Comparator.comparingLong;

import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;

/**
 * One attempt to free memory on an event loop, by the cheapest means first: share-partitions above
 * their fair part give back records, idle ones are unloaded, and busy ones end their turns.
 *
 * @param spareBytes what active share-partitions need for growth, beyond what waiting ones need
 */
record MemoryReclaim(
    QueueMemory memory, Collection<SharePartitionHost> hosts, long spareBytes, long nowMs) {

  void run() {
    for (SharePartitionHost host :
        select(
            it -> partitionOf(it).canGiveBack(nowMs),
            comparingLong(it -> -partitionOf(it).blockedRecords()))) {
      if (memory.isShort(spareBytes)) {
        partitionOf(host).giveBack();
      }
    }
    for (SharePartitionHost host :
        select(it -> it.isEvictable(nowMs), comparingLong(it -> partitionOf(it).lastActiveMs()))) {
      if (memory.isShort(spareBytes)) {
        host.evict(nowMs);
      }
    }
    // A share-partition that was loaded for nothing is about to become evictable.
    if (memory.isShort(0) && hosts.stream().noneMatch(SharePartitionHost::isUnused)) {
      endTurns();
    }
  }

  private void endTurns() {
    long missingBytes = memory.awaitedBytes();
    for (SharePartitionHost host :
        select(
            it -> partitionOf(it).canYield(nowMs),
            comparingLong(it -> partitionOf(it).turn().endMs()))) {
      if (missingBytes > 0) {
        LoadedPartition partition = partitionOf(host);
        missingBytes -= partition.turn().pause(nowMs) ? host.reservedBytes() : 0;
        if (partition.isAtRest()) {
          host.evict(nowMs);
        }
      }
    }
  }

  private List<SharePartitionHost> select(
      Predicate<SharePartitionHost> filter, Comparator<SharePartitionHost> order) {
    return hosts.stream()
        .filter(it -> it.loaded().isPresent())
        .filter(filter)
        .sorted(order)
        .toList();
  }

  private static LoadedPartition partitionOf(SharePartitionHost host) {
    return host.loaded().orElseThrow();
  }
}
