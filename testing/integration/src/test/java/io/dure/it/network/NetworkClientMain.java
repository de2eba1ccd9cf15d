package io.dure.it.network;

import io.dure.it.fixture.RawConnection;
import io.dure.net.tls.ClientContext;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.Reader;
import java.net.HttpURLConnection;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.Security;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import javax.net.ssl.HttpsURLConnection;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/**
 * Unmodified Kafka clients on a host of a {@link TestNetwork}, controlled by {@link NetworkClient}.
 * Reads one command per line, and prints one line in response. One plain producer and several
 * transactional ones write in rounds, each of which has a record for every partition.
 */
public final class NetworkClientMain {
  static final String RESPONSE = "response ";

  private static final String TOPIC = "orders";

  private static final long PAUSE_MS = 250;

  /** Makes a record larger than a packet. */
  private static final String KEY = "k".repeat(2_000);

  private final Map<String, String> properties = new HashMap<>();
  private final Map<String, Object> settings = new HashMap<>();
  private final Admin admin;
  private final List<Writer> writers = new ArrayList<>();
  private final Set<String> acknowledged = ConcurrentHashMap.newKeySet();
  private final Set<String> followed = ConcurrentHashMap.newKeySet();
  private int partitions;
  private volatile boolean isStopped;

  private NetworkClientMain(Path file) throws IOException {
    var stored = new Properties();
    try (Reader in = Files.newBufferedReader(file)) {
      stored.load(in);
    }
    stored.stringPropertyNames().forEach(key -> properties.put(key, stored.getProperty(key)));
    settings.putAll(properties);
    // A client needs its own timeouts to leave a broker whose machine has disappeared.
    settings.put("request.timeout.ms", 3_000);
    settings.put("socket.connection.setup.timeout.ms", 1_000);
    settings.put("socket.connection.setup.timeout.max.ms", 2_000);
    settings.put("enable.metrics.push", false);
    admin = Admin.create(settings);
  }

  public static void main(String[] args) throws Exception {
    Security.setProperty("networkaddress.cache.ttl", "0");
    Security.setProperty("networkaddress.cache.negative.ttl", "0");
    var client = new NetworkClientMain(Path.of(args[0]));
    var in = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
    for (String line = in.readLine(); line != null; line = in.readLine()) {
      String response;
      try {
        response = client.execute(line.split(" ", -1));
      } catch (Exception e) {
        response = "failed: " + e;
      }
      System.out.println(RESPONSE + response.replace('\n', ';'));
    }
    Runtime.getRuntime().halt(0);
  }

  private String execute(String[] words) throws Exception {
    return switch (words[0]) {
      case "write" -> startWriters(Integer.parseInt(words[1]), Short.parseShort(words[2]));
      case "reset" -> {
        writers.forEach(Writer::reset);
        yield "";
      }
      case "rounds" -> "" + writers.stream().mapToInt(Writer::rounds).min().orElseThrow();
      case "gaps" ->
          writers.stream()
              .map(writer -> writer.name + "=" + writer.longestGapMs())
              .collect(Collectors.joining(" "));
      case "controller" ->
          "" + admin.describeMetadataQuorum().quorumInfo().get(20, TimeUnit.SECONDS).leaderId();
      case "lagging" -> findLaggingPartitions();
      case "get" -> get(words[1]);
      case "follow" -> startFollowing();
      case "unread" -> "" + acknowledged.stream().filter(it -> !followed.contains(it)).count();
      case "leaders" -> findLeaders(words[1]);
      case "verify" -> verify();
      default -> throw new IllegalArgumentException(words[0]);
    };
  }

  private String startWriters(int count, short replicas) throws Exception {
    partitions = count;
    admin.createTopics(List.of(new NewTopic(TOPIC, count, replicas))).all().get();
    writers.add(new Writer("plain", false));
    for (int i = 0; i < count; i++) {
      // Consecutive IDs belong to consecutive partitions of the transaction log.
      writers.add(new Writer("txn" + i, true));
    }
    writers.forEach(writer -> writer.thread.start());
    return "";
  }

  /** Starts a consumer that refreshes its metadata only if a broker gives it a reason. */
  private String startFollowing() {
    var own = new HashMap<>(settings);
    own.put("metadata.max.age.ms", Integer.MAX_VALUE);
    var consumer = new KafkaConsumer<>(own, new StringDeserializer(), new StringDeserializer());
    consumer.assign(
        IntStream.range(0, partitions).mapToObj(i -> new TopicPartition(TOPIC, i)).toList());
    consumer.seekToBeginning(consumer.assignment());
    Thread.ofPlatform()
        .start(() -> {
          while (!isStopped) {
            consumer.poll(Duration.ofMillis(200)).forEach(record -> followed.add(record.value()));
          }
        });
    return "";
  }

  /** Returns the leaders that one broker names, as PARTITION/EPOCH=LEADER. Requires plaintext. */
  private String findLeaders(String host) throws IOException {
    try (var broker = new RawConnection(new Socket(host, NetworkCluster.PORT))) {
      MetadataResponseData response =
          broker.sendAndReceive(ApiKeys.METADATA, 12, new MetadataRequestData().setTopics(null));
      return response.topics().find(TOPIC).partitions().stream()
          .filter(it -> it.leaderId() >= 0)
          .map(it -> "%d/%d=%d".formatted(it.partitionIndex(), it.leaderEpoch(), it.leaderId()))
          .collect(Collectors.joining(" "));
    }
  }

  /** The console uses TLS if the brokers do. */
  private String get(String address) throws Exception {
    boolean isSecure = properties.containsKey("security.protocol");
    URI page = URI.create((isSecure ? "https://" : "http://") + address);
    var request = (HttpURLConnection) page.toURL().openConnection();
    if (request instanceof HttpsURLConnection secure) {
      secure.setSSLSocketFactory(ClientContext.of(properties).getSocketFactory());
    }
    boolean isOk = request.getResponseCode() == HttpURLConnection.HTTP_OK;
    try (InputStream body = isOk ? request.getInputStream() : request.getErrorStream()) {
      return new String(body.readAllBytes(), StandardCharsets.UTF_8);
    }
  }

  private String findLaggingPartitions() throws Exception {
    return admin
        .describeTopics(List.of(TOPIC, "__transaction_state"))
        .allTopicNames()
        .get(20, TimeUnit.SECONDS)
        .values()
        .stream()
        .flatMap(topic -> topic.partitions().stream())
        .filter(each -> each.leader() == null || each.isr().size() < each.replicas().size())
        .map(Object::toString)
        .collect(Collectors.joining(" "));
  }

  /** Stops the writers, and describes the records that are missing or duplicated. */
  private String verify() throws InterruptedException {
    isStopped = true;
    for (Writer writer : writers) {
      writer.thread.join();
    }
    var reading = new HashMap<>(settings);
    reading.put("isolation.level", "read_committed");
    Set<String> read = new HashSet<>();
    int duplicates = 0;
    try (var consumer =
        new KafkaConsumer<>(reading, new StringDeserializer(), new StringDeserializer())) {
      List<TopicPartition> all =
          IntStream.range(0, partitions).mapToObj(i -> new TopicPartition(TOPIC, i)).toList();
      consumer.assign(all);
      consumer.seekToBeginning(all);
      long untilNs = System.nanoTime() + TimeUnit.SECONDS.toNanos(60);
      while (!read.containsAll(acknowledged) && System.nanoTime() < untilNs) {
        for (var record : consumer.poll(Duration.ofMillis(200))) {
          duplicates += read.add(record.value()) ? 0 : 1;
        }
      }
    }
    long missing = acknowledged.stream().filter(value -> !read.contains(value)).count();
    return "%d missing, %d duplicated".formatted(missing, duplicates);
  }

  private final class Writer {
    private final String name;
    private final boolean isTransactional;
    private final Thread thread = Thread.ofPlatform().unstarted(this::run);
    private int sent;

    // The measurements since the last reset. Guarded by this.
    private long lastNs = System.nanoTime();
    private long longestGapNs;
    private int rounds;

    Writer(String name, boolean isTransactional) {
      this.name = name;
      this.isTransactional = isTransactional;
    }

    /** Replaces a producer that has failed, as an application would. */
    private void run() {
      var own = new HashMap<>(settings);
      if (isTransactional) {
        own.put("transactional.id", name);
      }
      while (!isStopped) {
        try (var producer =
            new KafkaProducer<>(own, new StringSerializer(), new StringSerializer())) {
          if (isTransactional) {
            producer.initTransactions();
          }
          while (!isStopped) {
            writeRound(producer);
            Thread.sleep(PAUSE_MS);
          }
        } catch (KafkaException | ExecutionException e) {
          System.err.println("the producer " + name + " has failed: " + e);
        } catch (InterruptedException e) {
          return;
        }
      }
    }

    private void writeRound(KafkaProducer<String, String> producer)
        throws InterruptedException, ExecutionException {
      if (isTransactional) {
        producer.beginTransaction();
      }
      Map<String, Future<RecordMetadata>> round = new HashMap<>();
      for (int partition = 0; partition < partitions; partition++) {
        String value = name + ":" + sent++;
        round.put(value, producer.send(new ProducerRecord<>(TOPIC, partition, KEY, value)));
      }
      for (Future<RecordMetadata> each : round.values()) {
        each.get();
      }
      if (isTransactional) {
        producer.commitTransaction();
      }
      acknowledged.addAll(round.keySet());
      onRound();
    }

    private synchronized void onRound() {
      longestGapNs = Math.max(longestGapNs, System.nanoTime() - lastNs);
      lastNs = System.nanoTime();
      rounds++;
    }

    synchronized void reset() {
      lastNs = System.nanoTime();
      longestGapNs = 0;
      rounds = 0;
    }

    synchronized int rounds() {
      return rounds;
    }

    synchronized long longestGapMs() {
      return Math.max(longestGapNs, System.nanoTime() - lastNs) / 1_000_000;
    }
  }
}
