package io.dure.runtime.partition;

import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.metadata.BrokerImage;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.PartitionImage;
import io.dure.rpc.PeerRequest.AwaitForwarded;
import io.dure.rpc.PeerRequest.ForwardBatches;
import io.dure.runtime.host.LoopContext;
import io.dure.runtime.host.MetadataView;
import io.dure.runtime.partition.api.Partitions.AppendOutcome;
import io.dure.runtime.partition.api.Partitions.Batch;
import io.dure.runtime.partition.append.ForwardedBatches;
import io.dure.runtime.partition.append.PartitionAppends;
import io.dure.runtime.partition.append.ProducerAdmission;
import io.dure.runtime.partition.replica.ReplicaHost;
import io.dure.runtime.partition.replica.ReplicaInbox;
import io.dure.runtime.partition.replica.ReplicaServices;
import io.dure.runtime.peer.BrokerRequests;
import io.dure.writes.Barrier;
import io.dure.writes.WriteQueue;
import io.dure.writes.WriteState;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedSet;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * The way of all client writes to the replicas of one event loop. {@link #append} is the usual
 * case. A write that cannot be appended at once enters its partition's {@link WriteQueue}, whose
 * effects this class executes. Accessed only from that loop.
 */
final class LoopWrites {
  private static final long EXPIRY_INTERVAL_MS = 30_000;

  /** The time in which the batches that are already on their way reach this node. */
  private static final long TRANSIT_MS = 50;

  private static final long MAX_ROUND_MS = 5_000;

  private final LoopContext context;
  private final MetadataView metadata;
  private final BrokerRequests requests;
  private final AssignedReplicas assigned;
  private final ProducerAdmission admission;
  private final ForwardedBatches forwarded;
  private final Barrier.Shared barriers;

  /** The partitions that have waiting writes, or remember a change of leader. */
  private final Map<PartitionId, Host> queues = new HashMap<>();

  /** The queues with waiting writes. The one that has waited longest for the window is first. */
  private final SequencedSet<Host> busy = new LinkedHashSet<>();

  private Executor afterUnread = Runnable::run;
  private boolean isPassScheduled;
  private long nextExpiryMs = Long.MIN_VALUE;

  LoopWrites(
      ReplicaServices services,
      BrokerRequests requests,
      AssignedReplicas assigned,
      ProducerAdmission admission) {
    this.context = services.context();
    this.metadata = services.metadata();
    this.requests = requests;
    this.assigned = assigned;
    this.admission = admission;
    this.forwarded = new ForwardedBatches(context, requests, admission);
    this.barriers = new Barrier.Shared(this::otherBrokers, context.peerLiveness()::reachable);
  }

  /** Appends the batches that one request has for this loop. Their outcomes arrive on this loop. */
  void append(List<Batch> batches) {
    for (Batch batch : batches) {
      ReplicaHost replica = assigned.open().get(batch.partition());
      if (replica != null && replica.isReadyToAppend() && hasNothingAhead(batch, replica)) {
        appendLocally(batch, Optional.of(replica));
      } else {
        hostOf(batch.partition()).add(batch);
      }
    }
  }

  private boolean hasNothingAhead(Batch batch, ReplicaHost leader) {
    if (batch.origin().isEmpty()) {
      return letsTaskPass(batch.partition());
    }
    Host host = queues.get(batch.partition());
    int epoch = leader.partition().ledEpoch();
    return host == null ? epoch == 0 : host.queue.letsBatchPass(epoch);
  }

  private boolean letsTaskPass(PartitionId partition) {
    Host host = queues.get(partition);
    return host == null || host.queue.letsTaskPass();
  }

  private void appendLocally(Batch batch, Optional<ReplicaHost> replica) {
    if (replica.isPresent() && isServed(batch.partition())) {
      new PartitionAppends(replica.get(), admission).append(batch);
    } else {
      batch.done().accept(AppendOutcome.Rejected.noReplica(metadata.image(), batch.partition()));
    }
  }

  private boolean isServed(PartitionId partition) {
    return metadata.image().deletedTopic(partition.topic()).isEmpty();
  }

  /** Runs any other write after the earlier ones, with the local replica if there is one. */
  void submit(PartitionId partition, Consumer<Optional<ReplicaHost>> write) {
    Optional<ReplicaHost> replica = assigned.host(partition);
    if (replica.filter(ReplicaHost::isReadyToAppend).isPresent() && letsTaskPass(partition)) {
      write.accept(replica);
      return;
    }
    Host host = hostOf(partition);
    host.queue.addTask(() -> write.accept(assigned.host(partition)));
    host.advance();
  }

  /** Called when a leader receives the first fence of a planned election. */
  void onHandover(ReplicaHost leader) {
    hostOf(leader.id()).queue.onHandover(leader.partition().ledEpoch(), nowMs());
  }

  void onForwarded(ForwardBatches request, Consumer<ForwardBatches.Response> respond) {
    submit(
        request.partition(),
        replica -> forwarded.append(request, replica.filter(it -> isServed(it.id())), respond));
  }

  void onAwait(AwaitForwarded request, Consumer<AwaitForwarded.Response> respond) {
    PartitionId partition = request.partition();
    Host host = queues.get(partition);
    if (host == null || !host.queue.mayHoldEarlierBatches(nowMs())) {
      respond.accept(new AwaitForwarded.Response(false));
      return;
    }
    Runnable done = () -> respond.accept(new AwaitForwarded.Response(true));
    Runnable mark = () -> hostOf(partition).addMark(request.epoch(), done);
    context
        .loop()
        .schedule(TRANSIT_MS, () -> afterUnread.execute(() -> context.loop().execute(mark)));
  }

  /** Runs {@code then} when the writes that now wait on this loop have been passed on. */
  void afterWaiting(Runnable then) {
    List<Host> hosts = List.copyOf(busy);
    var left = new int[] {hosts.size() + 1};
    Runnable countDown =
        () -> {
          if (--left[0] == 0) {
            then.run();
          }
        };
    hosts.forEach(it -> hostOf(it.partition).addMark(Integer.MAX_VALUE, countDown));
    countDown.run();
  }

  /** See {@link PartitionRouter#setUnreadWrites}. */
  void setUnreadWrites(Executor executor) {
    afterUnread = executor;
  }

  /** Lets all waiting writes continue at the end of this turn, as far as they can. */
  void advanceAll() {
    if (!busy.isEmpty() && !isPassScheduled) {
      isPassScheduled = true;
      context
          .loop()
          .atTurnEnd(() -> {
            isPassScheduled = false;
            List.copyOf(busy).forEach(Host::advance);
          });
    }
  }

  void onTick(long nowMs) {
    advanceAll();
    if (nowMs >= nextExpiryMs) {
      nextExpiryMs = nowMs + EXPIRY_INTERVAL_MS;
      queues.values().removeIf(Host::isDisposable);
      barriers.forget(it -> !queues.containsKey(it) || queues.get(it).needsNoRound());
    }
  }

  private Host hostOf(PartitionId partition) {
    return queues.computeIfAbsent(partition, Host::new);
  }

  private Collection<NodeId> otherBrokers() {
    return assigned.image().brokers().stream()
        .filter(it -> it.live() && !isSelf(it.node()))
        .map(BrokerImage::node)
        .toList();
  }

  private boolean isSelf(NodeId node) {
    return node.equals(context.settings().self());
  }

  private long nowMs() {
    return context.clock().nowMs();
  }

  /** Gives one queue the state of its partition, and executes its effects. */
  private final class Host {
    private final PartitionId partition;
    private final WriteQueue<Batch> queue;

    /** A response can cause a further write, which only enters the queue meanwhile. */
    private boolean isAdvancing;

    private boolean isAdvancePosted;
    private boolean awaitsFirstWrite;

    Host(PartitionId partition) {
      this.partition = partition;
      this.queue = new WriteQueue<>(partition, barriers);
    }

    void add(Batch batch) {
      if (batch.origin().isEmpty()) {
        queue.addTask(() -> appendLocally(batch, assigned.host(partition)));
      } else {
        Optional<NodeId> named =
            metadata.image().partition(partition).flatMap(PartitionImage::leader);
        boolean isAppointed = named.filter(LoopWrites.this::isSelf).isPresent();
        queue.addBatch(
            batch, batch.bytes().remaining(), batch.origin().get(), isAppointed, nowMs());
      }
      advance();
    }

    void addMark(int epoch, Runnable then) {
      queue.addMark(epoch, then);
      advance();
    }

    void advance() {
      advance(false);
    }

    private void advance(boolean mayWriteFirst) {
      if (isAdvancing) {
        return;
      }
      isAdvancing = true;
      Optional<WriteQueue.Effect<Batch>> effect = queue.next(state(mayWriteFirst), nowMs());
      while (effect.isPresent()) {
        run(effect.get());
        effect = queue.next(state(mayWriteFirst), nowMs());
      }
      isAdvancing = false;
      if (queue.isEmpty()) {
        busy.remove(this);
        if (isDisposable()) {
          queues.remove(partition, this);
        }
      } else {
        busy.add(this);
        awaitReplica(mayWriteFirst);
      }
    }

    private WriteState state(boolean mayWriteFirst) {
      ReplicaHost replica = assigned.open().get(partition);
      if (replica == null || replica.isClosed()) {
        return assigned.openQueue().contains(partition) ? new WriteState.NotReady() : elsewhere();
      }
      if (replica.isElecting()) {
        return new WriteState.Electing();
      }
      if (replica.isStepping() || (replica.awaitsFirstWrite() && !mayWriteFirst)) {
        return new WriteState.NotReady();
      }
      return replica.partition().leads()
          ? new WriteState.Leading(replica.partition().ledEpoch())
          : elsewhere();
    }

    private WriteState elsewhere() {
      ClusterImage image = assigned.image();
      PartitionImage known = image.partition(partition).orElse(null);
      if (known == null
          || (metadata.isMinority() && !hasQuorum(known, context.peerLiveness()::reachable))) {
        return new WriteState.Unavailable();
      }
      Optional<NodeId> leader = known.leader().filter(it -> image.isLive(it) && !isSelf(it));
      return leader.isPresent() || hasQuorum(known, image::isLive)
          ? new WriteState.Forwarding(leader, leader.filter(forwarded::isWindowFull).isPresent())
          : new WriteState.Unavailable();
    }

    private static boolean hasQuorum(PartitionImage partition, Predicate<NodeId> counts) {
      return partition.voters().stream().filter(counts).count() >= partition.commitQuorum();
    }

    /** Arranges the next {@link #advance} if the writes wait for the local replica. */
    private void awaitReplica(boolean hadFirstWrite) {
      ReplicaHost replica = assigned.open().get(partition);
      if (replica == null || replica.isClosed()) {
        if (assigned.openQueue().tryKeepLatest(partition, Host.class, this::postAdvance)) {
          assigned.openQueue().hurry(partition);
        }
      } else if (replica.isElecting()) {
        replica.clients().afterElection(this::postAdvance);
      } else if (replica.isStepping()) {
        postAdvance();
      } else if (replica.awaitsFirstWrite() && !hadFirstWrite && !awaitsFirstWrite) {
        awaitsFirstWrite = true;
        new ReplicaInbox(replica)
            .submitFirstWrite(() -> {
              awaitsFirstWrite = false;
              advance(true);
            });
      }
    }

    private void postAdvance() {
      if (!isAdvancePosted) {
        isAdvancePosted = true;
        context
            .loop()
            .execute(() -> {
              isAdvancePosted = false;
              advance();
            });
      }
    }

    private void run(WriteQueue.Effect<Batch> effect) {
      switch (effect) {
        case WriteQueue.Run<Batch>(Runnable task) -> task.run();
        case WriteQueue.Append<Batch>(Batch batch) ->
            appendLocally(batch, assigned.host(partition));
        case WriteQueue.Forward<Batch> forward -> {
          busy.addLast(this);
          forwarded.send(partition, forward, this::onForwardEnded);
        }
        case WriteQueue.Ask<Batch> ask -> ask.brokers().forEach(broker -> ask(ask, broker));
      }
    }

    private void onForwardEnded(boolean hasOutcomes) {
      if (hasOutcomes) {
        queue.onForwarded(nowMs());
      } else {
        queue.onNothingAppended(nowMs());
        context.loop().schedule(WriteQueue.RETRY_MS, LoopWrites.this::advanceAll);
      }
      advanceAll();
    }

    private void ask(WriteQueue.Ask<Batch> ask, NodeId broker) {
      Consumer<Boolean> onAnswer =
          mayForward -> {
            queue.onAnswer(ask, broker, mayForward);
            advance();
          };
      requests.request(
          broker,
          new AwaitForwarded(partition, ask.epoch()),
          nowMs() + MAX_ROUND_MS,
          context.loop(),
          response -> onAnswer.accept(response.map(it -> it.forwards()).orElse(false)),
          () -> onAnswer.accept(true));
    }

    boolean isDisposable() {
      return queue.isDisposable(ledEpoch() >= 0, nowMs());
    }

    boolean needsNoRound() {
      return queue.letsBatchPass(ledEpoch());
    }

    private int ledEpoch() {
      return assigned.host(partition).map(it -> it.partition().ledEpoch()).orElse(-1);
    }
  }
}
