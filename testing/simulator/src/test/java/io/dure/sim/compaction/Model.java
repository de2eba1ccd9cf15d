package io.dure.sim.compaction;

import io.dure.log.format.TxnMarker;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The uncompacted log: all batches that leaders have appended and not truncated. */
final class Model {
  /** One record; a tombstone if it has no value. */
  record Item(String key, Optional<String> value, long timestampMs) {}

  /**
   * One batch.
   *
   * @param producer the producer ID, or -1 if the batch has none
   * @param sequence the sequence number of the first record
   * @param marker present in a batch that ends a transaction, which has no items
   */
  record Batch(
      long from,
      long end,
      long producer,
      short epoch,
      int sequence,
      boolean transactional,
      Optional<TxnMarker> marker,
      List<Item> items) {}

  /** The maximum number of in-flight batches of a producer, as in Kafka's clients. */
  private static final int MAX_IN_FLIGHT = 5;

  private final List<Batch> batches = new ArrayList<>();

  /**
   * For each producer ID, the offset below which its batches were acknowledged and are never
   * retried.
   */
  private final Map<Long, Long> acknowledgedEnds = new HashMap<>();

  long end() {
    return batches.isEmpty() ? 0 : batches.getLast().end();
  }

  List<Batch> batches() {
    return batches;
  }

  void append(Batch batch) {
    batches.add(batch);
    List<Batch> latest = latestOf(batch.producer());
    if (latest.size() > MAX_IN_FLIGHT) {
      Batch oldest = latest.get(latest.size() - MAX_IN_FLIGHT);
      acknowledgedEnds.merge(batch.producer(), oldest.from(), Math::max);
    }
  }

  void truncateTo(long end) {
    batches.removeIf(batch -> batch.from() >= end);
    acknowledgedEnds.replaceAll((_, answered) -> Math.min(answered, end));
  }

  /**
   * Returns the batches that a producer may retry, oldest first. A batch with five successors was
   * acknowledged before the last of them was sent, even if that successor has since been truncated.
   */
  List<Batch> retriableBatches(long producer) {
    long answered = acknowledgedEnds.getOrDefault(producer, 0L);
    return latestOf(producer).stream().filter(batch -> batch.from() >= answered).toList();
  }

  /**
   * Returns the batches that a producer wrote in its latest epoch, oldest first, without markers.
   */
  List<Batch> latestOf(long producer) {
    short latest = epochOf(producer);
    return batches.stream()
        .filter(b -> b.producer() == producer && b.epoch() == latest && b.marker().isEmpty())
        .toList();
  }

  short epochOf(long producer) {
    short latest = 0;
    for (Batch batch : batches) {
      latest = batch.producer() == producer ? batch.epoch() : latest;
    }
    return latest;
  }

  boolean isOpen(long producer) {
    boolean open = false;
    for (Batch batch : batches) {
      open = batch.producer() == producer ? batch.marker().isEmpty() : open;
    }
    return open;
  }

  /**
   * Returns the last stable offset: the start of the first transaction without a marker below
   * {@code committed}, or {@code committed}.
   */
  long lastStableOffset(long committed) {
    Map<Long, Long> open = new HashMap<>();
    for (Batch batch : batches) {
      if (batch.marker().isPresent() && batch.from() < committed) {
        open.remove(batch.producer());
      } else if (batch.transactional() && batch.marker().isEmpty()) {
        open.putIfAbsent(batch.producer(), batch.from());
      }
    }
    return Math.min(committed, open.values().stream().min(Long::compare).orElse(committed));
  }

  /**
   * Returns the last value of each key below {@code bound}, as seen by a read-committed consumer.
   */
  Map<String, String> values(long bound) {
    Map<Long, Boolean> committed = new HashMap<>();
    List<Batch> counted = new ArrayList<>();
    // Iterate backward, because a marker determines the outcome of the records before it.
    for (Batch batch : batches.reversed()) {
      if (batch.marker().isPresent()) {
        committed.put(batch.producer(), batch.marker().get().commit());
      } else if (batch.from() < bound
          && (!batch.transactional() || committed.getOrDefault(batch.producer(), false))) {
        counted.add(batch);
      }
    }
    Map<String, String> values = new HashMap<>();
    for (Batch batch : counted.reversed()) {
      for (Item item : batch.items()) {
        put(values, item.key(), item.value());
      }
    }
    return values;
  }

  static void put(Map<String, String> values, String key, Optional<String> value) {
    value.ifPresentOrElse(v -> values.put(key, v), () -> values.remove(key));
  }
}
