package io.dure.rpc;

import io.dure.codec.Tag;
import io.dure.memory.Applications;
import io.dure.memory.Budget;
import io.dure.memory.MemoryUse;
import io.dure.model.Degraded;
import io.dure.model.LinkFailure;
import io.dure.model.QueueProblem;
import io.dure.text.QuotaWait;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The local state of one node, for {@code dure status}, {@code dure doctor} and the console. Values
 * that a node does not report are empty.
 *
 * @param unheard the live nodes from which it receives no messages, with the time since the last
 *     message in milliseconds
 * @param waits the clients that it has throttled recently, the longest delay first
 * @param openAddresses its addresses at which any remote client has unrestricted access
 * @param wallMs its wall clock time, in milliseconds since the Unix epoch
 * @param failedReplicas the directories of replicas that are offline because the disk failed
 * @param flushP99Ms the recent p99 of its flush latency
 * @param certificateLeftMs the time until its certificate expires; empty without TLS
 * @param queues the problems of the share groups that it coordinates
 * @param brokenLinks the links from and to this node that keep failing although the other node is
 *     running, whether or not that node is live
 * @param compaction empty if an event loop did not respond
 * @param corruptRanges the ranges that its replicas have not repaired, those of leaders first
 * @param keptDirectories the number of directories that it has set aside after a recovery of the
 *     metadata
 * @param registryUrl the URL of its schema registry, if its clients can reach one
 * @param registry present if it has loaded the schema registry
 * @param degraded its components that do not work
 * @param dependentProducers the connections of producers without idempotence that still use it, if
 *     it is drained
 */
public record NodeStatus(
    Map<Integer, Long> unheard,
    List<QuotaWait> waits,
    List<String> openAddresses,
    List<Share> shares,
    Optional<Long> wallMs,
    Optional<Disk> disk,
    List<String> failedReplicas,
    Optional<Double> flushP99Ms,
    Optional<Long> certificateLeftMs,
    @Tag(0) List<QueueProblem> queues,
    @Tag(value = 1, required = true) String version,
    @Tag(2) List<LinkFailure> brokenLinks,
    @Tag(3) Optional<CompactionBacklog> compaction,
    @Tag(4) List<CorruptRange> corruptRanges,
    @Tag(value = 5, required = true) int keptDirectories,
    @Tag(6) Optional<String> registryUrl,
    @Tag(9) Optional<RegistryStatus> registry,
    @Tag(10) List<Degraded> degraded,
    @Tag(11) Optional<Integer> dependentProducers) {
  /** The limit of the corrupt ranges that a node lists. */
  public static final int MAX_LISTED = 1_000;

  /**
   * The volume of the data directory.
   *
   * @param low whether the node rejects producers' records for lack of space
   */
  public record Disk(String path, long totalBytes, long usableBytes, boolean low) {}

  /** A {@link MemoryUse} with the label of its budget, which a later release may have added. */
  public record Share(
      String label,
      long limitBytes,
      long usedBytes,
      long rejections,
      long evictions,
      @Tag(0) Optional<Applications.Usage> largest) {
    public static Share of(MemoryUse use) {
      return new Share(
          use.budget().label(),
          use.limitBytes(),
          use.usedBytes(),
          use.rejections(),
          use.evictions(),
          use.largest());
    }

    private Stream<MemoryUse> ifKnown() {
      return Stream.of(Budget.values())
          .filter(budget -> budget.label().equals(label))
          .map(budget ->
              new MemoryUse(budget, limitBytes, usedBytes, rejections, evictions, largest));
    }
  }

  /** Returns the usage of the memory budgets that are known to this release. */
  public List<MemoryUse> memory() {
    return shares.stream().flatMap(Share::ifKnown).toList();
  }

  /** Omits the applications that a user may not describe. */
  public NodeStatus visibleFor(Predicate<String> groups, Predicate<String> transactionalIds) {
    List<Share> visible =
        shares.stream()
            .map(share ->
                share
                    .ifKnown()
                    .map(it -> Share.of(it.visibleFor(groups, transactionalIds)))
                    .findAny()
                    .orElse(share))
            .toList();
    return new NodeStatus(
        unheard,
        waits,
        openAddresses,
        visible,
        wallMs,
        disk,
        failedReplicas,
        flushP99Ms,
        certificateLeftMs,
        queues,
        version,
        brokenLinks,
        compaction,
        corruptRanges,
        keptDirectories,
        registryUrl,
        registry,
        degraded,
        dependentProducers);
  }

  public boolean isOpenToAll() {
    return !openAddresses.isEmpty();
  }
}
