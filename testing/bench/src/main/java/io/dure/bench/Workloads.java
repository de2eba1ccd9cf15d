package io.dure.bench;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import org.HdrHistogram.ConcurrentHistogram;
import org.HdrHistogram.Histogram;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;

/**
 * The workloads, each of which returns its measurements. Broker CPU time is that of {@code pids}
 * during the workload, per record, per request, or per GiB of record values (regardless of the
 * replication factor).
 */
final class Workloads {
  private static final double GIB = 1L << 30;
  private static final long LONGEST_MICROS = 120_000_000;
  private static final Duration POLL = Duration.ofMillis(100);
  private static final byte[] RECORD = value(1_024);

  private final Clients clients;
  private final List<Long> pids;

  Workloads(Clients clients, List<Long> pids) {
    this.clients = clients;
    this.pids = pids;
  }

  /**
   * Runs one producer at full speed for the given duration, after a warm-up of a third of that
   * duration.
   */
  Figures produce(String topic, int sizeBytes, int seconds, Map<String, Object> settings)
      throws Exception {
    clients.createTopic(topic, 6);
    var latencies = new ConcurrentHistogram(LONGEST_MICROS, 3);
    var acknowledged = new AtomicLong();
    var errors = new AtomicLong();
    byte[] value = settings.containsKey("compression.type") ? text(sizeBytes) : value(sizeBytes);
    try (var producer = clients.producer(settings)) {
      long warmUntilNs = System.nanoTime() + seconds * 1_000_000_000L / 3;
      while (System.nanoTime() < warmUntilNs) {
        producer.send(new ProducerRecord<>(topic, value));
      }
      producer.flush();
      double cpu = ProcStat.cpuSeconds(pids);
      double ownCpu = ProcStat.cpuSeconds(self());
      var machine = MachineUse.start();
      long startedNs = System.nanoTime();
      long untilNs = startedNs + seconds * 1_000_000_000L;
      while (System.nanoTime() < untilNs) {
        long sentNs = System.nanoTime();
        producer.send(
            new ProducerRecord<>(topic, value),
            (_, failure) -> {
              if (failure == null) {
                acknowledged.incrementAndGet();
                record(latencies, System.nanoTime() - sentNs);
              } else {
                errors.incrementAndGet();
              }
            });
      }
      producer.flush();
      double tookSeconds = (System.nanoTime() - startedNs) / 1e9;
      double gib = acknowledged.get() * (double) sizeBytes / GIB;
      return machine
          .figures()
          .put("records/s", acknowledged.get() / tookSeconds)
          .put("MB/s", acknowledged.get() * (double) sizeBytes / 1e6 / tookSeconds)
          .put("brokers CPU s/GiB", (ProcStat.cpuSeconds(pids) - cpu) / gib)
          .put("client CPU s/GiB", (ProcStat.cpuSeconds(self()) - ownCpu) / gib)
          .put("KB/request", Clients.metric(producer, "records-per-request-avg") * sizeBytes / 1e3)
          .put("request ms", Clients.metric(producer, "request-latency-avg"))
          .latencies(latencies)
          .put("errors", errors.get());
    }
  }

  /** Reads a topic from its start to its end, repeatedly until {@code seconds} have passed. */
  Figures consume(String topic, int seconds) {
    // A fetch that waits at the end of the topic would delay the next pass by 500 ms.
    try (var consumer = clients.consumer(Map.of("fetch.max.wait.ms", 10))) {
      List<TopicPartition> partitions =
          consumer.partitionsFor(topic).stream()
              .map(p -> new TopicPartition(topic, p.partition()))
              .toList();
      consumer.assign(partitions);
      consumer.seekToBeginning(partitions);
      long stored =
          consumer.endOffsets(partitions).values().stream().mapToLong(Long::longValue).sum();
      long wanted = stored;
      long records = 0;
      long[] bytes = {0};
      double cpu = ProcStat.cpuSeconds(pids);
      double ownCpu = ProcStat.cpuSeconds(self());
      long startedNs = System.nanoTime();
      while (records < wanted && System.nanoTime() - startedNs < (seconds + 120) * 1_000_000_000L) {
        ConsumerRecords<byte[], byte[]> polled = consumer.poll(POLL);
        polled.forEach(record -> bytes[0] += record.serializedValueSize());
        records += polled.count();
        if (records == wanted && System.nanoTime() - startedNs < seconds * 1_000_000_000L) {
          consumer.seekToBeginning(partitions);
          wanted += stored;
        }
      }
      double tookSeconds = (System.nanoTime() - startedNs) / 1e9;
      return new Figures()
          .put("records/s", records / tookSeconds)
          .put("MB/s", bytes[0] / 1e6 / tookSeconds)
          .put("brokers CPU s/GiB", (ProcStat.cpuSeconds(pids) - cpu) / (bytes[0] / GIB))
          .put("client CPU s/GiB", (ProcStat.cpuSeconds(self()) - ownCpu) / (bytes[0] / GIB))
          .put("missing", wanted - records);
    }
  }

  /** Runs producers that each send small records one at a time and wait for the response. */
  Figures small(String topic, int producers, int seconds) throws Exception {
    clients.createTopic(topic, 6);
    var latencies = new ConcurrentHistogram(LONGEST_MICROS, 3);
    var requests = new AtomicLong();
    var errors = new AtomicLong();
    var measuring = new AtomicBoolean();
    var ended = new AtomicBoolean();
    var threads = new ArrayList<Thread>();
    for (int i = 0; i < producers; i++) {
      threads.add(
          Thread.ofPlatform()
              .start(() -> {
                try (var producer = clients.producer(Map.of("acks", "all", "linger.ms", 0))) {
                  byte[] value = value(100);
                  while (!ended.get()) {
                    long sentNs = System.nanoTime();
                    producer.send(new ProducerRecord<>(topic, value)).get();
                    if (measuring.get()) {
                      record(latencies, System.nanoTime() - sentNs);
                      requests.incrementAndGet();
                    }
                  }
                } catch (ExecutionException | InterruptedException e) {
                  errors.incrementAndGet();
                }
              }));
    }
    Thread.sleep(seconds * 500L);
    double cpu = ProcStat.cpuSeconds(pids);
    measuring.set(true);
    Thread.sleep(seconds * 1_000L);
    measuring.set(false);
    double used = ProcStat.cpuSeconds(pids) - cpu;
    ended.set(true);
    for (Thread thread : threads) {
      thread.join();
    }
    return new Figures()
        .put("requests/s", requests.get() / (double) seconds)
        .put("brokers CPU us/request", used * 1e6 / Math.max(1, requests.get()))
        .latencies(latencies)
        .put("errors", errors.get());
  }

  /**
   * Measures the latency from a record's scheduled send time to its consumption, at a fixed rate.
   * Using the scheduled time avoids coordinated omission.
   */
  Figures endToEnd(String topic, int partitions, int perSecond, int seconds) throws Exception {
    return endToEnd(topic, partitions, perSecond, seconds, clients);
  }

  /** Measures the latency to a consumer of {@code readers}, whose cluster may be another one. */
  Figures endToEnd(String topic, int partitions, int perSecond, int seconds, Clients readers)
      throws Exception {
    clients.createTopic(topic, partitions);
    var latencies = new ConcurrentHistogram(LONGEST_MICROS, 3);
    var measuring = new AtomicBoolean();
    var ended = new AtomicBoolean();
    var seen = new AtomicLong();
    Thread reader =
        Thread.ofPlatform()
            .start(() -> {
              try (var consumer = readers.consumer()) {
                List<TopicPartition> all =
                    IntStream.range(0, partitions)
                        .mapToObj(p -> new TopicPartition(topic, p))
                        .toList();
                consumer.assign(all);
                consumer.seekToEnd(all);
                while (!ended.get()) {
                  consumer
                      .poll(POLL)
                      .forEach(record -> {
                        if (measuring.get()) {
                          record(
                              latencies,
                              System.nanoTime()
                                  - java.nio.ByteBuffer.wrap(record.value()).getLong());
                          seen.incrementAndGet();
                        }
                      });
                }
              }
            });
    try (var producer = clients.producer(Map.of("acks", "all", "linger.ms", 0))) {
      Send send = (n, dueNs) -> send(producer, topic, (int) (n % partitions), dueNs);
      pace(perSecond, Math.max(2, seconds / 2), send);
      measuring.set(true);
      double cpu = ProcStat.cpuSeconds(pids);
      var machine = MachineUse.start();
      pace(perSecond, seconds, send);
      Figures figures = machine.figures();
      double used = ProcStat.cpuSeconds(pids) - cpu;
      Thread.sleep(300);
      ended.set(true);
      reader.join();
      return figures
          .latencies(latencies)
          .put("max ms", latencies.getMaxValue() / 1e3)
          .put("brokers CPU us/record", used * 1e6 / (perSecond * (double) seconds))
          .put("missing", Math.max(0, perSecond * (long) seconds - seen.get()));
    }
  }

  private static void send(
      org.apache.kafka.clients.producer.Producer<byte[], byte[]> producer,
      String topic,
      int partition,
      long dueNs) {
    byte[] value = RECORD.clone();
    java.nio.ByteBuffer.wrap(value).putLong(dueNs);
    producer.send(new ProducerRecord<>(topic, partition, null, value));
  }

  /** Returns the milliseconds from {@code startedNs} until a record is acknowledged. */
  double untilFirstAck(long startedNs, String topic) throws InterruptedException {
    Map<String, Object> shortBackoff =
        new HashMap<>(
            Map.of(
                "acks",
                "all",
                "linger.ms",
                0,
                "max.block.ms",
                60_000,
                "reconnect.backoff.ms",
                20,
                "reconnect.backoff.max.ms",
                50,
                "retry.backoff.ms",
                20,
                "retry.backoff.max.ms",
                50));
    try (var producer = clients.producer(shortBackoff)) {
      Future<?> first = producer.send(new ProducerRecord<>(topic, value(100)));
      first.get();
      return (System.nanoTime() - startedNs) / 1e6;
    } catch (ExecutionException e) {
      return Double.NaN;
    }
  }

  /** Measures the memory and CPU usage of idle brokers. */
  Figures idle(int seconds) throws InterruptedException {
    double cpu = ProcStat.cpuSeconds(pids);
    Thread.sleep(seconds * 1_000L);
    return new Figures()
        .put("resident MB each", ProcStat.residentMb(pids))
        .put(
            "CPU % each",
            (ProcStat.cpuSeconds(pids) - cpu) / seconds * 100 / Math.max(1, pids.size()));
  }

  /** Sends one record that is due at {@code dueNs}. */
  interface Send {
    void due(long number, long dueNs);
  }

  static void pace(int perSecond, int seconds, Send send) {
    long startedNs = System.nanoTime();
    long count = (long) perSecond * seconds;
    for (long n = 0; n < count; n++) {
      long dueNs = startedNs + n * 1_000_000_000L / perSecond;
      long earlyNs = dueNs - System.nanoTime();
      if (earlyNs > 0) {
        LockSupport.parkNanos(earlyNs);
      }
      send.due(n, dueNs);
    }
  }

  private static void record(Histogram histogram, long ns) {
    histogram.recordValue(Math.clamp(ns / 1_000, 0, LONGEST_MICROS));
  }

  static byte[] value(int sizeBytes) {
    var value = new byte[sizeBytes];
    new java.util.SplittableRandom(sizeBytes).nextBytes(value);
    return value;
  }

  /** Returns JSON lines with random numbers, which lz4 compresses to about a third. */
  private static byte[] text(int sizeBytes) {
    var random = new java.util.SplittableRandom(sizeBytes);
    var text = new StringBuilder();
    while (text.length() < sizeBytes) {
      text.append("{\"user\":")
          .append(random.nextInt(1_000_000))
          .append(",\"page\":\"/orders\"}\n");
    }
    return text.substring(0, sizeBytes).getBytes(java.nio.charset.StandardCharsets.UTF_8);
  }

  private static List<Long> self() {
    return List.of(ProcessHandle.current().pid());
  }
}
