package io.dure.acceptance.combined;

import io.dure.acceptance.Await;
import io.dure.acceptance.Checks;
import io.dure.acceptance.Clients;
import io.dure.acceptance.ScenarioContext;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.ListShareGroupOffsetsSpec;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;

/**
 * A key-ordered queue with a steady source of {@link Job}s and one worker, which can move from one
 * cluster to the next. Used by the scenario's thread.
 */
final class QueueLoad implements AutoCloseable {
  static final String GROUP = "workers";
  static final String TOPIC = "jobs";
  static final String DEAD_LETTERS = "dlq." + GROUP;
  static final int PARTITIONS = 3;
  private static final int JOBS_PER_TICK = 5;
  private static final long TICK_MS = 250;

  final JobLedger ledger = new JobLedger();
  private final ScenarioContext context;
  private final Checks checks;
  private final AtomicInteger sent = new AtomicInteger();
  private SecureCluster cluster;
  private Map<String, Object> security;
  private KafkaProducer<String, String> producer;
  private ScheduledExecutorService source;
  private JobWorker worker;

  QueueLoad(ScenarioContext context) {
    this.context = context;
    this.checks = context.checks();
  }

  /**
   * Connects the source, which repeats the jobs that the cluster lacks.
   *
   * @return the number of these jobs
   */
  int connect(SecureCluster next, Map<String, Object> login) throws Exception {
    cluster = next;
    security = login;
    producer = Clients.producer(cluster.bootstrap(), security);
    Set<Job> present = new HashSet<>(read(TOPIC));
    List<Job> missing = Job.below(sent()).filter(it -> !present.contains(it)).toList();
    missing.forEach(this::send);
    producer.flush();
    return missing.size();
  }

  void startWorker() {
    worker = context.register(new JobWorker(ledger, cluster.bootstrap(), security));
  }

  void stopWorker() throws InterruptedException {
    worker.close();
  }

  void startSending() {
    source = Executors.newSingleThreadScheduledExecutor(Thread.ofPlatform().daemon().factory());
    var _ =
        source.scheduleWithFixedDelay(
            () -> sendNew(JOBS_PER_TICK), 0, TICK_MS, TimeUnit.MILLISECONDS);
  }

  /** Sends no further jobs, and waits for the responses to the others. */
  void stopSending() {
    source.close();
    producer.flush();
  }

  void sendNew(int count) {
    for (int i = 0; i < count; i++) {
      send(new Job(sent.getAndIncrement()));
    }
  }

  private void send(Job job) {
    long nowMs = System.currentTimeMillis();
    var record = new ProducerRecord<>(TOPIC, null, nowMs, job.key(), String.valueOf(job.number()));
    job.delay()
        .map(it -> String.valueOf(nowMs + it.toMillis()).getBytes(StandardCharsets.UTF_8))
        .ifPresent(due -> record.headers().add("dure-deliver-at", due));
    var _ =
        producer.send(
            record,
            (_, e) -> {
              if (e != null) {
                ledger.addViolation(job + " was not written: " + e);
              }
            });
  }

  int sent() {
    return sent.get();
  }

  /** Returns the jobs that become dead letters. */
  Set<Job> poison() {
    return Job.below(sent()).filter(it -> it.kind() == Job.Kind.POISON).collect(Collectors.toSet());
  }

  /** Waits until the worker has finished all jobs so far, and some that are sent from now on. */
  void awaitProgress() throws Exception {
    awaitFinished(sent() + 4 * JOBS_PER_TICK);
  }

  private void awaitFinished(int end) throws Exception {
    Await.until(
        "the jobs below " + end + " are finished",
        SecureCluster.TIMEOUT,
        () -> ledger.unfinished(end).isEmpty(),
        () ->
            "unfinished: " + first(ledger.unfinished(end)) + "; " + first(ledger.takeViolations()));
  }

  /** Waits until only the held jobs are pending, and checks the deliveries and the topic. */
  void check() throws Exception {
    awaitFinished(sent());
    long held = ledger.heldCount(sent());
    Await.until("the lag is " + held, SecureCluster.TIMEOUT, () -> lag(cluster) == held);
    checkDeliveries();
    List<Job> stored = read(TOPIC);
    checks.check(
        stored.size() == sent() && Set.copyOf(stored).size() == sent(),
        "the topic has each of %,d jobs once, and %d are held".formatted(sent(), held),
        stored.size() + " records");
  }

  void checkDeliveries() {
    List<String> violations = ledger.takeViolations();
    checks.check(
        violations.isEmpty(),
        "no job is delivered early, out of order, or again without an announcement",
        first(violations));
  }

  private static String first(List<?> all) {
    return all.size() + " such as " + all.stream().limit(10).toList();
  }

  /** Returns the jobs in a topic. */
  List<Job> read(String topic) throws Exception {
    var partitions = List.copyOf(cluster.offsets(List.of(topic), OffsetSpec.latest()).keySet());
    return Clients.readAll(cluster.bootstrap(), security, partitions, SecureCluster.TIMEOUT)
        .stream()
        .map(Job::of)
        .toList();
  }

  /** Returns the number of jobs that a cluster has not completed. Fails if it is unknown. */
  static long lag(SecureCluster cluster) throws Exception {
    var offsets =
        cluster
            .admin()
            .listShareGroupOffsets(Map.of(GROUP, new ListShareGroupOffsetsSpec()))
            .partitionsToOffsetInfo(GROUP)
            .get();
    return Clients.partitions(TOPIC, PARTITIONS).stream()
        .mapToLong(it -> Optional.ofNullable(offsets.get(it)).orElseThrow().lag().orElseThrow())
        .sum();
  }

  /** Disconnects the source. */
  @Override
  public void close() {
    if (source != null) {
      source.shutdownNow();
    }
    if (producer != null) {
      producer.close(Duration.ZERO);
    }
  }
}
