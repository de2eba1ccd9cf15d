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
 * Sends transaction markers of one coordinator partition to the leaders of the transactions'
 * partitions, on this node and others, and retries until they are written. Markers for the same
 * node share a request. Confined to the event loop of the coordinator partition. When the
 * coordinator is closed, it no longer calls {@link #tick}, which stops the retries.
 *
 * <p>A partition that does not exist needs no marker. It was deleted and is not merely missing in
 * an old image: the coordinator adds only partitions that are in its image, and the image of its
 * successor is newer.
 */
public final class TxnMarkerSender {
  private static final Logger LOG = LoggerFactory.getLogger(TxnMarkerSender.class);

  /** Timeout of a request in milliseconds; afterwards it is sent again, to the current leader. */
  private static final int ANSWER_WITHIN_MS = 5_000;

  private static final int MAX_ASKS_PER_NODE = 32;
  private static final int MAX_STOPS_PER_ASK = 2_000;
  private static final long FIRST_PAUSE_MS = 20;
  private static final long LONGEST_PAUSE_MS = 1_000;
  private static final int COMPLAIN_AFTER = 30;

  /** A partition that still needs the marker of one transaction. */
  static final class Stop {
    private final Errand errand;
    private final NamedPartition part;
    private boolean asked;
    private int leaderEpoch = -1;
    private int failures;
    private long notBeforeMs;

    private Stop(Errand errand, NamedPartition part) {
      this.errand = errand;
      this.part = part;
    }

    MarkerRequest order() {
      return errand.order;
    }

    NamedPartition part() {
      return part;
    }

    int leaderEpoch() {
      return leaderEpoch;
    }
  }

  private static final class Errand {
    private final MarkerRequest order;
    private final Map<NamedPartition, Stop> left = new LinkedHashMap<>();

    private Errand(MarkerRequest order) {
      this.order = order;
      order.partitions().forEach(part -> left.put(part, new Stop(this, part)));
    }
  }

  private final Cluster cluster;
  private final int coordinatorEpoch;
  private final Executor loop;
  private final Consumer<TxnCommand> coordinator;
  private final Map<String, Errand> errands = new LinkedHashMap<>();
  private final Map<NodeId, Integer> asksUnderWay = new HashMap<>();

  /**
   * @param coordinator receives {@link TxnCommand.MarkersWritten} when all markers of a transaction
   *     are written
   */
  public TxnMarkerSender(
      Cluster cluster, int coordinatorEpoch, Executor loop, Consumer<TxnCommand> coordinator) {
    this.cluster = cluster;
    this.coordinatorEpoch = coordinatorEpoch;
    this.loop = loop;
    this.coordinator = coordinator;
  }

  public void carry(List<MarkerRequest> orders) {
    List<Errand> fresh = new ArrayList<>();
    for (MarkerRequest order : orders) {
      var errand = new Errand(order);
      errands.put(order.transactionalId(), errand);
      fresh.add(errand);
    }
    send(fresh);
  }

  public void tick() {
    if (!errands.isEmpty()) {
      send(List.copyOf(errands.values()));
    }
  }

  // ---- requests

  private void send(Collection<Errand> some) {
    Map<NodeId, List<Stop>> byNode = new LinkedHashMap<>();
    for (Errand errand : some) {
      for (Stop stop : List.copyOf(errand.left.values())) {
        if (!stop.asked && stop.notBeforeMs <= cluster.nowMs()) {
          route(stop, byNode);
        }
      }
    }
    byNode.forEach((node, stops) -> {
      for (int from = 0; from < stops.size(); from += MAX_STOPS_PER_ASK) {
        ask(node, stops.subList(from, Math.min(stops.size(), from + MAX_STOPS_PER_ASK)));
      }
    });
  }

  private void route(Stop stop, Map<NodeId, List<Stop>> byNode) {
    Optional<PartitionId> partition =
        cluster
            .image()
            .topic(stop.part.topic())
            .filter(topic -> stop.part.partition() < topic.partitions().size())
            .map(topic -> new PartitionId(topic.id(), stop.part.partition()));
    if (partition.isEmpty()) {
      done(stop);
      return;
    }
    Optional<Leadership> leadership = cluster.leaderForClients(partition.get());
    if (leadership.isPresent()) {
      stop.leaderEpoch = leadership.get().epoch();
      byNode.computeIfAbsent(leadership.get().leader(), _ -> new ArrayList<>()).add(stop);
    } else {
      failed(stop, "it has no leader");
    }
  }

  /**
   * Sends one request. If too many requests to the node are in flight, the markers stay due and a
   * later tick sends them.
   */
  private void ask(NodeId node, List<Stop> stops) {
    if (asksUnderWay.getOrDefault(node, 0) >= MAX_ASKS_PER_NODE) {
      return;
    }
    asksUnderWay.merge(node, 1, Integer::sum);
    stops.forEach(stop -> stop.asked = true);
    cluster.requestBroker(
        node,
        ForwardedRequestCodec.request(
            ApiKeys.WRITE_TXN_MARKERS,
            WriteTxnMarkersMapper.VERSION,
            "",
            WriteTxnMarkersMapper.request(stops, coordinatorEpoch)),
        cluster.nowMs() + ANSWER_WITHIN_MS,
        loop,
        response -> onAnswer(node, stops, response));
  }

  // ---- responses

  private void onAnswer(NodeId node, List<Stop> stops, Optional<ByteBuffer> response) {
    asksUnderWay.merge(node, -1, Integer::sum);
    stops.forEach(stop -> stop.asked = false);
    if (response.isEmpty()) {
      stops.forEach(stop -> failed(stop, node + " did not answer"));
      return;
    }
    var body =
        (WriteTxnMarkersResponseData)
            ForwardedRequestCodec.response(
                ApiKeys.WRITE_TXN_MARKERS,
                WriteTxnMarkersMapper.VERSION,
                response.get().duplicate());
    Map<WriteTxnMarkersMapper.Target, WireError> errors = WriteTxnMarkersMapper.errors(body);
    for (Stop stop : stops) {
      WireError error =
          errors.getOrDefault(WriteTxnMarkersMapper.target(stop), WireError.UNKNOWN_SERVER_ERROR);
      switch (error) {
        case NONE -> done(stop);
        case INVALID_PRODUCER_EPOCH -> {
          // A producer gets a higher epoch only after its transaction is complete on all
          // partitions, so an operator must have ended this one.
          LOG.warn(
              "{}: {} needs no marker of {} any more, it knows a later epoch",
              stop.order().transactionalId(),
              stop.part,
              stop.order().producer());
          done(stop);
        }
        default -> failed(stop, node + " says " + error);
      }
    }
  }

  private void done(Stop stop) {
    Errand errand = stop.errand;
    errand.left.remove(stop.part);
    if (errand.left.isEmpty() && errands.remove(errand.order.transactionalId(), errand)) {
      coordinator.accept(
          new TxnCommand.MarkersWritten(errand.order.transactionalId(), errand.order.producer()));
    }
  }

  private void failed(Stop stop, String reason) {
    stop.failures++;
    long pauseMs = FIRST_PAUSE_MS << Math.min(stop.failures - 1, 10);
    stop.notBeforeMs = cluster.nowMs() + Math.min(pauseMs, LONGEST_PAUSE_MS);
    if (stop.failures % COMPLAIN_AFTER == 0) {
      LOG.warn(
          "the transaction of {} cannot be finished on {}: {}; tried {} times, goes on trying",
          stop.order().transactionalId(),
          stop.part,
          reason,
          stop.failures);
    }
  }
}
