package io.dure.broker.txn;

import io.dure.broker.forward.ControllerForwarder;
import io.dure.broker.request.Cluster;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.ProducerIdRange;
import io.dure.runtime.loop.Loop;
import io.dure.wire.WireError;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Queue;
import java.util.function.Consumer;
import org.apache.kafka.common.message.AllocateProducerIdsRequestData;
import org.apache.kafka.common.message.AllocateProducerIdsResponseData;

/**
 * Allocates cluster-wide unique producer IDs from blocks that the controller assigns to this node.
 * Confined to the home loop, except for {@link #allocate}, which may be called from any thread.
 *
 * <p>At most {@value #MAX_WAITING} producers wait for a block. Additional producers must retry.
 */
public final class ProducerIds {
  static final int MAX_WAITING = 10_000;
  private static final short VERSION = 0;

  private final Loop home;
  private final Cluster cluster;
  private final ControllerForwarder forwarder;
  private final Queue<Consumer<OptionalLong>> waiting = new ArrayDeque<>();
  private long next;
  private long end;
  private boolean requestInFlight;

  public ProducerIds(Cluster cluster, Loop home) {
    this.home = home;
    this.cluster = cluster;
    this.forwarder = new ControllerForwarder(cluster);
  }

  /**
   * Passes a new ID to {@code done} on {@code caller}, or empty if no ID is currently available.
   */
  void allocate(Loop caller, Consumer<OptionalLong> done) {
    home.run(() -> onAllocate(id -> caller.run(() -> done.accept(id))));
  }

  /**
   * Returns the lowest ID that every topic accepts, which rises with the cluster's first mirror and
   * with restores. May be called from any thread.
   */
  long minId() {
    ClusterImage image = cluster.image();
    return Math.max(
        image.mirrors().producerIds().map(ProducerIdRange::start).orElse(0L),
        image.backup().minProducerId());
  }

  private void discardOutdatedBlock() {
    if (next < minId()) {
      next = end;
    }
  }

  private void onAllocate(Consumer<OptionalLong> done) {
    discardOutdatedBlock();
    if (next < end) {
      done.accept(OptionalLong.of(next++));
    } else if (waiting.size() >= MAX_WAITING) {
      done.accept(OptionalLong.empty());
    } else {
      waiting.add(done);
      requestBlock();
    }
  }

  private void requestBlock() {
    if (requestInFlight) {
      return;
    }
    requestInFlight = true;
    forwarder.forward(
        new AllocateProducerIdsApi(),
        new AllocateProducerIdsRequestData().setBrokerId(cluster.self().value()),
        VERSION,
        "",
        home,
        this::onBlock);
  }

  private void onBlock(AllocateProducerIdsResponseData block) {
    requestInFlight = false;
    if (block.errorCode() != WireError.NONE.code() || block.producerIdLen() <= 0) {
      while (!waiting.isEmpty()) {
        waiting.remove().accept(OptionalLong.empty());
      }
      return;
    }
    next = block.producerIdStart();
    end = next + block.producerIdLen();
    discardOutdatedBlock();
    while (next < end) {
      Optional<Consumer<OptionalLong>> first = Optional.ofNullable(waiting.poll());
      if (first.isEmpty()) {
        return;
      }
      first.get().accept(OptionalLong.of(next++));
    }
    if (!waiting.isEmpty()) {
      requestBlock();
    }
  }
}
