package io.dure.net;

import io.dure.base.PartitionHash;
import java.util.ArrayDeque;
import java.util.BitSet;
import java.util.List;
import org.apache.kafka.common.message.ProduceRequestData;

/**
 * Estimates to how many partitions the pending produce requests of a connection write.
 *
 * <p>The Java producer reserves {@code batch.size} for every unacknowledged batch, however small it
 * is, and has memory for 2,048 by default. If too many are in flight, too few remain to collect
 * records for each partition, and its batches shrink to one or two records. Kafka prevents this by
 * reading one request at a time. Confined to the connection's event loop.
 */
final class PartitionsInFlight {
  /** Two requests of the default size with full batches. */
  static final int LIMIT = 128;

  /** Five requests with fewer batches stay below the limit, so they are not tracked. */
  private static final int MIN_BATCHES = LIMIT / 5;

  private static final int BITS = 4_096;

  private record Pending(Object request, BitSet partitions) {}

  private final ArrayDeque<Pending> pending = new ArrayDeque<>(0);
  private boolean isFull;

  /**
   * @param request identifies the request in {@link #remove}
   */
  void add(Object request, ProduceRequestData data) {
    int batches = 0;
    for (var topic : data.topicData()) {
      batches += topic.partitionData().size();
    }
    if (batches < MIN_BATCHES) {
      return;
    }
    var partitions = new BitSet(BITS);
    for (var topic : data.topicData()) {
      int first = PartitionHash.of(List.of(topic.name(), topic.topicId()), 0);
      topic.partitionData().forEach(it -> partitions.set(Math.floorMod(first + it.index(), BITS)));
    }
    pending.add(new Pending(request, partitions));
    count();
  }

  /** Requests must be removed in the order in which they were added. */
  void remove(Object request) {
    if (!pending.isEmpty() && pending.element().request().equals(request)) {
      pending.remove();
      count();
    }
  }

  boolean isFull() {
    return isFull;
  }

  private void count() {
    var all = new BitSet(BITS);
    pending.forEach(it -> all.or(it.partitions()));
    isFull = all.cardinality() > LIMIT;
  }
}
