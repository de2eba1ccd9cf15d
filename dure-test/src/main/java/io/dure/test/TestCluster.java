package io.dure.test;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.TopicExistsException;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/**
 * A cluster of real brokers for tests, on free ports of this machine.
 *
 * <pre>{@code
 * try (TestCluster kafka = TestCluster.of(3).topic("orders", 6).start()) {
 *   KafkaProducer<String, String> producer = kafka.producer();
 *   ...
 *   kafka.leaderOf("orders", 0).kill();
 *   ...
 *   assertEquals(1000, kafka.records("orders").size());
 * }
 * }</pre>
 *
 * <p>With JUnit 5, {@link DureExtension} starts and closes it. Thread-safe but for {@link #close}.
 */
public final class TestCluster implements AutoCloseable {
  private static final Duration POLL = Duration.ofMillis(100);
  private static final Duration LEADER_WITHIN = Duration.ofSeconds(30);
  private static final Duration READ_WITHIN = Duration.ofSeconds(60);

  /**
   * A frozen broker answers nothing, but the system takes its connections. A Java client asks the
   * others who leads now only while it is not connecting, so it has to wait longer before it
   * connects again than before it asks: by its own defaults a frozen leader can cost it minutes.
   */
  private static final Map<String, Object> CLIENT_DEFAULTS =
      Map.of("request.timeout.ms", 5000, "reconnect.backoff.ms", 500, "retry.backoff.ms", 50);

  private static final Map<Builder.Plan, TestCluster> SHARED = new ConcurrentHashMap<>();

  /** What a cluster is to be. */
  public static final class Builder {
    private record Plan(
        int brokers,
        List<Integer> ports,
        Map<String, String> settings,
        Map<String, Integer> topics,
        boolean links) {}

    private final int brokers;
    private List<Integer> ports = List.of();
    private final Map<String, String> settings = new LinkedHashMap<>();
    private final Map<String, Integer> topics = new LinkedHashMap<>();
    private boolean links;

    private Builder(int brokers) {
      if (brokers < 1 || brokers > 9) {
        throw new IllegalArgumentException("a cluster for tests has 1 to 9 brokers");
      }
      this.brokers = brokers;
      settings.put("group.initial.rebalance.delay.ms", "0");
      // A new leader puts its first check up to one interval ahead, also right after passTime.
      settings.put("log.retention.check.interval.ms", "1000");
      // A test that restarts a killed broker should not wait for those that it leaves down.
      settings.put("unclean.restart.wait.ms", "0");
    }

    /** A topic that is there when the cluster is started. */
    public Builder topic(String name, int partitions) {
      topics.put(name, partitions);
      return this;
    }

    /** Ports of the first brokers; 0 is a free one, as is that of each further broker. */
    public Builder ports(int... wanted) {
      ports = IntStream.of(wanted).boxed().toList();
      return this;
    }

    /** A setting of every broker, by Kafka's name. */
    public Builder setting(String key, Object value) {
      settings.put(key, value.toString());
      return this;
    }

    /**
     * Everything that is sent to a broker passes through this JVM, so that the network can fail:
     * see {@link TestCluster#cut}, {@link TestCluster#loseRequests}, {@link
     * TestCluster#delayRequests} and {@link TestCluster#refuseRequests}.
     */
    public Builder withBreakableNetwork() {
      links = true;
      return this;
    }

    private Plan plan() {
      return new Plan(brokers, ports, Map.copyOf(settings), Map.copyOf(topics), links);
    }

    /** Starts the brokers, and returns when they serve. */
    public TestCluster start() {
      return new TestCluster(plan());
    }

    /**
     * As {@link #start}, but all who ask for the same get the same cluster, which ends with this
     * JVM. Starting is the most expensive part of a short test. A cluster whose clock is ahead is
     * not shared, as it would delete new records at once, unless its ports are fixed.
     */
    public TestCluster shared() {
      boolean canStartAnother = ports.stream().allMatch(port -> port == 0);
      return SHARED.compute(
          plan(),
          (plan, running) -> {
            if (running != null && (running.timePassed().isZero() || !canStartAnother)) {
              return running;
            }
            var cluster = new TestCluster(plan);
            cluster.shared = true;
            return cluster;
          });
    }
  }

  private final Path folder;
  private final Path clock;
  private Duration ahead = Duration.ZERO;
  private final List<TestBroker> brokers = new ArrayList<>();
  private final List<AutoCloseable> clients = new ArrayList<>();
  private final Optional<BrokerLinks> links;
  private final FaultScopes faultScopes = new FaultScopes(this);
  private boolean shared;

  public static Builder of(int brokers) {
    return new Builder(brokers);
  }

  private TestCluster(Builder.Plan plan) {
    try {
      folder = Files.createTempDirectory("dure-test-");
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    clock = folder.resolve("clock");
    setClock(Duration.ZERO);
    Path launcher = InstalledProgram.launcher();
    List<Integer> ports = new ArrayList<>(FreePorts.next(plan.brokers()));
    for (int i = 0; i < Math.min(ports.size(), plan.ports().size()); i++) {
      if (plan.ports().get(i) != 0) {
        ports.set(i, plan.ports().get(i));
      }
    }
    links = plan.links() ? Optional.of(new BrokerLinks(ports)) : Optional.empty();
    List<String> addresses =
        IntStream.rangeClosed(1, plan.brokers())
            .mapToObj(
                id -> links.map(all -> all.address(id)).orElse("127.0.0.1:" + ports.get(id - 1)))
            .toList();
    // Also when the tests are stopped: brokers are processes of their own, and would go on.
    Runtime.getRuntime().addShutdownHook(new Thread(this::end));
    try {
      launch(launcher, plan, ports, addresses);
      brokers.forEach(TestBroker::awaitReady);
      plan.topics().forEach(this::createTopic);
    } catch (RuntimeException e) {
      end();
      throw e;
    }
  }

  /** Moves the clock of all brokers at once, by the file that they read it from. */
  private void setClock(Duration ahead) {
    try (var file = new RandomAccessFile(clock.toFile(), "rw")) {
      file.writeLong(ahead.toMillis());
    } catch (IOException e) {
      throw new UncheckedIOException("the brokers' clock cannot be set", e);
    }
  }

  private void launch(
      Path launcher, Builder.Plan plan, List<Integer> ports, List<String> addresses) {
    for (int id = 1; id <= plan.brokers(); id++) {
      String address = addresses.get(id - 1);
      String listen = "127.0.0.1:" + ports.get(id - 1);
      BrokerCommand command =
          BrokerCommand.of(launcher, listen, folder.resolve("broker-" + id))
              .withNodeId(id)
              .withAdvertisedAddress(address)
              .withFounders(addresses)
              .withSettings(plan.settings())
              .withJvmOptions("-Xmx256m", "-Ddure.clock=" + clock.toUri())
              // Startup takes a third less; only a long load profits from the optimizing compiler.
              .withJvmOptions(
                  "-XX:TieredStopAtLevel=1",
                  "-XX:+UnlockDiagnosticVMOptions",
                  "-XX:-AOTReplayTraining");
      brokers.add(new TestBroker(id, address, command, folder.resolve("broker-" + id + ".log")));
    }
  }

  /** Where the brokers keep their data and logs. */
  Path folder() {
    return folder;
  }

  // ---- brokers ----

  /** What clients take as {@code bootstrap.servers}. */
  public String bootstrapServers() {
    return brokers.stream().map(TestBroker::address).collect(Collectors.joining(","));
  }

  /**
   * @param id from 1 on
   */
  public TestBroker broker(int id) {
    return brokers.get(id - 1);
  }

  public List<TestBroker> brokers() {
    return List.copyOf(brokers);
  }

  /** The broker that leads a partition now; waits while none does. */
  public TestBroker leaderOf(String topic, int partition) {
    long untilNs = System.nanoTime() + LEADER_WITHIN.toNanos();
    try (Admin admin = admin()) {
      while (true) {
        Optional<TestBroker> leader = leader(admin, topic, partition);
        if (leader.isPresent()) {
          return leader.get();
        }
        if (System.nanoTime() > untilNs) {
          throw new IllegalStateException(topic + "-" + partition + " has no leader\n" + logs());
        }
        Thread.sleep(POLL.toMillis());
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("interrupted", e);
    }
  }

  private Optional<TestBroker> leader(Admin admin, String topic, int partition)
      throws InterruptedException {
    try {
      Node leader =
          admin
              .describeTopics(List.of(topic))
              .allTopicNames()
              .get()
              .get(topic)
              .partitions()
              .get(partition)
              .leader();
      return Optional.ofNullable(leader)
          .filter(node -> !node.isEmpty())
          .map(node -> broker(node.id()))
          .filter(TestBroker::isAlive);
    } catch (ExecutionException notYet) {
      return Optional.empty();
    }
  }

  FaultScopes faultScopes() {
    return faultScopes;
  }

  /** The ends of all brokers' logs, for the message of a failed test. */
  public String logs() {
    return brokers.stream()
        .map(broker -> "--- " + broker + "\n" + broker.log())
        .collect(Collectors.joining("\n"));
  }

  // ---- time ----

  /**
   * For the brokers, so much time passes at once: records become too old to be kept, and members of
   * groups that do not poll are given up. The clock of the clients, and so the time in new records,
   * stays as it is.
   */
  public synchronized void passTime(Duration time) {
    if (time.isNegative()) {
      throw new IllegalArgumentException("time does not go back");
    }
    setTimePassed(ahead.plus(time));
  }

  synchronized Duration timePassed() {
    return ahead;
  }

  /** The time may go back only while no broker runs. */
  synchronized void setTimePassed(Duration time) {
    ahead = time;
    setClock(ahead);
  }

  // ---- a network that fails ----

  Optional<BrokerLinks> breakableNetwork() {
    return links;
  }

  private BrokerLinks links() {
    return links.orElseThrow(
        () -> new IllegalStateException("the cluster has to be built withBreakableNetwork()"));
  }

  /** Two brokers do not reach each other, until {@link #mend}. Clients reach both. */
  public void cut(int broker, int other) {
    links().cut(broker, other);
  }

  /**
   * The connection of a client breaks before the broker gets the request, for the next so many
   * requests of that API.
   */
  public void loseRequests(ApiKeys api, int times) {
    links().faults().add(api, RequestFaults.Fault.LOST, times);
  }

  /** The next so many requests of that API reach their broker later. */
  public void delayRequests(ApiKeys api, Duration delay, int times) {
    links().faults().add(api, RequestFaults.Fault.delayed(delay), times);
  }

  /**
   * The next so many requests of that API are answered with an error, and reach no broker. An error
   * that the API does not know can confuse its client, as a broker's fault would.
   */
  public void refuseRequests(ApiKeys api, Errors error, int times) {
    links().faults().add(api, RequestFaults.Fault.refused(error), times);
  }

  /** All links are whole again, and requests pass. */
  public void mend() {
    links().mend();
  }

  // ---- topics and records ----

  /** With as many copies as there are brokers, at most three. A topic that is there stays. */
  public void createTopic(String name, int partitions) {
    short copies = (short) Math.min(3, brokers.size());
    try (Admin admin = admin()) {
      admin.createTopics(List.of(new NewTopic(name, partitions, copies))).all().get();
    } catch (ExecutionException e) {
      if (!(e.getCause() instanceof TopicExistsException)) {
        throw new IllegalStateException("topic " + name + " cannot be created", e.getCause());
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** Everything that is committed in a topic now; a partition's records keep their order. */
  public List<ConsumerRecord<String, String>> records(String topic) {
    var records = new ArrayList<ConsumerRecord<String, String>>();
    Map<String, Object> settings = settings(Map.of("isolation.level", "read_committed"));
    try (var consumer =
        new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
      List<TopicPartition> partitions =
          consumer.partitionsFor(topic).stream()
              .map(partition -> new TopicPartition(topic, partition.partition()))
              .toList();
      consumer.assign(partitions);
      consumer.seekToBeginning(partitions);
      Map<TopicPartition, Long> ends = consumer.endOffsets(partitions);
      long untilNs = System.nanoTime() + READ_WITHIN.toNanos();
      while (partitions.stream().anyMatch(each -> consumer.position(each) < ends.get(each))) {
        if (System.nanoTime() > untilNs) {
          throw new IllegalStateException(
              "topic " + topic + " cannot be read to its end\n" + logs());
        }
        consumer.poll(POLL).forEach(records::add);
      }
    }
    return records;
  }

  // ---- clients, closed with the cluster ----

  /** The caller closes it. */
  public Admin admin() {
    return Admin.create(settings(Map.of()));
  }

  public KafkaProducer<String, String> producer() {
    return producer(Map.of());
  }

  public KafkaProducer<String, String> producer(Map<String, Object> settings) {
    return own(
        new KafkaProducer<>(settings(settings), new StringSerializer(), new StringSerializer()));
  }

  /** Begins with the first record where the group has committed nothing. */
  public KafkaConsumer<String, String> consumer(String group) {
    return own(
        new KafkaConsumer<>(
            settings(Map.of("group.id", group, "auto.offset.reset", "earliest")),
            new StringDeserializer(),
            new StringDeserializer()));
  }

  private Map<String, Object> settings(Map<String, Object> more) {
    var settings = new HashMap<>(CLIENT_DEFAULTS);
    settings.putAll(more);
    settings.put("bootstrap.servers", bootstrapServers());
    return settings;
  }

  private synchronized <T extends AutoCloseable> T own(T client) {
    clients.add(client);
    return client;
  }

  // ---- the end ----

  /** Ends the brokers and deletes their data. A shared cluster goes on. */
  @Override
  public void close() {
    if (!shared) {
      end();
    }
  }

  private synchronized void end() {
    for (AutoCloseable client : clients) {
      try {
        client.close();
      } catch (Exception e) {
        // A consumer of another thread, for example. It ends with its brokers.
      }
    }
    clients.clear();
    brokers.forEach(TestBroker::kill);
    links.ifPresent(BrokerLinks::close);
    try (Stream<Path> files = Files.walk(folder)) {
      for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
        Files.deleteIfExists(file);
      }
    } catch (IOException e) {
      // The folder for temporary files is emptied by the system.
    }
  }

  @Override
  public String toString() {
    return IntStream.rangeClosed(1, brokers.size())
        .mapToObj(id -> broker(id).toString())
        .collect(Collectors.joining(", "));
  }
}
