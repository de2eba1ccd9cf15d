package io.dure.broker;

import io.dure.log.format.BatchBuilder;
import io.dure.log.producer.VerificationGuard;
import io.dure.runtime.partition.api.Partitions.AppendOutcome;
import io.dure.runtime.partition.api.Partitions.KeyValue;
import io.dure.runtime.partition.api.Partitions.LedPartition;
import io.dure.runtime.partition.api.Partitions.Preparation;
import io.dure.wire.WireError;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/**
 * An in-memory partition led by this node. Appends are committed immediately, committed when the
 * test calls {@link #commit}, or rejected.
 */
final class FakeOffsetsLog implements LedPartition {
  private record Batch(long from, long end, ByteBuffer bytes) {}

  private record PendingAppend(long end, AppendOutcome outcome, Consumer<AppendOutcome> done) {}

  private final FakeLoop loop;
  private final List<Batch> batches = new ArrayList<>();
  private final ArrayDeque<PendingAppend> pending = new ArrayDeque<>();
  private long end;
  private long committed;
  boolean commitsImmediately = true;

  /** True as long as no other node is the leader in a later epoch. */
  boolean latestLeader = true;

  Optional<WireError> rejecting = Optional.empty();

  /** The results of the next preparations. */
  final List<Preparation> preparations = new ArrayList<>();

  FakeOffsetsLog(FakeLoop loop) {
    this.loop = loop;
  }

  void commit() {
    committed = end;
    while (!pending.isEmpty()) {
      PendingAppend next = pending.remove();
      next.done.accept(next.outcome);
    }
  }

  /** Fails the pending appends. Their records remain in the log. */
  void failPending(WireError error) {
    while (!pending.isEmpty()) {
      pending.remove().done.accept(new AppendOutcome.Rejected(error, "", Optional.empty()));
    }
  }

  @Override
  public Executor loop() {
    return loop;
  }

  @Override
  public void checkLeadership(Consumer<Boolean> done) {
    done.accept(latestLeader);
  }

  @Override
  public long startOffset() {
    return 0;
  }

  @Override
  public long endOffset() {
    return end;
  }

  @Override
  public boolean prepareRead(long offset, int maxBytes, Runnable retry) {
    return true;
  }

  /** Returns one batch per call, so that a replay takes several calls. */
  @Override
  public Optional<ByteBuffer> readCommitted(long offset, int maxBytes) {
    return batches.stream()
        .filter(b -> b.end > offset && b.end <= committed)
        .findFirst()
        .map(b -> b.bytes.duplicate());
  }

  @Override
  public void append(List<KeyValue> records, Consumer<AppendOutcome> done) {
    if (rejecting.isPresent()) {
      done.accept(new AppendOutcome.Rejected(rejecting.get(), "", Optional.empty()));
      return;
    }
    var builder = new BatchBuilder();
    records.forEach(r -> builder.add(r.key(), r.value(), 1));
    add(builder.build(), records.size(), done);
  }

  @Override
  public Preparation prepareTransactional(long producerId, short producerEpoch) {
    if (!preparations.isEmpty()) {
      return preparations.removeFirst();
    }
    return new Preparation.NeedsVerification(new VerificationGuard(0, end));
  }

  @Override
  public Optional<AppendOutcome.Rejected> transactionalRejection(
      long producerId, short producerEpoch, VerificationGuard guard) {
    return rejecting.map(error -> new AppendOutcome.Rejected(error, "", Optional.empty()));
  }

  @Override
  public void appendTransactional(
      long producerId,
      short producerEpoch,
      VerificationGuard guard,
      List<KeyValue> records,
      Consumer<AppendOutcome> done) {
    Optional<AppendOutcome.Rejected> rejection =
        transactionalRejection(producerId, producerEpoch, guard);
    if (rejection.isPresent()) {
      done.accept(rejection.get());
      return;
    }
    var builder = new BatchBuilder();
    records.forEach(r -> builder.add(r.key(), r.value(), 1));
    add(builder.buildTransactional(producerId, producerEpoch, 0), records.size(), done);
  }

  /** Appends a batch unchanged, as if a client had written it to the internal topic. */
  void add(ByteBuffer bytes, int records, Consumer<AppendOutcome> done) {
    bytes.putLong(0, end);
    batches.add(new Batch(end, end + records, bytes));
    var outcome = new AppendOutcome.Committed(end, -1, 0);
    end += records;
    pending.add(new PendingAppend(end, outcome, done));
    if (commitsImmediately) {
      commit();
    }
  }
}
