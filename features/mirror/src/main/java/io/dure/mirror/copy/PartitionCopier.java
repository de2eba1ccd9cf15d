package io.dure.mirror.copy;

import io.dure.base.PartitionId;
import io.dure.metadata.MirrorChange.PartitionUpdate;
import io.dure.metadata.MirroredPartition;
import io.dure.metadata.MirroredTopic;
import io.dure.mirror.core.CopyStep;
import io.dure.mirror.core.Fetched;
import io.dure.mirror.core.PartitionCopy;
import io.dure.mirror.source.SourcePartition;
import io.dure.mirror.verify.CopyPart;
import io.dure.model.CopyStop;
import io.dure.model.MirrorPhase;
import io.dure.runtime.partition.api.CopiedLogs;
import io.dure.runtime.partition.api.Partitions.DeleteOutcome;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Hosts the {@link PartitionCopy} of one partition in one leader epoch, and executes its steps one
 * at a time.
 *
 * <p>These rules concern tiered copies:
 *
 * <ul>
 *   <li>Each deletion of the source causes a trim, even if it arrives with an append, which moves
 *       only the local start.
 *   <li>A new leader reads its last batch from the store if it has left the disk, or a source that
 *       was restored from a snapshot would go unnoticed. The comparison is omitted once the store
 *       has failed for 30 s, because no newer record would be copied.
 *   <li>Only a compacted topic can have lost its last batch on the source. Otherwise the comparison
 *       would be skipped while the source loads that batch.
 *   <li>Earlier compaction is reported only while its offsets are on the disk. A replica that was
 *       filled from the local start would otherwise report its remote records as compacted, and
 *       block a promotion.
 *   <li>A tiered copy is not compacted, because that would delete the remote records.
 * </ul>
 */
final class PartitionCopier implements StateSaver.Requester {
  private static final Logger LOG = LoggerFactory.getLogger(PartitionCopier.class);
  private static final long TRIM_TIMEOUT_MS = 5_000;

  /** The parts of the image that decide what the partition does. */
  record Orders(
      MirroredTopic topic, long step, PartitionCopy.Compaction compaction, boolean isTiered) {}

  /** What the copier is doing. */
  private sealed interface State {}

  /** The core does not know the log, initially or after a failed step. The next tick loads it. */
  private record Unloaded() implements State {}

  /** The core's next step may begin. */
  private record Idle() implements State {}

  /** The log is being described, appended to or trimmed. */
  private record Busy() implements State {}

  /** The controller has yet to decide this version of the partition's state. */
  private record Saving(long version) implements State {}

  private record Closed() implements State {}

  private final CopyContext context;
  private final CopiedLogs logs;
  private final PartitionId id;
  private final int epoch;
  private final PartitionCopy copy = new PartitionCopy();
  private final Consumer<PartitionCopier> onChange;
  private final UnreadableBatch unreadable = new UnreadableBatch();
  private Orders orders;

  private State state = new Unloaded();
  private boolean everLoaded;
  private int uncommittedAppends;
  private long copiedBytes;
  private long compactedEnd;
  private Optional<FetchMemory.Reservation> response = Optional.empty();
  private Optional<String> problem = Optional.empty();
  private Optional<String> lastRejection = Optional.empty();

  /**
   * @param onChange called whenever the partition may have become ready to fetch, or stopped being
   */
  PartitionCopier(
      CopyContext context,
      PartitionId id,
      int epoch,
      Orders orders,
      Consumer<PartitionCopier> onChange) {
    this.context = context;
    this.logs = context.services().partitions().copiedLogs();
    this.id = id;
    this.epoch = epoch;
    this.orders = orders;
    this.onChange = onChange;
  }

  PartitionId id() {
    return id;
  }

  int epoch() {
    return epoch;
  }

  MirroredTopic topic() {
    return orders.topic();
  }

  SourcePartition onSource() {
    return new SourcePartition(topic().name(), id.index());
  }

  /** Returns the core for queries. Events must be passed through {@link #update}. */
  PartitionCopy copy() {
    return copy;
  }

  long copiedBytes() {
    return copiedBytes;
  }

  boolean isCompacted() {
    return orders.compaction().enabled();
  }

  /** Returns the offset before which the copy may lack records that the source now keeps. */
  Optional<Long> formerlyCompactedEnd() {
    return Optional.of(compactedEnd)
        .filter(it -> it > copy.start() && !orders.compaction().enabled());
  }

  /** Returns the condition in this cluster that prevents progress, if any. */
  Optional<String> problem() {
    return problem;
  }

  /** Returns why the last append was rejected, also while the records are being fetched again. */
  Optional<String> lastRejection() {
    return lastRejection.filter(_ -> copy.committed() < copy.sourceEnd().orElse(0L));
  }

  /** Returns whether the log has been described, so that the core's offsets are meaningful. */
  boolean hasOffsets() {
    return everLoaded;
  }

  /** Returns whether the partition should be fetched, now or after its current step. */
  boolean isCopying() {
    return !(state instanceof Closed) && topic().phase().isCopying() && !copy.isStopped();
  }

  /** Returns whether the core accepts a response from the source. */
  boolean isReady() {
    return isCopying() && state instanceof Idle && !copy.hasResponse();
  }

  void onImage(Orders next, MirroredPartition stored) {
    if (!next.equals(orders)) {
      describe(_ -> {});
    }
    if (!next.equals(orders) || stored.version() > copy.state().version()) {
      orders = next;
      update(it -> it.onState(stored));
    }
  }

  void onTick() {
    // After an append has timed out, no callback reports its commit.
    boolean commitUnknown = uncommittedAppends == 0 && copy.committed() < copy.end();
    if (state instanceof Unloaded || (state instanceof Idle && commitUnknown)) {
      load();
    } else if (state instanceof Idle) {
      drive();
    }
  }

  void onFetched(Fetched fetched, FetchMemory.Reservation memory) {
    response = Optional.of(memory.hold());
    update(it -> it.onFetched(fetched));
  }

  /** Passes an event to the core, and executes the steps that follow from it. */
  void update(Consumer<PartitionCopy> event) {
    event.accept(copy);
    drive();
  }

  void close() {
    state = new Closed();
    update(PartitionCopy::discardResponse);
  }

  private void drive() {
    if (state instanceof Idle) {
      MirrorPhase phase = topic().phase();
      copy.onTiered(orders.isTiered());
      execute(
          phase.isCopying()
              ? copy.next(orders.compaction())
              : copy.seal(orders.step(), phase == MirrorPhase.FAILING_OVER, context.wallMs()));
    }
    if (!copy.hasResponse()) {
      response.ifPresent(FetchMemory.Reservation::release);
      response = Optional.empty();
    }
    onChange.accept(this);
  }

  private void execute(CopyStep step) {
    switch (step) {
      case CopyStep.Idle _, CopyStep.AwaitCommit _ -> {}
      case CopyStep.Append append -> append(append);
      case CopyStep.Trim(long start) -> trim(start);
      case CopyStep.Save(MirroredPartition next) -> {
        state = new Saving(next.version());
        context.saver().save(new PartitionUpdate(id, epoch, next), this);
      }
    }
  }

  private void describe(Consumer<Optional<CopiedLogs.Tail>> done) {
    logs.describe(
        id,
        epoch,
        context.home(),
        tail -> {
          tail.ifPresent(it -> compactedEnd = it.compactedEnd());
          done.accept(tail);
        });
  }

  private void load() {
    state = new Busy();
    describe(tail ->
        tail.ifPresentOrElse(
            this::onTail, () -> finish(Optional.of("The partition is waiting for its replicas."))));
  }

  private void onTail(CopiedLogs.Tail tail) {
    adopt(tail, tail.lastBatch());
    // A failover compares nothing, so it does not depend on the store.
    if (!orders.isTiered()
        || tail.lastBatch().isPresent()
        || tail.end() <= tail.start()
        || topic().phase() == MirrorPhase.FAILING_OVER) {
      finish(Optional.empty());
      return;
    }
    CopyPart.batchAt(context.services(), id, tail.end() - 1)
        .run(
            batch -> {
              unreadable.clear();
              adopt(tail, batch);
              finish(Optional.empty());
            },
            e ->
                finish(
                    unreadable.onFailure(onSource(), tail.end(), context.nowMs())
                        ? Optional.empty()
                        : Optional.of("The last batch of the copy cannot be read. " + e.text())));
  }

  private void adopt(CopiedLogs.Tail tail, Optional<ByteBuffer> lastBatch) {
    copy.onLog(tail.start(), tail.committed(), tail.end(), tail.open(), lastBatch);
    everLoaded = true;
  }

  private void append(CopyStep.Append append) {
    state = new Busy();
    uncommittedAppends++;
    int sizeBytes = append.batches().remaining();
    long end = append.end();
    Optional<FetchMemory.Reservation> memory = response.map(FetchMemory.Reservation::hold);
    logs.append(
        id,
        epoch,
        append.batches(),
        append.start(),
        context.home(),
        rejection -> {
          copiedBytes += rejection.isEmpty() ? sizeBytes : 0;
          lastRejection = rejection.map(reason -> "The records cannot be written: " + reason + ".");
          finish(lastRejection);
        },
        committed -> {
          uncommittedAppends--;
          memory.ifPresent(FetchMemory.Reservation::release);
          update(committed ? it -> it.onCommitted(end) : PartitionCopy::discardResponse);
        });
  }

  private void trim(long start) {
    state = new Busy();
    // The outcome is posted, because it may otherwise be delivered inline.
    Executor later = task -> context.home().execute(task);
    context
        .services()
        .partitions()
        .deleteRecords(
            id,
            start,
            context.nowMs() + TRIM_TIMEOUT_MS,
            later,
            outcome -> {
              if (outcome instanceof DeleteOutcome.Deleted) {
                copy.onTrimmed(start);
                finish(Optional.empty());
              } else {
                finish(Optional.of("The log start offset cannot be stored on enough replicas."));
              }
            });
  }

  @Override
  public void onDecided(MirroredPartition decided) {
    copy.onState(decided);
    decided.stop().ifPresent(this::logStop);
    // After a rejection, the image is about to change. The next tick continues.
    finish(
        state instanceof Saving(long version) && decided.version() < version
            ? Optional.of("The partition is waiting for newer metadata.")
            : Optional.empty());
  }

  private void logStop(CopyStop stop) {
    if (topic().phase().isCopying()) {
      LOG.warn("The mirrored partition {} has stopped. {}", onSource(), stop.detail());
    }
  }

  @Override
  public void onDelayed() {
    problem = Optional.of("The partition is waiting for the controller.");
    update(PartitionCopy::discardResponse);
  }

  private void finish(Optional<String> failure) {
    problem = failure;
    if (!(state instanceof Closed)) {
      state = failure.isPresent() ? new Unloaded() : new Idle();
    }
    if (failure.isPresent()) {
      copy.discardResponse();
    }
    drive();
  }
}
