package io.dure.bench;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.Node;

/**
 * Measures brokers whose share groups each have one waiting worker on a topic without new records.
 *
 * <p>There are 100 groups and 100 partitions, on one broker. With {@code --heap 256m}, they do not
 * all fit into Dure's memory at once.
 */
final class IdleQueues {
  static final int GROUPS = 100;
  static final int PARTITIONS = 100;

  private static final int SETTLING_SECONDS = 20;
  private static final int TIMEOUT_SECONDS = 30;

  private final Clients clients;
  private final List<Long> pids;
  private final String topic;
  private final CountDownLatch delivered = new CountDownLatch(GROUPS);
  private volatile boolean stopped;

  IdleQueues(Clients clients, List<Long> pids, String topic) {
    this.clients = clients;
    this.pids = pids;
    this.topic = topic;
  }

  /** Afterward, one record must reach every group, which shows that all were waiting. */
  Figures measure(int seconds) throws Exception {
    clients.createTopic(topic, PARTITIONS);
    TopicDescription described;
    try (Admin admin = clients.admin()) {
      described = admin.describeTopics(List.of(topic)).allTopicNames().get().get(topic);
      if (admin.describeCluster().nodes().get().size() > 1) {
        throw new IllegalArgumentException("the workload idle-queues requires --nodes 1");
      }
    }
    Node broker = described.partitions().getFirst().leader();
    List<Future<?>> workers = new ArrayList<>();
    try (ExecutorService threads = Executors.newCachedThreadPool();
        var producer = clients.producer(Map.of())) {
      try {
        for (int i = 0; i < GROUPS; i++) {
          var worker =
              new WaitingWorker(broker, topic + "-" + i, topic, described.topicId(), PARTITIONS);
          workers.add(threads.submit(() -> work(worker)));
        }
        TimeUnit.SECONDS.sleep(SETTLING_SECONDS);
        Figures figures =
            WarmTurn.measureOnce(pids, () -> new Workloads(clients, pids).idle(seconds));
        producer.send(new ProducerRecord<>(topic, PARTITIONS - 1, null, new byte[1])).get();
        long sentNs = System.nanoTime();
        if (!delivered.await(TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
          throw new IllegalStateException(
              delivered.getCount() + " groups have not received a record");
        }
        return figures.put("ms until all have the next record", (System.nanoTime() - sentNs) / 1e6);
      } finally {
        stopped = true;
        for (Future<?> worker : workers) {
          worker.get();
        }
      }
    }
  }

  private boolean work(WaitingWorker worker) throws IOException, InterruptedException {
    try (worker) {
      while (!stopped) {
        if (worker.poll()) {
          delivered.countDown();
          return true;
        }
      }
      return false;
    }
  }
}
