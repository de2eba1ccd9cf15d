package io.dure.broker.produce;

import io.dure.base.PartitionId;
import io.dure.broker.coordinator.TransactionVerifier;
import io.dure.broker.coordinator.TransactionalClient;
import io.dure.broker.coordinator.TransactionalWrite;
import io.dure.broker.request.RequestContext;
import io.dure.coordinator.ProducerRef;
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
import java.util.Optional;
import java.util.function.Consumer;

/**
 * The transactional batches of a produce request. Each is appended once a {@link
 * TransactionalWrite} permits it. Confined to the connection's event loop.
 */
final class TransactionalProduce {
  private static final short FIRST_VERSION_WITH_ABORTABLE = 11;
  private static final short FIRST_VERSION_WITH_IMPLICIT_ADD = 12;

  private static final String NOT_ADDED = "Partition was not added to the transaction";
  private static final String UNABLE_TO_VERIFY =
      "Unable to verify the partition has been added to the transaction. Underlying error: ";

  private final TransactionVerifier verifier;
  private final Partitions partitions;
  private final Loop loop;
  private final String transactionalId;
  private final String clientId;
  private final short version;
  private final long deadlineMs;

  private final List<Item> items = new ArrayList<>();

  TransactionalProduce(
      TransactionVerifier verifier,
      Partitions partitions,
      RequestContext context,
      String transactionalId,
      long deadlineMs) {
    this.verifier = verifier;
    this.partitions = partitions;
    this.loop = context.loop();
    this.transactionalId = transactionalId;
    this.clientId = context.clientId();
    this.version = context.version();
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
    ProducerRef producer = items.getFirst().producer;
    if (items.stream().allMatch(item -> item.producer.equals(producer))) {
      var client =
          new TransactionalClient(
              transactionalId, producer, version >= FIRST_VERSION_WITH_IMPLICIT_ADD, clientId);
      new TransactionalWrite(verifier, client, deadlineMs, loop, onSubmitted)
          .start(List.copyOf(items));
      return;
    }
    for (Item item : items) {
      item.slot.rejected(
          WireError.INVALID_PRODUCER_ID_MAPPING,
          "Transactional records contained more than one producer ID",
          Optional.empty());
    }
    onSubmitted.run();
  }

  /** The batch for a partition. */
  private final class Item implements TransactionalWrite.Target {
    private final PartitionId partition;
    private final NamedPartition name;
    private final ByteBuffer batch;
    private final PendingProduce.Slot slot;
    private final ProducerRef producer;

    Item(PartitionId partition, NamedPartition name, ByteBuffer batch, PendingProduce.Slot slot) {
      this.partition = partition;
      this.name = name;
      this.batch = batch;
      this.slot = slot;
      this.producer =
          new ProducerRef(
              BatchFormat.producerId(batch, batch.position()),
              BatchFormat.producerEpoch(batch, batch.position()));
    }

    @Override
    public NamedPartition name() {
      return name;
    }

    @Override
    public void prepare(Consumer<Preparation> done) {
      var writer =
          new TxnWriter(
              producer.id(),
              producer.epoch(),
              BatchFormat.baseSequence(batch, batch.position()),
              version >= FIRST_VERSION_WITH_IMPLICIT_ADD);
      partitions.prepareTransactional(partition, writer, loop, done);
    }

    @Override
    public void write(VerificationGuard guard) {
      var whole =
          new Partitions.Batch(
              partition,
              batch,
              -1,
              guard,
              Optional.empty(),
              slot.objection(),
              deadlineMs,
              slot::outcome);
      partitions.append(List.of(whole), loop);
    }

    @Override
    public void rejectedByPartition(Preparation.Rejected rejection) {
      if (rejection.error() == WireError.CONCURRENT_TRANSACTIONS) {
        reject(slot, rejection.error());
      } else {
        slot.rejected(rejection.error(), rejection.reason(), rejection.where());
      }
    }

    @Override
    public void rejectedByCoordinator(WireError error) {
      reject(slot, error);
    }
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
