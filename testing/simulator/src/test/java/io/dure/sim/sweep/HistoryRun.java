package io.dure.sim.sweep;

import static io.dure.sim.sweep.Brokers.HEALTHY;
import static io.dure.sim.sweep.Brokers.PARTITIONS;
import static io.dure.sim.sweep.Brokers.STALE;
import static io.dure.sim.sweep.Brokers.TOPIC;
import static io.dure.sim.sweep.Brokers.TOPIC_ID;
import static io.dure.sim.sweep.Brokers.VICTIM;

import io.dure.base.Modified;
import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.controller.api.Command;
import io.dure.log.producer.VerificationGuard;
import io.dure.runtime.partition.NodeProbe;
import io.dure.runtime.settings.DirectSettings;
import io.dure.runtime.settings.NodeSettings;
import io.dure.sim.SimCluster;
import io.dure.sim.Trace;
import io.dure.sim.sweep.History.Ending;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Runs the script of a history. The topic has two partitions; at the end the victim is the leader
 * of partition 0 and a follower of partition 1.
 *
 * <ol>
 *   <li>The victim is restarted after SIGTERM, and the healthy broker after a kill. Both restarts
 *       cause elections, and records are written before, between and after them.
 *   <li>The stale broker is stopped. Partition 0 stays in its epoch, and partition 1 gets a new
 *       leader.
 *   <li>The other two acknowledge a metadata change and more records, with a pause between them.
 *   <li>Their processes exit as the {@link History.Ending} specifies.
 * </ol>
 */
final class HistoryRun {
  private static final long CAPTURE_EVERY_MS = 100;
  private static final long PAUSE_MS = 3_500;
  private static final long IDLE_MS = 6_000;
  private static final List<List<NodeId>> ASSIGNMENTS =
      List.of(List.of(VICTIM, HEALTHY, STALE), List.of(STALE, HEALTHY, VICTIM));

  private final History history;
  private final Brokers brokers;
  private final SimCluster cluster;
  private final DiskVersions versions = new DiskVersions();
  private final List<Ledger> ledgers = new ArrayList<>();
  private final List<PartitionWriter> writers = new ArrayList<>();
  private final long[] localStarts = new long[PARTITIONS.size()];
  private int victimProcess;
  private long victimEndMs;
  private int round;
  private String retentionMs = "";

  private HistoryRun(History history, Trace.Sink sink) {
    this.history = history;
    this.brokers = new Brokers(history.name().hashCode(), history.workload(), sink);
    this.cluster = brokers.cluster();
    for (PartitionId partition : PARTITIONS) {
      var ledger = new Ledger(history.workload() == Workload.COMPACTION);
      ledgers.add(ledger);
      var producer = new CheckingProducer(brokers, partition, ledger);
      writers.add(new PartitionWriter(brokers, producer, this::afterWrite));
    }
  }

  static Recording record(History history, Trace.Sink sink) {
    return new HistoryRun(history, sink).run();
  }

  private Recording run() {
    createCluster();
    writeRound();
    brokers.stop(VICTIM);
    writeRound();
    restart(VICTIM);
    writeRound();
    brokers.kill(HEALTHY);
    restart(HEALTHY);
    writeRound();
    awaitOffload();
    int processKnownToStale = victimProcess;
    if (history.ending() == Ending.DIVERGED) {
      diverge();
    } else {
      brokers.stop(STALE);
      changeMetadata();
      writeRound();
      cluster.runForMs(PAUSE_MS);
      awaitOffload();
      changeMetadata();
      writeRound();
      writeRound();
    }
    end();
    return new Recording(
        history,
        brokers.nowMs(),
        victimEndMs,
        Brokers.ALL.stream().collect(Collectors.toMap(id -> id, cluster::disk)),
        versions,
        processKnownToStale,
        ledgers,
        writers.stream().map(PartitionWriter::last).toList(),
        retentionMs,
        Map.copyOf(brokers.objects()));
  }

  private void createCluster() {
    DirectSettings direct = history.workload().direct();
    brokers.configure(settings -> Modified.of(settings).with(NodeSettings::direct, direct).get());
    Brokers.ALL.forEach(this::start);
    brokers.configure(settings ->
        Modified.of(settings)
            .with(NodeSettings::direct, direct)
            .with(NodeSettings::founding, false)
            .get());
    brokers.awaitComplete();
    if (history.workload() == Workload.TIERED) {
      brokers.await(
          "the backup is claimed",
          () -> cluster.node(HEALTHY).image().backup().claim().isPresent());
    }
    captureRegularly();
    List<Command.Assignment> assignments =
        IntStream.range(0, PARTITIONS.size())
            .mapToObj(index -> new Command.Assignment(index, replicasOf(index)))
            .toList();
    var topic =
        new Command.NewTopic(
            TOPIC_ID, TOPIC, -1, -1, assignments, history.workload().topicConfigs());
    brokers.command(new Command.CreateTopics(List.of(topic), false));
  }

  private void start(NodeId broker) {
    if (broker.equals(VICTIM)) {
      capture();
      victimProcess++;
    }
    brokers.start(broker);
  }

  private void restart(NodeId broker) {
    start(broker);
    brokers.awaitComplete();
    for (PartitionId partition : PARTITIONS) {
      brokers.await(
          "all replicas vote",
          () ->
              cluster.node(STALE).image().partition(partition).orElseThrow().votingSets().stream()
                  .allMatch(it -> it.soleVoter().isEmpty()));
      brokers.electPreferred(replicasOf(partition.index()).getFirst(), partition);
    }
  }

  private List<NodeId> replicasOf(int partition) {
    return history.workload().replicasAmong(ASSIGNMENTS.get(partition));
  }

  /** Waits until the victim has deleted more records of a tiered topic than at the last call. */
  private void awaitOffload() {
    if (history.workload() == Workload.TIERED) {
      for (PartitionId partition : PARTITIONS) {
        long before = localStarts[partition.index()];
        brokers.await("an offload", () -> brokers.localStart(VICTIM, partition) > before);
        localStarts[partition.index()] = brokers.localStart(VICTIM, partition);
      }
    }
  }

  private void writeRound() {
    writers.forEach(writer -> history.workload().write(writer, round));
    round++;
  }

  /**
   * Waits for all followers to store the batch, which also gives the next batch a different
   * timestamp.
   */
  private void afterWrite() {
    cluster.runForMs(5);
    capture();
  }

  private void changeMetadata() {
    retentionMs = Long.toString(1_000_000_000L + round);
    var change = new Command.ConfigChange("retention.ms", Command.Change.SET, retentionMs);
    var alteration =
        new Command.Alteration(new Command.ConfigTarget.Topic(TOPIC), false, List.of(change));
    brokers.command(new Command.AlterConfigs(List.of(alteration), false));
  }

  /**
   * Makes the victim append a batch while it is isolated, so that the next leader reuses the
   * offset.
   */
  private void diverge() {
    cluster.runForMs(PAUSE_MS);
    cluster.disconnect(VICTIM, HEALTHY);
    cluster.disconnect(VICTIM, STALE);
    ByteBuffer batch =
        PartitionWriter.records(List.of("a"), Optional.of("never acknowledged"), brokers.wallMs())
            .build();
    brokers.append(VICTIM, PARTITIONS.getFirst(), batch, VerificationGuard.NONE);
    killVictim();
    changeMetadata();
    writeRound();
  }

  private void end() {
    switch (history.ending()) {
      case KILLED -> killBoth();
      case REBOOTED -> {
        killBoth();
        Faults.loseUnflushed(cluster.disk(VICTIM));
        cluster.disk(VICTIM).crash();
      }
      case IDLE -> {
        cluster.runForMs(IDLE_MS);
        killBoth();
      }
      case STOPPED -> {
        brokers.kill(HEALTHY);
        brokers.stop(VICTIM);
        victimEndMs = brokers.nowMs();
      }
      case REJOINED -> {
        cluster.runForMs(IDLE_MS);
        rejoin();
        killBoth();
      }
      case DIVERGED -> {
        brokers.stop(STALE);
        brokers.kill(HEALTHY);
      }
    }
  }

  /** Restarts both brokers, and runs until the victim has durably joined new epochs. */
  private void rejoin() {
    brokers.stop(HEALTHY);
    int[] before = joinedEpochs();
    brokers.stop(VICTIM);
    start(HEALTHY);
    start(VICTIM);
    cluster.runUntil(
        "the victim joins new epochs",
        IDLE_MS,
        () -> {
          int[] now = joinedEpochs();
          return IntStream.range(0, now.length).allMatch(index -> now[index] > before[index]);
        });
  }

  /**
   * Returns the epochs that the victim has durably joined, by partition index; -1 for a partition
   * without one.
   */
  private int[] joinedEpochs() {
    int[] epochs = new int[PARTITIONS.size()];
    Arrays.fill(epochs, -1);
    NodeProbe.each(
        cluster.node(VICTIM),
        replica -> {
          if (PARTITIONS.contains(replica.partition())) {
            epochs[replica.partition().index()] = replica.durablyJoined();
          }
        });
    return epochs;
  }

  private void killBoth() {
    brokers.kill(HEALTHY);
    killVictim();
  }

  private void killVictim() {
    brokers.kill(VICTIM);
    victimEndMs = brokers.nowMs();
    capture();
  }

  private void captureRegularly() {
    capture();
    cluster.scheduler().afterMs(CAPTURE_EVERY_MS, this::captureRegularly);
  }

  private void capture() {
    versions.capture(brokers.nowMs(), victimProcess, cluster.disk(VICTIM));
  }
}
