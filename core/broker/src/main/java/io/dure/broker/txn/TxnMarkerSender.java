package io.dure.broker.txn;

import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.broker.request.Cluster;
import io.dure.broker.request.ForwardedRequestCodec;
import io.dure.runtime.partition.api.Partitions.Leadership;
import io.dure.txn.MarkerRequest;
import io.dure.txn.NamedPartition;
import io.dure.txn.TxnCommand;
import io.dure.wire.WireError;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.apache.kafka.common.message.WriteTxnMarkersResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends the transaction markers of a coordinator partition to the local and remote leaders of the
 * transactions' partitions, and retries until they are written. Markers for the same node are
 * batched into one request. Confined to the event loop of the coordinator partition. A closed
 * coordinator no longer calls {@link #tick}, which stops the retries.
 *
 * <p>A partition that does not exist needs no marker. It must have been erased rather than be
 * missing from a stale image, because the coordinator adds only partitions that are in its image,
 * and its successor's image is newer. A deleted topic that can be restored still receives its
 * markers.
 */
public final class TxnMarkerSender {
  private static final Logger LOG = LoggerFactory.getLogger(TxnMarkerSender.class);

  /**
   * The request timeout in milliseconds. After a timeout, the request is resent to the current
   * leader.
   */
  private static final int REQUEST_TIMEOUT_MS = 5_000;

  private static final int MAX_IN_FLIGHT_PER_NODE = 32;
  private static final int MAX_MARKERS_PER_REQUEST = 2_000;
  private static final long INITIAL_BACKOFF_MS = 20;
  private static final long MAX_BACKOFF_MS = 1_000;
  private static final int WARN_EVERY_FAILURES = 30;

  /** A partition that still needs the marker of a transaction. */
  static final class PendingMarker {
    private final PendingTransaction transaction;
    private final NamedPartition part;
    private boolean inFlight;
    private int leaderEpoch = -1;
    private int failures;
    private long notBeforeMs;

    private PendingMarker(PendingTransaction transaction, NamedPartition part) {
      this.transaction = transaction;
      this.part = part;
    }

    MarkerRequest markerRequest() {
      return transaction.markerRequest;
    }

    NamedPartition part() {
      return part;
    }

    int leaderEpoch() {
      return leaderEpoch;
    }
  }

  private static final class PendingTransaction {
    private final MarkerRequest markerRequest;
    private final Map<NamedPartition, PendingMarker> remaining = new LinkedHashMap<>();

    private PendingTransaction(MarkerRequest markerRequest) {
      this.markerRequest = markerRequest;
      markerRequest
          .partitions()
          .forEach(part -> remaining.put(part, new PendingMarker(this, part)));
    }
  }

  private final Cluster cluster;
  private final int coordinatorEpoch;
  private final Executor loop;
  private final Consumer<TxnCommand> coordinator;
  private final Map<String, PendingTransaction> transactions = new LinkedHashMap<>();
  private final Map<NodeId, Integer> requestsInFlight = new HashMap<>();

  /**
   * @param coordinator receives {@link TxnCommand.MarkersWritten} once all markers of a transaction
   *     have been written
   */
  public TxnMarkerSender(
      Cluster cluster, int coordinatorEpoch, Executor loop, Consumer<TxnCommand> coordinator) {
    this.cluster = cluster;
    this.coordinatorEpoch = coordinatorEpoch;
    this.loop = loop;
    this.coordinator = coordinator;
  }

  public void enqueue(List<MarkerRequest> markerRequests) {
    List<PendingTransaction> fresh = new ArrayList<>();
    for (MarkerRequest markerRequest : markerRequests) {
      var transaction = new PendingTransaction(markerRequest);
      transactions.put(markerRequest.transactionalId(), transaction);
      fresh.add(transaction);
    }
    send(fresh);
  }

  public void tick() {
    if (!transactions.isEmpty()) {
      send(List.copyOf(transactions.values()));
    }
  }

  // ---- requests

  private void send(Collection<PendingTransaction> pending) {
    Map<NodeId, List<PendingMarker>> byNode = new LinkedHashMap<>();
    for (PendingTransaction transaction : pending) {
      for (PendingMarker marker : List.copyOf(transaction.remaining.values())) {
        if (!marker.inFlight && marker.notBeforeMs <= cluster.nowMs()) {
          route(marker, byNode);
        }
      }
    }
    byNode.forEach((node, markers) -> {
      for (int from = 0; from < markers.size(); from += MAX_MARKERS_PER_REQUEST) {
        sendRequest(
            node, markers.subList(from, Math.min(markers.size(), from + MAX_MARKERS_PER_REQUEST)));
      }
    });
  }

  private void route(PendingMarker marker, Map<NodeId, List<PendingMarker>> byNode) {
    Optional<PartitionId> partition =
        cluster
            .image()
            .topicByStorageName(marker.part.topic())
            .filter(topic -> marker.part.partition() < topic.partitions().size())
            .map(topic -> new PartitionId(topic.id(), marker.part.partition()));
    if (partition.isEmpty()) {
      done(marker);
      return;
    }
    Optional<Leadership> leadership = cluster.leaderForClients(partition.get());
    if (leadership.isPresent()) {
      marker.leaderEpoch = leadership.get().epoch();
      byNode.computeIfAbsent(leadership.get().leader(), _ -> new ArrayList<>()).add(marker);
    } else {
      failed(marker, "the partition has no leader");
    }
  }

  /**
   * Sends a request. If too many requests to the node are in flight, the markers remain pending and
   * are sent on a later tick.
   */
  private void sendRequest(NodeId node, List<PendingMarker> markers) {
    if (requestsInFlight.getOrDefault(node, 0) >= MAX_IN_FLIGHT_PER_NODE) {
      return;
    }
    requestsInFlight.merge(node, 1, Integer::sum);
    markers.forEach(marker -> marker.inFlight = true);
    cluster.requestBroker(
        node,
        ForwardedRequestCodec.request(
            ApiKeys.WRITE_TXN_MARKERS,
            WriteTxnMarkersMapper.VERSION,
            "",
            WriteTxnMarkersMapper.request(markers, coordinatorEpoch)),
        cluster.nowMs() + REQUEST_TIMEOUT_MS,
        loop,
        response -> onResponse(node, markers, response));
  }

  // ---- responses

  private void onResponse(NodeId node, List<PendingMarker> markers, Optional<ByteBuffer> response) {
    requestsInFlight.merge(node, -1, Integer::sum);
    markers.forEach(marker -> marker.inFlight = false);
    if (response.isEmpty()) {
      markers.forEach(marker -> failed(marker, node + " did not respond"));
      return;
    }
    var body =
        (WriteTxnMarkersResponseData)
            ForwardedRequestCodec.response(
                ApiKeys.WRITE_TXN_MARKERS,
                WriteTxnMarkersMapper.VERSION,
                response.get().duplicate());
    Map<WriteTxnMarkersMapper.Target, WireError> errors = WriteTxnMarkersMapper.errors(body);
    for (PendingMarker marker : markers) {
      WireError error =
          errors.getOrDefault(WriteTxnMarkersMapper.target(marker), WireError.UNKNOWN_SERVER_ERROR);
      switch (error) {
        case NONE -> done(marker);
        case INVALID_PRODUCER_EPOCH -> {
          // A producer's epoch is bumped only after its transaction has completed on all
          // partitions, so an operator must have ended this transaction.
          LOG.warn(
              "{}: {} no longer needs the marker for {} because it has a newer producer epoch",
              marker.markerRequest().transactionalId(),
              marker.part,
              marker.markerRequest().producer());
          done(marker);
        }
        default -> failed(marker, node + " returned " + error);
      }
    }
  }

  private void done(PendingMarker marker) {
    PendingTransaction transaction = marker.transaction;
    transaction.remaining.remove(marker.part);
    if (transaction.remaining.isEmpty()
        && transactions.remove(transaction.markerRequest.transactionalId(), transaction)) {
      coordinator.accept(
          new TxnCommand.MarkersWritten(
              transaction.markerRequest.transactionalId(), transaction.markerRequest.producer()));
    }
  }

  private void failed(PendingMarker marker, String reason) {
    marker.failures++;
    long backoffMs = INITIAL_BACKOFF_MS << Math.min(marker.failures - 1, 10);
    marker.notBeforeMs = cluster.nowMs() + Math.min(backoffMs, MAX_BACKOFF_MS);
    if (marker.failures % WARN_EVERY_FAILURES == 0) {
      LOG.warn(
          "failed to write the marker for transactional ID {} to {}: {}; still retrying after"
              + " {} attempts",
          marker.markerRequest().transactionalId(),
          marker.part,
          reason,
          marker.failures);
    }
  }
}
