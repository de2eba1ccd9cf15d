package io.dure.share.host;

import io.dure.base.StepException;
import io.dure.log.format.LogRecord;
import io.dure.log.format.RecordWalk;
import io.dure.rpc.ShareKey;
import io.dure.runtime.loop.Async;
import io.dure.runtime.partition.api.LeaderLog;
import io.dure.runtime.partition.api.LogReading;
import io.dure.runtime.partition.api.Partitions.Isolation;
import io.dure.runtime.partition.api.Partitions.ReadOutcome.Loading;
import io.dure.share.host.BatchIterator.Batch;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * Finds the offsets that have no record for a group although they are within the log, as after
 * compaction. Offsets in tiered storage are not examined, because nothing compacts them. Used for
 * one request on the partition's event loop.
 */
final class RemovedRecords implements RecordWalk.Reader {
  /** The sender waits for 12 s, in which the result must also be stored. */
  private static final int TIMEOUT_MS = 6_000;

  /** The event loop runs its other tasks after decoding this much. */
  private static final int STEP_BYTES = 4 << 20;

  private final ShareServices services;
  private final ShareKey key;
  private final Isolation isolation;
  private final long deadlineMs;
  private final NavigableSet<Long> unchecked;
  private final NavigableSet<Long> removed = new TreeSet<>();
  private long stepBytes;

  RemovedRecords(ShareServices services, ShareKey key, Isolation isolation, List<Long> offsets) {
    this.services = services;
    this.key = key;
    this.isolation = isolation;
    this.deadlineMs = services.clock().nowMs() + TIMEOUT_MS;
    this.unchecked = new TreeSet<>(offsets);
  }

  /** The step fails if the log cannot be read in time. */
  Async<Set<Long>> find() {
    long remainingMs = deadlineMs - services.clock().nowMs();
    if (unchecked.isEmpty()) {
      return Async.of(removed);
    } else if (remainingMs <= 0) {
      return Async.failure(
          new StepException("The records could not be read in time. Select fewer records."));
    }
    stepBytes = 0;
    Async<Async.Unit> pause =
        (done, _) ->
            services
                .partitions()
                .loopOf(key.partition())
                .schedule(1, () -> done.accept(Async.Unit.UNIT));
    return LogReading.run(services.partitions(), key.partition(), remainingMs, this::proceed)
        .then(_ -> unchecked.isEmpty() ? Async.DONE : pause)
        .then(_ -> find());
  }

  private Optional<Loading> proceed(LeaderLog log) {
    unchecked.headSet(Math.max(log.startOffset(), log.localStartOffset())).clear();
    unchecked.tailSet(log.visibleEnd(isolation)).clear();
    var batches = new BatchIterator(log, isolation);
    while (!unchecked.isEmpty() && stepBytes < STEP_BYTES) {
      switch (batches.at(unchecked.first())) {
        case BatchIterator.Waiting(Loading loading) -> {
          return Optional.of(loading);
        }
        case BatchIterator.End _ -> unchecked.clear();
        case Batch batch -> examine(batch);
      }
    }
    return Optional.empty();
  }

  /** Decodes a batch only if it has lost some of its records. */
  private void examine(Batch batch) {
    Set<Long> covered = unchecked.headSet(batch.slice().end());
    if (batch.isMarker() || batch.isAborted() || batch.records() == 0) {
      removed.addAll(covered);
    } else if (batch.records() < batch.slice().end() - batch.slice().from()) {
      removed.addAll(covered);
      stepBytes += batch.slice().sizeBytes();
      RecordWalk.walkBounded(batch.read(), unchecked.first(), this);
    }
    covered.clear();
  }

  @Override
  public boolean record(LogRecord record) {
    stepBytes += record.contentBytes();
    removed.remove(record.offset());
    return removed.higher(record.offset()) != null;
  }

  /** Such records may exist, and are delivered. */
  @Override
  public boolean unreadable(long from, long to) {
    stepBytes += STEP_BYTES; // the attempt may have been expensive
    removed.subSet(from, to).clear();
    return false;
  }
}
