package io.dure.sim.sweep;

import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.log.format.BatchFormat;
import io.dure.log.format.ControlBatch;
import io.dure.log.format.TxnMarker;
import io.dure.log.producer.VerificationGuard;
import io.dure.runtime.partition.api.Partitions.AppendOutcome;
import io.dure.runtime.partition.api.Partitions.Preparation;
import io.dure.runtime.partition.api.Partitions.TxnWriter;
import io.dure.sim.Violation;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.Supplier;

/** Writes to one partition, and checks that each acknowledged record is stored at its offset. */
final class CheckingProducer {
  private final Brokers brokers;
  private final PartitionId partition;
  private final Ledger ledger;
  private final CheckingConsumer consumer;

  CheckingProducer(Brokers brokers, PartitionId partition, Ledger ledger) {
    this.brokers = brokers;
    this.partition = partition;
    this.ledger = ledger;
    this.consumer = new CheckingConsumer(brokers, partition, ledger);
  }

  /** Sends a batch once. Returns its offset if it is acknowledged. */
  OptionalLong trySend(ByteBuffer batch) {
    List<StoredRecord> records = StoredRecord.in(batch);
    return tryAppend(
        records,
        leader ->
            brokers.append(leader, partition, batch, guard(leader, records.getFirst(), batch)));
  }

  /** Sends a batch until it is acknowledged and in the ledger. Returns its offset. */
  long send(ByteBuffer batch) {
    return repeat(StoredRecord.in(batch), () -> trySend(batch));
  }

  /** Ends a transaction as its coordinator does. */
  void endTransaction(long producerId, boolean commit) {
    var marker = new TxnMarker(producerId, (short) 0, 0, commit, (short) 1);
    List<StoredRecord> records = StoredRecord.in(ControlBatch.of(marker, brokers.wallMs()));
    repeat(
        records,
        () -> tryAppend(records, leader -> brokers.appendMarker(leader, partition, marker)));
  }

  private long repeat(List<StoredRecord> records, Supplier<OptionalLong> attempt) {
    var offset = new AtomicLong(-1);
    brokers.await(
        Brokers.name(partition) + " accepts a write",
        () -> {
          attempt.get().ifPresent(offset::set);
          return offset.get() >= 0;
        });
    awaitStored(offset.get(), records);
    return offset.get();
  }

  /** Waits until a leader serves the offsets that it has acknowledged, and compares the records. */
  void awaitStored(long offset, List<StoredRecord> records) {
    brokers.await(
        "%s serves offset %d".formatted(Brokers.name(partition), offset),
        () -> {
          brokers.leader(partition).ifPresent(consumer::readNew);
          return ledger.end() >= offset + records.size();
        });
    for (int i = 0; i < records.size(); i++) {
      if (!Ledger.isSame(records.get(i), ledger.get(offset + i))) {
        throw new Violation(
            "%s: acknowledged records are lost: a write was acknowledged at the offset of %s"
                .formatted(Brokers.name(partition), ledger.get(offset + i)));
      }
    }
  }

  private OptionalLong tryAppend(
      List<StoredRecord> records, Function<NodeId, AppendOutcome> append) {
    Optional<NodeId> leader = brokers.leader(partition);
    if (leader.isEmpty()) {
      return OptionalLong.empty();
    }
    ledger.onSent(records);
    AppendOutcome outcome = append.apply(leader.get());
    brokers.log("%s: %s responds %s".formatted(Brokers.name(partition), leader.get(), outcome));
    return outcome instanceof AppendOutcome.Committed committed
        ? OptionalLong.of(committed.baseOffset())
        : OptionalLong.empty();
  }

  /** Confirms the transaction of a batch, as its coordinator would. */
  private VerificationGuard guard(NodeId leader, StoredRecord first, ByteBuffer batch) {
    if (first.type() != StoredRecord.Type.TRANSACTIONAL) {
      return VerificationGuard.NONE;
    }
    var writer =
        new TxnWriter(first.producerId(), (short) 0, BatchFormat.baseSequence(batch, 0), false);
    Preparation preparation =
        brokers.call(done ->
            brokers
                .partitions(leader)
                .prepareTransactional(partition, writer, Runnable::run, done));
    return preparation instanceof Preparation.NeedsVerification(VerificationGuard guard)
        ? guard
        : VerificationGuard.NONE;
  }
}
