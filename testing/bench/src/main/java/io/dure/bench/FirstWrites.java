package io.dure.bench;

import io.dure.bench.ProduceFrames.Shape;
import java.io.IOException;
import java.net.ConnectException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.MetadataRequest;
import org.apache.kafka.common.requests.MetadataResponse;
import org.apache.kafka.common.requests.ProduceResponse;
import org.apache.kafka.common.requests.RequestHeader;

/**
 * Measures the time until every partition of a new topic has acknowledged a record, with one
 * request per leader. A Java producer needs more CPU time for this than the brokers do.
 *
 * <p>The same is then measured from the launch, after {@code kill -9} of all brokers.
 */
record FirstWrites(Cluster cluster, String topic, int partitions) {
  private static final short METADATA_VERSION = 12;
  private static final Shape RECORD = new Shape(1, 100);
  private static final long TIMEOUT_MINUTES = 10;

  /** The pause before partitions without a leader are tried again. */
  private static final long RETRY_MS = 100;

  Figures measure() throws Exception {
    double cpu = ProcStat.cpuSeconds(cluster.pids());
    long startedNs = System.nanoTime();
    cluster.clients().createTopicWithoutWaiting(topic, partitions);
    return writeToAll(startedNs, cpu);
  }

  /** Writes to the new topic, kills all brokers, and measures the same from their launch. */
  Figures measureRestart() throws Exception {
    measure();
    Leftovers.await();
    cluster.killAll();
    long startedNs = System.nanoTime();
    cluster.startAll();
    new Workloads(cluster.clients(), List.of()).untilFirstAck(startedNs, "first");
    return writeToAll(startedNs, 0);
  }

  private Figures writeToAll(long startedNs, double cpu) throws Exception {
    writeToAll();
    return new Figures()
        .put("all written to ms", (System.nanoTime() - startedNs) / 1e6)
        .put("brokers CPU s", ProcStat.cpuSeconds(cluster.pids()) - cpu);
  }

  /** Writes one record to each partition, and waits for the topic if it is not available yet. */
  void writeToAll() throws Exception {
    long startedNs = System.nanoTime();
    Set<Integer> left = IntStream.range(0, partitions).boxed().collect(Collectors.toSet());
    Map<Integer, Wire> brokers = new TreeMap<>();
    try {
      for (int node = 1; node <= cluster.nodes(); node++) {
        brokers.put(node, connect(node, startedNs));
      }
      for (write(brokers, left); !left.isEmpty(); write(brokers, left)) {
        if (hasTimedOut(startedNs)) {
          throw new IOException(
              "%d partitions of %s are not writable after %d minutes; check the broker logs"
                  .formatted(left.size(), topic, TIMEOUT_MINUTES));
        }
        Thread.sleep(RETRY_MS);
      }
    } finally {
      for (Wire broker : brokers.values()) {
        broker.close();
      }
    }
  }

  /** Waits until the broker listens, which Apache Kafka does only after it has loaded its logs. */
  Wire connect(int node, long startedNs) throws Exception {
    String[] address = cluster.address(node).split(":", 2);
    while (true) {
      try {
        return new Wire(address[0], Integer.parseInt(address[1]));
      } catch (ConnectException e) {
        if (cluster.pids().size() < cluster.nodes() || hasTimedOut(startedNs)) {
          throw new IOException("a broker has exited or does not listen; check its log", e);
        }
        Thread.sleep(RETRY_MS);
      }
    }
  }

  private static boolean hasTimedOut(long startedNs) {
    return System.nanoTime() - startedNs > TimeUnit.MINUTES.toNanos(TIMEOUT_MINUTES);
  }

  /** Writes to the partitions that have a leader, and removes those that acknowledge. */
  private void write(Map<Integer, Wire> brokers, Set<Integer> left) throws IOException {
    Map<Wire, List<Integer>> byLeader = new LinkedHashMap<>();
    for (var partition : metadata(brokers.values().iterator().next())) {
      if (left.contains(partition.partition()) && partition.leaderId.isPresent()) {
        byLeader
            .computeIfAbsent(brokers.get(partition.leaderId.get()), _ -> new ArrayList<>())
            .add(partition.partition());
      }
    }
    for (Map.Entry<Wire, List<Integer>> led : byLeader.entrySet()) {
      led.getKey().send(ProduceFrames.repeatable(topic, led.getValue(), RECORD));
    }
    for (Wire leader : byLeader.keySet()) {
      var response = (ProduceResponse) receive(leader, ApiKeys.PRODUCE, ProduceFrames.VERSION);
      response.data().responses().stream()
          .flatMap(each -> each.partitionResponses().stream())
          .filter(each -> each.errorCode() == Errors.NONE.code())
          .forEach(each -> left.remove(each.index()));
    }
  }

  private List<MetadataResponse.PartitionMetadata> metadata(Wire broker) throws IOException {
    var request = new MetadataRequest.Builder(List.of(topic), false).build(METADATA_VERSION);
    broker.send(Wire.frame(ApiKeys.METADATA, request));
    var response = (MetadataResponse) receive(broker, ApiKeys.METADATA, METADATA_VERSION);
    return response.topicMetadata().iterator().next().partitionMetadata();
  }

  private static AbstractResponse receive(Wire broker, ApiKeys api, short version)
      throws IOException {
    ByteBuffer response = broker.receive();
    return AbstractResponse.parseResponse(
        response, new RequestHeader(api, version, "", response.getInt(0)));
  }
}
