package io.dure.sim.sweep;

import io.dure.base.NodeId;
import io.dure.runtime.settings.DirectSettings;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** The topic of a history and what its producers write. */
enum Workload {
  /** Small batches, which are acknowledged from the journal. */
  JOURNALED,

  /**
   * As {@link #JOURNALED}, on two replicas. The stale broker has none, and is only the third vote.
   */
  PAIR,

  /** Large batches, which bypass the journal and are flushed in the log. */
  FLUSHED,

  /** Small batches, and large ones that skip the journal. Both are written from the tail cache. */
  DIRECT,

  /** Batches that are acknowledged from the page cache. */
  REPLICATED,

  /** Committed and aborted transactions, of which one is always open. */
  TRANSACTIONS,

  /** Overwritten and deleted keys and aborted transactions, which compaction removes. */
  COMPACTION,

  /** Transactions, whose segments leave the disks as soon as they are uploaded. */
  TIERED;

  /** The idempotent producer. */
  private static final long PRODUCER = 10;

  private static final long TRANSACTIONAL_PRODUCER = 20;
  private static final int LARGE_VALUE_BYTES = 270;

  /**
   * Returns the topic settings. Segments and index intervals are small, so that each log has
   * several of them.
   */
  Map<String, Optional<String>> topicConfigs() {
    var all = new TreeMap<String, Optional<String>>();
    all.put("internal.segment.bytes", Optional.of("700"));
    all.put("index.interval.bytes", Optional.of("200"));
    Map<String, String> own =
        switch (this) {
          case JOURNALED, TRANSACTIONS -> Map.of();
          case PAIR -> Map.of("min.insync.replicas", "1");
          case FLUSHED, DIRECT -> Map.of("internal.segment.bytes", "1500");
          case TIERED ->
              Map.of(
                  "internal.segment.bytes", "300",
                  "remote.storage.enable", "true",
                  "local.retention.bytes", "1");
          case REPLICATED -> Map.of("durability", "replicated");
          case COMPACTION ->
              Map.of(
                  "cleanup.policy", "compact",
                  "min.cleanable.dirty.ratio", "0.01",
                  "delete.retention.ms", "1000");
        };
    own.forEach((key, value) -> all.put(key, Optional.of(value)));
    return all;
  }

  /** Returns those of the brokers that have a replica. */
  List<NodeId> replicasAmong(List<NodeId> brokers) {
    return brokers.stream().filter(it -> this != PAIR || !it.equals(Brokers.STALE)).toList();
  }

  DirectSettings direct() {
    return this == DIRECT ? new DirectSettings(16 << 10, 512, 1_024) : DirectSettings.of(0);
  }

  /** Writes one round of records. Rounds are numbered from 0. */
  void write(PartitionWriter writer, int round) {
    String value = "v" + round;
    switch (this) {
      case JOURNALED, PAIR, REPLICATED -> {
        writer.write(PRODUCER, "a", value + ".".repeat(40));
        writer.write(PRODUCER, List.of("b", "c"), value + ".".repeat(20));
      }
      case DIRECT -> {
        JOURNALED.write(writer, round);
        writer.write(PRODUCER, "d", value + ".".repeat(LARGE_VALUE_BYTES));
      }
      case FLUSHED -> {
        writer.write(PRODUCER, "a", value + ".".repeat(LARGE_VALUE_BYTES));
        writer.write(PRODUCER, List.of("b", "c"), value + ".".repeat(LARGE_VALUE_BYTES / 2));
      }
      case TRANSACTIONS, TIERED -> {
        // Each transaction spans a round, and therefore elections, restarts and the end of the
        // history.
        writer.writeInTransaction(TRANSACTIONAL_PRODUCER + round % 2, "a", value);
        if (round > 0) {
          writer.endTransaction(TRANSACTIONAL_PRODUCER + (round - 1) % 2, round % 3 == 0);
        }
        writer.write(PRODUCER, "b", value);
      }
      case COMPACTION -> {
        writer.write(PRODUCER, List.of("overwritten", "key" + round), value);
        if (round % 2 == 0) {
          writer.writeInTransaction(TRANSACTIONAL_PRODUCER, "aborted" + round, value);
        } else {
          writer.endTransaction(TRANSACTIONAL_PRODUCER, false);
          writer.delete(PRODUCER, "key" + (round - 1));
        }
      }
    }
  }
}
