package io.dure.sim.queue;

import io.dure.base.PartitionId;
import io.dure.log.format.BatchBuilder;
import io.dure.log.format.LogRecord;
import io.dure.log.format.TxnMarker;
import io.dure.runtime.partition.api.Partitions;
import io.dure.share.core.DeliveryTime;
import io.dure.sim.SimRng;
import io.dure.sim.SimScheduler;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;

/**
 * Writes records with hot, rare and missing keys to one partition. It does not retry, because the
 * rules apply to whatever is committed. It also acts as the coordinator of its transactions.
 */
final class RecordProducer {
  private static final long TIMEOUT_MS = 1_000;
  private static final int MAX_RECORDS = 2_500;

  private final Brokers brokers;
  private final SimScheduler scheduler;
  private final SimRng rng;
  private final QueueProfile profile;
  private final CommittedRecords logs;
  private final PartitionId partition;
  private long nextProducerId = 1;
  private int nextValue;

  RecordProducer(
      Brokers brokers,
      SimScheduler scheduler,
      SimRng rng,
      QueueProfile profile,
      CommittedRecords logs,
      PartitionId partition) {
    this.brokers = brokers;
    this.scheduler = scheduler;
    this.rng = rng;
    this.profile = profile;
    this.logs = logs;
    this.partition = partition;
  }

  /** Produces until the time, and ends transactions from then on as well. */
  void runUntil(long untilMs) {
    brokers
        .leaderOf(partition)
        .ifPresent(leader -> {
          if (scheduler.nowMs() < untilMs && logs.of(partition).size() < MAX_RECORDS) {
            produce(leader.sim().node().partitions());
          }
          for (long producer : logs.openTransactions(partition)) {
            if (rng.below(3) == 0) {
              endTransaction(leader.sim().node().partitions(), producer);
            }
          }
        });
    scheduler.afterMs(rng.between(5, 80), () -> runUntil(untilMs));
  }

  private void produce(Partitions leader) {
    var builder = new BatchBuilder();
    boolean isBurst = profile.hasBacklog() && rng.below(2) == 0;
    for (long left = isBurst ? rng.between(30, 70) : rng.between(1, 5); left > 0; left--) {
      builder.add(key(), Optional.of(bytes("v" + nextValue++)), headers(), wallMs());
    }
    long deadlineMs = scheduler.nowMs() + TIMEOUT_MS;
    if (!profile.hasTransactions() || rng.below(3) > 0) {
      leader.append(partition, builder.build(), -1, deadlineMs, Runnable::run, _ -> {});
      return;
    }
    long producer = nextProducerId++;
    ByteBuffer batch = builder.buildTransactional(producer, (short) 0, 0);
    leader.prepareTransactional(
        partition,
        new Partitions.TxnWriter(producer, (short) 0, 0, false),
        Runnable::run,
        preparation -> {
          if (preparation instanceof Partitions.Preparation.NeedsVerification(var guard)) {
            leader.append(partition, batch, -1, guard, deadlineMs, Runnable::run, _ -> {});
          }
        });
  }

  private void endTransaction(Partitions leader, long producer) {
    var marker = new TxnMarker(producer, (short) 0, 0, producer % 2 == 0, (short) 0);
    leader.appendMarker(
        partition, marker, -1, scheduler.nowMs() + TIMEOUT_MS, Runnable::run, _ -> {});
  }

  private Optional<byte[]> key() {
    return switch (rng.below(10)) {
      case 0 -> Optional.empty();
      case 1 -> Optional.of(bytes("hot" + rng.below(3)));
      default -> Optional.of(bytes("k" + rng.below(profile.hasBacklog() ? 300 : 30)));
    };
  }

  /** Adds delivery times also where the topic does not honor them. */
  private List<LogRecord.Header> headers() {
    if (rng.below((profile.hasBacklog() && profile.deliversLater()) ? 2 : 10) == 0) {
      String time = Long.toString(wallMs() + rng.between(-500, 4_000));
      return List.of(new LogRecord.Header(DeliveryTime.HEADER, Optional.of(bytes(time))));
    }
    return rng.below(5) == 0
        ? List.of(new LogRecord.Header("trace", Optional.of(bytes("t" + nextValue))))
        : List.of();
  }

  private long wallMs() {
    return History.WALL_ORIGIN_MS + scheduler.nowMs();
  }

  private static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }
}
