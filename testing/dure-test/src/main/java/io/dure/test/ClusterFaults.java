package io.dure.test;

import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListTopicsOptions;

/**
 * A snapshot of a cluster's faults, to which the cluster can be restored.
 *
 * @param changes the number of changes to brokers and links before the snapshot. A test that has
 *     undone its own faults may still have left replicas out of sync.
 */
record ClusterFaults(
    List<TestBroker> down,
    List<TestBroker> frozen,
    Set<BrokerLinks.Link> cut,
    List<RequestFaults.Planned> requests,
    Duration timePassed,
    int changes) {
  private static final Duration IN_SYNC_TIMEOUT = Duration.ofSeconds(30);
  private static final long CHECK_INTERVAL_MS = 50;

  static ClusterFaults of(TestCluster cluster) {
    var network = cluster.breakableNetwork();
    return new ClusterFaults(
        cluster.brokers().stream().filter(broker -> !broker.isAlive()).toList(),
        cluster.brokers().stream().filter(TestBroker::isFrozen).toList(),
        network.map(BrokerLinks::cutLinks).orElse(Set.of()),
        network.map(links -> links.faults().planned()).orElse(List.of()),
        cluster.timePassed(),
        cluster.brokers().stream().mapToInt(TestBroker::changes).sum()
            + network.map(BrokerLinks::changes).orElse(0));
  }

  /** Returns a copy of this snapshot with no faults. */
  ClusterFaults healthy() {
    return new ClusterFaults(List.of(), List.of(), Set.of(), List.of(), Duration.ZERO, changes);
  }

  /**
   * Restores the cluster to exactly these faults. This is cheap if the cluster has not been
   * disturbed since the snapshot.
   */
  void restore(TestCluster cluster) {
    ClusterFaults now = of(cluster);
    if (now.changes != changes
        || !now.down.equals(down)
        || !now.frozen.equals(frozen)
        || !now.cut.equals(cut)
        || !now.timePassed.equals(timePassed)) {
      repair(cluster);
      down.forEach(TestBroker::kill);
      frozen.forEach(TestBroker::freeze);
      cut.forEach(link -> cluster.cut(link.low(), link.high()));
    }
    cluster.breakableNetwork().ifPresent(links -> links.faults().restore(requests));
  }

  private void repair(TestCluster cluster) {
    List<TestBroker> brokers = cluster.brokers();
    cluster.breakableNetwork().ifPresent(BrokerLinks::mend);
    brokers.stream().filter(TestBroker::isFrozen).forEach(TestBroker::thaw);
    if (!cluster.timePassed().equals(timePassed)) {
      // The timers of a running broker require a clock that never goes backward.
      brokers.forEach(TestBroker::requestStop);
      brokers.forEach(TestBroker::awaitStop);
      cluster.setTimePassed(timePassed);
    }
    // Start all brokers before waiting, because none becomes ready without a majority.
    brokers.stream().filter(broker -> !broker.isAlive()).forEach(TestBroker::launch);
    brokers.forEach(TestBroker::awaitReady);
    awaitInSync(cluster);
  }

  /**
   * Waits until all brokers are in sync. A timeout only prints a warning, because a test may have
   * removed a broker from the cluster on purpose.
   */
  private static void awaitInSync(TestCluster cluster) {
    long deadlineNs = System.nanoTime() + IN_SYNC_TIMEOUT.toNanos();
    Admin admin = cluster.admin();
    try {
      while (!isInSync(admin, cluster.brokers().size(), deadlineNs)) {
        if (System.nanoTime() - deadlineNs > 0) {
          System.err.println(
              "dure-test: some brokers are still out of sync after %d s%n%s"
                  .formatted(IN_SYNC_TIMEOUT.toSeconds(), cluster.logs()));
          return;
        }
        Thread.sleep(CHECK_INTERVAL_MS);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } finally {
      admin.close(Duration.ZERO);
    }
  }

  private static boolean isInSync(Admin admin, int brokers, long deadlineNs)
      throws InterruptedException {
    long leftNs = deadlineNs - System.nanoTime();
    try {
      if (admin.describeCluster().nodes().get(leftNs, TimeUnit.NANOSECONDS).size() < brokers) {
        return false;
      }
      Set<String> topics =
          admin
              .listTopics(new ListTopicsOptions().listInternal(true))
              .names()
              .get(leftNs, TimeUnit.NANOSECONDS);
      return admin
          .describeTopics(topics)
          .allTopicNames()
          .get(leftNs, TimeUnit.NANOSECONDS)
          .values()
          .stream()
          .flatMap(topic -> topic.partitions().stream())
          .allMatch(each -> each.leader() != null && each.isr().containsAll(each.replicas()));
    } catch (ExecutionException | TimeoutException notYet) {
      return false;
    }
  }
}
