import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/** Three broker processes, with lookups for leaders and coordinators. */
final class Cluster implements AutoCloseable {
  static final int NODES = 3;

  private static final String ID = "look";

  private final String script = System.getenv("CLUSTER");
  private final String dure = System.getenv("DURE");
  private final String direct;
  private final Admin admin;

  /**
   * Starts the brokers. Broker n listens on {@code firstPort} + n and advertises {@code
   * firstAdvertisedPort} + n.
   */
  Cluster(int firstPort, int firstAdvertisedPort) throws IOException, InterruptedException {
    run(
        script,
        "start",
        "" + (firstPort + 1),
        "" + NODES,
        "--advertise",
        "127.0.0.1:" + firstAdvertisedPort / 10 + "{node}",
        "-c",
        "auto.create.topics.enable=false");
    direct =
        "127.0.0.1:%d,127.0.0.1:%d,127.0.0.1:%d"
            .formatted(firstPort + 1, firstPort + 2, firstPort + 3);
    admin = Admin.create(Map.of("bootstrap.servers", direct, "client.id", ID));
  }

  private static void run(String... command) throws IOException, InterruptedException {
    int status =
        new ProcessBuilder(command)
            .redirectOutput(ProcessBuilder.Redirect.DISCARD)
            .redirectError(ProcessBuilder.Redirect.INHERIT)
            .start()
            .waitFor();
    if (status != 0) {
      throw new IOException(String.join(" ", command) + " exited with status " + status);
    }
  }

  void create(String topic, int partitions) throws ExecutionException, InterruptedException {
    admin.createTopics(List.of(new NewTopic(topic, partitions, (short) NODES))).all().get();
  }

  /** Writes a few records into each partition. */
  void fill(String topic, int partitions) {
    var bytes = new ByteArraySerializer();
    try (var producer =
        new KafkaProducer<>(Map.of("bootstrap.servers", direct, "client.id", ID), bytes, bytes)) {
      for (int i = 0; i < 10 * partitions; i++) {
        producer.send(new ProducerRecord<>(topic, i % partitions, null, new byte[] {'x'}));
      }
    }
  }

  void delete(String topic) throws ExecutionException, InterruptedException {
    admin.deleteTopics(List.of(topic)).all().get();
  }

  int leader(String topic) throws ExecutionException, InterruptedException {
    return admin
        .describeTopics(List.of(topic))
        .allTopicNames()
        .get()
        .get(topic)
        .partitions()
        .getFirst()
        .leader()
        .id();
  }

  int coordinator(String group) throws ExecutionException, InterruptedException {
    return admin.describeConsumerGroups(List.of(group)).all().get().get(group).coordinator().id();
  }

  void kill(int node) throws IOException, InterruptedException {
    run(script, "kill", "" + node);
  }

  void restart(int node) throws IOException, InterruptedException {
    run(script, "restart", "" + node);
  }

  /** Moves all leaders and coordinators off the broker. */
  void drain(int node) throws IOException, InterruptedException {
    run(dure, "broker", "drain", "" + node, "-b", direct);
  }

  void undrain(int node) throws IOException, InterruptedException {
    run(dure, "broker", "undrain", "" + node, "-b", direct);
  }

  @Override
  public void close() throws IOException {
    admin.close();
    try {
      run(script, "stop");
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
