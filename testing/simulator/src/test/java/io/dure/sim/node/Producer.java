package io.dure.sim.node;

import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.runtime.partition.api.Partitions.AppendOutcome;
import io.dure.sim.SimRng;
import io.dure.sim.Violation;
import io.dure.wire.WireError;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Optional;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.protocol.Errors;

/**
 * An idempotent producer for one partition that behaves like an unmodified client. It has several
 * batches in flight, each with a sequence number. After any failure it resends all unacknowledged
 * batches in order to the presumed leader. An error that a real client does not retry is a
 * violation.
 */
final class Producer {
  /** The maximum number of in-flight batches; less than the five that a leader remembers. */
  private static final int WINDOW = 3;

  private static final long REQUEST_TIMEOUT_MS = 1_200;

  private record Item(int sequence, ByteBuffer batch) {}

  private final NodeWorld world;
  private final PartitionId partition;
  private final long id;
  private final SimRng rng;
  private final ArrayDeque<Item> unacknowledged = new ArrayDeque<>();
  private Optional<NodeId> leader = Optional.empty();
  private int attempt;
  private int inFlightCount;
  private long lastSentMs;
  private int nextSequence;
  private boolean established;
  private boolean stopped;
  private boolean draining;

  Producer(NodeWorld world, PartitionId partition, long id, SimRng rng) {
    this.world = world;
    this.partition = partition;
    this.id = id;
    this.rng = rng;
  }

  PartitionId partition() {
    return partition;
  }

  SimRng rng() {
    return rng;
  }

  /** Stops sending, even if batches are pending. */
  void stop() {
    stopped = true;
  }

  /** Stops creating batches, but sends the pending ones. */
  void drain() {
    draining = true;
  }

  /** Resumes creating batches. */
  void resume() {
    draining = false;
  }

  boolean isStopped() {
    return stopped;
  }

  boolean isDone() {
    return stopped || unacknowledged.isEmpty();
  }

  /** Creates one more batch, even while draining. */
  void createBatch() {
    int records = rng.between(0, 9) < 7 ? 1 : (int) rng.between(2, 4);
    ByteBuffer batch = Batches.of(id, nextSequence, records, rng);
    unacknowledged.add(new Item(nextSequence, batch));
    nextSequence += records;
  }

  /** Advances the producer. Called every few milliseconds. */
  void step() {
    if (stopped) {
      return;
    }
    if (!draining && unacknowledged.size() < WINDOW) {
      createBatch();
    }
    if (inFlightCount > 0 && world.nowMs() - lastSentMs > REQUEST_TIMEOUT_MS) {
      resendAll();
    }
    if (inFlightCount == 0) {
      leader = world.clients().reportedLeader(partition);
    }
    // Until a batch is acknowledged, a leader does not know this producer and accepts any sequence
    // number.
    int most = established ? unacknowledged.size() : Math.min(1, unacknowledged.size());
    if (leader.isPresent() && inFlightCount < most) {
      unacknowledged.stream()
          .skip(inFlightCount)
          .limit(most - inFlightCount)
          .toList()
          .forEach(this::send);
    }
  }

  private void send(Item item) {
    inFlightCount++;
    lastSentMs = world.nowMs();
    int sentInAttempt = attempt;
    boolean isNext = item.equals(unacknowledged.peekFirst());
    ByteBuffer bytes = Batches.copy(item.batch());
    world
        .clients()
        .append(
            leader.orElseThrow(),
            partition,
            bytes,
            (incarnation, outcome) -> {
              if (outcome instanceof AppendOutcome.Rejected rejected && sentInAttempt == attempt) {
                requireRetriable(rejected, isNext, incarnation);
              }
              onResponse(sentInAttempt, item, incarnation, outcome);
            });
  }

  private void onResponse(
      int sentInAttempt, Item item, NodeIncarnation incarnation, AppendOutcome outcome) {
    switch (outcome) {
      case AppendOutcome.Committed committed -> {
        world
            .clients()
            .acknowledged(incarnation, partition, committed.baseOffset(), item.batch().getInt(17));
        if (rng.chance(20)) {
          resendAll(); // the response is lost with its connection
        } else if (sentInAttempt == attempt) {
          boolean first = item.equals(unacknowledged.peekFirst());
          if (unacknowledged.remove(item)) {
            established = true;
            inFlightCount--;
            if (!first) {
              resendAll(); // responses on a connection arrive in order, so the first one was lost
            }
          }
        }
      }
      case AppendOutcome.Rejected rejected -> {
        world.clients().rejected(incarnation, partition, rejected.error());
        if (sentInAttempt == attempt) {
          resendAll();
        }
      }
    }
  }

  /**
   * Fails if Kafka's producer would not retry the batch. It retries one that is out of order only
   * if an earlier one was unacknowledged.
   *
   * @param isNext whether all earlier batches were acknowledged when this one was sent
   */
  private void requireRetriable(
      AppendOutcome.Rejected rejected, boolean isNext, NodeIncarnation at) {
    boolean isRetriable =
        rejected.error() == WireError.OUT_OF_ORDER_SEQUENCE_NUMBER
            ? !isNext
            : Errors.forCode(rejected.error().code()).exception() instanceof RetriableException;
    if (!isRetriable) {
      // A permitted loss of records stops this producer, but is observed only after the turn.
      String detail = "%s returns %s to %s".formatted(at, rejected, this);
      Runnable check =
          () -> Violation.require(stopped, "a producer receives no fatal error", () -> detail);
      world.scheduler().afterUs(0, check);
    }
  }

  /** Treats the outcome of all in-flight batches as unknown, so that they are resent. */
  private void resendAll() {
    attempt++;
    inFlightCount = 0;
  }

  @Override
  public String toString() {
    return "producer %d of %s, %d batches unacknowledged, next sequence %d"
        .formatted(id, partition, unacknowledged.size(), nextSequence);
  }
}
