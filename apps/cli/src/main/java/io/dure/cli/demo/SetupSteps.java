package io.dure.cli.demo;

import static io.dure.cli.demo.DemoOutput.format;

import io.dure.cli.client.ClusterView;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringSerializer;

/**
 * The first part of the demo, without failures: one broker, three brokers, a topic, producing, and
 * consuming.
 */
final class SetupSteps {
  private static final int ORDERS = 3_000;

  private final DemoContext demoContext;

  SetupSteps(DemoContext demoContext) {
    this.demoContext = demoContext;
  }

  void singleBroker() throws Exception {
    demoContext.beginStep("Starting a single broker with the default configuration");
    long startedNs = System.nanoTime();
    demoContext.demoBrokers().start(DemoBrokers.STANDALONE_BROKER);
    String address = demoContext.demoBrokers().address(DemoBrokers.STANDALONE_BROKER);
    try (var producer = stringProducer(address, Map.of())) {
      producer.send(new ProducerRecord<>("notes", "a", "alone")).get();
      long firstAckMs = (System.nanoTime() - startedNs) / 1_000_000;
      for (int i = 1; i < 100; i++) {
        var _ = producer.send(new ProducerRecord<>("notes", "a", "note " + i));
      }
      producer.flush();
      long read = readGroup(address, "notes", "readers", 100);
      demoContext.check(
          2,
          "a single broker is fully functional",
          new Observation(
              read == 100,
              "a group read " + read + " of 100 records",
              "first record acknowledged "
                  + firstAckMs
                  + " ms after launch; a consumer group read "
                  + read
                  + " of 100 records"));
    }
    demoContext.demoBrokers().kill(DemoBrokers.STANDALONE_BROKER);
  }

  void threeBrokers() throws Exception {
    demoContext.beginStep("Starting a cluster of three identical brokers");
    long startedNs = System.nanoTime();
    demoContext.demoBrokers().start(1, 2, 3);
    demoContext.log(
        "all three brokers were ready after "
            + (System.nanoTime() - startedNs) / 1_000_000
            + " ms");
    DemoBrokers.await(
        "the cluster lists three brokers",
        () ->
            demoContext.admin().describeCluster().nodes().get().size()
                == DemoBrokers.INITIAL_BROKERS);
    Set<String> responses = new HashSet<>();
    for (int node : DemoContext.INITIAL_BROKERS) {
      try (Admin through =
          demoContext.demoBrokers().admin(demoContext.demoBrokers().address(node))) {
        var cluster = through.describeCluster();
        responses.add(
            cluster.clusterId().get()
                + " "
                + ids(cluster.nodes().get())
                + " controller "
                + cluster.controller().get().id());
      }
    }
    demoContext.check(
        1,
        "every server is a full broker with no special role",
        new Observation(
            responses.size() == 1,
            "all 3 describe the same cluster",
            "all three brokers were queried: " + String.join(" / ", responses)));
  }

  private static List<Integer> ids(Iterable<Node> nodes) {
    var ids = new ArrayList<Integer>();
    nodes.forEach(node -> ids.add(node.id()));
    return ids.stream().sorted().toList();
  }

  void createTopic() throws Exception {
    demoContext.beginStep("Creating a topic with six partitions and automatic replica placement");
    demoContext
        .admin()
        .createTopics(
            List.of(
                new NewTopic(
                    DemoContext.TOPIC, Optional.of(DemoContext.PARTITIONS), Optional.empty())))
        .all()
        .get();
    DemoBrokers.await(
        "every partition has a leader",
        () -> demoContext.partitions().stream().allMatch(p -> p.leader().isPresent()));
    DemoBrokers.await("all replicas are in sync", demoContext::isBalancedAndInSync);
    List<ClusterView.Partition> partitions = demoContext.partitions();
    demoContext.drawPartitions(Set.of());
    demoContext.check(
        4,
        "each partition is replicated to three brokers",
        new Observation(
            partitions.stream().allMatch(p -> Set.copyOf(p.replicas()).size() == 3),
            partitions.size() + " partitions with 3 replicas each",
            "replicas of partition 0: " + partitions.getFirst().replicas()));
    boolean rotated = true;
    for (int i = 0; i < partitions.size(); i++) {
      List<Integer> here = partitions.get(i).replicas();
      List<Integer> next = partitions.get((i + 1) % partitions.size()).replicas();
      rotated &= next.equals(List.of(here.get(1), here.get(2), here.get(0)));
      rotated &= partitions.get(i).leader().equals(Optional.of(here.getFirst()));
    }
    demoContext.check(
        5,
        "leaders are spread evenly and replicas are rotated",
        new Observation(
            rotated,
            "each broker leads " + DemoContext.ledBy(partitions, 1).size() + " partitions",
            DemoContext.describeLeaders(partitions, DemoContext.INITIAL_BROKERS)
                + "; replicas "
                + partitions.stream()
                    .limit(4)
                    .map(p -> p.replicas().toString())
                    .collect(Collectors.joining(" "))));
  }

  void produceAndConsume(Load load) throws Exception {
    demoContext.beginStep(
        format("Producing %,d orders and consuming them with a consumer group", ORDERS));
    load.beginWindow();
    load.run(DemoContext.ALL_PARTITIONS, 2_000);
    DemoBrokers.await(
        ORDERS + " records are acknowledged", () -> load.acknowledgedInWindow() >= ORDERS);
    load.pause();
    Load.Measured measured = load.endWindow();
    demoContext.log(
        format(
            "%d records acknowledged, p50 %.1f ms, p99 %.1f ms (including warm-up in the"
                + " first second)",
            measured.count(), measured.p50Ms(), measured.p99Ms()));
    long written = demoContext.ledger().acknowledgedCount();
    long first =
        readGroup(
            demoContext.demoBrokers().bootstrap(), DemoContext.TOPIC, "order-readers", written);
    load.run(DemoContext.ALL_PARTITIONS, 1_000);
    Thread.sleep(300);
    load.pause();
    long more = demoContext.ledger().acknowledgedCount() - written;
    long second =
        readGroup(demoContext.demoBrokers().bootstrap(), DemoContext.TOPIC, "order-readers", more);
    demoContext.check(
        3,
        "brokers store and serve records, and groups resume",
        new Observation(
            first == written && second == more,
            format("%,d read, then only the %,d new ones", first, second),
            "two members read "
                + first
                + " of "
                + written
                + " records and committed; after rejoining, the group read only the "
                + second
                + " new records"));
  }

  /** Reads with two members of a group until {@code wanted} records have arrived, and commits. */
  private static long readGroup(String bootstrap, String topic, String group, long wanted) {
    Map<String, Object> membership = Map.of("group.id", group, "group.protocol", "classic");
    long read = 0;
    long deadlineNs = System.nanoTime() + DemoBrokers.TIMEOUT_MS * 1_000_000L;
    try (KafkaConsumer<byte[], byte[]> one = ReadResult.consumer(bootstrap, membership);
        KafkaConsumer<byte[], byte[]> two = ReadResult.consumer(bootstrap, membership)) {
      one.subscribe(List.of(topic));
      two.subscribe(List.of(topic));
      while (read < wanted && System.nanoTime() < deadlineNs) {
        for (KafkaConsumer<byte[], byte[]> member : List.of(one, two)) {
          int received = member.poll(Duration.ofMillis(50)).count();
          if (received > 0) {
            member.commitSync();
            read += received;
          }
        }
      }
    }
    return read;
  }

  void onlyLeadersServe() throws ExecutionException, InterruptedException, IOException {
    demoContext.beginStep("Sending requests directly to a follower");
    ClusterView.Partition partition = demoContext.partitions().getFirst();
    int follower = partition.replicas().get(1);
    long before = endOf(partition.index());
    short produce =
        RawRequests.produce(
            demoContext.demoBrokers().port(follower), DemoContext.TOPIC, 0, (short) -1);
    short fetch = RawRequests.fetch(demoContext.demoBrokers().port(follower), DemoContext.TOPIC, 0);
    long appended = endOf(partition.index()) - before;
    demoContext.check(
        6,
        "only the leader serves clients; followers replicate",
        new Observation(
            produce == RawRequests.NOT_LEADER && fetch == RawRequests.NOT_LEADER && appended == 0,
            "the follower rejected a write and a read",
            "broker "
                + follower
                + " rejected Produce with error "
                + produce
                + " and Fetch with error "
                + fetch
                + "; records appended: "
                + appended));
  }

  private long endOf(int partition) {
    var at = new TopicPartition(DemoContext.TOPIC, partition);
    try (var consumer = ReadResult.consumer(demoContext.demoBrokers().bootstrap(), Map.of())) {
      return consumer.endOffsets(List.of(at)).getOrDefault(at, -1L);
    }
  }

  void readLoadIsSpread() {
    demoContext.beginStep("Reading the whole topic and measuring the traffic from each broker");
    ReadResult reading =
        ReadResult.all(
            demoContext.demoBrokers().bootstrap(),
            DemoContext.TOPIC,
            DemoContext.ALL_PARTITIONS,
            demoContext.ledger());
    Map<Integer, Double> bytes = new TreeMap<>(reading.bytesFrom());
    double most = bytes.values().stream().mapToDouble(Double::doubleValue).max().orElse(0);
    double least = bytes.values().stream().mapToDouble(Double::doubleValue).min().orElse(0);
    String summary =
        bytes.entrySet().stream()
            .map(e -> format("broker %d %.0f kB", e.getKey(), e.getValue() / 1_000))
            .collect(Collectors.joining(", "));
    demoContext.check(
        7,
        "consumer load is spread across all leaders",
        new Observation(
            bytes.size() == DemoBrokers.INITIAL_BROKERS && least > 0.9 * most,
            format("%.0f to %.0f kB from each broker", least / 1_000, most / 1_000),
            summary));
  }

  static KafkaProducer<String, String> stringProducer(String bootstrap, Map<String, ?> more) {
    var settings = new HashMap<String, Object>(more);
    settings.put("bootstrap.servers", bootstrap);
    settings.put("acks", "all");
    settings.put("enable.metrics.push", false);
    settings.put("client.id", "dure-demo-notes");
    return new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
  }
}
