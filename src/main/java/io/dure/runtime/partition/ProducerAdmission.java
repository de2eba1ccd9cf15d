package io.dure.runtime.partition;

import io.dure.base.PartitionId;
import io.dure.log.format.BatchFormat;
import io.dure.log.producer.ProducerTable;
import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.SequencedMap;
import java.util.function.IntSupplier;

/**
 * Decides whether a leader accepts the first batch of a producer that its partition does not know.
 * Accessed only from one event loop.
 *
 * <p>An unknown producer may begin with any sequence number, and may have several batches in
 * flight. A later one must not overtake one that was rejected. So after a rejection, a batch that
 * does not have sequence 0 is accepted only as a retry, and only if no lower sequence was seen.
 */
final class ProducerAdmission {
  /** The error message for the client. */
  static final String NO_MEMORY =
      "the broker's memory for producer state is nearly exhausted, so new producers are delayed;"
          + " reuse producers, or give the broker a larger heap";

  private static final int MAX_WAITING = 4_096;

  /** A client sends the batches that it has in flight within this time. */
  private static final long IN_FLIGHT_MS = 30_000;

  private record Key(PartitionId partition, long producerId, short epoch) {}

  private record Lowest(int sequence, long seenMs) {}

  private final ProducerMemory memory;
  private final IntSupplier replicas;
  private final SequencedMap<Key, Lowest> waiting = new LinkedHashMap<>();
  private long orderedUntilMs = Long.MIN_VALUE;

  /**
   * Creates the admission of one event loop.
   *
   * @param replicas the number of replicas on the loop
   */
  ProducerAdmission(ProducerMemory memory, IntSupplier replicas) {
    this.memory = memory;
    this.replicas = replicas;
  }

  /** Returns whether batches that the table has accepted may be appended now. */
  boolean admit(PartitionId partition, String topic, ProducerTable table, ByteBuffer batches) {
    int at = batches.position();
    long id = BatchFormat.producerId(batches, at);
    if (id == BatchFormat.NO_PRODUCER || table.contains(id)) {
      return true;
    }
    var key = new Key(partition, id, BatchFormat.producerEpoch(batches, at));
    int sequence = BatchFormat.baseSequence(batches, at);
    long nowMs = memory.nowMs();
    Lowest lowest = waiting.get(key);
    boolean known = lowest != null && nowMs < lowest.seenMs() + IN_FLIGHT_MS;
    int lowestSequence = lowest != null && known ? lowest.sequence() : Integer.MAX_VALUE;
    boolean inOrder =
        sequence == 0 || (known ? sequence == lowestSequence : nowMs >= orderedUntilMs);
    if (inOrder && (!memory.isScarce() || memory.admit(table.entries(), replicas.getAsInt()))) {
      waiting.remove(key);
      return true;
    }
    if (inOrder) {
      orderedUntilMs = nowMs + IN_FLIGHT_MS;
    }
    // Sequence 0 needs no entry of its own, so a flood of new producers displaces none.
    if (sequence <= lowestSequence && (known || sequence != 0)) {
      waiting.putLast(key, new Lowest(sequence, nowMs));
      if (waiting.size() > MAX_WAITING) {
        waiting.pollFirstEntry();
      }
    }
    memory.countRejection(topic + "-" + partition.index());
    return false;
  }
}
