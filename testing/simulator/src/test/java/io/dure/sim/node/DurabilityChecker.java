package io.dure.sim.node;

import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.runtime.durability.JournalProbe;
import io.dure.sim.DiskCopy;
import io.dure.sim.SimDisk;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Inspects the data that is guaranteed to survive a power loss of all nodes, without relying on any
 * node's own state.
 */
final class DurabilityChecker {
  private record Location(String directory, boolean compacted) {}

  /** Partitions whose records count as stored while they are only in memory. */
  private final Set<PartitionId> inMemory = new HashSet<>();

  private final Map<NodeId, SimDisk> disks;
  private final JournalProbe journals = new JournalProbe();
  private final Map<PartitionId, Location> locations = new HashMap<>();

  /** The required copies, including those of partitions that are not registered yet. */
  private final Map<PartitionId, Integer> quorums = new HashMap<>();

  private final Set<PartitionId> markedForDeletion = new HashSet<>();
  private final Map<PartitionId, Long> starts = new HashMap<>();
  private final Map<PartitionId, Long> readable = new HashMap<>();

  /** The content of disks before they were damaged, until they have recovered. */
  private final Map<NodeId, DiskCopy> lost = new HashMap<>();

  /** The same content including unflushed data, which was also acknowledged to leaders. */
  private final Map<NodeId, List<DiskCopy>> lostFromMemory = new HashMap<>();

  private final Set<NodeId> everLost = new HashSet<>();

  DurabilityChecker(Map<NodeId, SimDisk> disks) {
    this.disks = disks;
  }

  /**
   * Registers the directory of a partition and the size of a majority of its replicas. The quorum
   * of an epoch that has already started takes precedence, because it may be that of a sole voter.
   */
  void register(PartitionId partition, String directory, int quorum, boolean compacted) {
    locations.put(partition, new Location(directory, compacted));
    quorums.putIfAbsent(partition, quorum);
  }

  void markInMemory(PartitionId partition) {
    inMemory.add(partition);
  }

  private NavigableMap<String, ByteBuffer> files(
      NodeId node, PartitionId partition, String directory) {
    SimDisk disk = disks.get(node);
    return inMemory.contains(partition)
        ? disk.currentFiles(directory)
        : disk.durableFiles(directory);
  }

  /**
   * Records the start of an epoch with this commit quorum. No larger quorum is required from now
   * on.
   */
  void onEpochStarted(PartitionId partition, int quorum) {
    quorums.merge(partition, quorum, Math::min);
  }

  /** Records that the epoch is open: this many replicas have all committed records. */
  void onEpochOpened(PartitionId partition, int quorum) {
    quorums.put(partition, quorum);
  }

  /**
   * Records a leader's log start. Earlier records are deleted, and a retry of such a batch may be
   * acknowledged although no replica has it.
   */
  void startsAt(PartitionId partition, long start) {
    starts.merge(partition, start, Math::max);
  }

  /**
   * Records that a leader serves no records before this offset, even if they are in the same batch.
   */
  void readableFrom(PartitionId partition, long offset) {
    readable.merge(partition, offset, Math::max);
  }

  /**
   * Limits the deleted range to the offsets before {@code register}. Later deletions were known
   * only to lost replicas.
   */
  void lost(PartitionId partition, long register) {
    starts.computeIfPresent(partition, (_, start) -> Math.min(start, register));
    readable.computeIfPresent(partition, (_, start) -> Math.min(start, register));
  }

  long readableFrom(PartitionId partition) {
    return readable.getOrDefault(partition, 0L);
  }

  private long startOf(PartitionId partition) {
    return starts.getOrDefault(partition, 0L);
  }

  /**
   * Records that deletion of the partition was requested, so its replicas may disappear at any
   * time.
   */
  void markedForDeletion(PartitionId partition) {
    markedForDeletion.add(partition);
  }

  boolean isMarkedForDeletion(PartitionId partition) {
    return markedForDeletion.contains(partition);
  }

  /**
   * Records that the disk is about to lose data. Its current content was acknowledged to leaders,
   * which may still count it toward a commit.
   */
  void damaged(NodeId node) {
    everLost.add(node);
    lost.put(node, disks.get(node).copy());
    lostFromMemory.put(node, new ArrayList<>(List.of(disks.get(node).copyWithUnflushed())));
  }

  boolean isInMemory(PartitionId partition) {
    return inMemory.contains(partition);
  }

  /**
   * Returns the partitions whose logs had uncommitted batches in one copy of a disk and differ in
   * the other.
   */
  List<PartitionId> changedWhileUncommitted(
      DiskCopy before, DiskCopy after, Map<PartitionId, Long> committedEnds) {
    return locations.entrySet().stream()
        .filter(location -> {
          Segments was = Segments.in(before.filesIn(location.getValue().directory));
          return !was.logs()
                  .equals(Segments.in(after.filesIn(location.getValue().directory)).logs())
              && was.hasBatchFrom(committedEnds.getOrDefault(location.getKey(), 0L));
        })
        .map(Map.Entry::getKey)
        .toList();
  }

  /** Returns true if the disk has ever lost data, including through a simulated operator. */
  boolean hasLost(NodeId node) {
    return everLost.contains(node);
  }

  /**
   * Records that the node is about to lose its page cache, possibly before it has recovered from
   * disk damage.
   */
  void losesPower(NodeId node) {
    lostFromMemory.computeIfPresent(
        node,
        (_, copies) -> {
          copies.add(disks.get(node).copyWithUnflushed());
          return copies;
        });
  }

  /** Records that the disk has all committed records again. */
  void onRecovered(NodeId node) {
    lost.remove(node);
    lostFromMemory.remove(node);
  }

  /** Describes which nodes have the batch, if they are fewer than a quorum. */
  Optional<String> findShortfall(PartitionId partition, long base, int contentCrc) {
    Location location = locations.get(partition);
    if (location == null || isDeleted(partition, base) || markedForDeletion.contains(partition)) {
      return Optional.empty();
    }
    int quorum = quorums.get(partition);
    List<Integer> holders =
        holders(
            partition,
            location,
            segments -> segments.contains(location.compacted, base, contentCrc));
    if (holders.size() < quorum) {
      holders =
          holders(
              partition,
              location,
              segments ->
                  segments.contains(location.compacted, base, contentCrc)
                      || segments.containsAfterCorruption(base, contentCrc));
    }
    return holders.size() >= quorum
        ? Optional.empty()
        : Optional.of(
            "offset %d of %s is durable only on nodes %s, but %d are required"
                .formatted(base, location.directory, holders, quorum));
  }

  /** Returns the nodes that have the batch. Stops searching once a quorum is found. */
  private List<Integer> holders(
      PartitionId partition, Location location, Predicate<Segments> holds) {
    List<Integer> holders = new ArrayList<>();
    for (NodeId node : disks.keySet()) {
      if (holders.size() < quorums.get(partition)
          && (holds.test(segments(node, partition, location.directory))
              || contentBeforeDamage(node, partition).stream()
                  .anyMatch(copy -> holds.test(segments(copy, partition, location.directory))))) {
        holders.add(node.value());
      }
    }
    return holders;
  }

  private Segments segments(NodeId node, PartitionId partition, String directory) {
    return Segments.in(
        files(node, partition, directory),
        () -> journals.batches(disks.get(node)::durableFile, partition, directory));
  }

  /**
   * Returns the largest base offset that the node's journal would restore after a power loss, or
   * -1.
   */
  long lastJournaled(NodeId node, PartitionId partition, String directory) {
    long last = -1;
    for (ByteBuffer bytes : journals.batches(disks.get(node)::durableFile, partition, directory)) {
      for (int at = 0; at < bytes.limit(); at += Batch.sizeAt(bytes, at)) {
        last = Math.max(last, Batch.baseAt(bytes, at));
      }
    }
    return last;
  }

  private Segments segments(DiskCopy copy, PartitionId partition, String directory) {
    return Segments.in(
        copy.filesIn(directory),
        () ->
            journals.batches(
                name -> Optional.ofNullable(copy.files().get(name)).map(ByteBuffer::wrap),
                partition,
                directory));
  }

  private List<DiskCopy> contentBeforeDamage(NodeId node, PartitionId partition) {
    return inMemory.contains(partition)
        ? lostFromMemory.getOrDefault(node, List.of())
        : Optional.ofNullable(lost.get(node)).stream().toList();
  }

  private boolean isDeleted(PartitionId partition, long base) {
    return base < startOf(partition);
  }

  /**
   * Returns the base offset of the first of these batches that a disk does not have flushed and
   * intact, or {@code end} if it has all batches that are not deleted.
   */
  long flushedEnd(NodeId node, PartitionId partition, List<Batch> batches, long end) {
    Location location = locations.get(partition);
    if (location == null) {
      return 0;
    }
    Segments segments = segments(node, partition, location.directory);
    return batches.stream()
        .filter(each -> !isDeleted(partition, each.base()))
        .filter(each -> !segments.contains(location.compacted, each.base(), each.contentCrc()))
        .findFirst()
        .map(Batch::base)
        .orElse(end);
  }

  /** Returns true if a disk has all of these batches that are not deleted. */
  boolean containsAll(NodeId node, PartitionId partition, List<Batch> batches) {
    Location location = locations.get(partition);
    if (location == null) {
      return false;
    }
    NavigableMap<String, ByteBuffer> files = files(node, partition, location.directory);
    Segments segments = segments(node, partition, location.directory);
    // A snapshot covers all metadata before its end offset, even if those records are damaged or
    // deleted.
    long covered = partition.equals(PartitionId.METADATA) ? Segments.snapshotEnd(files) : -1;
    return (partition.equals(PartitionId.METADATA)
            ? segments.start() == 0 || covered >= segments.start()
            : batches.isEmpty()
                || segments.start() <= Math.max(batches.getFirst().base(), startOf(partition)))
        && batches.reversed().stream()
            .filter(each -> each.base() >= covered && !isDeleted(partition, each.base()))
            .allMatch(
                each -> segments.contains(location.compacted, each.base(), each.contentCrc()));
  }
}
