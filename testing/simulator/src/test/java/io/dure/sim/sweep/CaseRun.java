package io.dure.sim.sweep;

import static io.dure.sim.sweep.Brokers.HEALTHY;
import static io.dure.sim.sweep.Brokers.PARTITIONS;
import static io.dure.sim.sweep.Brokers.STALE;
import static io.dure.sim.sweep.Brokers.TOPIC;
import static io.dure.sim.sweep.Brokers.VICTIM;

import io.dure.base.Modified;
import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.config.StorageKeys;
import io.dure.controller.api.Command;
import io.dure.runtime.settings.NodeSettings;
import io.dure.sim.SimCluster;
import io.dure.sim.Trace;
import io.dure.sim.Violation;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Runs one case: applies a fault to the victim's disk and restarts the cluster in the worst order.
 * The victim and the stale broker start first and form a bare majority. The healthy broker follows
 * when they have accepted writes or had enough time to do so. Throws if a check fails.
 */
final class CaseRun {
  /**
   * The time for a metadata election, for fencing the healthy broker, and for the partition
   * elections.
   */
  private static final long BARE_MAJORITY_MS = 3_000;

  private static final long POLL_MS = 100;

  private final Recording recording;
  private final Fault fault;
  private final Brokers brokers;
  private final SimCluster cluster;
  private final List<Client> clients = new ArrayList<>();

  /** The clients of one partition, and the high watermark that each broker was last checked at. */
  private record Client(
      PartitionId partition,
      Ledger ledger,
      CheckingProducer producer,
      CheckingConsumer consumer,
      Map<NodeId, OptionalLong> checkedAt) {}

  private CaseRun(Recording recording, Fault fault, Trace.Sink sink) {
    this.recording = recording;
    this.fault = fault;
    History history = recording.history();
    this.brokers =
        new Brokers(Objects.hash(history.name(), fault.name()), history.workload(), sink);
    brokers.objects().putAll(recording.objects());
    this.cluster = brokers.cluster();
    for (PartitionId partition : PARTITIONS) {
      Ledger ledger = recording.ledgers().get(partition.index()).copy();
      clients.add(
          new Client(
              partition,
              ledger,
              new CheckingProducer(brokers, partition, ledger),
              new CheckingConsumer(brokers, partition, ledger),
              new HashMap<>()));
    }
  }

  /**
   * Runs a case. Returns true if the bare majority accepted writes.
   *
   * @param waits whether the election wait is enabled; the healthy broker restarts within it
   */
  static boolean run(Recording recording, Fault fault, boolean waits, Trace.Sink sink) {
    return new CaseRun(recording, fault, sink).run(waits);
  }

  private boolean run(boolean waits) {
    cluster.runForMs(recording.endMs());
    Brokers.ALL.forEach(id -> cluster.attach(id, recording.forkDisk(id, cluster.rng().split())));
    fault.injection().accept(cluster.disk(VICTIM));
    brokers.log(
        "%s: %s, %s the election wait".formatted(VICTIM, fault.name(), waits ? "with" : "without"));
    long waitMs = waits ? StorageKeys.UNCLEAN_RESTART_WAIT_MS.parsedDefault() : 0;
    brokers.configure(settings ->
        Modified.of(settings)
            .with(NodeSettings::founding, false)
            .with(StorageKeys.UNCLEAN_RESTART_WAIT_MS, waitMs)
            .get());
    brokers.start(STALE);
    brokers.start(VICTIM);
    boolean wroteEarly = runBareMajority();
    brokers.start(HEALTHY);
    recover();
    checkVictimAsLeader();
    checkAllReplicas();
    return wroteEarly;
  }

  private boolean runBareMajority() {
    var unwritten = new ArrayList<>(clients);
    long untilMs = brokers.nowMs() + BARE_MAJORITY_MS;
    while (brokers.nowMs() < untilMs && !unwritten.isEmpty()) {
      cluster.runForMs(POLL_MS);
      checkServedRecords();
      unwritten.removeIf(this::tryWrite);
    }
    return unwritten.size() < clients.size();
  }

  private boolean tryWrite(Client client) {
    if (brokers.leader(client.partition()).isEmpty()) {
      return false;
    }
    ByteBuffer batch = newBatch();
    OptionalLong offset = client.producer().trySend(batch);
    offset.ifPresent(at -> client.producer().awaitStored(at, StoredRecord.in(batch)));
    return offset.isPresent();
  }

  /** Checks each replica whenever it begins to serve or its high watermark changes. */
  private void checkServedRecords() {
    for (Client client : clients) {
      for (NodeId broker : brokers.running()) {
        OptionalLong highWatermark = client.consumer().highWatermark(broker);
        if (!highWatermark.equals(client.checkedAt().put(broker, highWatermark))
            && highWatermark.isPresent()) {
          client.consumer().check(broker);
        }
      }
    }
  }

  private void recover() {
    brokers.await(
        "all partitions have leaders",
        () -> {
          checkServedRecords();
          return PARTITIONS.stream().allMatch(partition -> brokers.leader(partition).isPresent());
        });
    brokers.awaitComplete();
    checkServedRecords();
  }

  /** Only a leader uses its time index, its producer state and its open transactions. */
  private void checkVictimAsLeader() {
    Optional<List<NodeId>> order =
        Optional.of(recording.history().workload().replicasAmong(List.of(VICTIM, HEALTHY, STALE)));
    brokers.command(
        new Command.AlterReassignments(
            PARTITIONS.stream()
                .map(partition -> new Command.Reassignment(TOPIC, partition.index(), order))
                .toList(),
            false));
    for (Client client : clients) {
      brokers.electPreferred(VICTIM, client.partition());
      awaitServesAll(client, VICTIM);
      PartitionWriter.Written last = recording.lastBatches().get(client.partition().index());
      long offset = client.producer().send(last.batch());
      if (offset != last.offset()) {
        throw new Violation(
            "a retry of the batch at %d was appended again at %d".formatted(last.offset(), offset));
      }
      client.ledger().openTransactions().forEach(id -> client.producer().endTransaction(id, false));
      client.producer().send(newBatch());
    }
  }

  private void checkAllReplicas() {
    brokers.awaitComplete();
    for (NodeId broker : recording.history().workload().replicasAmong(Brokers.ALL)) {
      clients.forEach(client -> awaitServesAll(client, broker));
    }
    brokers.await(
        "all brokers have the same metadata",
        () -> Brokers.ALL.stream().map(id -> cluster.node(id).image()).distinct().count() == 1);
    Map<String, String> configs =
        cluster.node(HEALTHY).image().topic(TOPIC).orElseThrow().configs();
    if (!recording.retentionMs().equals(configs.get("retention.ms"))) {
      throw new Violation("an acknowledged metadata change is lost: the topic has " + configs);
    }
  }

  private void awaitServesAll(Client client, NodeId broker) {
    brokers.await(
        "%s serves all records of %s".formatted(broker, Brokers.name(client.partition())),
        () -> client.consumer().check(broker));
  }

  private ByteBuffer newBatch() {
    String key = "new" + brokers.nowMs();
    return PartitionWriter.records(List.of(key), Optional.of("v"), brokers.wallMs()).build();
  }
}
