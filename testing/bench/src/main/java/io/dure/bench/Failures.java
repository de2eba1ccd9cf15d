package io.dure.bench;

import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.clients.producer.ProducerRecord;

/** Measures the effect of broker failures on clients. */
final class Failures {
  private static final int PER_SECOND = 1_000;
  private static final int SECONDS = 18;
  private static final long BEFORE_MS = 3_000;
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
   * of a single-partition topic fails.
   */
  Figures failover(String topic, FailureType how) throws Exception {
    clients.createTopic(topic, 1);
    var gap = new AtomicLong();
    var lastAckNs = new AtomicLong(System.nanoTime());
    var errors = new AtomicLong();
    var acknowledged = new AtomicLong();
    int victim = clients.leader(topic);
    try (var producer = clients.producer(Map.of("acks", "all", "linger.ms", 0))) {
      Thread failing = Thread.ofPlatform().start(() -> fail(victim, how, gap));
      byte[] value = Workloads.value(100);
      Workloads.pace(
          PER_SECOND,
          SECONDS,
          (_, _) ->
              producer.send(
                  new ProducerRecord<>(topic, value),
                  (_, failure) -> {
                    long nowNs = System.nanoTime();
                    if (failure == null) {
                      acknowledged.incrementAndGet();
                      gap.accumulateAndGet(nowNs - lastAckNs.getAndSet(nowNs), Math::max);
                    } else {
                      errors.incrementAndGet();
                    }
                  }));
      failing.join();
      producer.flush();
    } finally {
      if (how == FailureType.FROZEN) {
        cluster.process(victim).thaw();
      } else {
        cluster.start(victim);
      }
    }
    return new Figures()
        .put("longest gap ms", gap.get() / 1e6)
        .put("errors", errors.get())
        .put("acknowledged", acknowledged.get());
  }

  private void fail(int victim, FailureType how, AtomicLong gap) {
    try {
      Thread.sleep(BEFORE_MS);
      gap.set(0);
      if (how == FailureType.FROZEN) {
        cluster.process(victim).freeze();
      } else {
        cluster.process(victim).kill();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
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
