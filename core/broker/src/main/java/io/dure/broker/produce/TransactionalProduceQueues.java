package io.dure.broker.produce;

import io.dure.runtime.loop.Loop;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import java.util.Queue;

/**
 * Preserves the order of each producer's transactional produce requests. A request starts once the
 * previous one has passed its batches to the partitions or failed them. Otherwise a batch could
 * overtake an earlier one whose transaction is still being verified and be rejected as out of
 * sequence, which is fatal for the producer.
 *
 * <p>The queues contain only requests in flight, whose memory is bounded by the connection, and
 * each request completes by its deadline. Confined to the event loop that owns the producer's
 * connection.
 */
final class TransactionalProduceQueues {
  private final Loop loop;

  /**
   * The queues by transactional ID. The request at the head of a queue is in progress. Empty queues
   * are removed.
   */
  private final Map<String, Queue<TransactionalProduce>> queues = new HashMap<>();

  TransactionalProduceQueues(Loop loop) {
    this.loop = loop;
  }

  void start(String transactionalId, TransactionalProduce produce) {
    Queue<TransactionalProduce> queue =
        queues.computeIfAbsent(transactionalId, _ -> new ArrayDeque<>());
    queue.add(produce);
    if (queue.size() == 1) {
      begin(transactionalId, produce);
    }
  }

  private void begin(String transactionalId, TransactionalProduce produce) {
    produce.start(() -> onSubmitted(transactionalId));
  }

  private void onSubmitted(String transactionalId) {
    Queue<TransactionalProduce> queue = queues.getOrDefault(transactionalId, new ArrayDeque<>());
    queue.poll();
    TransactionalProduce next = queue.peek();
    if (next == null) {
      queues.remove(transactionalId);
    } else {
      loop.execute(() -> begin(transactionalId, next));
    }
  }
}
