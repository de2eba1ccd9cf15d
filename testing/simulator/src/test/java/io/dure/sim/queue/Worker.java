package io.dure.sim.queue;

import io.dure.base.PartitionId;
import io.dure.log.format.BatchFormat;
import io.dure.log.format.LogRecord;
import io.dure.memory.MemoryBudget;
import io.dure.memory.Reservation;
import io.dure.metadata.PartitionImage;
import io.dure.rpc.ShareKey;
import io.dure.share.core.Acknowledgement;
import io.dure.share.core.AcquiredRange;
import io.dure.share.core.ShareError;
import io.dure.share.host.Deliveries;
import io.dure.share.host.Deliveries.Acquisition;
import io.dure.sim.SimRng;
import io.dure.sim.broker.Client;
import io.dure.sim.queue.Brokers.Broker;
import io.dure.sim.queue.History.Call;
import io.dure.sim.queue.History.RecordId;
import io.dure.wire.WireError;
import io.dure.wire.WireRecords.Copy;
import io.dure.wire.WireRecords.Part;
import io.dure.wire.WireRecords.Region;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.LongStream;
import org.apache.kafka.common.protocol.Errors;

/**
 * A share consumer of one partition. It accepts, releases, rejects and renews records, stalls until
 * its locks expire, crashes, and often keeps using a broker that is no longer the leader.
 */
final class Worker {
  private static final long MAX_WAIT_MS = 200;
  private static final long TIMEOUT_MS = 300;

  /** Every record whose offset is a multiple of this is released at each delivery. */
  private static final int POISON_INTERVAL = 41;

  enum Mode {
    UNRELIABLE,
    /** Sends no requests. */
    STOPPED,
    /** Accepts every record at once. */
    RELIABLE
  }

  private record Held(long offset, int count) {}

  private final QueueWorld world;
  private final Brokers brokers;
  private final History history;
  private final SimRng rng;
  private final ShareKey key;
  private final Membership membership;
  private Optional<Broker> leader = Optional.empty();
  private Mode mode = Mode.UNRELIABLE;

  /** Identifies the current step. The timeouts and responses of earlier steps are ignored. */
  private int step;

  Worker(QueueWorld world, SimRng rng, PartitionId partition, Membership membership) {
    this.world = world;
    this.brokers = world.brokers();
    this.history = world.history();
    this.rng = rng;
    this.key = new ShareKey(QueueProfile.GROUP, partition);
    this.membership = membership;
  }

  void start() {
    membership.start();
    after(1, this::fetch);
  }

  void setMode(Mode next) {
    mode = next;
    membership.setSilent(next == Mode.STOPPED);
  }

  /** Ends the current step, and starts the next one after a pause. */
  private void after(long ms, Runnable next) {
    step++;
    world.scheduler().afterMs(ms, ifCurrent(next));
  }

  private Runnable ifCurrent(Runnable task) {
    int current = step;
    return () -> {
      if (step == current) {
        task.run();
      }
    };
  }

  private void onFailure() {
    if (mode == Mode.RELIABLE || rng.below(3) == 0) {
      leader = Optional.empty();
    }
    after(rng.between(5, 50), this::fetch);
  }

  private void fetch() {
    leader = leader.filter(it -> !it.sim().isDead()).or(() -> brokers.leaderOf(key.partition()));
    if (mode == Mode.STOPPED || leader.isEmpty() || !membership.hasJoined()) {
      after(50, this::fetch);
      return;
    }
    after(MAX_WAIT_MS + TIMEOUT_MS, this::onFailure);
    Broker broker = leader.get();
    String member = membership.memberId();
    int current = step;
    Runnable again = ifCurrent(() -> after(1, this::fetch));
    var signal = new AtomicReference<>(again);
    var demand =
        new Deliveries.Demand(
            member,
            mode == Mode.RELIABLE ? 500 : rng.pick(List.of(1, 5, 30, 200)),
            rng.below(2) == 0,
            rng.pick(List.of(1, 500)),
            0,
            rng.pick(List.of(300, 1 << 20)),
            true,
            new Reservation(new MemoryBudget(1_000)),
            () -> signal.get().run());
    Runnable failed = ifCurrent(this::onFailure);
    brokers.send(
        broker,
        () -> {
          Call call = history.begin(broker.sim(), member);
          broker
              .deliveries()
              .acquire(
                  key,
                  demand,
                  broker.sim().loop(),
                  result -> {
                    switch (result) {
                      case Acquisition.None(boolean willSignal) -> {
                        if (willSignal && mode == Mode.RELIABLE && step == current) {
                          signal.set(awaitSignal(broker, member));
                        } else {
                          world.scheduler().afterMs(MAX_WAIT_MS, again);
                        }
                      }
                      case Acquisition.Deferred _ ->
                          throw new AssertionError("the first acquisition is deferred");
                      case Acquisition.Failed(ShareError error) -> {
                        Client.requireNotFatal(error.error().code());
                        world.log(key, () -> "fetch %s fails: %s".formatted(call, error));
                        brokers.respond(failed);
                      }
                      case Acquisition.Records records ->
                          onAcquired(broker, call, records, current);
                    }
                  });
        });
  }

  /**
   * Stops visiting the partition, as a session does with a quiet one, so that a missing signal
   * stalls the queue. Returns the action for that signal.
   */
  private Runnable awaitSignal(Broker broker, String member) {
    step++;
    Runnable again = ifCurrent(() -> after(1, this::fetch));
    whileServed(broker, member, step, again);
    return again;
  }

  private void whileServed(Broker broker, String member, int ofStep, Runnable then) {
    boolean isServed =
        brokers.leaderOf(key.partition()).filter(it -> it.sim() == broker.sim()).isPresent()
            && membership.memberId().equals(member);
    if (isServed && mode == Mode.RELIABLE && step == ofStep) {
      world.scheduler().afterMs(MAX_WAIT_MS, () -> whileServed(broker, member, ofStep, then));
    } else {
      then.run();
    }
  }

  /** Acts as the broker's request handler. */
  private void onAcquired(Broker broker, Call call, Acquisition.Records records, int ofStep) {
    int epoch =
        broker
            .sim()
            .node()
            .image()
            .partition(key.partition())
            .map(PartitionImage::epoch)
            .orElse(-1);
    long lockedNs = history.nextNs();
    Set<Long> sent = offsetsIn(records.batches());
    var held = new ArrayList<Held>();
    for (AcquiredRange range : records.ranges()) {
      for (long offset = range.first(); offset <= range.last(); offset++) {
        var id = new RecordId(key.partition(), offset);
        if (!sent.contains(offset)) {
          throw DeliveryRules.violation("acquired records are sent", id, List.copyOf(sent));
        }
        if (!world.isMarker(id)) {
          history
              .of(id)
              .deliveries()
              .add(new History.Delivery(call, range.deliveryCount(), epoch, lockedNs));
        }
        held.add(new Held(offset, range.deliveryCount()));
      }
    }
    world.log(key, () -> "fetch %s locks %s".formatted(call, records.ranges()));
    records
        .grant()
        .awaitConfirmation(
            broker.sim().loop(),
            isConfirmed -> {
              if (isConfirmed && step != ofStep && rng.below(2) == 0) {
                world.log(key, () -> "fetch %s is abandoned".formatted(call));
                records.grant().abandon();
                return;
              }
              if (isConfirmed) {
                history.confirm(call);
              }
              world.log(
                  key, () -> "fetch %s %s".formatted(call, isConfirmed ? "succeeds" : "fails"));
              brokers.respond(() -> {
                if (step == ofStep && isConfirmed) {
                  process(broker, held);
                } else if (step == ofStep) {
                  onFailure();
                }
              });
            });
  }

  /** Returns the offsets that the original batches cover, and those of the copied records. */
  private static Set<Long> offsetsIn(List<Part> parts) {
    Set<Long> offsets = new TreeSet<>();
    for (Part part : parts) {
      switch (part) {
        case Copy copy -> LogRecord.in(copy.bytes()).forEach(it -> offsets.add(it.offset()));
        case Region region -> {
          ByteBuffer bytes = ByteBuffer.allocate(region.sizeBytes());
          region.file().read(region.position(), bytes);
          LongStream.range(BatchFormat.baseOffset(bytes, 0), LogRecord.endOf(bytes.flip()))
              .forEach(offsets::add);
        }
      }
    }
    return offsets;
  }

  private void process(Broker broker, List<Held> held) {
    if (mode == Mode.RELIABLE) {
      acknowledge(broker, held);
    } else if (rng.chance(20)) {
      crash(broker);
    } else {
      long workMs = rng.chance(15) ? rng.between(500, 1_500) : rng.between(1, 40);
      after(workMs, () -> acknowledge(broker, held));
    }
  }

  /** Restarts as a new member. The broker notices the end of the session only sometimes. */
  private void crash(Broker broker) {
    String member = membership.memberId();
    if (rng.below(3) > 0) {
      brokers.send(
          broker,
          () -> {
            world.log(key, () -> "the session of " + member + " ends");
            history.onSessionEnd(member);
            broker.deliveries().release(key, member);
          });
    }
    membership.restart();
    after(rng.between(1, 200), this::fetch);
  }

  private Acknowledgement.Type outcomeOf(Held record) {
    if (world.isMarker(new RecordId(key.partition(), record.offset()))) {
      return Acknowledgement.Type.GAP;
    }
    if (mode == Mode.RELIABLE) {
      return Acknowledgement.Type.ACCEPT;
    }
    int roll = rng.below(100);
    if (roll < 10 || record.offset() % POISON_INTERVAL == 0) {
      return Acknowledgement.Type.RELEASE;
    }
    return roll < 15
        ? Acknowledgement.Type.REJECT
        : roll < 19 ? Acknowledgement.Type.RENEW : Acknowledgement.Type.ACCEPT;
  }

  /** Sends the acknowledgements to the broker that delivered, or sometimes to the next leader. */
  private void acknowledge(Broker from, List<Held> held) {
    if (mode == Mode.STOPPED) {
      after(1, this::fetch);
      return;
    }
    after(TIMEOUT_MS, this::onFailure);
    Broker broker = rng.below(4) == 0 ? brokers.leaderOf(key.partition()).orElse(from) : from;
    String member = membership.memberId();
    // A former leader does not know the offsets that its successor has delivered, as in Kafka.
    Errors unknownOffset = broker.equals(from) ? Errors.NONE : Errors.INVALID_REQUEST;
    var types = new LinkedHashMap<Held, Acknowledgement.Type>();
    held.forEach(record -> types.put(record, outcomeOf(record)));
    List<Held> renewed =
        held.stream().filter(it -> types.get(it) == Acknowledgement.Type.RENEW).toList();
    Runnable failed = ifCurrent(this::onFailure);
    Runnable succeeded =
        ifCurrent(() -> {
          if (renewed.isEmpty()) {
            after(1, this::fetch);
          } else {
            process(broker, renewed);
          }
        });
    brokers.send(
        broker,
        () -> {
          Call call = history.begin(broker.sim(), member);
          types.forEach((record, type) ->
              history
                  .of(new RecordId(key.partition(), record.offset()))
                  .acks()
                  .add(new History.Ack(call, type, record.count())));
          List<Acknowledgement> ranges = rangesOf(types);
          world.log(key, () -> "acknowledgement %s: %s".formatted(call, ranges));
          broker
              .deliveries()
              .acknowledge(
                  key,
                  member,
                  ranges,
                  broker.sim().loop(),
                  error -> {
                    error.ifPresent(it ->
                        Client.requireNotFatal(
                            it.error().code(), Errors.INVALID_RECORD_STATE, unknownOffset));
                    if (error.isEmpty()) {
                      history.confirm(call);
                    } else if (error.get().error() == WireError.INVALID_RECORD_STATE) {
                      history.refuse(call);
                    }
                    world.log(
                        key,
                        () ->
                            "acknowledgement %s %s"
                                .formatted(
                                    call, error.map(it -> "fails: " + it).orElse("succeeds")));
                    brokers.respond(error.isEmpty() ? succeeded : failed);
                  });
        });
  }

  /** Combines consecutive offsets into ranges, as Kafka's consumer does. */
  private static List<Acknowledgement> rangesOf(Map<Held, Acknowledgement.Type> types) {
    var ranges = new ArrayList<Acknowledgement>();
    types.forEach((record, type) -> {
      long first = record.offset();
      var all = new ArrayList<Acknowledgement.Type>();
      if (!ranges.isEmpty() && ranges.getLast().last() == first - 1) {
        Acknowledgement before = ranges.removeLast();
        first = before.first();
        all.addAll(before.types());
      }
      all.add(type);
      ranges.add(new Acknowledgement(first, record.offset(), all));
    });
    return ranges;
  }
}
