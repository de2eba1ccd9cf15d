package io.dure.runtime.partition.append;

import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.log.producer.VerificationGuard;
import io.dure.rpc.PeerRequest.ForwardBatches;
import io.dure.runtime.host.LoopContext;
import io.dure.runtime.partition.api.Partitions.AppendOutcome;
import io.dure.runtime.partition.api.Partitions.Batch;
import io.dure.runtime.partition.replica.ReplicaHost;
import io.dure.runtime.peer.BrokerRequests;
import io.dure.wire.WireError;
import io.dure.writes.WriteQueue;
import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Both ends of a {@link ForwardBatches} request: a former leader sends the batches that its {@link
 * WriteQueue} has chosen, and the leader appends them. They are never forwarded again, because
 * their sender keeps them in order. Accessed only from one event loop.
 */
public final class ForwardedBatches {
  /** The least time that a leader gets for a commit, however long the batches have waited. */
  private static final long MIN_COMMIT_MS = 1_000;

  private static final long RESPONSE_MARGIN_MS = 1_000;

  /** The bytes in flight to one broker. They share a connection with heartbeats and votes. */
  private static final long WINDOW_BYTES = 2 << 20;

  /** The least that a request counts in the window, which thereby also limits their number. */
  private static final long MIN_REQUEST_BYTES = 8 << 10;

  private final LoopContext context;
  private final BrokerRequests requests;
  private final ProducerAdmission admission;
  private final Map<NodeId, Long> inFlightBytes = new HashMap<>();

  public ForwardedBatches(
      LoopContext context, BrokerRequests requests, ProducerAdmission admission) {
    this.context = context;
    this.requests = requests;
    this.admission = admission;
  }

  public boolean isWindowFull(NodeId leader) {
    return inFlightBytes.getOrDefault(leader, 0L) >= WINDOW_BYTES;
  }

  /**
   * Sends the batches, and completes them with the leader's results.
   *
   * @param onEnded receives false if nothing was appended, and the batches have no outcome
   */
  public void send(
      PartitionId partition, WriteQueue.Forward<Batch> forward, Consumer<Boolean> onEnded) {
    NodeId leader = forward.leader();
    List<Batch> batches = forward.batches();
    long bytes = Math.max(MIN_REQUEST_BYTES, forward.sizeBytes());
    inFlightBytes.merge(leader, bytes, Long::sum);
    long nowMs = context.clock().nowMs();
    long timeoutMs = Math.max(MIN_COMMIT_MS, batches.getLast().deadlineMs() - nowMs);
    List<ByteBuffer> records = batches.stream().map(it -> it.bytes().duplicate()).toList();
    requests.request(
        leader,
        new ForwardBatches(context.settings().self(), partition, records, timeoutMs),
        nowMs + timeoutMs + RESPONSE_MARGIN_MS,
        context.loop(),
        response -> {
          inFlightBytes.merge(leader, -bytes, Long::sum);
          List<AppendOutcome> outcomes =
              response
                  .map(it -> it.results().stream().map(ForwardedBatches::outcome).toList())
                  .orElseGet(() -> Collections.nCopies(batches.size(), unknownOutcome(leader)));
          for (int i = 0; i < outcomes.size(); i++) {
            batches.get(i).done().accept(outcomes.get(i));
          }
          onEnded.accept(!outcomes.isEmpty());
        });
  }

  private static AppendOutcome unknownOutcome(NodeId leader) {
    return new AppendOutcome.Rejected(
        WireError.NOT_LEADER_OR_FOLLOWER,
        "the batch was forwarded to the new leader, broker %d, which has not responded"
            .formatted(leader.value()),
        Optional.empty());
  }

  /** Appends all batches of the request, or none. */
  public void append(
      ForwardBatches request,
      Optional<ReplicaHost> replica,
      Consumer<ForwardBatches.Response> respond) {
    int sizeBytes = request.batches().stream().mapToInt(ByteBuffer::remaining).sum();
    replica
        .filter(it -> it.partition().leads())
        .filter(it -> it.services().waitingBytes().fitsOrIsEmpty(sizeBytes))
        .ifPresentOrElse(
            leader -> appendAll(request, leader, respond),
            () -> respond.accept(new ForwardBatches.Response(List.of())));
  }

  private void appendAll(
      ForwardBatches request, ReplicaHost host, Consumer<ForwardBatches.Response> respond) {
    var appends = new PartitionAppends(host, admission);
    long deadlineMs = context.clock().nowMs() + request.timeoutMs();
    var results = new TreeMap<Integer, ForwardBatches.Result>();
    for (int i = 0; i < request.batches().size(); i++) {
      int index = i;
      ByteBuffer received = request.batches().get(i);
      // The leader sets the offset and epoch in the batch, and a request is read-only.
      ByteBuffer copy = ByteBuffer.allocate(received.remaining()).put(received).flip();
      Consumer<AppendOutcome> done =
          outcome -> {
            results.put(index, result(outcome));
            if (results.size() == request.batches().size()) {
              respond.accept(new ForwardBatches.Response(List.copyOf(results.values())));
            }
          };
      appends.append(
          new Batch(
              host.id(),
              copy,
              -1,
              VerificationGuard.NONE,
              Optional.empty(),
              Optional.empty(),
              deadlineMs,
              done));
    }
  }

  private static ForwardBatches.Result result(AppendOutcome outcome) {
    return switch (outcome) {
      case AppendOutcome.Committed it ->
          new ForwardBatches.Committed(it.baseOffset(), it.appendTimeMs(), it.logStart());
      case AppendOutcome.Rejected it -> new ForwardBatches.Rejected(it.error().code(), it.reason());
    };
  }

  private static AppendOutcome outcome(ForwardBatches.Result result) {
    return switch (result) {
      case ForwardBatches.Committed it ->
          new AppendOutcome.Committed(it.baseOffset(), it.appendTimeMs(), it.logStart());
      case ForwardBatches.Rejected it ->
          new AppendOutcome.Rejected(WireError.of(it.errorCode()), it.reason(), Optional.empty());
    };
  }
}
