package io.dure.sim.balance;

import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.sim.SimRng;
import io.dure.sim.Simulation;
import io.dure.sim.Trace;
import io.dure.sim.Violation;
import io.dure.writes.Barrier;
import io.dure.writes.WriteQueue;
import io.dure.writes.WriteState;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.stream.IntStream;

/**
 * The {@link WriteQueue}s of one partition, whose leader moves again before the writes of earlier
 * moves have ended. {@link MoveSimulation} rarely reaches these orders, because its moves take much
 * longer than its messages. Each batch must be stored once, in its producer's order.
 *
 * <p>Each step runs a random pending event, and no wait has a timeout. The model avoids the two
 * cases that {@link Barrier} names: a broker reads its sockets before it is appointed, and
 * producers learn only of a broker that knows of its appointment.
 */
public final class WriteQueueSimulation {
  private static final int STEPS = 600;
  private static final int PRODUCERS = 3;
  private static final long NOW_MS = 0;

  private record Batch(int producer, int number) {}

  private final SimRng rng;
  private final Trace.Sink sink;
  private final List<Broker> brokers = new ArrayList<>();

  /** The messages in flight, and the news that brokers have yet to learn. */
  private final List<Runnable> pending = new ArrayList<>();

  private final Broker[] destinations = new Broker[PRODUCERS];
  private final int[] sent = new int[PRODUCERS];
  private final int[] stored = new int[PRODUCERS];
  private Broker leader;
  private int epoch;

  private WriteQueueSimulation(long seed, Trace.Sink sink) {
    this.rng = new SimRng(seed).split();
    this.sink = sink;
    IntStream.rangeClosed(1, 3).forEach(id -> brokers.add(new Broker(NodeId.of(id))));
    leader = brokers.getFirst();
    brokers.forEach(Broker::learn);
    Arrays.fill(destinations, leader);
  }

  public static Simulation.Stats run(long seed, Trace.Sink sink) {
    return new WriteQueueSimulation(seed, sink).run();
  }

  private Simulation.Stats run() {
    for (int step = 0; step < STEPS; step++) {
      int producer = rng.below(PRODUCERS);
      switch (rng.below(10)) {
        case 0, 1 -> destinations[producer].socket.add(new Batch(producer, sent[producer]++));
        case 2 -> destinations[producer] = leader;
        case 3 -> rng.pick(brokers).read();
        case 4 -> move();
        default -> runPending();
      }
    }
    brokers.forEach(Broker::readAll);
    while (!pending.isEmpty()) {
      runPending();
    }
    Violation.require(
        Arrays.equals(sent, stored),
        "every batch is stored",
        () -> "sent %s, stored %s".formatted(Arrays.toString(sent), Arrays.toString(stored)));
    return new Simulation.Stats(STEPS, Arrays.stream(stored).sum(), epoch, 0, 0);
  }

  private void runPending() {
    if (!pending.isEmpty()) {
      pending.remove(rng.below(pending.size())).run();
    }
  }

  private void move() {
    if (!(leader.state instanceof WriteState.Leading)) {
      return;
    }
    sink.line("broker %d hands epoch %d over".formatted(leader.id.value(), epoch));
    leader.queue.onHandover(epoch, NOW_MS);
    leader.isAppointed = false;
    leader.state = new WriteState.Electing();
    pending.add(this::appoint);
  }

  private void appoint() {
    Broker next = rng.pick(brokers);
    next.readAll();
    leader = next;
    epoch++;
    sink.line("broker %d is appointed for epoch %d".formatted(leader.id.value(), epoch));
    next.isAppointed = true;
    next.state = new WriteState.Electing();
    int appointedEpoch = epoch;
    for (Broker broker : brokers) {
      pending.add(() -> {
        // A broker that leads learns nothing more until it has handed over.
        if (!broker.equals(leader) || (appointedEpoch == epoch && broker.isAppointed)) {
          broker.learn();
        }
      });
    }
  }

  private void store(Batch batch, Broker by) {
    sink.line("broker %d appends %s".formatted(by.id.value(), batch));
    Violation.require(by.state instanceof WriteState.Leading, "no write fails", batch::toString);
    Violation.require(
        batch.number() == stored[batch.producer()]++,
        "a producer's batches are stored once each and in order",
        batch::toString);
  }

  private Broker broker(NodeId id) {
    return brokers.get(id.value() - 1);
  }

  private final class Broker {
    final NodeId id;
    final WriteQueue<Batch> queue;
    final Queue<Batch> socket = new ArrayDeque<>();
    WriteState state = new WriteState.NotReady();
    boolean isAppointed;

    Broker(NodeId id) {
      this.id = id;
      this.queue =
          new WriteQueue<>(PartitionId.METADATA, new Barrier.Shared(this::others, _ -> true));
    }

    private Collection<NodeId> others() {
      return brokers.stream().map(it -> it.id).filter(it -> !it.equals(id)).toList();
    }

    void learn() {
      isAppointed = equals(leader);
      state =
          isAppointed
              ? new WriteState.Leading(epoch)
              : new WriteState.Forwarding(Optional.of(leader.id), false);
      advance();
    }

    void read() {
      Batch batch = socket.poll();
      if (batch != null) {
        sink.line("broker %d reads %s".formatted(id.value(), batch));
        queue.addBatch(
            batch, 1, new WriteQueue.Origin(batch.producer(), true), isAppointed, NOW_MS);
        advance();
      }
    }

    void readAll() {
      while (!socket.isEmpty()) {
        read();
      }
    }

    void advance() {
      for (var next = queue.next(state, NOW_MS);
          next.isPresent();
          next = queue.next(state, NOW_MS)) {
        switch (next.get()) {
          case WriteQueue.Run<Batch>(Runnable task) -> task.run();
          case WriteQueue.Append<Batch>(Batch batch) -> store(batch, this);
          case WriteQueue.Forward<Batch> request ->
              pending.add(() -> broker(request.leader()).onForward(request.batches(), this));
          case WriteQueue.Ask<Batch> ask ->
              ask.brokers().forEach(asked -> pending.add(() -> broker(asked).onAsk(ask, this)));
        }
      }
    }

    private void onForward(List<Batch> batches, Broker from) {
      queue.addTask(() -> {
        if (state instanceof WriteState.Leading) {
          batches.forEach(batch -> store(batch, this));
          from.later(() -> from.queue.onForwarded(NOW_MS));
        } else {
          // The pause has ended when the response arrives.
          from.later(() -> from.queue.onNothingAppended(NOW_MS - WriteQueue.RETRY_MS));
        }
      });
      advance();
    }

    private void onAsk(WriteQueue.Ask<Batch> ask, Broker from) {
      if (queue.mayHoldEarlierBatches(NOW_MS)) {
        readAll();
        queue.addMark(ask.epoch(), () -> from.later(() -> from.queue.onAnswer(ask, id, true)));
        advance();
      } else {
        from.later(() -> from.queue.onAnswer(ask, id, false));
      }
    }

    private void later(Runnable response) {
      pending.add(() -> {
        response.run();
        advance();
      });
    }
  }
}
