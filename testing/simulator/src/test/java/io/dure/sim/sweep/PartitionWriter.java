package io.dure.sim.sweep;

import io.dure.log.format.BatchBuilder;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Builds the batches of a workload for one partition, and writes each until it is acknowledged. */
final class PartitionWriter {
  /** A batch of an idempotent producer and the offset with which it was acknowledged. */
  record Written(ByteBuffer batch, long offset) {}

  private final Brokers brokers;
  private final CheckingProducer producer;
  private final Runnable afterWrite;
  private final Map<Long, Integer> sequences = new HashMap<>();
  private Optional<Written> last = Optional.empty();

  PartitionWriter(Brokers brokers, CheckingProducer producer, Runnable afterWrite) {
    this.brokers = brokers;
    this.producer = producer;
    this.afterWrite = afterWrite;
  }

  /** Returns the last batch outside a transaction. */
  Written last() {
    return last.orElseThrow();
  }

  void write(long producerId, String key, String value) {
    write(producerId, List.of(key), value);
  }

  /** Writes one batch with a record for each key. */
  void write(long producerId, List<String> keys, String value) {
    writeIdempotent(producerId, keys, Optional.of(value));
  }

  void delete(long producerId, String key) {
    writeIdempotent(producerId, List.of(key), Optional.empty());
  }

  void writeInTransaction(long producerId, String key, String value) {
    producer.send(
        records(List.of(key), Optional.of(value), brokers.wallMs())
            .buildTransactional(producerId, (short) 0, nextSequence(producerId, 1)));
    afterWrite.run();
  }

  void endTransaction(long producerId, boolean commit) {
    producer.endTransaction(producerId, commit);
    afterWrite.run();
  }

  private void writeIdempotent(long producerId, List<String> keys, Optional<String> value) {
    ByteBuffer batch =
        records(keys, value, brokers.wallMs())
            .buildIdempotent(producerId, (short) 0, nextSequence(producerId, keys.size()));
    last = Optional.of(new Written(batch, producer.send(batch)));
    afterWrite.run();
  }

  private int nextSequence(long producerId, int count) {
    return sequences.merge(producerId, count, Integer::sum) - count;
  }

  /** Returns a builder with a record for each key. An empty value makes them tombstones. */
  static BatchBuilder records(List<String> keys, Optional<String> value, long wallMs) {
    var builder = new BatchBuilder();
    keys.forEach(key -> builder.add(bytes(key), value.map(PartitionWriter::bytes), wallMs));
    return builder;
  }

  private static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.ISO_8859_1);
  }
}
