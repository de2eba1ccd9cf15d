package io.dure.runtime.partition;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.Modified;
import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.base.TopicId;
import io.dure.config.StorageKeys;
import io.dure.controller.api.Command;
import io.dure.controller.api.CommandResult;
import io.dure.log.PartitionLog;
import io.dure.log.format.BatchBuilder;
import io.dure.log.format.LogRecord;
import io.dure.log.format.TxnMarker;
import io.dure.log.producer.VerificationGuard;
import io.dure.log.segment.AbortedTxn;
import io.dure.metadata.ConfigResource;
import io.dure.runtime.partition.api.Partitions.AppendOutcome;
import io.dure.runtime.partition.api.Partitions.Isolation;
import io.dure.runtime.partition.api.Partitions.ReadOutcome;
import io.dure.runtime.partition.api.Partitions.ReadRequest;
import io.dure.runtime.partition.replica.ReplicaHost;
import io.dure.sim.SimClient;
import io.dure.sim.SimClient.Pending;
import io.dure.sim.SimCluster;
import java.nio.ByteBuffer;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.BiConsumer;

/**
 * A simulated cluster of four nodes with one compacted partition on nodes 1 to 3, one transactional
 * producer, and the values that a {@code read_committed} consumer must get.
 */
final class CompactedCluster {
  static final NodeId ONE = new NodeId(1);
  static final NodeId TWO = new NodeId(2);
  static final NodeId THREE = new NodeId(3);
  static final NodeId FOUR = new NodeId(4);
  private static final long PRODUCER = 7;

  final SimCluster nodes =
      new SimCluster(6, 4, 1)
          .withTuning(settings ->
              Modified.of(settings)
                  .with(StorageKeys.COMPACTION_CHECK_MS, 100L)
                  .with(StorageKeys.SCRUB_INTERVAL_MS, 5_000L)
                  .with(StorageKeys.DISK_RESERVE_BYTES, 50_000L)
                  .get())
          .startAll();
  final SimClient client = new SimClient(nodes);
  final PartitionId partition;
  private final String topic;
  private final Map<String, String> expected = new TreeMap<>();
  private short producerEpoch;
  private int transactions;

  CompactedCluster(String topic) {
    this.topic = topic;
    client.awaitServing();
    var id = new TopicId(new UUID(6, 6));
    Map<String, Optional<String>> settings =
        Map.of(
            "cleanup.policy", Optional.of("compact"),
            "delete.retention.ms", Optional.of("2000"),
            "segment.ms", Optional.of("1000"),
            "min.cleanable.dirty.ratio", Optional.of("0"));
    var replicas = List.of(new Command.Assignment(0, List.of(ONE, TWO, THREE)));
    var created = new Command.NewTopic(id, topic, -1, -1, replicas, settings);
    command(new Command.CreateTopics(List.of(created), false));
    partition = new PartitionId(id, 0);
    client.awaitLeader(partition);
  }

  // ---- writing ----

  void put(String key, String value) {
    append(batch(key, Optional.of(value)).build());
    expected.put(key, value);
  }

  void delete(String key) {
    append(batch(key, Optional.empty()).build());
    expected.remove(key);
  }

  /** Begins a transaction with one record. */
  void begin(String key, String value) {
    append(batch(key, Optional.of(value)).buildTransactional(PRODUCER, producerEpoch, 0));
  }

  void end(boolean commit) {
    var marker = new TxnMarker(PRODUCER, ++producerEpoch, 1, commit, (short) 2);
    write((leader, done) ->
        nodes
            .node(leader)
            .partitions()
            .appendMarker(partition, marker, -1, deadlineMs(), Runnable::run, done));
  }

  /** Commits four transactions a second, so that segments roll and are compacted. */
  void commitTransactionsFor(int seconds) {
    for (int i = 0; i < 4 * seconds; i++) {
      String value = "value " + transactions++;
      begin("committed", value);
      end(true);
      expected.put("committed", value);
      nodes.runForMs(250);
    }
  }

  private BatchBuilder batch(String key, Optional<String> value) {
    long wallMs = nodes.alive().iterator().next().clock().wallMs();
    return new BatchBuilder()
        .add(Optional.of(key.getBytes(UTF_8)), value.map(text -> text.getBytes(UTF_8)), wallMs);
  }

  private void append(ByteBuffer batch) {
    write((leader, done) -> {
      var guard =
          new VerificationGuard(host(leader).partition().ledEpoch(), log(leader).endOffset());
      nodes
          .node(leader)
          .partitions()
          .append(partition, batch, -1, guard, deadlineMs(), Runnable::run, done);
    });
  }

  /** Sends a write to the leader, and retries it if the leader changes. */
  private void write(BiConsumer<NodeId, Pending<AppendOutcome>> send) {
    for (int attempt = 0; attempt < 5; attempt++) {
      var outcome = new Pending<AppendOutcome>();
      send.accept(leader(), outcome);
      nodes.runUntil("the write completes", 10_000, outcome::isDone);
      if (outcome.get() instanceof AppendOutcome.Committed) {
        return;
      }
    }
    throw new AssertionError("not committed" + client.state(partition));
  }

  private long deadlineMs() {
    return nodes.scheduler().nowMs() + 5_000;
  }

  // ---- replicas ----

  void command(Command command) {
    var result = new Pending<Optional<CommandResult>>();
    client.controller().command(command, Runnable::run, result);
    client.awaitResponse(result);
  }

  void setTopicConfig(String key, String value) {
    set(new Command.ConfigTarget.Topic(topic), key, value);
  }

  /** Throttles learners; 0 pauses them. */
  void setCopyRate(int bytesPerSecond) {
    var brokers = new Command.ConfigTarget.Of(ConfigResource.ALL_BROKERS);
    set(brokers, "replica.copy.bytes.per.second", Integer.toString(bytesPerSecond));
  }

  void setCleanerBackoffMs(long ms) {
    set(
        new Command.ConfigTarget.Of(ConfigResource.ALL_BROKERS),
        "log.cleaner.backoff.ms",
        Long.toString(ms));
  }

  private void set(Command.ConfigTarget target, String key, String value) {
    var change = new Command.ConfigChange(key, Command.Change.SET, value);
    command(
        new Command.AlterConfigs(
            List.of(new Command.Alteration(target, false, List.of(change))), false));
  }

  void reassign(NodeId... replicas) {
    var wanted = new Command.Reassignment(topic, 0, Optional.of(List.of(replicas)));
    command(new Command.AlterReassignments(List.of(wanted), true));
  }

  NodeId leader() {
    return client.awaitLeader(partition);
  }

  Optional<ReplicaHost> findHost(NodeId node) {
    return nodes.node(node).replicasByLoop().getFirst().host(partition);
  }

  ReplicaHost host(NodeId node) {
    return findHost(node).orElseThrow();
  }

  PartitionLog log(NodeId node) {
    return host(node).log();
  }

  void awaitCaughtUp(NodeId node) {
    long end = log(leader()).endOffset();
    nodes.runUntil(
        node + " has caught up",
        60_000,
        () ->
            findHost(node)
                .filter(host -> host.replica().hasJoined())
                .filter(host -> host.partition().highWatermark() >= end)
                .isPresent());
  }

  // ---- reading ----

  /** Returns whether the replica's log has a record or tombstone for {@code key}. */
  boolean hasRecordOf(NodeId node, String key) {
    PartitionLog log = log(node);
    for (long offset = log.history().start(); offset < log.endOffset(); ) {
      var span = log.readSpan(offset, 1 << 20, log.endOffset());
      for (LogRecord record : LogRecord.in(span.bytes())) {
        if (record.marker().isEmpty() && text(record.key().orElseThrow()).equals(key)) {
          return true;
        }
      }
      offset = span.end();
    }
    return false;
  }

  /** Makes {@code node} the leader, and checks what a {@code read_committed} consumer gets. */
  void assertServesCommittedValues(NodeId node) {
    awaitCaughtUp(node);
    for (int i = 0; i < 100 && !leader().equals(node); i++) {
      List<NodeId> replicas = host(node).partition().image().replicas();
      if (!replicas.getFirst().equals(node) && replicas.contains(node)) {
        reassign(
            replicas.stream()
                .sorted(Comparator.comparing(each -> !each.equals(node)))
                .toArray(NodeId[]::new));
      }
      command(new Command.ElectLeaders(false, Optional.empty()));
      nodes.runForMs(500);
    }
    assertThat(leader()).isEqualTo(node);
    assertThat(host(node).lastStable()).isEqualTo(log(node).endOffset());
    assertThat(readCommitted(node)).isEqualTo(expected);
  }

  private Map<String, String> readCommitted(NodeId node) {
    Map<String, String> values = new TreeMap<>();
    for (long offset = 0; offset < log(node).endOffset(); ) {
      var request = new ReadRequest(offset, 1 << 20, -1, -1, Isolation.READ_COMMITTED);
      var found = (ReadOutcome.Found) client.read(node, partition, request);
      ByteBuffer bytes = ByteBuffer.allocate(found.slice().sizeBytes());
      found.slice().file().read(found.slice().position(), bytes);
      for (LogRecord record : LogRecord.in(bytes.flip())) {
        if (record.marker().isEmpty() && !isAborted(record, found.aborted())) {
          String key = text(record.key().orElseThrow());
          record.value().ifPresentOrElse(v -> values.put(key, text(v)), () -> values.remove(key));
        }
      }
      offset = found.slice().end();
    }
    return values;
  }

  private static boolean isAborted(LogRecord record, List<AbortedTxn> aborted) {
    return record.transactional()
        && aborted.stream()
            .anyMatch(
                txn -> txn.firstOffset() <= record.offset() && record.offset() < txn.lastOffset());
  }

  private static String text(ByteBuffer field) {
    return UTF_8.decode(field.duplicate()).toString();
  }
}
