package io.dure.broker.produce;

import io.dure.runtime.loop.Loop;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import java.util.Queue;

/**
 * Keeps the transactional produce requests of each producer in order: a request starts when the
 * previous one has passed its batches to the partitions or given them up. Otherwise a batch could
 * overtake an earlier one whose transaction is still being confirmed, and be refused as out of
 * sequence, which is fatal for the producer.
 *
 * <p>Holds only requests in flight, whose memory the connection bounds; each ends by its deadline.
 * Confined to one event loop, which owns the producer's connection.
 */
final class TransactionalProduceQueues {
  private final Loop loop;

  /** By transactional id; the first request of a queue is running. Empty queues are removed. */
  private final Map<String, Queue<TransactionalProduce>> lanes = new HashMap<>();

  TransactionalProduceQueues(Loop loop) {
    this.loop = loop;
  }

  void start(String transactionalId, TransactionalProduce produce) {
    Queue<TransactionalProduce> lane =
        lanes.computeIfAbsent(transactionalId, _ -> new ArrayDeque<>());
    lane.add(produce);
    if (lane.size() == 1) {
      begin(transactionalId, produce);
    }
  }

  private void begin(String transactionalId, TransactionalProduce produce) {
    produce.start(() -> handedOver(transactionalId));
  }

  private void handedOver(String transactionalId) {
    Queue<TransactionalProduce> lane = lanes.getOrDefault(transactionalId, new ArrayDeque<>());
    lane.poll();
    TransactionalProduce next = lane.peek();
    if (next == null) {
      lanes.remove(transactionalId);
    } else {
      loop.execute(() -> begin(transactionalId, next));
    }
  }
}
