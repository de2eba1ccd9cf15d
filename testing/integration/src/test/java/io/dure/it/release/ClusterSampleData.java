package io.dure.it.release;

import static io.dure.it.fixture.BackupClient.eventually;
import static io.dure.it.fixture.TieredTopics.rows;
import static org.assertj.core.api.Assertions.assertThat;

import io.dure.it.fixture.BackupClient;
import io.dure.it.fixture.DureProcess;
import io.dure.it.fixture.SecureFork;
import io.dure.it.fixture.TieredTopics;
import io.dure.model.PointRef;
import io.dure.rpc.BackupAdminRequest.ListRestorePoints;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.config.ConfigResource;

/**
 * The data of {@code dure.version} 3 that requires several brokers: topics with two replicas from
 * before and after that level, suspended replicas, and a restore point that omits unavailable
 * topics. Each topic is on brokers 2 and 3, and broker 3 was killed first.
 *
 * <p>The main method grows the cluster of an earlier release to three brokers of a released
 * version, stores the data, kills the brokers, and archives their directories and the backup for
 * {@link ReleasedDataIT}: {@code ClusterSampleData DURE_DIRECTORY PORT ARCHIVE}. The brokers use
 * three consecutive ports.
 */
final class ClusterSampleData {
  /** Created below the level, so it needs both replicas. */
  private static final String EARLIER = "earlier";

  /** Created below the level, and then given {@code min.insync.replicas=1}. */
  private static final String CHOSEN = "chosen";

  /** Created at the level, with the default settings. */
  private static final String LATER = "later";

  /** Created at the level, with {@code min.insync.replicas=2}. */
  private static final String STRICT = "strict";

  private static final List<String> TOPICS = List.of(EARLIER, CHOSEN, LATER, STRICT);
  private static final List<String> CONTINUED_ALONE = List.of(CHOSEN, LATER);
  private static final String MIN_IN_SYNC = "min.insync.replicas";
  private static final int ON_BOTH = 10;
  private static final int ON_ONE = 20;

  private ClusterSampleData() {}

  public static void main(String[] args) throws Exception {
    Path directory = Files.createTempDirectory("released-");
    ReleasedDataIT.extract("bcba24b", directory);
    Files.move(directory.resolve("data"), directory.resolve("node1"));
    TieredSampleData.link(Files.createDirectory(directory.resolve("store")));
    int port = Integer.parseInt(args[1]);
    String first = "127.0.0.1:" + port;
    List<Process> brokers = new ArrayList<>();
    try (var client = new BackupClient(first, Map.of())) {
      for (int node = 1; node <= 3; node++) {
        List<String> options = new ArrayList<>(options(node));
        options.addAll(node == 1 ? List.of() : List.of("--join", first));
        String address = "127.0.0.1:" + (port + node - 1);
        brokers.add(SampleData.start(args[0], address, directory.resolve("node" + node), options));
      }
      eventually()
          .ignoreExceptions()
          .until(() ->
              client.admin().describeMetadataQuorum().quorumInfo().get().voters().size() == 3);
      store(client, first, brokers.getLast());
    } finally {
      for (Process broker : brokers) {
        broker.destroyForcibly().waitFor();
      }
    }
    SampleData.archive(directory, args[2], "node1", "node2", "node3", "store");
  }

  static List<String> options(int node) {
    List<String> options = new ArrayList<>(ReleasedDataIT.withoutExpiration());
    options.addAll(TieredSampleData.OPTIONS);
    options.addAll(List.of("--node", Integer.toString(node)));
    return options;
  }

  private static void store(BackupClient client, String address, Process third) throws Exception {
    create(client, EARLIER, Map.of("retention.ms", "-1"));
    create(client, CHOSEN, Map.of("retention.ms", "-1"));
    SecureFork.assertSuccess(DureProcess.run(address, "", "upgrade", "finalize", "--yes"));
    client.set(ConfigResource.Type.TOPIC, CHOSEN, MIN_IN_SYNC, "1");
    create(client, LATER, Map.of("retention.ms", "-1"));
    create(client, STRICT, Map.of("retention.ms", "-1", MIN_IN_SYNC, "2"));
    TOPICS.forEach(topic -> write(client, topic, 0, ON_BOTH));
    // A restore point cannot omit an internal topic, so these must survive the failure.
    eventually()
        .until(() ->
            partitions(client, "__consumer_offsets").stream().allMatch(it -> it.isr().size() == 3));
    eventually()
        .until(() ->
            partitions(client, "__transaction_state").stream()
                .allMatch(it -> it.isr().size() == 3));
    client.takePoint();

    third.destroyForcibly().waitFor();
    CONTINUED_ALONE.forEach(topic -> write(client, topic, ON_BOTH, ON_ONE));
    client.takePoint();
    assertThat(client.status().newest().orElseThrow().unavailableTopics()).isEqualTo(2);
  }

  private static void create(BackupClient client, String topic, Map<String, String> settings)
      throws Exception {
    var created = new NewTopic(topic, Map.of(0, List.of(2, 3))).configs(settings);
    client.admin().createTopics(List.of(created)).all().get();
  }

  private static void write(BackupClient client, String topic, int from, int end) {
    TieredTopics.write(client, new TopicPartition(topic, 0), rows(from, end));
  }

  /** Waits until the controller has given up on broker 2, whose replicas have the last records. */
  static void awaitNoLeaders(BackupClient client) {
    for (String topic : CONTINUED_ALONE) {
      eventually()
          .ignoreExceptions()
          .until(() -> partitions(client, topic).getFirst().leader() == null);
    }
  }

  /** Verifies the data once all brokers run, and continues the topics and the backup. */
  static void check(BackupClient client) throws Exception {
    for (String topic : TOPICS) {
      int end = CONTINUED_ALONE.contains(topic) ? ON_ONE : ON_BOTH;
      assertThat(client.read(topic).get(0)).as(topic).isEqualTo(rows(0, end));
      eventually()
          .untilAsserted(() ->
              assertThat(partitions(client, topic).getFirst().isr())
                  .extracting(Node::id)
                  .contains(2, 3));
      write(client, topic, end, end + 1);
    }
    assertThat(client.verify(client.takePoint())).isEmpty();
    var backup = client.call(new ListRestorePoints(Optional.empty())).clusters().getFirst();
    assertThat(backup.points()).hasSizeGreaterThan(2);
    for (var point : backup.points().subList(0, 3)) {
      assertThat(client.verify(new PointRef(backup.url(), point.name()))).isEmpty();
    }
  }

  private static List<TopicPartitionInfo> partitions(BackupClient client, String topic)
      throws Exception {
    return client
        .admin()
        .describeTopics(List.of(topic))
        .allTopicNames()
        .get()
        .get(topic)
        .partitions();
  }
}
