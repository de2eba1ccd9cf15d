package io.dure.sim.balance;

import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.metadata.TopicImage;
import io.dure.runtime.partition.api.Partitions.Leadership;
import io.dure.sim.SimClient;
import io.dure.sim.SimRng;
import io.dure.sim.SimScheduler;
import io.dure.sim.Trace;
import io.dure.sim.Violation;
import io.dure.sim.broker.CompleteBrokers;
import io.dure.sim.broker.Connections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;

/**
 * A producer without idempotence and without retries. It does not wait for responses, and it
 * refreshes its metadata only on a timer, as kafka-go does. It then writes to the new leader at
 * once, although earlier batches may still be on their way through the former one.
 */
final class PlainProducer {
  /** The longest time between two refreshes of the metadata. */
  static final long MAX_REFRESH_MS = 3_000;

  private static final long MIN_REFRESH_MS = 1_000;
  private static final int TIMEOUT_MS = 30_000;

  private final String name;
  private final short acks;
  private final TopicImage topic;
  private final CompleteBrokers brokers;
  private final Connections connections;
  private final SimScheduler scheduler;
  private final SimRng rng;
  private final Trace trace;
  private final Map<PartitionId, Leadership> leaders = new HashMap<>();
  private final Map<PartitionId, Integer> sent = new HashMap<>();
  private final Map<String, Long> acknowledgedOffsets = new HashMap<>();
  private long staleWrites;
  private int unanswered;
  private boolean isStopped;

  PlainProducer(
      String name,
      int acks,
      TopicImage topic,
      CompleteBrokers brokers,
      SimScheduler scheduler,
      SimRng rng,
      Trace trace) {
    this.name = name;
    this.acks = (short) acks;
    this.topic = topic;
    this.brokers = brokers;
    this.connections = brokers.as(name).withSockets();
    this.scheduler = scheduler;
    this.rng = rng;
    this.trace = trace;
  }

  void start() {
    refresh();
    writeBurst();
  }

  void stop() {
    isStopped = true;
  }

  boolean hasAllResponses() {
    return unanswered == 0;
  }

  /** Returns the number of batches that were sent to a broker that knew another leader. */
  long staleWrites() {
    return staleWrites;
  }

  long unreadRequests() {
    return connections.unreadRequests();
  }

  /** Writes to every partition just before and after the refresh, which attacks their order. */
  private void refresh() {
    if (isStopped) {
      return;
    }
    List.copyOf(topic.partitions()).forEach(it -> writeIfKnown(it.id()));
    CompleteBrokers.Broker asked = brokers.any().orElseThrow();
    for (var partition : topic.partitions()) {
      asked
          .view()
          .leaderForClients(partition.id())
          .filter(it -> !outrunsLeader(partition.id(), it) && !leavesLeader(partition.id(), it))
          .ifPresent(it -> leaders.merge(partition.id(), it, PlainProducer::newer));
      writeIfKnown(partition.id());
    }
    scheduler.afterMs(rng.between(MIN_REFRESH_MS, MAX_REFRESH_MS), this::refresh);
  }

  /**
   * Returns whether the producer would reach a leader before the news of its appointment. A broker
   * that has led the partition before could not tell it from a producer that has never left; see
   * the design of replication.
   */
  private boolean outrunsLeader(PartitionId partition, Leadership named) {
    return brokers.alive().stream()
        .filter(it -> it.sim().id().equals(named.leader()))
        .anyMatch(it ->
            it.view()
                .leaderForClients(partition)
                .filter(known -> known.epoch() >= named.epoch())
                .isEmpty());
  }

  /**
   * Returns whether outdated metadata would take the producer away from a broker that has become
   * the leader again. That broker could not tell it from a producer that has just returned.
   */
  private boolean leavesLeader(PartitionId partition, Leadership named) {
    Leadership used = leaders.get(partition);
    return used != null
        && brokers.alive().stream()
            .flatMap(it -> it.view().leaderForClients(partition).stream())
            .anyMatch(it -> it.leader().equals(used.leader()) && it.epoch() > named.epoch());
  }

  private static Leadership newer(Leadership one, Leadership other) {
    return one.epoch() >= other.epoch() ? one : other;
  }

  private void writeBurst() {
    if (!isStopped) {
      PartitionId partition = rng.pick(topic.partitions()).id();
      IntStream.range(0, 1 + rng.below(3)).forEach(_ -> writeIfKnown(partition));
      scheduler.afterUs(rng.between(100, 60_000), this::writeBurst);
    }
  }

  private void writeIfKnown(PartitionId partition) {
    if (!leaders.containsKey(partition)) {
      return;
    }
    NodeId node = leaders.get(partition).leader();
    Optional<CompleteBrokers.Broker> to =
        brokers.alive().stream().filter(it -> it.sim().id().equals(node)).findFirst();
    Violation.require(to.isPresent(), "a broker stops after its clients have left", node::toString);
    if (!to.get().view().leaderForClients(partition).equals(Optional.of(leaders.get(partition)))) {
      staleWrites++;
    }
    String value = value(partition, sent.merge(partition, 1, Integer::sum) - 1);
    trace.log(name, () -> "sends " + value + " to " + node);
    unanswered += acks == 0 ? 0 : 1;
    connections
        .<ProduceResponseData>call(to, TIMEOUT_MS, (short) 12, request(partition, value))
        .run(
            response -> onResponse(value, response),
            failure ->
                Violation.require(
                    acks == 0 && Connections.NO_RESPONSE.equals(failure.getMessage()),
                    "a planned move closes no connection",
                    () -> value + ": " + failure.getMessage()));
  }

  private String value(PartitionId partition, int number) {
    return name + "/" + partition.index() + "/" + number;
  }

  private ProduceRequestData request(PartitionId partition, String value) {
    var request = new ProduceRequestData().setAcks(acks).setTimeoutMs(TIMEOUT_MS);
    var data =
        new ProduceRequestData.PartitionProduceData()
            .setIndex(partition.index())
            .setRecords(MemoryRecords.readableRecords(SimClient.batch(value)));
    request
        .topicData()
        .add(
            new ProduceRequestData.TopicProduceData()
                .setName(topic.name())
                .setPartitionData(List.of(data)));
    return request;
  }

  private void onResponse(String value, ProduceResponseData response) {
    var result = response.responses().iterator().next().partitionResponses().getFirst();
    Violation.require(
        result.errorCode() == Errors.NONE.code(),
        "a planned move fails no write",
        () -> value + ": " + Errors.forCode(result.errorCode()) + ", " + result.errorMessage());
    acknowledgedOffsets.put(value, result.baseOffset());
    unanswered--;
  }

  /** Compares what this producer has sent with the values of a partition, from offset 0 on. */
  void check(PartitionId partition, List<String> log) {
    int next = 0;
    for (int offset = 0; offset < log.size(); offset++) {
      String found = log.get(offset);
      if (found.startsWith(name + "/")) {
        String expected = value(partition, next++);
        Violation.require(
            found.equals(expected),
            "a planned move neither loses, repeats nor reorders a record",
            () -> "expected " + expected + " but found " + found);
        Violation.require(
            acks == 0 || acknowledgedOffsets.get(found) == offset,
            "a response has the record's offset",
            () -> found);
      }
    }
    String missing = value(partition, next);
    Violation.require(
        next == sent.getOrDefault(partition, 0),
        "a planned move neither loses, repeats nor reorders a record",
        () -> missing + " is missing");
  }
}
