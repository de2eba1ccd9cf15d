package io.dure.broker.produce;

import io.dure.base.PartitionId;
import io.dure.broker.coordinator.TransactionVerifier;
import io.dure.log.producer.VerificationGuard;
import io.dure.runtime.loop.Loop;
import io.dure.runtime.partition.api.Partitions;
import io.dure.runtime.partition.api.Partitions.Preparation;
import io.dure.runtime.partition.api.Partitions.TxnWriter;
import io.dure.txn.NamedPartition;
import io.dure.wire.WireError;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The transactional batches of one produce request. A batch is appended once its transaction is
 * known to be open on the partition. If the partition does not know that, the transaction
 * coordinator has to confirm it, with one request for all such partitions (KIP-890). Confined to
 * the connection's event loop, without blocking it.
 *
 * <pre>
 *   prepare at each partition ── open there ─────────────────────────▶ append
 *        ├── to be confirmed ── coordinator: verify, or add (v12 on) ─▶ append with the guard
 *        └── marker of the previous transaction pending ─▶ retry after a pause
 * </pre>
 */
final class TransactionalProduce {
  private static final short FIRST_VERSION_WITH_ABORTABLE = 11;
  private static final short FIRST_VERSION_THAT_ADDS = 12;

  /**
   * Maximum number of attempts while markers of the previous transaction are being written.
   * Retrying here is faster than an error, after which the client would wait for its retry back-off
   * in every transaction.
   */
  private static final int MAX_TRIES = 20;

  private static final long PAUSE_MS = 5;
  private static final String NOT_ADDED = "Partition was not added to the transaction";
  private static final String UNABLE =
      "Unable to verify the partition has been added to the transaction. Underlying error: ";

  private final TransactionVerifier gate;
  private final Partitions partitions;
  private final Loop loop;
  private final String transactionalId;
  private final short version;
  private final long deadlineMs;

  /** Batches to prepare, now or in the next attempt. */
  private final List<Item> items = new ArrayList<>();

  private final List<Guarded> toConfirm = new ArrayList<>();
  private int preparing;
  private int tries;
  private Runnable handedOver = () -> {};

  /**
   * The batch of one partition; {@code part} is the partition by topic name, as transactions
   * identify it.
   */
  private record Item(
      PartitionId partition, NamedPartition part, ByteBuffer batch, PendingProduce.Slot slot) {}

  private record Guarded(Item item, VerificationGuard guard) {}

  TransactionalProduce(
      TransactionVerifier gate,
      Partitions partitions,
      Loop loop,
      String transactionalId,
      short version,
      long deadlineMs) {
    this.gate = gate;
    this.partitions = partitions;
    this.loop = loop;
    this.transactionalId = transactionalId;
    this.version = version;
    this.deadlineMs = deadlineMs;
  }

  void add(PartitionId partition, NamedPartition part, ByteBuffer batch, PendingProduce.Slot slot) {
    items.add(new Item(partition, part, batch, slot));
  }

  boolean isEmpty() {
    return items.isEmpty();
  }

  /**
   * Starts the appends. Called once, after all batches were added.
   *
   * @param handedOver runs once, when every batch has been passed to its partition or refused
   */
  void start(Runnable handedOver) {
    this.handedOver = handedOver;
    prepare();
  }

  private void prepare() {
    long producer = BatchValidator.producerId(items.getFirst().batch());
    short epoch = BatchValidator.producerEpoch(items.getFirst().batch());
    boolean one =
        items.stream()
            .allMatch(item ->
                BatchValidator.producerId(item.batch()) == producer
                    && BatchValidator.producerEpoch(item.batch()) == epoch);
    if (!one) {
      items.forEach(item ->
          item.slot()
              .refused(
                  WireError.INVALID_PRODUCER_ID_MAPPING,
                  "Transactional records contained more than one producer ID",
                  Optional.empty()));
      handedOver.run();
      return;
    }
    tries++;
    List<Item> all = List.copyOf(items);
    items.clear();
    preparing = all.size();
    for (Item item : all) {
      var writer =
          new TxnWriter(
              producer,
              epoch,
              BatchValidator.baseSequence(item.batch()),
              version >= FIRST_VERSION_THAT_ADDS);
      partitions.prepareTransactional(
          item.partition(),
          writer,
          loop,
          preparation -> prepared(item, preparation, producer, epoch));
    }
  }

  private void prepared(Item item, Preparation preparation, long producer, short epoch) {
    switch (preparation) {
      case Preparation.Open _ -> append(item, VerificationGuard.NONE);
      case Preparation.ToConfirm(VerificationGuard guard) ->
          toConfirm.add(new Guarded(item, guard));
      case Preparation.Refused r when r.error() == WireError.CONCURRENT_TRANSACTIONS ->
          unfinishedBefore(item);
      case Preparation.Refused r -> item.slot().refused(r.error(), r.reason(), r.where());
    }
    preparing--;
    if (preparing > 0) {
      return;
    }
    if (toConfirm.isEmpty()) {
      endRound();
    } else {
      gate.confirm(
          transactionalId,
          producer,
          epoch,
          toConfirm.stream().map(each -> each.item().part()).toList(),
          version >= FIRST_VERSION_THAT_ADDS,
          deadlineMs,
          loop,
          this::confirmed);
    }
  }

  private void confirmed(Map<NamedPartition, WireError> errors) {
    List<Guarded> asked = List.copyOf(toConfirm);
    toConfirm.clear();
    for (Guarded each : asked) {
      WireError error =
          errors.getOrDefault(each.item().part(), WireError.COORDINATOR_NOT_AVAILABLE);
      if (error == WireError.NONE) {
        append(each.item(), each.guard());
      } else if (error == WireError.CONCURRENT_TRANSACTIONS) {
        unfinishedBefore(each.item());
      } else {
        refuse(each.item().slot(), error);
      }
    }
    endRound();
  }

  private void unfinishedBefore(Item item) {
    if (version >= FIRST_VERSION_THAT_ADDS && tries < MAX_TRIES) {
      items.add(item);
    } else {
      refuse(item.slot(), WireError.CONCURRENT_TRANSACTIONS);
    }
  }

  private void endRound() {
    if (items.isEmpty()) {
      handedOver.run();
    } else {
      // The marker invalidates the guard, so the next attempt has to prepare again.
      loop.schedule(PAUSE_MS, this::prepare);
    }
  }

  private void append(Item item, VerificationGuard guard) {
    partitions.append(
        item.partition(), item.batch(), -1, guard, deadlineMs, loop, item.slot()::outcome);
  }

  /**
   * Maps a coordinator's error to one that producers of this version understand. Producers before
   * version 12 get transient errors as NOT_ENOUGH_REPLICAS, upon which they retry only the batch.
   */
  private void refuse(PendingProduce.Slot slot, WireError error) {
    switch (error) {
      case PRODUCER_FENCED -> slot.refused(WireError.INVALID_PRODUCER_EPOCH, "", Optional.empty());
      case TRANSACTION_ABORTABLE ->
          slot.refused(
              version >= FIRST_VERSION_WITH_ABORTABLE ? error : WireError.INVALID_TXN_STATE,
              version >= FIRST_VERSION_WITH_ABORTABLE ? "" : NOT_ADDED,
              Optional.empty());
      case INVALID_TXN_STATE -> slot.refused(error, NOT_ADDED, Optional.empty());
      case CONCURRENT_TRANSACTIONS ->
          slot.refused(
              version >= FIRST_VERSION_THAT_ADDS ? error : WireError.NOT_ENOUGH_REPLICAS,
              version >= FIRST_VERSION_THAT_ADDS ? "" : UNABLE + error,
              Optional.empty());
      case NETWORK_EXCEPTION,
          REQUEST_TIMED_OUT,
          COORDINATOR_LOAD_IN_PROGRESS,
          COORDINATOR_NOT_AVAILABLE,
          NOT_COORDINATOR,
          NOT_ENOUGH_REPLICAS ->
          slot.refused(WireError.NOT_ENOUGH_REPLICAS, UNABLE + error, Optional.empty());
      default -> slot.refused(error, "", Optional.empty());
    }
  }
}
