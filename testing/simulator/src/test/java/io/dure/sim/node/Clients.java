package io.dure.sim.node;

import io.dure.base.DiskException;
import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.log.segment.LogSlice;
import io.dure.metadata.PartitionImage;
import io.dure.metadata.TopicImage;
import io.dure.runtime.loop.ReadLane;
import io.dure.runtime.partition.api.Partitions.AppendOutcome;
import io.dure.runtime.partition.api.Partitions.DeleteOutcome;
import io.dure.runtime.partition.api.Partitions.Isolation;
import io.dure.runtime.partition.api.Partitions.ReadOutcome;
import io.dure.runtime.partition.api.Partitions.ReadRequest;
import io.dure.sim.SimNode;
import io.dure.sim.SimRng;
import io.dure.sim.SimScheduler;
import io.dure.wire.WireError;
import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;

/**
 * The clients of a run: a producer for each partition, consumers, and admin clients that delete
 * records.
 */
final class Clients {
  private final NodeWorld world;
  private final SimScheduler scheduler;
  private final SimRng rng;
  private final CommittedLogs committed;
  private final DurabilityChecker durability;
  private final Addresses addresses;
  private final EndOffsetReaders endOffsetReaders;
  private final PageCacheLossScenario memoryLosses;
  private final Map<PartitionId, Producer> producers = new LinkedHashMap<>();
  private long nextProducer = 1;
  private boolean draining;

  Clients(
      NodeWorld world,
      SimScheduler scheduler,
      SimRng rng,
      CommittedLogs committed,
      DurabilityChecker durability,
      Addresses addresses,
      EndOffsetReaders endOffsetReaders,
      PageCacheLossScenario memoryLosses) {
    this.world = world;
    this.scheduler = scheduler;
    this.rng = rng;
    this.committed = committed;
    this.durability = durability;
    this.addresses = addresses;
    this.endOffsetReaders = endOffsetReaders;
    this.memoryLosses = memoryLosses;
  }

  /** Returns the partitions that have ever had a producer. */
  Set<PartitionId> partitions() {
    return producers.keySet();
  }

  /** Makes producers send their pending batches and create no new ones. */
  void drain() {
    draining = true;
    producers.values().forEach(Producer::drain);
  }

  /** Advances producers and consumers by one step every few milliseconds. */
  void drive() {
    SimNode any = world.cluster().sim(rng.pick(world.nodes()));
    if (any != null && !any.isDead()) {
      for (TopicImage topic : any.node().image().topics()) {
        if (world.topics().exists(topic.id())) {
          topic.partitions().forEach(partition -> register(topic, partition));
        }
      }
    }
    producers
        .values()
        .forEach(producer -> {
          if (rng.below(3) == 0) {
            producer.step();
          }
        });
    if (rng.below(40) == 0 && !producers.isEmpty()) {
      deleteRecords(rng.pick(List.copyOf(producers.keySet())));
    }
    if (rng.below(4) == 0 && !producers.isEmpty()) {
      read(rng.pick(List.copyOf(producers.keySet())));
    }
    scheduler.afterUs(rng.between(1_000, 12_000), this::drive);
  }

  private void register(TopicImage topic, PartitionImage partition) {
    if (!producers.containsKey(partition.id())) {
      observe(topic, partition, world.topics().isCompacted(partition.id().topic()));
      var producer = new Producer(world, partition.id(), nextProducer++, rng.split());
      producers.put(partition.id(), producer);
      if (draining) {
        producer.drain();
      }
    }
  }

  /** Subjects a partition to the invariants on durability. */
  void observe(TopicImage topic, PartitionImage partition, boolean isCompacted) {
    int copies = partition.replicas().size();
    String directory = topic.storageName() + "-" + partition.id().index();
    durability.register(partition.id(), directory, copies / 2 + 1, isCompacted);
    if (memoryLosses.isInMemory(partition.id())) {
      durability.markInMemory(partition.id());
    }
    if (isCompacted) {
      committed.of(partition.id()).compacted();
    }
  }

  List<Producer> producers() {
    return List.copyOf(producers.values());
  }

  Optional<Producer> producer(PartitionId partition) {
    return Optional.ofNullable(producers.get(partition));
  }

  /**
   * Records that the committed records from {@code end} on are permanently lost, and replaces the
   * partition's producer.
   */
  void lostFrom(PartitionId partition, long end) {
    endOffsetReaders.lostFrom(partition, end);
    Producer producer = producers.get(partition);
    if (producer != null && !producer.isStopped()) {
      producer.stop();
      producers.put(partition, new Producer(world, partition, nextProducer++, producer.rng()));
    }
  }

  /** Returns the leader according to a random node, whose metadata may be stale. */
  Optional<NodeId> reportedLeader(PartitionId partition) {
    SimNode asked = world.cluster().sim(rng.pick(world.nodes()));
    return asked == null || asked.isDead() || asked.isFrozen() || asked.isWithdrawn()
        ? Optional.empty()
        : asked
            .node()
            .leaderForClients(partition)
            .map(each -> each.leader())
            .filter(world.cluster()::isUp)
            .filter(leader -> addresses.isAdvertised(asked.node().image(), leader));
  }

  void append(
      NodeId to,
      PartitionId partition,
      ByteBuffer batch,
      BiConsumer<NodeIncarnation, AppendOutcome> done) {
    if (world.cluster().isUp(to)) {
      NodeIncarnation incarnation = world.processes().incarnation(to);
      Runnable served = world.restores().checkOfRequest(to, partition);
      world
          .cluster()
          .sim(to)
          .node()
          .partitions()
          .append(
              partition,
              batch,
              -1,
              world.nowMs() + 1_000,
              Runnable::run,
              outcome -> {
                if (outcome instanceof AppendOutcome.Committed) {
                  served.run();
                }
                done.accept(incarnation, outcome);
              });
    }
  }

  void acknowledged(NodeIncarnation incarnation, PartitionId partition, long base, int contentCrc) {
    world.counts().acknowledged++;
    world.trace(incarnation, partition, () -> "acknowledges the batch at " + base);
    world.observer().report(new NodeFact.Acknowledged(incarnation, partition, base, contentCrc));
  }

  void rejected(NodeIncarnation incarnation, PartitionId partition, WireError error) {
    world.trace(incarnation, partition, () -> "rejects a batch, " + error);
  }

  /** Deletes records up to an offset that need not be a batch boundary. */
  private void deleteRecords(PartitionId partition) {
    Optional<NodeId> to = reportedLeader(partition);
    // This includes unacknowledged batches that a producer is still retrying.
    long most = committed.of(partition).end();
    if (to.isEmpty() || most <= 0) {
      return;
    }
    NodeIncarnation incarnation = world.processes().incarnation(to.get());
    long offset = rng.below(2) == 0 ? most : rng.between(0, most);
    world
        .cluster()
        .sim(to.get())
        .node()
        .partitions()
        .deleteRecords(
            partition,
            offset,
            world.nowMs() + 500,
            Runnable::run,
            outcome -> {
              if (outcome instanceof DeleteOutcome.Deleted deleted) {
                world.counts().deletions++;
                world.trace(
                    incarnation, partition, () -> "has deleted up to " + deleted.lowWatermark());
                world
                    .observer()
                    .report(new NodeFact.Deleted(incarnation, partition, deleted.lowWatermark()));
              }
            });
  }

  private void read(PartitionId partition) {
    NodeId from = rng.pick(world.nodes());
    if (!world.cluster().isUp(from)) {
      return;
    }
    NodeIncarnation incarnation = world.processes().incarnation(from);
    Runnable served = world.restores().checkOfRequest(from, partition);
    long end = committed.of(partition).end();
    long offset = committed.of(partition).floor(rng.between(0, Math.max(0, end)));
    world
        .cluster()
        .sim(from)
        .node()
        .partitions()
        .read(
            partition,
            new ReadRequest(
                offset,
                2_000,
                -1,
                -1,
                Isolation.READ_UNCOMMITTED,
                // Half of the consumers are in the rack of the broker that they fetch from, even if
                // it is a follower.
                offset % 2 == 0 ? Set.of(from) : Set.of(),
                new ReadLane(),
                true),
            Runnable::run,
            outcome -> {
              if (outcome instanceof ReadOutcome.Found found && found.slice().sizeBytes() > 0) {
                served.run();
                world.counts().reads++;
                world
                    .observer()
                    .read(new NodeFact.Read(incarnation, partition, batchesOf(found.slice())));
              }
            });
  }

  /**
   * Returns the batches that a consumer receives. A disk error closes its connection, so it
   * receives no batches.
   */
  private static List<Batch> batchesOf(LogSlice slice) {
    ByteBuffer bytes = ByteBuffer.allocate(slice.sizeBytes());
    try {
      slice.file().read(slice.position(), bytes);
    } catch (DiskException e) {
      return List.of();
    }
    return Batch.validIn(bytes.flip());
  }
}
