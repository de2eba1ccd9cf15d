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
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * Looks at what would certainly be left on the disks if all power went now, without asking any node
 * what it believes.
 */
final class Durability {
  private record Home(String folder, int quorum, boolean compacted) {}

  /** Partitions whose records count as held while they are in memory. */
  private final Set<PartitionId> inMemory = new HashSet<>();

  private final Map<NodeId, SimDisk> disks;
  private final JournalProbe journals = new JournalProbe();
  private final Map<PartitionId, Home> homes = new HashMap<>();
  private final Set<PartitionId> doomed = new HashSet<>();
  private final Map<PartitionId, Long> starts = new HashMap<>();
  private final Map<PartitionId, Long> readable = new HashMap<>();

  /** What disks held before they were damaged, as long as they do not hold all of it again. */
  private final Map<NodeId, DiskCopy> lost = new HashMap<>();

  /** The same with what was only in memory, and had been told to leaders, too. */
  private final Map<NodeId, List<DiskCopy>> lostFromMemory = new HashMap<>();

  private final Set<NodeId> everLost = new HashSet<>();

  Durability(Map<NodeId, SimDisk> disks) {
    this.disks = disks;
  }

  /** Where replicas keep a partition, and how many are a majority of them. */
  void known(PartitionId partition, String folder, int quorum, boolean compacted) {
    homes.put(partition, new Home(folder, quorum, compacted));
  }

  void isInMemory(PartitionId partition) {
    inMemory.add(partition);
  }

  private TreeMap<String, ByteBuffer> files(NodeId node, PartitionId partition, String folder) {
    SimDisk disk = disks.get(node);
    return inMemory.contains(partition) ? disk.heldFiles(folder) : disk.durableFiles(folder);
  }

  /** An epoch begins that commits with so many: from now on no more may be demanded. */
  void led(PartitionId partition, int quorum) {
    homes.computeIfPresent(
        partition,
        (_, home) -> new Home(home.folder, Math.min(home.quorum, quorum), home.compacted));
  }

  /** That epoch is open: all that was committed is held by so many. */
  void open(PartitionId partition, int quorum) {
    homes.computeIfPresent(partition, (_, home) -> new Home(home.folder, quorum, home.compacted));
  }

  /**
   * A leader's log starts there: what was before is deleted, and a repeated batch of it may be
   * acknowledged though nobody keeps it.
   */
  void startsAt(PartitionId partition, long start) {
    starts.merge(partition, start, Math::max);
  }

  /** A leader gives nobody what is before that, though it may stand in the same batch. */
  void readableFrom(PartitionId partition, long offset) {
    readable.merge(partition, offset, Math::max);
  }

  /** Only what is before {@code known} still counts as deleted: more was known to lost replicas. */
  void lost(PartitionId partition, long known) {
    starts.computeIfPresent(partition, (_, start) -> Math.min(start, known));
    readable.computeIfPresent(partition, (_, start) -> Math.min(start, known));
  }

  long readableFrom(PartitionId partition) {
    return readable.getOrDefault(partition, 0L);
  }

  private long startOf(PartitionId partition) {
    return starts.getOrDefault(partition, 0L);
  }

  /** Somebody asked for it to be deleted: copies may go at any time. */
  void doomed(PartitionId partition) {
    doomed.add(partition);
  }

  boolean isDoomed(PartitionId partition) {
    return doomed.contains(partition);
  }

  /**
   * The disk is about to lose something. What it holds now was told to leaders, who may count it
   * for what they commit a moment later.
   */
  void damaged(NodeId node) {
    everLost.add(node);
    lost.put(node, disks.get(node).copy());
    lostFromMemory.put(node, new ArrayList<>(List.of(disks.get(node).copyWithUnflushed())));
  }

  /** Whether a log had uncommitted batches in one copy of a disk, and differs in the other. */
  boolean changesUncommitted(
      DiskCopy before, DiskCopy after, Map<PartitionId, Long> committedEnds) {
    return homes.entrySet().stream()
        .anyMatch(home -> {
          Segments was = Segments.in(before.filesIn(home.getValue().folder));
          return !was.logs().equals(Segments.in(after.filesIn(home.getValue().folder)).logs())
              && was.haveBatchFrom(committedEnds.getOrDefault(home.getKey(), 0L));
        });
  }

  /** Whether the disk has ever lost something, also at the hands of a simulated person. */
  boolean hasLost(NodeId node) {
    return everLost.contains(node);
  }

  /** Its memory is about to be lost, perhaps before it has copied what its disk had lost. */
  void losesPower(NodeId node) {
    lostFromMemory.computeIfPresent(
        node,
        (_, copies) -> {
          copies.add(disks.get(node).copyWithUnflushed());
          return copies;
        });
  }

  /** The disk holds all that is committed again. */
  void whole(NodeId node) {
    lost.remove(node);
    lostFromMemory.remove(node);
  }

  /** Says who holds the batch, when these are not enough. */
  Optional<String> lacks(PartitionId partition, long base, int contentCrc) {
    Home home = homes.get(partition);
    if (home == null || isDeleted(partition, base) || doomed.contains(partition)) {
      return Optional.empty();
    }
    List<Integer> holders =
        holders(partition, home, segments -> segments.hold(home.compacted, base, contentCrc));
    if (holders.size() < home.quorum) {
      holders =
          holders(
              partition,
              home,
              segments ->
                  segments.hold(home.compacted, base, contentCrc)
                      || segments.holdBehindDamage(base, contentCrc));
    }
    return holders.size() >= home.quorum
        ? Optional.empty()
        : Optional.of(
            "offset %d of %s is durable on nodes %s only, %d are needed"
                .formatted(base, home.folder, holders, home.quorum));
  }

  /** Looks no further once a quorum is found. */
  private List<Integer> holders(PartitionId partition, Home home, Predicate<Segments> holds) {
    List<Integer> holders = new ArrayList<>();
    for (NodeId node : disks.keySet()) {
      if (holders.size() < home.quorum
          && (holds.test(segments(node, partition, home.folder))
              || heldBefore(node, partition).stream()
                  .anyMatch(copy -> holds.test(segments(copy, partition, home.folder))))) {
        holders.add(node.value());
      }
    }
    return holders;
  }

  private Segments segments(NodeId node, PartitionId partition, String folder) {
    return Segments.in(
        files(node, partition, folder),
        () -> journals.batches(disks.get(node)::durableFile, partition, folder));
  }

  /** The largest base offset that the node's journal would bring back after a power cut, or -1. */
  long lastJournaled(NodeId node, PartitionId partition, String folder) {
    long last = -1;
    for (ByteBuffer bytes : journals.batches(disks.get(node)::durableFile, partition, folder)) {
      for (int at = 0; at < bytes.limit(); at += Batch.sizeAt(bytes, at)) {
        last = Math.max(last, Batch.baseAt(bytes, at));
      }
    }
    return last;
  }

  private Segments segments(DiskCopy copy, PartitionId partition, String folder) {
    return Segments.in(
        copy.filesIn(folder),
        () ->
            journals.batches(
                name -> Optional.ofNullable(copy.files().get(name)).map(ByteBuffer::wrap),
                partition,
                folder));
  }

  private List<DiskCopy> heldBefore(NodeId node, PartitionId partition) {
    return inMemory.contains(partition)
        ? lostFromMemory.getOrDefault(node, List.of())
        : Optional.ofNullable(lost.get(node)).stream().toList();
  }

  private boolean isDeleted(PartitionId partition, long base) {
    return base < startOf(partition);
  }

  /**
   * Returns the base offset of the first of these batches that one disk does not hold, flushed and
   * as it was written; {@code end} if it holds all but the deleted ones.
   */
  long flushedEnd(NodeId node, PartitionId partition, List<Batch> batches, long end) {
    Home home = homes.get(partition);
    if (home == null) {
      return 0;
    }
    Segments segments = segments(node, partition, home.folder);
    return batches.stream()
        .filter(each -> !isDeleted(partition, each.base()))
        .filter(each -> !segments.hold(home.compacted, each.base(), each.contentCrc()))
        .findFirst()
        .map(Batch::base)
        .orElse(end);
  }

  /** Whether one disk holds all these batches but the deleted ones. */
  boolean holdsAll(NodeId node, PartitionId partition, List<Batch> batches) {
    Home home = homes.get(partition);
    if (home == null) {
      return false;
    }
    TreeMap<String, ByteBuffer> files = files(node, partition, home.folder);
    Segments segments = segments(node, partition, home.folder);
    // A snapshot stands for all metadata before its end, damaged or dropped.
    long covered = partition.equals(PartitionId.METADATA) ? Segments.snapshotEnd(files) : -1;
    return (partition.equals(PartitionId.METADATA)
            ? segments.start() == 0 || covered >= segments.start()
            : batches.isEmpty()
                || segments.start() <= Math.max(batches.getFirst().base(), startOf(partition)))
        && batches.reversed().stream()
            .filter(each -> each.base() >= covered && !isDeleted(partition, each.base()))
            .allMatch(each -> segments.hold(home.compacted, each.base(), each.contentCrc()));
  }
}
