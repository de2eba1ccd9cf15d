package io.dure.broker.produce;

import io.dure.base.PartitionId;
import io.dure.broker.coordinator.TransactionVerifier;
import io.dure.log.format.BatchFormat;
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
 * The transactional batches of a produce request. A batch is appended once its transaction is known
 * to be open on the partition. Otherwise the transaction coordinator must verify the transaction
 * first, with a single request for all such partitions (KIP-890). Confined to the connection's
 * event loop, which it never blocks.
 *
 * <pre>
 *   prepare each partition ── transaction open ───────────────────────▶ append
 *        ├── needs verification ── coordinator: verify, or add (v12+) ─▶ append with the guard
 *        └── marker of the previous transaction pending ─▶ retry after a backoff
 * </pre>
 */
final class TransactionalProduce {
  private static final short FIRST_VERSION_WITH_ABORTABLE = 11;
  private static final short FIRST_VERSION_WITH_IMPLICIT_ADD = 12;

  /**
   * The maximum number of attempts while the markers of the previous transaction are being written.
   * Retrying here is faster than returning an error, which would cost the client its retry backoff
   * in every transaction.
   */
  private static final int MAX_ATTEMPTS = 20;

  private static final long RETRY_BACKOFF_MS = 5;
  private static final String NOT_ADDED = "Partition was not added to the transaction";
  private static final String UNABLE_TO_VERIFY =
      "Unable to verify the partition has been added to the transaction. Underlying error: ";

  private final TransactionVerifier verifier;
  private final Partitions partitions;
  private final Loop loop;
  private final String transactionalId;
  private final short version;
  private final long deadlineMs;

  /** The batches to prepare in the current or next attempt. */
  private final List<Item> items = new ArrayList<>();

  private final List<Guarded> toConfirm = new ArrayList<>();
  private int preparing;
  private int attempts;
  private Runnable onSubmitted = () -> {};

  /**
   * The batch for a partition. {@code part} identifies the partition by topic name, as transactions
   * do.
   */
  private record Item(
      PartitionId partition, NamedPartition part, ByteBuffer batch, PendingProduce.Slot slot) {}

  private record Guarded(Item item, VerificationGuard guard) {}

  TransactionalProduce(
      TransactionVerifier verifier,
      Partitions partitions,
      Loop loop,
      String transactionalId,
      short version,
      long deadlineMs) {
    this.verifier = verifier;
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
   * Starts the appends. Called once, after all batches have been added.
   *
   * @param onSubmitted runs once, when every batch has been passed to its partition or rejected
   */
  void start(Runnable onSubmitted) {
    this.onSubmitted = onSubmitted;
    prepare();
  }

  private void prepare() {
    ByteBuffer first = items.getFirst().batch();
    long producer = BatchFormat.producerId(first, first.position());
    short epoch = BatchFormat.producerEpoch(first, first.position());
    boolean sameProducer =
        items.stream()
            .allMatch(item ->
                BatchFormat.producerId(item.batch(), item.batch().position()) == producer
                    && BatchFormat.producerEpoch(item.batch(), item.batch().position()) == epoch);
    if (!sameProducer) {
      items.forEach(item ->
          item.slot()
              .rejected(
                  WireError.INVALID_PRODUCER_ID_MAPPING,
                  "Transactional records contained more than one producer ID",
                  Optional.empty()));
      onSubmitted.run();
      return;
    }
    attempts++;
    List<Item> all = List.copyOf(items);
    items.clear();
    preparing = all.size();
    for (Item item : all) {
      var writer =
          new TxnWriter(
              producer,
              epoch,
              BatchFormat.baseSequence(item.batch(), item.batch().position()),
              version >= FIRST_VERSION_WITH_IMPLICIT_ADD);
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
      case Preparation.NeedsVerification(VerificationGuard guard) ->
          toConfirm.add(new Guarded(item, guard));
      case Preparation.Rejected r when r.error() == WireError.CONCURRENT_TRANSACTIONS ->
          onConcurrentTransaction(item);
      case Preparation.Rejected r -> item.slot().rejected(r.error(), r.reason(), r.where());
    }
    preparing--;
    if (preparing > 0) {
      return;
    }
    if (toConfirm.isEmpty()) {
      endRound();
    } else {
      verifier.confirm(
          transactionalId,
          producer,
          epoch,
          toConfirm.stream().map(each -> each.item().part()).toList(),
          version >= FIRST_VERSION_WITH_IMPLICIT_ADD,
          deadlineMs,
          loop,
          this::confirmed);
    }
  }

  private void confirmed(Map<NamedPartition, WireError> errors) {
    List<Guarded> requested = List.copyOf(toConfirm);
    toConfirm.clear();
    for (Guarded each : requested) {
      WireError error =
          errors.getOrDefault(each.item().part(), WireError.COORDINATOR_NOT_AVAILABLE);
      if (error == WireError.NONE) {
        append(each.item(), each.guard());
      } else if (error == WireError.CONCURRENT_TRANSACTIONS) {
        onConcurrentTransaction(each.item());
      } else {
        reject(each.item().slot(), error);
      }
    }
    endRound();
  }

  private void onConcurrentTransaction(Item item) {
    if (version >= FIRST_VERSION_WITH_IMPLICIT_ADD && attempts < MAX_ATTEMPTS) {
      items.add(item);
    } else {
      reject(item.slot(), WireError.CONCURRENT_TRANSACTIONS);
    }
  }

  private void endRound() {
    if (items.isEmpty()) {
      onSubmitted.run();
    } else {
      // The marker invalidates the guard, so the next attempt must prepare again.
      loop.schedule(RETRY_BACKOFF_MS, this::prepare);
    }
  }

  private void append(Item item, VerificationGuard guard) {
    partitions.append(
        item.partition(), item.batch(), -1, guard, deadlineMs, loop, item.slot()::outcome);
  }

  /**
   * Maps a coordinator error to one that producers of this version understand. Before version 12,
   * transient errors are returned as NOT_ENOUGH_REPLICAS, which makes the producer retry only the
   * batch.
   */
  private void reject(PendingProduce.Slot slot, WireError error) {
    switch (error) {
      case PRODUCER_FENCED -> slot.rejected(WireError.INVALID_PRODUCER_EPOCH, "", Optional.empty());
      case TRANSACTION_ABORTABLE ->
          slot.rejected(
              version >= FIRST_VERSION_WITH_ABORTABLE ? error : WireError.INVALID_TXN_STATE,
              version >= FIRST_VERSION_WITH_ABORTABLE ? "" : NOT_ADDED,
              Optional.empty());
      case INVALID_TXN_STATE -> slot.rejected(error, NOT_ADDED, Optional.empty());
      case CONCURRENT_TRANSACTIONS ->
          slot.rejected(
              version >= FIRST_VERSION_WITH_IMPLICIT_ADD ? error : WireError.NOT_ENOUGH_REPLICAS,
              version >= FIRST_VERSION_WITH_IMPLICIT_ADD ? "" : UNABLE_TO_VERIFY + error,
              Optional.empty());
      case NETWORK_EXCEPTION,
          REQUEST_TIMED_OUT,
          COORDINATOR_LOAD_IN_PROGRESS,
          COORDINATOR_NOT_AVAILABLE,
          NOT_COORDINATOR,
          NOT_ENOUGH_REPLICAS ->
          slot.rejected(WireError.NOT_ENOUGH_REPLICAS, UNABLE_TO_VERIFY + error, Optional.empty());
      default -> slot.rejected(error, "", Optional.empty());
    }
  }
}
