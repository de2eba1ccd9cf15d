package io.dure.it.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.ClusterIds;
import io.dure.base.Endpoint;
import io.dure.base.NodeId;
import io.dure.config.Feature;
import io.dure.it.fixture.BrokerFork;
import io.dure.it.fixture.ClusterFork;
import io.dure.it.fixture.DureProcess;
import io.dure.it.fixture.Launcher;
import io.dure.it.fixture.SmallVolume;
import io.dure.metadata.MetadataRecord;
import io.dure.metadata.format.ImageSnapshot;
import io.dure.runtime.metadata.MetadataRecovery;
import io.dure.runtime.storage.FileDisk;
import io.dure.wire.PeerHello;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests that a broker fails immediately if starting would be harmful. It exits with status 1 and a
 * message that describes both sides of the conflict and the remedy.
 */
@Timeout(300)
class StartupFailureIT {
  @TempDir static Path home;
  @TempDir Path directory;
  private static ClusterFork cluster;

  @BeforeAll
  static void start() {
    cluster = ClusterFork.start(1, home);
  }

  @AfterAll
  static void verifyRunningBrokerWasUnaffected() throws Exception {
    assertThat(cluster.broker(1).stop()).isZero();
    assertThat(cluster.broker(1).logTail()).doesNotContain("ERROR");
    cluster.close();
  }

  /** Starts a broker that is expected to exit; returns its standard error. */
  private String startupError(int node, Path data, String... more) throws Exception {
    List<String> command = new ArrayList<>(Launcher.broker());
    command.addAll(List.of("--node", Integer.toString(node), "--listen", "127.0.0.1:0"));
    command.addAll(List.of("--data", data.toString(), "--console", "off"));
    command.addAll(List.of(more));
    DureProcess.Result result =
        DureProcess.awaitResult(
            new ProcessBuilder(command).start(), "a broker that must fail to start", 120);
    assertThat(result.status()).as(result.errors()).isEqualTo(1);
    assertThat(result.errors()).contains("dure: ").doesNotContain("\tat ");
    return result.errors();
  }

  @Test
  void startupFailsWithDirectoryOfAnotherProgram() throws Exception {
    Path data = Files.createDirectories(directory.resolve("photos"));
    Files.writeString(data.resolve("holiday.jpg"), "x");

    assertThat(startupError(1, data)).contains("is not a Dure data directory", "holiday.jpg");
    assertThat(data.resolve("meta.properties")).doesNotExist();
  }

  @Test
  void startupFailsIfDirectoryCannotBeCreated() throws Exception {
    Path file = Files.writeString(directory.resolve("file"), "x");

    assertThat(startupError(1, file))
        .contains("cannot use the data directory", "is not a directory", "--data");
    assertThat(startupError(1, file.resolve("below"))).contains("cannot use the data directory");
  }

  @Test
  void startupFailsOnReadOnlyFileSystem() throws Exception {
    try (var volume = SmallVolume.mount(directory.resolve("ro"), "64k")) {
      volume.remount("ro");
      assertThat(startupError(1, volume.path())).contains("Read-only file system", "--data");
    }
  }

  @Test
  void startupFailsOnFullDisk() throws Exception {
    try (var volume = SmallVolume.mount(directory.resolve("full"), "64k")) {
      volume.fill();
      assertThat(startupError(1, volume.path().resolve("data")))
          .contains("No space left", "free some");
    }
  }

  @Test
  void startupFailsIfPortIsInUse() throws Exception {
    try (var taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      String address = "127.0.0.1:" + taken.getLocalPort();
      assertThat(startupError(1, directory.resolve("data"), "--listen", address))
          .contains("cannot listen on " + address, "in use", "--listen");
    }
  }

  private static String clusterOf(Path data) throws IOException {
    try (Stream<String> lines = Files.lines(data.resolve("meta.properties"))) {
      return lines
          .filter(line -> line.startsWith("cluster.id="))
          .map(line -> UUID.fromString(line.substring("cluster.id=".length())))
          .map(ClusterIds::text)
          .findFirst()
          .orElseThrow();
    }
  }

  private static void copy(Path from, Path to) throws IOException {
    try (Stream<Path> all = Files.walk(from)) {
      for (Path each : all.toList()) {
        if (!each.endsWith(".lock")) {
          Files.copy(each, to.resolve(from.relativize(each)));
        }
      }
    }
  }

  @Test
  void joinFailsWithIncompatibleRelease() throws Exception {
    try (var other = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      Thread.ofVirtual().start(() -> respondAsNewerRelease(other));
      String address = "127.0.0.1:" + other.getLocalPort();

      assertThat(startupError(1, directory.resolve("data"), "--join", address))
          .contains(address, "version 99", "version " + PeerHello.HANDSHAKE_VERSION)
          .contains("run the same release");
    }
  }

  private static void respondAsNewerRelease(ServerSocket listener) {
    try (Socket socket = listener.accept()) {
      var in = new DataInputStream(socket.getInputStream());
      in.readFully(new byte[in.readInt()]);
      String reason =
          "one uses peer protocol version 99, the other version %d; run the same release on both";
      ByteBuffer frame =
          PeerHello.responseFrame(
              0,
              new PeerHello.Response.Rejection(
                  reason.formatted(PeerHello.HANDSHAKE_VERSION), peerHello(0)));
      int version =
          4 + 4 + 1 + 2 + Short.toUnsignedInt(frame.getShort(9)); // the version follows the reason
      frame.putShort(version, (short) 99);
      socket.getOutputStream().write(frame.array());
      socket.getOutputStream().flush();
      in.read();
    } catch (IOException closed) {
      // The test has finished.
    }
  }

  private static PeerHello peerHello(long wallMs) {
    return new PeerHello(
            new NodeId(9),
            UUID.randomUUID(),
            Optional.empty(),
            new Endpoint("127.0.0.1", 1),
            List.of(),
            List.of())
        .withFeatures(Feature.supported())
        .at(wallMs);
  }

  @Test
  void startupFailsIfDirectoryIsInUse() throws Exception {
    assertThat(startupError(1, home.resolve("node1")))
        .contains("is in use by another broker", "--data");
  }

  @Test
  void startupFailsWithDirectoryOfAnotherClusterOrBroker() throws Exception {
    Path own = directory.resolve("node7");
    BrokerFork other = BrokerFork.start(7, 0, directory, List.of());
    other.awaitReady();
    other.stop();

    assertThat(startupError(7, own, "--join", cluster.bootstrap()))
        .contains(clusterOf(own), clusterOf(home.resolve("node1")), "--data");
    assertThat(startupError(8, own)).contains("belongs to broker 7", "started with ID 8", "--data");
  }

  @Test
  void startupFailsWithDuplicateBrokerId() throws Exception {
    int second = cluster.join(home);
    // A new broker rewrites meta.properties, so a temporary file may vanish during the copy.
    Path twin =
        Awaitility.await()
            .ignoreExceptionsMatching(
                e -> e instanceof NoSuchFileException || e instanceof UncheckedIOException)
            .until(
                () -> {
                  Path target = Files.createTempDirectory(directory, "copy").resolve("twin");
                  copy(home.resolve("node2"), target);
                  return target;
                },
                Files::isDirectory);
    assertThat(startupError(second, twin))
        .contains("broker ID 2 is used by two brokers", cluster.address(2), "--node", "--data");
    assertThat(cluster.broker(2).stop()).as("exit status of the original broker").isZero();
  }

  /** Returns the reason for which the running broker rejects a peer with this handshake. */
  private static String rejectionReason(PeerHello hello) throws IOException {
    try (var socket = new Socket(InetAddress.getLoopbackAddress(), cluster.port(1))) {
      socket.getOutputStream().write(hello.requestFrame().array());
      var in = new DataInputStream(socket.getInputStream());
      byte[] response = new byte[in.readInt()];
      in.readFully(response);
      PeerHello.Response result = PeerHello.readResponse(ByteBuffer.wrap(response));
      assertThat(result).isInstanceOf(PeerHello.Response.Rejection.class);
      return ((PeerHello.Response.Rejection) result).reason();
    }
  }

  @Test
  void joiningBrokerWithClockSkewIsRejected() throws Exception {
    assertThat(rejectionReason(peerHello(System.currentTimeMillis() + 3_600_000)))
        .contains("clock skew", "broker 9", "broker 1");
  }

  @Test
  void joiningBrokerWithoutRequiredFeatureIsRejected() throws Exception {
    PeerHello earlier = peerHello(System.currentTimeMillis()).withFeatures(List.of());

    assertThat(rejectionReason(earlier))
        .contains("is at level 1 of", "broker 9 at 127.0.0.1:1 supports no level");
  }

  @Test
  void startupFailsWithUnsupportedFeatureLevel() throws Exception {
    Path data = directory.resolve("node7");
    BrokerFork later = BrokerFork.start(7, 0, directory, List.of());
    later.awaitReady();
    later.stop();
    upgradeFeatureAsNewerRelease(data);

    assertThat(startupError(7, data))
        .contains("is at level 99 of group.version", "broker 7", "supports only 0-1");
  }

  private static void upgradeFeatureAsNewerRelease(Path data) throws IOException {
    MetadataRecovery.Found found;
    try (FileDisk disk = FileDisk.open(data)) {
      found = MetadataRecovery.inspect(disk, List.of(new NodeId(7)));
    }
    var raised = new MetadataRecord.FeatureLevelSet("group.version", 99);
    Files.write(
        data.resolve("__cluster_metadata-0")
            .resolve("%020d-%010d.checkpoint".formatted(found.end(), found.epoch())),
        ImageSnapshot.write(found.image().apply(List.of(raised), found.end())));
  }

  @Test
  void startupFailsWithBothClusterAndJoin() throws Exception {
    assertThat(startupError(1, directory.resolve("data"), "--join", "h:1", "--cluster", "h:1"))
        .contains("mutually exclusive");
  }
}
