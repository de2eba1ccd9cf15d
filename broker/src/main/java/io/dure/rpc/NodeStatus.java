package io.dure.rpc;

import io.dure.base.MemoryShare;
import io.dure.base.MemoryUse;
import io.dure.base.QuotaWait;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The state that only one node knows, for {@code dure status}, {@code dure doctor} and the console.
 * What a node does not report is empty.
 *
 * @param unheard live nodes from which it receives no messages, and for how many milliseconds
 * @param waits the clients that it has throttled recently, the longest wait first
 * @param openAddresses its addresses at which any client on another machine may do everything
 * @param wallMs its clock, in milliseconds since 1970
 * @param failedReplicas directories of replicas that are offline because the disk failed
 * @param flushP99Ms the recent 99th percentile of its flush times
 * @param certificateLeftMs the time until its certificate expires; empty without TLS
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
    Optional<Long> certificateLeftMs) {
  /**
   * The volume of the data directory.
   *
   * @param low whether the node rejects producers' records for lack of space
   */
  public record Disk(String path, long totalBytes, long usableBytes, boolean low) {}

  /** A {@link MemoryUse} with the label of its share, which a later release may have added. */
  public record Share(
      String label, long limitBytes, long usedBytes, long rejections, long evictions) {
    public static Share of(MemoryUse use) {
      return new Share(
          use.share().label(),
          use.limitBytes(),
          use.usedBytes(),
          use.rejections(),
          use.evictions());
    }

    private Stream<MemoryUse> ifKnown() {
      return Stream.of(MemoryShare.values())
          .filter(share -> share.label().equals(label))
          .map(share -> new MemoryUse(share, limitBytes, usedBytes, rejections, evictions));
    }
  }

  /** The shares of the heap that this release knows. */
  public List<MemoryUse> memory() {
    return shares.stream().flatMap(Share::ifKnown).toList();
  }

  public boolean isOpenToAll() {
    return !openAddresses.isEmpty();
  }
}
