package io.dure.it.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.dure.backup.store.BucketReader;
import io.dure.cli.client.DureAdmin;
import io.dure.it.backup.S3Proxy.Fault;
import io.dure.it.fixture.BrokerFork;
import io.dure.it.fixture.ClusterFork;
import io.dure.it.fixture.DureProcess;
import io.dure.it.fixture.Jcmd;
import io.dure.model.BackupStatus;
import io.dure.rpc.BackupAdminRequest;
import io.dure.s3.S3Server;
import io.dure.test.FreePorts;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests brokers whose S3 store fails, stalls or is misconfigured. */
@Tag("soak")
class BackupStoreIT {
  private static final Duration PATIENCE = Duration.ofMinutes(3);
  private static final String TOPIC = "orders";
  private static final int PARTITIONS = 6;

  private static S3Server server;

  private final S3Proxy proxy = new S3Proxy(server);
  private final List<BrokerFork> brokers = new ArrayList<>();
  @TempDir Path directory;
  private String bootstrap;

  @BeforeAll
  static void startServer(@TempDir Path directory) throws Exception {
    server = S3Backups.start(directory);
  }

  @AfterAll
  static void stopServer() {
    if (server != null) {
      server.close();
    }
  }

  @AfterEach
  void stop() {
    brokers.forEach(BrokerFork::kill);
    proxy.close();
  }

  @Test
  void pointsCompleteAndVerifyWhileRequestsFail() throws Exception {
    List<Fault> faults = Stream.of(Fault.values()).filter(it -> it != Fault.NONE).toList();
    proxy.sometimes(1, 0.2, faults);
    var cluster =
        ClusterFork.start(
            3,
            directory,
            with(
                proxy.settings("faults"),
                "backup.interval.ms=1000",
                "backup.request.timeout.ms=3000",
                "internal.backup.chunk.bytes=20000"));
    List.of(1, 2, 3).forEach(node -> brokers.add(cluster.broker(node)));
    bootstrap = cluster.bootstrap();
    createTopic(PARTITIONS);

    for (int round = 0;
        round < 3 || !faults.stream().allMatch(it -> proxy.count(it) > 0);
        round++) {
      produce(PARTITIONS, 300, 1_000);
      awaitNewPoint();
    }

    proxy.sometimes(2, 0.1, List.of(Fault.UNAVAILABLE, Fault.DISCONNECT, Fault.LOST_RESPONSE));
    assertVerifies();
    assertQuietLogs();
  }

  /** The store's deadline outlasts the test, so a client that waited for the store would fail. */
  @Test
  void storeThatNeverRespondsDelaysNoClient() throws Exception {
    start(
        List.of(),
        with(
            proxy.settings("stalled"),
            "backup.interval.ms=1000",
            "backup.request.timeout.ms=3600000"));
    createTopic(PARTITIONS);
    awaitNewPoint();
    proxy.decide(
        head -> head.startsWith("PUT") && head.contains("/log/") ? Fault.STALL : Fault.NONE);
    produce(PARTITIONS, 60, 100);
    await().atMost(PATIENCE).until(() -> proxy.count(Fault.STALL) > 0);
    proxy.always(Fault.STALL);

    useCluster();

    assertThat(status().attempt()).isPresent();
    assertThat(brokers.getFirst().stop()).isZero();
  }

  @Test
  void eachOutageIsReportedAndTheBackupRecovers() throws Exception {
    proxy.always(Fault.DISCONNECT);
    start(
        List.of(),
        with(
            proxy.settings("outages"),
            "backup.interval.ms=1000",
            "backup.request.timeout.ms=3000"));
    createTopic(PARTITIONS);

    outage(Fault.DISCONNECT, "Check backup.s3.endpoint.url", false);
    outage(Fault.STALL, "within \\d+ ms", false);
    outage(Fault.UNAVAILABLE, "503 SlowDown", false);
    outage(new S3Proxy.Rejection(403, "AccessDenied"), "the permission s3:", true);

    assertVerifies();
    assertQuietLogs();
  }

  private void outage(S3Proxy.Action action, String text, boolean isPermanent) throws Exception {
    proxy.always(action);
    awaitProblem(text, isPermanent);
    useCluster();
    proxy.always(Fault.NONE);
    awaitNewPoint();
  }

  @Test
  void backupBeginsOnceItsBucketIsCreated() throws Exception {
    start(
        List.of(),
        with(S3Backups.settings(server), "backup.url=s3://later", "backup.interval.ms=1000"));
    awaitProblem("s3://later/.*NoSuchBucket.*bucket exists", true);

    try (var client = S3Backups.client(server)) {
      client.createBucket(it -> it.bucket("later"));
    }

    awaitNewPoint();
  }

  @Test
  void brokerWithoutCredentialsSaysSo() throws Exception {
    start(List.of(), S3Backups.settings(server, "anonymous"));
    brokers.getFirst().kill();
    // The lookup of instance metadata stays disabled, and the environment has no other source.
    brokers
        .getFirst()
        .restartWithWrapper(
            List.of(
                "env", "-i", "AWS_EC2_METADATA_DISABLED=true", "_JAVA_OPTIONS=-Daws.accessKeyId="));
    brokers.getFirst().awaitReady();

    awaitProblem("no credentials.*AWS_ACCESS_KEY_ID", true);
    assertQuietLogs();
  }

  @Test
  void smallHeapUploadsLargeChunksConcurrently() throws Exception {
    start(
        List.of("-Xmx256m", "-XX:MaxDirectMemorySize=256m", "-XX:+ExitOnOutOfMemoryError"),
        with(proxy.settings("large"), "backup.request.timeout.ms=150000"));
    createTopic(4);
    awaitStatus(it -> it.newest().isPresent());
    proxy.always(Fault.UNAVAILABLE);
    produce(4, 4 * 140, 500_000);
    proxy.always(Fault.NONE);

    admin().call(new BackupAdminRequest.CreateRestorePoint(false, false));
    awaitStatus(it -> it.points() > 1);

    assertThat(S3Backups.open(server, "large").listAll(""))
        .extracting(BucketReader.Entry::sizeBytes)
        .filteredOn(size -> size >= 64 << 20)
        .hasSize(4);
    assertVerifies();
  }

  @Test
  void sdkIsLoadedOnlyByTheFirstRequestToS3() throws Exception {
    start(
        List.of(),
        with(
            S3Backups.settings(server),
            "backup.url=file://" + directory + "/backup",
            "backup.interval.ms=1000"));
    createTopic(1);
    produce(1, 10, 100);
    awaitNewPoint();
    assertThat(loadedClasses()).contains("DirectoryBucket").doesNotContain("software.amazon");

    admin().call(new BackupAdminRequest.ListRestorePoints(Optional.of(S3Backups.url("none"))));

    assertThat(loadedClasses()).contains("software.amazon");
  }

  /** The launcher's flags disable the JVM's log, which would also list them. */
  private String loadedClasses() throws Exception {
    return Jcmd.run(brokers.getLast().pid(), "VM.class_hierarchy");
  }

  private static String[] with(String[] settings, String... more) {
    return Stream.concat(Arrays.stream(settings), Arrays.stream(more)).toArray(String[]::new);
  }

  private void start(List<String> flags, String[] settings) {
    List<String> arguments = Arrays.stream(settings).flatMap(it -> Stream.of("-c", it)).toList();
    brokers.add(BrokerFork.start(flags, "node1", FreePorts.next(), directory, arguments));
    bootstrap = brokers.getFirst().address();
  }

  private DureAdmin admin() {
    return DureAdmin.of(Map.of("bootstrap.servers", bootstrap), 60_000);
  }

  private BackupStatus status() throws Exception {
    return admin().call(new BackupAdminRequest.DescribeBackup());
  }

  private void awaitStatus(Predicate<BackupStatus> condition) {
    await()
        .atMost(PATIENCE)
        .ignoreExceptions()
        .untilAsserted(() -> assertThat(status()).matches(condition));
  }

  private void awaitNewPoint() {
    long nowMs = System.currentTimeMillis();
    awaitStatus(it ->
        it.problem().isEmpty() && it.newest().filter(point -> point.timeMs() > nowMs).isPresent());
  }

  private void awaitProblem(String text, boolean isPermanent) {
    awaitStatus(status ->
        status
            .problem()
            .filter(it -> it.text().matches(".*" + text + ".*") && it.isPermanent() == isPermanent)
            .isPresent());
  }

  private void assertVerifies() throws Exception {
    DureProcess.Result result = DureProcess.run(bootstrap, "", "backup", "verify");
    assertThat(result.status()).as("%s%s", result, brokers.getFirst().logTail()).isZero();
  }

  private void assertQuietLogs() throws Exception {
    for (int node = 1; node <= brokers.size(); node++) {
      String log = Files.readString(directory.resolve("node" + node + ".log"));
      assertThat(log)
          .doesNotContain("software.amazon", " ERROR ", S3Server.SECRET_KEY, S3Server.ACCESS_KEY);
      assertThat(log.lines().filter(it -> it.contains(" WARN "))).hasSizeLessThan(40);
    }
  }

  private void createTopic(int partitions) throws Exception {
    try (Admin admin = Admin.create(Map.of("bootstrap.servers", bootstrap))) {
      admin
          .createTopics(List.of(new NewTopic(TOPIC, partitions, (short) brokers.size())))
          .all()
          .get(1, TimeUnit.MINUTES);
    }
  }

  /** Commits one transaction, and returns the position of its last record. */
  private RecordMetadata produce(int partitions, int records, int sizeBytes) throws Exception {
    Map<String, Object> settings =
        Map.of(
            "bootstrap.servers",
            bootstrap,
            "transactional.id",
            "writer",
            "transaction.timeout.ms",
            300_000);
    try (var producer =
        new KafkaProducer<>(settings, new ByteArraySerializer(), new ByteArraySerializer())) {
      byte[] value = new byte[sizeBytes];
      new Random(1).nextBytes(value);
      producer.initTransactions();
      producer.beginTransaction();
      List<Future<RecordMetadata>> sent = new ArrayList<>();
      for (int i = 0; i < records; i++) {
        sent.add(producer.send(new ProducerRecord<>(TOPIC, i % partitions, null, value)));
      }
      producer.commitTransaction();
      return sent.getLast().get();
    }
  }

  /** Commits, reads and deletes records. */
  private void useCluster() throws Exception {
    RecordMetadata last = produce(PARTITIONS, 60, 100);
    var partition = new TopicPartition(TOPIC, last.partition());
    Map<String, Object> settings =
        Map.of("bootstrap.servers", bootstrap, "isolation.level", "read_committed");
    try (var consumer =
            new KafkaConsumer<>(
                settings, new ByteArrayDeserializer(), new ByteArrayDeserializer());
        Admin admin = Admin.create(Map.of("bootstrap.servers", bootstrap))) {
      consumer.assign(List.of(partition));
      consumer.seek(partition, last.offset());
      assertThat(consumer.poll(Duration.ofMinutes(1))).hasSize(1);
      admin
          .deleteRecords(Map.of(partition, RecordsToDelete.beforeOffset(last.offset())))
          .all()
          .get(1, TimeUnit.MINUTES);
      assertThat(consumer.beginningOffsets(List.of(partition)))
          .containsEntry(partition, last.offset());
    }
  }
}
