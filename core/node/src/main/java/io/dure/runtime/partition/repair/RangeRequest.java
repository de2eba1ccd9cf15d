package io.dure.runtime.partition.repair;

import io.dure.base.NodeId;
import io.dure.log.Damage;
import io.dure.rpc.PeerRequest;
import io.dure.runtime.host.LoopContext;
import io.dure.runtime.partition.replica.ReplicaHost;
import io.dure.runtime.peer.BrokerRequests;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Requests the records of one corrupt range from each of the other replicas in turn, leader first,
 * until a response is accepted. Accessed only from the partition's event loop.
 */
final class RangeRequest {
  /** The maximum size of a repairable range, because the records are collected in memory. */
  static final int MAX_BYTES = 32 << 20;

  private static final long REQUEST_TIMEOUT_MS = 5_000;

  private final LoopContext context;
  private final BrokerRequests brokerRequests;
  private final ReplicaHost host;
  private final Damage damage;
  private final boolean compacted;
  private final Predicate<ByteBuffer> acceptor;
  private final Runnable notFound;
  private final ArrayDeque<NodeId> candidates;
  private final ByteArrayOutputStream collected = new ByteArrayOutputStream();
  private long nextOffset;

  /**
   * Creates the request.
   *
   * @param compacted whether compacted batches are accepted
   * @param acceptor receives the records starting at {@link io.dure.log.LogRepair#neededFrom}, and
   *     returns false if they do not match, in which case the next replica is tried
   * @param notFound called if no replica has matching records or this replica was closed
   */
  RangeRequest(
      LoopContext context,
      BrokerRequests brokerRequests,
      ReplicaHost host,
      Damage damage,
      boolean compacted,
      Predicate<ByteBuffer> acceptor,
      Runnable notFound) {
    this.context = context;
    this.brokerRequests = brokerRequests;
    this.host = host;
    this.damage = damage;
    this.compacted = compacted;
    this.acceptor = acceptor;
    this.notFound = notFound;
    this.candidates = new ArrayDeque<>(otherReplicas());
  }

  private List<NodeId> otherReplicas() {
    var others = new ArrayList<NodeId>(host.partition().image().members());
    others.remove(context.settings().self());
    host.partition().image().leader().filter(others::remove).ifPresent(others::addFirst);
    return others;
  }

  void begin() {
    nextOffset = host.log().repair().neededFrom(damage);
    collected.reset();
    // An uncommitted range could be truncated and appended to during a repair in place.
    if (damage.sizeBytes() > MAX_BYTES || damage.end() > host.partition().highWatermark()) {
      notFound.run();
    } else if (nextOffset < damage.end()) {
      requestRecords();
    } else if (!acceptor.test(ByteBuffer.allocate(0))) {
      notFound.run();
    }
  }

  private void requestRecords() {
    if (candidates.isEmpty()) {
      notFound.run();
      return;
    }
    PeerRequest<PeerRequest.Batches> request =
        compacted
            ? RepairRequests.compacted(host, nextOffset, damage.end())
            : new PeerRequest.Repair(host.id(), nextOffset, damage.end(), false);
    brokerRequests.request(
        candidates.getFirst(),
        request,
        context.clock().nowMs() + REQUEST_TIMEOUT_MS,
        context.loop(),
        this::onResponse);
  }

  private void onResponse(Optional<PeerRequest.Batches> answer) {
    if (host.isClosed()) {
      notFound.run();
      return;
    }
    ByteBuffer batches =
        answer
            .filter(response -> !compacted || RepairRequests.inheritPurgedEnd(host, response))
            .map(PeerRequest.Batches::batches)
            .orElseGet(() -> ByteBuffer.allocate(0));
    long end = Damage.endOf(nextOffset, batches);
    if (end > nextOffset && collected.size() <= MAX_BYTES) {
      byte[] bytes = new byte[batches.remaining()];
      batches.duplicate().get(bytes);
      collected.writeBytes(bytes);
      nextOffset = end;
      if (nextOffset < damage.end()) {
        requestRecords();
        return;
      }
      if (acceptor.test(ByteBuffer.wrap(collected.toByteArray()))) {
        return;
      }
    }
    candidates.removeFirst();
    begin();
  }
}
