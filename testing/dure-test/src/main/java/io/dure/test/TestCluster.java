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
 * A cluster of real brokers for tests, listening on free local ports.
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
 * <p>With JUnit 5, {@link DureExtension} starts and closes it. Thread-safe except for {@link
 * #close}.
 */
public final class TestCluster implements AutoCloseable {
  private static final Duration POLL = Duration.ofMillis(100);
  private static final Duration LEADER_TIMEOUT = Duration.ofSeconds(30);
  private static final Duration READ_TIMEOUT = Duration.ofSeconds(60);

  /**
   * The default client settings. A frozen broker does not respond, but the operating system still
   * accepts its connections. A Java client requests metadata from other brokers only while it is
   * not connecting, so its reconnect backoff must be longer than its retry backoff. With the
   * client's own defaults, a frozen leader can stall it for minutes.
   */
  private static final Map<String, Object> CLIENT_DEFAULTS =
      Map.of("request.timeout.ms", 5000, "reconnect.backoff.ms", 500, "retry.backoff.ms", 50);

  private static final Map<Builder.Plan, TestCluster> SHARED = new ConcurrentHashMap<>();

  /** A builder that configures and starts a cluster. */
  public static final class Builder {
    private record Plan(
        int brokers,
        List<Integer> ports,
        Map<String, String> settings,
        Map<String, Integer> topics,
        boolean links,
        boolean registry) {}

    private final int brokers;
    private List<Integer> ports = List.of();
    private final Map<String, String> settings = new LinkedHashMap<>();
    private final Map<String, Integer> topics = new LinkedHashMap<>();
    private boolean links;
    private boolean registry;

    private Builder(int brokers) {
      if (brokers < 1 || brokers > 9) {
        throw new IllegalArgumentException("a test cluster must have 1 to 9 brokers");
      }
      this.brokers = brokers;
      settings.put("group.initial.rebalance.delay.ms", "0");
      // A new leader schedules its first check up to one interval later, even right after passTime.
      settings.put("log.retention.check.interval.ms", "1000");
      // A test that restarts a killed broker should not wait for the brokers that it leaves down.
      settings.put("unclean.restart.wait.ms", "0");
    }

    /** Adds a topic to create when the cluster starts. */
    public Builder topic(String name, int partitions) {
      topics.put(name, partitions);
      return this;
    }

    /**
     * Sets the ports of the first brokers. A port of 0 selects a free port; any remaining brokers
     * also get free ports.
     */
    public Builder ports(int... wanted) {
      ports = IntStream.of(wanted).boxed().toList();
      return this;
    }

    /** Adds a setting for all brokers, using its Kafka name. */
    public Builder setting(String key, Object value) {
      settings.put(key, value.toString());
      return this;
    }

    /**
     * Routes all traffic to the brokers through this JVM, so that network faults can be injected.
     * See {@link TestCluster#cut}, {@link TestCluster#loseRequests}, {@link
     * TestCluster#delayRequests} and {@link TestCluster#refuseRequests}.
     */
    public Builder withBreakableNetwork() {
      links = true;
      return this;
    }

    /** Lets each broker serve the schema registry; see {@link TestCluster#schemaRegistryUrl}. */
    public Builder withSchemaRegistry() {
      registry = true;
      return this;
    }

    private Plan plan() {
      return new Plan(brokers, ports, Map.copyOf(settings), Map.copyOf(topics), links, registry);
    }

    /** Starts the brokers and returns when they are ready. */
    public TestCluster start() {
      return new TestCluster(plan());
    }

    /**
     * Like {@link #start}, but all callers with the same configuration share one cluster, which
     * runs until this JVM exits. Startup is the most expensive part of a short test. A cluster
     * whose clock was advanced would delete new records immediately, so it is not reused unless its
     * ports are fixed.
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

  private final Path directory;
  private final Path clock;
  private Duration ahead = Duration.ZERO;
  private final List<TestBroker> brokers = new ArrayList<>();
  private final List<AutoCloseable> clients = new ArrayList<>();
  private final Optional<BrokerLinks> links;
  private final List<String> registries;
  private final FaultScopes faultScopes = new FaultScopes(this);
  private boolean shared;

  public static Builder of(int brokers) {
    return new Builder(brokers);
  }

  private TestCluster(Builder.Plan plan) {
    try {
      directory = Files.createTempDirectory("dure-test-");
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    clock = directory.resolve("clock");
    setClock(Duration.ZERO);
    List<String> program = InstalledProgram.startCommand();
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
    registries =
        FreePorts.next(plan.registry() ? plan.brokers() : 0).stream()
            .map(port -> "127.0.0.1:" + port)
            .toList();
    // Also clean up if the test run is aborted, because the broker processes would keep running.
    Runtime.getRuntime().addShutdownHook(new Thread(this::end));
    try {
      launch(program, plan, ports, addresses);
      brokers.forEach(TestBroker::awaitReady);
      plan.topics().forEach(this::createTopic);
    } catch (RuntimeException e) {
      end();
      throw e;
    }
  }

  /** Sets the clock of all brokers simultaneously by writing the file from which they read it. */
  private void setClock(Duration ahead) {
    try (var file = new RandomAccessFile(clock.toFile(), "rw")) {
      file.writeLong(ahead.toMillis());
    } catch (IOException e) {
      throw new UncheckedIOException("failed to set the broker clock", e);
    }
  }

  private void launch(
      List<String> program, Builder.Plan plan, List<Integer> ports, List<String> addresses) {
    for (int id = 1; id <= plan.brokers(); id++) {
      String address = addresses.get(id - 1);
      String listen = "127.0.0.1:" + ports.get(id - 1);
      BrokerCommand command =
          BrokerCommand.of(program, listen, directory.resolve("broker-" + id))
              .withNodeId(id)
              .withAdvertisedAddress(address)
              .withFounders(addresses)
              .withSettings(plan.settings())
              .withSettings(plan.registry() ? Map.of("registry", registries.get(id - 1)) : Map.of())
              .withJvmOptions("-Xmx256m", "-Ddure.clock=" + clock.toUri())
              // Cuts startup time by a third; only long-running loads benefit from the optimizing
              // compiler.
              .withJvmOptions(
                  "-XX:TieredStopAtLevel=1",
                  "-XX:+UnlockDiagnosticVMOptions",
                  "-XX:-AOTReplayTraining");
      brokers.add(new TestBroker(id, address, command, directory.resolve("broker-" + id + ".log")));
    }
  }

  /** Returns the directory in which the brokers store their data and logs. */
  Path folder() {
    return directory;
  }

  // ---- brokers ----

  /** Returns the value for the clients' {@code bootstrap.servers} setting. */
  public String bootstrapServers() {
    return brokers.stream().map(TestBroker::address).collect(Collectors.joining(","));
  }

  /** Returns the value for the clients' {@code schema.registry.url} setting: one URL per broker. */
  public String schemaRegistryUrl() {
    if (registries.isEmpty()) {
      throw new IllegalStateException("this requires a cluster built with withSchemaRegistry()");
    }
    return registries.stream().map(address -> "http://" + address).collect(Collectors.joining(","));
  }

  /**
   * @param id the broker ID, starting at 1
   */
  public TestBroker broker(int id) {
    return brokers.get(id - 1);
  }

  public List<TestBroker> brokers() {
    return List.copyOf(brokers);
  }

  /** Returns the current leader of a partition, waiting for one to be elected if necessary. */
  public TestBroker leaderOf(String topic, int partition) {
    long untilNs = System.nanoTime() + LEADER_TIMEOUT.toNanos();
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

  /** Returns the tails of all broker logs, for use in a test failure message. */
  public String logs() {
    return brokers.stream()
        .map(broker -> "--- " + broker + "\n" + broker.log())
        .collect(Collectors.joining("\n"));
  }

  // ---- time ----

  /**
   * Advances the brokers' clock by the given duration. Records may exceed their retention time, and
   * group members that do not poll are removed. The clients' clock, and therefore the timestamp of
   * new records, is not affected.
   */
  public synchronized void passTime(Duration time) {
    if (time.isNegative()) {
      throw new IllegalArgumentException("the duration must not be negative");
    }
    setTimePassed(ahead.plus(time));
  }

  synchronized Duration timePassed() {
    return ahead;
  }

  /** Sets the clock offset. It may be decreased only while no broker is running. */
  synchronized void setTimePassed(Duration time) {
    ahead = time;
    setClock(ahead);
  }

  // ---- network faults ----

  Optional<BrokerLinks> breakableNetwork() {
    return links;
  }

  private BrokerLinks links() {
    return links.orElseThrow(() ->
        new IllegalStateException(
            "network faults require a cluster built with withBreakableNetwork()"));
  }

  /**
   * Partitions two brokers from each other until {@link #mend} is called. Clients can still reach
   * both.
   */
  public void cut(int broker, int other) {
    links().cut(broker, other);
  }

  /**
   * Drops the next {@code times} requests of the given API by closing the client's connection
   * before the broker receives them.
   */
  public void loseRequests(ApiKeys api, int times) {
    links().faults().add(api, RequestFaults.Fault.LOST, times);
  }

  /** Delays the next {@code times} requests of the given API before they reach their broker. */
  public void delayRequests(ApiKeys api, Duration delay, int times) {
    links().faults().add(api, RequestFaults.Fault.delayed(delay), times);
  }

  /**
   * Responds to the next {@code times} requests of the given API with an error, without forwarding
   * them to a broker. An error that is not valid for the API can confuse the client, just as a
   * faulty broker would.
   */
  public void refuseRequests(ApiKeys api, Errors error, int times) {
    links().faults().add(api, RequestFaults.Fault.rejected(error), times);
  }

  /** Restores all links and clears all request faults. */
  public void mend() {
    links().mend();
  }

  // ---- topics and records ----

  /**
   * Creates a topic with one replica per broker, up to a replication factor of three. Does nothing
   * if the topic already exists.
   */
  public void createTopic(String name, int partitions) {
    short replicationFactor = (short) Math.min(3, brokers.size());
    try (Admin admin = admin()) {
      admin.createTopics(List.of(new NewTopic(name, partitions, replicationFactor))).all().get();
    } catch (ExecutionException e) {
      if (!(e.getCause() instanceof TopicExistsException)) {
        throw new IllegalStateException("failed to create topic " + name, e.getCause());
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /**
   * Returns all records that are currently committed in a topic. The order within each partition is
   * preserved.
   */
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
      long untilNs = System.nanoTime() + READ_TIMEOUT.toNanos();
      while (partitions.stream().anyMatch(each -> consumer.position(each) < ends.get(each))) {
        if (System.nanoTime() > untilNs) {
          throw new IllegalStateException(
              "timed out reading topic " + topic + " to the end\n" + logs());
        }
        consumer.poll(POLL).forEach(records::add);
      }
    }
    return records;
  }

  // ---- clients, closed with the cluster ----

  /** Returns a new admin client, which the caller must close. */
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

  /**
   * Returns a consumer that starts from the earliest offset of any partition for which the group
   * has no committed offset.
   */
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

  // ---- shutdown ----

  /** Stops the brokers and deletes their data. A shared cluster keeps running. */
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
        // For example, a consumer in use by another thread. It stops when its brokers do.
      }
    }
    clients.clear();
    brokers.forEach(TestBroker::kill);
    links.ifPresent(BrokerLinks::close);
    try (Stream<Path> files = Files.walk(directory)) {
      for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
        Files.deleteIfExists(file);
      }
    } catch (IOException e) {
      // The operating system cleans up the temporary directory.
    }
  }

  @Override
  public String toString() {
    return IntStream.rangeClosed(1, brokers.size())
        .mapToObj(id -> broker(id).toString())
        .collect(Collectors.joining(", "));
  }
}
