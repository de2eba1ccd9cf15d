package io.dure.runtime.partition;

import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.metadata.BrokerImage;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.PartitionImage;
import io.dure.rpc.PeerRequest.AwaitForwarded;
import io.dure.rpc.PeerRequest.ForwardBatches;
import io.dure.runtime.host.LoopContext;
import io.dure.runtime.partition.api.Partitions;
import io.dure.runtime.partition.append.ProducerAdmission;
import io.dure.runtime.partition.forward.ForwardBarrier;
import io.dure.runtime.partition.forward.ForwardedBatches;
import io.dure.runtime.partition.forward.Forwarder;
import io.dure.runtime.partition.forward.UnsequencedWrite;
import io.dure.runtime.partition.replica.ReplicaHost;
import io.dure.runtime.partition.replica.ReplicaServices;
import io.dure.runtime.peer.BrokerRequests;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * The path of the batches without a producer ID on one event loop: through the {@link
 * ForwardBarrier} to the {@link Forwarder}, and from there to the local replica or to another
 * broker. Both pass a batch on at once unless its partition has moved recently.
 */
final class UnsequencedWrites {
  private static final long EXPIRY_INTERVAL_MS = 30_000;

  /** The time in which the batches that are already on their way reach this node. */
  private static final long TRANSIT_MS = 50;

  private final LoopContext context;
  private final ReplicaServices services;
  private final AssignedReplicas assigned;
  private final ProducerAdmission admission;
  private final Forwarder forwarder;
  private final ForwardBarrier barrier;
  private Executor afterUnread = Runnable::run;
  private long nextExpiryMs = Long.MIN_VALUE;

  UnsequencedWrites(
      ReplicaServices services,
      BrokerRequests requests,
      AssignedReplicas assigned,
      ProducerAdmission admission,
      Supplier<Partitions> partitions) {
    this.context = services.context();
    this.services = services;
    this.assigned = assigned;
    this.admission = admission;
    var replicas =
        new Forwarder.Replicas() {
          @Override
          public ClusterImage image() {
            return assigned.image();
          }

          @Override
          public boolean acceptsWrites(PartitionId partition) {
            ReplicaHost host = assigned.open().get(partition);
            return host != null
                && host.partition().leads()
                && !host.clients().leaderChange().isInProgress();
          }

          @Override
          public void append(UnsequencedWrite write) {
            Partitions.UnsequencedBatch batch = write.batch();
            partitions
                .get()
                .append(
                    write.partition(),
                    batch.bytes(),
                    -1,
                    batch.deadlineMs(),
                    write.caller(),
                    write.done());
          }
        };
    this.forwarder = new Forwarder(context, services.metadata(), requests, replicas);
    this.barrier = new ForwardBarrier(context, requests, this::otherBrokers, forwarder::submit);
  }

  /** See {@link PartitionRouter#setUnreadWrites}. */
  void setUnreadWrites(Executor executor) {
    afterUnread = executor;
  }

  private Collection<NodeId> otherBrokers() {
    return assigned.image().brokers().stream()
        .filter(it -> it.live() && !it.node().equals(context.settings().self()))
        .map(BrokerImage::node)
        .toList();
  }

  void submit(UnsequencedWrite write) {
    PartitionId partition = write.partition();
    int handedOver = forwarder.handedOverEpoch(partition);
    // Until this node is appointed again, a client can only have come for its former leadership.
    boolean isStale = handedOver >= 0 && !isNamedLeader(partition);
    afterElection(
        partition, () -> barrier.submit(write, isStale ? handedOver : ledEpoch(partition)));
  }

  private boolean isNamedLeader(PartitionId partition) {
    return services
        .metadata()
        .image()
        .partition(partition)
        .flatMap(PartitionImage::leader)
        .filter(context.settings().self()::equals)
        .isPresent();
  }

  /** A client may learn the result of an election before the local replica does. */
  private void afterElection(PartitionId partition, Runnable then) {
    Runnable submit =
        () ->
            assigned
                .host(partition)
                .ifPresentOrElse(it -> it.clients().leaderChange().submit(then), then);
    assigned.openQueue().whenOpen(partition, submit);
  }

  /** Returns the epoch in which this node leads the partition or has handed it over, or -1. */
  private int ledEpoch(PartitionId partition) {
    ReplicaHost host = assigned.open().get(partition);
    return host != null && host.partition().leads()
        ? host.partition().ledEpoch()
        : forwarder.handedOverEpoch(partition);
  }

  /** Called when a leader receives the first fence of a planned election. */
  void onHandover(ReplicaHost host) {
    forwarder.onHandover(host.id(), host.partition().ledEpoch());
  }

  void onForwarded(ForwardBatches request, Consumer<ForwardBatches.Response> respond) {
    boolean isServed =
        services.metadata().image().deletedTopic(request.partition().topic()).isEmpty();
    ForwardedBatches.append(
        request, assigned.host(request.partition()).filter(_ -> isServed), admission, respond);
  }

  void onAwait(AwaitForwarded request, Consumer<AwaitForwarded.Response> respond) {
    PartitionId partition = request.partition();
    if (forwarder.handedOverEpoch(partition) < 0) {
      respond.accept(new AwaitForwarded.Response(false));
    } else {
      Runnable done = () -> respond.accept(new AwaitForwarded.Response(true));
      Runnable follow =
          () -> context.loop().execute(() -> afterWrites(partition, request.epoch(), done));
      context.loop().schedule(TRANSIT_MS, () -> afterUnread.execute(follow));
    }
  }

  /** Runs {@code then} when the batches that this loop has yet to forward have their outcomes. */
  void afterForwarded(Runnable then) {
    List<PartitionId> partitions = forwarder.partitions();
    var left = new AtomicInteger(partitions.size() + 1);
    Runnable countDown =
        () -> {
          if (left.decrementAndGet() == 0) {
            then.run();
          }
        };
    partitions.forEach(it -> afterWrites(it, Integer.MAX_VALUE, countDown));
    countDown.run();
  }

  /** Follows the path of the writes that belong to leaderships before {@code epoch}. */
  private void afterWrites(PartitionId partition, int epoch, Runnable then) {
    afterElection(
        partition,
        () -> barrier.afterWaiting(partition, epoch, () -> forwarder.afterQueued(partition, then)));
  }

  void onImage() {
    forwarder.advanceAll();
  }

  void onTick(long nowMs) {
    forwarder.advanceAll();
    barrier.onTick();
    if (nowMs >= nextExpiryMs) {
      nextExpiryMs = nowMs + EXPIRY_INTERVAL_MS;
      forwarder.expire();
      barrier.retain(it -> ledEpoch(it) >= 0);
    }
  }
}
