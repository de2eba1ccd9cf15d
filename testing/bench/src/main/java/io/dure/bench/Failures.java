package io.dure.bench;

import io.dure.test.BrokerProcess;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.stream.IntStream;
import org.apache.kafka.clients.producer.Callback;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;

/** Measures the effect of broker failures on clients. */
final class Failures {
  private static final int PER_SECOND = 1_000;
  private static final int SECONDS_BEFORE = 2;
  private static final int MAX_SECONDS = 60;
  private static final int VALUE_BYTES = 64 << 10;

  private final Cluster cluster;
  private final Clients clients;

  Failures(Cluster cluster) {
    this.cluster = cluster;
    this.clients = cluster.clients();
  }

  /** The type of leader failure. */
  enum FailureType {
    KILLED,
    FROZEN
  }

  /**
   * Measures the longest time between two acknowledgements for a default producer while the leader
   * of a new single-partition topic fails. The broker is in sync again when this method returns.
   *
   * @param isController whether that leader is also the controller
   */
  Figures failover(String topic, FailureType how, boolean isController) throws Exception {
    int controller = clients.controller();
    int victim = isController ? controller : (controller % cluster.nodes()) + 1;
    clients.createTopic(
        topic,
        IntStream.range(0, Math.min(3, cluster.nodes()))
            .mapToObj(i -> ((victim - 1 + i) % cluster.nodes()) + 1)
            .toList());
    var acknowledgements = new Acknowledgements();
    try (var producer = clients.producer(Map.of("acks", "all", "linger.ms", 0))) {
      byte[] value = Workloads.value(100);
      Workloads.Send send =
          (_, _) -> producer.send(new ProducerRecord<>(topic, value), acknowledgements);
      Workloads.pace(PER_SECOND, SECONDS_BEFORE, send);
      if (clients.leader(topic) != victim || clients.controller() != controller) {
        throw new IllegalStateException("a leader has changed before the failure");
      }
      Workloads.pace(PER_SECOND, 1, send);
      acknowledgements.reset();
      BrokerProcess process = cluster.process(victim);
      Thread failing =
          Thread.ofPlatform().start(how == FailureType.FROZEN ? process::freeze : process::kill);
      for (int second = 0;
          second < MAX_SECONDS && acknowledgements.count() < PER_SECOND / 2;
          second++) {
        Workloads.pace(PER_SECOND, 1, send);
      }
      failing.join();
    } finally {
      if (how == FailureType.FROZEN) {
        cluster.process(victim).thaw();
      } else {
        cluster.process(victim).kill();
        cluster.start(victim);
      }
    }
    clients.awaitReplicas(topic);
    return acknowledgements.figures();
  }

  /** Tracks the longest time between two acknowledgements. */
  private static final class Acknowledgements implements Callback {
    private long lastNs = System.nanoTime();
    private long longestNs;
    private long count;
    private long errors;

    @Override
    public synchronized void onCompletion(RecordMetadata metadata, Exception failure) {
      if (failure != null) {
        errors++;
        return;
      }
      long nowNs = System.nanoTime();
      longestNs = Math.max(longestNs, nowNs - lastNs);
      lastNs = nowNs;
      count++;
    }

    synchronized void reset() {
      longestNs = 0;
      count = 0;
    }

    synchronized long count() {
      return count;
    }

    synchronized Figures figures() {
      return new Figures().put("longest gap ms", longestNs / 1e6).put("errors", errors);
    }
  }

  /** Fills a topic, kills all brokers, and measures their restart. */
  Figures restart(String topic, double gib) throws Exception {
    fill(topic, (long) (gib * (1L << 30)));
    cluster.killAll();
    long startedNs = System.nanoTime();
    cluster.startAll();
    var again = new Workloads(cluster.clients(), cluster.pids());
    return new Figures()
        .put("first ack ms", again.untilFirstAck(startedNs, topic))
        .put("CPU s", ProcStat.cpuSeconds(cluster.pids()));
  }

  private void fill(String topic, long bytes) throws ExecutionException, InterruptedException {
    clients.createTopic(topic, 6);
    byte[] value = Workloads.value(VALUE_BYTES);
    try (var producer =
        clients.producer(Map.of("acks", "all", "batch.size", 512 << 10, "linger.ms", 5))) {
      for (long sent = 0; sent < bytes; sent += VALUE_BYTES) {
        producer.send(new ProducerRecord<>(topic, value));
      }
    }
  }
}
