package io.dure.it.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.dure.it.fixture.AcknowledgedRecords;
import io.dure.it.fixture.BrokerFork;
import io.dure.it.fixture.ReplicaFiles;
import io.dure.it.fixture.SmallVolume;
import io.dure.test.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests brokers that start without their volume, or whose directory is replaced while they run. */
@Tag("soak")
@Timeout(300)
class MissingVolumeIT {
  private static final String TOPIC = "orders";

  @TempDir Path home;
  private final List<Integer> ports = FreePorts.next(3);
  private final List<BrokerFork> brokers = new ArrayList<>();
  private final AcknowledgedRecords records = new AcknowledgedRecords(addresses());

  @BeforeEach
  void createMountPoints() throws IOException {
    for (int node = 1; node <= 3; node++) {
      Files.createDirectory(covered(node));
    }
  }

  @AfterEach
  void stop() {
    brokers.forEach(BrokerFork::kill);
    records.close();
  }

  @Test
  @Tag("check")
  void singleBrokerFoundsNoSecondClusterAndLeavesALateVolumeUnchanged() throws Exception {
    BrokerFork broker = start(1, List.of());
    write(1);
    broker.stop();
    detach(1);
    Map<Path, String> before = contents(volume(1));

    broker.restart();
    assertExits(broker, "does not found another one", "delete the file " + home.resolve("records"));

    forgetRecords();
    broker.restart();
    broker.awaitReady();
    attach(1);
    assertExits(broker, "dure: the ", "has changed only the locked directory");
    assertThat(contents(data(1))).isEqualTo(before);

    broker.restart();
    broker.awaitReady();
    records.assertEachIsReadOnce();
  }

  @Test
  void brokerStopsWhenAVolumeIsMountedOrUnmountedAndDoesNotStartWithoutIt() throws Exception {
    BrokerFork broker = start(1, List.of());
    write(1);
    broker.stop();
    detach(1);
    forgetRecords();
    Map<Path, String> before = contents(volume(1));
    broker.restart();
    broker.awaitReady();

    try (var _ = SmallVolume.bind(volume(1), data(1))) {
      assertExits(broker, "now names another directory");
      assertThat(contents(volume(1))).isEqualTo(before);
      broker.restart();
      broker.awaitReady();
      records.write(TOPIC, 10);
    }
    assertThat(broker.awaitExit()).isEqualTo(1);

    broker.restart(); // the mount point has the other cluster's data
    assertExits(broker, "which is not mounted");
    try (var _ = SmallVolume.bind(volume(1), data(1))) {
      broker.restart();
      broker.awaitReady();
      records.assertEachIsReadOnce();
      assertThat(broker.stop()).isZero();
    }
  }

  @Test
  void singleBrokerStartsInADirectoryThatAScriptHasRecreated() throws Exception {
    BrokerFork broker = start(1, List.of());
    write(1);
    records.close(); // its producer would create the topic again
    broker.stop();
    ReplicaFiles.delete(data(1));
    Files.createDirectory(data(1));

    broker.restart();

    broker.awaitReady();
    try (Admin admin = admin()) {
      assertThat(admin.listTopics().names().get()).isEmpty();
    }
  }

  @Test
  void deletingTheDirectoriesStartsANewCluster() throws Exception {
    startFounders();
    write(3);
    records.close(); // its producer would create the topic again
    for (int node = 1; node <= 3; node++) {
      broker(node).kill();
      ReplicaFiles.delete(data(node));
    }

    brokers.forEach(BrokerFork::restart);

    brokers.forEach(BrokerFork::awaitReady);
    try (Admin admin = admin()) {
      assertThat(admin.listTopics().names().get()).isEmpty();
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3})
  void foundersKeepTheirRecordsWhenVolumesArriveLate(int late) throws Exception {
    startFounders();
    write(3);
    brokers.forEach(BrokerFork::kill);
    for (int node = 1; node <= late; node++) {
      detach(node);
    }

    brokers.forEach(BrokerFork::restart);
    switch (late) {
      case 1 -> brokers.forEach(BrokerFork::awaitReady);
      case 2 -> Stream.of(1, 2).forEach(node -> awaitLog(broker(node), "waiting for a majority"));
      default -> await().atMost(Duration.ofMinutes(1)).until(this::hasRefusedFounding);
    }
    for (int node = 1; node <= late; node++) {
      attach(node);
      assertThat(broker(node).awaitExit()).isEqualTo(1);
    }
    brokers.subList(0, late).forEach(BrokerFork::restart);

    brokers.forEach(BrokerFork::awaitReady);
    records.write(TOPIC, 10);
    records.assertEachIsReadOnce();
  }

  @Test
  void runningVoterAcceptsTheLateVolumesOfBothOthers() throws Exception {
    startFounders();
    write(3);
    for (int node = 1; node <= 2; node++) {
      broker(node).kill();
      detach(node);
    }
    Stream.of(1, 2).forEach(node -> broker(node).restart());
    Stream.of(1, 2).forEach(node -> awaitLog(broker(node), "waiting for a majority"));

    for (int node = 1; node <= 2; node++) {
      attach(node);
      assertThat(broker(node).awaitExit()).isEqualTo(1);
    }
    Stream.of(1, 2).forEach(node -> broker(node).restart());

    records.write(TOPIC, 10);
    records.assertEachIsReadOnce();
  }

  private boolean hasRefusedFounding() {
    return brokers.stream().anyMatch(it -> it.logTail().contains("does not found another one"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"first", "together", "last"})
  void emptyFounderWithoutARecordGivesWayToTheMembers(String order) throws Exception {
    growToThree();
    brokers.forEach(BrokerFork::kill);
    detach(1);
    forgetRecords();

    if (!order.equals("last")) {
      broker(1).restart();
    }
    if (order.equals("first")) {
      broker(1).awaitReady();
    }
    Stream.of(2, 3).forEach(node -> broker(node).restart());
    Stream.of(2, 3).forEach(node -> broker(node).awaitReady());
    if (order.equals("last")) {
      broker(1).restart();
    }

    assertExits(broker(1), "belongs to another cluster, which has a broker with this ID");
    assertThat(data(1).resolve("diverged")).exists();
    records.write(TOPIC, 24);
    records.assertEachIsReadOnce();
  }

  @Test
  void founderOfAGrownClusterReturnsFromADeletedDirectoryOnlyByJoining() throws Exception {
    growToThree();
    brokers.forEach(BrokerFork::kill);
    ReplicaFiles.delete(data(1));

    broker(1).restart();
    assertExits(broker(1), "does not found another one", "--join");

    broker(1).restart(List.of("--join", addresses()));
    Stream.of(2, 3).forEach(node -> broker(node).restart());
    brokers.forEach(BrokerFork::awaitReady);
    records.assertEachIsReadOnce();
  }

  @Test
  void emptyFounderAtAnotherAddressReplacesAMemberOnlyByJoining() throws Exception {
    startFounders();
    write(3);
    broker(3).kill();
    ReplicaFiles.delete(data(3));
    List<String> moved = List.of("--listen", "127.0.0.1:" + FreePorts.next());

    broker(3).restart(moved);
    assertExits(broker(3), "has no broker with this ID at this address", "--node 3 --join");

    start(3, List.of(moved.get(0), moved.get(1), "--join", addresses())).awaitReady();
  }

  @Test
  void changeOfOwnerDelaysNoElectionAfterACleanShutdown() throws Exception {
    var options = List.of("--cluster", addresses(), "-c", "unclean.restart.wait.ms=3600000");
    IntStream.rangeClosed(1, 3).forEach(node -> start(node, options));
    write(3);
    brokers.forEach(BrokerFork::stop);
    for (int node = 1; node <= 2; node++) {
      try (Stream<Path> files = Files.walk(data(node))) {
        for (Path file : files.toList()) {
          Files.setOwner(file, Files.getOwner(file));
        }
      }
    }

    Stream.of(1, 2).forEach(node -> broker(node).restart());

    Stream.of(1, 2).forEach(node -> broker(node).awaitReady());
    records.write(TOPIC, 10);
    records.assertEachIsReadOnce();
  }

  private void startFounders() {
    IntStream.rangeClosed(1, 3).forEach(node -> start(node, List.of("--cluster", addresses())));
  }

  private void growToThree() throws Exception {
    start(1, List.of()).awaitReady();
    Stream.of(2, 3).forEach(node -> start(node, List.of("--join", "127.0.0.1:" + ports.get(0))));
    write(3);
    try (Admin admin = admin()) {
      await()
          .atMost(Duration.ofMinutes(1))
          .until(() -> admin.describeMetadataQuorum().quorumInfo().get().voters().size() == 3);
      // This change is committed only after the last change of the voters.
      admin.createTopics(List.of(new NewTopic("later", 1, (short) 3))).all().get();
    }
  }

  private BrokerFork start(int node, List<String> arguments) {
    List<String> all = new ArrayList<>(List.of("-c", "unclean.restart.wait.ms=1000"));
    all.addAll(arguments);
    brokers.add(
        BrokerFork.startRecorded(home.resolve("records"), node, ports.get(node - 1), home, all));
    return brokers.getLast();
  }

  private void write(int replicas) throws Exception {
    brokers.forEach(BrokerFork::awaitReady);
    try (Admin admin = admin()) {
      await()
          .atMost(Duration.ofMinutes(1))
          .until(() -> admin.describeCluster().nodes().get().size() == replicas);
      admin.createTopics(List.of(new NewTopic(TOPIC, 1, (short) replicas))).all().get();
    }
    records.write(TOPIC, 100);
  }

  /** Leaves an empty mount point in the place of the data, and clears the log of earlier starts. */
  private void detach(int node) throws IOException {
    Files.writeString(home.resolve("node" + node + ".log"), "");
    Files.move(data(node), volume(node));
    Files.move(covered(node), data(node));
  }

  /** Has the effect of a mount, without requiring its privileges. */
  private void attach(int node) throws IOException {
    Files.move(data(node), covered(node));
    Files.move(volume(node), data(node));
  }

  /** Has the effect of a home directory that is read-only. */
  private void forgetRecords() throws IOException {
    ReplicaFiles.delete(home.resolve("records"));
  }

  private static void assertExits(BrokerFork broker, String... messages) {
    assertThat(broker.awaitExit()).isEqualTo(1);
    assertThat(broker.logTail()).contains(messages);
  }

  private static void awaitLog(BrokerFork broker, String text) {
    await().atMost(Duration.ofMinutes(1)).until(() -> broker.logTail().contains(text));
  }

  /** Returns the size and the modification time of each entry. */
  private static Map<Path, String> contents(Path directory) throws IOException {
    Map<Path, String> found = new TreeMap<>();
    try (Stream<Path> all = Files.walk(directory)) {
      for (Path each : all.skip(1).toList()) {
        found.put(
            directory.relativize(each), Files.size(each) + " " + Files.getLastModifiedTime(each));
      }
    }
    return found;
  }

  private Admin admin() {
    return Admin.create(Map.of("bootstrap.servers", addresses(), "enable.metrics.push", false));
  }

  private String addresses() {
    return String.join(",", ports.stream().map(port -> "127.0.0.1:" + port).toList());
  }

  private BrokerFork broker(int node) {
    return brokers.get(node - 1);
  }

  private Path data(int node) {
    return home.resolve("node" + node);
  }

  private Path covered(int node) {
    return home.resolve("covered" + node);
  }

  private Path volume(int node) {
    return home.resolve("volume" + node);
  }
}
