package io.dure.runtime.partition.append;

import io.dure.base.PartitionId;
import io.dure.log.format.BatchFormat;
import io.dure.log.producer.ProducerTable;
import io.dure.runtime.partition.api.Partitions.AppendOutcome;
import io.dure.wire.WireError;
import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.function.IntSupplier;

/**
 * Decides whether a leader accepts the first batch of a producer that is unknown to the partition.
 * Accessed only from one event loop.
 *
 * <p>An unknown producer may start at any sequence number and may have several batches in flight. A
 * later batch must not overtake one that was rejected, either by this leader or by any broker
 * before this one became the leader (KAFKA-15591). After either event, a batch with a nonzero
 * sequence is therefore accepted only as a retry, and only if no lower sequence was seen.
 */
public final class ProducerAdmission {
  private static final String NO_MEMORY =
      "the broker's memory for producer state is nearly exhausted, so new producers are delayed;"
          + " reuse producers, or give the broker a larger heap";

  private static final String EARLIER_BATCH_FIRST =
      "an earlier batch of this producer may have been rejected; retry the batches in order";

  private static final int MAX_WAITING = 4_096;

  /** The time within which a client sends its in-flight batches. */
  private static final long IN_FLIGHT_MS = 30_000;

  private record Key(PartitionId partition, long producerId, short epoch) {}

  private record Lowest(int sequence, long seenMs) {}

  private record Attempt(Key producer, int sequence, long crc) {
    static Attempt of(PartitionId partition, ByteBuffer batch) {
      int at = batch.position();
      return new Attempt(
          new Key(
              partition, BatchFormat.producerId(batch, at), BatchFormat.producerEpoch(batch, at)),
          BatchFormat.baseSequence(batch, at),
          BatchFormat.crcOf(batch, at));
    }
  }

  private final ProducerMemory memory;
  private final IntSupplier replicas;
  private final SequencedMap<Key, Lowest> waiting = new LinkedHashMap<>();

  /** The batches whose records were rejected, with the monotonic time until which that holds. */
  private final SequencedMap<Attempt, Long> invalid = new LinkedHashMap<>();

  private long orderedUntilMs = Long.MIN_VALUE;

  /**
   * Creates the admission control for one event loop.
   *
   * @param replicas the number of replicas on the loop
   */
  public ProducerAdmission(ProducerMemory memory, IntSupplier replicas) {
    this.memory = memory;
    this.replicas = replicas;
  }

  /** Called when a replica on this loop becomes the leader of its partition. */
  public void onLeaderChange() {
    orderedUntilMs = memory.nowMs() + IN_FLIGHT_MS;
  }

  /** Called when batches are rejected for a reason that may have ended at the producer's next. */
  void onRejected(ByteBuffer batches) {
    if (BatchFormat.producerId(batches, batches.position()) != BatchFormat.NO_PRODUCER) {
      orderedUntilMs = memory.nowMs() + IN_FLIGHT_MS;
    }
  }

  /** Called before a producer learns that the records of a batch are invalid. */
  void onInvalid(PartitionId partition, ByteBuffer batch) {
    invalid.putIfAbsent(Attempt.of(partition, batch), memory.nowMs() + IN_FLIGHT_MS);
    if (invalid.size() > MAX_WAITING) {
      invalid.pollFirstEntry();
    }
  }

  /**
   * Rejects another attempt of an invalid batch. It may have been checked with an earlier rule, and
   * must not be stored after its producer has reported a failure.
   */
  Optional<AppendOutcome.Rejected> repeatedRejection(PartitionId partition, ByteBuffer batch) {
    while (!invalid.isEmpty() && invalid.firstEntry().getValue() <= memory.nowMs()) {
      invalid.pollFirstEntry();
    }
    return invalid.isEmpty() || !invalid.containsKey(Attempt.of(partition, batch))
        ? Optional.empty()
        : Optional.of(
            new AppendOutcome.Rejected(
                WireError.INVALID_RECORD,
                "another attempt of this batch has been rejected as invalid",
                Optional.empty()));
  }

  /**
   * Returns the reason why batches accepted by the producer table must be retried, or empty if they
   * are admitted.
   */
  Optional<String> rejection(
      PartitionId partition, String topic, ProducerTable table, ByteBuffer batches) {
    int at = batches.position();
    long id = BatchFormat.producerId(batches, at);
    if (id == BatchFormat.NO_PRODUCER || table.contains(id)) {
      return Optional.empty();
    }
    var key = new Key(partition, id, BatchFormat.producerEpoch(batches, at));
    int sequence = BatchFormat.baseSequence(batches, at);
    long nowMs = memory.nowMs();
    Lowest lowest = waiting.get(key);
    boolean known = lowest != null && nowMs < lowest.seenMs() + IN_FLIGHT_MS;
    int lowestSequence = lowest != null && known ? lowest.sequence() : Integer.MAX_VALUE;
    boolean inOrder =
        sequence == 0 || (known ? sequence == lowestSequence : nowMs >= orderedUntilMs);
    if (inOrder && memory.admit(table.entries(), replicas.getAsInt())) {
      waiting.remove(key);
      return Optional.empty();
    }
    if (inOrder) {
      orderedUntilMs = nowMs + IN_FLIGHT_MS;
      memory.countRejection(topic + "-" + partition.index());
    }
    // Sequence 0 needs no entry, so a flood of new producers evicts no entries.
    if (sequence <= lowestSequence && (known || sequence != 0)) {
      waiting.putLast(key, new Lowest(sequence, nowMs));
      if (waiting.size() > MAX_WAITING) {
        waiting.pollFirstEntry();
      }
    }
    return Optional.of(inOrder ? NO_MEMORY : EARLIER_BATCH_FIRST);
  }
}
