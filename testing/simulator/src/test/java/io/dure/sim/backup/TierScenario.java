package io.dure.sim.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.backup.format.Keys;
import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.controller.api.Command;
import io.dure.log.format.LogRecord;
import io.dure.metadata.backup.BackupChange;
import io.dure.metadata.backup.RemoteRange;
import io.dure.runtime.partition.api.Partitions;
import io.dure.runtime.partition.api.Partitions.Isolation;
import io.dure.runtime.partition.api.Partitions.Locate;
import io.dure.runtime.partition.api.Partitions.LocateOutcome;
import io.dure.runtime.partition.api.Partitions.ReadOutcome;
import io.dure.sim.SimClient;
import io.dure.sim.broker.ObservedLogs;
import io.dure.sim.broker.RecordLog;
import io.dure.wire.WireError;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;

/** A scripted cluster with the tiered topic {@code t}, which has one record per segment. */
abstract class TierScenario {
  static final Map<String, String> TIERED =
      Map.of("remote.storage.enable", "true", "local.retention.bytes", "1");

  final ScriptedCluster site;
  final NodeId leader;
  final NodeId follower;

  TierScenario() {
    this(3);
  }

  TierScenario(int nodes) {
    site = ScriptedCluster.of(nodes);
    leader = site.node(1);
    follower = site.node(2);
  }

  PartitionId id() {
    return site.partition("t");
  }

  Partitions partitionsOf(NodeId node) {
    return site.cluster.sim(node).node().partitions();
  }

  RemoteRange range() {
    return site.image().backup().remoteOf(id());
  }

  void create(String... records) {
    site.create("t", TIERED, leader, follower, site.node(0));
    site.produce("t", records);
  }

  int epoch() {
    return site.image().partition(id()).orElseThrow().epoch();
  }

  /** Leaves only the last record on the disks. */
  void offload(long localStart) {
    while (localStart(site.admin.awaitLeader(id())) != localStart) {
      int before = epoch(); // a new leader waits for the next restore point
      site.point();
      site.await(
          "the local start " + localStart,
          () -> localStart(site.admin.awaitLeader(id())) == localStart || epoch() != before);
    }
    site.cluster.runForMs(50);
  }

  void createOffloaded() {
    create("k=0", "k=1", "k=2", "k=3");
    offload(3);
  }

  long localStart(NodeId node) {
    var summary = new SimClient.Pending<Optional<Partitions.LogSummary>>();
    partitionsOf(node).describeLog(id(), Runnable::run, summary);
    site.admin.awaitResponse(summary);
    return summary.get().orElseThrow().start();
  }

  LocateOutcome locate(Locate what) {
    var outcome = new SimClient.Pending<LocateOutcome>();
    partitionsOf(site.admin.awaitLeader(id())).locate(id(), what, -1, Runnable::run, outcome);
    site.await("the lookup", outcome::isDone);
    return outcome.get();
  }

  long offsetOf(Locate what) {
    return ((LocateOutcome.Found) locate(what)).offset();
  }

  ReadOutcome read(PartitionId id, long offset) {
    var request = new Partitions.ReadRequest(offset, 1 << 20, -1, -1, Isolation.READ_COMMITTED);
    List<ReadOutcome> all = new ArrayList<>();
    site.await(
        "the records",
        () -> {
          all.add(site.admin.read(site.admin.awaitLeader(id), id, request));
          return !(all.getLast() instanceof ReadOutcome.Loading);
        });
    return all.getLast();
  }

  /** Returns what a {@code read_committed} consumer gets from this offset on. */
  List<String> values(String topic, long from) {
    List<String> values = new ArrayList<>();
    for (long next = from; ; ) {
      ReadOutcome outcome = read(site.partition(topic), next);
      assertThat(outcome).isInstanceOf(ReadOutcome.Found.class);
      var found = (ReadOutcome.Found) outcome;
      if (found.slice().sizeBytes() == 0) {
        return values;
      }
      for (LogRecord it : LogRecord.in(ObservedLogs.bytesOf(found.slice()))) {
        if (it.marker().isEmpty()
            && found.aborted().stream().noneMatch(txn -> txn.producerId() == it.producerId())) {
          values.add(RecordLog.text(it.value()));
        }
      }
      next = found.slice().end();
    }
  }

  WireError errorAt(long offset) {
    return ((ReadOutcome.Rejected) read(id(), offset)).error();
  }

  Map<String, byte[]> removeChunks() {
    Map<String, byte[]> all = new TreeMap<>(site.store.objects().objects);
    all.keySet().removeIf(it -> !it.contains(Keys.LOGS));
    site.store.objects().objects.keySet().removeAll(all.keySet());
    return all;
  }

  void request(RemoteRange next, int epoch, Optional<UUID> claim) {
    site.admin.execute(
        new Command.ChangeBackup(new BackupChange.SetRange(id(), epoch, next, claim)));
    site.cluster.runForMs(20);
  }
}
