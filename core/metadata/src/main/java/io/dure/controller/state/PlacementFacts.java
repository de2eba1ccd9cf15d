package io.dure.controller.state;

import io.dure.base.NodeId;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.DiskLimits;
import io.dure.model.DiskReport;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/** What the placement of new partitions needs to know besides the metadata. Kept in memory only. */
public final class PlacementFacts {
  private final Supplier<ClusterImage> image;
  private Map<NodeId, DiskReport> reports = Map.of();
  private Map<NodeId, Long> incoming = Map.of();
  private Set<NodeId> balanced = Set.of();

  PlacementFacts(Supplier<ClusterImage> image) {
    this.image = image;
  }

  public void onDisksReported(Map<NodeId, DiskReport> latest) {
    reports = latest;
  }

  /**
   * @param incomingBytes what each broker has yet to receive
   * @param balancedBrokers the brokers among which the balancer has nothing to move
   */
  public void onPlanned(Map<NodeId, Long> incomingBytes, Set<NodeId> balancedBrokers) {
    incoming = incomingBytes;
    balanced = balancedBrokers;
  }

  public DiskLimits disks() {
    return DiskLimits.of(image.get(), node -> Optional.ofNullable(reports.get(node)));
  }

  /** Returns the disks as they will be when the copies in progress are complete. */
  public DiskLimits disksAfterCopies() {
    Map<Long, Long> byVolume = new HashMap<>();
    reports.forEach(
        (node, disk) -> byVolume.merge(disk.volume(), incoming.getOrDefault(node, 0L), Long::sum));
    return DiskLimits.of(
        image.get(),
        node ->
            Optional.ofNullable(reports.get(node))
                .map(it ->
                    new DiskReport(
                        it.volume(),
                        it.totalBytes(),
                        Math.max(0, it.freeBytes() - byVolume.getOrDefault(it.volume(), 0L)),
                        it.reserveBytes())));
  }

  /** Returns whether no move can make the replica counts of these brokers more even. */
  public boolean isBalanced(List<NodeId> brokers) {
    return balanced.containsAll(brokers);
  }
}
