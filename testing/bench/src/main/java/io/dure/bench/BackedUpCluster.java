package io.dure.bench;

import io.dure.cli.client.DureAdmin;
import io.dure.model.BackupHealth;
import io.dure.model.BackupStatus;
import io.dure.rpc.BackupAdminRequest;
import io.dure.s3.S3Server;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.Predicate;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.errors.RetriableException;

/** Three Dure brokers with a backup, and the requests that prepare and observe it. */
final class BackedUpCluster implements AutoCloseable {
  static final int NODES = 3;

  private static final Duration TIMEOUT = Duration.ofMinutes(2);
  private static final int MAX_WRITE_SECONDS = 3_600;
  private static final int STATUS_POLL_MS = 20;
  private static final int POLL_MS = 250;

  private final Cluster cluster;
  private final DureAdmin dure;

  /** Creates a cluster whose brokers can still be configured. They have no {@code backup.url}. */
  BackedUpCluster(Path parent) throws IOException {
    cluster = new Cluster(Cluster.System.DURE, NODES, parent, false, Optional.empty());
    Runtime.getRuntime().addShutdownHook(new Thread(cluster::abandon));
    dure = DureAdmin.of(Map.of("bootstrap.servers", cluster.bootstrap()), (int) TIMEOUT.toMillis());
  }

  /** Creates a cluster whose backup is below a prefix in the store. */
  BackedUpCluster(Path parent, StoreProcess store, String prefix) throws IOException {
    this(parent);
    cluster
        .withEnvironment(S3Server.ENVIRONMENT)
        .with("-c", "backup.url=" + StoreProcess.url(prefix))
        .with("-c", "backup.s3.endpoint.url=" + store.endpoint());
  }

  Cluster brokers() {
    return cluster;
  }

  Clients clients() {
    return cluster.clients();
  }

  Subject as(String name) {
    return new Subject(name, cluster);
  }

  /** Starts the brokers, and waits for the point that a new controller takes. */
  void start() throws Exception {
    long startedMs = System.currentTimeMillis();
    cluster.startAll();
    for (int node = 1; node <= NODES; node++) {
      cluster.process(node).awaitReady(TIMEOUT);
    }
    awaitPoint(startedMs);
  }

  /** Creates a topic, and waits until its replicas are in sync. */
  void create(NewTopic topic) throws Exception {
    try (Admin admin = clients().admin()) {
      admin.createTopics(List.of(topic)).all().get();
    }
    clients().awaitReplicas(topic.name());
  }

  /** Writes records of 1 KB, in batches of the Java producer's default size. */
  void write(String topic, int mib) throws Exception {
    new EncodedLoads(clients(), cluster.pids())
        .produce(topic, MAX_WRITE_SECONDS, (long) mib << 20, false);
  }

  /** Takes a point that has all records that are acknowledged. */
  void takePoint() throws Exception {
    var request = new BackupAdminRequest.CreateRestorePoint(false, false);
    awaitPoint(retry(() -> dure.call(request)).requestedMs());
  }

  private void awaitPoint(long notBeforeMs) throws Exception {
    await(it -> it.newest().filter(point -> point.timeMs() >= notBeforeMs).isPresent());
  }

  /** Waits until at most this much of a topic is on the disks of all brokers together. */
  void awaitOffload(String topic, double maxLocalMib) throws Exception {
    var polling = new Polling("records to leave the disks", POLL_MS);
    while (localMib(topic) > maxLocalMib) {
      polling.pause();
    }
  }

  double localMib(String topic) throws Exception {
    double mib = 0;
    try (Admin admin = clients().admin()) {
      for (int node = 1; node <= NODES; node++) {
        mib += Clients.mibOn(admin, node, topic);
      }
    }
    return mib;
  }

  BackupStatus status() throws Exception {
    return retry(() -> dure.call(new BackupAdminRequest.DescribeBackup()));
  }

  /** Returns the first status that satisfies the condition. */
  BackupStatus await(Predicate<BackupStatus> condition) throws Exception {
    var polling = new Polling("the backup", STATUS_POLL_MS);
    BackupStatus status = status();
    while (!condition.test(status)) {
      Optional<BackupStatus.Problem> problem = status.problem();
      if (problem.filter(BackupStatus.Problem::isPermanent).isPresent()) {
        throw new IOException("the backup has failed: " + problem.get().text());
      }
      polling.pause();
      status = status();
    }
    return status;
  }

  /** Returns the start of the last sweep that the present controller has completed. */
  static Optional<Long> sweptMs(BackupStatus status) {
    return status.health().flatMap(BackupHealth::checkedMs);
  }

  /** Waits until a sweep has ended that begins after this call. */
  void awaitSweep() throws Exception {
    long nowMs = System.currentTimeMillis();
    await(status -> sweptMs(status).filter(ms -> ms >= nowMs).isPresent());
  }

  /** Runs {@code dure backup restore} for the backup below a prefix, until the command ends. */
  void restore(String prefix) throws IOException, InterruptedException {
    DureCommand.run(cluster, "backup", "restore", "--from", StoreProcess.url(prefix), "--yes");
  }

  /** Repeats a request while the cluster elects a controller. */
  private static <T> T retry(Callable<T> request) throws Exception {
    long deadlineNs = System.nanoTime() + TIMEOUT.toNanos();
    while (true) {
      try {
        return request.call();
      } catch (RetriableException e) {
        if (System.nanoTime() - deadlineNs > 0) {
          throw e;
        }
        Thread.sleep(POLL_MS);
      }
    }
  }

  @Override
  public void close() throws IOException {
    cluster.close();
  }
}
