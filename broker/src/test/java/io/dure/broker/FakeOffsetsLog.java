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
 * An in-memory partition that this node leads. Appends are committed at once, or when the test
 * calls {@link #commit}, or refused.
 */
final class FakeOffsetsLog implements LedPartition {
  private record Batch(long from, long end, ByteBuffer bytes) {}

  private record Open(long end, AppendOutcome outcome, Consumer<AppendOutcome> done) {}

  private final FakeLoop loop;
  private final List<Batch> batches = new ArrayList<>();
  private final ArrayDeque<Open> open = new ArrayDeque<>();
  private long end;
  private long committed;
  boolean commitsAtOnce = true;

  /** True while no other node leads a later epoch. */
  boolean newest = true;

  Optional<WireError> refusing = Optional.empty();

  FakeOffsetsLog(FakeLoop loop) {
    this.loop = loop;
  }

  void commit() {
    committed = end;
    while (!open.isEmpty()) {
      Open next = open.remove();
      next.done.accept(next.outcome);
    }
  }

  /** Fails the open appends, whose records stay in the log. */
  void failOpen(WireError error) {
    while (!open.isEmpty()) {
      open.remove().done.accept(new AppendOutcome.Refused(error, "", Optional.empty()));
    }
  }

  @Override
  public Executor loop() {
    return loop;
  }

  @Override
  public void checkLeadership(Consumer<Boolean> done) {
    done.accept(newest);
  }

  @Override
  public long startOffset() {
    return 0;
  }

  @Override
  public long endOffset() {
    return end;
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
    if (refusing.isPresent()) {
      done.accept(new AppendOutcome.Refused(refusing.get(), "", Optional.empty()));
      return;
    }
    var builder = new BatchBuilder();
    records.forEach(r -> builder.add(r.key(), r.value(), 1));
    add(builder.build(), records.size(), done);
  }

  @Override
  public Preparation prepareTransactional(long producerId, short producerEpoch) {
    return new Preparation.ToConfirm(new VerificationGuard(0, end));
  }

  @Override
  public Optional<AppendOutcome.Refused> transactionalRefusal(
      long producerId, short producerEpoch, VerificationGuard guard) {
    return refusing.map(error -> new AppendOutcome.Refused(error, "", Optional.empty()));
  }

  @Override
  public void appendTransactional(
      long producerId,
      short producerEpoch,
      VerificationGuard guard,
      List<KeyValue> records,
      Consumer<AppendOutcome> done) {
    Optional<AppendOutcome.Refused> refusal =
        transactionalRefusal(producerId, producerEpoch, guard);
    if (refusal.isPresent()) {
      done.accept(refusal.get());
      return;
    }
    var builder = new BatchBuilder();
    records.forEach(r -> builder.add(r.key(), r.value(), 1));
    add(builder.buildTransactional(producerId, producerEpoch, 0), records.size(), done);
  }

  /** Adds a batch as it is, like one of a client that writes to the internal topic. */
  void add(ByteBuffer bytes, int records, Consumer<AppendOutcome> done) {
    bytes.putLong(0, end);
    batches.add(new Batch(end, end + records, bytes));
    var outcome = new AppendOutcome.Committed(end, -1, 0);
    end += records;
    open.add(new Open(end, outcome, done));
    if (commitsAtOnce) {
      commit();
    }
  }
}
