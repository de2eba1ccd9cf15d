package io.dure.sim.node;

import io.dure.base.DiskException;
import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.log.segment.LogSlice;
import io.dure.metadata.PartitionImage;
import io.dure.metadata.TopicImage;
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

/** A producer for each partition, readers, and people who delete records. */
final class Clients {
  private final NodeWorld world;
  private final SimScheduler scheduler;
  private final SimRng rng;
  private final CommittedLogs committed;
  private final Durability durability;
  private final Addresses addresses;
  private final Ends ends;
  private final MemoryLosses memoryLosses;
  private final Map<PartitionId, Producer> producers = new LinkedHashMap<>();
  private long nextProducer = 1;
  private boolean draining;

  Clients(
      NodeWorld world,
      SimScheduler scheduler,
      SimRng rng,
      CommittedLogs committed,
      Durability durability,
      Addresses addresses,
      Ends ends,
      MemoryLosses memoryLosses) {
    this.world = world;
    this.scheduler = scheduler;
    this.rng = rng;
    this.committed = committed;
    this.durability = durability;
    this.addresses = addresses;
    this.ends = ends;
    this.memoryLosses = memoryLosses;
  }

  /** The partitions that ever had a producer. */
  Set<PartitionId> partitions() {
    return producers.keySet();
  }

  /** Producers send what they have, and nothing new. */
  void drain() {
    draining = true;
    producers.values().forEach(Producer::drain);
  }

  /** Producers and readers take a step every few milliseconds. */
  void drive() {
    SimNode any = world.sim(rng.pick(world.nodes()));
    if (any != null && !any.isDead()) {
      for (TopicImage topic : any.node().image().topics()) {
        if (world.topics().exists(topic.id())) {
          topic.partitions().forEach(this::meet);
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

  private void meet(PartitionImage partition) {
    if (!producers.containsKey(partition.id())) {
      int copies = partition.replicas().size();
      String folder = world.topics().folderOf(partition.id());
      boolean isCompacted = world.topics().isCompacted(partition.id().topic());
      durability.known(partition.id(), folder, copies / 2 + 1, isCompacted);
      if (memoryLosses.isInMemory(partition.id())) {
        durability.isInMemory(partition.id());
      }
      if (isCompacted) {
        committed.of(partition.id()).compacted();
      }
      var producer = new Producer(world, partition.id(), nextProducer++, rng.split());
      producers.put(partition.id(), producer);
      if (draining) {
        producer.drain();
      }
    }
  }

  List<Producer> producers() {
    return List.copyOf(producers.values());
  }

  Optional<Producer> producer(PartitionId partition) {
    return Optional.ofNullable(producers.get(partition));
  }

  /** Everything committed from that offset on is lost for good: its producer begins anew. */
  void lostFrom(PartitionId partition, long end) {
    ends.lostFrom(partition, end);
    Producer producer = producers.get(partition);
    if (producer != null && !producer.isStopped()) {
      producer.stop();
      producers.put(partition, new Producer(world, partition, nextProducer++, producer.rng()));
    }
  }

  /** Whom some node, which may be wrong, takes for the leader. */
  Optional<NodeId> believedLeader(PartitionId partition) {
    SimNode asked = world.sim(rng.pick(world.nodes()));
    return asked == null || asked.isDead() || asked.isFrozen()
        ? Optional.empty()
        : asked
            .node()
            .leaderForClients(partition)
            .map(each -> each.leader())
            .filter(world::isUp)
            .filter(leader -> addresses.isTold(asked.node().image(), leader));
  }

  void append(
      NodeId to, PartitionId partition, ByteBuffer batch, BiConsumer<Life, AppendOutcome> done) {
    if (world.isUp(to)) {
      Life life = world.life(to);
      world
          .sim(to)
          .node()
          .partitions()
          .append(
              partition,
              batch,
              -1,
              world.nowMs() + 1_000,
              Runnable::run,
              outcome -> done.accept(life, outcome));
    }
  }

  void acknowledged(Life life, PartitionId partition, long base, int contentCrc) {
    world.counts().acknowledged++;
    world.trace(life, partition, () -> "acknowledges the batch at " + base);
    world.observer().tell(new NodeFact.Acknowledged(life, partition, base, contentCrc));
  }

  void refused(Life life, PartitionId partition, WireError error) {
    world.trace(life, partition, () -> "refuses a batch, " + error);
  }

  /** Somebody deletes records up to an offset that need not lie between batches. */
  private void deleteRecords(PartitionId partition) {
    Optional<NodeId> to = believedLeader(partition);
    // Also what a producer has no answer to yet, and repeats.
    long most = committed.of(partition).end();
    if (to.isEmpty() || most <= 0) {
      return;
    }
    Life life = world.life(to.get());
    long offset = rng.below(2) == 0 ? most : rng.between(0, most);
    world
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
                world.trace(life, partition, () -> "has deleted up to " + deleted.lowWatermark());
                world
                    .observer()
                    .tell(new NodeFact.Deleted(life, partition, deleted.lowWatermark()));
              }
            });
  }

  private void read(PartitionId partition) {
    NodeId from = rng.pick(world.nodes());
    if (!world.isUp(from)) {
      return;
    }
    Life life = world.life(from);
    long end = committed.of(partition).end();
    long offset = committed.of(partition).floor(rng.between(0, Math.max(0, end)));
    world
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
                // Half of the readers are near to whom they ask, leader or not.
                offset % 2 == 0 ? Set.of(from) : Set.of()),
            Runnable::run,
            outcome -> {
              if (outcome instanceof ReadOutcome.Found found && found.slice().sizeBytes() > 0) {
                world.counts().reads++;
                world.observer().read(new NodeFact.Read(life, partition, batchesOf(found.slice())));
              }
            });
  }

  /** What a consumer makes of it; where the disk fails, its connection is closed. */
  private static List<Batch> batchesOf(LogSlice slice) {
    ByteBuffer bytes = ByteBuffer.allocate(slice.sizeBytes());
    try {
      slice.file().read(slice.position(), bytes);
    } catch (DiskException e) {
      return List.of();
    }
    return Batch.soundIn(bytes.flip());
  }
}
