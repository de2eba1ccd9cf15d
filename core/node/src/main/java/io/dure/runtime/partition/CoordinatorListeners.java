package io.dure.runtime.partition;

import io.dure.log.format.TxnMarker;
import io.dure.log.producer.VerificationGuard;
import io.dure.runtime.partition.api.Partitions.AppendOutcome;
import io.dure.runtime.partition.api.Partitions.KeyValue;
import io.dure.runtime.partition.api.Partitions.LeadershipListener;
import io.dure.runtime.partition.api.Partitions.LedPartition;
import io.dure.runtime.partition.api.Partitions.Preparation;
import io.dure.runtime.partition.api.Partitions.TxnWriter;
import io.dure.runtime.partition.append.PartitionAppends;
import io.dure.runtime.partition.append.ProducerAdmission;
import io.dure.runtime.partition.append.TransactionalAppends;
import io.dure.runtime.partition.replica.ReplicaHost;
import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/**
 * The coordinators that store their state in partitions, by topic name. Notifies them of the
 * partitions that this node leads. There is one instance per event loop, accessed only from that
 * loop.
 */
public final class CoordinatorListeners {
  private final Map<String, LeadershipListener> byTopic;
  private final Map<ReplicaHost, LeadershipListener> notified = new LinkedHashMap<>();
  private final ReplayReads reads = new ReplayReads();

  /**
   * Creates an instance.
   *
   * @param byTopic the listeners, shared by all loops
   */
  public CoordinatorListeners(ConcurrentHashMap<String, LeadershipListener> byTopic) {
    this.byTopic = byTopic;
  }

  void opened(ReplicaHost host, int epoch, ProducerAdmission admission) {
    LeadershipListener listener = byTopic.get(host.topicName());
    if (listener != null && notified.putIfAbsent(host, listener) == null) {
      listener.opened(host.id(), epoch, new Led(host, admission, reads, epoch));
    }
  }

  void resigned(ReplicaHost host, int epoch) {
    LeadershipListener listener = notified.remove(host);
    if (listener != null) {
      listener.resigned(host.id(), epoch);
    }
  }

  void markerCommitted(ReplicaHost host, TxnMarker marker, long offset) {
    LeadershipListener listener = notified.get(host);
    if (listener != null) {
      listener.markerCommitted(host.id(), marker, offset);
    }
  }

  void tick(long nowMs) {
    if (notified.isEmpty()) {
      return;
    }
    for (ReplicaHost host : List.copyOf(notified.keySet())) {
      LeadershipListener listener = notified.get(host);
      if (listener != null) {
        listener.tick(host.id(), nowMs);
      }
    }
  }

  /** A view of a partition that is valid while this node leads {@code epoch}. */
  private record Led(ReplicaHost host, ProducerAdmission admission, ReplayReads reads, int epoch)
      implements LedPartition {
    @Override
    public Executor loop() {
      return host.services().loop();
    }

    @Override
    public long startOffset() {
      return host.log().startOffset();
    }

    @Override
    public long endOffset() {
      return host.log().endOffset();
    }

    @Override
    public void checkLeadership(Consumer<Boolean> done) {
      host.checkLeadership(done);
    }

    @Override
    public boolean prepareRead(long offset, int maxBytes, Runnable retry) {
      return reads.prepare(host, offset, maxBytes, retry);
    }

    @Override
    public Optional<ByteBuffer> readCommitted(long offset, int maxBytes) {
      return reads.read(host, offset, maxBytes);
    }

    @Override
    public void append(List<KeyValue> records, Consumer<AppendOutcome> done) {
      new PartitionAppends(host, admission).appendRecords(epoch, records, done);
    }

    @Override
    public Preparation prepareTransactional(long producerId, short producerEpoch) {
      return new TransactionalAppends(host, admission)
          .prepare(epoch, new TxnWriter(producerId, producerEpoch, 0, false), false);
    }

    @Override
    public Optional<AppendOutcome.Rejected> transactionalRejection(
        long producerId, short producerEpoch, VerificationGuard guard) {
      return new TransactionalAppends(host, admission)
          .rejection(epoch, producerId, producerEpoch, guard);
    }

    @Override
    public void appendTransactional(
        long producerId,
        short producerEpoch,
        VerificationGuard guard,
        List<KeyValue> records,
        Consumer<AppendOutcome> done) {
      new TransactionalAppends(host, admission)
          .appendRecords(epoch, producerId, producerEpoch, guard, records, done);
    }
  }
}
