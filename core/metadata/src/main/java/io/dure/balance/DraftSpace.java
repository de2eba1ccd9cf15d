package io.dure.balance;

import io.dure.base.NodeId;
import io.dure.metadata.DiskLimits;
import io.dure.metadata.DiskLimits.Mark;
import io.dure.model.DiskReport;
import java.util.List;
import java.util.Optional;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * The disk space that remains while a plan is made. A move takes its space at once, and frees none,
 * so any subset of a plan fits in any order. Brokers and partitions are indexes, as in {@link
 * LayoutDraft}.
 */
final class DraftSpace {
  private final Layout layout;

  /** The first broker that has the same file system. */
  private final int[] volume;

  /** The bytes of copies in progress and of planned ones, by volume. */
  private final long[] promised;

  /** By broker and mark. */
  private final long[][] room;

  /** Each broker's part of its file system; 0 if unknown. */
  private final long[] capacity;

  private final long[] sizes;

  DraftSpace(Layout layout) {
    this.layout = layout;
    DiskLimits limits = layout.space().limits();
    List<NodeId> nodes = layout.brokers().stream().map(Layout.Broker::node).toList();
    volume = new int[nodes.size()];
    promised = new long[nodes.size()];
    capacity = new long[nodes.size()];
    room = new long[nodes.size()][];
    for (int b = 0; b < nodes.size(); b++) {
      NodeId node = nodes.get(b);
      List<NodeId> sharers = limits.sharers(node);
      volume[b] = nodes.indexOf(sharers.getFirst());
      promised[volume[b]] += layout.space().incoming().getOrDefault(node, 0L);
      capacity[b] = limits.report(node).map(DiskReport::totalBytes).orElse(0L) / sharers.size();
      room[b] = Stream.of(Mark.values()).mapToLong(mark -> limits.room(node, mark)).toArray();
      if (layout.space().shedTo().containsKey(node)) {
        // It would shed again what it receives, even if its disk has room by now.
        room[b][Mark.BALANCE.ordinal()] = -1;
      }
    }
    sizes =
        layout.partitions().stream()
            .map(Layout.Partition::id)
            .mapToLong(layout.space().sizes())
            .toArray();
  }

  long size(int p) {
    return sizes[p];
  }

  long room(int broker, Mark mark) {
    return room[broker][mark.ordinal()] - promised[volume[broker]];
  }

  /**
   * Returns the room for a replica of {@code from}, which may be -1. A move within one file system
   * needs its space only while it lasts.
   */
  long room(int from, int to, Mark mark) {
    return room(to, from >= 0 && isSameVolume(from, to) ? Mark.MANUAL : mark);
  }

  boolean isSameVolume(int one, int other) {
    return volume[one] == volume[other];
  }

  /** Takes space for a planned copy, or returns it if {@code bytes} is negative. */
  void promise(int broker, long bytes) {
    promised[volume[broker]] += bytes;
  }

  /** Returns the size to which a broker must reduce its replicas. */
  Optional<Long> shedTo(int broker) {
    return Optional.ofNullable(layout.space().shedTo().get(layout.brokers().get(broker).node()));
  }

  /**
   * Returns the capacities of a group relative to their mean, by broker; all 1 if any is unknown.
   */
  double[] relativeCapacities(BrokerGroup group) {
    boolean isKnown = group.brokers().stream().allMatch(b -> capacity[b] > 0);
    double mean = group.mean(b -> capacity[b]);
    return LongStream.of(capacity).mapToDouble(it -> isKnown ? it / mean : 1).toArray();
  }
}
